package io.miniredis.server.cluster.control;

import io.miniredis.server.engine.clock.Scheduler;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Schedules a node's periodic work on the {@link ControlLoop}, at a lower rate while nothing
 * happens. Changes arrive as events; ticks only detect timeouts and retry what has failed.
 */
public final class NodeTicks {
  static final long BUSY_MILLIS = 50;
  static final long CALM_MILLIS = 200;
  private static final long HURRY_NANOS = TimeUnit.SECONDS.toNanos(2);
  private static final int CALM_TICKS_PER_CHORE = 5;

  private final ControlLoop loop;
  private final Runnable tick;
  private final Runnable chores;
  private Scheduler.@Nullable Timer next;
  private long hurriedNanos;
  // The number of consecutive ticks at the slow rate, including the next one; 0 at the fast rate.
  private long calmTicks;

  /**
   * Creates the schedule without starting it.
   *
   * @param tick runs every 50 ms, or every 200 ms on an idle node
   * @param chores runs after each tick, or once per second on an idle node
   */
  public NodeTicks(ControlLoop loop, Runnable tick, Runnable chores) {
    this.loop = loop;
    this.tick = tick;
    this.chores = chores;
  }

  /** Starts the node's periodic work. Any thread may call it. */
  public void start() {
    loop.execute(() -> {
      hurriedNanos = loop.nanos();
      schedule();
    });
  }

  /**
   * Makes the node's periodic work run every 50 ms, instead of every 200 ms, for the next two
   * seconds.
   */
  public void speedUp() {
    loop.assertInLoop();
    hurriedNanos = loop.nanos();
    if (calmTicks > 0 && next != null) {
      next.cancel();
      schedule();
    }
  }

  private void schedule() {
    calmTicks = loop.nanos() - hurriedNanos < HURRY_NANOS ? 0 : calmTicks + 1;
    next = loop.after(calmTicks == 0 ? BUSY_MILLIS : CALM_MILLIS, this::run);
  }

  private void run() {
    schedule();
    tick.run();
    if (calmTicks % CALM_TICKS_PER_CHORE == 0) {
      chores.run();
    }
  }
}

package io.miniredis.server.engine.cron;

import io.miniredis.server.engine.clock.Clock;
import io.miniredis.server.engine.clock.Scheduler;
import io.miniredis.server.engine.clock.TimerQueue;
import io.miniredis.server.engine.keyspace.BusyScript;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Wakes an event loop at the engine's next deadline. */
public final class TimerWakeup {
  private static final long MIN_NANOS = 100_000; // for manual clocks

  private final Clock clock;
  private final TimerQueue timerQueue;
  private final BusyScript busy;
  private final Scheduler.Loop loop;
  private final DowntimeDetector downtimeDetector;
  private Scheduler.@Nullable Timer next;

  private TimerWakeup(
      Clock clock,
      TimerQueue timerQueue,
      BusyScript busy,
      Scheduler.Loop loop,
      DowntimeDetector downtimeDetector) {
    this.clock = clock;
    this.timerQueue = timerQueue;
    this.busy = busy;
    this.loop = loop;
    this.downtimeDetector = downtimeDetector;
  }

  /** Runs the due timers of the engine on a loop from now on. */
  public static void start(
      Clock clock,
      TimerQueue timerQueue,
      BusyScript busy,
      Scheduler.Loop loop,
      DowntimeDetector downtimeDetector) {
    timerQueue.onEarlier(new TimerWakeup(clock, timerQueue, busy, loop, downtimeDetector)::earlier);
  }

  private void earlier() {
    loop.execute(this::schedule);
  }

  private void schedule() {
    if (next != null) {
      next.cancel();
      next = null;
    }
    long nanos = timerQueue.untilNext(clock.nanos());
    if (nanos < Long.MAX_VALUE) {
      next = loop.schedule(this::fire, Math.max(nanos, MIN_NANOS), TimeUnit.NANOSECONDS);
    }
  }

  private void fire() {
    next = null;
    if (busy.isOn()) {
      return; // the end of the slow script schedules the next deadline
    }
    try {
      downtimeDetector.check();
      timerQueue.runDue(clock.nanos());
    } finally {
      schedule();
    }
  }
}

package io.miniredis.server.shutdown;

import io.miniredis.server.engine.client.PausedCommands;
import io.miniredis.server.engine.client.Session;
import io.miniredis.server.engine.client.SessionRegistry;
import io.miniredis.server.engine.clock.Ticker;
import io.miniredis.server.engine.keyspace.BusyScript;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * Lets running commands finish and unsent replies go out before a shutdown, each with a timeout.
 *
 * <p>Blocked clients get no reply, as with Redis: their connections are closed.
 */
final class ShutdownDrain {
  private static final long IDLE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final SessionRegistry sessionRegistry;
  private final PausedCommands pausedCommands;
  private final BusyScript busy;
  private final List<Executor> loops;
  private final Ticker ticker;

  ShutdownDrain(
      SessionRegistry sessionRegistry,
      PausedCommands pausedCommands,
      BusyScript busy,
      List<Executor> loops,
      Ticker ticker) {
    this.sessionRegistry = sessionRegistry;
    this.pausedCommands = pausedCommands;
    this.busy = busy;
    this.loops = loops;
    this.ticker = ticker;
  }

  /**
   * Waits for a running script. At the timeout, a script that has written nothing is killed.
   *
   * @return false if the script has written and still runs: half of its changes must not be saved
   */
  boolean script(long millis) {
    long deadline = ticker.nanos() + TimeUnit.MILLISECONDS.toNanos(millis);
    boolean killed = false;
    while (busy.isRunning()) {
      if (ticker.nanos() - deadline >= 0) {
        if (killed || busy.hasWritten()) {
          return !busy.hasWritten();
        }
        killed = true;
        busy.kill(BusyScript.Kind.SCRIPT);
        busy.kill(BusyScript.Kind.FUNCTION);
        deadline = ticker.nanos() + IDLE_NANOS;
      }
      pause();
    }
    return true;
  }

  /**
   * Pauses all commands, and waits until the event loops have finished those that run; then until
   * all replies are sent, or no client reads any more.
   */
  void commands(long millis) {
    long deadline = ticker.nanos() + TimeUnit.MILLISECONDS.toNanos(millis);
    pausedCommands.begin(Long.MAX_VALUE, false);
    CountDownLatch idle = whenLoopsAreIdle();
    try {
      if (idle.await(deadline - ticker.nanos(), TimeUnit.NANOSECONDS)) {
        replies(deadline);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** A latch that opens when each event loop has finished the commands that it runs now. */
  CountDownLatch whenLoopsAreIdle() {
    CountDownLatch idle = new CountDownLatch(loops.size());
    for (Executor loop : loops) {
      try {
        loop.execute(idle::countDown);
      } catch (RejectedExecutionException e) {
        idle.countDown(); // that loop has ended already
      }
    }
    return idle;
  }

  private void replies(long deadline) {
    long last = unsentReplyBytes();
    long since = ticker.nanos();
    while (last > 0 && ticker.nanos() - deadline < 0 && ticker.nanos() - since < IDLE_NANOS) {
      pause();
      long now = unsentReplyBytes();
      if (now != last) {
        last = now;
        since = ticker.nanos();
      }
    }
  }

  private long unsentReplyBytes() {
    long bytes = 0;
    for (Session session : sessionRegistry.all()) {
      bytes += session.unreadBytes();
    }
    return bytes;
  }

  /**
   * Sleeps briefly. An interrupted thread does not sleep but keeps polling: an interrupt must not
   * cut the drain short.
   */
  static void pause() {
    try {
      TimeUnit.MILLISECONDS.sleep(1);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}

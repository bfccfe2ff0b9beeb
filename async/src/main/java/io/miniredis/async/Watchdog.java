package io.miniredis.async;

import org.jspecify.annotations.Nullable;

/**
 * Logs the stack of a coroutine or callback that blocks its loop, while it does: one that waits for
 * a lock may wait forever, if the owner of the lock is another coroutine. It also logs when other
 * virtual threads keep all processors from the loop.
 *
 * <p>It runs on the thread that called {@code run}, and reads the loop's progress without a lock.
 */
final class Watchdog {
  private static final long BLOCKED_NANOS = 5_000_000_000L;

  private final EventLoop loop;
  private int steps;
  private long since;
  private boolean reported;

  /** A virtual thread without work: it is alive as long as it has not got a processor. */
  private @Nullable Thread probe;

  Watchdog(EventLoop loop) {
    this.loop = loop;
  }

  /** Debug mode reports earlier, with the limit for slow steps. */
  private long limit() {
    return loop.debug ? Math.min(loop.errorReporter.slowNanos, BLOCKED_NANOS) : BLOCKED_NANOS;
  }

  /** Nanoseconds from one check to the next. */
  long interval() {
    return Math.max(1_000_000, limit() / 4);
  }

  /** Starts a new measurement. */
  void reset() {
    steps = loop.scheduler.steps();
    since = System.nanoTime();
    reported = false;
  }

  void check() {
    if (loop.scheduler.steps() != steps) {
      reset();
      return;
    }
    boolean idle = loop.events.isIdle();
    boolean noProcessor = probeWaits();
    long nanos = System.nanoTime() - since;
    if (idle && !noProcessor) {
      reset();
    } else if (!reported && nanos >= limit()) {
      reported = true;
      Thread running = loop.scheduler.runningThread();
      if (noProcessor && (idle || running == null || isParked(running))) {
        loop.errorReporter.warnStarved(running, nanos);
      } else {
        loop.errorReporter.warnBlocked(running, nanos);
      }
    }
  }

  /** A thread that runs, or waits for a monitor, blocks its loop however busy the machine is. */
  private static boolean isParked(Thread thread) {
    Thread.State state = thread.getState();
    return state != Thread.State.RUNNABLE && state != Thread.State.BLOCKED;
  }

  /** Whether the probe of an earlier check has not run yet; if it has, starts the next. */
  private boolean probeWaits() {
    if (probe != null && probe.isAlive()) {
      return true;
    }
    if (!loop.scheduler.platformThreads) {
      probe = Thread.ofVirtual().name("async-watchdog").start(() -> {});
    }
    return false;
  }
}

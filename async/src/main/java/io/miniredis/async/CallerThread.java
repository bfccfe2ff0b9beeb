package io.miniredis.async;

import java.util.concurrent.locks.LockSupport;

/**
 * The thread that called {@code run}. It continues when the loop has stopped. Until then it passes
 * interrupts on to the loop, and watches for a coroutine that blocks it.
 */
final class CallerThread extends ParkableThread {
  private final EventLoop loop;
  private final Watchdog watchdog;
  private final Thread thread = Thread.currentThread();
  private int interrupts;

  CallerThread(EventLoop loop) {
    this.loop = loop;
    this.watchdog = new Watchdog(loop);
  }

  @Override
  Thread thread() {
    return thread;
  }

  @Override
  void park() {
    watchdog.reset();
    while (!hasTurn()) {
      LockSupport.parkNanos(watchdog.interval());
      if (Thread.interrupted()) {
        onInterrupt();
      }
      watchdog.check();
    }
    beginTurn();
  }

  /** The first interrupt is a request to the loop; a second one also ends a blocking call. */
  @Override
  void onInterrupt() {
    interrupts++;
    loop.callIfOpen(() -> {
      if (loop.scheduler.runsFor(this)) { // a later run is not meant
        loop.interrupted();
      }
    });
    if (interrupts > 1) {
      loop.scheduler.interruptRunning();
    }
  }

  /** The number of interrupts since the loop began to run. */
  int interrupts() {
    return interrupts;
  }
}

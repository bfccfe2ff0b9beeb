package io.miniredis.server.persistence.aof;

import java.util.concurrent.locks.LockSupport;

/** A thread of an {@link AofWriter}, which sleeps until it is woken. No wake-up is lost. */
final class AofThread {
  private final Thread thread;
  private volatile boolean isWoken;

  AofThread(String name, Runnable body) {
    thread = new Thread(body, name);
    thread.setDaemon(true);
  }

  void start() {
    thread.start();
  }

  /** Ends the current or the next sleep. */
  void wake() {
    if (!isWoken) {
      isWoken = true;
      LockSupport.unpark(thread);
    }
  }

  /** Sleeps until it is woken. Only the thread itself calls it. */
  void sleep() {
    while (!isWoken) {
      LockSupport.park(this);
      ignoreInterrupt();
    }
    isWoken = false;
  }

  /** As {@link #sleep()}, for a limited time; returns whether it was woken. */
  boolean sleep(long nanos) {
    if (!isWoken) {
      LockSupport.parkNanos(this, nanos);
      ignoreInterrupt();
    }
    if (!isWoken) {
      return false;
    }
    isWoken = false;
    return true;
  }

  /** An interrupt would close the file. */
  private static void ignoreInterrupt() {
    Thread.interrupted();
  }

  /** Wakes the thread, and waits for its end, even if the caller is interrupted. */
  void join() {
    wake();
    boolean interrupted = false;
    while (thread.isAlive()) {
      try {
        thread.join();
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}

package io.miniredis.testkit;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;

/**
 * Waits for the work of other threads or processes, and throws an {@link AssertionError} if it does
 * not come. It is not for waiting until time has passed: a test advances its clock for that.
 */
public final class Await {
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final Duration PATIENT_LIMIT = Duration.ofSeconds(90);
  private static final long YIELD_NANOS = TimeUnit.MICROSECONDS.toNanos(500);
  private static final long MAX_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
  private static final Duration PATIENT_PAUSE = Duration.ofMillis(25);

  private Await() {}

  /**
   * Polls a condition for 30 seconds at most, with pauses that grow to a millisecond. The condition
   * must stay true once it is true: a short moment may be missed.
   */
  public static void until(String description, BooleanSupplier condition) {
    poll(description, condition, LIMIT, Await::backOff);
  }

  /** As {@link #until} for slow work, such as an election: with pauses, for 90 seconds at most. */
  public static void patiently(String description, BooleanSupplier condition) {
    patiently(description, PATIENT_PAUSE, condition);
  }

  /**
   * With a longer pause, for a condition whose check would slow down the work that it waits for.
   */
  public static void patiently(String description, Duration pause, BooleanSupplier condition) {
    poll(description, condition, PATIENT_LIMIT, waited -> LockSupport.parkNanos(pause.toNanos()));
  }

  /** Waits until a latch is open, for 90 seconds at most. */
  public static void latch(CountDownLatch latch) {
    try {
      if (!latch.await(PATIENT_LIMIT.toSeconds(), TimeUnit.SECONDS)) {
        throw failure(PATIENT_LIMIT, "a latch is open");
      }
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Most conditions hold sooner than a parked thread wakes up; the others need the core. */
  private static void backOff(long waitedNanos) {
    if (waitedNanos < YIELD_NANOS) {
      Thread.yield();
    } else {
      LockSupport.parkNanos(Math.min(waitedNanos / 8, MAX_PAUSE_NANOS));
    }
  }

  private static void poll(
      String description, BooleanSupplier condition, Duration limit, LongConsumer pause) {
    long start = System.nanoTime();
    while (!condition.getAsBoolean()) {
      long waited = System.nanoTime() - start;
      if (waited > limit.toNanos()) {
        throw failure(limit, description);
      }
      pause.accept(waited);
    }
  }

  private static AssertionError failure(Duration limit, String description) {
    return new AssertionError("waited " + limit.toSeconds() + " seconds until " + description);
  }
}

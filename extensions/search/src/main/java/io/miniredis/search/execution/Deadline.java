package io.miniredis.search.execution;

import io.miniredis.search.argument.SearchError;
import io.miniredis.server.engine.clock.Clock;
import io.miniredis.server.engine.spec.CommandError;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Counts the work of a query, and ends the query at its timeout. A small query never reads the
 * clock, so a pause cannot end it.
 */
public final class Deadline {
  /** The text of the error or warning. */
  public static final String MESSAGE = "Timeout limit was reached";

  /** About a millisecond of work. */
  private static final int STEPS_BETWEEN_CHECKS = 1 << 15;

  private final Clock clock;
  private final long start;
  private final Runnable atEachCheck;
  private long nanos;
  private long steps;

  /** Unwinds the iterators. */
  public static final class Exceeded extends RuntimeException {
    private static final long serialVersionUID = 1L;

    Exceeded() {
      super(null, null, false, false);
    }
  }

  /**
   * @param millis from now; 0 for no limit
   */
  public Deadline(Clock clock, long millis) {
    this(clock, clock.nanos(), millis, () -> {});
  }

  /**
   * @param start nanoseconds of the clock
   * @param atEachCheck may throw, to end the query for another reason
   */
  public Deadline(Clock clock, long start, long millis, Runnable atEachCheck) {
    this.clock = clock;
    this.start = start;
    this.atEachCheck = atEachCheck;
    nanos = millis == 0 ? Long.MAX_VALUE : TimeUnit.MILLISECONDS.toNanos(millis);
  }

  /** The error of a query that has timed out. */
  public static CommandError error() {
    return SearchError.TIMEOUT.of(MESSAGE + "; narrow the query, or raise its TIMEOUT");
  }

  /** Counts work, in steps of about one posting, at a place where the query cannot end. */
  public void count(long work) {
    steps += work;
  }

  /**
   * Counts work, and ends the query if it is time.
   *
   * @throws Exceeded at the timeout
   */
  public void spend(long work) {
    steps += work;
    if (steps >= STEPS_BETWEEN_CHECKS) {
      steps = 0;
      if (clock.nanos() - start > nanos) {
        throw new Exceeded();
      }
      atEachCheck.run();
    }
  }

  /** Runs work that the timeout does not end. */
  public <T> T suspendedFor(Supplier<T> work) {
    long limit = nanos;
    nanos = Long.MAX_VALUE;
    try {
      return work.get();
    } finally {
      nanos = limit;
    }
  }
}

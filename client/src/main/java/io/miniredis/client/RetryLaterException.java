package io.miniredis.client;

import io.miniredis.client.internal.ApiAccess.Scope;
import java.time.Duration;

/**
 * Thrown by a handler to postpone its job. That is no failure and uses no attempt, so a job can be
 * postponed any number of times. In an ordered job group, the other jobs wait for it. It also
 * counts as the cause of another exception.
 */
public class RetryLaterException extends RuntimeException {
  private static final long serialVersionUID = 1;
  private static final Duration MAX_DELAY = Duration.ofDays(36_525); // that the server accepts

  /** The time until the next delivery. */
  private final Duration delay;

  /** What waits for that time. */
  final Scope scope;

  /**
   * Creates the exception.
   *
   * @param delay the time until the next delivery, in whole milliseconds; at most 100 years. A
   *     negative delay means now
   */
  public RetryLaterException(Duration delay) {
    this(delay, "retry in " + delay.toMillis() + " ms");
  }

  /** Like {@link #RetryLaterException(Duration)}, with the reason for the log. */
  public RetryLaterException(Duration delay, String message) {
    this(delay, message, Scope.JOB);
  }

  private RetryLaterException(Duration delay, String message, Scope scope) {
    super(message);
    if (delay.compareTo(MAX_DELAY) > 0) {
      throw new IllegalArgumentException("a delay must be at most 100 years, was " + delay);
    }
    this.delay = delay.isNegative() ? Duration.ZERO : delay;
    this.scope = scope;
  }

  /**
   * Returns an exception that also pauses the job's queue for all workers, as after an HTTP 429.
   * This worker starts no further job of the queue: those that it has fetched go back without using
   * an attempt, unless the queue has no lease. Running jobs finish, and the workers of other
   * clients may still start those that they have fetched. The same holds for a pause through {@link
   * QueueAdmin} of the same client, from any thread.
   *
   * @param duration in whole milliseconds; at most 100 years. Unless it is positive, nothing is
   *     paused
   */
  public static RetryLaterException pauseQueue(Duration duration) {
    return pauseQueue(duration, "pause the queue for " + duration.toMillis() + " ms");
  }

  /** Like {@link #pauseQueue(Duration)}, with the reason for the log. */
  public static RetryLaterException pauseQueue(Duration duration, String message) {
    return new RetryLaterException(duration, message, Scope.QUEUE);
  }

  /**
   * Like {@link #pauseQueue(Duration)}, for the job's group only. A job without a group is only
   * postponed, with a warning. Thrown by a {@link BatchHandler}, it pauses the groups of all jobs
   * of the batch; pass it to {@link Batch#fail} to pause one.
   */
  public static RetryLaterException pauseGroup(Duration duration) {
    return pauseGroup(duration, "pause the job group for " + duration.toMillis() + " ms");
  }

  /** Like {@link #pauseGroup(Duration)}, with the reason for the log. */
  public static RetryLaterException pauseGroup(Duration duration, String message) {
    return new RetryLaterException(duration, message, Scope.GROUP);
  }

  /** The time until the next delivery. */
  public Duration delay() {
    return delay;
  }
}

package io.miniredis.client;

import java.time.Duration;

/**
 * Thrown by a handler to postpone its job. That is no failure and uses no attempt, so a job can be
 * postponed any number of times. In an ordered job group, the other jobs wait for it. It also
 * counts as the cause of another exception.
 *
 * @see PauseQueueException
 * @see PauseGroupException
 */
public class RetryLaterException extends RuntimeException {
  private static final long serialVersionUID = 1;
  private static final Duration MAX_DELAY = Duration.ofDays(36_525); // that the server accepts

  /** The time until the next delivery. */
  private final Duration delay;

  /**
   * Creates the exception.
   *
   * @param delay the time until the next delivery, in whole milliseconds; from 0 to 100 years
   */
  public RetryLaterException(Duration delay) {
    this(delay, "retry in " + delay.toMillis() + " ms");
  }

  /** Like {@link #RetryLaterException(Duration)}, with the reason for the log. */
  public RetryLaterException(Duration delay, String message) {
    super(message);
    if (delay.isNegative() || delay.compareTo(MAX_DELAY) > 0) {
      throw new IllegalArgumentException("a delay must be from 0 to 100 years, was " + delay);
    }
    this.delay = delay;
  }

  /** The time until the next delivery. */
  public Duration delay() {
    return delay;
  }
}

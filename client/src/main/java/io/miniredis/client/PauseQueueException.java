package io.miniredis.client;

import java.time.Duration;

/**
 * Thrown by a handler to pause the queue of its job for all workers, as after an HTTP 429. The job
 * is postponed for as long, without using an attempt. Jobs that workers have already fetched still
 * run.
 *
 * @see PauseGroupException
 */
public class PauseQueueException extends RetryLaterException {
  private static final long serialVersionUID = 1;

  /**
   * Creates the exception.
   *
   * @param duration the length of the pause, in whole milliseconds; from 0 to 100 years
   */
  public PauseQueueException(Duration duration) {
    this(duration, "pause the queue for " + duration.toMillis() + " ms");
  }

  /** Like {@link #PauseQueueException(Duration)}, with the reason for the log. */
  public PauseQueueException(Duration duration, String message) {
    super(duration, message);
  }
}

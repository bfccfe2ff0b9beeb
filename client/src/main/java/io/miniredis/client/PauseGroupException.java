package io.miniredis.client;

import java.time.Duration;

/**
 * Thrown by a handler to pause the job group of its job for all workers, as after an HTTP 429 for
 * one tenant. The job is postponed for as long, without using an attempt. Jobs that workers have
 * already fetched still run. A job without a group is only postponed, with a warning.
 *
 * <p>Thrown by a {@link BatchHandler}, it pauses the groups of all jobs of the batch; pass it to
 * {@link Batch#fail} to pause one.
 *
 * @see PauseQueueException
 */
public class PauseGroupException extends RetryLaterException {
  private static final long serialVersionUID = 1;

  /**
   * Creates the exception.
   *
   * @param duration the length of the pause, in whole milliseconds; from 0 to 100 years
   */
  public PauseGroupException(Duration duration) {
    this(duration, "pause the job group for " + duration.toMillis() + " ms");
  }

  /** Like {@link #PauseGroupException(Duration)}, with the reason for the log. */
  public PauseGroupException(Duration duration, String message) {
    super(duration, message);
  }
}

package io.miniredis.client;

import io.miniredis.client.internal.LogText;

/**
 * Thrown by {@link Steps#run} when the work of a step has thrown a {@link DoNotRetryException},
 * also as a cause. The failure is stored, so every later delivery throws this exception again
 * without running the work, and the handler can safely go on to a fallback. It always sees the
 * same: the class name and message of the {@code DoNotRetryException}, and no cause.
 *
 * <p>If it leaves the handler, the job is dead until {@link QueueAdmin#retryFrom} names the step.
 *
 * <p><b>Experimental:</b> flows may change in a minor release.
 */
public final class StepFailedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /** The name of the step. */
  private final String step;

  /** The name of the original's class. */
  private final String errorType;

  /** The original's message. */
  private final String errorMessage;

  /** Creates the exception, for example for the test of a handler. */
  public StepFailedException(String step, String errorType, String errorMessage) {
    super(LogText.escape("step " + step + " has failed with " + errorType + ": " + errorMessage));
    this.step = step;
    this.errorType = errorType;
    this.errorMessage = errorMessage;
  }

  /** The name of the step. */
  public String step() {
    return step;
  }

  /**
   * The {@linkplain Class#getName name} of the original's class, such as {@code
   * com.example.CardDeclined}.
   */
  public String errorType() {
    return errorType;
  }

  /** The first 1,000 characters of the original's message; empty if it had none. */
  public String errorMessage() {
    return errorMessage;
  }
}

package io.miniredis.client;

/**
 * Thrown by {@link Steps#run} when the work of a step has thrown an exception, in this delivery or
 * an earlier one. A handler sees the same in both cases: the original's class name and message, and
 * no cause.
 *
 * <ul>
 *   <li>If it leaves the handler, the step is retried, and the original exception decides how.
 *   <li>If the handler goes on to another step or wait, also in a {@code finally} block, the
 *       failure is final: later deliveries throw it again without running the work. A job that then
 *       fails with it is dead at once, until {@link QueueAdmin#retryFrom} names the step.
 * </ul>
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
    super("step " + step + " has failed with " + errorType + ": " + errorMessage);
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
   * java.io.IOException}.
   */
  public String errorType() {
    return errorType;
  }

  /** The first 1,000 characters of the original's message; empty if it had none. */
  public String errorMessage() {
    return errorMessage;
  }
}

package io.miniredis.client;

import java.nio.charset.StandardCharsets;
import java.util.Objects;

/**
 * Thrown by {@link Steps#run} and {@link Steps#list} when the work of a step has thrown an
 * exception, in this delivery or an earlier one. A handler sees the same in both cases: the
 * original's class name and message, and no cause.
 *
 * <ul>
 *   <li>If it leaves the handler, the step is retried, and the original exception decides how.
 *   <li>If the handler goes on to another step or wait, also in a {@code finally} block, the
 *       failure is final: later deliveries throw it again without running the work. A job that then
 *       fails with it is dead at once, until {@link QueueAdmin#retryFrom} names the step.
 * </ul>
 */
public final class StepFailedException extends RuntimeException {
  private static final long serialVersionUID = 1;
  private static final int MAX_MESSAGE_LENGTH = 1000;
  private static final String SEPARATOR = ": ";

  /** The name of the step. */
  private final String step;

  /** What the server stores: the class name, the separator and the message. */
  private final String error;

  StepFailedException(String step, byte[] stored) {
    this.step = step;
    this.error = new String(stored, StandardCharsets.UTF_8);
  }

  /** Describes an exception for the server. The failure of an inner step stays what it was. */
  static byte[] describe(Exception thrown) {
    if (thrown instanceof StepFailedException inner) {
      return inner.error.getBytes(StandardCharsets.UTF_8);
    }
    String message = Objects.requireNonNullElse(thrown.getMessage(), "");
    String start = message.substring(0, Math.min(message.length(), MAX_MESSAGE_LENGTH));
    return (thrown.getClass().getName() + SEPARATOR + start).getBytes(StandardCharsets.UTF_8);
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
    return error.split(SEPARATOR, 2)[0];
  }

  /** The first 1,000 characters of the original's message; empty if it had none. */
  public String errorMessage() {
    int end = error.indexOf(SEPARATOR);
    return end < 0 ? "" : error.substring(end + SEPARATOR.length());
  }

  @Override
  public String getMessage() {
    return "step " + step + " has failed with " + error;
  }
}

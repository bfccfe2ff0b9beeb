package io.miniredis.client;

/**
 * The awaited job was cancelled, or dropped because it was not delivered within its time to live.
 */
public final class JobCancelledException extends QueueException {
  private static final long serialVersionUID = 1;

  /** Creates the exception with a message. */
  public JobCancelledException(String message) {
    super(message);
  }
}

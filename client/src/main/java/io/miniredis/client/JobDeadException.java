package io.miniredis.client;

/**
 * The awaited job is dead, in its queue or in the dead-letter queue; the message contains its last
 * error.
 */
public final class JobDeadException extends QueueException {
  private static final long serialVersionUID = 1;

  /** Creates the exception with a message. */
  public JobDeadException(String message) {
    super(message);
  }
}

package io.miniredis.client;

/**
 * The queue or the put's job group was full, at once or until the timeout. The message says which.
 */
public final class QueueFullException extends QueueException {
  private static final long serialVersionUID = 1;

  /** Creates the exception with a message. */
  public QueueFullException(String message) {
    super(message);
  }
}

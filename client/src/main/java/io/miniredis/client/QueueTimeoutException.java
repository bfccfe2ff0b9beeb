package io.miniredis.client;

/** No server replied in time. The message says so if the command may have run. */
public final class QueueTimeoutException extends QueueException {
  private static final long serialVersionUID = 1;

  /** Creates the exception with a message. */
  public QueueTimeoutException(String message) {
    super(message);
  }
}

package io.miniredis.client;

/** The queue knows no job with this ID: there was none, or its record is not kept any more. */
public final class NoSuchJobException extends QueueException {
  private static final long serialVersionUID = 1;

  /** Creates the exception with a message. */
  public NoSuchJobException(String message) {
    super(message);
  }
}

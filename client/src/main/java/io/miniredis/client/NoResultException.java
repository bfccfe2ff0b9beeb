package io.miniredis.client;

/** The awaited job is done, and has no result. */
public final class NoResultException extends QueueException {
  private static final long serialVersionUID = 1;

  /** Creates the exception with a message. */
  public NoResultException(String message) {
    super(message);
  }
}

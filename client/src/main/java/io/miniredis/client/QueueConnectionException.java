package io.miniredis.client;

import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * No server has answered: the connection was lost, could not be opened or stayed silent, or the
 * client is closed. <b>The outcome of the call is unknown</b>: its command may or may not have run.
 * If the client has given up waiting, the cause is a {@link TimeoutException}.
 */
public final class QueueConnectionException extends QueueException {
  private static final long serialVersionUID = 1;

  /** Creates the exception with a message and its cause, which is null if it is unknown. */
  public QueueConnectionException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}

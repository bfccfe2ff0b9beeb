package io.miniredis.client;

import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * No server has answered: the connection was lost, could not be opened or stayed silent, or the
 * client is closed. <b>The outcome of the call is unknown</b>: its command may or may not have run.
 * If the client has given up waiting, the cause is a {@link TimeoutException}.
 *
 * <p>After a lost reply, retries, purges, {@code wakeGroup} and {@code eraseGroup} throw it at
 * once. {@code cancel}, {@code update}, {@code send}, {@code unrepeat}, {@code fail}, {@code
 * release} and {@code getNowait} are repeated, and throw it unless the repetition succeeds. {@code
 * taskDone} and {@code fail} wait for the timeout of the URI, but at least 30 seconds. For a put,
 * the message says whether it may have succeeded.
 */
public final class QueueConnectionException extends QueueException {
  private static final long serialVersionUID = 1;

  /** Creates the exception with a message and its cause, which is null if it is unknown. */
  public QueueConnectionException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}

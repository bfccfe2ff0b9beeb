package io.miniredis.client;

import io.miniredis.client.internal.LogText;
import org.jspecify.annotations.Nullable;

/**
 * An operation on a queue failed. The subclasses distinguish the failures that a program can
 * handle.
 */
public class QueueException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /** Creates the exception with a message. */
  public QueueException(String message) {
    super(escape(message));
  }

  /** Creates the exception with a message and its cause, which is null if it is unknown. */
  public QueueException(String message, @Nullable Throwable cause) {
    super(escape(message), cause);
  }

  /** Messages name jobs and groups, which a producer has chosen, also in the server's errors. */
  private static @Nullable String escape(@Nullable String message) {
    return message == null ? null : LogText.escape(message);
  }
}

package io.miniredis.client;

/**
 * The {@link Codec} cannot encode or decode a payload. Codecs often quote the data in their
 * messages, so the cause is a copy of the codec's exception that has only its class name, its stack
 * trace and, for JSON, the position of the fault. To see the original, call the codec yourself,
 * such as with {@link JobInfo#bytes}.
 */
public final class QueueCodecException extends QueueException {
  private static final long serialVersionUID = 1;

  /** Creates the exception with a message and the failure of the codec. */
  public QueueCodecException(String message, Throwable cause) {
    super(message, cause);
  }
}

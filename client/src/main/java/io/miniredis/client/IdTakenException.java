package io.miniredis.client;

/**
 * No job of a batch was put, because one of its {@linkplain PutOptions#withIds IDs} is taken. A job
 * has that ID, or had it within {@link QueueOptions#dedup()}.
 */
public final class IdTakenException extends QueueException {
  private static final long serialVersionUID = 1;

  /** Creates the exception with a message. */
  public IdTakenException(String message) {
    super(message);
  }
}

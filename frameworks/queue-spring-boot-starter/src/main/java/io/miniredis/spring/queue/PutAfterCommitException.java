package io.miniredis.spring.queue;

import io.miniredis.client.Put;
import io.miniredis.client.QueueException;
import java.util.List;

/**
 * A transaction has committed, but jobs that it put, or values that it sent, did not reach their
 * queue, or may not have. The transaction's other changes stay, so do not run it again. The cause
 * is the failure of the first of them.
 */
public final class PutAfterCommitException extends QueueException {
  private static final long serialVersionUID = 1;

  private final transient List<Put> puts;

  PutAfterCommitException(String message, List<Put> puts, Throwable cause) {
    super(message, cause);
    this.puts = List.copyOf(puts);
  }

  /**
   * The puts that have failed, in their order, with their queues, IDs and payloads. {@link
   * Put#send} tries one again. Values are only named in the message.
   */
  public List<Put> puts() {
    return puts;
  }
}

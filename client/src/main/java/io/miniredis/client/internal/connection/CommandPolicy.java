package io.miniredis.client.internal.connection;

import io.lettuce.core.output.CommandOutput;
import io.lettuce.core.protocol.CommandArgs;
import io.lettuce.core.protocol.ProtocolKeyword;
import io.miniredis.client.QueueException;
import org.jspecify.annotations.Nullable;

/** The name of a command, and how a {@link Request} must treat it. Its own layer supplies that. */
public interface CommandPolicy extends ProtocolKeyword {
  /** Returns the parser for one reply. */
  default CommandOutput<byte[], byte[], @Nullable Object> newOutput() {
    return new ReplyOutput();
  }

  /** Returns the arguments for an attempt that follows one which was lost, and may have run. */
  default CommandArgs<byte[], byte[]> argumentsAfterLoss(CommandArgs<byte[], byte[]> first) {
    return first;
  }

  /** Whether a lost attempt may have succeeded, although the next one has got this error. */
  default boolean mayHideSuccess(QueueException error) {
    return false;
  }

  /**
   * Whether the reply takes data from the server. Closing the connection could lose that, so a
   * cancelled command first gets the time to reply.
   */
  default boolean consumes() {
    return false;
  }

  /** Whether lasting refusals are logged, since the command may have no caller who notices them. */
  default boolean logsRefusals() {
    return false;
  }
}

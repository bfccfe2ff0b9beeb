package io.miniredis.server.queue.command;

import io.miniredis.protocol.Numbers;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.blocking.BlockedClient;
import io.miniredis.server.engine.client.QueuedCommand;
import io.miniredis.server.engine.client.Session;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.queue.value.jobs.QueueConsumer;
import io.miniredis.server.value.bytes.Slice;

/**
 * The name of a consumer: the option CONSUMER of Q.GET, else the name of its connection, else
 * {@code client-} with the id of CLIENT LIST. An object reuses its buffer.
 */
final class ConsumerName {
  private static final int MAX_LENGTH = QueueConsumer.MAX_NAME_LENGTH;
  private static final String UNNAMED = "client-";

  private final byte[] bytes = new byte[MAX_LENGTH];
  private final Slice name = new Slice();

  /**
   * The default name for a client that did not give CONSUMER. The slice is valid until the next
   * call.
   */
  Slice of(Session session) {
    String text = session.name().isEmpty() ? UNNAMED : session.name();
    int length = Math.min(text.length(), MAX_LENGTH);
    for (int i = 0; i < length; i++) {
      bytes[i] = (byte) text.charAt(i);
    }
    return name.wrap(
        bytes, 0, session.name().isEmpty() ? Numbers.write(session.id(), bytes, length) : length);
  }

  /** The name of a client that is blocked in Q.GET. */
  static Slice of(BlockedClient waiter) {
    QueuedCommand get = waiter.command;
    Slice given = null;
    for (int i = 2; i < get.argc(); i++) {
      Slice word = Slice.of(get.arg(i));
      if (word.is("CONSUMER")) {
        given = Slice.of(get.arg(++i));
      }
    }
    return given == null ? new ConsumerName().of(waiter.session) : given;
  }

  /** Checks the length of the value of the CONSUMER option. */
  static void checkLength(Call call, int arg) {
    if (call.length(arg) == 0 || call.length(arg) > MAX_LENGTH) {
      throw CommandError.of("ERR CONSUMER must have from 1 to " + MAX_LENGTH + " bytes");
    }
  }
}

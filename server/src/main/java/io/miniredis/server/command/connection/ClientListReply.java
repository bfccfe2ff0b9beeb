package io.miniredis.server.command.connection;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.client.ClientInfoLine;
import io.miniredis.server.engine.client.Session;
import io.miniredis.server.engine.memory.MemoryBudget;
import java.nio.charset.StandardCharsets;

/** The text of CLIENT LIST and CLIENT INFO: a {@link ClientInfoLine} for each client. */
final class ClientListReply {
  private static final int COPIES = 4; // a builder that doubles, its string, and the bytes

  private final Call call;
  private final StringBuilder text = new StringBuilder(ClientInfoLine.USUAL_LENGTH);

  ClientListReply(Call call) {
    this.call = call;
  }

  void add(Session session) {
    long arguments = session == call.session() ? argumentBytes() : 0;
    long input = session == call.session() && !call.isNested() ? inputBytes() : 0;
    int start = text.length();
    ClientInfoLine.append(text, session, call.now(), arguments, input);
    text.append('\n');
    if (text.length() > MemoryBudget.LARGE) {
      call.memory().reserveWorking((long) COPIES * (text.length() - start));
    }
  }

  /** Replies with all lines. */
  void reply() {
    byte[] bytes = text.toString().getBytes(StandardCharsets.ISO_8859_1);
    call.reply().verbatim("txt", bytes, 0, bytes.length);
  }

  private long argumentBytes() {
    long bytes = 0;
    for (int i = 0; i < call.argc(); i++) {
      bytes += call.arg(i).length();
    }
    return bytes;
  }

  /** The bytes in the query buffer up to the CRLF that ends this command. */
  private long inputBytes() {
    int last = call.argc() - 1;
    return call.offset(last) + call.length(last) + 2L;
  }
}

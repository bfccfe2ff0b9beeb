package io.miniredis.server.command.connection;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.client.ClientInfoLine;
import io.miniredis.server.engine.client.Session;

/** The text of CLIENT LIST and CLIENT INFO: a {@link ClientInfoLine} for each client. */
final class ClientListReply {
  private final Call call;
  private final long text;

  /** Begins the reply. */
  ClientListReply(Call call) {
    this.call = call;
    text = call.reply().beginText();
  }

  void add(Session session) {
    long arguments = session == call.session() ? argumentBytes() : 0;
    long input = session == call.session() && !call.isNested() ? inputBytes() : 0;
    ClientInfoLine.append(call.reply(), session, call.now(), arguments, input);
    call.reply().append("\n");
  }

  void end() {
    call.reply().endText(text);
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

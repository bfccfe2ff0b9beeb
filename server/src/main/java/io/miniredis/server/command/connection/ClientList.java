package io.miniredis.server.command.connection;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.client.ClientType;
import io.miniredis.server.engine.client.Session;
import io.miniredis.server.engine.client.SessionRegistry;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandSpec;

/**
 * Replies with a line for each connection, in the order of their ids, or for the given ids in the
 * given order.
 *
 * <p>Checked in this order: the option's name and number of arguments, its values.
 */
final class ClientList implements Command {
  private static final CommandError INVALID_ID = CommandError.of("ERR Invalid client ID");

  private final SessionRegistry sessionRegistry;

  ClientList(SessionRegistry sessionRegistry) {
    this.sessionRegistry = sessionRegistry;
  }

  static final CommandSpec CLIENT_LIST =
      CommandSpec.connection(
              "CLIENT LIST",
              -2,
              "[TYPE <NORMAL | MASTER | REPLICA | PUBSUB>] [ID client-id [client-id ...]]")
          .admin()
          .tips("nondeterministic_output")
          .docs("2.4.0", "O(N) for N connections", "Lists the connections.");

  @Override
  public void execute(Call call) {
    ClientListReply lines = new ClientListReply(call);
    if (call.argc() == 2) {
      sessionRegistry.all().forEach(lines::add);
    } else if (call.argc() == 4 && call.argIs(2, "TYPE")) {
      ClientType type = ClientType.parse(call.arg(3));
      for (Session session : sessionRegistry.all()) {
        if (type == session.type()) {
          lines.add(session);
        }
      }
    } else if (call.argc() > 3 && call.argIs(2, "ID")) {
      addByIds(call, lines);
    } else {
      throw CommandError.SYNTAX;
    }
    lines.end();
  }

  private void addByIds(Call call, ClientListReply lines) {
    for (int i = 3; i < call.argc(); i++) {
      Session session = sessionRegistry.find(call.longArg(i, INVALID_ID));
      if (session != null) {
        lines.add(session);
      }
    }
  }
}

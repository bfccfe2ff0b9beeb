package io.miniredis.server.command.server;

import io.miniredis.protocol.SharedReplies;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandSpec;

/**
 * Streams every command of all clients to this one, each as a status reply. Passwords are redacted,
 * and administrative commands left out. Until RESET the client itself may not access keys. A client
 * that monitors already gets no reply.
 */
final class Monitor implements Command {
  private static final CommandError IN_TRANSACTION =
      CommandError.of("ERR MONITOR isn't allowed for DENY BLOCKING client");

  static final CommandSpec MONITOR =
      CommandSpec.server("MONITOR", 1, "")
          .admin()
          .perConnection()
          .docs("1.0.0", "O(1)", "Streams all commands that the server executes.");

  @Override
  public void execute(Call call) {
    if (call.isNested()) {
      throw IN_TRANSACTION;
    }
    if (!call.session().isMonitor()) {
      call.messages().monitor();
      call.reply().simple(SharedReplies.OK);
    }
  }
}

package io.miniredis.server.command.server;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.CommandTable;
import io.miniredis.server.engine.spec.AclCategory;
import io.miniredis.server.engine.spec.CommandSpec;

/** COMMAND without a subcommand: replies with the facts of all commands. */
final class CommandContainer implements Command {
  private final CommandTable commandTable;
  private final CommandReplyCache replyCache;

  CommandContainer(CommandTable commandTable, CommandReplyCache replyCache) {
    this.commandTable = commandTable;
    this.replyCache = replyCache;
  }

  static final CommandSpec COMMAND =
      CommandSpec.server("COMMAND", -1, "")
          .anytime()
          .acl(AclCategory.CONNECTION)
          .tips("nondeterministic_output_order")
          .docs("2.8.13", "O(N) for N commands", "Returns details about all commands.");

  @Override
  public void execute(Call call) {
    CommandInfoReply.writeAll(call, commandTable, replyCache);
  }
}

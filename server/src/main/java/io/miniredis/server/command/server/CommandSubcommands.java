package io.miniredis.server.command.server;

import io.miniredis.protocol.ReplyWriter;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.CommandTable;
import io.miniredis.server.engine.spec.AclCategory;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.RedisModule;
import io.miniredis.server.value.bytes.GlobPattern;
import io.miniredis.server.value.bytes.Slice;
import java.util.List;
import java.util.function.Predicate;

/** The subcommands of COMMAND that list commands. */
final class CommandSubcommands {
  private final CommandTable commandTable;
  private final CommandReplyCache replyCache;

  CommandSubcommands(CommandTable commandTable, CommandReplyCache replyCache) {
    this.commandTable = commandTable;
    this.replyCache = replyCache;
  }

  static final CommandSpec COMMAND_COUNT =
      CommandSpec.server("COMMAND COUNT", 2, "")
          .anytime()
          .acl(AclCategory.CONNECTION)
          .docs("2.8.13", "O(1)", "Counts the commands.");

  /** Replies with the number of commands; subcommands do not count. */
  void count(Call call) {
    call.reply().integer(CommandTable.inVersion(commandTable.rows(), call.version()).size());
  }

  static final CommandSpec COMMAND_INFO =
      CommandSpec.server("COMMAND INFO", -2, "[command-name [command-name ...]]")
          .anytime()
          .acl(AclCategory.CONNECTION)
          .tips("nondeterministic_output_order")
          .docs(
              "2.8.13",
              "O(N) for N commands",
              "Returns details about the given commands, or of all: arity, flags, keys and more.");

  /** Replies with the facts of the given commands, or of all; nil for an unknown command. */
  void info(Call call) {
    if (call.argc() == 2) {
      CommandInfoReply.writeAll(call, commandTable, replyCache);
      return;
    }
    call.reply().array(call.argc() - 2);
    for (int i = 2; i < call.argc(); i++) {
      CommandTable.Row row = commandTable.find(call.arg(i).toString());
      if (row == null || !call.version().has(row.spec())) {
        call.reply().nil();
      } else {
        CommandInfoReply.write(call.reply(), row, call.version());
      }
    }
  }

  static final CommandSpec COMMAND_LIST =
      CommandSpec.server(
              "COMMAND LIST",
              -2,
              "[FILTERBY <MODULE module-name | ACLCAT category | PATTERN pattern>]")
          .anytime()
          .acl(AclCategory.CONNECTION)
          .tips("nondeterministic_output_order")
          .docs("7.0.0", "O(N) for N commands", "Lists the names of commands.");

  /**
   * Replies with the names of all commands and subcommands, or of those that match a filter. An
   * unknown category or module has no commands.
   */
  void list(Call call) {
    Predicate<CommandSpec> filter = filter(call);
    List<String> names =
        commandTable.allRows().stream()
            .filter(row -> call.version().has(row.spec()))
            .map(CommandTable.Row::spec)
            .filter(filter)
            .map(CommandSpec::fullName)
            .toList();
    ReplyWriter reply = call.reply();
    reply.array(names.size());
    names.forEach(reply::bulk);
  }

  private static Predicate<CommandSpec> filter(Call call) {
    if (call.argc() == 2) {
      return spec -> true;
    }
    if (call.argc() == 5 && call.argIs(2, "FILTERBY")) {
      Slice wanted = call.arg(4);
      if (call.argIs(3, "MODULE")) {
        return spec -> isOfModule(spec, wanted.toString());
      }
      if (call.argIs(3, "ACLCAT")) {
        return spec -> spec.categories().stream().anyMatch(c -> wanted.is(c.name()));
      }
      if (call.argIs(3, "PATTERN")) {
        return spec -> matches(wanted, Slice.of(spec.fullName()));
      }
    }
    throw CommandError.SYNTAX;
  }

  private static boolean isOfModule(CommandSpec spec, String name) {
    RedisModule module = spec.group().module();
    return module != null && module.label().equalsIgnoreCase(name);
  }

  private static boolean matches(Slice pattern, Slice name) {
    return GlobPattern.matches(
        pattern.array(),
        pattern.offset(),
        pattern.length(),
        name.array(),
        name.offset(),
        name.length(),
        true);
  }
}

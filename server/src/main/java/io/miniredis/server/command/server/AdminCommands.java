package io.miniredis.server.command.server;

import static io.miniredis.server.command.shared.HelpCommand.help;
import static io.miniredis.server.engine.CommandDefinition.command;

import io.miniredis.server.command.shared.ServerParts;
import io.miniredis.server.engine.CommandDefinition;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.spec.AclCategory;
import io.miniredis.server.engine.spec.CommandSpec;
import java.util.List;

/**
 * The server commands for operators and tools. They are separate from {@link ServerCommands} so
 * that a test that sends FLUSHALL does not load their many classes.
 */
public final class AdminCommands {
  private AdminCommands() {}

  public static List<CommandDefinition> all(ServerParts server) {
    Engine engine = server.engine();
    CommandReplyCache replyCache = new CommandReplyCache();
    CommandGetKeys commandGetKeys = new CommandGetKeys(engine.commands());
    CommandSubcommands commandSubcommands = new CommandSubcommands(engine.commands(), replyCache);
    SaveCommands saveCommands = new SaveCommands(server.persistence());
    return List.of(
        BackupCommands.all(server),
        command(SaveCommands.BGREWRITEAOF, saveCommands::rewriteInBackground),
        command(SaveCommands.BGSAVE, saveCommands::saveInBackground),
        command(
            CommandContainer.COMMAND,
            new CommandContainer(engine.commands(), replyCache),
            command(CommandSubcommands.COMMAND_COUNT, commandSubcommands::count),
            command(CommandDocs.COMMAND_DOCS, new CommandDocs(engine.commands(), replyCache)),
            command(CommandGetKeys.COMMAND_GETKEYS, commandGetKeys::commandGetkeys),
            command(CommandGetKeys.COMMAND_GETKEYSANDFLAGS, commandGetKeys::commandGetkeysandflags),
            help(CommandSpec.server("COMMAND HELP", 2, "").acl(AclCategory.CONNECTION), "5.0.0"),
            command(CommandSubcommands.COMMAND_INFO, commandSubcommands::info),
            command(CommandSubcommands.COMMAND_LIST, commandSubcommands::list)),
        command(Debug.DEBUG, new Debug(server, engine.config())),
        HotKeysCommands.all(server),
        command(LastSave.LASTSAVE, new LastSave(server.persistence())),
        command(Lolwut.LOLWUT, new Lolwut()),
        command(Monitor.MONITOR, new Monitor()),
        command(SaveCommands.SAVE, saveCommands::save),
        command(Shutdown.SHUTDOWN, new Shutdown(engine.serverControl(), engine.busy())));
  }
}

package io.miniredis.server.command.server;

import static io.miniredis.server.command.shared.HelpCommand.help;
import static io.miniredis.server.engine.CommandDefinition.command;
import static io.miniredis.server.engine.CommandDefinition.container;

import io.miniredis.server.engine.CommandDefinition;
import io.miniredis.server.engine.spec.AclCategory;
import io.miniredis.server.engine.spec.CommandGroup;
import io.miniredis.server.engine.spec.CommandSpec;
import java.util.List;
import java.util.stream.Stream;

/** The server commands. */
public final class ServerCommands {
  private ServerCommands() {}

  public static List<CommandDefinition> all() {
    return Stream.concat(own().stream(), ReplicationCommands.all().stream()).toList();
  }

  private static List<CommandDefinition> own() {
    return List.of(
        command(
            CommandContainer.SPEC,
            new CommandContainer(),
            command(CommandSubcommands.COUNT, CommandSubcommands::count),
            command(CommandDocs.SPEC, new CommandDocs()),
            command(CommandGetKeys.GETKEYS, new CommandGetKeys(false)),
            command(CommandGetKeys.GETKEYSANDFLAGS, new CommandGetKeys(true)),
            help(CommandSpec.server("COMMAND HELP", 2, "").acl(AclCategory.CONNECTION), "5.0.0"),
            command(CommandSubcommands.INFO, CommandSubcommands::info),
            command(CommandSubcommands.LIST, CommandSubcommands::list)),
        container(
            CommandGroup.SERVER,
            "CONFIG",
            "2.0.0",
            "Commands about the server's settings.",
            command(ConfigSubcommands.GET, ConfigSubcommands::get),
            help(CommandSpec.server("CONFIG HELP", 2, ""), "5.0.0"),
            command(ConfigSubcommands.RESETSTAT, ConfigSubcommands::resetStatistics),
            command(ConfigSubcommands.REWRITE, ConfigSubcommands::rewrite),
            command(ConfigSet.SPEC, new ConfigSet())),
        command(ServerFacts.DBSIZE, ServerFacts::databaseSize),
        command(Debug.SPEC, new Debug()),
        command(FlushDb.FLUSHALL, new FlushDb(true)),
        command(FlushDb.FLUSHDB, new FlushDb(false)),
        BackupCommands.all(),
        HotKeysCommands.all(),
        command(Info.SPEC, new Info()),
        command(SaveCommands.BGREWRITEAOF, SaveCommands::rewriteInBackground),
        command(SaveCommands.BGSAVE, SaveCommands::saveInBackground),
        command(ServerFacts.LASTSAVE, ServerFacts::lastSave),
        command(Lolwut.SPEC, new Lolwut()),
        command(Monitor.SPEC, new Monitor()),
        command(ServerFacts.ROLE, ServerFacts::role),
        command(SaveCommands.SAVE, SaveCommands::save),
        command(Shutdown.SPEC, new Shutdown()),
        command(SwapDb.SPEC, new SwapDb()),
        command(ServerFacts.TIME, ServerFacts::time));
  }
}

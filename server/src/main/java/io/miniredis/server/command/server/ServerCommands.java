package io.miniredis.server.command.server;

import static io.miniredis.server.command.shared.HelpCommand.help;
import static io.miniredis.server.engine.CommandDefinition.command;
import static io.miniredis.server.engine.CommandDefinition.container;

import io.miniredis.server.command.shared.ProcessSampler;
import io.miniredis.server.command.shared.ServerParts;
import io.miniredis.server.engine.CommandList;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.spec.AclCategory;
import io.miniredis.server.engine.spec.CommandGroup;
import io.miniredis.server.engine.spec.CommandSpec;

/** The server commands. */
public final class ServerCommands {
  private ServerCommands() {}

  public static void addTo(CommandList list, ServerParts server) {
    Engine engine = server.engine();
    if (list.wants("COMMAND")) {
      CommandReplyCache replyCache = new CommandReplyCache();
      CommandGetKeys commandGetKeys = new CommandGetKeys(engine.commands());
      CommandSubcommands commandSubcommands = new CommandSubcommands(engine.commands(), replyCache);
      list.add(
          CommandContainer.COMMAND,
          new CommandContainer(engine.commands(), replyCache),
          command(CommandSubcommands.COMMAND_COUNT, commandSubcommands::count),
          command(CommandDocs.COMMAND_DOCS, new CommandDocs(engine.commands(), replyCache)),
          command(CommandGetKeys.COMMAND_GETKEYS, commandGetKeys::commandGetkeys),
          command(CommandGetKeys.COMMAND_GETKEYSANDFLAGS, commandGetKeys::commandGetkeysandflags),
          help(CommandSpec.server("COMMAND HELP", 2, "").acl(AclCategory.CONNECTION), "5.0.0"),
          command(CommandSubcommands.COMMAND_INFO, commandSubcommands::info),
          command(CommandSubcommands.COMMAND_LIST, commandSubcommands::list));
    }
    if (list.wants("CONFIG")) {
      ConfigSubcommands configSubcommands =
          new ConfigSubcommands(engine, engine.config(), server.cluster());
      list.add(
          container(
              CommandGroup.SERVER,
              "CONFIG",
              "2.0.0",
              "Commands about the server's settings.",
              command(ConfigSubcommands.CONFIG_GET, configSubcommands::get),
              help(CommandSpec.server("CONFIG HELP", 2, ""), "5.0.0"),
              command(ConfigSubcommands.CONFIG_RESETSTAT, configSubcommands::resetStatistics),
              command(ConfigSubcommands.CONFIG_REWRITE, configSubcommands::rewrite),
              command(
                  ConfigSet.CONFIG_SET,
                  new ConfigSet(engine.loading(), server.cluster(), engine.settingReplication()))));
    }
    if (list.wants("DBSIZE")) list.add(DbSize.DBSIZE, new DbSize());
    if (list.wants("DEBUG")) list.add(Debug.DEBUG, new Debug(server, engine.config()));
    if (list.wants("FLUSHALL")) list.add(FlushDb.FLUSHALL, flushDb(server)::flushall);
    if (list.wants("FLUSHDB")) list.add(FlushDb.FLUSHDB, flushDb(server)::flushdb);
    if (list.wants("BACKUP")) list.add(BackupCommands.all(server));
    if (list.wants("HOTKEYS")) list.add(HotKeysCommands.all(server));
    if (list.wants("INFO")) list.add(Info.INFO, new Info(server, new ProcessSampler()));
    if (list.wants("BGREWRITEAOF")) {
      list.add(
          SaveCommands.BGREWRITEAOF, new SaveCommands(server.persistence())::rewriteInBackground);
    }
    if (list.wants("BGSAVE")) {
      list.add(SaveCommands.BGSAVE, new SaveCommands(server.persistence())::saveInBackground);
    }
    if (list.wants("LASTSAVE")) list.add(LastSave.LASTSAVE, new LastSave(server.persistence()));
    if (list.wants("LOLWUT")) list.add(Lolwut.LOLWUT, new Lolwut());
    if (list.wants("MONITOR")) list.add(Monitor.MONITOR, new Monitor());
    if (list.wants("ROLE")) list.add(Role.ROLE, new Role(server.cluster()));
    if (list.wants("SAVE")) {
      list.add(SaveCommands.SAVE, new SaveCommands(server.persistence())::save);
    }
    if (list.wants("SHUTDOWN")) {
      list.add(Shutdown.SHUTDOWN, new Shutdown(engine.serverControl(), engine.busy()));
    }
    if (list.wants("SWAPDB")) list.add(SwapDb.SWAPDB, new SwapDb(server.cluster()));
    if (list.wants("TIME")) list.add(Time.TIME, new Time());
    ReplicationCommands.addTo(list, server);
  }

  private static FlushDb flushDb(ServerParts server) {
    Engine engine = server.engine();
    return new FlushDb(engine.stats(), engine.clientSideCaching(), server.persistence());
  }
}

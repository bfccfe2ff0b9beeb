package io.miniredis.server.command.generic;

import static io.miniredis.server.command.shared.HelpCommand.help;
import static io.miniredis.server.engine.CommandDefinition.command;
import static io.miniredis.server.engine.CommandDefinition.container;

import io.miniredis.server.command.shared.ServerParts;
import io.miniredis.server.engine.CommandList;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.spec.CommandGroup;
import io.miniredis.server.engine.spec.CommandSpec;

/** The commands on keys of any type. */
public final class GenericCommands {
  private GenericCommands() {}

  public static void addTo(CommandList list, ServerParts server) {
    Engine engine = server.engine();
    if (list.wants("COPY")) list.add(Copy.COPY, new Copy());
    if (list.wants("DEL")) list.add(Del.DEL, new Del(engine.stats()));
    if (list.wants("DUMP")) list.add(Dump.DUMP, new Dump());
    if (list.wants("EXISTS")) list.add(Exists.EXISTS, Exists::exists);
    if (list.wants("EXPIRE")) list.add(KeyExpiration.EXPIRE, KeyExpiration::expire);
    if (list.wants("EXPIREAT")) list.add(KeyExpiration.EXPIREAT, KeyExpiration::expireat);
    if (list.wants("EXPIRETIME")) list.add(KeyTtl.EXPIRETIME, KeyTtl::expiretime);
    if (list.wants("BLESS")) {
      list.add(
          container(
              CommandGroup.GENERIC,
              "BLESS",
              "8.12.0",
              "Commands that protect keys from eviction.",
              command(Bless.BLESS_CLEAR, Bless::clear),
              command(Bless.BLESS_GET, Bless::get),
              command(Bless.BLESS_SCAN, Bless::scan),
              command(Bless.BLESS_SET, Bless::set)));
    }
    if (list.wants("KEYS")) list.add(Keys.KEYS, new Keys(server.cluster()));
    if (list.wants("MIGRATE")) {
      list.add(
          Migrate.MIGRATE,
          new Migrate(engine.config(), engine.memory(), server.cluster(), server.outbound()));
    }
    if (list.wants("MOVE")) list.add(Move.MOVE, new Move(server.cluster()));
    if (list.wants("OBJECT")) {
      ObjectSubcommands objectSubcommands = new ObjectSubcommands(engine.config());
      list.add(
          container(
              CommandGroup.GENERIC,
              "OBJECT",
              "2.2.3",
              "Commands that inspect the internals of a value.",
              command(ObjectSubcommands.OBJECT_ENCODING, ObjectSubcommands::encoding),
              command(ObjectSubcommands.OBJECT_FREQ, objectSubcommands::frequency),
              help(CommandSpec.generic("OBJECT HELP", 2, ""), "6.2.0"),
              command(ObjectSubcommands.OBJECT_IDLETIME, objectSubcommands::idleTime),
              command(ObjectSubcommands.OBJECT_REFCOUNT, ObjectSubcommands::references)));
    }
    if (list.wants("PEXPIRE")) list.add(KeyExpiration.PEXPIRE, KeyExpiration::pexpire);
    if (list.wants("PEXPIREAT")) list.add(KeyExpiration.PEXPIREAT, KeyExpiration::pexpireat);
    if (list.wants("PEXPIRETIME")) list.add(KeyTtl.PEXPIRETIME, KeyTtl::pexpiretime);
    if (list.wants("PTTL")) list.add(KeyTtl.PTTL, KeyTtl::pttl);
    if (list.wants("PERSIST")) list.add(Persist.PERSIST, new Persist());
    if (list.wants("RANDOMKEY")) list.add(RandomKey.RANDOMKEY, new RandomKey(server.cluster()));
    if (list.wants("RENAME")) list.add(Rename.RENAME, Rename::rename);
    if (list.wants("RENAMENX")) list.add(Rename.RENAMENX, Rename::renamenx);
    if (list.wants("RESTORE")) list.add(Restore.RESTORE, restore(server));
    if (list.wants("RESTORE-ASKING")) list.add(Restore.RESTORE_ASKING, restore(server));
    if (list.wants("SCAN")) list.add(Scan.SCAN, new Scan(server.cluster()));
    if (list.wants("SORT")) list.add(Sort.SORT, new Sort(server.cluster())::sort);
    if (list.wants("SORT_RO")) list.add(Sort.SORT_RO, new Sort(server.cluster())::sortRo);
    if (list.wants("TOUCH")) list.add(Exists.TOUCH, Exists::touch);
    if (list.wants("TTL")) list.add(KeyTtl.TTL, KeyTtl::ttl);
    if (list.wants("TYPE")) list.add(Type.TYPE, new Type());
    if (list.wants("UNLINK")) list.add(Del.UNLINK, new Del(engine.stats()));
    if (list.wants("WAIT")) {
      list.add(Wait.WAIT, new Wait(server.cluster(), server.replication().feeds()));
    }
    if (list.wants("WAITAOF")) {
      list.add(
          WaitAof.WAITAOF,
          new WaitAof(server.persistence(), server.cluster(), server.replication().feeds()));
    }
  }

  private static Restore restore(ServerParts server) {
    Engine engine = server.engine();
    return new Restore(engine.config(), engine.loading(), engine.debugSwitches(), server.cluster());
  }
}

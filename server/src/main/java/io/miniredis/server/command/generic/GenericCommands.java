package io.miniredis.server.command.generic;

import static io.miniredis.server.command.shared.HelpCommand.help;
import static io.miniredis.server.engine.CommandDefinition.command;
import static io.miniredis.server.engine.CommandDefinition.container;

import io.miniredis.server.command.shared.ServerParts;
import io.miniredis.server.engine.CommandDefinition;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.spec.CommandGroup;
import io.miniredis.server.engine.spec.CommandSpec;
import java.util.List;

/** The commands on keys of any type. */
public final class GenericCommands {
  private GenericCommands() {}

  public static List<CommandDefinition> all(ServerParts server) {
    Engine engine = server.engine();
    ObjectSubcommands objectSubcommands = new ObjectSubcommands(engine.config());
    return List.of(
        command(Copy.COPY, new Copy()),
        command(Del.DEL, new Del(engine.stats())),
        command(Dump.DUMP, new Dump()),
        command(Exists.EXISTS, Exists::exists),
        command(KeyExpiration.EXPIRE, KeyExpiration::expire),
        command(KeyExpiration.EXPIREAT, KeyExpiration::expireat),
        command(KeyTtl.EXPIRETIME, KeyTtl::expiretime),
        container(
            CommandGroup.GENERIC,
            "BLESS",
            "8.12.0",
            "Commands that protect keys from eviction.",
            command(Bless.BLESS_CLEAR, Bless::clear),
            command(Bless.BLESS_GET, Bless::get),
            command(Bless.BLESS_SCAN, Bless::scan),
            command(Bless.BLESS_SET, Bless::set)),
        command(Keys.KEYS, new Keys(server.cluster())),
        command(
            Migrate.MIGRATE,
            new Migrate(engine.config(), engine.memory(), server.cluster(), server.outbound())),
        command(Move.MOVE, new Move(server.cluster())),
        container(
            CommandGroup.GENERIC,
            "OBJECT",
            "2.2.3",
            "Commands that inspect the internals of a value.",
            command(ObjectSubcommands.OBJECT_ENCODING, ObjectSubcommands::encoding),
            command(ObjectSubcommands.OBJECT_FREQ, objectSubcommands::frequency),
            help(CommandSpec.generic("OBJECT HELP", 2, ""), "6.2.0"),
            command(ObjectSubcommands.OBJECT_IDLETIME, objectSubcommands::idleTime),
            command(ObjectSubcommands.OBJECT_REFCOUNT, ObjectSubcommands::references)),
        command(KeyExpiration.PEXPIRE, KeyExpiration::pexpire),
        command(KeyExpiration.PEXPIREAT, KeyExpiration::pexpireat),
        command(KeyTtl.PEXPIRETIME, KeyTtl::pexpiretime),
        command(KeyTtl.PTTL, KeyTtl::pttl),
        command(Persist.PERSIST, new Persist()),
        command(RandomKey.RANDOMKEY, new RandomKey(server.cluster())),
        command(Rename.RENAME, Rename::rename),
        command(Rename.RENAMENX, Rename::renamenx),
        command(Restore.RESTORE, restore(server)),
        command(Restore.RESTORE_ASKING, restore(server)),
        command(Scan.SCAN, new Scan(server.cluster())),
        command(Sort.SORT, new Sort(server.cluster())::sort),
        command(Sort.SORT_RO, new Sort(server.cluster())::sortRo),
        command(Exists.TOUCH, Exists::touch),
        command(KeyTtl.TTL, KeyTtl::ttl),
        command(Type.TYPE, new Type()),
        command(Del.UNLINK, new Del(engine.stats())),
        command(Wait.WAIT, new Wait(server.cluster(), server.replication().feeds())),
        command(
            WaitAof.WAITAOF,
            new WaitAof(server.persistence(), server.cluster(), server.replication().feeds())));
  }

  private static Restore restore(ServerParts server) {
    Engine engine = server.engine();
    return new Restore(engine.config(), engine.loading(), engine.debugSwitches(), server.cluster());
  }
}

package io.miniredis.server.command.generic;

import static io.miniredis.server.engine.spec.KeySpec.Use.ACCESS;
import static io.miniredis.server.engine.spec.KeySpec.Use.DELETE;
import static io.miniredis.server.engine.spec.KeySpec.Use.INCOMPLETE;
import static io.miniredis.server.engine.spec.KeySpec.readWrite;

import io.miniredis.protocol.SharedReplies;
import io.miniredis.server.command.generic.KeyMigration.DumpedKey;
import io.miniredis.server.command.shared.CurrentMode;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.config.type.IpNetwork;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.memory.MemoryBudget;
import io.miniredis.server.engine.memory.MemoryNeed;
import io.miniredis.server.engine.memory.MemoryPurpose;
import io.miniredis.server.engine.memory.MemoryReservation;
import io.miniredis.server.engine.spec.AclCategory;
import io.miniredis.server.engine.spec.Arguments;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.KeySpec;
import io.miniredis.server.engine.spec.KeyspaceEvent;
import io.miniredis.server.engine.spec.OptionReader;
import io.miniredis.server.outbound.RemoteServer;
import io.miniredis.server.outbound.RespConnection;
import io.miniredis.server.outbound.RespConnectionCache;
import io.miniredis.server.persistence.snapshot.KeyDump;
import io.miniredis.server.value.HeapMeter;
import io.miniredis.server.value.table.PackedRecord;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Moves keys to another server, which may be a Redis, or copies them with COPY. A key is deleted
 * here once the other server has confirmed it. Replies OK, or NOKEY if no key exists.
 *
 * <p>Only the calling client waits: the keys are serialized, sent by another thread, and then
 * compared with their current values. A key that has changed meanwhile is sent again, and a deleted
 * one is deleted there too, so no change is lost. A key that changes in every round stays here, and
 * the reply is an error. A key created meanwhile stays here.
 *
 * <p>In a replication group or a cluster the keys stay locked instead, as in Redis: ASK would lead
 * clients to an outdated copy. Only the lookup of the host runs without locks there.
 *
 * <p>With the setting {@code tls-cluster} the connection uses TLS.
 *
 * <p>Checked in this order: the options one by one; that the key is the empty string where KEYS is
 * given; that timeout and database are numbers; that a key exists.
 */
final class Migrate implements Command {
  private static final CommandError KEY_AND_KEYS =
      CommandError.of(
          "ERR When using MIGRATE KEYS option, the key argument must be set to the empty string");
  private static final CommandError CHANGES_TOO_FAST =
      CommandError.of("TRYAGAIN A key changes faster than it can be sent; it stays here");
  private static final byte[] AUTH = RespConnection.ascii("AUTH");
  private static final long USUAL_TIMEOUT = 1000;
  private static final int MAX_ROUNDS = 5;
  private static final int KEY = 3;
  private static final int FIRST_OPTION = 6;

  private final Config config;
  private final MemoryBudget memoryBudget;
  private final CurrentMode cluster;
  private final RespConnectionCache outbound;

  Migrate(
      Config config, MemoryBudget memoryBudget, CurrentMode cluster, RespConnectionCache outbound) {
    this.config = config;
    this.memoryBudget = memoryBudget;
    this.cluster = cluster;
    this.outbound = outbound;
  }

  static final CommandSpec MIGRATE =
      CommandSpec.generic(
              "MIGRATE",
              -6,
              "host port <key | \"\"> destination-db timeout [COPY] [REPLACE] [AUTH password |"
                  + " AUTH2 username password] [KEYS key [key ...]]")
          .frees()
          .flags(CommandFlag.WRITE)
          .acl(AclCategory.DANGEROUS, AclCategory.KEYSPACE)
          .keys(
              readWrite(3, ACCESS, DELETE),
              readWrite(-2, ACCESS, DELETE, INCOMPLETE)
                  .afterKeyword("KEYS")
                  .afterOptions(
                      KeySpec.leading(5),
                      new KeySpec.Option("COPY", 0),
                      new KeySpec.Option("REPLACE", 0),
                      new KeySpec.Option("AUTH", 1),
                      new KeySpec.Option("AUTH2", 2))
                  .range(-1, 1, 0))
          .tips("nondeterministic_output")
          .countsLookups()
          .gathers()
          .secrets(Migrate::isSecret)
          .docs(
              "2.6.0",
              "O(N) for N bytes of the values, here and there",
              "Moves keys to another server.");

  @Override
  public void execute(Call call) {
    Options options = new Options(call);
    long timeout = call.longArg(5);
    long database = call.longArg(4);
    InetAddress address = cluster.get().hasLog() ? lookUpWithoutLocks(call, timeout) : null;
    List<DumpedKey> keys = call.isResumed() ? List.of() : existing(call, options);
    if (keys.isEmpty() && !call.isResumed()) {
      call.reply().simple("NOKEY");
      return;
    }
    KeyMigration migration = migration(call, options, database, timeout, keys, null);
    KeyMigration.Outcome outcome =
        cluster.get().hasLog() ? migration.run(address) : offload(call, migration);
    List<DumpedKey> changed =
        options.copy || cluster.get().hasLog() ? List.of() : changed(call, outcome);
    if (!changed.isEmpty() && outcome.broken() == null && outcome.rounds() < MAX_ROUNDS) {
      // Does not return: the command runs again after this round too.
      offload(call, migration(call, options, database, timeout, changed, outcome));
    }
    if (!options.copy) {
      remove(call, outcome, changed);
    }
    reply(call, outcome, changed);
  }

  /** Where the transfer holds locks, nobody else must wait for the name server. */
  private @Nullable InetAddress lookUpWithoutLocks(Call call, long timeout) {
    String host = call.arg(1).toString();
    InetAddress literal = IpNetwork.address(host);
    return literal != null
        ? literal
        : call.offload(() -> Optional.ofNullable(outbound.lookUp(host, timeout))).orElse(null);
  }

  /** The command's reservations end when it begins to wait, so the transfer has its own. */
  private KeyMigration.Outcome offload(Call call, KeyMigration migration) {
    MemoryReservation lease = memoryBudget.open(MemoryPurpose.WORKING);
    return call.offload(() -> {
      try (lease) {
        lease.grow(migration.bytes());
        return migration.run(outbound.lookUp(migration.target().host(), migration.timeoutMillis()));
      }
    });
  }

  private KeyMigration migration(
      Call call,
      Options options,
      long database,
      long timeout,
      List<DumpedKey> keys,
      KeyMigration.@Nullable Outcome before) {
    return new KeyMigration(
        outbound,
        new RemoteServer(
            call.arg(1).toString(),
            port(call),
            options.login,
            config.isOn(Settings.TLS_CLUSTER) ? config : null,
            config.sourceAddress()),
        database,
        timeout <= 0 ? USUAL_TIMEOUT : timeout,
        options.replace,
        cluster.get().hasSlots(),
        keys,
        before);
  }

  /** An invalid port becomes one on which nothing listens. */
  private static int port(Call call) {
    long port = call.arg(2).isLong() ? call.arg(2).asLong() : 0;
    return port < 0 || port > 65_535 ? 0 : (int) port;
  }

  private static List<DumpedKey> existing(Call call, Options options) {
    List<DumpedKey> items = new ArrayList<>();
    HeapMeter heap = call.memory().newMeter(() -> measure(call, options));
    for (int i = options.firstKey; i <= options.lastKey; i++) {
      if (call.exists(i)) {
        items.add(item(call, i, heap));
      }
    }
    return items;
  }

  /** The payloads take no more than the keys themselves. */
  private static MemoryNeed measure(Call call, Options options) {
    long bytes = 0;
    for (int i = options.firstKey; i <= options.lastKey; i++) {
      bytes += Math.max(0, call.metadata().heapBytes(i));
    }
    return MemoryNeed.working(bytes);
  }

  private static DumpedKey item(Call call, int arg, HeapMeter heap) {
    heap.add(call.arg(arg).length());
    byte[] key = call.arg(arg).toBytes();
    if (!call.has(arg)) {
      return new DumpedKey(arg, key, 0, PackedRecord.NO_EXPIRY, null);
    }
    long expiry = call.expiry(arg);
    long ttl = expiry == PackedRecord.NO_EXPIRY ? 0 : Math.max(1, expiry - call.now());
    return new DumpedKey(arg, key, ttl, expiry, KeyDump.of(call, arg, heap));
  }

  /**
   * The keys that have changed since they were sent. Keys that were absent at the start are not
   * moved.
   */
  private static List<DumpedKey> changed(Call call, KeyMigration.Outcome outcome) {
    List<DumpedKey> changed = new ArrayList<>();
    HeapMeter heap = call.memory().newMeter(null);
    outcome
        .taken()
        .forEach((arg, mark) -> {
          long before = heap.used();
          DumpedKey now = item(call, arg, heap);
          if (now.checksum() != mark) {
            changed.add(now);
          } else {
            heap.rewind(before);
          }
        });
    return changed;
  }

  private static void remove(Call call, KeyMigration.Outcome outcome, List<DumpedKey> changed) {
    Set<Integer> moved = new TreeSet<>(outcome.taken().keySet());
    changed.forEach(item -> moved.remove(item.arg()));
    for (int arg : moved) {
      if (call.delete(arg)) {
        call.changed(arg, KeyspaceEvent.DEL, 1);
        if (call.propagation().isPropagated()) {
          call.propagation().effect("DEL").add(call.arg(arg)).end();
        }
      }
    }
  }

  private static void reply(Call call, KeyMigration.Outcome outcome, List<DumpedKey> changed) {
    if (outcome.error() != null) {
      throw CommandError.of(
          "ERR Target instance replied with error: " + outcome.error().substring(1));
    }
    if (outcome.broken() != null) {
      throw CommandError.of("IOERR error or timeout " + outcome.broken());
    }
    if (!changed.isEmpty()) {
      throw CHANGES_TOO_FAST;
    }
    call.reply().simple(SharedReplies.OK);
  }

  /** The arguments of AUTH and AUTH2 are secret, wherever they appear. */
  private static boolean isSecret(int index, Arguments args) {
    return index > FIRST_OPTION
        && (args.arg(index - 1).is("AUTH")
            || args.arg(index - 1).is("AUTH2")
            || (index > FIRST_OPTION + 1 && args.arg(index - 2).is("AUTH2")));
  }

  /** The AUTH command. */
  private static List<ByteBuffer> login(Call call, int from, int to) {
    List<ByteBuffer> words = new ArrayList<>(List.of(ByteBuffer.wrap(AUTH)));
    for (int i = from; i <= to; i++) {
      words.add(ByteBuffer.wrap(call.arg(i).toBytes()));
    }
    return words;
  }

  /** The options of MIGRATE. */
  private static final class Options {
    boolean copy;
    boolean replace;
    List<ByteBuffer> login = List.of();
    int firstKey = KEY;
    int lastKey = KEY;

    Options(Call call) {
      for (OptionReader reader = call.options(FIRST_OPTION); reader.hasNext(); ) {
        if (reader.accept("COPY")) {
          copy = true;
        } else if (reader.accept("REPLACE")) {
          replace = true;
        } else if (reader.option("AUTH")) {
          login = login(call, reader.value(), reader.value());
        } else if (reader.option("AUTH2", 2)) {
          login = login(call, reader.value(), reader.value() + 1);
        } else if (reader.accept("KEYS")) {
          if (!call.arg(KEY).isEmpty()) {
            throw KEY_AND_KEYS;
          }
          firstKey = reader.position();
          lastKey = call.argc() - 1;
          return;
        } else {
          throw CommandError.SYNTAX;
        }
      }
    }
  }
}

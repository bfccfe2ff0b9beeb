package io.miniredis.server.command.hyperloglog;

import static io.miniredis.server.engine.CommandDefinition.command;
import static io.miniredis.server.engine.spec.KeySpec.Use.ACCESS;
import static io.miniredis.server.engine.spec.KeySpec.Use.INSERT;
import static io.miniredis.server.engine.spec.KeySpec.readOnly;
import static io.miniredis.server.engine.spec.KeySpec.readWrite;

import io.miniredis.protocol.SharedReplies;
import io.miniredis.server.command.shared.ServerParts;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.CommandDefinition;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.keyspace.ServerConditions;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.KeyspaceEvent;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.string.HyperLogLog;
import io.miniredis.server.value.string.HyperLogLogUnion;
import io.miniredis.server.value.string.StringValue;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** The HyperLogLog commands. */
public final class HyperLogLogCommands {
  static final KeyspaceEvent EVENT = KeyspaceEvent.string("pfadd");
  private static final CommandError CORRUPT =
      CommandError.of("INVALIDOBJ Corrupted HLL object detected");
  private static final CommandError NO_SKETCH =
      CommandError.of("WRONGTYPE Key is not a valid HyperLogLog string value.");

  private final Config config;
  private final ServerConditions conditions;
  private final AtomicReference<@Nullable HyperLogLogUnion> spareUnion = new AtomicReference<>();

  private HyperLogLogCommands(Config config, ServerConditions conditions) {
    this.config = config;
    this.conditions = conditions;
  }

  public static List<CommandDefinition> all(ServerParts server) {
    Engine engine = server.engine();
    HyperLogLogCommands hyperLogLogCommands =
        new HyperLogLogCommands(engine.config(), engine.conditions());
    return List.of(
        command(PFADD, hyperLogLogCommands::add),
        command(PFCOUNT, hyperLogLogCommands::count),
        command(PfDebug.PFDEBUG, new PfDebug()),
        command(PFMERGE, hyperLogLogCommands::merge),
        command(PfSelfTest.PFSELFTEST, new PfSelfTest(engine.config())));
  }

  /**
   * The HyperLogLog of a key to read, or null if the key does not exist.
   *
   * @throws CommandError if the key holds anything else
   */
  static @Nullable Slice find(Call call, int key) {
    Slice found = call.findString(key);
    if (found != null && !HyperLogLog.isHyperLogLog(found)) {
      throw NO_SKETCH;
    }
    return found;
  }

  /** The HyperLogLog of a key that {@link #find} has found, for a change. */
  static StringValue writable(Call call, int key) {
    return call.findOrCreateGrowing(key, 0);
  }

  /** The HyperLogLog of a key, for a change; created if absent. */
  static StringValue findOrCreate(Call call, int key) {
    if (call.has(key) && find(call, key) != null) {
      return writable(call, key);
    }
    StringValue made = HyperLogLog.create();
    call.put(key, made);
    return made;
  }

  /** Throws the error for a corrupt HyperLogLog. */
  static void check(boolean sound) {
    if (!sound) {
      throw CORRUPT;
    }
  }

  /** The size in bytes above which a sparse HyperLogLog becomes dense. */
  static long maxSparse(Config config) {
    return config.number(Settings.HLL_SPARSE_MAX_BYTES);
  }

  static final CommandSpec PFADD =
      CommandSpec.hyperloglog("PFADD", -2, "key [element [element ...]]")
          .flags(CommandFlag.DENYOOM, CommandFlag.FAST)
          .insertsInto(1)
          .summarizes()
          .docs(
              "2.8.9",
              "O(1) for each element",
              "Adds elements to a HyperLogLog, which is created if absent.");

  /**
   * Adds elements to a HyperLogLog, created if absent. Replies 1 if it was created or changed, else
   * 0.
   *
   * <p>Checked in this order: the type, that it is a HyperLogLog, and element by element that it is
   * not corrupt.
   */
  void add(Call call) {
    boolean changed = find(call, 1) == null;
    StringValue hll = findOrCreate(call, 1);
    long maxSparse = maxSparse(config);
    for (int i = 2; i < call.argc(); i++) {
      int outcome = HyperLogLog.add(hll, call.arg(i), maxSparse);
      check(outcome != HyperLogLog.CORRUPT);
      changed |= outcome == HyperLogLog.CHANGED;
    }
    if (changed) {
      HyperLogLog.forgetEstimate(hll);
      call.changed(1, EVENT);
    }
    call.reply().integer(changed ? 1 : 0);
  }

  static final CommandSpec PFCOUNT =
      CommandSpec.hyperloglog("PFCOUNT", -2, "key [key ...]")
          .flags(CommandFlag.READONLY)
          .keys(readWrite(1, ACCESS).range(-1, 1, 0))
          .mayReplicate()
          .docs(
              "2.8.9",
              "O(1) if the estimate is known, else O(N) for N keys",
              "Estimates the number of distinct elements of HyperLogLogs.");

  /**
   * Estimates the number of distinct elements of one or several HyperLogLogs. The estimate of a
   * single one is cached in its value: a change for WATCH, but no keyspace event. A replica caches
   * only what its master has, so that their values stay equal.
   *
   * <p>Checked in this order, key by key: the type, that it is a HyperLogLog, that it is not
   * corrupt.
   */
  void count(Call call) {
    call.reply().integer(call.argc() == 2 ? one(call) : several(call));
  }

  private long one(Call call) {
    Slice hll = find(call, 1);
    if (hll == null) {
      return 0;
    }
    long estimate = HyperLogLog.keptEstimate(hll);
    if (estimate < 0) {
      estimate = HyperLogLog.estimate(hll);
      check(estimate >= 0);
      if (call.isReplayed() || !conditions.has(ServerConditions.REPLICA)) {
        HyperLogLog.keepEstimate(writable(call, 1), estimate);
        call.changed(1, KeyspaceEvent.UNNAMED);
      }
    }
    return estimate;
  }

  private long several(Call call) {
    HyperLogLogUnion union = union(call);
    long estimate = union.estimate();
    spareUnion.set(union);
    return estimate;
  }

  /** The union of all keys, which the caller leaves as the {@link #spareUnion}. */
  private HyperLogLogUnion union(Call call) {
    HyperLogLogUnion spare = spareUnion.getAndSet(null);
    HyperLogLogUnion union = spare == null ? new HyperLogLogUnion() : spare;
    union.clear();
    for (int i = 1; i < call.argc(); i++) {
      Slice hll = find(call, i);
      if (hll != null) {
        check(union.add(hll));
      }
    }
    return union;
  }

  static final CommandSpec PFMERGE =
      CommandSpec.hyperloglog("PFMERGE", -2, "destkey [sourcekey [sourcekey ...]]")
          .flags(CommandFlag.DENYOOM, CommandFlag.WRITE)
          .keys(readWrite(1, ACCESS, INSERT), readOnly(2, ACCESS).range(-1, 1, 0))
          .docs("2.8.9", "O(N) for N keys", "Merges HyperLogLogs into one.");

  /**
   * Merges HyperLogLogs into the destination, created if absent. The result is dense if any of them
   * is.
   *
   * <p>Checked in this order, key by key, the destination first: the type, that it is a
   * HyperLogLog, that it is not corrupt.
   */
  void merge(Call call) {
    HyperLogLogUnion union = union(call);
    union.storeIn(findOrCreate(call, 1), maxSparse(config));
    spareUnion.set(union);
    call.changed(1, EVENT);
    call.reply().simple(SharedReplies.OK);
  }
}

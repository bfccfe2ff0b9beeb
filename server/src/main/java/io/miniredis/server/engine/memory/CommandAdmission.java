package io.miniredis.server.engine.memory;

import io.miniredis.server.engine.changelog.ChangeLog;
import io.miniredis.server.engine.changelog.Effects;
import io.miniredis.server.engine.keyspace.ServerConditions;
import io.miniredis.server.engine.spec.Arguments;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandGroup;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.value.HeapSize;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Admission control by the {@link HeapLimits}: estimates from a command's arguments what it will
 * store and log, and reserves that or refuses the command before it changes anything. It also
 * admits what the command's body asks for. See {@link MemoryLimiter}.
 */
public final class CommandAdmission {
  private static final long NOT_REFUSED = -1;
  private static final long ADMITTED = 256 * 1024; // arguments that need no reservation
  private static final int ELEMENT_BYTES = 96; // around an argument that is stored
  private static final int SUMMARY_BYTES = 16; // while an argument that is not stored is processed
  private static final int EFFECT_BYTES = 1024; // by which an effect may exceed its command
  private static final int COPIES_IN_CLUSTER = 2; // of an effect: an entry of the log, a message

  private final MemoryBudget budget;
  private final MemoryCredit credit;
  private final CommandMemory reservations;
  private final MemoryWaits waits;
  private final KeyEviction eviction;
  private final ChangeLog changeLog;
  private final ServerConditions conditions;
  private boolean limitsReplay;
  private long refusedBytes =
      NOT_REFUSED; // what the running command asked for beyond its arguments
  private @Nullable MemoryNeed postponed; // of its arguments, until its body reserves

  CommandAdmission(
      MemoryBudget budget,
      MemoryCredit credit,
      CommandMemory reservations,
      MemoryWaits waits,
      KeyEviction eviction,
      ChangeLog changeLog,
      ServerConditions conditions) {
    this.budget = budget;
    this.credit = credit;
    this.reservations = reservations;
    this.waits = waits;
    this.eviction = eviction;
    this.changeLog = changeLog;
    this.conditions = conditions;
  }

  /**
   * Checks that there is memory for a command, and reserves it if the arguments are large. The
   * command's keys must be locked.
   *
   * @param nested whether a transaction or script runs it; as in Redis, these may exceed {@code
   *     maxmemory}, since no key can be evicted meanwhile
   * @param usesReserve whether its data may use the {@linkplain MemoryPurpose#STEP margin above the
   *     memory limit}
   * @throws CommandError {@link CommandError#OUT_OF_HEAP}
   */
  public void admit(CommandSpec spec, Arguments args, boolean nested, boolean usesReserve) {
    refusedBytes = NOT_REFUSED;
    if (postponed != null) { // spares a write barrier
      postponed = null;
    }
    try {
      if (credit.isSpent() && spec.grows) {
        admitGrowth(growthOf(spec));
      }
      if (isLarge(args)) {
        MemoryPurpose use = usesReserve ? MemoryPurpose.LARGE_STEP : purposeOf(spec, nested);
        admitLarge(spec, args, nested, use);
      } else if (nested && spec.writes) {
        reserveEffects(args.bytes(), nested);
      }
    } catch (CommandError e) {
      throw refused(e, 0);
    }
  }

  /**
   * Classifies the memory that a command allocates; {@code nested} if a transaction or script runs
   * it.
   */
  public static MemoryPurpose purposeOf(CommandSpec spec, boolean nested) {
    if (!spec.grows) {
      return MemoryPurpose.WORKING;
    }
    return spec.is(CommandFlag.DENYOOM) && !nested ? MemoryPurpose.LARGE_WRITE : growthOf(spec);
  }

  /** Workers go on as far as scripts, or a server that scripts have filled could not drain. */
  private static MemoryPurpose growthOf(CommandSpec spec) {
    return spec.group() == CommandGroup.QUEUE && !spec.is(CommandFlag.DENYOOM)
        ? MemoryPurpose.UNIT
        : MemoryPurpose.GROWTH;
  }

  /** Notes that the running command was refused the given bytes beyond its arguments. */
  private CommandError refused(CommandError error, long bytes) {
    refusedBytes = bytes;
    return error;
  }

  private CommandError refused(CommandError error, MemoryNeed need) {
    double bytes = (double) need.stored() + need.working() + need.logged(); // does not overflow
    return refused(error, (long) Math.min(bytes, Long.MAX_VALUE / 2.0));
  }

  /** Whether the running command was refused memory, and has not just failed with such an error. */
  public boolean hasRefused() {
    return refusedBytes != NOT_REFUSED;
  }

  /**
   * Whether the running command of a transaction or script was refused memory although the writes
   * so far, with what it asked for, are of ordinary size for their arguments.
   */
  public boolean hasRefusedOrdinaryWrite() {
    return hasRefused() && !credit.hadLargeEffects(changeLog.unit().length() + refusedBytes);
  }

  /** Whether arguments are so large that they need a reservation. */
  public static boolean isLarge(Arguments args) {
    return estimate(args) >= ADMITTED;
  }

  /** About the heap that arguments take if each is stored. */
  public static long estimate(Arguments args) {
    return args.bytes() + (long) ELEMENT_BYTES * args.argc();
  }

  /**
   * Sets whether replayed commands are checked against the memory limits. A replica needs this,
   * since its master may have more heap.
   */
  public void limitReplay(boolean on) {
    limitsReplay = on;
  }

  /** Those from the server's own logs are not checked, since they were when they first ran. */
  public boolean limitsReplay() {
    return limitsReplay;
  }

  /**
   * Reserves memory for a replicated command that may add this many bytes of data.
   *
   * @throws CommandError {@link CommandError#OUT_OF_HEAP}
   */
  public void admitReplicated(long bytes) {
    reservations.require(bytes, bytes, MemoryPurpose.REPLICATED);
    reservations.reserve(bytes, MemoryPurpose.REPLICATED, 0, 0);
  }

  /**
   * Checks that a write may add data: the data is below the ceiling of its purpose, and the heap
   * has room.
   *
   * @throws CommandError {@link CommandError#OUT_OF_HEAP}
   */
  public void admitGrowth(MemoryPurpose purpose) {
    credit.renew();
    try {
      if (credit.isSpent()) {
        reservations.require(0, 0, purpose);
      }
    } catch (CommandError e) {
      throw refused(e, 0);
    }
  }

  private void admitLarge(CommandSpec spec, Arguments args, boolean nested, MemoryPurpose use) {
    credit.requestRecount();
    if (spec.summarizes) {
      admitElement(args.length(1));
      reservations.reserve((long) SUMMARY_BYTES * args.argc(), MemoryPurpose.WORKING, 0, 0);
    } else if (spec.grows) {
      long stored = storedBytes(spec, args);
      try {
        reservations.require( // all at once, for eviction
            stored,
            stored + effectCopies(conditions) * args.bytes(),
            stored < MemoryBudget.LARGE ? MemoryPurpose.WORKING : use);
      } catch (CommandError refusal) {
        if (!spec.reservesMore || use != MemoryPurpose.LARGE_WRITE || !eviction.isOn()) {
          throw refusal;
        }
        postponed = new MemoryNeed(stored, 0, args.bytes());
        return;
      }
      reservations.reserve(stored, use, 0, 0);
    } else if (spec.group() == CommandGroup.CONNECTION) {
      admitClientState(HeapSize.ofContent(args.bytes())); // a name, or prefixes to track
    } else if (!spec.writes || spec.is(CommandFlag.BLOCKING)) {
      // for a message, a name, or the copy of a waiting command
      reservations.reserve(args.bytes(), MemoryPurpose.WORKING, 0, 0);
    }
    if (spec.writes && conditions.has(ServerConditions.LOGGED)) {
      reserveEffects(args.bytes(), nested);
    }
  }

  /**
   * Returns how many copies of a write the heap holds on its way to the append-only file, the
   * replicas or the Raft log.
   */
  static long effectCopies(ServerConditions conditions) {
    if (!conditions.has(ServerConditions.LOGGED)) {
      return 0;
    }
    return conditions.has(ServerConditions.RAFT_LOG) ? 1 + COPIES_IN_CLUSTER : 1;
  }

  /** The bytes that the arguments take if all of them are stored. */
  private long storedBytes(CommandSpec spec, Arguments args) {
    long bytes = 0;
    for (int i = 1; i < args.argc(); i++) {
      boolean isString = spec.group() == CommandGroup.STRING && i > 1;
      long loadedTogether = args.length(i) + (i > 1 ? (long) args.length(1) : 0);
      if (spec.group() == CommandGroup.HASH && i > 2) {
        loadedTogether += args.length(i - 1); // a field and its value
      }
      if (!isString) {
        admitElement(loadedTogether);
      }
      bytes += HeapSize.ofBytes(ELEMENT_BYTES + (long) args.length(i));
    }
    return bytes;
  }

  /**
   * Checks that an element of a collection, with its key, is small enough to be loaded again.
   *
   * @throws CommandError OOM
   */
  public void admitElement(long bytes) {
    if (bytes > budget.limits().largestCopy()) {
      throw CommandError.of(
          budget.error(
              "an element with its key may have " + budget.limits().largestCopy() + " bytes"));
    }
  }

  /**
   * Reserves all that a command's body needs in one step. It must precede the changes, since one
   * that cannot be logged would be lost.
   *
   * @param use of the stored bytes
   * @throws CommandError {@link CommandError#OUT_OF_HEAP}
   */
  public void reserve(MemoryPurpose use, long stored, long working, long logged) {
    MemoryNeed arguments = postponed;
    if (arguments != null && use != MemoryPurpose.REPLICATED) {
      postponed = null;
      reserve(use, stored + arguments.stored(), working, Math.max(logged, arguments.logged()));
      return;
    }
    boolean logsMuch = use != MemoryPurpose.REPLICATED && logged > 0 && logsMuch(logged);
    try {
      reservations.reserve(stored, use, working, logsMuch ? roomToLog(logged, false) : 0);
    } catch (CommandError e) {
      throw refused(e, new MemoryNeed(stored, working, logged));
    }
    if (logsMuch) {
      changeLog.unit().ensureRoom(logged + EFFECT_BYTES);
    }
  }

  /**
   * Reserves more working memory for a result that grows. What this step lacks is not all that the
   * command lacks, so a refusal evicts keys only if the command can measure its whole need.
   *
   * @param use of the result, if it is stored
   * @param before the bytes that are reserved for the result so far
   * @param whole measures the need; null if that is not possible, or not worth an eviction
   * @throws CommandError {@link CommandError#OUT_OF_HEAP}
   */
  public void extend(
      MemoryPurpose use, long bytes, long before, @Nullable Supplier<MemoryNeed> whole) {
    try {
      reservations.extend(bytes, use);
    } catch (CommandError refusal) {
      if (whole != null && use != MemoryPurpose.REPLICATED) {
        require(whole.get(), use, before);
      }
      waits.forbidEviction();
      long soFar = reservations.reserved() + Math.min(bytes, budget.hardLimit());
      throw refused(refusal, soFar + MemoryBudget.LARGE); // the unknown rest counts as a step
    }
  }

  /**
   * Counts a result that was built in working memory as data.
   *
   * @throws CommandError {@link CommandError#OUT_OF_HEAP}
   */
  public void keep(MemoryPurpose use, long bytes) {
    MemoryNeed arguments = postponed;
    if (arguments != null && use != MemoryPurpose.REPLICATED) {
      long built = Math.max(0, bytes);
      require(new MemoryNeed(built + arguments.stored(), 0, arguments.logged()), use, built);
      reserve(use, 0, 0, 0);
    }
    try {
      reservations.keep(bytes, use);
    } catch (CommandError e) {
      throw refused(e, bytes);
    }
  }

  /** Throws an OOM error unless a need fits, of which some bytes are reserved already. */
  private void require(MemoryNeed need, MemoryPurpose use, long reserved) {
    try {
      long stored = reservations.footprint(need.stored());
      long toLog =
          need.logged() > 0 && logsMuch(need.logged()) ? roomToLog(need.logged(), false) : 0;
      long total = stored + reservations.footprint(need.working()) + toLog;
      reservations.require(stored, total - reserved, stored > 0 ? use : MemoryPurpose.WORKING);
    } catch (CommandError e) {
      throw refused(e, need);
    }
  }

  /** Makes room to log a command as it is, or throws an OOM error. */
  private void reserveEffects(long bytes, boolean nested) {
    if (logsMuch(bytes)) {
      reservations.require(0, roomToLog(bytes, nested), MemoryPurpose.WORKING);
      changeLog.unit().ensureRoom(bytes + EFFECT_BYTES);
    }
  }

  /** Whether changes are logged, and this many more bytes of them need a reservation. */
  private boolean logsMuch(long bytes) {
    return conditions.has(ServerConditions.LOGGED)
        && changeLog.unit().length() + bytes + EFFECT_BYTES >= ADMITTED;
  }

  /**
   * Returns the room that it takes to log this many more bytes of changes. A transaction or script
   * ({@code nested}) that has already written needs room for fewer copies, so that it is rarely
   * refused halfway.
   *
   * @throws CommandError OOM if they are too large for the log or the disks
   */
  private long roomToLog(long bytes, boolean nested) {
    Effects unit = changeLog.unit();
    long length = unit.length() + bytes + EFFECT_BYTES;
    if (length > Effects.MAX_BYTES / 2) {
      throw CommandError.of(
          "OOM the changes of one command, transaction or script are too large to be logged");
    }
    budget.disk().require(length);
    long growth = unit.growthFor(bytes + EFFECT_BYTES);
    if (nested && !unit.isEmpty() && effectCopies(conditions) > 1) {
      return Math.max(growth, length); // the entries are made when the old buffer is garbage
    }
    return growth + (effectCopies(conditions) - 1) * length;
  }

  /**
   * Checks that the heap has room for state that a client keeps after its command, such as watched
   * keys or subscriptions.
   *
   * @throws CommandError {@link CommandError#OUT_OF_HEAP}
   */
  public void admitClientState(long bytes) {
    if ((credit.isSpent() || bytes >= ADMITTED) && budget.room(MemoryPurpose.DEFERRABLE) < bytes) {
      throw waits.refusal(0, 0);
    }
  }

  /**
   * Refuses a large subscribe command whose channel names would push memory usage above {@code
   * maxmemory}. Does nothing if an eviction policy is set.
   *
   * @throws CommandError OOM
   */
  public void admitSubscriptions(Arguments args) {
    if (isLarge(args)
        && budget.maxmemory() > 0
        && !budget.isCache()
        && args.bytes() > budget.room(MemoryPurpose.DATA)) {
      throw CommandError.of(budget.excessError());
    }
  }

  /**
   * Whether a command may be queued in a transaction. Evicts to make room for the arguments of the
   * whole transaction, so that EXEC does not fail half-way. No shard may be locked.
   *
   * @param queued bytes of the commands before it
   */
  public boolean admitQueued(CommandSpec spec, Arguments args, long queued) {
    long bytes = queued + args.bytes();
    if (!credit.isSpent() && bytes < ADMITTED) {
      return true;
    }
    long logged = spec.writes ? effectCopies(conditions) * bytes : 0;
    long stored = spec.grows ? bytes : 0;
    long missing =
        args.bytes()
            + stored
            + logged
            - (bytes < ADMITTED
                ? budget.room(MemoryPurpose.WORKING)
                : budget.room(MemoryPurpose.DEFERRABLE));
    long beyondGrowth = spec.grows ? stored - budget.room(MemoryPurpose.GROWTH) : 0;
    if (beyondGrowth > 0) {
      long needed = eviction.neededBy(beyondGrowth, missing, bytes);
      if (!eviction.free(needed, 0, new OwnKeys().named(spec, args))) {
        return false;
      }
      missing -= needed;
    }
    return missing <= 0 || eviction.freeWorking(missing, bytes, new OwnKeys().named(spec, args));
  }

  /**
   * Whether there is memory to add one more element to the reply, for a command that is allowed to
   * return fewer than requested.
   *
   * @param replied the bytes of the reply so far
   * @param unwritten the bytes still to be written to the reply
   * @param stored the bytes that the command has added to stored values so far
   */
  public boolean mayDeliver(long replied, long unwritten, long stored) {
    long logged = conditions.has(ServerConditions.LOGGED) ? changeLog.unit().length() : 0;
    if (replied + unwritten + stored + logged < ADMITTED) {
      return true;
    }
    credit.requestRecount();
    return replied + unwritten < budget.limits().largestCopy()
        && budget.room(MemoryPurpose.DEFERRABLE) >= unwritten + 3 * (stored + logged)
        && (stored == 0 || stored < budget.room(MemoryPurpose.GROWTH));
  }
}

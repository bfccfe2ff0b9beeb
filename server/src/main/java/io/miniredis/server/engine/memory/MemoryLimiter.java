package io.miniredis.server.engine.memory;

import io.miniredis.server.engine.changelog.ChangeLog;
import io.miniredis.server.engine.changelog.Effects;
import io.miniredis.server.engine.client.Session;
import io.miniredis.server.engine.keyspace.ServerConditions;
import io.miniredis.server.engine.keyspace.Shards;
import io.miniredis.server.engine.spec.Arguments;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandGroup;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.value.HeapSize;

/**
 * Keeps the commands of one event loop within {@code maxmemory} and the {@link HeapLimits}. For the
 * thread of its event loop alone.
 *
 * <p>Every command passes {@link #admit} before its body runs: from a client, a transaction, a
 * script or a wait. That reserves what its arguments can become, and refuses growth beyond the
 * limit. A body {@linkplain #reserve reserves} only what it allocates beyond its arguments, before
 * it changes anything. A refusal leaves a shortfall, which eviction or a short wait may remove;
 * then the command runs again.
 *
 * <p>If every command added up the whole budget, event loops would contend for its counters. So
 * each takes a credit, a share of the remaining memory, and adds up again when its commands have
 * used it. The credit is small: several loops can exceed the limit by the sum of their credits, one
 * loop not at all.
 *
 * <p>Without {@code maxmemory} the limit need not be exact: light commands are counted only once in
 * a while.
 */
public final class MemoryLimiter {
  /** The limit against which a reservation is checked, besides the hard one. */
  public enum Use {
    /** Data of a command with the flag {@code denyoom}: up to {@link HeapLimits#data}. */
    DATA,
    /** Other data: up to {@link HeapLimits#growth}. */
    GROWTH,
    /** Data of a master's command: up to {@link HeapLimits#replicated}. It cannot wait for room. */
    REPLICATED,
    /** Memory that is garbage when the command has ended. */
    WORKING;

    /** The use of the memory that a command allocates. */
    public static Use of(CommandSpec spec, boolean nested) {
      if (!spec.grows) {
        return WORKING;
      }
      return spec.is(CommandFlag.DENYOOM) && !nested ? DATA : GROWTH;
    }
  }

  /** The answer to a connection that needs a larger buffer for its input. */
  public enum Input {
    GRANTED,
    /** Memory of other clients or of persistence is about to be released. */
    WAIT,
    REFUSED
  }

  private static final long MAX_CREDIT = 64 * 1024;
  private static final int UNCOUNTED = 16; // commands in a row
  private static final long LARGE = 1024; // arguments of a command that is counted
  private static final long ADMITTED = 256 * 1024; // arguments that need no reservation
  private static final int ELEMENT_BYTES = 96; // around an argument that is stored
  private static final int EFFECT_BYTES = 1024; // by which an effect may exceed its command
  private static final int COPIES_IN_CLUSTER = 2; // of an effect: an entry of the log, a message
  private static final int MAX_EVICTIONS = 4; // for one command
  private static final int MAX_RETRIES = 24; // of one command; most of them wait for a tick
  private static final long MAX_INPUT_WAIT_MILLIS = 2000;

  private final MemoryBudget budget;
  private final KeyEviction eviction;
  private final Shards shards;
  private final ChangeLog changeLog;
  private final ServerConditions conditions;
  private long credit = -1; // bytes; negative if the budget must be added up
  private long creditOf; // the maxmemory for which the credit was given
  private int uncounted; // commands that may still run without a count
  private boolean wroteSeveralKeys; // a command of the running script, which may copy much data
  private long buffered;
  private long unread;
  private long reserved; // for large allocations of the running command
  private long reservedForData; // the part of it that will be stored
  private long dataShortfall; // of the last refusal: beyond the limit of its use
  private long hardShortfall; // and beyond the hard limit
  private volatile byte[] probe = {}; // a field, so that the compiler keeps the allocation
  private boolean retries; // the refused command is to run again
  private boolean limitsReplay;

  public MemoryLimiter(
      MemoryBudget budget,
      Shards shards,
      ChangeLog changeLog,
      ServerConditions conditions,
      KeyEviction eviction) {
    this.budget = budget;
    this.shards = shards;
    this.changeLog = changeLog;
    this.conditions = conditions;
    this.eviction = eviction;
  }

  public MemoryBudget budget() {
    return budget;
  }

  // ---- maxmemory

  /**
   * Evicts keys if more than the limit is used. Called before every command, with no shard locked.
   *
   * @return whether more is still used, so that commands that may need memory are refused
   */
  public boolean isExhausted() {
    return evictIfOverLimit() == KeyEviction.Result.FAILED;
  }

  /** Whether more than the limit is used, and no key may be evicted. Shards may be locked. */
  public boolean isFull() {
    return !hasCredit() && !eviction.isOn() && budget.excess() > 0;
  }

  /** Whether less than an eighth of the limit is left, and no key may be evicted. */
  public boolean isNearlyFull() {
    long data = budget.limits().data();
    long limit = budget.maxmemory == 0 ? data : Math.min(budget.maxmemory, data);
    return !eviction.isOn() && budget.excess() > -limit / 8;
  }

  /** Evicts keys if more than the limit is used. No shard may be locked. */
  public KeyEviction.Result evictIfOverLimit() {
    if (hasCredit()) {
      return KeyEviction.Result.DONE;
    }
    KeyEviction.Result result = eviction.run();
    takeCredit();
    return result;
  }

  /**
   * Resumes an eviction that ran out of time.
   *
   * @return whether there is more to do
   */
  public boolean evictInBackground() {
    return eviction.isAllowed()
        && budget.takeScheduledEviction()
        && eviction.run() == KeyEviction.Result.UNFINISHED;
  }

  /** Whether a command may run without adding up the budget. */
  public boolean hasCredit() {
    return credit >= 0 && creditOf == budget.maxmemory;
  }

  private void takeCredit() {
    creditOf = budget.maxmemory;
    long left = Math.min(-budget.excess(), spareRoom());
    credit = Math.min(Math.floorDiv(left, budget.loops()), MAX_CREDIT);
  }

  /** The room beyond a quarter of the working room, which is kept for ordinary commands. */
  private long spareRoom() {
    return budget.room() - budget.workingRoom() / 4;
  }

  // ---- admission

  /**
   * Admits a command whose keys are locked.
   *
   * @param nested whether a transaction or a script runs it. As in Redis these may exceed {@code
   *     maxmemory}, since no key can be evicted meanwhile.
   * @throws CommandError {@link CommandError#OUT_OF_HEAP}
   */
  public void admit(CommandSpec spec, Arguments args, boolean nested) {
    if (credit < 0 && spec.grows) {
      admitGrowth();
    }
    if (args.bytes() + (long) ELEMENT_BYTES * args.argc() >= ADMITTED) {
      admitLarge(spec, args, nested);
    } else if (nested && spec.writes && conditions.has(ServerConditions.LOGGED)) {
      reserveEffects(args.bytes(), nested);
    }
  }

  /** Makes replayed commands need admission: they are a master's, which may have more heap. */
  public void limitReplay() {
    limitsReplay = true;
  }

  /** Whether replayed commands need admission. Those of the server's own logs fitted once. */
  public boolean limitsReplay() {
    return limitsReplay;
  }

  /**
   * Admits a master's command that may add so many bytes of data.
   *
   * @throws CommandError {@link CommandError#OUT_OF_HEAP}
   */
  public void admitReplicated(long bytes) {
    require(bytes, Use.REPLICATED);
    reserve(bytes, Use.REPLICATED);
  }

  /**
   * Refuses to add data beyond the limit of growth, or while there is no room.
   *
   * @throws CommandError {@link CommandError#OUT_OF_HEAP}
   */
  public void admitGrowth() {
    takeCredit();
    if (credit < 0) {
      require(0, Use.GROWTH);
    }
  }

  private void admitLarge(CommandSpec spec, Arguments args, boolean nested) {
    uncounted = 0;
    if (spec.grows) {
      long stored = storedBytes(spec, args);
      require(stored + effectCopies() * args.bytes(), Use.WORKING); // all at once, for eviction
      reserve(stored, Use.of(spec, nested));
    } else if (spec.group() == CommandGroup.CONNECTION) {
      admitClientState(HeapSize.ofContent(args.bytes())); // a name, or prefixes to track
    } else if (!spec.writes || spec.is(CommandFlag.BLOCKING)) {
      reserve(args.bytes(), Use.WORKING); // for a message, a name, or the copy of a waiting command
    }
    if (spec.writes && conditions.has(ServerConditions.LOGGED)) {
      reserveEffects(args.bytes(), nested);
    }
  }

  /** How often the heap holds the effect of a write. */
  private long effectCopies() {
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
      if (loadedTogether > budget.limits().largestCopy() && !isString) {
        throw CommandError.of(
            budget.error(
                "an element with its key may have " + budget.limits().largestCopy() + " bytes"));
      }
      bytes += HeapSize.ofBytes(ELEMENT_BYTES + (long) args.length(i));
    }
    return bytes;
  }

  /**
   * Makes room for so many more bytes of effects, since a change that cannot be logged is lost.
   *
   * @throws CommandError {@link CommandError#OUT_OF_HEAP}
   */
  public void reserveEffects(long bytes) {
    reserveEffects(bytes, false);
  }

  /** A transaction or script that has written already may use the room of the last copy. */
  private void reserveEffects(long bytes, boolean nested) {
    Effects unit = changeLog.unit();
    long length = unit.length() + bytes + EFFECT_BYTES;
    if (length < ADMITTED) {
      return;
    }
    if (length > Effects.MAX_BYTES / 2) {
      throw CommandError.of(
          "OOM the changes of one command, transaction or script are too large to be logged");
    }
    long growth = unit.growthFor(bytes + EFFECT_BYTES);
    long needed = growth + (effectCopies() - 1) * length;
    if (nested && !unit.isEmpty() && effectCopies() > 1) {
      needed = Math.max(growth, length); // the entries are made when the old buffer is garbage
    }
    require(needed, Use.WORKING);
    unit.ensureRoom(bytes + EFFECT_BYTES);
  }

  /**
   * Admits memory that a client keeps after its command, such as watched keys or subscriptions.
   *
   * @throws CommandError {@link CommandError#OUT_OF_HEAP}
   */
  public void admitClientState(long bytes) {
    if ((credit < 0 || bytes >= ADMITTED) && spareRoom() < bytes) {
      throw refusal(0, 0);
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
    if (credit >= 0 && bytes < ADMITTED) {
      return true;
    }
    long logged = spec.writes ? effectCopies() * bytes : 0;
    long stored = spec.grows ? bytes : 0;
    long missing =
        args.bytes() + stored + logged - (bytes < ADMITTED ? budget.room() : spareRoom());
    if (spec.grows) {
      missing = Math.max(missing, budget.stored() + stored - budget.limits().growth());
    }
    return missing <= 0 || eviction.free(missing);
  }

  /**
   * Evicts to make room for the large arguments of a script, which it will probably store. No shard
   * may be locked.
   */
  public void evictForScript(long bytes) {
    long missing = budget.stored() + bytes - budget.heapLimit();
    if (missing > 0) {
      eviction.free(missing);
    }
  }

  /**
   * Decides about a larger buffer for a client's input. It is granted if the command will have room
   * to run, too. Otherwise clients take turns: buffers that fill the heap would leave no command
   * able to run. No shard may be locked.
   *
   * @param own bytes that the client's buffers have now
   * @param stalledMillis for how long the client has waited while {@link #inputGrants} stood still
   */
  public Input admitInput(long bytes, long own, long stalledMillis) {
    if (spareRoom() < 3 * bytes) {
      long missing = bytes - budget.room();
      long others = budget.passing() - budget.waitingInput.get() - own;
      boolean couldBeStored = bytes * (2 + effectCopies()) <= budget.hardLimit();
      boolean helps =
          others >= MemoryBudget.LARGE && (missing <= others || (couldBeStored && eviction.isOn()));
      if (helps && stalledMillis < MAX_INPUT_WAIT_MILLIS) {
        return Input.WAIT;
      }
      if (missing > 0 && !(couldBeStored && (budget.makeRoom(bytes) || eviction.free(missing)))) {
        return Input.REFUSED;
      }
    }
    if (bytes >= MemoryBudget.LARGE) {
      budget.inputGrants.incrementAndGet();
    }
    return Input.GRANTED;
  }

  /** The number of large buffers that any loop has granted: while it grows, waiting pays. */
  public long inputGrants() {
    return budget.inputGrants.get();
  }

  /** Counts the buffers of a client that waits for {@link #admitInput}; negative when it ends. */
  public void countWaitingInput(long bytes) {
    budget.waitingInput.addAndGet(bytes);
  }

  /**
   * Whether a command that may deliver fewer elements than it was asked for has room for one more.
   *
   * @param replied bytes of its reply so far
   * @param unwritten bytes that it has yet to write to its reply
   * @param stored bytes that it has added to its values so far
   */
  public boolean mayDeliver(long replied, long unwritten, long stored) {
    long logged = conditions.has(ServerConditions.LOGGED) ? changeLog.unit().length() : 0;
    if (replied + unwritten + stored + logged < ADMITTED) {
      return true;
    }
    uncounted = 0;
    return replied + unwritten < budget.limits().largestCopy()
        && spareRoom() >= unwritten + 3 * (stored + logged)
        && (stored == 0 || budget.stored() + stored < budget.limits().growth());
  }

  // ---- reservations

  /**
   * Reserves memory for a large allocation of the running command, until it ends. The heap has room
   * for small ones.
   *
   * @throws CommandError {@link CommandError#OUT_OF_HEAP}
   */
  public void reserve(long bytes, Use use) {
    if (bytes > LARGE) {
      uncounted = 0;
    }
    if (bytes >= MemoryBudget.LARGE) {
      long taken = HeapSize.ofContent(Math.min(bytes, budget.hardLimit()));
      long forData = use == Use.WORKING ? 0 : taken;
      take(taken, forData); // first, so that two loops do not get the same room
      try {
        require(0, use);
        probe(taken);
      } catch (CommandError | OutOfMemoryError e) {
        take(-taken, -forData);
        throw e;
      }
    }
  }

  /**
   * A host program may have taken the heap. Then an allocation fails here, before the first change,
   * and not between two elements.
   */
  private void probe(long bytes) {
    Runtime jvm = Runtime.getRuntime();
    if (jvm.maxMemory() - jvm.totalMemory() + jvm.freeMemory() < bytes) {
      byte[] none = probe;
      probe = new byte[(int) Math.min(bytes, Integer.MAX_VALUE / 2)];
      probe = none;
    }
  }

  private void take(long bytes, long forData) {
    budget.takeAnyway(bytes);
    budget.takenForData.addAndGet(forData);
    reserved += bytes;
    reservedForData += forData;
  }

  /** Refuses the command unless so many bytes fit. */
  private void require(long bytes, Use use) {
    long data = 0;
    if (use != Use.WORKING) {
      data = budget.stored() + budget.takenForData.get() + bytes - limitOf(use);
    }
    if (data > 0 || (use != Use.REPLICATED && !budget.makeRoom(bytes))) {
      throw refusal(data, bytes - budget.room());
    }
  }

  private long limitOf(Use use) {
    if (use == Use.REPLICATED) {
      return budget.limits().replicated();
    }
    return use == Use.DATA ? budget.limits().data() : budget.limits().growth();
  }

  private CommandError refusal(long data, long hard) {
    dataShortfall = data;
    hardShortfall = hard;
    return CommandError.OUT_OF_HEAP;
  }

  /** The bytes that are reserved now. */
  public long reserved() {
    return reserved;
  }

  /** Releases all but so many of the reserved bytes. */
  public void releaseTo(long kept) {
    if (reserved > kept) {
      take(kept - reserved, Math.min(0, kept - reservedForData));
    }
  }

  /** Releases what the command has reserved: it is counted now, or the command did not run. */
  public void endReservation() {
    releaseTo(0);
  }

  // ---- the shortfall of a refused write

  /**
   * Decides whether a write that was refused, and has changed nothing, runs again: if eviction or a
   * wait may remove its shortfall. Then {@link #takeRetry} is true.
   */
  public boolean retries(Session session) {
    session.countMemoryRefusal();
    retries =
        session.memoryRetries().refusals() <= MAX_RETRIES
            && (isWorthWaiting(session) || mayEvictFor(session));
    return retries;
  }

  /** Whether the last command is to run again, after {@link #evictShortfall} or a wait. */
  public boolean takeRetry() {
    boolean yes = retries;
    retries = false;
    return yes;
  }

  private boolean mayEvictFor(Session session) {
    return session.memoryRetries().evictions() < MAX_EVICTIONS
        && Math.max(dataShortfall, hardShortfall) > 0
        && eviction.isOn();
  }

  /** Whether the data would fit, and others hold the working memory that the command lacks. */
  public boolean isWorthWaiting(Session session) {
    long others = budget.passing() - budget.waitingInput.get() - session.buffers().total();
    return dataShortfall <= 0
        && hardShortfall > 0
        && others >= hardShortfall
        && session.canWait()
        && session.memoryRetries().refusals() <= MAX_RETRIES - MAX_EVICTIONS;
  }

  /** Evicts the shortfall; if that fails, the next refusal is final. No shard may be locked. */
  public void evictShortfall(Session session) {
    session.memoryRetries().countEviction();
    if (!eviction.free(Math.max(dataShortfall, hardShortfall) + MemoryBudget.LARGE)) {
      session.memoryRetries().end();
    }
    takeCredit();
  }

  // ---- counting

  /** Whether the changes of a command must be counted before its shards are unlocked. */
  public boolean needsRecount() {
    return --uncounted < 0 || budget.maxmemory > 0;
  }

  /** Requests a count after a command that may have changed much. */
  public void ran(CommandSpec spec, int bytes) {
    if (bytes > LARGE || (spec.runsScripts ? wroteSeveralKeys : spec.singleKey == 0)) {
      uncounted = 0;
    }
    wroteSeveralKeys = false;
  }

  /** Counts the changes so far, now and then, between the commands of a transaction or a script. */
  public void countNested(long locked, CommandSpec next, int bytesOfNext) {
    wroteSeveralKeys |= next.singleKey == 0;
    if (--uncounted < 0) {
      count(locked);
    }
    if (bytesOfNext > LARGE) {
      uncounted = 0;
    }
  }

  /** Counts the changes of a command in the shards that it still has locked. */
  public void count(long locked) {
    uncounted = UNCOUNTED;
    long bytes = 0;
    for (long rest = locked; rest != 0; rest &= rest - 1) {
      bytes += shards.at(Long.numberOfTrailingZeros(rest)).recount();
    }
    use(bytes);
    endReservation();
  }

  /**
   * Counts the growth of a client's buffers; the client belongs to this event loop.
   *
   * @param outside bytes of it that are not on the heap
   */
  public void buffer(long bytes, long outside) {
    buffered += bytes;
    unread += outside;
    use(bytes);
  }

  /** Freed memory raises the credit only up to its maximum: other loops may use that memory. */
  private void use(long bytes) {
    if (credit >= 0) {
      credit = Math.min(credit - bytes, MAX_CREDIT);
    }
  }

  /**
   * The bytes in buffers of this loop's clients; other threads may read a value that is a moment
   * old.
   */
  public long buffered() {
    return buffered;
  }

  /** The part of {@link #buffered} that is unread replies, outside the heap. */
  long unread() {
    return unread;
  }
}

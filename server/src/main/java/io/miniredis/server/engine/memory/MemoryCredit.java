package io.miniredis.server.engine.memory;

import io.miniredis.server.engine.keyspace.Shards;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.value.PinnedValue;
import org.jspecify.annotations.Nullable;

/**
 * Enforces {@code maxmemory} for one event loop without summing the {@link MemoryBudget} for each
 * command. The loop takes a small part of the free memory as its <em>credit</em>, and deducts what
 * commands and client buffers use. Only when the credit is spent does it sum the budget again, and
 * evict if needed. See {@link MemoryLimiter}.
 */
public final class MemoryCredit {
  private static final long MAX_CREDIT = 64 * 1024;
  private static final long PACED_BYTES = 128 * 1024;
  private static final int UNCOUNTED = 16; // commands in a row
  private static final int ORDINARY_FACTOR = 16; // what a small write stores and logs per byte
  static final long LARGE = 1024; // arguments of a command that is counted

  private final MemoryBudget budget;
  private final KeyEviction eviction;
  private final Shards shards;
  private long credit = -1; // bytes; negative if the budget must be added up
  private long creditOf; // the maxmemory for which the credit was given
  private boolean jobsFit; // as many as the credits of all loops allow
  private int uncounted; // commands that may still run without a count
  private boolean wroteSeveralKeys; // a command of the running script, which may copy much data
  private long nestedArguments; // of the writes of the running transaction or script
  private long nestedGrowth; // of the data, by those writes
  private long unpaced; // bytes written or freed
  private long buffered;
  private long unread;

  MemoryCredit(MemoryBudget budget, Shards shards, KeyEviction eviction) {
    this.budget = budget;
    this.shards = shards;
    this.eviction = eviction;
  }

  // ---- maxmemory

  /**
   * Evicts keys if the memory limit is exceeded. Called before every command, with no shard locked.
   *
   * @return true if commands that add data must be refused, because eviction has failed or the
   *     disks are full
   */
  public boolean isExhausted() {
    return evictIfOverLimit() == KeyEviction.Result.FAILED || budget.disk().isFull();
  }

  /**
   * As {@link MemoryBudget#room}, but answers from the credit where it can: of {@code DATA} and
   * {@code STEP}, only the sign is exact. There is room for data while keys can be evicted, and
   * none while the disks are full. Gathers have none once the backlog has used up its reserve.
   */
  public long room(MemoryPurpose purpose) {
    if (purpose == MemoryPurpose.STEP_WITHOUT_BUFFERS && !budget.backlog().hasReserveLeft()) {
      return -1;
    }
    return switch (purpose) {
      case OPTIONAL -> budget.room(eviction.isAllowed() ? purpose : MemoryPurpose.EXPENDABLE);
      case DATA -> roomForData();
      case STEP, STEP_WITHOUT_BUFFERS -> {
        long forData = roomForData();
        yield forData >= 0 ? forData : budget.room(purpose);
      }
      default -> budget.room(purpose);
    };
  }

  /**
   * Whether waiting jobs may grow by this many bytes.
   *
   * @param queue that gets them; null if it is new
   */
  public boolean hasRoomForJobs(long added, @Nullable PinnedValue queue) {
    long bytes = added;
    if (queue != null && queue.cacheArea() != null) {
      if (budget.backlog().isFull()) {
        return false;
      }
      bytes += budget.backlog().unacceptedBytes();
    }
    if (jobsFit && bytes <= credit && isAvailable()) {
      return true;
    }
    long ofQueue = queue == null ? 0 : queue.backlogBytes();
    long room = budget.room(MemoryPurpose.JOBS);
    jobsFit = room >= MAX_CREDIT * (budget.loops() + 1);
    return bytes <= room
        || bytes + ofQueue <= budget.room(MemoryPurpose.SHORTER_QUEUE)
        || (bytes + ofQueue <= PinnedValue.SHORT_BACKLOG
            && bytes <= budget.room(MemoryPurpose.SHORT_QUEUES));
  }

  private long roomForData() {
    if (budget.disk().isFull()) {
      return -1;
    }
    if (isAvailable()) {
      return credit; // without adding the budget up
    }
    return eviction.isOn() ? Long.MAX_VALUE : budget.room(MemoryPurpose.DATA);
  }

  /**
   * Evicts keys if the memory limit is exceeded, after pausing briefly if the garbage collector has
   * fallen behind. No shard may be locked.
   */
  public KeyEviction.Result evictIfOverLimit() {
    if (unpaced >= PACED_BYTES) {
      budget.pace(unpaced);
      unpaced = 0;
    }
    if (isAvailable()) {
      return KeyEviction.Result.DONE;
    }
    KeyEviction.Result result = eviction.run();
    renew();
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

  /**
   * The fast check before a command: true if credit is left, {@code maxmemory} is unchanged and no
   * pause for the garbage collector is due. Otherwise call {@link #evictIfOverLimit}.
   */
  public boolean isAvailable() {
    return credit >= 0 && creditOf == budget.maxmemory() && unpaced < PACED_BYTES;
  }

  /**
   * Whether this event loop has used up its allowance of free memory, so that the server's memory
   * usage must be recomputed.
   */
  boolean isSpent() {
    return credit < 0;
  }

  /**
   * Recomputes the server's free memory, and gives this event loop a share that it may use before
   * checking again.
   */
  void renew() {
    creditOf = budget.maxmemory();
    jobsFit = false;
    budget.disk().store(budget.storedAnywhere());
    long left = Math.min(budget.room(MemoryPurpose.DATA), budget.room(MemoryPurpose.DEFERRABLE));
    credit = Math.min(Math.floorDiv(left, budget.loops()), MAX_CREDIT);
  }

  // ---- counting

  /**
   * Whether the heap size of the command's shards must be measured before they are unlocked. Always
   * true with a {@code maxmemory} limit, and otherwise only periodically or on request.
   */
  public boolean needsRecount() {
    return --uncounted < 0 || budget.maxmemory() > 0;
  }

  /** Requests that the heap size of the locked shards be measured when the running command ends. */
  void requestRecount() {
    uncounted = 0;
  }

  /**
   * Adds a finished write's argument bytes to the total by which writers are slowed for the garbage
   * collector. If the command may have changed much data, requests that its shards' memory be
   * measured again.
   */
  public void ran(CommandSpec spec, int bytes) {
    unpaced += spec.writes || spec.runsScripts ? bytes : 0;
    if (bytes > LARGE || (spec.runsScripts ? wroteSeveralKeys : spec.singleKey == 0)) {
      uncounted = 0;
    }
    wroteSeveralKeys = false;
    nestedArguments = 0;
    nestedGrowth = 0;
  }

  /**
   * Measures the heap size of the locked shards between the commands of a transaction or script,
   * but only after several small commands, a large one, or one that copies whole values.
   *
   * @return whether the shards were measured
   */
  public boolean countNested(long locked, CommandSpec next, int bytesOfNext) {
    wroteSeveralKeys |= next.singleKey == 0;
    boolean counts = --uncounted < 0;
    if (counts) {
      nestedGrowth += count(locked);
    }
    nestedArguments += bytesOfNext;
    if (bytesOfNext > LARGE || next.gathers) {
      uncounted = 0;
    }
    return counts;
  }

  /** The bytes by which the running transaction or script has grown the data, as last counted. */
  long nestedGrowth() {
    return nestedGrowth;
  }

  /**
   * Whether the writes of the running transaction or script have stored or logged many times the
   * size of their arguments, as COPY or SETRANGE can.
   *
   * @param further the bytes of their effects, and those that a refused write asked for
   */
  boolean hadLargeEffects(long further) {
    return nestedGrowth + further > MemoryBudget.LARGE + ORDINARY_FACTOR * nestedArguments;
  }

  /**
   * Measures how a command has changed the size of its shards, which are still locked, and charges
   * that to the credit. The caller then releases the command's reservations.
   *
   * @return the bytes by which the shards have grown
   */
  public long count(long locked) {
    uncounted = UNCOUNTED;
    long bytes = 0;
    for (long rest = locked; rest != 0; rest &= rest - 1) {
      bytes += shards.at(Long.numberOfTrailingZeros(rest)).recount();
    }
    unpaced += Math.max(0, -bytes);
    use(bytes);
    return bytes;
  }

  /**
   * Records that the buffers of one of this event loop's clients have grown by {@code bytes}.
   *
   * @param outside the part of {@code bytes} that is off-heap
   */
  public void buffer(long bytes, long outside) {
    buffered += bytes;
    unread += outside;
    use(bytes);
  }

  /**
   * Deducts bytes from the credit, or adds freed ones. The credit is capped, because other event
   * loops may use the freed memory too.
   */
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

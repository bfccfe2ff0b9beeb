package io.miniredis.server.engine.memory;

import io.miniredis.server.engine.client.PausedCommands;
import io.miniredis.server.engine.client.Session;
import io.miniredis.server.engine.clock.Clock;
import io.miniredis.server.engine.keyspace.ServerConditions;
import io.miniredis.server.engine.keyspace.SnapshotMemory;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the copies of a snapshot below the hard limit. The measure is the working memory:
 *
 * <ul>
 *   <li>A snapshot may always keep a sixteenth of it, so that a full server can save.
 *   <li>With less than half of it free, a cache evicts, and write commands wait for the writer.
 *   <li>With less than a quarter free, or after a wait of a second, the snapshot is aborted. A
 *       cache keeps it until a command lacks memory: its evictions only move bytes to the snapshot.
 * </ul>
 *
 * <p>The snapshot after one that was aborted has <em>priority</em> for as long as its writer makes
 * progress. Writes then wait without a limit, and no command takes its memory. A running command
 * cannot wait, so one whose copies might not fit {@linkplain #holdsChangeOf does not begin}.
 *
 * <p>One write may need a copy of a whole value, such as a bitmap that fills the heap. If that has
 * ended a snapshot, the next one writes this key first, while write commands wait.
 */
public final class SnapshotLimiter implements SnapshotMemory.Limit {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotLimiter.class);
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final long LARGE_WRITE = 64 * 1024;

  /** A snapshot loses its priority if it writes nothing for so long. */
  private static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** Writes wait for a key that is written first as long as it takes at 33 MB a second. */
  private static final long NANOS_PER_URGENT_BYTE = 30;

  /** The time for commands that have passed their checks to get their locks. */
  private static final long SETTLING_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private final MemoryBudget budget;
  private final Clock clock;
  private final ServerConditions conditions;
  private final PausedCommands paused;
  private final Set<Long> firstKeys = ConcurrentHashMap.newKeySet();
  private final Set<Boolean> abortedKinds = ConcurrentHashMap.newKeySet(); // by isBase
  private volatile @Nullable SnapshotMemory running;
  private final AtomicBoolean evictionDue = new AtomicBoolean();
  private volatile boolean holdsWrites;
  private volatile boolean lastWasAborted;
  private volatile boolean isBase; // the latest snapshot is that of an append-only file
  private volatile boolean prioritized; // the running snapshot
  private volatile boolean progressed; // since the last tick
  private volatile int pauses; // changed under this

  // guarded by this
  private boolean lags;
  private boolean publishedPriority;
  private final Deadline endOfWait = new Deadline();
  private final Deadline endOfPriority = new Deadline();

  public SnapshotLimiter(
      MemoryBudget budget, Clock clock, ServerConditions conditions, PausedCommands paused) {
    this.budget = budget;
    this.clock = clock;
    this.conditions = conditions;
    this.paused = paused;
  }

  /** Opens the account of the next snapshot. */
  public synchronized SnapshotMemory begin() {
    SnapshotMemory memory = new SnapshotMemory(this);
    running = memory;
    prioritized = lastWasAborted;
    endOfPriority.set(STALL_NANOS);
    publish();
    return memory;
  }

  /** The account of the running or the last snapshot; null before the first. */
  public @Nullable SnapshotMemory current() {
    return running;
  }

  /** The working memory of the latest snapshot, with the part that giving it up has not freed. */
  public long workingBytes() {
    SnapshotMemory memory = running;
    return memory == null ? 0 : memory.bytes() + memory.pinnedBytes();
  }

  /** The bytes that a snapshot keeps now. */
  public long bytes() {
    SnapshotMemory memory = running;
    return memory == null ? 0 : memory.bytes();
  }

  /** The hashes of the keys that the next snapshot must write first. */
  public Set<Long> firstKeys() {
    return Set.copyOf(firstKeys);
  }

  /** Notes that a snapshot is complete. */
  public void completed() {
    firstKeys.clear();
    abortedKinds.remove(isBase);
    lastWasAborted = false;
    prioritized = false;
    update();
  }

  /** Notes that the writer has written something. */
  public void progressed() {
    if (prioritized) {
      progressed = true;
    }
  }

  /**
   * Names the kind of the next snapshot. A rewrite that was aborted keeps its claim to priority
   * although a save has succeeded meanwhile, and the reverse.
   */
  public void announce(boolean isBase) {
    this.isBase = isBase;
    lastWasAborted = lastWasAborted || abortedKinds.contains(isBase);
  }

  /** Whether the next snapshot gets priority. It must begin {@link #withoutWrites}. */
  public boolean isRetry() {
    return lastWasAborted;
  }

  /** Whether writes may have to wait until a snapshot is complete. */
  public boolean hasPriority() {
    return prioritized || pauses > 0;
  }

  /**
   * Whether a client's write must wait. Other writes may renew the lag before it gets its turn, so
   * without priority it is held again only within its first second.
   */
  public boolean holdsWriteOf(Session session) {
    return holdsWrites && (hasPriority() || session.countSnapshotHold() < PATIENCE_NANOS);
  }

  /**
   * Whether a large write to a cache should wait a moment, since it would take the snapshot's
   * memory. Evicts for it. No shard may be locked.
   */
  public boolean delaysWriteOf(Session session, long argumentBytes, CommandAdmission admission) {
    if (argumentBytes < LARGE_WRITE || !budget.isCache() || bytes() < allowance()) {
      return false;
    }
    long needed = InputBufferLimiter.COPIES * argumentBytes;
    admission.evictForSnapshot(needed - budget.room());
    return needed > budget.room() && session.countSnapshotHold() < PATIENCE_NANOS;
  }

  /** Whether a write must wait because a copy of so many bytes would endanger the snapshot. */
  public boolean holdsChangeOf(long bytes) {
    return prioritized && bytes > allowance() && budget.roomAbove(Watermark.LOW) < bytes;
  }

  /**
   * Lets a cache evict before writes wait, at most once for each lag and tick: a key that is not
   * written yet frees its memory only later. No shard may be locked.
   */
  public void relieve(CommandAdmission admission) {
    if (evictionDue.getAndSet(false)) {
      admission.evictForSnapshot(2 * allowance() - budget.roomAbove(Watermark.LOW));
      update();
    }
  }

  /** Whether write commands must wait. */
  public boolean holdsWrites() {
    return holdsWrites;
  }

  /** Runs work while write commands wait, however long it takes. */
  public <T> T withoutWrites(Supplier<T> work) {
    pause(1);
    try {
      LockSupport.parkNanos(SETTLING_NANOS);
      return work.get();
    } finally {
      pause(-1);
    }
  }

  private synchronized void pause(int change) {
    pauses += change;
    publish();
  }

  /** The bytes that a snapshot may keep however little room there is. */
  public long allowance() {
    return budget.share(MemoryShare.SNAPSHOT);
  }

  @Override
  public boolean allows(SnapshotMemory memory, long more) {
    if (prioritized) { // only writes that cannot be held, such as a master's, get beyond this
      return memory.bytes() + more <= budget.level(Watermark.LOW)
          || leaves(memory, more, Watermark.EVICT_CLIENTS);
    }
    return leaves(memory, more, budget.isCache() ? Watermark.EVICT_CLIENTS : Watermark.MIN);
  }

  @Override
  public boolean affords(SnapshotMemory memory, long more) {
    return leaves(memory, more, Watermark.LOW);
  }

  private boolean leaves(SnapshotMemory memory, long more, Watermark mark) {
    return memory.bytes() + more <= allowance() || budget.roomAbove(mark) >= more;
  }

  @Override
  public void saveFirstNextTime(long hash) {
    firstKeys.add(hash);
  }

  @Override
  public void changed(SnapshotMemory memory) {
    if (!allows(memory, 0)) {
      abort(memory, 0);
    }
    update();
  }

  private synchronized void update() {
    SnapshotMemory memory = running;
    long urgent = memory == null ? 0 : memory.urgentBytes();
    boolean lagged = lags;
    lags = urgent > 0 || (bytes() > 2 * allowance() && budget.roomAbove(Watermark.LOW) < 0);
    if (lags && (!lagged || pauses > 0)) {
      endOfWait.set(PATIENCE_NANOS + urgent * NANOS_PER_URGENT_BYTE);
      evictionDue.set(urgent == 0);
    }
    if (memory != null && memory.isStopped()) {
      prioritized = false;
    }
    publish();
  }

  private void publish() {
    boolean holds = lags || pauses > 0;
    boolean priority = prioritized;
    if (holds != holdsWrites || priority != publishedPriority) {
      holdsWrites = holds;
      publishedPriority = priority;
      conditions.update(ServerConditions.SNAPSHOT_LAGS, () -> holds || priority);
      if (!holds) {
        paused.release();
      }
    }
  }

  /** Ends a wait that is needless or too long. Must be called several times a second. */
  public void tick() {
    SnapshotMemory memory = running;
    if (memory != null && !memory.isStopped()) {
      checkProgress();
      changed(memory);
      if (isOverdue()) {
        abort(memory, 0);
      }
    }
  }

  private synchronized void checkProgress() {
    if (progressed) {
      progressed = false;
      endOfPriority.set(STALL_NANOS);
    } else if (endOfPriority.hasPassed()) {
      prioritized = false;
    }
    evictionDue.set(lags);
  }

  private synchronized boolean isOverdue() {
    return lags && !prioritized && endOfWait.hasPassed();
  }

  /** Aborts the snapshot if a command would get so many missing bytes by that. */
  boolean yieldTo(long missing) {
    SnapshotMemory memory = running;
    if (memory == null || prioritized || memory.bytes() < Math.max(missing, allowance())) {
      return false;
    }
    abort(memory, 0);
    return true;
  }

  @Override
  public void abort(SnapshotMemory memory, long refused) {
    long bytes = memory.bytes() + refused;
    if (memory.abort()) {
      abortedKinds.add(isBase);
      lastWasAborted = true;
      LOG.warn(
          "The snapshot was aborted: it needs {} bytes for the old state of changed keys, and the"
              + " server's hard limit is {} bytes of heap. No data is lost; the next snapshot"
              + " holds writes if it must. Raise {} if this repeats.",
          bytes,
          budget.hardLimit(),
          budget.setting());
    }
  }

  /**
   * A time by the server's clock or by real time, whichever is first: the clock may stand still.
   */
  private final class Deadline {
    private long byClock;
    private long byRealTime;

    void set(long nanosFromNow) {
      byClock = clock.nanos() + nanosFromNow;
      byRealTime = System.nanoTime() + nanosFromNow;
    }

    boolean hasPassed() {
      return clock.nanos() - byClock >= 0 || System.nanoTime() - byRealTime >= 0;
    }
  }
}

package io.miniredis.server.engine.memory;

import io.miniredis.server.engine.client.PausedCommands;
import io.miniredis.server.engine.clock.Ticker;
import io.miniredis.server.engine.keyspace.ServerConditions;
import io.miniredis.server.engine.keyspace.SnapshotMemory;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the memory in which a snapshot keeps the old values of changed keys, to {@link
 * MemoryPurpose#SNAPSHOT} and any spare heap. Beyond that the snapshot <em>lags</em>: a cache
 * evicts, and write commands wait until more of it is on disk. If that does not help, either the
 * clients or the snapshot must yield:
 *
 * <ul>
 *   <li>An ordinary snapshot is aborted, after it has lagged for a second, or when its copies or a
 *       command would exceed the hard limit.
 *   <li>The retry of an aborted one has <em>priority</em>, for as long as its writer makes
 *       progress. Writes wait without a deadline, and no command takes its memory. A running write
 *       cannot wait, so one whose copies might not fit {@linkplain #holdsChangeOf does not begin}.
 * </ul>
 *
 * <p>Priority for every snapshot would be simpler. But a script may change any key, so on a server
 * that is half full, each save would hold all scripts and transactions until it ends.
 */
public final class SnapshotLimiter implements SnapshotMemory.Limit {
  /**
   * The purpose of a snapshot. After a snapshot is aborted, only the next one of the same kind gets
   * priority over writes.
   */
  public enum Kind {
    SAVE,
    REWRITE,
    DIGEST
  }

  private static final Logger LOG = LoggerFactory.getLogger(SnapshotLimiter.class);
  private static final long MAX_LAG_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long MAX_STALL_NANOS = TimeUnit.SECONDS.toNanos(10); // with priority

  /** After writes are paused, how long to wait for those that had already passed the check. */
  private static final long SETTLING_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private final MemoryBudget budget;
  private final Ticker ticker;
  private final ServerConditions conditions;
  private final PausedCommands paused;
  private final AtomicBoolean evictionDue = new AtomicBoolean();
  private volatile @Nullable SnapshotMemory running;
  private volatile boolean progressed; // since the last tick

  // changed under this
  private volatile boolean lags;
  private volatile boolean prioritized;
  private volatile int pauses;

  // guarded by this
  private final Set<Kind> aborted = EnumSet.noneOf(Kind.class);
  private Kind kind = Kind.SAVE;
  private long deadline; // of the priority, or else of the lag

  public SnapshotLimiter(
      MemoryBudget budget, Ticker ticker, ServerConditions conditions, PausedCommands paused) {
    this.budget = budget;
    this.ticker = ticker;
    this.conditions = conditions;
    this.paused = paused;
  }

  // ---- the writer

  /**
   * Whether the last snapshot of this kind was aborted. The next one then has priority over writes,
   * and must be started within {@link #withoutWrites}.
   */
  public synchronized boolean isRetry(Kind next) {
    return aborted.contains(next);
  }

  /** Starts to count the memory of a new snapshot. */
  public synchronized SnapshotMemory begin(Kind next) {
    SnapshotMemory memory = new SnapshotMemory(this);
    running = memory;
    kind = next;
    deadline = ticker.nanos() + MAX_STALL_NANOS;
    publish(false, isRetry(next), pauses);
    return memory;
  }

  /** Records that the snapshot has written more data, so that it is not considered stalled. */
  public void progressed() {
    if (prioritized) {
      progressed = true;
    }
  }

  /** Notes that the snapshot is complete. */
  public synchronized void completed() {
    aborted.remove(kind);
    publish(lags, false, pauses);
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
    publish(lags, prioritized, pauses + change);
  }

  // ---- the account

  /** Returns the memory tracker of the running or most recent snapshot; null before the first. */
  public @Nullable SnapshotMemory current() {
    return running;
  }

  /**
   * The memory that the latest snapshot holds, including any that it still references after an
   * abort.
   */
  long workingBytes() {
    SnapshotMemory memory = running;
    return memory == null ? 0 : memory.bytes() + memory.pinnedBytes();
  }

  /** Returns the bytes that the running snapshot currently retains for copy-on-write. */
  public long bytes() {
    SnapshotMemory memory = running;
    return memory == null ? 0 : memory.bytes();
  }

  /** The bytes that a snapshot may keep however little room there is. */
  public long share() {
    return budget.share(MemoryPurpose.SNAPSHOT);
  }

  @Override
  public boolean affords(long more) {
    return bytes() + more <= share() || budget.room(MemoryPurpose.SNAPSHOT) >= more;
  }

  /**
   * Whether the snapshot may keep this many more bytes without being aborted. One with priority may
   * exceed the hard limit a little, because of changes that cannot wait, such as those from a Raft
   * log, or a burst of client buffers.
   */
  @Override
  public boolean allows(long more) {
    return prioritized
        ? bytes() + more <= budget.leftBy(MemoryPurpose.SNAPSHOT)
            || budget.room(MemoryPurpose.PRIORITY_SNAPSHOT) >= more
        : bytes() + more <= share() || budget.room(MemoryPurpose.WORKING) >= more;
  }

  @Override
  public void changed(SnapshotMemory memory) {
    if (!allows(0)) {
      abort(memory, 0);
    }
    update();
  }

  // ---- writes

  /** Whether write commands must wait. */
  public boolean holdsWrites() {
    return lags || pauses > 0;
  }

  /** Whether writes may have to wait until a snapshot is complete. */
  boolean hasPriority() {
    return prioritized || pauses > 0;
  }

  /**
   * Whether a write that changes this many bytes must wait, because a snapshot with priority has no
   * room to copy them.
   */
  boolean holdsChangeOf(long bytes) {
    return prioritized && !affords(bytes);
  }

  /**
   * Whether a write that might change any key, such as a script, must wait for a snapshot with
   * priority.
   */
  public boolean holdsChangeOfAnyKey() {
    return prioritized && !affords(budget.stored());
  }

  /**
   * Evicts keys to make room for a snapshot's copies, so that a cache's writes need not wait. It is
   * rate-limited, because a key that the snapshot still needs frees its memory only later. No shard
   * may be locked.
   */
  void relieve(KeyEviction eviction) {
    if (evictionDue.getAndSet(false)) {
      eviction.freeSpare(share() - budget.room(MemoryPurpose.SNAPSHOT), null);
      update();
    }
  }

  private synchronized void update() {
    SnapshotMemory memory = running;
    boolean lagsNow = !affords(0);
    if (lagsNow && !lags) {
      evictionDue.set(true);
      deadline = prioritized ? deadline : ticker.nanos() + MAX_LAG_NANOS;
    }
    publish(lagsNow, prioritized && memory != null && !memory.isStopped(), pauses);
  }

  private void publish(boolean nextLags, boolean nextPrioritized, int nextPauses) {
    if (nextLags != lags || nextPrioritized != prioritized || nextPauses != pauses) {
      lags = nextLags;
      prioritized = nextPrioritized;
      pauses = nextPauses;
      conditions.update(ServerConditions.SNAPSHOT_LAGS, () -> lags || hasPriority());
      if (!holdsWrites()) {
        paused.release();
      }
    }
  }

  // ---- aborts

  /**
   * Releases waiting writes if there is room again, and aborts a snapshot that has lagged too long.
   * Must be called several times per second.
   */
  public void tick() {
    SnapshotMemory memory = running;
    if (memory != null && !memory.isStopped()) {
      changed(memory);
      evictionDue.set(lags);
      if (checkDeadline()) {
        abort(memory, 0);
      }
    }
  }

  /**
   * Withdraws the priority of a snapshot that has stopped making progress. Returns whether it has
   * held up writes for too long, and must be aborted.
   */
  private synchronized boolean checkDeadline() {
    if (progressed && prioritized) {
      progressed = false;
      deadline = ticker.nanos() + MAX_STALL_NANOS;
    }
    if (ticker.nanos() - deadline < 0) {
      return false;
    }
    publish(lags, false, pauses);
    return lags;
  }

  /**
   * Aborts a snapshot without priority if that frees the bytes that a command lacks. Returns
   * whether it did.
   */
  boolean yieldTo(long missing) {
    SnapshotMemory memory = running;
    if (memory == null || prioritized || memory.bytes() < Math.max(missing, share())) {
      return false;
    }
    abort(memory, 0);
    return true;
  }

  @Override
  public void abort(SnapshotMemory memory, long refused) {
    long bytes = memory.bytes() + refused;
    claimRetry(memory); // first, since the writer may begin its retry at once
    if (memory.abort()) {
      LOG.warn(
          "The snapshot was aborted: it needs {} bytes for the old state of changed keys, and the"
              + " server's hard limit is {} bytes of heap. No data is lost; the next snapshot"
              + " holds writes if it must. Raise {} if this repeats.",
          bytes,
          budget.hardLimit(),
          budget.setting());
    }
  }

  private synchronized void claimRetry(SnapshotMemory memory) {
    if (!memory.isStopped()) {
      aborted.add(kind);
    }
  }
}

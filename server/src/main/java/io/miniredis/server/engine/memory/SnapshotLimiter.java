package io.miniredis.server.engine.memory;

import io.miniredis.server.engine.client.PausedCommands;
import io.miniredis.server.engine.clock.Clock;
import io.miniredis.server.engine.keyspace.ServerConditions;
import io.miniredis.server.engine.keyspace.SnapshotMemory;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the copies of a snapshot below the hard limit. The measure is the {@linkplain
 * MemoryBudget#workingRoom working room}:
 *
 * <ul>
 *   <li>A snapshot may always keep a sixteenth of it, so that a full server can save.
 *   <li>With less than half of it free, write commands wait for the writer.
 *   <li>With less than a quarter free, or after a wait of a second, the snapshot is given up.
 * </ul>
 *
 * <p>One write may need a copy of a whole value, such as a bitmap that fills the heap. Such a key
 * would end every snapshot, so the next one writes it first, while write commands wait.
 */
public final class SnapshotLimiter implements SnapshotMemory.Limit {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotLimiter.class);
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** Writes wait for a key that is written first as long as it takes at 33 MB a second. */
  private static final long NANOS_PER_URGENT_BYTE = 30;

  /** The time for commands that have passed their checks to get their locks. */
  private static final long SETTLING_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private final MemoryBudget budget;
  private final Clock clock;
  private final ServerConditions conditions;
  private final PausedCommands paused;
  private final Set<Long> firstKeys = ConcurrentHashMap.newKeySet();
  private volatile @Nullable SnapshotMemory running;
  private volatile boolean holdsWrites;

  // guarded by this
  private int pauses;
  private boolean lags;
  private long deadline;

  public SnapshotLimiter(
      MemoryBudget budget, Clock clock, ServerConditions conditions, PausedCommands paused) {
    this.budget = budget;
    this.clock = clock;
    this.conditions = conditions;
    this.paused = paused;
  }

  /** Opens the account of the next snapshot. */
  public SnapshotMemory begin() {
    SnapshotMemory memory = new SnapshotMemory(this);
    running = memory;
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
    return budget.workingRoom() / 16;
  }

  @Override
  public boolean allows(SnapshotMemory memory, long more) {
    return leaves(memory, more, budget.workingRoom() / 4);
  }

  @Override
  public boolean affords(SnapshotMemory memory, long more) {
    return leaves(memory, more, budget.workingRoom() / 2);
  }

  private boolean leaves(SnapshotMemory memory, long more, long room) {
    return memory.bytes() + more <= allowance() || budget.room() - more >= room;
  }

  @Override
  public void saveFirstNextTime(long hash) {
    firstKeys.add(hash);
  }

  @Override
  public void changed(SnapshotMemory memory) {
    if (!allows(memory, 0)) {
      giveUp(memory, 0);
    }
    update();
  }

  private synchronized void update() {
    SnapshotMemory memory = running;
    long urgent = memory == null ? 0 : memory.urgentBytes();
    boolean lagged = lags;
    lags = urgent > 0 || (bytes() > 2 * allowance() && budget.room() < budget.workingRoom() / 2);
    if (lags && (!lagged || pauses > 0)) {
      deadline = clock.nanos() + PATIENCE_NANOS + urgent * NANOS_PER_URGENT_BYTE;
    }
    publish();
  }

  private void publish() {
    boolean holds = lags || pauses > 0;
    if (holds != holdsWrites) {
      holdsWrites = holds;
      conditions.update(ServerConditions.SNAPSHOT_LAGS, () -> holds);
      if (!holds) {
        paused.release();
      }
    }
  }

  /** Ends a wait that is needless or too long. Must be called several times a second. */
  public void tick() {
    SnapshotMemory memory = running;
    if (memory != null && !memory.isStopped()) {
      changed(memory);
      if (isOverdue()) {
        giveUp(memory, 0);
      }
    }
  }

  private synchronized boolean isOverdue() {
    return lags && clock.nanos() - deadline >= 0;
  }

  /** Gives the snapshot up if a command would get so many missing bytes by that. */
  boolean yieldTo(long missing) {
    SnapshotMemory memory = running;
    if (memory == null || memory.bytes() < Math.max(missing, allowance())) {
      return false;
    }
    giveUp(memory, 0);
    return true;
  }

  @Override
  public void giveUp(SnapshotMemory memory, long refused) {
    long bytes = memory.bytes() + refused;
    if (memory.giveUp()) {
      LOG.warn(
          "The snapshot was aborted: it needs {} bytes for the old state of changed keys, and the"
              + " server's hard limit is {} bytes of heap. No data is lost. Raise {} if this"
              + " repeats.",
          bytes,
          budget.hardLimit(),
          budget.setting());
    }
  }
}

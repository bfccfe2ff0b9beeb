package io.miniredis.server.engine.memory;

import io.miniredis.server.engine.client.MemoryWait;
import io.miniredis.server.engine.client.PausedCommands;
import io.miniredis.server.engine.client.Session;
import io.miniredis.server.engine.clock.Ticker;
import io.miniredis.server.engine.spec.Arguments;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.value.bytes.Slice;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Delays the writes of one event loop while there is no memory for their data, or for the copies
 * that a running snapshot would make. A write waits in {@link PausedCommands}, and then runs again
 * from its beginning. One deadline covers all its attempts, except while a snapshot has {@linkplain
 * SnapshotLimiter priority}. See {@link MemoryLimiter}.
 */
public final class MemoryWaits {
  /**
   * The longest wait for memory. A large command may wait twice: before it is read, and before it
   * runs.
   */
  static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(3);

  private static final int MAX_EVICTIONS = 4; // for one command
  private static final long MARGIN = 64 * 1024; // for what others write before the next attempt

  private final MemoryBudget budget;
  private final MemoryCredit credit;
  private final KeyEviction eviction;
  private final SnapshotLimiter snapshots;
  private final PausedCommands paused;
  private final Ticker ticker;
  private long dataShortfall; // of the last refusal: beyond the limit of its use
  private long hardShortfall; // and beyond the hard limit
  private boolean mayEvict; // the shortfall is all that the command lacks
  private boolean retries; // the refused command is to run again
  private @Nullable OwnKeys reached; // by the refused command, which does not name them

  MemoryWaits(
      MemoryBudget budget,
      MemoryCredit credit,
      KeyEviction eviction,
      SnapshotLimiter snapshots,
      PausedCommands paused,
      Ticker ticker) {
    this.budget = budget;
    this.credit = credit;
    this.eviction = eviction;
    this.snapshots = snapshots;
    this.paused = paused;
    this.ticker = ticker;
  }

  // ---- the memory of a snapshot

  /**
   * Postpones a write while the running snapshot has no memory for more copies, and returns whether
   * it did. First evicts keys if the policy allows. No shard may be locked.
   */
  public boolean holdsForSnapshot(Session session) {
    snapshots.relieve(eviction);
    return paused.holdForMemory(
        session,
        () -> snapshots.holdsWrites() && (snapshots.hasPriority() || hasTimeLeft(session)));
  }

  /**
   * Holds a write if the running snapshot must not be aborted, and has no room to copy the {@code
   * bytes} that the write would change. Returns whether it is held.
   */
  public boolean holdsForCopy(Session session, long bytes) {
    return paused.holdForMemory(session, () -> snapshots.holdsChangeOf(bytes));
  }

  // ---- the memory of the write itself

  /**
   * Returns the OOM error for a command, and remembers by how many bytes it would exceed the data
   * limit and the hard limit, for a retry.
   */
  CommandError refusal(long data, long hard) {
    dataShortfall = data;
    hardShortfall = hard;
    mayEvict = true;
    return CommandError.OUT_OF_HEAP;
  }

  /** Notes that the last refusal was for a part of an unknown need, which may never fit. */
  void forbidEviction() {
    mayEvict = false;
  }

  /** Keeps a key from being evicted for the command that was just refused. */
  public void spare(Slice key) {
    if (reached == null) {
      reached = new OwnKeys();
    }
    reached.reach(key);
  }

  /**
   * Decides whether to retry a write that was refused for memory before it changed anything. It is
   * retried if eviction or waiting may free enough.
   */
  public boolean shouldRetry(Session session) {
    retries = !waitOf(session).isHopeless && (isWorthWaiting(session) || mayEvictFor(session));
    reached = retries ? reached : null;
    return retries;
  }

  /**
   * Returns and clears the flag that the last command was refused for lack of memory and should be
   * retried. If true, the caller calls {@link #holdOrEvict} before the retry.
   */
  public boolean takeRetry() {
    boolean yes = retries;
    retries = false;
    return yes;
  }

  /**
   * Prepares to retry a write that lacked memory: either postpones it, or evicts keys so that it
   * can run again at once. No shard may be locked.
   *
   * @return whether the write was postponed
   */
  public boolean holdOrEvict(Session session, CommandSpec spec, Arguments args) {
    OwnKeys own = reached == null ? new OwnKeys() : reached;
    reached = null;
    boolean isHeld = paused.holdForMemory(session, () -> isWorthWaiting(session));
    if (!isHeld) {
      evictShortfall(session, own.named(spec, args));
    }
    return isHeld;
  }

  private boolean mayEvictFor(Session session) {
    return mayEvict
        && waitOf(session).evictions < MAX_EVICTIONS
        && Math.max(dataShortfall, hardShortfall) > 0
        && eviction.isOn();
  }

  /**
   * Whether the write should wait: it lacks only working memory that others will free, and eviction
   * cannot provide it sooner.
   */
  private boolean isWorthWaiting(Session session) {
    return dataShortfall <= 0
        && budget.othersWillFree(hardShortfall, session.buffers().total())
        && (!mayEvict || waitOf(session).evictions > 0 || eviction.spare() < hardShortfall + MARGIN)
        && session.canWait()
        && hasTimeLeft(session);
  }

  /**
   * Evicts keys to free what the write lacks. If that fails, the write is refused, except that it
   * gets a second attempt for working memory, which another loop may just have taken.
   */
  private void evictShortfall(Session session, OwnKeys own) {
    MemoryWait wait = waitOf(session);
    wait.evictions++;
    long buffers = session.buffers().total();
    if (mayEvict && dataShortfall > 0) {
      long needed = eviction.neededBy(dataShortfall, hardShortfall, buffers);
      wait.isHopeless = !eviction.free(needed, MemoryBudget.LARGE, own);
    } else if (mayEvict && eviction.freeWorking(hardShortfall + MARGIN, buffers, own)) {
      eviction.freeSpare(MemoryBudget.LARGE, own);
    } else {
      wait.isHopeless = wait.evictions > 1;
    }
    credit.renew();
  }

  private boolean hasTimeLeft(Session session) {
    return ticker.nanos() - waitOf(session).sinceNanos < MAX_WAIT_NANOS;
  }

  private MemoryWait waitOf(Session session) {
    return session.memoryWait(ticker.nanos());
  }
}

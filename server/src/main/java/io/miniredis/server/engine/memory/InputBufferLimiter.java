package io.miniredis.server.engine.memory;

import io.miniredis.server.engine.clock.Ticker;
import io.miniredis.server.engine.keyspace.ServerConditions;
import java.util.concurrent.TimeUnit;

/**
 * Applies backpressure to clients that send large commands, so that their input buffers leave room
 * to run them. Such a command cannot wait in {@link MemoryWaits}, since it has not been read. It
 * waits in the {@link InputQueue}, by the same rules. See {@link MemoryLimiter}.
 *
 * <p>While {@link MemoryPurpose#SPARE} has room, every buffer is granted at once. Beyond it,
 * commands take turns. A command waits for the room to run as long as others hold it, and then
 * settles for the room to be read: that suffices for one that stores nothing.
 */
public final class InputBufferLimiter {
  /** The answer to a connection that needs a larger buffer for its input. */
  public enum Decision {
    GRANTED,
    /**
     * The connection must wait, because earlier commands are waiting or other clients are about to
     * release memory.
     */
    WAIT,
    REFUSED
  }

  /**
   * The expected time for a large command to be read and run, in nanoseconds. It is also the
   * minimum interval between attempts to free memory for a waiting command.
   */
  private static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final MemoryBudget budget;
  private final InputQueue queue;
  private final KeyEviction eviction;
  private final SnapshotLimiter snapshots;
  private final ServerConditions conditions;
  private final Ticker ticker;

  InputBufferLimiter(
      MemoryBudget budget,
      KeyEviction eviction,
      SnapshotLimiter snapshots,
      ServerConditions conditions,
      Ticker ticker) {
    this.budget = budget;
    this.queue = budget.inputQueue();
    this.eviction = eviction;
    this.snapshots = snapshots;
    this.conditions = conditions;
    this.ticker = ticker;
  }

  /**
   * Whether a blocked or paused client may grow its buffer to this size, for the commands that it
   * has pipelined.
   */
  public boolean admitsBacklog(long bytes) {
    return !queue.hasWaiters() && budget.room(MemoryPurpose.DEFERRABLE) >= bytesToRun(bytes);
  }

  /**
   * Decides whether a client's input buffer may grow now, must wait, or is refused. No shard may be
   * locked.
   *
   * @param own the current size of the client's buffers, in bytes
   */
  public Decision admit(InputQueue.Ticket ticket, long bytes, long own) {
    long now = ticker.nanos();
    boolean isOverdue = ticket.waitedUntil(now) >= MemoryWaits.MAX_WAIT_NANOS;
    if (isOverdue || !shouldWait(ticket, bytes, own, now)) {
      if (makeRoomToRead(bytes, own)) {
        ticket.grant(now);
        return Decision.GRANTED;
      }
      // A snapshot with priority may hold the earlier commands, with their buffers, until it ends.
      if (!isOverdue || !snapshots.hasPriority()) {
        ticket.endWait();
        return Decision.REFUSED;
      }
    }
    if (!ticket.waits() && !makeRoomToWait(own)) {
      return Decision.REFUSED;
    }
    ticket.await(own);
    return Decision.WAIT;
  }

  private boolean shouldWait(InputQueue.Ticket ticket, long bytes, long own, long now) {
    long toRun = bytesToRun(bytes);
    if (!ticket.isFirst()) {
      return true;
    }
    if (budget.room(MemoryPurpose.SPARE) >= toRun) {
      return false;
    }
    if (ticket.followsWithin(TURN_NANOS, now)) {
      return true;
    }
    if (toRun <= budget.hardLimit() && ticket.mayReclaim(TURN_NANOS)) {
      reclaim(toRun, own);
    }
    long notWaiting = ticket.waits() ? 0 : own; // the buffers of waiters never count as others'
    return budget.othersWillFree(toRun - budget.room(MemoryPurpose.WORKING), notWaiting)
        || budget.othersWillFree(bytes - budget.room(MemoryPurpose.WORKING), notWaiting);
  }

  /**
   * Frees memory for a waiting command: evicts keys if the policy allows, and drops the partial
   * commands of clients that have stopped sending.
   */
  private void reclaim(long toRun, long own) {
    eviction.freeSpare(
        Math.min(toRun - budget.room(MemoryPurpose.DEFERRABLE), budget.heldByOthers(own)), null);
    if (budget.room(MemoryPurpose.WORKING) < toRun) {
      queue.checkProgress();
    }
  }

  /**
   * Returns whether an input buffer of {@code bytes} fits, after aborting a snapshot or evicting
   * keys if needed. Frees nothing for a command that is too large to ever run.
   *
   * @param own the current size of the client's buffers
   */
  private boolean makeRoomToRead(long bytes, long own) {
    long missing = bytes - budget.room(MemoryPurpose.WORKING);
    return missing <= 0
        || (bytesToRun(bytes) <= budget.hardLimit()
            && (budget.reclaim(bytes) || eviction.freeWorking(missing, own, null)));
  }

  /**
   * The memory that a command of this size needs to run: for its input, for the stored value, and
   * for its copies in the change log.
   */
  private long bytesToRun(long bytes) {
    return bytes * (2 + CommandAdmission.effectCopies(conditions));
  }

  /**
   * Returns whether one more command may wait, after evicting keys if allowed. Waiting commands
   * keep what they have read so far, and must leave enough room ({@link MemoryPurpose#SPARE}) for
   * earlier commands to finish.
   */
  private boolean makeRoomToWait(long own) {
    if (!queue.hasWaiters()) {
      return true;
    }
    eviction.freeSpare(missingToWait(own), null);
    return missingToWait(own) <= 0;
  }

  private long missingToWait(long own) {
    long forWaiters = budget.limits().ceiling(MemoryPurpose.SPARE) - budget.stored();
    return Math.max(queue.waitingBytes() + own - forWaiters, -budget.room(MemoryPurpose.WORKING));
  }
}

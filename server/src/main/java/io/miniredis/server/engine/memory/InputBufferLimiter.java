package io.miniredis.server.engine.memory;

import io.miniredis.server.engine.keyspace.ServerConditions;
import java.util.concurrent.TimeUnit;

/**
 * Applies backpressure to clients that send large commands, so that their input buffers leave room
 * to run them. See {@link MemoryLimiter}.
 *
 * <p>While memory is ample, every buffer is granted at once. Otherwise commands take turns in the
 * order of the {@link InputQueue}, and only the first one is considered. It waits for the command
 * before it. If it then lacks the room to run, keys are evicted for the memory that others hold,
 * and stalled senders lose their buffers. At last it settles for the room to be read.
 *
 * <p>Times are those of {@link System#nanoTime}: the clock of an embedded server may stand still.
 */
public final class InputBufferLimiter {
  /** The answer to a connection that needs a larger buffer for its input. */
  public enum Decision {
    GRANTED,
    /** Earlier commands wait, or memory of others is about to be released. */
    WAIT,
    REFUSED
  }

  /** The longest wait of a command; docs/reference/memory.md names it. */
  private static final long MAX_WAIT = TimeUnit.SECONDS.toNanos(5);

  /** The wait for the room to be read. It is shorter, so that later commands have time left. */
  private static final long MAX_WAIT_TO_READ = TimeUnit.SECONDS.toNanos(3);

  /** The wait for the room to run, which a command that stores nothing does not need. */
  private static final long MAX_WAIT_TO_RUN = TimeUnit.SECONDS.toNanos(1);

  // The wait for the previous command, if there is room for one more, and otherwise:
  private static final long SHORT_TURN = TimeUnit.MILLISECONDS.toNanos(10);
  private static final long LONG_TURN = TimeUnit.MILLISECONDS.toNanos(250);

  /** A key that a snapshot has yet to write frees its memory only a moment after its eviction. */
  private static final long RELIEF_INTERVAL = TimeUnit.MILLISECONDS.toNanos(100);

  static final int COPIES = 3; // of a command: its input, its value and its effect

  private final MemoryBudget budget;
  private final InputQueue queue;
  private final KeyEviction eviction;
  private final ServerConditions conditions;

  InputBufferLimiter(MemoryBudget budget, KeyEviction eviction, ServerConditions conditions) {
    this.budget = budget;
    this.queue = budget.inputQueue();
    this.eviction = eviction;
    this.conditions = conditions;
  }

  /** Whether a client whose commands cannot run now may have a buffer for further ones. */
  public boolean admitsBacklog(long bytes) {
    return !queue.hasWaiters() && budget.roomAbove(Watermark.MIN) >= COPIES * bytes;
  }

  /**
   * Decides about a larger buffer for a client's next command. No shard may be locked.
   *
   * @param own bytes that the client's buffers have now
   * @param now the time in nanoseconds
   */
  public Decision admit(InputQueue.Ticket ticket, long bytes, long own, long now) {
    ticket.ask(now);
    if (budget.isSnapshotFirst()) { // the commands before it may be held until the snapshot ends
      ticket.waitedNanos = Math.min(ticket.waitedNanos, MAX_WAIT_TO_RUN);
    }
    Decision decision = ticket.isFirst() ? admitFirst(ticket, bytes, own, now) : Decision.WAIT;
    if (decision == Decision.WAIT) {
      if (ticket.waitedNanos < MAX_WAIT && (ticket.waits() || hasRoomToWait(own))) {
        ticket.await(own);
        return decision;
      }
      decision = Decision.REFUSED;
    }
    if (decision == Decision.GRANTED) {
      ticket.grant(now);
    }
    ticket.endWait();
    return decision;
  }

  private Decision admitFirst(InputQueue.Ticket ticket, long bytes, long own, long now) {
    boolean isSpare = budget.roomAbove(Watermark.MIN) >= COPIES * bytes;
    boolean leavesHalf = budget.room() - bytes >= (budget.hardLimit() - budget.stored()) / 2;
    if (!(isSpare && leavesHalf) && ticket.followsWithin(isSpare ? SHORT_TURN : LONG_TURN, now)) {
      return Decision.WAIT;
    }
    return isSpare ? Decision.GRANTED : admitScarce(ticket, bytes, own);
  }

  private Decision admitScarce(InputQueue.Ticket ticket, long bytes, long own) {
    long toRun = bytes * (2 + CommandAdmission.effectCopies(conditions));
    boolean couldBeStored = toRun <= budget.hardLimit();
    if (couldBeStored && ticket.waitedNanos >= ticket.nextReliefNanos) {
      ticket.nextReliefNanos = ticket.waitedNanos + RELIEF_INTERVAL;
      eviction.freeSpare(
          Math.min(COPIES * bytes - budget.roomAbove(Watermark.MIN), budget.heldByOthers(own)));
      if (budget.room() < toRun) {
        queue.checkProgress();
      }
    }
    if (budget.room() >= toRun) {
      return Decision.GRANTED;
    }
    long missing = bytes - budget.room();
    long others = budget.heldByOthers(ticket.waits() ? 0 : own) - queue.waitingBytes();
    boolean helps =
        others >= MemoryBudget.LARGE && (missing <= others || (couldBeStored && eviction.isOn()));
    if (helps && ticket.waitedNanos < (missing > 0 ? MAX_WAIT_TO_READ : MAX_WAIT_TO_RUN)) {
      return Decision.WAIT;
    }
    boolean fits =
        missing <= 0
            || (couldBeStored && (budget.makeRoom(bytes) || eviction.freeWorking(missing, own)));
    return fits ? Decision.GRANTED : Decision.REFUSED;
  }

  /**
   * Each waiting command keeps its first reads. Together they must leave {@link Watermark#LOW} to
   * the commands before them, and must not overdraw the account.
   */
  private boolean hasRoomToWait(long own) {
    if (!queue.hasWaiters()) {
      return true;
    }
    eviction.freeSpare(missingToWait(own));
    return missingToWait(own) <= 0;
  }

  private long missingToWait(long own) {
    long forWaiters = budget.hardLimit() - budget.stored() - budget.level(Watermark.LOW);
    return Math.max(queue.waitingBytes() + own - forWaiters, -budget.room());
  }
}

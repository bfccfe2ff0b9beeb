package io.miniredis.server.engine.memory;

import io.miniredis.server.engine.keyspace.ServerConditions;

/**
 * Applies backpressure to clients that send large commands, so that their input buffers leave room
 * to run them. See {@link MemoryLimiter}.
 */
public final class InputBufferLimiter {
  /** The answer to a connection that needs a larger buffer for its input. */
  public enum Decision {
    GRANTED,
    /** Memory of other clients or of persistence is about to be released. */
    WAIT,
    REFUSED
  }

  private static final long MAX_WAIT_MILLIS = 2000;

  private final MemoryBudget budget;
  private final KeyEviction eviction;
  private final ServerConditions conditions;

  InputBufferLimiter(MemoryBudget budget, KeyEviction eviction, ServerConditions conditions) {
    this.budget = budget;
    this.eviction = eviction;
    this.conditions = conditions;
  }

  /**
   * Decides about a larger buffer for a client's input. It is granted if the command will have room
   * to run, too. Otherwise clients take turns: buffers that fill the heap would leave no command
   * able to run. No shard may be locked.
   *
   * @param own bytes that the client's buffers have now
   * @param stalledMillis for how long the client has waited while {@link #grants} stood still
   */
  public Decision admit(long bytes, long own, long stalledMillis) {
    if (budget.spareRoom() < 3 * bytes) {
      long missing = bytes - budget.room();
      long others = budget.passing() - budget.waitingInput.get() - own;
      boolean couldBeStored =
          bytes * (2 + CommandAdmission.effectCopies(conditions)) <= budget.hardLimit();
      boolean helps =
          others >= MemoryBudget.LARGE && (missing <= others || (couldBeStored && eviction.isOn()));
      if (helps && stalledMillis < MAX_WAIT_MILLIS) {
        return Decision.WAIT;
      }
      if (missing > 0 && !(couldBeStored && (budget.makeRoom(bytes) || eviction.free(missing)))) {
        return Decision.REFUSED;
      }
    }
    if (bytes >= MemoryBudget.LARGE) {
      budget.inputGrants.incrementAndGet();
    }
    return Decision.GRANTED;
  }

  /** The number of large buffers that any loop has granted: while it grows, waiting pays. */
  public long grants() {
    return budget.inputGrants.get();
  }

  /** Counts the buffers of a client that waits for {@link #admit}; negative when it ends. */
  public void countWaiting(long bytes) {
    budget.waitingInput.addAndGet(bytes);
  }
}

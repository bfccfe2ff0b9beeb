package io.miniredis.server.engine.memory;

import io.miniredis.server.engine.spec.CommandError;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Bytes that are set aside in the {@link MemoryBudget} for a purpose, until it is closed. Safe for
 * use by all threads.
 */
public final class MemoryReservation implements AutoCloseable {
  private final MemoryBudget budget;
  private final MemoryPurpose purpose;
  private final AtomicLong bytes = new AtomicLong();

  MemoryReservation(MemoryBudget budget, MemoryPurpose purpose) {
    this.budget = budget;
    this.purpose = purpose;
  }

  /** Reserves memory before it is allocated, if the purpose has room. Returns whether it did. */
  public boolean tryGrow(long more) {
    grow(more); // first, so that two threads do not get the same room
    if (purpose == MemoryPurpose.WORKING ? budget.reclaim(0) : budget.room(purpose) >= 0) {
      return true;
    }
    grow(-more);
    return false;
  }

  /**
   * As {@link #tryGrow}, for keys that are on their way to or from another server.
   *
   * @throws CommandError if there is no room
   */
  public void growForCopy(long more) {
    if (!tryGrow(more)) {
      throw CommandError.of(
          "OOM not enough memory left for a copy of the keys; raise " + budget.setting());
    }
  }

  /** Counts memory that cannot be refused any more; a negative number frees it. */
  public void grow(long more) {
    bytes.addAndGet(more);
    budget.reserved.addAndGet(more);
  }

  /** The bytes that it holds. */
  public long bytes() {
    return bytes.get();
  }

  /** Frees all memory. The reservation may be used again. */
  @Override
  public void close() {
    if (bytes.get() != 0) { // spares a write to the counter that all threads share
      budget.reserved.addAndGet(-bytes.getAndSet(0));
    }
  }
}

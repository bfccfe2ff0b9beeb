package io.miniredis.server.engine.memory;

import io.miniredis.server.engine.spec.CommandError;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Bytes that are reserved in the {@link MemoryBudget} until they are released: by the running
 * command of an event loop, or by a task that outlasts a command, such as the keys that are on
 * their way to another server. Safe for use by all threads.
 */
public final class HeapLease implements AutoCloseable {
  private final MemoryBudget budget;
  private final AtomicLong bytes = new AtomicLong();

  public HeapLease(MemoryBudget budget) {
    this.budget = budget;
  }

  /**
   * Reserves memory before it is allocated.
   *
   * @throws CommandError if the heap has no room for it
   */
  public void reserve(long more) {
    add(more);
    if (!budget.makeRoom(0)) {
      add(-more);
      throw CommandError.of(
          "OOM not enough memory left for a copy of the keys; raise " + budget.setting());
    }
  }

  /**
   * Reserves memory for work that can wait. It leaves room for ordinary commands, and aborts no
   * snapshot.
   *
   * @return whether there is enough; if not, nothing is reserved
   */
  public boolean tryReserveSpare(long more) {
    add(more);
    if (budget.roomAbove(Watermark.MIN) >= 0) {
      return true;
    }
    add(-more);
    return false;
  }

  /** Counts memory that is allocated already; a negative number frees it. */
  public void add(long more) {
    bytes.addAndGet(more);
    budget.takeAnyway(more);
  }

  /** The bytes that it holds. */
  public long bytes() {
    return bytes.get();
  }

  /** Frees all memory. The lease may be used again. */
  @Override
  public void close() {
    budget.release(bytes.getAndSet(0));
  }
}

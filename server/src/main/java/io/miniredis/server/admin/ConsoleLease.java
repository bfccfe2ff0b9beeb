package io.miniredis.server.admin;

import io.miniredis.server.console.ConsoleMemory;
import io.miniredis.server.engine.memory.MemoryBudget;
import io.miniredis.server.engine.memory.MemoryPurpose;
import io.miniredis.server.engine.memory.MemoryReservation;
import io.miniredis.server.value.HeapSize;
import java.util.concurrent.atomic.AtomicLong;

/** The working memory of all requests of a console. */
final class ConsoleLease implements ConsoleMemory {
  /** Granted without room too, so that an operator can look at a server in trouble. */
  private static final long GUARANTEED_BYTES = 512 << 10;

  private final MemoryBudget budget;
  private final MemoryReservation lease;
  private final AtomicLong total = new AtomicLong();

  ConsoleLease(MemoryBudget budget) {
    this.budget = budget;
    this.lease = budget.open(MemoryPurpose.DEFERRABLE);
  }

  @Override
  public boolean tryReserve(long bytes) {
    if (total.addAndGet(bytes) <= GUARANTEED_BYTES) {
      lease.grow(bytes);
    } else if (!lease.tryGrow(bytes)) {
      total.addAndGet(-bytes);
      return false;
    }
    return true;
  }

  @Override
  public void release(long bytes) {
    total.addAndGet(-bytes);
    lease.grow(-bytes);
  }

  @Override
  public long sizeOf(int length) {
    return HeapSize.ofBytes(length);
  }

  @Override
  public String setting() {
    return budget.setting();
  }
}

package io.miniredis.server.engine.memory;

import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.value.HeapSize;

/**
 * The memory that the running command of one event loop has reserved for large allocations. Other
 * loops see it as taken until the command's changes are counted. See {@link MemoryLimiter}.
 */
public final class MemoryReservations {
  private final MemoryBudget budget;
  private final MemoryCredit credit;
  private final MemoryWaits waits;
  private long reserved; // for large allocations of the running command
  private long reservedForData; // the part of it that will be stored
  private volatile byte[] probe = {}; // a field, so that the compiler keeps the allocation

  MemoryReservations(MemoryBudget budget, MemoryCredit credit, MemoryWaits waits) {
    this.budget = budget;
    this.credit = credit;
    this.waits = waits;
  }

  /**
   * Reserves memory for a large allocation of the running command, until it ends. The heap has room
   * for small ones.
   *
   * @throws CommandError {@link CommandError#OUT_OF_HEAP}
   */
  public void reserve(long bytes, MemoryUse use) {
    if (bytes > MemoryCredit.LARGE) {
      credit.requestRecount();
    }
    if (bytes >= MemoryBudget.LARGE) {
      if (use != MemoryUse.WORKING && use != MemoryUse.REPLICATED) {
        budget.disk().require(bytes);
      }
      long taken = HeapSize.ofContent(Math.min(bytes, budget.hardLimit()));
      long forData = use == MemoryUse.WORKING ? 0 : taken;
      take(taken, forData); // first, so that two loops do not get the same room
      try {
        require(0, 0, use);
        probe(taken);
      } catch (CommandError | OutOfMemoryError e) {
        take(-taken, -forData);
        throw e;
      }
    }
  }

  /**
   * Makes a trial allocation if the JVM seems to lack the bytes, as when the application around an
   * embedded server has filled the heap. The command then fails here, before its first change.
   */
  private void probe(long bytes) {
    Runtime jvm = Runtime.getRuntime();
    if (jvm.maxMemory() - jvm.totalMemory() + jvm.freeMemory() < bytes) {
      byte[] none = probe;
      probe = new byte[(int) Math.min(bytes, Integer.MAX_VALUE / 2)];
      probe = none;
    }
  }

  private void take(long bytes, long forData) {
    budget.takeAnyway(bytes);
    budget.takenForData.addAndGet(forData);
    reserved += bytes;
    reservedForData += forData;
  }

  /**
   * Throws an OOM error unless memory fits within the limits for the given use. Reserves nothing.
   *
   * @param stored the bytes that will be stored
   * @param total those and the working memory that they need
   */
  void require(long stored, long total, MemoryUse use) {
    long data = 0;
    if (use != MemoryUse.WORKING) {
      data = budget.stored() + budget.takenForData.get() + stored - limitOf(use);
    }
    if (data > 0 || (use != MemoryUse.REPLICATED && !budget.makeRoom(total))) {
      throw waits.refusal(data, total - budget.room());
    }
  }

  private long limitOf(MemoryUse use) {
    if (use == MemoryUse.REPLICATED) {
      return budget.limits().replicated();
    }
    if (use == MemoryUse.RESERVE) {
      return budget.limits().data() + budget.limits().reserve();
    }
    return use == MemoryUse.DATA ? budget.limits().data() : budget.limits().growth();
  }

  /** The bytes that are reserved now. */
  public long reserved() {
    return reserved;
  }

  /** Reduces the reservation to the given bytes. */
  public void releaseTo(long kept) {
    if (reserved > kept) {
      take(kept - reserved, Math.min(0, kept - reservedForData));
    }
  }

  /**
   * Releases all reservations of the command, once its data is counted in the shards, or it was
   * refused.
   */
  public void releaseAll() {
    releaseTo(0);
  }
}

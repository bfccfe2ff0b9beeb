package io.miniredis.server.engine.memory;

import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.value.HeapSize;

/**
 * The memory that the running command of one event loop has reserved for large allocations. Other
 * loops see it as taken until the command's changes are counted. See {@link MemoryLimiter}.
 */
public final class CommandMemory {
  private final MemoryBudget budget;
  private final MemoryCredit credit;
  private final MemoryWaits waits;
  private final UnitMemory unit;
  private final MemoryReservation lease; // for large allocations of the running command
  private long reservedForData; // the part of it that will be stored
  private volatile byte[] probe = {}; // a field, so that the compiler keeps the allocation

  CommandMemory(MemoryBudget budget, MemoryCredit credit, MemoryWaits waits, UnitMemory unit) {
    this.budget = budget;
    this.unit = unit;
    this.credit = credit;
    this.waits = waits;
    lease = budget.open(MemoryPurpose.WORKING);
  }

  /**
   * Reserves memory for a large allocation of the running command, until it ends. The heap has room
   * for small ones. Memory for a use and working memory are reserved in one step, so that a refusal
   * knows all that the command lacks.
   *
   * @param spare the room that must be left
   * @throws CommandError {@link CommandError#OUT_OF_HEAP}
   */
  void reserve(long bytes, MemoryPurpose use, long working, long spare) {
    if (bytes > MemoryCredit.LARGE || working > MemoryCredit.LARGE) {
      credit.requestRecount();
    }
    long forUse = footprint(bytes);
    long taken = forUse + footprint(working);
    if (taken + spare > 0) {
      long forData = use == MemoryPurpose.WORKING ? 0 : forUse;
      requireDisk(forData > 0 ? bytes : 0, use);
      takeChecked(taken, forData, use, spare);
    }
  }

  /** Reserves exactly this much working memory, for a result that grows. */
  void extend(long bytes, MemoryPurpose use) {
    credit.requestRecount();
    takeChecked(Math.min(bytes, budget.hardLimit()), 0, use, 0);
  }

  /**
   * Counts memory that the command has allocated as data, and checks it against the use's limit.
   */
  void keep(long bytes, MemoryPurpose use) {
    if (bytes > MemoryCredit.LARGE) {
      credit.requestRecount();
    }
    if (bytes >= MemoryBudget.LARGE) {
      requireDisk(bytes, use);
      takeChecked(0, bytes, use, 0);
    }
  }

  /** The heap that an allocation takes; 0 if it is too small to be reserved. */
  public long footprint(long bytes) {
    return bytes < MemoryBudget.LARGE ? 0 : HeapSize.ofContent(Math.min(bytes, budget.hardLimit()));
  }

  private void requireDisk(long bytes, MemoryPurpose use) {
    if (bytes > 0 && use != MemoryPurpose.REPLICATED) {
      budget.disk().require(bytes);
    }
  }

  private void takeChecked(long bytes, long forData, MemoryPurpose use, long spare) {
    take(bytes, forData); // first, so that two loops do not get the same room
    try {
      require(
          0, spare, forData > 0 || use == MemoryPurpose.REPLICATED ? use : MemoryPurpose.WORKING);
      probe(bytes);
    } catch (CommandError | OutOfMemoryError e) {
      take(-bytes, -forData);
      throw e;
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
    lease.grow(bytes);
    budget.reservedForData.addAndGet(forData);
    reservedForData += forData;
  }

  /**
   * Throws an OOM error unless memory fits within the limits for the given use. Reserves nothing.
   *
   * @param stored the bytes that will be stored
   * @param total those and the working memory that they need
   */
  void require(long stored, long total, MemoryPurpose use) {
    long data = 0;
    if (use != MemoryPurpose.WORKING && !unit.covers(reservedForData + stored)) {
      boolean inUnit = use == MemoryPurpose.GROWTH && unit.allowance() > 0;
      data = budget.reservedForData.get() + stored - (inUnit ? unit.room() : budget.room(use));
    }
    boolean fits =
        data <= 0
            && (use == MemoryPurpose.REPLICATED // which cannot wait for the buffers of others
                ? lease.bytes() + total <= budget.room(MemoryPurpose.AT_REST)
                : budget.reclaim(total) || lease.bytes() + total < unit.allowance());
    if (!fits) {
      throw waits.refusal(data, total - budget.room(MemoryPurpose.WORKING));
    }
  }

  /** The bytes that are reserved now. */
  public long reserved() {
    return lease.bytes();
  }

  /** Reduces the reservation to the given bytes. */
  public void releaseTo(long kept) {
    long reserved = lease.bytes();
    if (reserved > kept || reservedForData > kept) {
      take(Math.min(0, kept - reserved), Math.min(0, kept - reservedForData));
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

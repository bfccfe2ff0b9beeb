package io.miniredis.server.engine.memory;

import io.miniredis.server.engine.keyspace.ServerConditions;
import io.miniredis.server.engine.spec.Arguments;
import io.miniredis.server.engine.spec.CommandSpec;

/**
 * Lets the running transaction or script of one event loop, the <em>unit</em>, run to its end. A
 * single server cannot undo a write, so it decides before the first one whether the unit's
 * <em>allowance</em> fits. From then on, no shortage refuses the unit that much data or working
 * memory. A replication group undoes a unit instead, and gives it no allowance.
 */
public final class UnitMemory {
  private static final long MAX_MARGIN = 1 << 20;

  private final MemoryBudget budget;
  private final MemoryCredit credit;
  private final KeyEviction eviction;
  private final ServerConditions conditions;
  private long request;
  private long allowance; // 0 before the first write
  private long promised; // the part of it that the units of other loops must leave
  private boolean isAdmitted;
  private boolean hasWritten;
  private boolean wasRefused;

  UnitMemory(
      MemoryBudget budget, MemoryCredit credit, KeyEviction eviction, ServerConditions conditions) {
    this.budget = budget;
    this.credit = credit;
    this.eviction = eviction;
    this.conditions = conditions;
  }

  /** In a cache, evicts what a unit with this request would lack. No shard may be locked. */
  public void evictFor(long bytes, CommandSpec spec, Arguments args) {
    if (!eviction.isOn() || (credit.isAvailable() && isSmall(bytes))) {
      return;
    }
    long data = allowanceOf(bytes) + budget.promised.get() - budget.room(MemoryPurpose.UNIT);
    long working = workingOf(bytes) - budget.room(MemoryPurpose.WORKING);
    if (undoes()) { // a script will probably store its large arguments
      boolean stores = spec.runsScripts && bytes >= MemoryBudget.LARGE;
      data = stores ? bytes - budget.room(MemoryPurpose.LARGE_WRITE) : 0;
      working = 0;
    }

    if (data > 0) {
      eviction.free(
          eviction.neededBy(data, working, bytes), margin(), new OwnKeys().named(spec, args));
    } else if (working > 0) {
      eviction.freeWorking(working + margin(), bytes, new OwnKeys().named(spec, args));
    }
  }

  /** Begins a unit whose request has this many bytes. */
  public void open(long bytes) {
    request = bytes;
  }

  /** Returns whether the unit's end can be guaranteed. Called before its first write. */
  public boolean admit() {
    if (allowance > 0 || undoes()) {
      return isAdmitted || undoes();
    }
    allowance = allowanceOf(request);
    isAdmitted = credit.isAvailable() && isSmall(request);
    if (!isAdmitted) {
      promised = allowance; // first, so that two loops do not get the same room
      isAdmitted =
          budget.promised.addAndGet(promised) <= budget.room(MemoryPurpose.UNIT)
              && budget.reclaim(workingOf(request));
    }
    return isAdmitted;
  }

  private boolean undoes() {
    return conditions.has(ServerConditions.RAFT_LOG);
  }

  private long allowanceOf(long bytes) {
    return 2 * bytes + margin();
  }

  private long margin() {
    return Math.min(MAX_MARGIN, (budget.hardLimit() - budget.heapLimit()) / 8);
  }

  private boolean isSmall(long bytes) {
    return bytes <= margin() / 4;
  }

  /** The room for a large unit's data and effects. The heap has room for those of a small one. */
  private long workingOf(long bytes) {
    return isSmall(bytes) ? 0 : (2 + CommandAdmission.effectCopies(conditions)) * bytes;
  }

  /** The working memory that the unit may use without room; 0 outside one. */
  public long allowance() {
    return allowance;
  }

  /** Whether the unit is guaranteed this many more bytes of data. */
  public boolean covers(long bytes) {
    return isAdmitted && credit.nestedGrowth() + bytes <= allowance;
  }

  /** The bytes that the unit may store beyond its allowance, up to what a replica accepts. */
  long room() {
    return budget.room(MemoryPurpose.UNIT) - (budget.promised.get() - promised);
  }

  /** Notes that a command of the unit has changed data. */
  public void wrote() {
    hasWritten = true;
  }

  public boolean hasWritten() {
    return hasWritten;
  }

  /** Notes that a write of the unit was refused for memory. */
  public void refused() {
    wasRefused = true;
  }

  /** Whether a transaction must not write any more, since its first write was refused. */
  public boolean isAbsent() {
    return wasRefused && !hasWritten;
  }

  /** Ends the unit. */
  public void close() {
    if (promised > 0) {
      budget.promised.addAndGet(-promised);
    }
    allowance = 0;
    promised = 0;
    isAdmitted = false;
    hasWritten = false;
    wasRefused = false;
  }
}

package io.miniredis.server.engine.memory;

import io.miniredis.server.engine.changelog.ChangeLog;
import io.miniredis.server.engine.client.PausedCommands;
import io.miniredis.server.engine.clock.Ticker;
import io.miniredis.server.engine.keyspace.ServerConditions;
import io.miniredis.server.engine.keyspace.Shards;

/**
 * The parts that keep the commands of one event loop within {@code maxmemory} and the {@link
 * HeapLimits}. A command meets them in this order:
 *
 * <ol>
 *   <li>{@link InputBufferLimiter} lets its connection grow the input buffer, or wait its turn.
 *   <li>{@link MemoryCredit} evicts keys if more than {@code maxmemory} is used.
 *   <li>{@link CommandAdmission} reserves what its arguments can become, once its keys are locked.
 *       Every command passes it: from a client, a transaction, a script or a wait. {@link
 *       UnitMemory} admits a transaction or script as a whole.
 *   <li>{@link CommandMemory} takes what its body allocates beyond the arguments.
 *   <li>{@link MemoryWaits} runs it again if 3 or 4 refused it, and eviction or a short wait can
 *       remove the shortfall. It also holds it before 3, while a snapshot lags.
 *   <li>{@link MemoryCredit} counts its changes before its shards are unlocked; then its
 *       reservations are released.
 * </ol>
 *
 * <p><b>Invariants.</b> A command is refused before its first change, so it can run again. A large
 * allocation is in the shared {@link MemoryBudget} from before it is made: first as a reservation,
 * then in the count of its shard. A reservation is added before it is checked, so two loops never
 * get the same room; at worst both are refused. Eviction locks shards, so it runs only while the
 * loop holds none: before a command or between its attempts, never within a transaction or script.
 *
 * <p><b>Threads.</b> The parts belong to the thread of their event loop and have no locks. Loops
 * share only the budget, whose counters are atomic. Other threads read {@link
 * MemoryCredit#buffered}, and accept a value that is a moment old.
 *
 * <p><b>Trade-offs.</b> If every command added up the budget, event loops would contend for its
 * counters. So each takes a credit, a small share of the remaining memory, and adds up again when
 * that is spent: several loops can exceed the limit by the sum of their credits, one loop not at
 * all. Small allocations are not reserved, since the limits leave room for them. Without {@code
 * maxmemory} the count need not be exact, so light commands are counted only once in a while. An
 * ordinary command therefore costs a few comparisons, and writes nothing that loops share.
 */
public record MemoryLimiter(
    MemoryBudget budget,
    InputBufferLimiter inputBuffers,
    MemoryCredit credit,
    CommandAdmission admission,
    CommandMemory reservations,
    MemoryWaits waits,
    UnitMemory unit) {

  /** Creates the memory limiter for one event loop, with all its components. */
  public static MemoryLimiter create(
      MemoryBudget budget,
      Shards shards,
      ChangeLog changeLog,
      ServerConditions conditions,
      KeyEviction eviction,
      SnapshotLimiter snapshots,
      PausedCommands paused,
      Ticker ticker) {
    MemoryCredit credit = new MemoryCredit(budget, shards, eviction);
    MemoryWaits waits = new MemoryWaits(budget, credit, eviction, snapshots, paused, ticker);
    UnitMemory unit = new UnitMemory(budget, credit, eviction, conditions);
    CommandMemory reservations = new CommandMemory(budget, credit, waits, unit);
    return new MemoryLimiter(
        budget,
        new InputBufferLimiter(budget, eviction, snapshots, conditions, ticker),
        credit,
        new CommandAdmission(budget, credit, reservations, waits, eviction, changeLog, conditions),
        reservations,
        waits,
        unit);
  }
}

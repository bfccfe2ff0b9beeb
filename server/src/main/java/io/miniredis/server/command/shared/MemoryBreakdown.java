package io.miniredis.server.command.shared;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.memory.MemoryBudget;
import io.miniredis.server.engine.stats.ServerStats;
import io.miniredis.server.metrics.ProcessStats;

/**
 * The use of memory in bytes: our own account, by which maxmemory works, and the JVM's heap and the
 * process around it.
 *
 * @param used by all that the account counts
 * @param peak the highest use so far
 * @param startup by an empty server
 * @param clients by sessions and their buffers
 * @param dataset by keys and values alone
 * @param gaps of the arenas, which hold no key and do not count as used
 * @param heap in use on the JVM's heap, garbage counted
 * @param committed of the heap, that the system has given
 * @param resident by the process, as the system sees it
 * @param machine of the whole machine
 */
public record MemoryBreakdown(
    long used,
    long peak,
    long startup,
    long clients,
    long dataset,
    long gaps,
    long heap,
    long committed,
    long resident,
    long machine) {

  /** The current figures, for a command that has locked all shards. */
  public static MemoryBreakdown of(
      Call call, ServerStats serverStats, MemoryBudget memoryBudget, ProcessSampler process) {
    memoryBudget.recount();
    long used = memoryBudget.used();
    serverStats.notePeak(used, call.now());
    Runtime jvm = Runtime.getRuntime();
    long resident = process.residentBytes();
    long heap = jvm.totalMemory() - jvm.freeMemory();
    return new MemoryBreakdown(
        used,
        serverStats.peakMemory(),
        memoryBudget.startup(),
        memoryBudget.clients(),
        call.databases().entryBytes(),
        call.databases().gapBytes(),
        heap,
        Math.max(heap, Math.min(jvm.totalMemory(), resident)),
        resident,
        ProcessStats.machineBytes());
  }

  /** Everything but keys and values. */
  public long overhead() {
    return used - dataset;
  }

  /** The ratio of the memory that is taken to the memory that is used. */
  public double fragmentation() {
    return (double) (used + gaps) / used;
  }
}

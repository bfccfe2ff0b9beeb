package io.miniredis.server.engine.cron;

import io.miniredis.server.engine.keyspace.Databases;
import io.miniredis.server.engine.keyspace.LoadingState;
import io.miniredis.server.engine.memory.ClientEviction;
import io.miniredis.server.engine.memory.HeapSizer;
import io.miniredis.server.engine.memory.MemoryBudget;
import io.miniredis.server.engine.memory.MemoryPurpose;
import io.miniredis.server.engine.stats.CommandStats;
import io.miniredis.server.engine.stats.ServerStats;
import io.miniredis.server.engine.tracking.ClientSideCaching;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Samples the load and the memory of the server ten times a second, and applies the limits that
 * follow from them.
 */
public final class LoadSampler {
  private static final int SAMPLE_MILLIS = 100;
  private static final int ROOM_PER_SPARE_BYTE = 16;

  private final Supplier<List<CommandStats>> commandStats;
  private final ServerStats stats;
  private final MemoryBudget memory;
  private final Databases databases;
  private final LoadingState loading;
  private final ClientEviction clientEviction;
  private final ClientSideCaching clientSideCaching;
  private final @Nullable HeapSizer heapSizer =
      Boolean.getBoolean(HeapSizer.PROPERTY) ? new HeapSizer() : null;
  private long sampledMillis;

  public LoadSampler(
      Supplier<List<CommandStats>> commandStats,
      ServerStats stats,
      MemoryBudget memory,
      Databases databases,
      LoadingState loading,
      ClientEviction clientEviction,
      ClientSideCaching clientSideCaching) {
    this.commandStats = commandStats;
    this.stats = stats;
    this.memory = memory;
    this.databases = databases;
    this.loading = loading;
    this.clientEviction = clientEviction;
    this.clientSideCaching = clientSideCaching;
    memory.paceWith(heapSizer);
  }

  /** Takes a sample if one is due. */
  public void tick(long now) {
    if (now - sampledMillis >= SAMPLE_MILLIS || now < sampledMillis) {
      sampledMillis = now;
      sample(now);
      clientSideCaching.evict();
    }
  }

  /** Returns unused heap to the system, in a JVM that runs nothing but the server. */
  public void purgeHeap() {
    if (heapSizer != null) {
      memory.spareArrays().tick(0);
      heapSizer.purge();
    }
  }

  private void sample(long now) {
    long calls = 0;
    long batches = 0;
    long worked = 0;
    for (CommandStats each : commandStats.get()) {
      calls += each.totalCalls();
      batches += each.reads();
      worked += each.workedNanos();
    }
    memory.recount();
    clientEviction.tick();
    stats.sample(calls, batches, worked, memory.used(), now);
    if (heapSizer != null) {
      sizeHeap(heapSizer);
    }
  }

  private void sizeHeap(HeapSizer sizer) {
    long spare =
        memory.spareArrays().tick(memory.room(MemoryPurpose.WORKING) / ROOM_PER_SPARE_BYTE);
    if (!loading.isOn()) { // the account lacks a value that is being decoded
      long working = memory.hardLimit() - memory.room(MemoryPurpose.WORKING) - memory.stored();
      sizer.update(memory.stored() + databases.gapBytes() + spare, memory.objects(), working);
    }
  }
}

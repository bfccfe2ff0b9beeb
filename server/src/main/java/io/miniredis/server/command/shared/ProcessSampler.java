package io.miniredis.server.command.shared;

import io.miniredis.server.metrics.ProcessStats;

/**
 * The figures of the process for INFO, read at most every 10 ms, which is the resolution of its CPU
 * times. Reading them costs as much as the rest of INFO. Guarded by the locks of all shards.
 */
public final class ProcessSampler {
  private static final long MAX_AGE_NANOS = 10_000_000;

  private ProcessStats cpu = new ProcessStats(0, 0);
  private long residentBytes;
  private long readAt = System.nanoTime() - MAX_AGE_NANOS; // the engine's clock may be frozen

  private void refresh() {
    long now = System.nanoTime();
    if (now - readAt >= MAX_AGE_NANOS) {
      readAt = now;
      cpu = ProcessStats.read();
      residentBytes = ProcessStats.residentBytes();
    }
  }

  public ProcessStats cpu() {
    refresh();
    return cpu;
  }

  long residentBytes() {
    refresh();
    return residentBytes;
  }
}

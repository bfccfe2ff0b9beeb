package io.miniredis.server.command.shared;

import io.miniredis.server.engine.Engine;
import io.miniredis.server.metrics.ProcessStats;

/**
 * The figures of the process for INFO, read at most every 10 ms, which is the resolution of its CPU
 * times. Reading them costs as much as the rest of INFO. Guarded by the locks of all shards.
 */
public final class ProcessSampler {
  private static final long MAX_AGE_NANOS = 10_000_000;

  private ProcessStats cpu = new ProcessStats(0, 0);
  private long residentBytes;
  private long readAt = System.nanoTime() - MAX_AGE_NANOS; // the engine's clock may stand still

  private ProcessSampler() {}

  /** Returns the server's instance, with recent figures. */
  public static ProcessSampler of(Engine engine) {
    ProcessSampler sampler = engine.part(ProcessSampler.class, e -> new ProcessSampler());
    long now = System.nanoTime();
    if (now - sampler.readAt >= MAX_AGE_NANOS) {
      sampler.readAt = now;
      sampler.cpu = ProcessStats.read();
      sampler.residentBytes = ProcessStats.residentBytes();
    }
    return sampler;
  }

  public ProcessStats cpu() {
    return cpu;
  }

  long residentBytes() {
    return residentBytes;
  }
}

package io.miniredis.server.engine.stats;

import io.miniredis.server.engine.keyspace.CachedSettings;

/** The statistics of commands that were blocked. Any thread may end a wait, and counts it here. */
public final class UnblockedStats {
  private final int commands;
  private final CachedSettings settings;
  private volatile CommandStats stats;

  public UnblockedStats(int commands, CachedSettings settings) {
    this.commands = commands;
    this.settings = settings;
    this.stats = new CommandStats(commands);
  }

  /** Counts a command whose wait has ended, with the duration of its last run. */
  public synchronized void ran(int id, long nanos) {
    stats.ran(id, nanos, settings.latencyTracking);
  }

  public CommandStats stats() {
    return stats;
  }

  public void reset() {
    stats = new CommandStats(commands);
  }
}

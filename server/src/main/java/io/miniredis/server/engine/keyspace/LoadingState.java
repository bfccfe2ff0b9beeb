package io.miniredis.server.engine.keyspace;

import io.miniredis.server.engine.clock.Downtime;

/**
 * Whether the dataset is being loaded, and the progress of that. One thread loads; all may read
 * this.
 */
public final class LoadingState {
  public static final String REPLY = "LOADING Redis is loading the dataset in memory";

  private final ServerConditions conditions;
  private final Downtime downtime;
  private volatile boolean on;
  private volatile long startedMillis;
  private volatile long totalBytes;
  private volatile long loadedBytes;

  public LoadingState(ServerConditions conditions, Downtime downtime) {
    this.conditions = conditions;
    this.downtime = downtime;
  }

  /** Whether the dataset is being loaded, so that most commands get LOADING. */
  public boolean isOn() {
    return on;
  }

  /** Notes the start of loading. */
  public void begin(long now) {
    startedMillis = now;
    expect(0);
    on = true;
    conditions.update(ServerConditions.LOADING, this::isOn);
  }

  /** Notes the size of the files that are loaded next. */
  public void expect(long bytes) {
    loadedBytes = 0;
    totalBytes = bytes;
  }

  /** Notes how many bytes have been loaded. */
  public void progress(long bytes) {
    loadedBytes = bytes;
  }

  /** Notes the end of loading. */
  public void end() {
    on = false;
    downtime.ended();
    conditions.update(ServerConditions.LOADING, this::isOn);
  }

  /** The start of loading, in milliseconds since the epoch. */
  public long startedMillis() {
    return startedMillis;
  }

  /** The number of bytes to load. */
  public long totalBytes() {
    return totalBytes;
  }

  /** The number of bytes loaded so far. */
  public long loadedBytes() {
    return loadedBytes;
  }
}

package io.miniredis.client;

/** The acknowledged changes of a queue that a crash would lose, by the server's settings. */
public enum CrashLoss {
  /**
   * None: the server has {@code appendfsync always}, or is a replication group that has each write
   * on disk.
   */
  NOTHING,
  /** Those since the last fsync of the append-only file, if the whole machine crashes. */
  SINCE_FSYNC,
  /** Those since the last snapshot, as with the server's default settings. */
  SINCE_SNAPSHOT,
  /** All: the server writes no files, like the embedded servers and replication groups of tests. */
  EVERYTHING;

  boolean survivesAKill() {
    return this == NOTHING || this == SINCE_FSYNC;
  }
}

package io.miniredis.server.engine.space;

/**
 * The space on the disk of a server's log, in bytes.
 *
 * @param free what the file system has left; a snapshot that is being written counts as free.
 *     Negative while the reserve is in use
 * @param reserve the space that the server has set aside for a full disk
 * @param log the size of its entries
 * @param snapshots the size of its complete snapshots
 */
public record DiskSpace(long free, long reserve, long log, long snapshots) {
  /** The space of a log that is not on a disk, or that has not measured it yet. */
  public static final DiskSpace UNLIMITED = new DiskSpace(1L << 56, 0, 0, 0);

  private static final long AMPLE_BYTES = 1L << 30;

  private static final long MIN_MARGIN = 1 << 20;

  /**
   * Returns how many bytes can still be written to the log's disk, including the space that the
   * server has set aside for a full disk.
   */
  public long spare() {
    return free + reserve;
  }

  /**
   * Returns the total space available to the log and its snapshots, used or free. It changes only
   * when unrelated files on that disk grow or shrink.
   */
  public long capacity() {
    return free + log + snapshots;
  }

  /**
   * Returns the unit, in bytes, of the safety margins that keep the disk from filling up: a
   * fortieth of the space available to the log and its snapshots, and at least 1 MiB.
   */
  public long margin() {
    return Math.max(MIN_MARGIN, capacity() / 40);
  }

  /**
   * Whether the log and the snapshots cannot fill the disk within seconds, so that it can be
   * checked less often.
   */
  public boolean hasAmpleSpace() {
    return free > AMPLE_BYTES + 2 * (log + snapshots);
  }
}

package io.miniredis.server.cluster.spi;

/**
 * The space on the disk of a member's log, in bytes.
 *
 * @param free what the file system has left; a snapshot that is being written counts as free.
 *     Negative while the reserve is in use
 * @param reserve what the member sets aside for the time when nothing is free
 * @param log the size of its entries
 * @param snapshots the size of its complete snapshots
 */
public record DiskSpace(long free, long reserve, long log, long snapshots) {
  /** The space of a log that is not on a disk, or that has not measured it yet. */
  public static final DiskSpace UNLIMITED = new DiskSpace(1L << 56, 0, 0, 0);

  private static final long AMPLE_BYTES = 1L << 30;

  private static final long MIN_MARGIN = 1 << 20;

  /** What can be written before the disk is full. */
  public long spare() {
    return free + reserve;
  }

  /** What the log and the snapshots can take together. It changes only by other files. */
  public long capacity() {
    return free + log + snapshots;
  }

  /** The unit of all safety margins: a fortieth of the capacity. */
  public long margin() {
    return Math.max(MIN_MARGIN, capacity() / 40);
  }

  /**
   * Whether the log and the snapshots cannot fill the disk within seconds, so that it needs less
   * attention.
   */
  public boolean hasAmpleSpace() {
    return free > AMPLE_BYTES + 2 * (log + snapshots);
  }
}

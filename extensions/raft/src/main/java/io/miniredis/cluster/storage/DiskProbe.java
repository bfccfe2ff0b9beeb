package io.miniredis.cluster.storage;

import io.miniredis.server.config.type.FileErrors;
import io.miniredis.server.engine.space.DiskSpace;
import io.miniredis.server.persistence.disk.Disk;
import io.miniredis.server.persistence.disk.DiskReserve;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures the free and used space of a Raft member's disk in the background, because asking the
 * file system may hang. It also writes and fsyncs one byte periodically, so that {@link
 * WatchedDisk} detects a hung disk even on an idle member.
 */
public final class DiskProbe {
  private static final Logger LOG = LoggerFactory.getLogger(DiskProbe.class);
  // The time between measurements of the free space while there is plenty of it.
  private static final long AMPLE_MILLIS = 1500;
  // The time between measurements while space is low and the log does not change.
  private static final long IDLE_MILLIS = 250;

  private final WatchedDisk disk;
  private final Path directory;
  private final RaftLogStorage log;
  private final RaftSnapshotStorage snapshots;
  private final Executor workers;
  private volatile boolean probing;
  private volatile boolean stopped;
  private volatile long measuredNanos = System.nanoTime();
  private volatile long writtenNanos = System.nanoTime();
  private volatile DiskSpace measured = DiskSpace.UNLIMITED;
  private volatile long keptFree;
  private volatile boolean failing;

  public DiskProbe(
      WatchedDisk disk,
      Path directory,
      RaftLogStorage log,
      RaftSnapshotStorage snapshots,
      Executor workers) {
    this.disk = disk;
    this.directory = directory;
    this.log = log;
    this.snapshots = snapshots;
    this.workers = workers;
  }

  /**
   * Starts measuring the disk space in the background, with or without a test write, if either is
   * due.
   *
   * @param writeMillis the time between two test writes
   */
  public synchronized void tick(long writeMillis) {
    boolean writes = millisSince(writtenNanos) >= writeMillis;
    DiskSpace last = measured;
    boolean isStale =
        last.equals(DiskSpace.UNLIMITED)
            || (space().hasAmpleSpace()
                ? log.bytes() < last.log() || millisSince(measuredNanos) >= AMPLE_MILLIS
                : last.log() != log.bytes() || millisSince(measuredNanos) >= IDLE_MILLIS);
    if (!stopped && !probing && (writes || isStale)) {
      probing = true;
      workers.execute(() -> probe(writes));
    }
  }

  /** Starts no further probe. */
  public synchronized void stop() {
    stopped = true;
  }

  private static long millisSince(long nanos) {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos);
  }

  /** Returns the disk space as last measured, adjusted for the growth of the Raft log since. */
  public DiskSpace space() {
    DiskSpace last = measured;
    long grown = log.bytes() - last.log();
    return grown <= 0 || last.equals(DiskSpace.UNLIMITED)
        ? last
        : new DiskSpace(last.free() - grown, last.reserve(), last.log() + grown, last.snapshots());
  }

  /**
   * Makes this member refuse the leader's log entries while its disk has fewer than {@code bytes}
   * free; 0 restores the default limit.
   */
  public void keepFree(long bytes) {
    keptFree = bytes;
  }

  /**
   * Whether a follower has disk space for entries of this size. Its limit is slightly higher than
   * the one at which a leader refuses clients' writes, so that a new leader can still commit its
   * first entry.
   */
  public boolean hasRoomFor(long bytes) {
    DiskSpace now = space();
    return keptFree > 0 ? now.free() >= keptFree : bytes < now.spare() + DiskReserve.LAST_BYTES / 2;
  }

  private void probe(boolean writes) {
    try {
      disk.watch("measurement", directory, this::measure);
      if (writes && !stopped) {
        write();
        failing = false;
      }
    } catch (IOException e) {
      if (!failing && !stopped) {
        LOG.warn(
            "A test of the disk has failed: {}. Repair the disk, since this node exits after an"
                + " I/O error in its Raft log",
            FileErrors.describe(e));
      }
      failing = true;
    } finally {
      measuredNanos = System.nanoTime();
      writtenNanos = writes ? measuredNanos : writtenNanos;
      probing = false;
    }
  }

  private void measure() throws IOException {
    long borrowed = DiskReserve.BYTES - disk.reserve().refill();
    long logBytes = log.bytes();
    long complete = snapshots.completeBytes();
    long free = snapshots.incompleteBytes() + disk.usableBytes(directory) - borrowed;
    if (log.bytes() >= logBytes && snapshots.completeBytes() == complete) {
      // Keep the measurement only if no compaction ran meanwhile. The space that a compaction frees
      // would be counted twice, as used and as free.
      measured =
          new DiskSpace(free, DiskReserve.BYTES - DiskReserve.LAST_BYTES, logBytes, complete);
      log.fitSegmentsTo(measured);
    }
  }

  private void write() throws IOException {
    try (Disk.Appender out = disk.append(directory.resolve("probe"))) {
      if (measured.free() >= DiskReserve.LAST_BYTES) {
        out.truncate(0);
        out.write(ByteBuffer.wrap(new byte[] {'\n'}));
      }
      out.force();
    }
  }
}

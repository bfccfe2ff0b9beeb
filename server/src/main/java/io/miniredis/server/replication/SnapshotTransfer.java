package io.miniredis.server.replication;

import io.miniredis.server.engine.keyspace.SnapshotMemory;
import io.miniredis.server.engine.memory.SnapshotLimiter;
import io.miniredis.server.engine.stats.ServerIdentity;
import io.miniredis.server.persistence.SyncFile;
import io.miniredis.server.persistence.SyncSnapshots;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries one snapshot to its replicas. It prefers a temporary file, with which a slow replica
 * delays nothing else. If the disk has no room, the snapshot goes straight to the sockets
 * (diskless), at the pace of the slowest replica.
 *
 * <p>The file may fail at any byte. The replicas then get its bytes first, so the snapshot keeps
 * the offset that they were told.
 */
final class SnapshotTransfer implements WritableByteChannel {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotTransfer.class);
  private static final int PIECE = 64 * 1024;
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  private final SnapshotLimiter limiter;
  private final Supplier<List<ReplicaFeed>> receivers;
  private final String mark; // ends a snapshot of unknown length
  private @Nullable SyncFile file;
  private long stored;
  private @Nullable List<ReplicaFeed> sockets; // null until the first byte is sent

  /**
   * @param receivers gives the replicas of this snapshot, from its moment on
   */
  SnapshotTransfer(
      SnapshotLimiter limiter, RandomGenerator entropy, Supplier<List<ReplicaFeed>> receivers) {
    this.mark = ServerIdentity.randomId(entropy);
    this.limiter = limiter;
    this.receivers = receivers;
  }

  /**
   * Chooses the target before the snapshot begins. A file that may not fit is not tried, since it
   * would take the last room from the append-only file.
   *
   * @param needsFile whether a replica cannot take a diskless snapshot
   */
  void open(SyncSnapshots snapshots, boolean needsFile) {
    try {
      if (!needsFile) {
        snapshots.requireRoomForSnapshot();
      }
      file = snapshots.newFile();
      LOG.info("Starting BGSAVE for SYNC with target: disk");
    } catch (SyncFile.StorageException e) {
      LOG.info("Starting BGSAVE for SYNC with target: replicas sockets ({})", e.getMessage());
    }
  }

  @Override
  public int write(ByteBuffer bytes) throws IOException {
    int length = bytes.remaining();
    if (!store(bytes.duplicate())) {
      send(sockets == null ? beginSending() : sockets, bytes);
    }
    bytes.position(bytes.limit());
    return length;
  }

  private boolean store(ByteBuffer bytes) {
    if (file == null) {
      return false;
    }
    try {
      int length = bytes.remaining();
      file.write(bytes);
      stored += length;
      return true;
    } catch (SyncFile.StorageException e) {
      LOG.warn("Sending the snapshot straight to the replicas' sockets: {}", e.getMessage());
      return false;
    }
  }

  private List<ReplicaFeed> beginSending() throws IOException {
    List<ReplicaFeed> all = receivers.get();
    sockets = all;
    for (ReplicaFeed feed : all) {
      if (feed.options.takesEndMark) {
        feed.beginDiskless(mark);
      } else if (feed.closeAsFailed()) {
        LOG.warn(
            "SYNC failed. Replica {} needs a temporary file, as it lacks REPLCONF capa eof; free"
                + " disk space",
            feed);
      }
    }
    ByteBuffer buffer = ByteBuffer.allocate(PIECE);
    for (long at = 0; at < stored; at += buffer.limit()) {
      Objects.requireNonNull(file)
          .read(buffer.clear().limit((int) Math.min(PIECE, stored - at)), at);
      send(all, buffer.flip());
    }
    close();
    return all;
  }

  private void send(List<ReplicaFeed> all, ByteBuffer bytes) throws IOException {
    SnapshotMemory snapshot = Objects.requireNonNull(limiter.current());
    while (bytes.hasRemaining()) {
      while (all.stream().anyMatch(ReplicaFeed::isSaturated)) {
        snapshot.checkRunning();
        LockSupport.parkNanos(POLL_NANOS);
      }
      if (all.stream().allMatch(ReplicaFeed::isClosed)) {
        throw new IOException("no replica is left");
      }
      byte[] piece = new byte[Math.min(PIECE, bytes.remaining())];
      bytes.get(piece);
      all.forEach(feed -> feed.enqueue(piece));
    }
  }

  /** Hands the complete snapshot over. */
  void complete() {
    if (sockets != null) {
      sockets.forEach(feed -> feed.endDiskless(mark));
    } else {
      receivers.get().forEach(feed -> feed.send(Objects.requireNonNull(file).share()));
    }
  }

  /** The replicas of this snapshot that are still connected. */
  List<ReplicaFeed> replicas() {
    return sockets == null
        ? receivers.get()
        : sockets.stream().filter(feed -> !feed.isClosed()).toList();
  }

  @Override
  public boolean isOpen() {
    return true;
  }

  @Override
  public void close() {
    if (file != null) {
      file.close();
      file = null;
    }
  }
}

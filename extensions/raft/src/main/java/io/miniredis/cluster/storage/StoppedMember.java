package io.miniredis.cluster.storage;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import io.miniredis.server.cluster.spi.CommittedEntry.History;
import io.miniredis.server.persistence.disk.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Reads the directory {@code raft} of a member that is not running. It changes no file. */
public record StoppedMember(Disk disk, Path directory) {
  /**
   * Passes the last snapshot and all entries after it to {@code reader}.
   *
   * @throws IOException if a file is damaged or missing, or the member had not caught up with its
   *     group
   */
  public void read(History reader) throws IOException {
    MemberFile member = MemberFile.read(disk, directory.resolve("member"), e -> {});
    Path log = directory.resolve("log");
    if (SegmentedLog.isLost(disk, log)) {
      throw new IOException(log + " is missing");
    }
    long last = readSnapshot(reader);
    for (Segment segment : Segment.list(disk, log)) {
      if (segment.firstIndex > last + 1) {
        throw new IOException(log + " lacks the entries between " + last + " and " + segment.file);
      }
      last = readEntries(segment, last, reader);
    }
    long needed = Math.max(member.syncedIndex(), member.identity().voteFloor().getIndex());
    if (last < needed) {
      throw new IOException(
          log + " is incomplete: it ends with entry " + last + ", before entry " + needed);
    }
  }

  /**
   * Passes the newest snapshot to {@code reader}, and returns the index of its last entry; 0 if
   * there is no snapshot.
   */
  private long readSnapshot(History reader) throws IOException {
    RaftSnapshotStorage snapshots =
        new RaftSnapshotStorage(
            new WatchedDisk(disk, directory.resolve("log"), System::nanoTime),
            directory.resolve("snapshots"),
            e -> {});
    long index = snapshots.indexes().stream().reduce(0L, Math::max);
    if (index > 0) {
      snapshots.verify(snapshots.path(index));
      try (SeekableByteChannel in = disk.read(snapshots.path(index).resolve("state"))) {
        reader.snapshot(in);
      }
    }
    return index;
  }

  /**
   * Passes the entries of a log segment whose index is above {@code after} to {@code reader}.
   * Returns the segment's last index, or {@code after} if that is higher.
   */
  private long readEntries(Segment segment, long after, History reader) throws IOException {
    List<byte[]> records = new ArrayList<>();
    try (SeekableByteChannel in = disk.read(segment.file)) {
      segment.load(in, records::add);
    }
    for (byte[] record : records) {
      LogEntry entry = StoredPeers.decode(record);
      ByteBuffer data = entry.getData();
      if (entry.getId().getIndex() > after
          && entry.getType() == EntryType.ENTRY_TYPE_DATA
          && data != null
          && data.hasRemaining()) {
        reader.entry(data);
      }
    }
    return Math.max(after, segment.nextIndex() - 1);
  }
}

package io.miniredis.cluster.storage;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.conf.ConfigurationManager;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.codec.LogEntryCodecFactory;
import com.alipay.sofa.jraft.entity.codec.v2.LogEntryV2CodecFactory;
import com.alipay.sofa.jraft.entity.codec.v2.LogOutter.PBLogEntry;
import com.alipay.sofa.jraft.option.LogStorageOptions;
import com.alipay.sofa.jraft.storage.LogStorage;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import io.miniredis.server.engine.space.DiskSpace;
import io.miniredis.server.persistence.disk.Disk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Stores SOFAJRaft's log entries in a {@code SegmentedLog}, instead of RocksDB. */
public final class RaftLogStorage implements LogStorage {
  private static final int SEGMENT_BYTES = 8 << 20;
  private static final int RECENT_ENTRIES = 8;
  private static final int LAST_READ = RECENT_ENTRIES; // its slot in the cache
  private static final int MAX_HEAD_BYTES = 48;

  private interface Change {
    void run() throws IOException;
  }

  private final LogEntryCodecFactory codec = LogEntryV2CodecFactory.getInstance();
  private final SegmentedLog log;
  private final MemberFile member;
  private final Consumer<IOException> failed;
  private volatile long bytes;
  private volatile OptionalInt membersAtStart = OptionalInt.empty();
  private volatile LogId lastId = new LogId();
  // The latest background compaction. It yields false after a failure, which stops later ones:
  // deleting newer files would leave a gap.
  private volatile CompletableFuture<Boolean> compacted = CompletableFuture.completedFuture(true);
  // A cache of the last entries, because SOFAJRaft reads one of them for each message to learn its
  // term. For a follower that lags, that is the entry which was last read from the disk.
  private volatile AtomicReferenceArray<@Nullable LogEntry> recent = emptyCache();

  /**
   * Creates the storage for a Raft log in an existing directory; {@code failed} receives every I/O
   * error.
   */
  public RaftLogStorage(
      Disk disk, Path directory, MemberFile member, Consumer<IOException> failed) {
    this.member = member;
    this.log = new SegmentedLog(disk, directory, SEGMENT_BYTES);
    this.failed = failed;
  }

  /** Prepares the directory of a new member's log. */
  public static void create(Disk disk, Path directory) throws IOException {
    SegmentedLog.create(disk, directory);
  }

  /** Whether the directory contains any log segments. */
  public static boolean hasEntries(Disk disk, Path directory) throws IOException {
    return !Segment.list(disk, directory).isEmpty();
  }

  /** Whether the files of a member's log have been deleted. */
  public static boolean isLost(Disk disk, Path directory) throws IOException {
    return SegmentedLog.isLost(disk, directory);
  }

  @Override
  public boolean init(LogStorageOptions options) {
    return attempt(() ->
        log.open(
            member.syncedIndex(), bytes -> loadMembers(bytes, options.getConfigurationManager())));
  }

  private void loadMembers(byte[] bytes, ConfigurationManager configurations) {
    LogEntry entry = StoredPeers.decode(bytes);
    if (entry.getType() == EntryType.ENTRY_TYPE_CONFIGURATION) {
      var old =
          entry.getOldPeers() == null
              ? new Configuration()
              : new Configuration(entry.getOldPeers());
      configurations.add(
          new ConfigurationEntry(entry.getId(), new Configuration(entry.getPeers()), old));
      membersAtStart = OptionalInt.of(entry.getPeers().size());
    }
  }

  /**
   * Returns the number of members in the last configuration entry that was in the log at startup,
   * if there was one.
   */
  public OptionalInt membersAtStart() {
    return membersAtStart;
  }

  @Override
  public long getFirstLogIndex() {
    return log.firstIndex();
  }

  @Override
  public long getLastLogIndex() {
    return log.lastIndex();
  }

  /**
   * Returns the total size of the Raft log's files. It does not wait for an append or truncation in
   * progress, so it may be slightly out of date.
   */
  public long bytes() {
    return bytes;
  }

  /**
   * Reduces the segment size on a small disk, because compaction can delete only whole segments.
   */
  void fitSegmentsTo(DiskSpace space) {
    log.segmentBytes((int) Math.min(SEGMENT_BYTES, space.margin() / 4));
  }

  /** The index and term of the last entry; zeros if there is none. */
  public LogId lastId() {
    return lastId;
  }

  @Override
  public @Nullable LogEntry getEntry(long index) {
    AtomicReferenceArray<@Nullable LogEntry> cache = recent;
    LogEntry entry = cache.get(Math.floorMod(index, RECENT_ENTRIES));
    if (!isAt(entry, index)) {
      entry = cache.get(LAST_READ);
    }
    if (!isAt(entry, index)) {
      entry = read(index);
      cache.set(LAST_READ, entry);
    }
    return entry;
  }

  private static boolean isAt(@Nullable LogEntry entry, long index) {
    return entry != null && entry.getId().getIndex() == index;
  }

  private static AtomicReferenceArray<@Nullable LogEntry> emptyCache() {
    return new AtomicReferenceArray<>(LAST_READ + 1);
  }

  private @Nullable LogEntry read(long index) {
    try {
      byte[] bytes = log.read(index);
      return bytes == null ? null : StoredPeers.decode(bytes);
    } catch (IOException e) {
      failed.accept(e);
      throw new UncheckedIOException(e);
    }
  }

  @Override
  @SuppressWarnings("deprecation") // LogStorage still requires this method
  public long getTerm(long index) {
    LogEntry entry = getEntry(index);
    return entry == null ? 0 : entry.getId().getTerm();
  }

  @Override
  public boolean appendEntry(LogEntry entry) {
    return appendEntries(List.of(entry)) == 1;
  }

  @Override
  public int appendEntries(List<LogEntry> entries) {
    return attempt(() -> append(entries)) ? entries.size() : 0;
  }

  private void append(List<LogEntry> entries) throws IOException {
    List<LogRecord> records = new ArrayList<>(entries.size());
    long last = log.lastIndex();
    for (LogEntry entry : entries) {
      if (entry.getId().getIndex() != last + 1) {
        throw new IOException(
            "Entry " + entry.getId().getIndex() + " does not follow entry " + last);
      }
      records.add(encode(entry));
      recent.set(Math.floorMod(++last, RECENT_ENTRIES), entry);
    }
    log.append(records);
  }

  /**
   * Encodes an entry in SOFAJRaft's format, but with the data as the last field, so that it need
   * not be copied.
   */
  private LogRecord encode(LogEntry entry) throws IOException {
    ByteBuffer data = entry.getData();
    if (entry.getType() != EntryType.ENTRY_TYPE_DATA || data == null) {
      return LogRecord.of(codec.encoder().encode(entry));
    }
    ByteBuffer head =
        ByteBuffer.allocate(MAX_HEAD_BYTES)
            .put(LogEntryV2CodecFactory.MAGIC_BYTES)
            .put(LogEntryV2CodecFactory.VERSION)
            .put(LogEntryV2CodecFactory.RESERVED);
    CodedOutputStream fields = CodedOutputStream.newInstance(head);
    fields.writeEnum(PBLogEntry.TYPE_FIELD_NUMBER, EntryType.ENTRY_TYPE_DATA_VALUE);
    fields.writeInt64(PBLogEntry.TERM_FIELD_NUMBER, entry.getId().getTerm());
    fields.writeInt64(PBLogEntry.INDEX_FIELD_NUMBER, entry.getId().getIndex());
    fields.writeTag(PBLogEntry.DATA_FIELD_NUMBER, WireFormat.WIRETYPE_LENGTH_DELIMITED);
    fields.writeUInt32NoTag(data.remaining());
    fields.flush();
    return new LogRecord(head.flip(), data);
  }

  /**
   * Compacts the log by deleting old segments in the background. They can be as large as the
   * dataset, and all members compact at about the same time, so the group would otherwise commit
   * nothing for seconds.
   */
  @Override
  public boolean truncatePrefix(long firstIndexKept) {
    if (firstIndexKept > log.lastIndex() + 1) {
      return reset(firstIndexKept);
    }
    recent = emptyCache();
    compacted =
        compacted
            .thenApplyAsync(
                succeeded -> succeeded && compact(firstIndexKept),
                task -> Thread.ofPlatform().daemon().name("mini-redis-raft-compaction").start(task))
            .exceptionally(error -> fail(new IOException("Cannot compact the Raft log", error)));
    return true;
  }

  private boolean compact(long firstIndexKept) {
    try {
      log.dropBefore(firstIndexKept);
      countBytes();
      return true;
    } catch (IOException e) {
      return fail(e);
    }
  }

  private synchronized void countBytes() {
    bytes = log.bytes();
  }

  private boolean fail(IOException e) {
    failed.accept(e);
    return false;
  }

  @Override
  public boolean truncateSuffix(long lastIndexKept) {
    return truncate(() -> {
      member.beforeLogIsCut(lastIndexKept);
      log.dropAfter(lastIndexKept);
    });
  }

  @Override
  public boolean reset(long nextLogIndex) {
    return truncate(() -> {
      member.beforeLogIsCut(0);
      log.reset(nextLogIndex);
    });
  }

  @Override
  public void shutdown() {
    compacted.join();
    try {
      log.close();
    } catch (IOException e) {
      failed.accept(e);
    }
  }

  private boolean truncate(Change change) {
    recent = emptyCache();
    return compacted.join()
        && attempt(() -> {
          change.run();
          recent = emptyCache(); // another thread may have read a removed entry meanwhile
        });
  }

  private boolean attempt(Change change) {
    try {
      change.run();
      member.logSynced(log.lastIndex());
      countBytes();
      LogEntry last = getEntry(log.lastIndex());
      lastId = last == null ? new LogId() : last.getId().copy();
      return true;
    } catch (IOException e) {
      return fail(e);
    }
  }
}

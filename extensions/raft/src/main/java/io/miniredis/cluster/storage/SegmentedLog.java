package io.miniredis.cluster.storage;

import static java.util.Objects.requireNonNull;

import io.miniredis.server.persistence.disk.Disk;
import io.miniredis.server.persistence.disk.DiskReserve;
import io.miniredis.server.persistence.disk.Prewriter;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A log of numbered records in a sequence of segment files. Each change is durable when its method
 * returns, and a power failure during it leaves a log without gaps. One thread changes the log; any
 * thread may read it, even during the fsync of an append. A second thread may {@linkplain
 * #dropBefore drop old files} concurrently with appends.
 *
 * <p>While it is open, and after a crash, the last file may end with {@linkplain Prewriter
 * prewritten zeros}.
 */
final class SegmentedLog implements Closeable {
  private static final Logger LOG = LoggerFactory.getLogger(SegmentedLog.class);
  private static final int MAX_WRITE = 256 << 10;
  // The name of a marker file that exists while the log has no segment file. It tells an empty log
  // from one whose files were deleted.
  private static final String EMPTY = "empty";

  private final Disk disk;
  private final Path directory;
  private final NavigableMap<Long, Segment> segments = new TreeMap<>();
  // Records are written through a direct buffer, because the JDK would copy a heap buffer again.
  private final ByteBuffer writeBuffer;
  private volatile int segmentBytes;
  private Disk.@Nullable Appender appender;
  private Prewriter prewriter = new Prewriter(); // of that appender
  private @Nullable SeekableByteChannel reader;
  private @Nullable Segment readerSegment;

  SegmentedLog(Disk disk, Path directory, int segmentBytes) {
    this.disk = disk;
    this.directory = directory;
    this.segmentBytes = segmentBytes;
    this.writeBuffer = ByteBuffer.allocateDirect(Math.min(segmentBytes, MAX_WRITE));
  }

  /** Sets the size at which a new segment is started. Any thread may call it. */
  void segmentBytes(int bytes) {
    segmentBytes = bytes;
  }

  /**
   * Creates the marker file that shows that the log is empty on purpose. A directory with neither
   * this file nor a segment counts as a log whose files were deleted.
   */
  static void create(Disk disk, Path directory) throws IOException {
    disk.append(directory.resolve(EMPTY)).close();
    disk.forceDirectory(directory);
  }

  /**
   * Whether somebody has deleted the log's files: the directory has neither a segment nor the
   * marker file of an empty log.
   */
  static boolean isLost(Disk disk, Path directory) throws IOException {
    return Segment.list(disk, directory).isEmpty() && !disk.exists(directory.resolve(EMPTY));
  }

  /**
   * Reads and verifies all records. A torn write at the end is moved to a separate file, if the
   * disk has room for that.
   *
   * @param syncedIndex an index that is known to have been synced; the log is incomplete if it ends
   *     earlier
   */
  synchronized void open(long syncedIndex, Consumer<byte[]> records) throws IOException {
    ByteBuffer torn = ByteBuffer.allocate(0);
    for (Segment segment : Segment.list(disk, directory)) {
      if (!segments.isEmpty()
          && (torn.hasRemaining() || tail().nextIndex() != segment.firstIndex)) {
        throw tail().damagedAt(tail().size());
      }
      try (SeekableByteChannel in = disk.read(segment.file)) {
        torn = segment.load(in, records);
      }
      segments.put(segment.firstIndex, segment);
    }
    long last = segments.isEmpty() ? 0 : lastIndex();
    if (last < syncedIndex) {
      throw new IOException(
          "The end of the Raft log is missing: "
              + (segments.isEmpty() ? directory : tail().file)
              + " ends with entry "
              + last
              + ", but entry "
              + syncedIndex
              + " was on the disk. "
              + Checksums.RESYNCHRONIZE);
    }
    if (!isPrewritten(torn)) {
      keepAside(torn);
    }
    if (!segments.isEmpty() && tail().syncedAtLoad() < tail().size()) {
      // The last fsync may have failed, and left these records only in the page cache.
      disk.writeAgain(tail().file, tail().syncedAtLoad(), tail().size());
    }
    appendTo(segments.isEmpty() ? new Segment(directory, 1) : tail());
    disk.delete(directory.resolve(EMPTY));
  }

  private static boolean isPrewritten(ByteBuffer rest) {
    return rest.equals(ByteBuffer.allocate(rest.remaining()));
  }

  private void keepAside(ByteBuffer torn) throws IOException {
    int bytes = torn.remaining();
    if (disk.usableBytes(directory) < bytes + (long) DiskReserve.LAST_BYTES) {
      LOG.warn(
          "The Raft log ends with an incomplete write, which was never acknowledged: {} is truncated"
              + " at byte {}. The disk has no room for a copy of the {} bytes after it",
          tail().file,
          tail().size(),
          bytes);
      return;
    }
    int number = 1;
    while (disk.exists(aside(number))) {
      number++;
    }
    try (Disk.Appender out = disk.append(aside(number))) {
      out.write(torn);
      out.force();
    }
    disk.forceDirectory(directory);
    LOG.warn(
        "The Raft log ends with an incomplete write, as after a power cut: {} is truncated at byte"
            + " {}. The {} bytes after it are kept in {}, which may be deleted",
        tail().file,
        tail().size(),
        bytes,
        aside(number));
  }

  private Path aside(int number) {
    return directory.resolve(tail().file.getFileName() + ".torn-" + number);
  }

  /** Returns the total size of the log's segment files, in bytes. */
  synchronized long bytes() {
    long bytes = 0;
    for (Segment segment : segments.values()) {
      bytes += segment.size();
    }
    return bytes;
  }

  synchronized long firstIndex() {
    return segments.firstKey();
  }

  /**
   * Returns the index of the last record; one less than {@link #firstIndex} if the log is empty.
   */
  synchronized long lastIndex() {
    return tail().nextIndex() - 1;
  }

  synchronized byte @Nullable [] read(long index) throws IOException {
    var floor = segments.floorEntry(index);
    if (floor == null || index > lastIndex()) {
      return null;
    }
    Segment segment = floor.getValue();
    if (reader == null || readerSegment != segment) {
      closeReader();
      reader = disk.read(segment.file);
      readerSegment = segment;
    }
    return segment.read(reader, index);
  }

  /** Appends records, none of them empty, with one fsync. */
  void append(List<LogRecord> records) throws IOException {
    if (tail().size() >= segmentBytes) {
      // Fsync the full segment, including its trailing marker record, before starting the next one:
      // recovery accepts a torn write only in the last file.
      prewriter.removeZeros(requireNonNull(appender), tail().size());
      appender.force();
      appendTo(new Segment(directory, tail().nextIndex()));
    }
    Disk.Appender out = requireNonNull(appender);
    int size = tail().write(records, writeBuffer, out);
    if (prewriter.isDue(size)) {
      prewriter.prewrite(out, size);
    }
    out.force();
    synchronized (this) {
      records.forEach(record -> tail().add(record.length()));
    }
    markSynced();
  }

  /**
   * Appends an empty marker record (a sync mark), from which recovery can tell that all earlier
   * bytes were fsynced. It is written before the preceding records are acknowledged.
   */
  private void markSynced() throws IOException {
    tail().writeSyncMark(writeBuffer, requireNonNull(appender));
    synchronized (this) {
      tail().add(0);
    }
  }

  /** Deletes the segments whose records all precede {@code index}, but never the last segment. */
  void dropBefore(long index) throws IOException {
    while (head() != tail() && head().nextIndex() <= index) {
      delete(head());
    }
  }

  synchronized void dropAfter(long index) throws IOException {
    close();
    while (head() != tail() && tail().firstIndex > index) {
      delete(tail());
    }
    tail().dropAfter(index);
    appendTo(tail());
  }

  /** Deletes all records of the log. The next record to be appended gets {@code nextIndex}. */
  synchronized void reset(long nextIndex) throws IOException {
    close();
    create(disk, directory);
    while (!segments.isEmpty()) {
      delete(tail());
    }
    appendTo(new Segment(directory, nextIndex));
    disk.delete(directory.resolve(EMPTY));
  }

  private synchronized Segment head() {
    return segments.firstEntry().getValue();
  }

  private synchronized Segment tail() {
    return segments.lastEntry().getValue();
  }

  /**
   * Opens a segment for appending. It also syncs any records that a killed process has left in the
   * page cache.
   */
  private void appendTo(Segment segment) throws IOException {
    close();
    appender = disk.append(segment.file);
    prewriter = new Prewriter();
    appender.truncate(segment.size());
    appender.force();
    disk.forceDirectory(directory);
    synchronized (this) {
      segments.put(segment.firstIndex, segment);
    }
    if (segment.size() > 0) {
      markSynced();
    }
  }

  private void delete(Segment segment) throws IOException {
    synchronized (this) {
      segments.remove(segment.firstIndex);
      closeReader();
    }
    disk.delete(segment.file);
    disk.forceDirectory(directory);
  }

  private void closeReader() throws IOException {
    if (reader != null) {
      reader.close();
      reader = null;
    }
  }

  @Override
  public synchronized void close() throws IOException {
    closeReader();
    try (Disk.Appender out = appender) {
      appender = null;
      if (out != null && !segments.isEmpty()) {
        prewriter.removeZeros(out, tail().size());
      }
    }
  }
}

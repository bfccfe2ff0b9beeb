package io.miniredis.server.value.cache;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Records in files of about 16 MiB, to which they are only appended. So a snapshot can read the
 * files without a lock, and a later record has a higher location.
 *
 * <p>A file is deleted when its last record is freed. To get rid of one that is mostly unused, the
 * owner {@linkplain #compact moves} its remaining records.
 */
public final class RecordFiles {
  /** The result of a failed {@link #append}. */
  public static final long FAILED = -1;

  /** No location reaches this number. */
  public static final long END = 1L << 62;

  static final int BUFFER_BYTES = 64 << 10;
  private static final int MAX_OPEN = 8;

  /** The unused bytes that are not worth a compaction, however few are in use. */
  private static final long TOLERATED_BYTES = 32 << 20;

  private final DiskCache cache;
  private final NavigableMap<Integer, RecordFile> files = new TreeMap<>();
  private final Deque<RecordFile> open = new ArrayDeque<>();
  private final ReadBuffer in = new ReadBuffer();
  private final ReadAhead ahead;
  private long lastRead;
  private @Nullable RecordFile last; // that takes records
  private @Nullable RecordFile compacted;
  private int lastNumber;
  private long count;
  private long liveBytes;
  private long fileBytes;
  private long sealedHeapBytes;
  private boolean erases;

  RecordFiles(DiskCache cache) {
    this.cache = cache;
    ahead = new ReadAhead(cache);
  }

  /** The number of records in use. */
  public long count() {
    return count;
  }

  /** The size of the records in use. */
  public long liveBytes() {
    return liveBytes;
  }

  long heapBytes() {
    return ReadBuffer.BYTES
        + ReadAhead.HEAP_BYTES
        + sealedHeapBytes
        + (last == null ? 0 : last.heapBytes());
  }

  /** A location that all future records reach. */
  public long nextLocation() {
    return RecordFile.startOf(lastNumber + 1);
  }

  /** Gives records the locations from this one on, as far as there are enough. Call it first. */
  public void continueAt(long location) {
    lastNumber = location < END / 2 ? RecordFile.numberOf(location) : 0;
  }

  // ---- writing

  /**
   * Adds a record, and returns its location or {@link #FAILED}.
   *
   * @param fields from the start of an array to the limit
   */
  public long append(ByteBuffer fields, byte[] body) {
    int head = RecordFile.HEADER_BYTES + fields.limit();
    int bytes = head + body.length;
    try {
      RecordFile file = writable();
      if (file.size - file.written + bytes > BUFFER_BYTES) {
        flush(file);
      }
      if (bytes > BUFFER_BYTES) {
        byte[] start = new byte[head];
        file.putHead(fields, body, start, 0);
        file.handle.write(file.size, start, head);
        file.handle.write((long) file.size + head, body, body.length);
        file.written += bytes;
      } else {
        file.putHead(fields, body, file.tail, file.size - file.written);
        System.arraycopy(body, 0, file.tail, file.size - file.written + head, body.length);
      }
      count(1, bytes);
      fileBytes += bytes;
      return file.added(bytes);
    } catch (IOException e) {
      cache.failedToWrite(e);
      return FAILED;
    }
  }

  private RecordFile writable() throws IOException {
    RecordFile file = last;
    if (file != null && !file.isFull() && !file.file.awaitsErasure()) {
      return file;
    }
    if (file != null) {
      flush(file);
    }
    if (nextLocation() >= END) {
      throw new IOException("the queue has used up its file numbers; restart the server");
    }
    RecordFile next = new RecordFile(lastNumber + 1, cache.newFile(".jobs"));
    next.tail = file == null ? new byte[BUFFER_BYTES] : file.seal();
    sealedHeapBytes += file == null ? 0 : file.heapBytes();
    files.put(++lastNumber, next);
    last = next;
    if (file != null) {
      file.handle.close();
      dropIfUnused(file);
    }
    return next;
  }

  private static void flush(RecordFile file) throws IOException {
    if (file.size > file.written) {
      file.handle.write(file.written, file.tail, file.size - file.written);
      file.written = file.size;
    }
  }

  private void count(long records, long bytes) {
    count += records;
    liveBytes += bytes;
    cache.records.addAndGet(records);
    cache.recordBytes.addAndGet(bytes);
  }

  /** Gives up a record. */
  public void free(CachedRecord record) {
    RecordFile file = fileOf(record.location());
    file.free(record);
    count(-1, -record.bytes());
    dropIfUnused(file);
  }

  private void dropIfUnused(RecordFile file) {
    if (file.liveBytes > 0 || (file == last && !file.file.awaitsErasure())) {
      return;
    }
    files.remove(file.number);
    open.remove(file);
    fileBytes -= file.size;
    sealedHeapBytes -= file == last ? 0 : file.heapBytes();
    last = file == last ? null : last;
    compacted = file == compacted ? null : compacted;
    file.giveUp();
  }

  // ---- reading

  public CachedRecord read(long location) {
    lastRead = location;
    return opened(fileOf(location)).read(location, in);
  }

  /** Whether a record lies elsewhere than shortly after the one that was last {@link #read}. */
  public boolean isFar(long location) {
    int distance = RecordFile.offsetOf(location) - RecordFile.offsetOf(lastRead);
    return RecordFile.numberOf(location) != RecordFile.numberOf(lastRead)
        || distance < 0
        || distance > ReadBuffer.BYTES;
  }

  /** Announces a {@link #read}, so that it need not wait for the disk. */
  public void readAhead(long location) {
    ahead.request(fileOf(location).file.path, RecordFile.offsetOf(location));
  }

  private RecordFile fileOf(long location) {
    return Objects.requireNonNull(files.get(RecordFile.numberOf(location)), "no such record");
  }

  private RecordFile opened(RecordFile file) {
    if (open.peekLast() != file) {
      if (!open.remove(file) && open.size() == MAX_OPEN) {
        open.removeFirst().handle.close();
      }
      open.addLast(file);
    }
    return file;
  }

  /**
   * Visits the records in the order of their locations, until the visitor returns false. It may
   * free and append records.
   *
   * @param from any number from 0 on
   * @return the location from which to continue; {@link #END} after the last record
   */
  public long scan(long from, Predicate<CachedRecord> visitor) {
    CachedRecord record = null;
    for (RecordFile file :
        files.tailMap(RecordFile.numberOf(from), true).values().stream().toList()) {
      int ordinal = file.number == RecordFile.numberOf(from) ? RecordFile.ordinalOf(from) : 0;
      while (file.liveBytes > 0 && (record = opened(file).next(ordinal, record, in)) != null) {
        if (!visitor.test(record)) {
          return RecordFile.successorOf(record.location());
        }
        ordinal = RecordFile.ordinalOf(record.location()) + 1;
      }
    }
    return END;
  }

  /** The records that are in use now, for a thread without the lock. */
  public RecordSnapshot snapshot() {
    return new RecordSnapshot(files.values().stream().map(RecordFile::frozenCopy).toList());
  }

  // ---- compaction

  /** Has {@link #compact} replace every file that has the bytes of a freed record. */
  public void erase() {
    for (RecordFile file : files.values().stream().toList()) {
      if (file.liveBytes < file.size) {
        file.file.awaitErasure();
        erases = true;
        dropIfUnused(file);
      }
    }
  }

  /**
   * Passes on records that keep a file from being deleted, if more than a third of all bytes is
   * unused, or some are erased.
   *
   * @param mover appends a copy of a record and frees it; false if that has failed
   * @return the bytes that were moved
   */
  public long compact(long maxBytes, Predicate<CachedRecord> mover) {
    CachedRecord record = null;
    long moved = 0;
    for (; moved < maxBytes; moved += record.bytes()) {
      compacted = compacted == null ? nextToCompact() : compacted;
      record = compacted == null ? null : opened(compacted).next(0, record, in);
      if (record == null || !mover.test(record)) {
        break;
      }
    }
    return moved;
  }

  private @Nullable RecordFile nextToCompact() {
    if (erases) {
      for (RecordFile file : files.values()) {
        if (file.file.awaitsErasure()) {
          return file;
        }
      }
      erases = false;
    }
    if (fileBytes - liveBytes <= Math.max(TOLERATED_BYTES, liveBytes / 2)) {
      return null;
    }
    return files.values().stream()
        .filter(file -> file != last)
        .min(Comparator.comparingDouble(file -> (double) file.liveBytes / file.size))
        .orElse(null);
  }

  void close() {
    files.values().forEach(RecordFile::giveUp);
    files.clear();
    last = null;
    count(-count, -liveBytes);
  }
}

package io.miniredis.cluster.storage;

import io.miniredis.server.persistence.disk.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * One file of the log, named after the index of its first record.
 *
 * <p>A record's header has four ints: the payload's length with its bits inverted; how much of the
 * file had been synced when the record was written; the CRC32C of the payload; and a CRC32C of
 * these three and of the record's offset. After the fsync of a batch comes a <i>sync mark</i>: an
 * empty record, which the next fsync covers.
 *
 * <p>An invalid record counts as a torn write only if a power failure can explain it: no later
 * record or mark shows that it had been synced, and it is either truncated or contains a run of
 * zeros, as an unwritten sector leaves. Anything else, such as a flipped bit, is corruption. A
 * header neither begins nor ends with zeros, so that a single flipped bit cannot look like such a
 * run.
 */
final class Segment {
  private static final List<LogRecord> SYNC_MARK = List.of(LogRecord.of(new byte[0]));

  private static final int MAX_READ = 256 << 10;
  private static final int HEADER_BYTES = 16;
  private static final int SYNCED_AT = 4;
  private static final int PAYLOAD_CRC_AT = 8;
  private static final int HEADER_CRC_AT = 12;
  private static final int NONZERO_END = 3;
  private static final int MIN_HOLE_BYTES = HEADER_BYTES;

  final Path file;
  final long firstIndex;
  private int[] offsets = new int[64]; // where each record starts, and where the last ends
  private int count;
  private int syncedAtLoad;

  Segment(Path directory, long firstIndex) {
    this.file = directory.resolve(String.format(Locale.ROOT, "%019d.log", firstIndex));
    this.firstIndex = firstIndex;
  }

  /** The segments among the files of a directory, oldest first. */
  static List<Segment> list(Disk disk, Path directory) throws IOException {
    return disk.list(directory).stream()
        .filter(name -> name.matches("0\\d{18}\\.log"))
        .sorted()
        .map(name -> new Segment(directory, Long.parseLong(name.replace(".log", ""))))
        .toList();
  }

  long nextIndex() {
    return firstIndex + count;
  }

  /**
   * Returns the length of this file's valid part, in bytes: its records, and the empty marker
   * records that follow each fsync.
   */
  int size() {
    return offsets[count];
  }

  /**
   * Reads all records, up to the end of the file or to a torn write.
   *
   * @return the remaining bytes, starting at the torn write; empty if there is none
   */
  ByteBuffer load(SeekableByteChannel in, Consumer<byte[]> payloads) throws IOException {
    ByteBuffer bytes = readFully(in, 0, Math.toIntExact(in.size()));
    while (isHeader(bytes, size())) {
      byte[] payload = payload(bytes, size());
      if (payload == null) {
        break;
      }
      if (payload.length > 0) {
        payloads.accept(payload);
      }
      syncedAtLoad = Math.max(syncedAtLoad, bytes.getInt(size() + SYNCED_AT));
      add(payload.length);
    }
    if (size() < bytes.limit() && (wasSynced(bytes, size()) || !isTorn(bytes, size()))) {
      throw damagedAt(size());
    }
    return bytes.position(size());
  }

  /** Returns how many bytes are known to be fsynced, by the records that {@link #load} has read. */
  int syncedAtLoad() {
    return syncedAtLoad;
  }

  private boolean wasSynced(ByteBuffer file, int record) {
    for (int at = record; at < file.limit(); at++) {
      if (isHeader(file, at) && file.getInt(at + SYNCED_AT) > record) {
        return true;
      }
    }
    return false;
  }

  /**
   * Whether an invalid record looks like a torn write: it is truncated, or overlaps zeros that an
   * unwritten sector would leave.
   */
  private boolean isTorn(ByteBuffer file, int record) {
    long end = (long) record + HEADER_BYTES + (isHeader(file, record) ? length(file, record) : 0);
    if (end > file.limit() || file.get(record) == 0) {
      return true;
    }
    int zeros = 0;
    for (int at = record; at < file.limit() && at - zeros < end; at++) {
      zeros = file.get(at) == 0 ? zeros + 1 : 0;
      if (zeros == MIN_HOLE_BYTES || (zeros > 0 && at == file.limit() - 1)) {
        return true;
      }
    }
    return false;
  }

  @SuppressWarnings("ByteBufferBackingArray") // readFully allocates it
  byte[] read(SeekableByteChannel in, long index) throws IOException {
    int i = (int) (index - firstIndex);
    ByteBuffer header = readFully(in, offsets[i], HEADER_BYTES);
    int start = offsets[i] + HEADER_BYTES;
    int length = length(header, 0);
    if (length >= 0 && length <= offsets[i + 1] - start) {
      ByteBuffer payload = readFully(in, start, length);
      if (crc(payload) == header.getInt(PAYLOAD_CRC_AT)) {
        return payload.array();
      }
    }
    throw damagedAt(offsets[i]);
  }

  /**
   * Appends a batch of records to the segment's file, staging them in {@code buffer}. The file must
   * be empty or end with a sync mark, the empty record that follows each fsync.
   *
   * @return the offset after the batch
   */
  int write(List<LogRecord> records, ByteBuffer buffer, Disk.Appender out) throws IOException {
    return write(records, Math.max(0, size() - HEADER_BYTES), buffer, out);
  }

  private int write(List<LogRecord> records, int syncedBytes, ByteBuffer buffer, Disk.Appender out)
      throws IOException {
    ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);
    int offset = size();
    buffer.clear();
    for (LogRecord record : records) {
      header.clear().putInt(~record.length()).putInt(syncedBytes).putInt(record.checksum());
      copy(header.putInt(headerCrc(header, 0, offset)).flip(), buffer, out);
      copy(record.head(), buffer, out);
      copy(record.body(), buffer, out);
      offset += HEADER_BYTES + record.length();
    }
    out.write(buffer.flip());
    return offset;
  }

  void writeSyncMark(ByteBuffer buffer, Disk.Appender out) throws IOException {
    write(SYNC_MARK, size(), buffer, out);
  }

  private static void copy(ByteBuffer bytes, ByteBuffer buffer, Disk.Appender out)
      throws IOException {
    int at = bytes.position();
    while (at < bytes.limit()) {
      if (!buffer.hasRemaining()) {
        out.write(buffer.flip());
        buffer.clear();
      }
      int length = Math.min(bytes.limit() - at, buffer.remaining());
      buffer.put(bytes.slice(at, length));
      at += length;
    }
  }

  /**
   * Adds a record that has been written or read to the in-memory table of file offsets. {@code
   * length} is that of its payload; 0 stands for the empty marker record that follows each fsync.
   */
  void add(int length) {
    if (length == 0) {
      offsets[count] += HEADER_BYTES;
      return;
    }
    if (count + 1 == offsets.length) {
      offsets = Arrays.copyOf(offsets, 2 * offsets.length);
    }
    offsets[count + 1] = size() + HEADER_BYTES + length;
    count++;
  }

  void dropAfter(long index) {
    count = Math.clamp(index + 1 - firstIndex, 0, count);
  }

  private boolean isHeader(ByteBuffer file, int at) {
    return file.limit() - at >= HEADER_BYTES
        && length(file, at) >= 0
        && file.getInt(at + HEADER_CRC_AT) == headerCrc(file, at, at);
  }

  private int headerCrc(ByteBuffer bytes, int at, int fileOffset) {
    int place = Long.hashCode(31 * firstIndex + fileOffset);
    return Integer.rotateLeft(crc(bytes.slice(at, HEADER_CRC_AT)) ^ place, 2) | NONZERO_END;
  }

  private static int length(ByteBuffer bytes, int record) {
    return ~bytes.getInt(record);
  }

  private static byte @Nullable [] payload(ByteBuffer bytes, int at) {
    int length = length(bytes, at);
    if (length < 0 || length > bytes.limit() - at - HEADER_BYTES) {
      return null;
    }
    byte[] payload = new byte[length];
    bytes.get(at + HEADER_BYTES, payload);
    return crc(ByteBuffer.wrap(payload)) == bytes.getInt(at + PAYLOAD_CRC_AT) ? payload : null;
  }

  private static int crc(ByteBuffer bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes);
    return (int) crc.getValue();
  }

  private ByteBuffer readFully(SeekableByteChannel in, int offset, int length) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(length);
    in.position(offset);
    while (bytes.position() < length) {
      // Reads in chunks, because the JDK copies each read through a direct buffer of the same size.
      if (in.read(bytes.limit(Math.min(length, bytes.position() + MAX_READ))) < 0) {
        throw damagedAt(offset);
      }
    }
    return bytes.flip();
  }

  IOException damagedAt(int offset) {
    return new IOException(
        "The Raft log is damaged or incomplete at byte "
            + offset
            + " of "
            + file
            + ". "
            + Checksums.RESYNCHRONIZE);
  }
}

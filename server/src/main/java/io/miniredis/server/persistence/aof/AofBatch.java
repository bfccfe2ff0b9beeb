package io.miniredis.server.persistence.aof;

import io.miniredis.server.persistence.disk.Disk;
import io.miniredis.server.persistence.rdb.Crc64;
import io.miniredis.server.value.table.Recycler;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Bytes on their way into an incremental file: changes, or a line between them.
 *
 * <p>Changes are collected behind room for an fsync mark and the header, and before room for the
 * checksum. So one system call writes all four, and a batch that is reused allocates nothing.
 */
final class AofBatch {
  private static final int FRONT = AofLines.FSYNC_MARK_LINES + AofLines.HEADER_LINE;

  /** The bytes of an array that changes cannot use. */
  static final int OVERHEAD = FRONT + AofLines.CHECKSUM_LINE;

  private ByteBuffer buffer;
  private int length; // of the changes in the buffer
  private boolean isSealed;
  private long position;

  // A large unit is not copied. It lies between the header in `buffer` and `checksum`.
  private @Nullable ByteBuffer unit;
  private @Nullable ByteBuffer checksum;
  private Recycler poolOfUnit = Recycler.NONE;
  private Disk.@Nullable Appender nextFile;

  /** Creates an empty batch that collects changes in an array. */
  AofBatch(byte[] array) {
    buffer = ByteBuffer.wrap(array);
  }

  /** Returns a batch of one unit, whose array does not change until {@link #retireUnit}. */
  static AofBatch ofUnit(byte[] bytes, int offset, int length, long position, Recycler pool) {
    AofBatch batch = new AofBatch(new byte[OVERHEAD]);
    batch.poolOfUnit = pool;
    batch.unit = ByteBuffer.wrap(bytes, offset, length);
    batch.position = position;
    return batch;
  }

  /** Returns an fsync mark that no changes follow. */
  static AofBatch ofFsyncMark(long syncedBytes) {
    return ofLines(AofLines.fsyncMark(syncedBytes));
  }

  /** Returns the last line of a file that another follows. */
  static AofBatch ofEnd(Disk.Appender nextFile) {
    AofBatch batch = ofLines(AofLines.END_MARK);
    batch.nextFile = nextFile;
    return batch;
  }

  private static AofBatch ofLines(String text) {
    AofBatch batch = new AofBatch(text.getBytes(StandardCharsets.US_ASCII));
    batch.isSealed = true;
    return batch;
  }

  // ---- collecting

  /** The number of bytes that were added. */
  int length() {
    return length;
  }

  byte[] array() {
    return buffer.array();
  }

  boolean hasRoomFor(int more) {
    return more <= array().length - OVERHEAD - length;
  }

  /** Continues in another array, which must have room for the changes. */
  void moveTo(byte[] array) {
    ByteBuffer next = ByteBuffer.wrap(array);
    System.arraycopy(array(), FRONT, array, FRONT, length);
    buffer = next;
  }

  /** Adds bytes, after which the log has a position. */
  void add(byte[] bytes, int offset, int count, long after) {
    System.arraycopy(bytes, offset, array(), FRONT + length, count);
    length += count;
    position = after;
  }

  /** Returns a copy that takes no more room than it needs. */
  AofBatch compactCopy() {
    AofBatch copy = new AofBatch(new byte[OVERHEAD + length]);
    copy.add(array(), FRONT, length, position);
    return copy;
  }

  /** Whether this batch has collected changes in its array, and so can do that again. */
  boolean isReusable() {
    return length > 0;
  }

  /** Gives up the array of a large unit that has been written. */
  void retireUnit() {
    if (unit != null) {
      poolOfUnit.retire(unit.array());
    }
  }

  void clear() {
    length = 0;
    isSealed = false;
  }

  // ---- writing

  /** The position of the log after these changes; 0 for a line. */
  long position() {
    return position;
  }

  /** The file that follows; null unless this ends a file. */
  Disk.@Nullable Appender nextFile() {
    return nextFile;
  }

  boolean isSealed() {
    return isSealed;
  }

  /**
   * Adds the header and the checksum.
   *
   * @param syncedBytes for an fsync mark before the header; 0 for none
   */
  void seal(long syncedBytes) {
    byte[] array = array();
    int header = AofLines.FSYNC_MARK_LINES;
    int end = FRONT + length;
    if (syncedBytes > 0) {
      AofLines.putFsyncMark(array, 0, syncedBytes);
    }
    AofLines.putHeader(array, header, unit == null ? length : unit.remaining());
    long sum = Crc64.of(array, header, end - header);
    if (unit != null) {
      sum = Crc64.update(sum, unit.array(), unit.position(), unit.remaining());
      checksum = ByteBuffer.wrap(array, end, AofLines.CHECKSUM_LINE);
    }
    AofLines.putChecksum(array, end, sum);
    buffer.limit(unit == null ? end + AofLines.CHECKSUM_LINE : end);
    buffer.position(syncedBytes > 0 ? 0 : header);
    isSealed = true;
  }

  /** The number of bytes that are not written yet, once it is sealed. */
  long remaining() {
    return (long) buffer.remaining() + remaining(unit) + remaining(checksum);
  }

  private static int remaining(@Nullable ByteBuffer bytes) {
    return bytes == null ? 0 : bytes.remaining();
  }

  /** Writes a sealed batch. After a failure, it continues at the byte where it stopped. */
  void writeTo(Disk.Appender file) throws IOException {
    write(buffer, file);
    write(unit, file);
    write(checksum, file);
  }

  private static void write(@Nullable ByteBuffer bytes, Disk.Appender file) throws IOException {
    if (bytes != null && bytes.hasRemaining()) {
      file.write(bytes);
    }
  }
}

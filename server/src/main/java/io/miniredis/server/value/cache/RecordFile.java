package io.miniredis.server.value.cache;

import static io.miniredis.server.value.bytes.ByteArrayViews.INT_LE;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.BitSet;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * One of the {@link RecordFiles}: which of its records are in use, and how to read them.
 *
 * <p>A record has the lengths of its fields and its body, a checksum of those and its location, a
 * checksum of its contents, and then the contents. Its <em>location</em> is the number of its file,
 * its ordinal there, and its offset.
 */
final class RecordFile {
  static final int HEADER_BYTES = 4 * Integer.BYTES;

  private static final int OFFSET_BITS = 24;
  private static final int ORDINAL_BITS = 16;
  private static final int RECORDS_PER_MARK = 128;
  private static final byte[] NO_TAIL = {};

  final int number;
  final CacheFile file;
  final CacheFile.Handle handle;
  private final BitSet live;
  private int[] marks; // the offset of every 128th record
  private int count;
  int size;
  int liveBytes;

  /** The bytes from {@link #written} on, which are not in the file yet. */
  byte[] tail = NO_TAIL;

  int written;

  RecordFile(int number, CacheFile file) {
    this(number, file, new BitSet(), new int[1]);
  }

  private RecordFile(int number, CacheFile file, BitSet live, int[] marks) {
    this.number = number;
    this.file = file;
    this.live = live;
    this.marks = marks;
    handle = file.new Handle();
  }

  /** The present state, for another thread. It must be {@linkplain #release released} too. */
  RecordFile frozenCopy() {
    file.retain();
    RecordFile copy = new RecordFile(number, file, (BitSet) live.clone(), marks);
    copy.size = size;
    copy.written = written;
    copy.tail = Arrays.copyOf(tail, size - written);
    return copy;
  }

  void release() {
    handle.close();
    file.release();
  }

  /** Releases the original, which is no copy. */
  void giveUp() {
    handle.close();
    file.giveUp();
  }

  /** Gives up the buffer, which must be empty. */
  byte[] seal() {
    byte[] buffer = tail;
    tail = NO_TAIL;
    return buffer;
  }

  long heapBytes() {
    return 400 + live.size() / Byte.SIZE + (long) marks.length * Integer.BYTES + tail.length;
  }

  // ---- locations

  static int numberOf(long location) {
    return (int) (location >>> (OFFSET_BITS + ORDINAL_BITS));
  }

  static int ordinalOf(long location) {
    return (int) (location >>> OFFSET_BITS) & ((1 << ORDINAL_BITS) - 1);
  }

  static int offsetOf(long location) {
    return (int) location & ((1 << OFFSET_BITS) - 1);
  }

  private long location(int ordinal, int offset) {
    return ((long) number << ORDINAL_BITS | ordinal) << OFFSET_BITS | offset;
  }

  static long startOf(int number) {
    return (long) number << (OFFSET_BITS + ORDINAL_BITS);
  }

  /** Follows a location, and precedes that of the next record. */
  static long successorOf(long location) {
    return ((location >>> OFFSET_BITS) + 1) << OFFSET_BITS;
  }

  // ---- writing

  boolean isFull() {
    return size >= 1 << OFFSET_BITS || count == 1 << ORDINAL_BITS;
  }

  /** Writes the header and the fields of the next record to an array. */
  void putHead(ByteBuffer fields, byte[] body, byte[] into, int at) {
    int length = fields.limit();
    INT_LE.set(into, at, length);
    INT_LE.set(into, at + 4, body.length);
    INT_LE.set(into, at + 8, checksum(location(count, size), length, body.length));
    INT_LE.set(into, at + 12, checksum(fields, body));
    fields.get(0, into, at + HEADER_BYTES, length);
  }

  /** Counts the next record, and returns its location. */
  long added(int bytes) {
    if (count % RECORDS_PER_MARK == 0) {
      int mark = count / RECORDS_PER_MARK;
      marks = mark < marks.length ? marks : Arrays.copyOf(marks, 2 * mark);
      marks[mark] = size;
    }
    long location = location(count, size);
    live.set(count++);
    size += bytes;
    liveBytes += bytes;
    return location;
  }

  void free(CachedRecord record) {
    live.clear(ordinalOf(record.location()));
    liveBytes -= record.bytes();
  }

  private static int checksum(long location, int fields, int body) {
    return Long.hashCode(
        ((location * 31 + fields) * 0x9e3779b97f4a7c15L + body) * 0x2545f4914f6cdd1dL);
  }

  private static int checksum(ByteBuffer fields, byte[] body) {
    CRC32C sum = new CRC32C();
    sum.update(fields.array(), fields.arrayOffset(), fields.limit());
    sum.update(body);
    return (int) sum.getValue();
  }

  // ---- reading

  /** Copies bytes from the file, or from the tail that it lacks. */
  void copy(int position, byte[] into, int length) {
    int inFile = Math.clamp(written - position, 0, length);
    if (inFile > 0) {
      handle.read(position, into, 0, inFile);
    }
    if (inFile < length) {
      System.arraycopy(tail, position + inFile - written, into, inFile, length - inFile);
    }
  }

  CachedRecord read(long location, ReadBuffer in) {
    ByteBuffer header = header(location, in);
    int at = offsetOf(location) + HEADER_BYTES;
    ByteBuffer fields = ByteBuffer.wrap(in.read(this, at, header.getInt(0)));
    byte[] body = in.read(this, at + fields.limit(), header.getInt(4));
    if (checksum(fields, body) != header.getInt(12)) {
      throw damagedAt(location);
    }
    return new CachedRecord(location, fields, body);
  }

  /** The size of the record with which an array begins, if its header is intact. */
  static long uncheckedSize(byte[] start) {
    return (long) HEADER_BYTES + (int) INT_LE.get(start, 0) + (int) INT_LE.get(start, 4);
  }

  private ByteBuffer header(long location, ReadBuffer in) {
    ByteBuffer header =
        ByteBuffer.wrap(in.read(this, offsetOf(location), HEADER_BYTES))
            .order(ByteOrder.LITTLE_ENDIAN);
    if (checksum(location, header.getInt(0), header.getInt(4)) != header.getInt(8)) {
      throw damagedAt(location);
    }
    return header;
  }

  private DamagedCacheException damagedAt(long location) {
    return file.damaged("the record at offset " + offsetOf(location) + " has a wrong checksum");
  }

  /**
   * Reads the first record in use from an ordinal on; null if there is none.
   *
   * @param previous an earlier record, from which the search may start; or null
   */
  @Nullable CachedRecord next(int from, @Nullable CachedRecord previous, ReadBuffer in) {
    int wanted = live.nextSetBit(from);
    if (wanted < 0) {
      return null;
    }
    int ordinal = wanted - wanted % RECORDS_PER_MARK;
    int offset = marks[wanted / RECORDS_PER_MARK];
    if (previous != null
        && numberOf(previous.location()) == number
        && ordinalOf(previous.location()) >= ordinal) {
      ordinal = ordinalOf(previous.location()) + 1;
      offset = offsetOf(previous.location()) + previous.bytes();
    }
    for (; ordinal < wanted; ordinal++) {
      ByteBuffer header = header(location(ordinal, offset), in);
      offset += HEADER_BYTES + header.getInt(0) + header.getInt(4);
    }
    return read(location(wanted, offset), in);
  }
}

package io.miniredis.server.value.stream;

import static io.miniredis.server.value.bytes.ByteArrayViews.LONG_LE;

import io.miniredis.server.value.bytes.Hashing;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.table.PackedRecord;
import io.miniredis.server.value.table.RecordTable;
import org.jspecify.annotations.Nullable;

/**
 * The recent messages of one producer, in order: a ring of records with the message's id as key,
 * the time as expiry and the entry's id as value.
 */
final class StreamProducer extends RecordTable.Holder {
  private static final int HEAP_BYTES = 40 + 16;
  private static final int FEW = 4;
  private static final int ID_BYTES = 16;

  private final RecordTable table = new RecordTable();
  private byte[][] ring = new byte[FEW][];
  private int first; // index in the ring
  private int count;
  private long recordBytes;

  StreamProducer(Slice name) {
    super(
        PackedRecord.create(PackedRecord.NO_EXPIRY, name.array(), name.offset(), name.length(), 0));
  }

  StreamProducer copy() {
    StreamProducer c = new StreamProducer(PackedRecord.key(record, new Slice()));
    for (int i = 0; i < count; i++) {
      c.add(get(i));
    }
    return c;
  }

  long heapBytes() {
    return HEAP_BYTES
        + PackedRecord.heapBytes(record)
        + table.heapBytes()
        + ((4L * ring.length + 7) & ~7L)
        + recordBytes;
  }

  boolean isEmpty() {
    return count == 0;
  }

  /** The number of messages that arrived after a time. */
  int size(long after) {
    int over = 0;
    while (over < count && PackedRecord.expiry(get(over)) <= after) {
      over++;
    }
    return count - over;
  }

  /** The entry of a message, if it arrived after a time. */
  @Nullable StreamId find(Slice message, long after) {
    byte[] r = (byte[]) table.find(message);
    if (r == null || PackedRecord.expiry(r) <= after) {
      return null;
    }
    int at = PackedRecord.valueOffset(r);
    return new StreamId((long) LONG_LE.get(r, at), (long) LONG_LE.get(r, at + 8));
  }

  /** Removes the messages that arrived up to a time, and the oldest ones beyond {@code max}. */
  void drop(long until, int max) {
    while (count > 0 && (count > max || PackedRecord.expiry(get(0)) <= until)) {
      dropFirst();
    }
  }

  /** Removes a message, if it exists, and all earlier ones. */
  void dropUpTo(Slice message) {
    while (table.find(message) != null) {
      dropFirst();
    }
  }

  @SuppressWarnings("NullAway") // slots outside the ring's messages are null
  private void dropFirst() {
    byte[] r = get(0);
    int at = PackedRecord.keyOffset(r);
    int length = PackedRecord.keyLength(r);
    table.removeAt(table.locate(r, at, length, Hashing.hash(r, at, length)));
    recordBytes -= PackedRecord.heapBytes(r);
    ring[first] = null;
    first = (first + 1) % ring.length;
    count--;
  }

  /**
   * Adds a new message. Its time is never before that of the previous one, even if the clock was
   * set back.
   */
  void add(Slice message, StreamId id, long now) {
    long time = count == 0 ? now : Math.max(now, PackedRecord.expiry(get(count - 1)));
    byte[] r =
        PackedRecord.create(time, message.array(), message.offset(), message.length(), ID_BYTES);
    int at = PackedRecord.valueOffset(r);
    LONG_LE.set(r, at, id.ms());
    LONG_LE.set(r, at + 8, id.seq());
    add(r);
  }

  /** Visits all messages, the oldest first. */
  void forEach(StreamProducers.Visitor visitor) {
    Slice name = PackedRecord.key(record, new Slice());
    Slice message = new Slice();
    for (int i = 0; i < count; i++) {
      byte[] r = get(i);
      int at = PackedRecord.valueOffset(r);
      StreamId id = new StreamId((long) LONG_LE.get(r, at), (long) LONG_LE.get(r, at + 8));
      visitor.message(name, PackedRecord.key(r, message), id, PackedRecord.expiry(r));
    }
  }

  private void add(byte[] r) {
    if (count == ring.length) {
      grow();
    }
    ring[(first + count) % ring.length] = r;
    count++;
    recordBytes += PackedRecord.heapBytes(r);
    int at = PackedRecord.keyOffset(r);
    table.insert(r, Hashing.hash(r, at, PackedRecord.keyLength(r)));
  }

  private void grow() {
    byte[][] larger = new byte[2 * count][];
    for (int i = 0; i < count; i++) {
      larger[i] = get(i);
    }
    ring = larger;
    first = 0;
  }

  private byte[] get(int index) {
    return ring[(first + index) % ring.length];
  }
}

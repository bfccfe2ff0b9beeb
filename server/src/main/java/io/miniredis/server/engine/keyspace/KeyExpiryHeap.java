package io.miniredis.server.engine.keyspace;

import static io.miniredis.server.value.bytes.ByteArrayViews.INT_LE;
import static io.miniredis.server.value.bytes.ByteArrayViews.LONG_LE;

import io.miniredis.server.value.table.Arena;
import java.util.Arrays;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.function.IntPredicate;

/**
 * The keys that have an expiry, the earliest first: an 8-ary heap of (time, address) in segments of
 * 1 MiB. Each record holds its position, so no operation has to search or rebuild it.
 *
 * <p>The time of an entry may be earlier than its key's expiry. So extending an expiry, the common
 * case (sessions), changes nothing here until the old time comes.
 */
final class KeyExpiryHeap {
  private static final int CHILDREN = 8;
  private static final int ENTRY_BYTES = Long.BYTES + Integer.BYTES;
  private static final int SEGMENT = Arena.REGION_BYTES / ENTRY_BYTES;
  private static final int MIN_CAPACITY = 8;
  private static final int MEAN_SAMPLES = 64;

  private final KeyRecords records;
  private byte[][] segments = {{}};
  private int capacity;
  private int size;

  KeyExpiryHeap(KeyRecords records) {
    this.records = records;
  }

  int size() {
    return size;
  }

  long heapBytes() {
    return 40 + (long) ENTRY_BYTES * capacity;
  }

  /** The earliest expiry, or a time before it; Long.MAX_VALUE if there is none. */
  long firstTime() {
    return size == 0 ? Long.MAX_VALUE : time(0);
  }

  /** The address of the key at a position: 0 is the first, the others are in no order. */
  int address(int position) {
    return (int) INT_LE.get(segments[position / SEGMENT], offset(position) + Long.BYTES);
  }

  /** Makes room for one more key, so that {@link #add} cannot fail. */
  void ensureRoom() {
    if (size == capacity) {
      resize(size < SEGMENT ? Math.clamp(size * 3L / 2, MIN_CAPACITY, SEGMENT) : size + SEGMENT);
    }
  }

  /** Adds a key, after {@link #ensureRoom}. */
  void add(int address) {
    sift(size++, records.expiry(address), address);
  }

  void remove(int address) {
    int position = records.heapPosition(address);
    if (position < --size) {
      sift(position, time(size), address(size));
    }
  }

  void shrinkIfSparse() {
    if (capacity > SEGMENT && capacity - size > SEGMENT * 3 / 2) {
      resize(capacity - SEGMENT);
    } else if (capacity > 8 * MIN_CAPACITY && size < capacity / 8) {
      resize(capacity / 2);
    }
  }

  /** Moves a key's heap entry from its old record to its new one. Both have an expiry. */
  void replace(int from, int to) {
    int position = records.heapPosition(from);
    if (records.expiry(to) < time(position)) {
      sift(position, records.expiry(to), to);
    } else {
      put(position, time(position), to);
    }
  }

  /** Restores the heap order after a key's expiry has changed. */
  void update(int address) {
    sift(records.heapPosition(address), records.expiry(address), address);
  }

  /** The address of the key that expires first of those that pass a test; negative for none. */
  int findFirst(IntPredicate test) {
    while (size > 0) {
      int position = test.test(address(0)) ? 0 : search(test);
      if (position < 0) {
        break;
      }
      int address = address(position);
      if (time(position) == records.expiry(address)) {
        return address;
      }
      update(address); // its expiry was extended
    }
    return KeyTable.ABSENT;
  }

  private int search(IntPredicate test) {
    PriorityQueue<Integer> next = new PriorityQueue<>(Comparator.comparingLong(this::time));
    for (next.add(0); !next.isEmpty(); ) {
      int position = next.remove();
      if (test.test(address(position))) {
        return position;
      }
      for (int child = firstChild(position); child < firstChild(position + 1); child++) {
        next.add(child);
      }
    }
    return -1;
  }

  /** The mean expiry of some of the keys; 0 if there is none. */
  double meanExpiry() {
    int samples = Math.min(size, MEAN_SAMPLES);
    double sum = 0;
    for (long i = 0; i < samples; i++) {
      sum += time((int) (i * size / samples));
    }
    return sum / Math.max(1, samples);
  }

  void clear() {
    size = 0;
    resize(0);
  }

  /**
   * Inserts an entry at the vacant heap position, sifting it up or down to restore the heap order.
   */
  private void sift(int vacant, long time, int address) {
    int position = vacant;
    while (position > 0 && time((position - 1) / CHILDREN) > time) {
      position = move((position - 1) / CHILDREN, position);
    }
    for (int child; (child = earliestChild(position, time)) > 0; ) {
      position = move(child, position);
    }
    put(position, time, address);
  }

  /**
   * Returns the heap position of the earliest child of {@code parent}, or 0 if no child's time is
   * less than {@code before}.
   */
  private int earliestChild(int parent, long before) {
    int earliest = 0;
    long least = before;
    for (int child = firstChild(parent), end = firstChild(parent + 1); child < end; child++) {
      long time = time(child);
      if (time < least) {
        least = time;
        earliest = child;
      }
    }
    return earliest;
  }

  private int firstChild(int parent) {
    return (int) Math.min(size, (long) parent * CHILDREN + 1);
  }

  /** Moves an entry, and returns the position that is vacant now. */
  private int move(int from, int to) {
    put(to, time(from), address(from));
    return from;
  }

  private void put(int position, long time, int address) {
    byte[] segment = segments[position / SEGMENT];
    LONG_LE.set(segment, offset(position), time);
    INT_LE.set(segment, offset(position) + Long.BYTES, address);
    records.setHeapPosition(address, position);
  }

  private long time(int position) {
    return (long) LONG_LE.get(segments[position / SEGMENT], offset(position));
  }

  private static int offset(int position) {
    return position % SEGMENT * ENTRY_BYTES;
  }

  /**
   * Sets the capacity to {@code entries}. Beyond the first segment, the heap may grow or shrink
   * only by one whole segment.
   */
  private void resize(int entries) {
    if (entries <= SEGMENT) {
      segments = new byte[][] {Arrays.copyOf(segments[0], entries * ENTRY_BYTES)};
    } else {
      segments = Arrays.copyOf(segments, entries / SEGMENT);
      if (entries > capacity) {
        segments[segments.length - 1] = new byte[SEGMENT * ENTRY_BYTES];
      }
    }
    capacity = entries;
  }
}

package io.miniredis.server.value.cache;

import static io.miniredis.server.value.bytes.ByteArrayViews.INT_LE;
import static io.miniredis.server.value.bytes.ByteArrayViews.LONG_LE;

import java.util.zip.CRC32C;

/**
 * A node of a {@link SortedIndex}, as it is in the file: a checksum, the number of entries, whether
 * it is a leaf, a link for the list of free pages, and the sorted entries. Each entry of an inner
 * node has a child, whose keys are not lower than its own. The first key is ignored there.
 */
final class IndexPage {
  static final int BYTES = 4096;

  private static final int SIZE = 4;
  private static final int IS_LEAF = 8;
  private static final int NEXT_FREE = 12;
  private static final int ENTRIES = 16;
  private static final int KEY_BYTES = 4 * Long.BYTES;

  final byte[] bytes = new byte[BYTES];
  int number;
  boolean isDirty;
  boolean isUsed; // since its last chance

  void reset(boolean isLeaf) {
    INT_LE.set(bytes, IS_LEAF, isLeaf ? 1 : 0);
    size(0);
  }

  boolean isLeaf() {
    return bytes[IS_LEAF] == 1;
  }

  int size() {
    return (int) INT_LE.get(bytes, SIZE);
  }

  private void size(int entries) {
    INT_LE.set(bytes, SIZE, entries);
    isDirty = true;
  }

  boolean isFull() {
    return at(size() + 1) > BYTES;
  }

  int nextFree() {
    return (int) INT_LE.get(bytes, NEXT_FREE);
  }

  void nextFree(int page) {
    INT_LE.set(bytes, NEXT_FREE, page);
    isDirty = true;
  }

  private int at(int entry) {
    return ENTRIES + entry * (isLeaf() ? KEY_BYTES : KEY_BYTES + Integer.BYTES);
  }

  private long part(int at, int index) {
    return (long) LONG_LE.get(bytes, at + index * Long.BYTES);
  }

  IndexKey key(int entry) {
    int at = at(entry);
    return new IndexKey(part(at, 0), part(at, 1), part(at, 2), part(at, 3));
  }

  int child(int entry) {
    return (int) INT_LE.get(bytes, at(entry) + KEY_BYTES);
  }

  /** Compares an entry with a key. */
  int compare(int entry, IndexKey key) {
    int at = at(entry);
    int order = Long.compare(part(at, 0), key.list());
    order = order != 0 ? order : Long.compare(part(at, 1), key.major());
    order = order != 0 ? order : Long.compare(part(at, 2), key.minor());
    return order != 0 ? order : Long.compare(part(at, 3), key.location());
  }

  /** The last entry that is not greater than a key. In a leaf, -1 if there is none. */
  int floor(IndexKey key) {
    int low = isLeaf() ? 0 : 1;
    int high = size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (compare(middle, key) <= 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low - 1;
  }

  /** Inserts an entry. A leaf ignores the child. */
  void insert(int entry, IndexKey key, int child) {
    int at = at(entry);
    System.arraycopy(bytes, at, bytes, at(entry + 1), at(size()) - at);
    LONG_LE.set(bytes, at, key.list());
    LONG_LE.set(bytes, at + Long.BYTES, key.major());
    LONG_LE.set(bytes, at + 2 * Long.BYTES, key.minor());
    LONG_LE.set(bytes, at + 3 * Long.BYTES, key.location());
    if (!isLeaf()) {
      INT_LE.set(bytes, at + KEY_BYTES, child);
    }
    size(size() + 1);
  }

  void remove(int entry) {
    System.arraycopy(bytes, at(entry + 1), bytes, at(entry), at(size()) - at(entry + 1));
    size(size() - 1);
  }

  /** Moves the entries from one on to an empty page. */
  void moveTail(int from, IndexPage other) {
    System.arraycopy(bytes, at(from), other.bytes, ENTRIES, at(size()) - at(from));
    other.size(size() - from);
    size(from);
  }

  void seal() {
    INT_LE.set(bytes, 0, checksum());
  }

  boolean isIntact() {
    return (int) INT_LE.get(bytes, 0) == checksum();
  }

  private int checksum() {
    CRC32C sum = new CRC32C();
    sum.update(bytes, SIZE, BYTES - SIZE);
    return (int) sum.getValue() + number;
  }
}

package io.miniredis.server.value.table;

import io.miniredis.server.value.bytes.ByteArrayViews;
import io.miniredis.server.value.bytes.Slice;
import java.util.Arrays;

/**
 * Elements in one array, each with its length (one byte up to 127, else -1 and four bytes) and its
 * bytes: the compact encoding of small collections. A position is the index of an element's length
 * byte; {@link #next} iterates from {@link #first} to {@link #end}. A change invalidates the
 * positions after it.
 */
public sealed class PackedArray permits ExpiringPackedArray {
  /**
   * The size at which a collection leaves this encoding, whatever the settings allow. Growing and
   * loading copy the whole array, for which a full heap has no room.
   */
  public static final int MAX_BYTES = 1 << 20;

  private static final int MAX_EXPECTED = 16 * 1024;

  private static final int OBJECT_BYTES = 32;

  private byte[] bytes;
  private int used;
  private int size;

  public PackedArray() {
    this(16);
  }

  public PackedArray(int capacity) {
    bytes = new byte[capacity];
  }

  PackedArray(PackedArray other) {
    bytes = Arrays.copyOf(other.bytes, other.used);
    used = other.used;
    size = other.size;
  }

  /** Copies the bytes of {@link #flatten}. */
  public PackedArray(Slice flat) {
    bytes = flat.toBytes();
    used = bytes.length;
    for (int p = 0; p < used; p = next(p)) {
      size++;
    }
  }

  /** Points {@code into} at the bytes of all elements. */
  public final Slice flatten(Slice into) {
    return into.wrap(bytes, 0, used);
  }

  public PackedArray copy() {
    return new PackedArray(this);
  }

  public int size() {
    return size;
  }

  /** The number of bytes in use. */
  public int used() {
    return used;
  }

  /** Whether the collection must change its encoding before it grows. */
  public boolean isFull() {
    return used >= MAX_BYTES;
  }

  public long heapBytes() {
    return OBJECT_BYTES + PackedRecord.heapBytes(bytes);
  }

  public byte[] array() {
    return bytes;
  }

  public int first() {
    return 0;
  }

  /** The position after the last element. */
  public int end() {
    return used;
  }

  public int next(int position) {
    int b = bytes[position];
    return b >= 0 ? position + 1 + b : position + 5 + readInt(position + 1);
  }

  /** The position of the element at an index. */
  public int positionOf(int index) {
    int p = 0;
    for (int i = 0; i < index; i++) {
      p = next(p);
    }
    return p;
  }

  public int dataOffset(int position) {
    return bytes[position] >= 0 ? position + 1 : position + 5;
  }

  public int dataLength(int position) {
    int b = bytes[position];
    return b >= 0 ? b : readInt(position + 1);
  }

  public Slice at(int position, Slice into) {
    return into.wrap(bytes, dataOffset(position), dataLength(position));
  }

  /**
   * The position of the first element that equals a key, or -1. Only every {@code step}-th element
   * is compared.
   */
  public int find(byte[] key, int offset, int length, int step) {
    for (int p = 0; p < used; ) {
      int at = dataOffset(p);
      int n = dataLength(p);
      if (n == length
          && (n == 0 || bytes[at + n - 1] == key[offset + n - 1]) // names often share a prefix
          && ByteArrayViews.rangesEqual(bytes, at, key, offset, length)) {
        return p;
      }
      p = at + n;
      for (int i = 1; i < step; i++) {
        p = next(p);
      }
    }
    return -1;
  }

  public void append(byte[] a, int offset, int length) {
    insert(used, a, offset, length);
  }

  /** Inserts an element before the one at {@code position}. */
  public void insert(int position, byte[] a, int offset, int length) {
    int need = sizeOf(length);
    openGap(position, need);
    write(position, a, offset, length);
    size++;
  }

  /** Replaces the element at {@code position}. {@code a} must not be this array. */
  public void replace(int position, byte[] a, int offset, int length) {
    int old = next(position) - position;
    int need = sizeOf(length);
    if (need > old) {
      openGap(position, need - old);
    } else if (need < old) {
      closeGap(position, old - need);
    }
    write(position, a, offset, length);
  }

  /** Removes {@code count} elements from {@code position} on. */
  public void remove(int position, int count) {
    int to = position;
    for (int i = 0; i < count; i++) {
      to = next(to);
    }
    closeGap(position, to - position);
    size -= count;
  }

  /**
   * Moves the elements from {@code position} to {@code end} before the one at {@code place}, which
   * is not among them unless it is the first. Returns their new position.
   */
  final int move(int position, int end, int place) {
    if (place == position || place == end) {
      return position;
    }
    byte[] moved = Arrays.copyOfRange(bytes, position, end);
    int to = place < position ? place : place - moved.length;
    if (place < position) {
      System.arraycopy(bytes, place, bytes, place + moved.length, position - place);
    } else {
      System.arraycopy(bytes, end, bytes, position, place - end);
    }
    System.arraycopy(moved, 0, bytes, to, moved.length);
    return to;
  }

  public void clear() {
    used = 0;
    size = 0;
  }

  /** Makes room for this many bytes in all. */
  public void ensureCapacity(int capacity) {
    if (capacity > bytes.length) {
      bytes = Arrays.copyOf(bytes, capacity);
    }
  }

  /** Makes room for the elements of a listpack of this size, unless they may need a table. */
  public void expectListpack(int listpackBytes) {
    if (listpackBytes <= MAX_EXPECTED) {
      ensureCapacity(listpackBytes);
    }
  }

  /** The bytes that an element of this length takes. */
  public static int sizeOf(int length) {
    return length <= 127 ? 1 + length : 5 + length;
  }

  private void write(int position, byte[] a, int offset, int length) {
    int at = position;
    if (length <= 127) {
      bytes[at++] = (byte) length;
    } else {
      bytes[at] = -1;
      bytes[at + 1] = (byte) (length >>> 24);
      bytes[at + 2] = (byte) (length >>> 16);
      bytes[at + 3] = (byte) (length >>> 8);
      bytes[at + 4] = (byte) length;
      at += 5;
    }
    System.arraycopy(a, offset, bytes, at, length);
  }

  private int readInt(int at) {
    return (bytes[at] & 0xff) << 24
        | (bytes[at + 1] & 0xff) << 16
        | (bytes[at + 2] & 0xff) << 8
        | (bytes[at + 3] & 0xff);
  }

  private void openGap(int position, int length) {
    int needed = Math.addExact(used, length);
    if (needed > bytes.length) {
      bytes = Arrays.copyOf(bytes, Math.max(needed, Math.min(used + (used >> 1), used + 4096)));
    }
    System.arraycopy(bytes, position, bytes, position + length, used - position);
    used = needed;
  }

  private void closeGap(int position, int length) {
    System.arraycopy(bytes, position + length, bytes, position, used - position - length);
    used -= length;
    if (bytes.length > 64 && used < bytes.length / 4) {
      bytes = Arrays.copyOf(bytes, Math.max(16, used * 2));
    }
  }
}

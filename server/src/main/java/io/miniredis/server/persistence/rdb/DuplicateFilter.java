package io.miniredis.server.persistence.rdb;

import static io.miniredis.server.value.bytes.ByteArrayViews.LONG_LE;

import io.miniredis.server.value.bytes.Slice;
import java.util.Arrays;

/**
 * A hash filter that proves most elements of a small collection distinct without comparing them.
 * Other elements need a lookup: false positives are possible.
 */
final class DuplicateFilter {
  private static final long FACTOR = 0x9E3779B97F4A7C15L;
  private static final int MIN_CAPACITY = 8;

  private long[] hashes = new long[MIN_CAPACITY]; // 0 is an empty slot
  private int size;

  void clear() {
    if (size > 0) {
      Arrays.fill(hashes, 0);
      size = 0;
    }
  }

  /** Adds an element. Returns true if it certainly differs from all earlier ones. */
  boolean isNew(Slice element) {
    if (2 * size >= hashes.length) {
      grow();
    }
    long hash = hash(element.array(), element.offset(), element.length());
    int i = place(hash);
    if (hashes[i] == hash) {
      return false;
    }
    hashes[i] = hash;
    size++;
    return true;
  }

  private int place(long hash) {
    int mask = hashes.length - 1;
    int i = (int) (hash >>> 32) & mask;
    while (hashes[i] != 0 && hashes[i] != hash) {
      i = (i + 1) & mask;
    }
    return i;
  }

  private void grow() {
    long[] old = hashes;
    hashes = new long[2 * old.length];
    for (long hash : old) {
      if (hash != 0) {
        hashes[place(hash)] = hash;
      }
    }
  }

  private static long hash(byte[] a, int offset, int length) {
    long h = length + 1;
    int end = offset + length;
    int i = offset;
    for (; i <= end - Long.BYTES; i += Long.BYTES) {
      h = ((h ^ (long) LONG_LE.get(a, i)) * FACTOR);
      h ^= h >>> 29;
    }
    for (; i < end; i++) {
      h = (h ^ a[i]) * FACTOR;
    }
    h = (h ^ h >>> 32) * FACTOR;
    return h == 0 ? 1 : h;
  }
}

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
  private static final int MIN_CAPACITY = 64;

  private int[] hashes = new int[MIN_CAPACITY]; // 0 is an empty slot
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
    int hash = hash(element.array(), element.offset(), element.length());
    int i = place(hash);
    if (hashes[i] == hash) {
      return false;
    }
    hashes[i] = hash;
    size++;
    return true;
  }

  private int place(int hash) {
    int mask = hashes.length - 1;
    int i = (hash >>> 1) & mask;
    while (hashes[i] != 0 && hashes[i] != hash) {
      i = (i + 1) & mask;
    }
    return i;
  }

  private void grow() {
    int[] old = hashes;
    hashes = new int[4 * old.length];
    for (int hash : old) {
      if (hash != 0) {
        hashes[place(hash)] = hash;
      }
    }
  }

  private static int hash(byte[] a, int offset, int length) {
    long h = length + 1;
    int end = offset + length;
    int i = offset;
    for (; i <= end - Long.BYTES; i += Long.BYTES) {
      h = ((h ^ (long) LONG_LE.get(a, i)) * FACTOR);
      h ^= h >>> 29;
    }
    if (length >= Long.BYTES) {
      h = (h ^ (long) LONG_LE.get(a, end - Long.BYTES)) * FACTOR;
    } else {
      for (; i < end; i++) {
        h = h << Byte.SIZE | (a[i] & 0xff);
      }
    }
    h = (h ^ h >>> 32) * FACTOR;
    return (int) (h >>> 32) | 1;
  }
}

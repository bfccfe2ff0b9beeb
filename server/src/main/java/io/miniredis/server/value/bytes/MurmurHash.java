package io.miniredis.server.value.bytes;

import static io.miniredis.server.value.bytes.ByteArrayViews.LONG_LE;

/**
 * Austin Appleby's MurmurHash2, 64-bit version for 64-bit machines ("MurmurHash64A"),
 * little-endian. All Redis-compatible servers use it in HyperLogLogs, so that these can be merged.
 */
public final class MurmurHash {
  private static final long MULTIPLIER = 0xc6a4a7935bd1e995L;
  private static final int MULTIPLIER_32 = 0x5bd1e995;
  private static final int SHIFT = 47;

  private MurmurHash() {}

  public static long hash(Slice bytes, long seed) {
    byte[] a = bytes.array();
    int at = bytes.offset();
    int length = bytes.length();
    int end = at + length;
    long h = seed ^ length * MULTIPLIER;
    for (; at + 8 <= end; at += 8) {
      long k = (long) LONG_LE.get(a, at) * MULTIPLIER;
      k = (k ^ k >>> SHIFT) * MULTIPLIER;
      h = (h ^ k) * MULTIPLIER;
    }
    if (at < end) {
      for (int i = end - 1; i >= at; i--) {
        h ^= (a[i] & 0xffL) << 8 * (i - at);
      }
      h *= MULTIPLIER;
    }
    h = (h ^ h >>> SHIFT) * MULTIPLIER;
    return h ^ h >>> SHIFT;
  }

  /** The 32-bit version, as an unsigned number. */
  public static long hash32(Slice bytes, int seed) {
    byte[] a = bytes.array();
    int at = bytes.offset();
    int end = at + bytes.length();
    int h = seed ^ bytes.length();
    for (; at + 4 <= end; at += 4) {
      int k = (int) ByteArrayViews.INT_LE.get(a, at) * MULTIPLIER_32;
      h = h * MULTIPLIER_32 ^ (k ^ k >>> 24) * MULTIPLIER_32;
    }
    if (at < end) {
      for (int i = at; i < end; i++) {
        h ^= (a[i] & 0xff) << 8 * (i - at);
      }
      h *= MULTIPLIER_32;
    }
    h = (h ^ h >>> 13) * MULTIPLIER_32;
    return Integer.toUnsignedLong(h ^ h >>> 15);
  }
}

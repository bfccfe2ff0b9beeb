package io.miniredis.server.value.bytes;

/**
 * Variable-length integers: 7 bits per byte, the lowest first; the high bit is set in all bytes but
 * the last.
 */
public final class Varint {
  private Varint() {}

  /** The encoded length of an unsigned number: 1 to 10 bytes. */
  public static int size(long n) {
    return (n & ~0x7FL) == 0 ? 1 : (70 - Long.numberOfLeadingZeros(n | 1)) / 7;
  }

  /** Writes a number. Returns the index behind it. */
  public static int write(long n, byte[] a, int at) {
    long rest = n;
    int p = at;
    while ((rest & ~0x7FL) != 0) {
      a[p++] = (byte) (rest | 0x80);
      rest >>>= 7;
    }
    a[p++] = (byte) rest;
    return p;
  }

  public static long read(byte[] a, int at) {
    if (a[at] >= 0) {
      return a[at];
    }
    long n = 0;
    int p = at;
    int shift = 0;
    while (a[p] < 0) {
      n |= (a[p++] & 0x7FL) << shift;
      shift += 7;
    }
    return n | (long) a[p] << shift;
  }

  public static int readInt(byte[] a, int at) {
    int b = a[at];
    return b >= 0 ? b : (int) read(a, at);
  }
}

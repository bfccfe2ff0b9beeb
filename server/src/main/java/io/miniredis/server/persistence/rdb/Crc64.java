package io.miniredis.server.persistence.rdb;

import static io.miniredis.server.value.bytes.ByteArrayViews.LONG_LE;

/**
 * The checksum of RDB files and DUMP payloads: CRC-64 with the polynomial of David T. Jones
 * (0xad93d23594c935a9), reflected, with initial value 0 and no final XOR. Processes 16 bytes per
 * step, each with its own table ("slicing", Kounavis and Berry 2005).
 */
public final class Crc64 {
  private static final long REFLECTED_POLYNOMIAL = 0x95ac9329ac4bc9b5L;
  private static final int BYTE_VALUES = 256;
  private static final int STEP = 2 * Long.BYTES;

  /** Row n, entry b: the checksum of the byte b followed by n zero bytes. */
  private static final long[] TABLE = table();

  private Crc64() {}

  /** Continues a checksum with these bytes; {@code before} is 0 at the beginning. */
  public static long update(long before, byte[] a, int offset, int length) {
    long crc = before;
    int at = offset;
    int end = offset + length;
    for (; end - at >= STEP; at += STEP) {
      long second = slice((long) LONG_LE.get(a, at + Long.BYTES), 0);
      crc = slice(crc ^ (long) LONG_LE.get(a, at), Long.BYTES * BYTE_VALUES) ^ second;
    }

    if (end - at >= Long.BYTES) {
      crc = slice(crc ^ (long) LONG_LE.get(a, at), 0);
      at += Long.BYTES;
    }
    for (; at < end; at++) {
      crc = TABLE[(int) (crc ^ a[at]) & 0xff] ^ crc >>> 8;
    }
    return crc;
  }

  /** The checksum of eight bytes, by the eight rows of the table from an index on. */
  private static long slice(long x, int rows) {
    return halfSlice((int) x, rows + Integer.BYTES * BYTE_VALUES)
        ^ halfSlice((int) (x >>> Integer.SIZE), rows);
  }

  /** Four bytes only, so that the JIT inlines it within the launcher's {@code FreqInlineSize}. */
  private static long halfSlice(int x, int rows) {
    return TABLE[rows + 3 * BYTE_VALUES + (x & 0xff)]
        ^ TABLE[rows + 2 * BYTE_VALUES + (x >>> 8 & 0xff)]
        ^ TABLE[rows + BYTE_VALUES + (x >>> 16 & 0xff)]
        ^ TABLE[rows + (x >>> 24)];
  }

  /** Returns the checksum of these bytes. */
  public static long of(byte[] a, int offset, int length) {
    return update(0, a, offset, length);
  }

  /**
   * Finds the one changed byte that explains a wrong checksum, by running the checksum backwards.
   *
   * @param difference the XOR of the expected and the actual checksum; not 0
   * @param length the number of bytes that the checksum covers
   * @return the index of the byte, or -1 if several have changed
   */
  public static long changedByte(long difference, long length) {
    long crc = difference;
    for (long index = length - 1; index >= 0; index--) {
      for (int bit = 0; bit < Byte.SIZE; bit++) {
        crc = crc < 0 ? (crc ^ REFLECTED_POLYNOMIAL) << 1 | 1 : crc << 1;
      }
      if (crc >>> Byte.SIZE == 0) {
        return index;
      }
    }
    return -1;
  }

  private static long[] table() {
    long[] table = new long[STEP * BYTE_VALUES];
    for (int b = 0; b < BYTE_VALUES; b++) {
      long crc = b;
      for (int bit = 0; bit < Byte.SIZE; bit++) {
        crc = (crc & 1) == 0 ? crc >>> 1 : crc >>> 1 ^ REFLECTED_POLYNOMIAL;
      }
      table[b] = crc;
    }
    for (int i = BYTE_VALUES; i < table.length; i++) {
      long shorter = table[i - BYTE_VALUES];
      table[i] = table[(int) shorter & 0xff] ^ shorter >>> 8;
    }
    return table;
  }
}

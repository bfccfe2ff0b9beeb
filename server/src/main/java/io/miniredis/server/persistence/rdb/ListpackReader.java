package io.miniredis.server.persistence.rdb;

import io.miniredis.server.value.bytes.Slice;

/**
 * Reads a listpack, Redis's packed array since 5.0.
 *
 * <pre>
 * listpack = total bytes (4), number of elements (2; 65535: unknown), elements, 0xff
 * element  = kind, data, length of both with seven bits per byte, to be read backwards
 * kind     = 0nnnnnnn number | 10llllll string | 110nnnnn nnnnnnnn number | 1110llll llllllll string
 * | 0xf0 string, length in four bytes | 0xf1 to 0xf4 number of 2, 3, 4, 8 bytes
 * </pre>
 */
final class ListpackReader extends PackedArrayReader {
  private static final int HEADER = 6;
  private static final int COUNT_UNKNOWN = 65_535;
  private static final int SIGN_OF_13_BITS = 19;

  private final int count;

  ListpackReader(Slice packed, long offset) throws RdbException {
    super(packed, offset);
    require(at, HEADER + 1);
    if (intAt(at) != packed.length()) {
      throw corrupt("has a wrong total length");
    }
    count = shortAt(at + Integer.BYTES) & 0xffff;
    at += HEADER;
  }

  @Override
  String name() {
    return "listpack";
  }

  @Override
  boolean next(Slice into) throws RdbException {
    int start = at;
    int kind = byteAt(at);
    if ((kind & 0xc0) == 0x80) {
      string(1, kind & 0x3f, into);
    } else if (isNumber(kind)) {
      into.number(number(kind));
    } else if (!longString(kind, into)) {
      return false;
    }
    endElement(at - start);
    return true;
  }

  private static boolean isNumber(int kind) {
    return kind < 0x80 || (kind & 0xe0) == 0xc0 || (kind >= 0xf1 && kind <= 0xf4);
  }

  /** Whether the next element is encoded as a number. */
  boolean isAtNumber() throws RdbException {
    return isNumber(byteAt(at));
  }

  /** Whether an element follows. At the end, validates the header. */
  boolean hasNext() throws RdbException {
    if (byteAt(at) != END) {
      return true;
    }
    checkEnd(count != COUNT_UNKNOWN, count);
    return false;
  }

  /** Reads the next element, which must exist and be an integer. */
  long needLong(Slice scratch) throws RdbException {
    int start = at;
    if (start + 1 < end
        && bytes[start] >= 0
        && bytes[start + 1] == 1) { // the usual case in streams
      at = start + 2;
      seen++;
      return bytes[start];
    }
    return needWideLong(scratch);
  }

  private long needWideLong(Slice scratch) throws RdbException {
    int start = at;
    int kind = byteAt(at);
    if (!isNumber(kind)) {
      if (!need(scratch).isLong()) {
        throw corrupt("has text instead of a number");
      }
      return scratch.asLong();
    }
    long n = number(kind);
    endElement(at - start);
    return n;
  }

  /** Reads the kind and data of a number. */
  private long number(int kind) throws RdbException {
    if (kind < 0x80) {
      at++;
      return kind;
    }
    long n =
        switch (kind) {
          case 0xf1 -> shortAt(at + 1);
          case 0xf2 -> int24At(at + 1);
          case 0xf3 -> intAt(at + 1);
          case 0xf4 -> longAt(at + 1);
          default -> ((kind & 0x1f) << 8 | byteAt(at + 1)) << SIGN_OF_13_BITS >> SIGN_OF_13_BITS;
        };
    at += kind < 0xf1 ? 2 : kind == 0xf4 ? 1 + Long.BYTES : kind - 0xf1 + 3;
    return n;
  }

  /** Reads a string whose length takes further bytes. Returns false at the end. */
  private boolean longString(int kind, Slice into) throws RdbException {
    if (kind < 0xf0) {
      string(2, (kind & 0xf) << 8 | byteAt(at + 1), into);
    } else if (kind == 0xf0) {
      string(1 + Integer.BYTES, intAt(at + 1), into);
    } else if (hasNext()) {
      throw corrupt("has an element of an unknown kind");
    }
    return kind != END;
  }

  private void endElement(int entry) throws RdbException {
    if (entry < 0x80 && at < end && bytes[at] == entry) {
      at++;
    } else {
      skipLengthOf(entry);
    }
    seen++;
  }

  private void skipLengthOf(int entry) throws RdbException {
    int n = lengthBytes(entry);
    require(at, n);
    int rest = entry;
    for (int i = n - 1; i >= 0; i--) {
      int expected = rest & 0x7f | (i == 0 ? 0 : 0x80);
      if ((bytes[at + i] & 0xff) != expected) {
        throw corrupt("has an element with a wrong backward length");
      }
      rest >>>= 7;
    }
    at += n;
  }

  private static int lengthBytes(int entry) {
    return entry <= 127
        ? 1
        : entry < 16_383 ? 2 : entry < 2_097_151 ? 3 : entry < 268_435_455 ? 4 : 5;
  }
}

package io.miniredis.server.value.bytes;

import static io.miniredis.server.value.bytes.ByteArrayViews.INT_LE;
import static io.miniredis.server.value.bytes.ByteArrayViews.LONG_LE;
import static io.miniredis.server.value.bytes.ByteArrayViews.SHORT_LE;

import io.miniredis.protocol.Numbers;

/**
 * Reads and writes the elements of a listpack, Redis's packed array. Lists and streams store them
 * as RDB files do, so saving and loading copy whole nodes. The bytes that are read must be valid.
 *
 * <pre>
 * listpack = total bytes (4), number of elements (2; 65535: unknown), elements, 0xff
 * element  = body, length of the body with seven bits per byte, to be read backwards
 * body     = 0nnnnnnn number | 10llllll text | 110nnnnn nnnnnnnn number | 1110llll llllllll text
 *          | 0xf0, length in four bytes, text | 0xf1 to 0xf4, number of 2, 3, 4, 8 bytes
 * </pre>
 */
public final class Listpack {
  /** The bytes before the first element. */
  public static final int HEADER = 6;

  /** The size of an empty listpack: header and terminator. */
  public static final int EMPTY = HEADER + 1;

  /** The first byte of a text with a length of four bytes. */
  public static final int LONG_TEXT = 0xf0;

  /** The greatest first byte of an element. */
  public static final int NUMBER_64 = 0xf4;

  private static final int SHORT_TEXT = 0x80;
  private static final int NUMBER_13 = 0xc0;
  private static final int MEDIUM_TEXT = 0xe0;
  private static final int NUMBER_16 = 0xf1;
  private static final int NUMBER_24 = 0xf2;
  private static final int NUMBER_32 = 0xf3;

  private Listpack() {}

  // ---- writing

  /** The size of an element. A text that is an integer is stored as a number. */
  public static int sizeOf(Slice text) {
    if (text.isLong()) {
      return sizeOf(text.asLong());
    }
    int body = headOf(text.length()) + text.length();
    return body + backLengthOf(body);
  }

  public static int sizeOf(long number) {
    if (number >= 0 && number < SHORT_TEXT) {
      return 2;
    }
    int bits = Long.SIZE + 1 - Long.numberOfLeadingZeros(number < 0 ? ~number : number);
    return bits <= 13 ? 3 : bits <= 16 ? 4 : bits <= 24 ? 5 : bits <= 32 ? 6 : 10;
  }

  private static int headOf(int textLength) {
    return textLength < 1 << 6 ? 1 : textLength < 1 << 12 ? 2 : 1 + Integer.BYTES;
  }

  /** The size of the length after a body. The odd bounds are Redis's. */
  public static int backLengthOf(int body) {
    return body <= 127 ? 1 : body < 16_383 ? 2 : body < 2_097_151 ? 3 : body < 268_435_455 ? 4 : 5;
  }

  /** Writes an element, which may overlap its new place. Returns the index after it. */
  public static int write(Slice text, byte[] a, int at) {
    if (text.isLong()) {
      return write(text.asLong(), a, at);
    }
    int length = text.length();
    int head = headOf(length);
    text.copyTo(a, at + head);
    writeHead(length, a, at);
    return writeBackLength(head + length, a, at + head + length);
  }

  /**
   * Writes an element without a copy of its text.
   *
   * @param scratch has room for a number
   */
  public static void write(Slice text, byte[] scratch, ByteSink sink) {
    if (text.isLong()) {
      sink.write(scratch, 0, write(text.asLong(), scratch, 0));
      return;
    }
    int head = headOf(text.length());
    writeHead(text.length(), scratch, 0);
    sink.write(scratch, 0, head);
    sink.write(text);
    sink.write(scratch, 0, writeBackLength(head + text.length(), scratch, 0));
  }

  /** Writes an element. Returns the index after it. */
  public static int write(long number, byte[] a, int at) {
    int body = sizeOf(number) - 1;
    if (body == 1) {
      a[at] = (byte) number;
    } else if (body == 2) {
      a[at] = (byte) (NUMBER_13 | number >> 8 & 0x1f);
      a[at + 1] = (byte) number;
    } else {
      a[at] = (byte) Math.min(NUMBER_16 + body - 3, NUMBER_64);
      for (int i = 1; i < body; i++) {
        a[at + i] = (byte) (number >> Byte.SIZE * (i - 1));
      }
    }
    a[at + body] = (byte) body;
    return at + body + 1;
  }

  private static void writeHead(int length, byte[] a, int at) {
    int head = headOf(length);
    if (head == 1) {
      a[at] = (byte) (SHORT_TEXT | length);
    } else if (head == 2) {
      a[at] = (byte) (MEDIUM_TEXT | length >> 8);
      a[at + 1] = (byte) length;
    } else {
      a[at] = (byte) LONG_TEXT;
      INT_LE.set(a, at + 1, length);
    }
  }

  private static int writeBackLength(int body, byte[] a, int at) {
    int end = at + backLengthOf(body);
    int rest = body;
    for (int i = end - 1; i > at; i--, rest >>>= 7) {
      a[i] = (byte) (rest | 0x80);
    }
    a[at] = (byte) rest;
    return end;
  }

  // ---- reading

  /** The size of an element without the length after it. */
  public static int bodySize(byte[] a, int at) {
    int kind = a[at] & 0xff;
    if (kind < NUMBER_13) {
      return kind < SHORT_TEXT ? 1 : 1 + kind - SHORT_TEXT;
    }
    if (kind > LONG_TEXT) {
      return kind == NUMBER_64 ? 1 + Long.BYTES : 3 + kind - NUMBER_16;
    }
    if (kind < LONG_TEXT) {
      return kind < MEDIUM_TEXT ? 2 : 2 + (kind - MEDIUM_TEXT << 8 | a[at + 1] & 0xff);
    }
    return 1 + Integer.BYTES + (int) INT_LE.get(a, at + 1);
  }

  /** The index after an element. */
  public static int next(byte[] a, int at) {
    int length = (a[at] & 0xff) ^ SHORT_TEXT; // below 64 for a short text only
    if (length < 1 << 6) {
      return at + length + 2;
    }
    int body = bodySize(a, at);
    return at + body + backLengthOf(body);
  }

  /** The index of the element that ends before {@code end}. */
  public static int previous(byte[] a, int end) {
    int at = end - 1;
    int body = a[at] & 0x7f;
    for (int shift = 7; a[at] < 0; shift += 7) {
      body |= (a[--at] & 0x7f) << shift;
    }
    return at - body;
  }

  public static boolean isNumber(byte[] a, int at) {
    int kind = a[at] & 0xff;
    return kind < SHORT_TEXT || kind > LONG_TEXT || (kind >= NUMBER_13 && kind < MEDIUM_TEXT);
  }

  /** The value of an element that {@linkplain #isNumber is a number}. */
  public static long number(byte[] a, int at) {
    return a[at] >= 0 ? a[at] : wideNumber(a, at);
  }

  private static long wideNumber(byte[] a, int at) {
    return switch (a[at] & 0xff) {
      case NUMBER_16 -> (short) SHORT_LE.get(a, at + 1);
      case NUMBER_24 -> (int) INT_LE.get(a, at) >> Byte.SIZE;
      case NUMBER_32 -> (int) INT_LE.get(a, at + 1);
      case NUMBER_64 -> (long) LONG_LE.get(a, at + 1);
      default -> (a[at] << 8 | a[at + 1] & 0xff) << Integer.SIZE - 13 >> Integer.SIZE - 13;
    };
  }

  /**
   * Points {@code into} at the text of an element; at its own digits for a number. Returns the
   * index after the element.
   */
  public static int read(byte[] a, int at, Slice into) {
    int length = (a[at] & 0xff) ^ SHORT_TEXT; // below 64 for a short text only
    if (length >= 1 << 6) {
      return readOther(a, at, into);
    }
    into.wrap(a, at + 1, length);
    return at + length + 2;
  }

  private static int readOther(byte[] a, int at, Slice into) {
    int body = bodySize(a, at);
    if (isNumber(a, at)) {
      into.number(number(a, at));
    } else {
      into.wrap(a, at + headAt(a, at), body - headAt(a, at));
    }
    return at + body + backLengthOf(body);
  }

  private static int headAt(byte[] a, int at) {
    int kind = a[at] & 0xff;
    return kind < MEDIUM_TEXT ? 1 : kind < LONG_TEXT ? 2 : 1 + Integer.BYTES;
  }

  public static boolean contentEquals(byte[] a, int at, Slice text) {
    if (isNumber(a, at)) {
      long number = number(a, at);
      return Numbers.parseLong(text.array(), text.offset(), text.length(), ~number) == number;
    }
    int head = headAt(a, at);
    return text.contentEquals(a, at + head, bodySize(a, at) - head);
  }

  /** A text to search for. It is parsed once, and not for each element that is a number. */
  public static final class Matcher {
    private final Slice text;
    private final boolean isLong;
    private final long number;

    /** The text must not change while the matcher is in use. */
    public Matcher(Slice text) {
      this.text = text;
      isLong = text.isLong();
      number = text.asLong();
    }

    /** As {@link #contentEquals}. */
    public boolean matches(byte[] a, int at) {
      return isNumber(a, at) ? isLong && number(a, at) == number : contentEquals(a, at, text);
    }
  }
}

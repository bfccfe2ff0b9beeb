package io.miniredis.server.value.bytes;

import io.miniredis.protocol.Numbers;
import io.miniredis.protocol.ReplyWriter;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A reusable view of bytes in another object's array: an argument in the read buffer, or a value in
 * its record. Valid only until the end of the command: bytes that must be kept need a copy.
 */
public final class Slice {
  /**
   * The length from which stored bytes are immutable: a key, or an element of any type. A change
   * makes a new array and leaves the old one alone, so a view of such bytes stays valid without a
   * lock, as a reply needs it. That use must be registered: otherwise the array may be recycled,
   * and that of a string may change. {@code ValuePool} lists such readers.
   */
  public static final int LARGE = ReplyWriter.BORROWED_LENGTH;

  private static final byte[] EMPTY = {};

  private byte[] array = EMPTY;
  private int offset;
  private int length;
  private double parsed;
  private byte @Nullable [] digits;

  /** An empty slice, to be {@link #wrap wrapped} around bytes. */
  public Slice() {}

  /** A view of a whole array. */
  public static Slice of(byte[] array) {
    return new Slice().wrap(array, 0, array.length);
  }

  /** A view of a text's UTF-8 bytes. */
  public static Slice of(String text) {
    return of(text.getBytes(StandardCharsets.UTF_8));
  }

  /** Points the slice at {@code length} bytes of {@code array} from {@code offset} on. */
  public Slice wrap(byte[] array, int offset, int length) {
    if (this.array != array) { // spares the garbage collector's write barrier
      this.array = array;
    }
    this.offset = offset;
    this.length = length;
    return this;
  }

  /** Releases the array. */
  public void clear() {
    wrap(EMPTY, 0, 0);
  }

  /**
   * Points the slice at the decimal digits of a number. The slice owns their array and overwrites
   * it for the next number.
   */
  public Slice number(long number) {
    byte[] d = digits;
    if (d == null) {
      d = new byte[Numbers.MAX_LONG_BYTES];
      digits = d;
    }
    return wrap(d, 0, Numbers.write(number, d, 0));
  }

  /**
   * Points the slice at up to eight bytes that are packed in a long, the first one lowest. The
   * slice owns their array, as in {@link #number}.
   */
  public Slice packed(long bytes, int length) {
    byte[] d = digits;
    if (d == null) {
      d = new byte[Numbers.MAX_LONG_BYTES];
      digits = d;
    }
    ByteArrayViews.LONG_LE.set(d, 0, bytes);
    return wrap(d, 0, length);
  }

  public byte[] array() {
    return array;
  }

  public int offset() {
    return offset;
  }

  public int length() {
    return length;
  }

  public boolean isEmpty() {
    return length == 0;
  }

  public byte byteAt(int index) {
    return array[offset + index];
  }

  /** Returns a copy of the bytes. */
  public byte[] toBytes() {
    return Arrays.copyOfRange(array, offset, offset + length);
  }

  public void copyTo(byte[] target, int at) {
    System.arraycopy(array, offset, target, at, length);
  }

  /**
   * Moves the bytes to a buffer of the caller, or to a larger one, and returns the one used. {@link
   * #LARGE} bytes must be immutable, and stay where they are.
   */
  public byte[] moveTo(byte[] buffer) {
    if (length >= LARGE) {
      return buffer;
    }
    byte[] target =
        length <= buffer.length
            ? buffer
            : new byte[Math.max(length, Math.min(2 * buffer.length, LARGE))];
    copyTo(target, 0);
    wrap(target, 0, length);
    return target;
  }

  /** Whether the bytes are well-formed UTF-8 (RFC 3629). Allocates nothing for ASCII. */
  public boolean isUtf8() {
    int ascii = 0;
    while (ascii <= length - Long.BYTES
        && ((long) ByteArrayViews.LONG_LE.get(array, offset + ascii) & 0x8080808080808080L) == 0) {
      ascii += Long.BYTES;
    }
    while (ascii < length && byteAt(ascii) >= 0) {
      ascii++;
    }
    if (ascii == length) {
      return true;
    }
    CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
    ByteBuffer in = ByteBuffer.wrap(array, offset + ascii, length - ascii);
    CharBuffer discarded = CharBuffer.allocate(32);
    CoderResult result;
    do {
      result = decoder.decode(in, discarded.clear(), true);
    } while (result.isOverflow());
    return !result.isError();
  }

  public boolean contentEquals(byte[] other) {
    return contentEquals(other, 0, other.length);
  }

  public boolean contentEquals(Slice other) {
    return contentEquals(other.array, other.offset, other.length);
  }

  public boolean contentEquals(byte[] other, int from, int otherLength) {
    return length == otherLength && ByteArrayViews.rangesEqual(array, offset, other, from, length);
  }

  /** Compares as {@code memcmp} does: by unsigned bytes, then by length. */
  public int compare(Slice other) {
    return Arrays.compareUnsigned(
        array, offset, offset + length, other.array, other.offset, other.offset + other.length);
  }

  /** The constant whose name the slice equals, ignoring case; null if there is none. */
  public <E extends Enum<E>> @Nullable E oneOf(E[] constants) {
    for (E constant : constants) {
      if (is(constant.name())) {
        return constant;
      }
    }
    return null;
  }

  /** Whether the slice equals an ASCII word, ignoring case. {@code upper} must be in upper case. */
  public boolean is(String upper) {
    return length == upper.length() && is(array, offset, upper);
  }

  /** Whether the bytes at an offset begin with this word, in any case. */
  public static boolean is(byte[] array, int offset, String upper) {
    for (int i = 0; i < upper.length(); i++) {
      int b = array[offset + i];
      if (b >= 'a' && b <= 'z') {
        b -= 'a' - 'A';
      }
      if (b != upper.charAt(i)) {
        return false;
      }
    }
    return true;
  }

  /**
   * Whether the slice is a 64-bit integer in Redis's strict format: no plus, no leading zeros, no
   * spaces.
   */
  public boolean isLong() {
    return Numbers.isLong(array, offset, length);
  }

  /** The integer found by {@link #isLong}, which must have returned true. */
  public long asLong() {
    return Numbers.parseLong(array, offset, length);
  }

  /**
   * Whether the slice is a floating-point number in C's format: with inf, without NaN and spaces.
   */
  public boolean isDouble() {
    double value = DoubleParser.parse(array, offset, length);
    parsed = value;
    return !Double.isNaN(value);
  }

  /** The number found by {@link #isDouble}. */
  public double asDouble() {
    return parsed;
  }

  /** The bytes as Latin-1 text, which is lossless. */
  @Override
  public String toString() {
    return new String(array, offset, length, StandardCharsets.ISO_8859_1);
  }
}

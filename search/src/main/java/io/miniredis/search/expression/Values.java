package io.miniredis.search.expression;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.miniredis.server.command.shared.PrintfDouble;
import io.miniredis.server.value.bytes.Slice;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Conversions and order of the values of expressions. A value is a {@code Double}, a {@code
 * String}, a {@code List} or {@code Map} of values, {@link #NULL}, or a {@code ByteBuffer} around
 * bytes that are not UTF-8. All of them have {@code equals}, so they can be keys of groups.
 */
public final class Values {
  /** The null value. It differs from a missing property, for which Java's null stands. */
  public static final Object NULL = new Object();

  private static final int PRINTED_DIGITS = 12;
  private static final char REPLACEMENT_CHARACTER = 0xFFFD;

  private Values() {}

  /** Returns the value of a string of bytes, without loss. */
  public static Object of(byte[] bytes) {
    String text = new String(bytes, UTF_8);
    return text.indexOf(REPLACEMENT_CHARACTER) < 0 ? text : ByteBuffer.wrap(bytes);
  }

  static Double of(boolean condition) {
    return condition ? 1.0 : 0.0;
  }

  /** Returns a number, or the number that a string spells; null for any other value. */
  public static @Nullable Double number(@Nullable Object value) {
    if (value instanceof String text) {
      Slice digits = Slice.of(text);
      return digits.isDouble() ? digits.asDouble() : null;
    }
    return value instanceof Double number ? number : null;
  }

  /** Returns a value as text: integers in full, other numbers with 12 digits, collections empty. */
  public static String text(Object value) {
    return switch (value) {
      case String text -> text;
      case ByteBuffer binary -> new String(bytes(binary), UTF_8);
      case Double number when number.isNaN() -> "nan";
      case Double number when number == number.longValue() -> Long.toString(number.longValue());
      case Double number -> PrintfDouble.of(number, PRINTED_DIGITS);
      default -> "";
    };
  }

  /** Returns the bytes of a string or of a printed number. */
  public static byte[] bytes(Object value) {
    if (value instanceof byte[] raw) {
      return raw;
    }
    if (value instanceof ByteBuffer binary) {
      byte[] bytes = new byte[binary.remaining()];
      binary.get(0, bytes);
      return bytes;
    }
    return text(value).getBytes(UTF_8);
  }

  static boolean isString(Object value) {
    return value instanceof String || value instanceof ByteBuffer;
  }

  /** Whether a value passes a filter: all but null, zero, the empty string and the empty list. */
  public static boolean isTrue(Object value) {
    return switch (value) {
      case Double number -> number != 0;
      case String text -> !text.isEmpty();
      case List<?> list -> !list.isEmpty();
      default -> value != NULL;
    };
  }

  /** A total order: null, then numbers, then strings. A list counts as its first element. */
  public static int compare(Object left, Object right) {
    Object a = scalar(left);
    Object b = scalar(right);
    if (a == NULL || b == NULL) {
      return Boolean.compare(a != NULL, b != NULL);
    }
    if (a instanceof Double x) {
      return b instanceof Double y ? Double.compare(x + 0.0, y + 0.0) : -1; // -0 equals 0
    }
    return b instanceof Double ? 1 : text(a).compareTo(text(b));
  }

  private static Object scalar(Object value) {
    if (value instanceof List<?> list) {
      return list.isEmpty() ? NULL : scalar(list.getFirst());
    }
    return value;
  }
}

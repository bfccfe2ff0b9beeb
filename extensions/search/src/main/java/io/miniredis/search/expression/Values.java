package io.miniredis.search.expression;

import io.miniredis.search.argument.Utf8;
import io.miniredis.server.command.shared.PrintfDouble;
import io.miniredis.server.value.bytes.Slice;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Conversions and order of the values of expressions. A value is a {@code Double}, a {@code String}
 * as {@link Utf8} decodes it, a {@code List} or {@code Map} of values, or {@link #NULL}. A {@code
 * byte[]} counts as its string.
 */
public final class Values {
  /** The null value. It differs from a missing property, which is represented by Java's null. */
  public static final Object NULL = new Object();

  /** The heap size of an entry in a map or set, with a number or the header of a string. */
  public static final int ENTRY_BYTES = 96;

  private static final int PRINTED_DIGITS = 12;

  private Values() {}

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
    if (value instanceof String text) {
      return text;
    } else if (value instanceof byte[] bytes) {
      return Utf8.decode(bytes);
    } else if (value instanceof JsonText json) {
      return json.text();
    } else if (value instanceof Double number) {
      return format(number);
    }
    return "";
  }

  /** Returns the bytes of a string or of a printed number. */
  public static byte[] bytes(Object value) {
    return value instanceof byte[] bytes ? bytes : Utf8.encode(text(value));
  }

  /** Estimates the heap size of a value as an entry. A part that occurs twice counts twice. */
  public static long heapBytes(Object value) {
    if (value instanceof List<?> list) {
      long bytes = ENTRY_BYTES;
      for (int i = 0; i < list.size(); i++) {
        bytes += heapBytes(list.get(i));
      }
      return bytes;
    } else if (value instanceof Map<?, ?> map) {
      return ENTRY_BYTES + map.values().stream().mapToLong(Values::heapBytes).sum();
    }
    return ENTRY_BYTES
        + (value instanceof String || value instanceof JsonText ? text(value).length() : 0);
  }

  /** Whether a value passes a filter: all but null, zero, the empty string and the empty list. */
  public static boolean isTrue(Object value) {
    if (value instanceof Double number) {
      return number != 0;
    } else if (value instanceof String text) {
      return !text.isEmpty();
    } else if (value instanceof List<?> list) {
      return !list.isEmpty();
    }
    return value != NULL;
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
      return list.isEmpty() ? NULL : scalar(list.get(0));
    }
    return value;
  }

  private static String format(double number) {
    if (Double.isNaN(number)) {
      return "nan";
    }
    return number == (long) number
        ? Long.toString((long) number)
        : PrintfDouble.of(number, PRINTED_DIGITS);
  }
}

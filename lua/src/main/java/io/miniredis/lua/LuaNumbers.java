package io.miniredis.lua;

import io.miniredis.protocol.Numbers;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Converts numbers and text as C and Lua 5.1 do. */
public final class LuaNumbers {
  private static final double MAX_PLAIN = 1e14;
  private static final double MAX_WHOLE = 0x1p52;
  private static final int MAX_EXACT_DIGITS = 15;

  private LuaNumbers() {}

  /** Truncates a number to an integer as C does. Numbers out of range become the smallest long. */
  public static long toLong(double d) {
    return d >= -0x1p63 && d < 0x1p63 ? (long) d : Long.MIN_VALUE;
  }

  /** Formats a number as {@code %.14g}. */
  public static LuaString text(double d) {
    return text(d, 14);
  }

  /** Formats a number as {@code %.Pg}. */
  public static LuaString text(double d, int precision) {
    long whole = (long) d;
    if (whole == d
        && Math.abs(d) < (precision == 14 ? MAX_PLAIN : 10)
        && (whole != 0 || 1 / d > 0)) {
      byte[] a = new byte[Numbers.stringSize(whole)];
      Numbers.write(whole, a, 0);
      return LuaString.of(a);
    }
    return LuaString.of(Printf.general(d, precision));
  }

  /**
   * Formats a number as an argument of a command: integers in full, others in the shortest form.
   */
  public static LuaString argument(double d) {
    long whole = toLong(d);
    if (whole == d && Math.abs(d) < MAX_WHOLE) {
      byte[] a = new byte[Numbers.stringSize(whole)];
      Numbers.write(whole, a, 0);
      return LuaString.of(a);
    }
    byte[] text = new byte[Numbers.MAX_DOUBLE_BYTES];
    return LuaString.of(text, 0, Numbers.formatDouble(d, text, 0));
  }

  /**
   * Whether a text is a number: decimal, hexadecimal, infinite or NaN, with optional spaces around.
   */
  public static boolean isNumber(byte[] a) {
    return plain(a, 0, a.length) >= 0 || !read(a, true).isEmpty();
  }

  /** Parses a number; NaN if the text is not one. */
  public static double parse(byte[] a) {
    return parse(a, 0, a.length);
  }

  /** Parses a part of an array; NaN if it is not a number. */
  public static double parse(byte[] a, int from, int to) {
    double plain = plain(a, from, to);
    if (plain >= 0) {
      return plain;
    }
    String s = read(to - from == a.length ? a : Arrays.copyOfRange(a, from, to), true);
    if (s.isEmpty()) {
      return Double.NaN;
    }
    boolean negative = s.charAt(0) == '-';
    String digits = negative || s.charAt(0) == '+' ? s.substring(1) : s;
    double d = magnitude(digits);
    return negative ? -d : d;
  }

  /**
   * The value of a few decimal digits with an optional point, as most arguments of scripts are;
   * else -1. Dividend and divisor are exact, so the quotient is rounded correctly.
   */
  private static double plain(byte[] a, int from, int to) {
    if (to == from || to - from > MAX_EXACT_DIGITS) {
      return -1;
    }
    long digits = 0;
    int decimals = -1;
    for (int i = from; i < to; i++) {
      if (isDigit(a[i])) {
        digits = 10 * digits + a[i] - '0';
      } else if (a[i] == '.' && decimals < 0 && i > from) {
        decimals = to - i - 1;
      } else {
        return -1;
      }
    }
    return decimals < 0 ? (double) digits : digits / Printf.POWERS_OF_TEN[decimals];
  }

  private static double magnitude(String s) {
    return switch (s.charAt(0)) {
      case 'i', 'I' -> Double.POSITIVE_INFINITY;
      case 'n', 'N' -> Double.longBitsToDouble(0x7ff8000000000000L);
      default -> {
        if (s.length() > 1 && (s.charAt(1) == 'x' || s.charAt(1) == 'X')) {
          boolean exponent = s.indexOf('p') >= 0 || s.indexOf('P') >= 0;
          yield Double.parseDouble(exponent ? s : s + "p0");
        }
        yield Double.parseDouble(s);
      }
    };
  }

  /** Returns the text of a number without spaces around it; empty if it is not one. */
  private static String read(byte[] a, boolean trailing) {
    int from = 0;
    int to = a.length;
    while (from < to && isSpace(a[from])) {
      from++;
    }
    while (trailing && to > from && isSpace(a[to - 1])) {
      to--;
    }
    if (to == from) {
      return "";
    }
    return endOfNumber(a, from) == to
        ? new String(a, from, to - from, StandardCharsets.ISO_8859_1)
        : "";
  }

  /**
   * Returns the end of the longest number that starts at an index; the index itself if there is
   * none.
   */
  public static int endOfNumber(byte[] a, int from) {
    int i = from < a.length && (a[from] == '-' || a[from] == '+') ? from + 1 : from;
    if (startsWith(a, i, "0x")) {
      return Math.max(i + 1, endOfDigits(a, i + 2, true)); // at least the 0
    }
    int end = endOfDigits(a, i, false);
    if (end >= 0) {
      return end;
    }
    if (startsWith(a, i, "infinity")) {
      return i + "infinity".length();
    }
    return startsWith(a, i, "inf") || startsWith(a, i, "nan") ? i + 3 : from;
  }

  private static boolean startsWith(byte[] a, int from, String lowerCase) {
    for (int i = 0; i < lowerCase.length(); i++) {
      int c = from + i < a.length ? a[from + i] : 0;
      if ((c >= 'A' && c <= 'Z' ? c | 0x20 : c) != lowerCase.charAt(i)) {
        return false;
      }
    }
    return true;
  }

  static boolean isSpace(int c) {
    return c == ' ' || (c >= 9 && c <= 13);
  }

  /** The end of digits with an optional point and exponent; -1 if there is no digit. */
  private static int endOfDigits(byte[] a, int from, boolean hex) {
    int i = from;
    boolean point = false;
    while (i < a.length && (a[i] == '.' ? !point : hex ? isHex(a[i]) : isDigit(a[i]))) {
      point |= a[i++] == '.';
    }
    if (i - from == (point ? 1 : 0)) {
      return -1;
    }
    int end = i;
    if (startsWith(a, i++, hex ? "p" : "e")) {
      if (i < a.length && (a[i] == '-' || a[i] == '+')) {
        i++;
      }
      while (i < a.length && isDigit(a[i])) {
        end = ++i;
      }
    }
    return end;
  }

  private static boolean isDigit(int c) {
    return c >= '0' && c <= '9';
  }

  private static boolean isHex(int c) {
    return isDigit(c) || ((c | 0x20) >= 'a' && (c | 0x20) <= 'f');
  }
}

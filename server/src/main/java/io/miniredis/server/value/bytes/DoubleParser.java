package io.miniredis.server.value.bytes;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;

/**
 * Parses floating-point numbers as Redis does with C's {@code strtod}: the whole text must be the
 * number. Signs, decimals, exponents, hexadecimal floats, {@code inf} and {@code infinity} in any
 * case are valid; spaces, {@code nan}, the empty text, and numbers out of the range of a double are
 * not.
 */
public final class DoubleParser {
  private static final long EXACT_MANTISSA = 1L << 53;
  private static final double[] POWERS_OF_TEN = {
    1e0, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9, 1e10, 1e11, 1e12, 1e13, 1e14, 1e15
  };

  /** A mantissa from here on takes no further digits, in either radix. */
  private static final long FULL_MANTISSA = 1L << 58;

  /** With an exponent of two up to this, no mantissa leaves the range of normal doubles. */
  private static final int MAX_EXPONENT = 900;

  private DoubleParser() {}

  /** Returns the number, or NaN if the text is invalid. */
  static double parse(byte[] a, int offset, int length) {
    return parse(a, offset, length, false);
  }

  /**
   * Parses a bound for comparisons: as {@link #parse}, but a number out of range becomes infinite
   * or zero.
   */
  public static double parseBound(byte[] a, int offset, int length) {
    return parse(a, offset, length, true);
  }

  private static double parse(byte[] a, int offset, int length, boolean anyRange) {
    int at = offset;
    int end = offset + length;
    boolean negative = false;
    if (at < end && (a[at] == '-' || a[at] == '+')) {
      negative = a[at++] == '-';
    }
    if (at == end) {
      return Double.NaN;
    }
    double value = parseUsual(a, at, end);
    if (Double.isNaN(value)) {
      value = parseSlowly(a, at, end - at, anyRange);
    }
    return negative ? -value : value;
  }

  /** Parses nearly all valid numbers without a sign. Returns NaN for the others. */
  private static double parseUsual(byte[] a, int from, int end) {
    boolean hex = end - from > 2 && a[from] == '0' && (a[from + 1] | 0x20) == 'x';
    int radix = hex ? 16 : 10;
    int first = hex ? from + 2 : from;
    long mantissa = 0;
    long dropped = 0; // digits after those of the mantissa
    boolean truncated = false; // whether any of them is not 0
    int point = -1;
    int i = first;
    for (; i < end; i++) {
      int digit = digit(a[i], hex);
      if (digit < 0) {
        if (a[i] != '.' || point >= 0) {
          break;
        }
        point = i;
      } else if (mantissa < FULL_MANTISSA) {
        mantissa = mantissa * radix + digit;
      } else {
        dropped++;
        truncated |= digit != 0;
      }
    }
    if (i - first == (point < 0 ? 0 : 1) || (i < end && (a[i] | 0x20) != (hex ? 'p' : 'e'))) {
      return Double.NaN;
    }
    long places = dropped - (point < 0 ? 0 : i - point - 1);
    long exponent = (hex ? 4 * places : places) + (i < end ? exponent(a, i + 1, end) : 0);
    if (Math.abs(exponent) > MAX_EXPONENT) {
      return Double.NaN;
    }
    return hex
        ? Math.scalb((double) (truncated ? mantissa | 1 : mantissa), (int) exponent)
        : decimal(mantissa, (int) exponent, truncated);
  }

  /** The value of a digit; -1 for another character. */
  private static int digit(int c, boolean hex) {
    if (c >= '0' && c <= '9') {
      return c - '0';
    }
    int letter = (c | 0x20) - 'a';
    return hex && letter >= 0 && letter < 6 ? 10 + letter : -1;
  }

  /** Parses a sign and up to three digits. Other texts give a number far out of range. */
  private static long exponent(byte[] a, int from, int end) {
    long invalid = 1L << 40;
    int first = from < end && (a[from] == '-' || a[from] == '+') ? from + 1 : from;
    if (first == end || end - first > 3) {
      return invalid;
    }
    long exponent = 0;
    for (int i = first; i < end; i++) {
      if (a[i] < '0' || a[i] > '9') {
        return invalid;
      }
      exponent = exponent * 10 + a[i] - '0';
    }
    return a[from] == '-' ? -exponent : exponent;
  }

  private static double decimal(long mantissa, int exponent, boolean truncated) {
    if (mantissa <= EXACT_MANTISSA && exponent <= 0 && -exponent < POWERS_OF_TEN.length) {
      return mantissa / POWERS_OF_TEN[-exponent]; // exact operands: rounded only once
    }
    return WidePowers.multiply(mantissa, exponent, truncated);
  }

  /**
   * Powers of ten with 64 significant bits, which nearly always decide how a product rounds (D.
   * Lemire, "Number parsing at a gigabyte per second", 2021).
   */
  private static final class WidePowers {
    private static final int MAX = 64;

    /** A power is its unsigned significand, rounded down, times two to its scale. */
    private static final long[] SIGNIFICANDS = new long[2 * MAX + 1];

    private static final int[] SCALES = new int[2 * MAX + 1];

    static {
      int fractionBits = 4 * MAX + Long.SIZE;
      BigInteger power = BigInteger.TEN.pow(MAX).shiftLeft(fractionBits);
      for (int i = 2 * MAX; i >= 0; i--) {
        int excess = power.bitLength() - Long.SIZE;
        SIGNIFICANDS[i] = power.shiftRight(excess).longValue();
        SCALES[i] = excess - fractionBits;
        power = power.divide(BigInteger.TEN);
      }
    }

    private WidePowers() {}

    /** Returns NaN if there is no such power, or the product is too close to a tie. */
    static double multiply(long mantissa, int exponent, boolean truncated) {
      if (mantissa == 0) {
        return 0;
      }
      if (Math.abs(exponent) > MAX) {
        return Double.NaN;
      }
      int shift = Long.numberOfLeadingZeros(mantissa);
      long low = Math.unsignedMultiplyHigh(mantissa << shift, SIGNIFICANDS[MAX + exponent]) >>> 2;
      // The exact product lies between these. Dropped digits add less than 2^62 / FULL_MANTISSA.
      long high = low + (truncated ? 18 : 2);
      return (double) low == (double) high
          ? Math.scalb((double) low, SCALES[MAX + exponent] + Long.SIZE + 2 - shift)
          : Double.NaN;
    }
  }

  private static double parseSlowly(byte[] a, int offset, int length, boolean anyRange) {
    String text = new String(a, offset, length, StandardCharsets.ISO_8859_1);
    if (text.equalsIgnoreCase("inf") || text.equalsIgnoreCase("infinity")) {
      return Double.POSITIVE_INFINITY;
    }
    boolean hex = text.length() > 2 && text.charAt(0) == '0' && (text.charAt(1) | 0x20) == 'x';
    for (int i = hex ? 2 : 0; i < text.length(); i++) {
      if (!isNumeric(text, i, hex)) {
        return Double.NaN;
      }
    }
    if (hex && text.indexOf('p') < 0 && text.indexOf('P') < 0) {
      text += "p0"; // Java requires an exponent, C does not
    }
    try {
      double value = Double.parseDouble(text);
      boolean outOfRange = Double.isInfinite(value) || (value == 0 && !isZero(text, hex));
      return outOfRange && !anyRange ? Double.NaN : value;
    } catch (NumberFormatException e) {
      return Double.NaN;
    }
  }

  /** Whether all digits before the exponent are zeros. */
  private static boolean isZero(String text, boolean hex) {
    char exponent = hex ? 'p' : 'e';
    for (int i = hex ? 2 : 0; i < text.length() && (text.charAt(i) | 0x20) != exponent; i++) {
      if (text.charAt(i) != '0' && text.charAt(i) != '.') {
        return false;
      }
    }
    return true;
  }

  /** Rejects the forms that only Java's parser accepts: spaces, type suffixes and names. */
  private static boolean isNumeric(String text, int i, boolean hex) {
    char c = text.charAt(i);
    if ((c >= '0' && c <= '9') || c == '.') {
      return true;
    }
    char lower = (char) (c | 0x20);
    char exponent = hex ? 'p' : 'e';
    if (c == '+' || c == '-') {
      return i > 0 && (text.charAt(i - 1) | 0x20) == exponent;
    }
    return lower == exponent || (hex && lower >= 'a' && lower <= 'f');
  }
}

package io.miniredis.server.value.bytes;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** The grammar of {@link LongDouble#parse}. */
final class LongDoubleParser {
  private static final int MAX_TEXT = 5 * 1024 - 1;
  private static final int SHORT_DIGITS = 18;
  private static final int SHORT_DECIMALS = 17;
  private static final int FIRST_DIGITS = 32;

  /** With this exponent, every number of at most {@link #MAX_TEXT} digits is out of range. */
  private static final int EXPONENT_CAP = 40_000;

  private final byte[] a;
  private final int end;
  private final boolean negative;
  private int at;

  private LongDoubleParser(byte[] a, int at, int end, boolean negative) {
    this.a = a;
    this.at = at;
    this.end = end;
    this.negative = negative;
  }

  static @Nullable LongDouble parse(byte[] a, int offset, int length) {
    if (length == 0 || length > MAX_TEXT) {
      return null;
    }
    int end = offset + length;
    boolean negative = a[offset] == '-';
    int at = negative || a[offset] == '+' ? offset + 1 : offset;
    LongDouble decimal = parseShort(a, at, end, negative);
    return decimal != null ? decimal : new LongDoubleParser(a, at, end, negative).parseAny();
  }

  /** Parses digits with an optional decimal point if they fit a long; otherwise returns null. */
  private static @Nullable LongDouble parseShort(byte[] a, int from, int end, boolean negative) {
    if (end - from > SHORT_DIGITS + 1) {
      return null;
    }
    long units = 0;
    int point = -1;
    for (int i = from; i < end; i++) {
      int c = a[i];
      if (c >= '0' && c <= '9') {
        units = units * 10 + (c - '0');
      } else if (c == '.' && point < 0) {
        point = i;
      } else {
        return null;
      }
    }
    int decimals = point < 0 ? 0 : end - point - 1;
    int digits = end - from - (point < 0 ? 0 : 1);
    if (digits == 0 || digits > SHORT_DIGITS || decimals > SHORT_DECIMALS) {
      return null;
    }
    return units == 0
        ? LongDouble.zero(negative)
        : LongDouble.ofDecimal(negative ? -units : units, decimals);
  }

  private @Nullable LongDouble parseAny() {
    Slice rest = new Slice().wrap(a, at, end - at);
    if (rest.is("INF") || rest.is("INFINITY")) {
      return LongDouble.infinity(negative);
    }
    boolean hex = end - at > 2 && a[at] == '0' && (a[at + 1] | 0x20) == 'x';
    if (hex) {
      at += 2;
    }
    int radix = hex ? 16 : 10;
    int start = at;
    skipDigits(radix);
    int whole = at - start;
    int fraction = 0;
    if (at < end && a[at] == '.') {
      int point = at++;
      skipDigits(radix);
      fraction = at - point - 1;
    }
    if (whole + fraction == 0) {
      return null;
    }
    String digits =
        new String(a, start, whole, StandardCharsets.ISO_8859_1)
            + new String(a, at - fraction, fraction, StandardCharsets.ISO_8859_1);
    int exponent = 0;
    if (at < end) {
      if ((a[at] | 0x20) != (hex ? 'p' : 'e') || !skipSign()) {
        return null;
      }
      exponent = exponent();
      if (at < end) {
        return null;
      }
    }
    int first = 0;
    while (first < digits.length() && digits.charAt(first) == '0') {
      first++;
    }
    if (first == digits.length()) {
      return LongDouble.zero(negative);
    }
    LongDouble rounded = round(digits.substring(first), hex, exponent - (hex ? 4 : 1) * fraction);
    return rounded.isFinite() && rounded.signum() != 0 ? rounded : null;
  }

  /** The first digits nearly always decide, and BigInteger takes quadratic time to read all. */
  private LongDouble round(String digits, boolean hex, int exponent) {
    for (int count = FIRST_DIGITS; count < digits.length(); count *= 4) {
      BigInteger head = new BigInteger(digits.substring(0, count), hex ? 16 : 10);
      int shifted = exponent + (hex ? 4 : 1) * (digits.length() - count);
      LongDouble nearer = round(head, hex, shifted);
      LongDouble further = round(head.add(BigInteger.ONE), hex, shifted);
      if (!nearer.isAbove(further) && !further.isAbove(nearer)) {
        return nearer;
      }
    }
    return round(new BigInteger(digits, hex ? 16 : 10), hex, exponent);
  }

  private LongDouble round(BigInteger n, boolean hex, int exponent) {
    return LongDouble.round(
        hex ? new BinaryNumber(n, exponent) : BinaryNumber.ofDecimal(n, exponent), negative);
  }

  private void skipDigits(int radix) {
    while (at < end && a[at] > 0 && Character.digit(a[at], radix) >= 0) {
      at++;
    }
  }

  /** Skips the exponent's letter and sign. Returns whether a digit follows. */
  private boolean skipSign() {
    at++;
    if (at < end && (a[at] == '-' || a[at] == '+')) {
      at++;
    }
    return at < end && a[at] >= '0' && a[at] <= '9';
  }

  private int exponent() {
    boolean below = a[at - 1] == '-';
    int e = 0;
    for (; at < end && a[at] >= '0' && a[at] <= '9'; at++) {
      e = Math.min(EXPONENT_CAP, e * 10 + (a[at] - '0'));
    }
    return below ? -e : e;
  }
}

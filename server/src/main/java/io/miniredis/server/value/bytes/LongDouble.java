package io.miniredis.server.value.bytes;

import java.math.BigInteger;
import org.jspecify.annotations.Nullable;

/**
 * A number with x87's 80-bit extended precision (64 bits of mantissa, exponents to 2^±16383), which
 * Redis uses for INCRBYFLOAT, AROP and the like. Parsing, adding and printing give the same bytes
 * as the C library's {@code long double}: round to nearest, ties to even. No operation costs more
 * for a large exponent, except to print all digits.
 *
 * <p>A short decimal ({@code units / 10^scale}) is kept as such while that provably makes no
 * difference. Integers of up to 63 bits are exact. Each of the three roundings in {@code a + b} has
 * an error of at most 2^-64 of its result, so while both numbers are at most 15, the error of the
 * sum is less than half of the 17th decimal, and the printed sum is the same.
 */
public final class LongDouble {
  private static final int MANTISSA_BITS = 64;
  private static final int DOUBLE_FRACTION_BITS = 52;
  private static final int MIN_EXPONENT = -16445;
  private static final int MAX_EXPONENT = 16384;
  private static final int PRINTED_DECIMALS = 17;
  private static final long SHORT_SUM_LIMIT = 15;
  private static final BigInteger PRINTED_UNIT = BigInteger.TEN.pow(PRINTED_DECIMALS);
  private static final long[] POWERS_OF_TEN = new long[19];
  private static final double DIGITS_PER_BIT = Math.log10(2);

  /** A summand so many bits below another is less than a quarter of its last place. */
  private static final int NEGLIGIBLE_BITS = MANTISSA_BITS + 2;

  private static final LongDouble NOT_A_NUMBER = infinity(false); // known by its identity
  private static final LongDouble LONG_MIN = of(Long.MIN_VALUE);
  private static final LongDouble LONG_MAX = of(Long.MAX_VALUE);

  /** The value of a missing key. */
  public static final LongDouble ZERO;

  /** The largest finite number. */
  public static final LongDouble MAX =
      new LongDouble(
          BigInteger.ONE.shiftLeft(MANTISSA_BITS).subtract(BigInteger.ONE),
          MAX_EXPONENT - MANTISSA_BITS,
          true,
          0,
          -1,
          false);

  static {
    POWERS_OF_TEN[0] = 1;
    for (int i = 1; i < POWERS_OF_TEN.length; i++) {
      POWERS_OF_TEN[i] = 10 * POWERS_OF_TEN[i - 1];
    }
    ZERO = ofDecimal(0, 0);
  }

  /** The number is mantissa * 2^exponent; null for a short decimal or a non-finite number. */
  private @Nullable BigInteger mantissa;

  private int exponent;

  private final boolean finite;
  private final long units;
  private final int scale; // of a short decimal, else -1
  private final boolean negative;

  private LongDouble(
      @Nullable BigInteger mantissa,
      int exponent,
      boolean finite,
      long units,
      int scale,
      boolean negative) {
    this.mantissa = mantissa;
    this.exponent = exponent;
    this.finite = finite;
    this.units = units;
    this.scale = scale;
    this.negative = negative;
  }

  static LongDouble ofDecimal(long units, int scale) {
    return new LongDouble(null, 0, true, units, scale, units < 0);
  }

  /** The same number; every long has an exact form. */
  public static LongDouble of(long number) {
    return new LongDouble(BigInteger.valueOf(number), 0, true, 0, -1, number < 0);
  }

  /** The same number, which must be finite. */
  public static LongDouble of(double number) {
    int unit = Math.getExponent(number) - DOUBLE_FRACTION_BITS;
    BigInteger units = BigInteger.valueOf((long) Math.scalb(Math.abs(number), -unit));
    return round(new BinaryNumber(units, unit), Double.doubleToRawLongBits(number) < 0);
  }

  static LongDouble zero(boolean negative) {
    return new LongDouble(BigInteger.ZERO, 0, true, 0, 0, negative);
  }

  static LongDouble infinity(boolean negative) {
    return new LongDouble(null, 0, false, 0, -1, negative);
  }

  /**
   * Parses a number as Redis does with C's {@code strtold}: the whole text must be the number.
   * Exponents, hexadecimal floats and {@code inf} are valid; spaces, {@code nan} and numbers out of
   * range are not.
   *
   * @return null if the text is invalid
   */
  public static @Nullable LongDouble parse(Slice text) {
    return LongDoubleParser.parse(text.array(), text.offset(), text.length());
  }

  /** Whether the number is neither infinite nor NaN. */
  public boolean isFinite() {
    return finite;
  }

  /** The nearest double; infinite if the number is out of its range. */
  public double doubleValue() {
    if (scale >= 0) {
      return (double) units / POWERS_OF_TEN[scale];
    }
    if (!finite || mantissa == null) {
      return negative ? Double.NEGATIVE_INFINITY : Double.POSITIVE_INFINITY;
    }
    return Math.scalb(mantissa.doubleValue(), exponent);
  }

  /** Whether the number is in the range of a long. */
  public boolean fitsLong() {
    return scale >= 0 || (finite && !isAbove(LONG_MAX) && !LONG_MIN.isAbove(this));
  }

  /** A number that {@link #fitsLong}, without its fraction. */
  public long longValue() {
    if (scale >= 0) {
      return units / POWERS_OF_TEN[scale];
    }
    long whole = mantissa().abs().shiftLeft(exponent).longValue();
    return negative ? -whole : whole;
  }

  /** Formats the number as {@code %.17Lg}: 17 digits at most, and an exponent if it is large. */
  public String toShortString() {
    if (!finite) {
      return toString();
    }
    if (signum() == 0) {
      return negative ? "-0" : "0";
    }
    int power = (int) Math.floor((magnitude() - 1) * DIGITS_PER_BIT);
    long digits = leadingDigits(power);
    while (digits >= POWERS_OF_TEN[PRINTED_DECIMALS]) {
      digits = leadingDigits(++power);
    }
    boolean isPlain = power >= -4 && power < PRINTED_DECIMALS;
    String text =
        decimal(negative, Long.toString(digits), PRINTED_DECIMALS - 1 - (isPlain ? power : 0));
    return isPlain
        ? text
        : text + (power < 0 ? "e-" : "e+") + (Math.abs(power) < 10 ? "0" : "") + Math.abs(power);
  }

  /** The digits from that of a power of ten on: 17, and any before it. */
  private long leadingDigits(int power) {
    return BinaryNumber.ofDecimal(mantissa().abs(), PRINTED_DECIMALS - 1 - power)
        .inUnitsOf(-exponent)
        .longValue();
  }

  /** -1, 0 or 1; 0 also for a negative zero. */
  public int signum() {
    boolean isZero = finite && (scale >= 0 ? units == 0 : mantissa().signum() == 0);
    return isZero ? 0 : negative ? -1 : 1;
  }

  /** For a finite number other than 0: it is below this power of two, but not below its half. */
  private int magnitude() {
    return mantissa().abs().bitLength() + exponent;
  }

  /** The same number, but its sums are exact to the last bit, not only in print. */
  public LongDouble binary() {
    return finite && scale >= 0
        ? new LongDouble(mantissa(), exponent, true, 0, -1, negative)
        : this;
  }

  public boolean isAbove(LongDouble other) {
    if (!finite || !other.finite) {
      return infiniteSign() > other.infiniteSign();
    }
    if (signum() != other.signum() || signum() == 0) {
      return signum() > other.signum();
    }
    if (magnitude() != other.magnitude()) {
      return (magnitude() > other.magnitude()) != negative;
    }
    int e = Math.min(exponent, other.exponent);
    return inUnitsOf(e).compareTo(other.inUnitsOf(e)) > 0;
  }

  private BigInteger inUnitsOf(int unit) {
    return mantissa().shiftLeft(exponent - unit);
  }

  private int infiniteSign() {
    return finite ? 0 : negative ? -1 : 1;
  }

  /** The same number with the other sign. */
  public LongDouble negated() {
    return finite
        ? new LongDouble(mantissa().negate(), exponent, true, 0, -1, !negative)
        : infinity(!negative);
  }

  /**
   * Returns the sum, rounded to nearest; not finite on overflow or if an operand is not. Only for
   * printing, unless an operand is {@link #binary}.
   */
  public LongDouble plus(LongDouble other) {
    if (!finite || !other.finite) {
      boolean cancel = !finite && !other.finite && negative != other.negative;
      return cancel || other == NOT_A_NUMBER ? NOT_A_NUMBER : finite ? other : this;
    }
    if (scale >= 0 && other.scale >= 0) {
      LongDouble sum = plusShort(other);
      if (sum != null) {
        return sum;
      }
    }
    if (signum() == 0 || other.signum() == 0) {
      return (signum() != 0 || (other.signum() == 0 && !negative) ? this : other).binary();
    }
    int gap = magnitude() - other.magnitude();
    if (Math.abs(gap) >= NEGLIGIBLE_BITS) {
      return (gap > 0 ? this : other).binary();
    }
    int e = Math.min(exponent, other.exponent);
    BigInteger sum = inUnitsOf(e).add(other.inUnitsOf(e));
    return round(new BinaryNumber(sum.abs(), e), sum.signum() < 0);
  }

  private @Nullable LongDouble plusShort(LongDouble other) {
    if (scale == 0 && other.scale == 0) {
      return ofDecimal(units + other.units, 0); // both have at most 18 digits
    }
    if (isPast(SHORT_SUM_LIMIT) || other.isPast(SHORT_SUM_LIMIT)) {
      return null;
    }
    int common = Math.max(scale, other.scale);
    return ofDecimal(
        units * POWERS_OF_TEN[common - scale] + other.units * POWERS_OF_TEN[common - other.scale],
        common);
  }

  private boolean isPast(long limit) {
    return Math.abs(units) > limit * POWERS_OF_TEN[scale];
  }

  private BigInteger mantissa() {
    BigInteger m = mantissa;
    if (m == null) {
      LongDouble binary =
          scale == 0 || units == 0
              ? of(units)
              : round(
                  BinaryNumber.ofDecimal(BigInteger.valueOf(Math.abs(units)), -scale), negative);
      m = binary.mantissa();
      mantissa = m;
      exponent = binary.exponent;
    }
    return m;
  }

  /** The nearest number; infinite or 0 if it is out of range. */
  static LongDouble round(BinaryNumber number, boolean negative) {
    int excess = Math.max(0, number.mantissa().bitLength() - MANTISSA_BITS);
    int exponent = Math.max(number.exponent() + excess, MIN_EXPONENT);
    BigInteger m = number.inUnitsOf(exponent);
    if (m.bitLength() + exponent > MAX_EXPONENT) {
      return infinity(negative);
    }
    return new LongDouble(negative ? m.negate() : m, exponent, true, 0, -1, negative);
  }

  /** Formats a finite number as {@code %.17Lf}, without trailing zeros. */
  @Override
  public String toString() {
    if (!finite) {
      return this == NOT_A_NUMBER ? "nan" : negative ? "-inf" : "inf";
    }
    if (scale == 0) {
      return Long.toString(units);
    }
    if (scale > 0 && !isPast(2 * SHORT_SUM_LIMIT)) {
      return decimal(units < 0, Long.toString(Math.abs(units)), scale);
    }
    BigInteger m = mantissa().abs().multiply(PRINTED_UNIT);
    return decimal(
        negative, new BinaryNumber(m, exponent).inUnitsOf(0).toString(), PRINTED_DECIMALS);
  }

  private static String decimal(boolean negative, String digits, int decimals) {
    String d =
        digits.length() > decimals ? digits : "0".repeat(decimals + 1 - digits.length()) + digits;
    int point = d.length() - decimals;
    int end = d.length();
    while (end > point && d.charAt(end - 1) == '0') {
      end--;
    }
    String whole = d.substring(0, point);
    if (end == point) {
      return negative && !whole.equals("0") ? "-" + whole : whole;
    }
    return (negative ? "-" : "") + whole + "." + d.substring(point, end);
  }
}

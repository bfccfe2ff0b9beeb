package io.miniredis.server.value.bytes;

import java.math.BigInteger;

/**
 * The number {@code mantissa * 2^exponent}, which is not negative. It converts between the decimal
 * and the binary form of a {@link LongDouble}, at a cost that does not grow with the power of ten.
 *
 * <p>The exact value of {@code 1e4000} has 13,000 bits, of which rounding needs only the first. So
 * the power is computed with few bits, as a lower and an upper bound. If both give the same result,
 * so does the exact power. Otherwise the precision doubles (Ziv's strategy), which takes a number
 * so close to a tie that its own text has about as many digits.
 */
record BinaryNumber(BigInteger mantissa, int exponent) {
  /** At least two more than any caller rounds to. */
  private static final int RESULT_BITS = 68;

  private static final int FIRST_PRECISION = 128;
  private static final BigInteger FIVE = BigInteger.valueOf(5);

  /** Each of the factors of a power of five loses fewer than so many units in its last place. */
  private static final long ERROR_PER_FACTOR = 8;

  /**
   * Returns {@code n * 10^tens} for a positive {@code n}, rounded to odd: its last bit is set if it
   * is inexact. Rounding that again gives the same as rounding the exact number.
   */
  static BinaryNumber ofDecimal(BigInteger n, int tens) {
    int factors = Math.abs(tens);
    for (int precision = FIRST_PRECISION; ; precision *= 2) {
      BinaryNumber below = powerOfFive(factors, precision);
      BinaryNumber result = scaled(n, tens, below);
      if (below.exponent == 0) {
        return result; // no bit was dropped
      }
      BigInteger above = below.mantissa.add(BigInteger.valueOf(ERROR_PER_FACTOR * factors));
      if (result.equals(scaled(n, tens, new BinaryNumber(above, below.exponent)))) {
        return result;
      }
    }
  }

  /** A power of five, rounded down to at most {@code precision} bits in each step. */
  static BinaryNumber powerOfFive(int factors, int precision) {
    if (factors <= precision / 3) {
      return new BinaryNumber(FIVE.pow(factors), 0);
    }
    BinaryNumber root = powerOfFive(factors / 2, precision);
    BigInteger square = root.mantissa.multiply(root.mantissa);
    BigInteger power = factors % 2 == 0 ? square : square.multiply(FIVE);
    int drop = Math.max(0, power.bitLength() - precision);
    return new BinaryNumber(power.shiftRight(drop), 2 * root.exponent + drop);
  }

  private static BinaryNumber scaled(BigInteger n, int tens, BinaryNumber fives) {
    if (tens >= 0) {
      return roundedToOdd(n.multiply(fives.mantissa), tens + fives.exponent, false);
    }
    int shift = Math.max(0, RESULT_BITS + fives.mantissa.bitLength() - n.bitLength());
    BigInteger[] quotient = n.shiftLeft(shift).divideAndRemainder(fives.mantissa);
    return roundedToOdd(quotient[0], tens - fives.exponent - shift, quotient[1].signum() != 0);
  }

  private static BinaryNumber roundedToOdd(BigInteger n, int exponent, boolean hasRemainder) {
    int drop = n.bitLength() - RESULT_BITS; // a short number is padded, so that equals() works
    BigInteger kept = n.shiftRight(drop);
    boolean isInexact = hasRemainder || n.getLowestSetBit() < drop;
    return new BinaryNumber(isInexact ? kept.setBit(0) : kept, exponent + drop);
  }

  /** The number in units of {@code 2^unit}, rounded to nearest, ties to even. */
  BigInteger inUnitsOf(int unit) {
    int drop = unit - exponent;
    BigInteger kept = mantissa.shiftRight(drop);
    boolean isUp =
        drop > 0
            && mantissa.testBit(drop - 1)
            && (kept.testBit(0) || mantissa.getLowestSetBit() < drop - 1);
    return isUp ? kept.add(BigInteger.ONE) : kept;
  }
}

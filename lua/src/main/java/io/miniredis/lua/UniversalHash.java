package io.miniredis.lua;

import java.security.SecureRandom;

/**
 * Hash functions with random parameters, whose collisions an attacker cannot prepare (Carter and
 * Wegman, 1979). A string is a polynomial, evaluated modulo the prime 2^61 - 1.
 */
final class UniversalHash {
  private static final long PRIME = (1L << 61) - 1;
  private static final long POINT;
  private static final long MULTIPLIER;

  static {
    SecureRandom random = new SecureRandom();
    POINT = random.nextLong() >>> 4;
    MULTIPLIER = random.nextLong() | 1;
  }

  private UniversalHash() {}

  static int of(byte[] bytes) {
    long sum = 1;
    for (byte b : bytes) {
      long low = sum * POINT;
      sum = (low & PRIME) + (Math.multiplyHigh(sum, POINT) << 3 | low >>> 61) + (b & 0xFF);
      sum = (sum & PRIME) + (sum >>> 61);
    }
    return of(sum);
  }

  /** The low bits of the result are the best: they are the top bits of a product. */
  static int of(long bits) {
    return (int) Long.reverse(bits * MULTIPLIER);
  }
}

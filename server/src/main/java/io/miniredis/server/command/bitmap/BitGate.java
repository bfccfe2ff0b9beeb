package io.miniredis.server.command.bitmap;

import static io.miniredis.server.value.bytes.ByteArrayViews.LONG_LE;

/**
 * A Boolean function of two bits, applied to whole arrays. All share one loop, because each is an
 * XOR of some of the terms {@code a & b}, {@code a}, {@code b} and 1 (its algebraic normal form).
 *
 * <p>The loop takes words. For a loop of bytes, the JIT compiler chooses narrow vectors if the
 * first strings that it has seen were short.
 */
enum BitGate {
  AND(1, 0, 0, 0),
  OR(1, 1, 1, 0),
  XOR(0, 1, 1, 0),
  A_WITHOUT_B(1, 1, 0, 0),
  B_WITHOUT_A(1, 0, 1, 0),
  NOT_B(0, 0, 1, 1);

  // all ones if the function has the term
  private final long ofBoth;
  private final long ofA;
  private final long ofB;
  private final long constant;

  BitGate(long ofBoth, long ofA, long ofB, long constant) {
    this.ofBoth = -ofBoth;
    this.ofA = -ofA;
    this.ofB = -ofB;
    this.constant = -constant;
  }

  /** Replaces the first {@code n} bytes of {@code a} with the function's result. */
  void apply(byte[] a, byte[] b, int n) {
    int i = 0;
    for (; i <= n - Long.BYTES; i += Long.BYTES) {
      LONG_LE.set(a, i, of((long) LONG_LE.get(a, i), (long) LONG_LE.get(b, i)));
    }
    for (; i < n; i++) {
      a[i] = (byte) of(a[i], b[i]);
    }
  }

  private long of(long a, long b) {
    return (a & ((b & ofBoth) ^ ofA)) ^ (b & ofB) ^ constant;
  }
}

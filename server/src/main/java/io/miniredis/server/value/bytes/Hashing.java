package io.miniredis.server.value.bytes;

import static io.miniredis.server.value.bytes.ByteArrayViews.LONG_LE;

import java.security.SecureRandom;
import org.jspecify.annotations.Nullable;

/**
 * SipHash-1-3 (Aumasson and Bernstein, 2012) with a random key per process, so that attackers
 * cannot create collisions.
 */
public final class Hashing {
  private static final long K0;
  private static final long K1;

  // A simulation's key. The flag needs no fence: it is set by the thread that needs to see it.
  private static final ThreadLocal<@Nullable SeededKey> SEEDED = new InheritableThreadLocal<>();
  private static boolean anySeeded;

  static {
    SecureRandom random = new SecureRandom();
    K0 = random.nextLong();
    K1 = random.nextLong();
  }

  private Hashing() {}

  /**
   * Replaces the key for the current thread, and for the threads that it starts, so that the order
   * of hash tables follows the seed of a simulation. A table is valid only under the key with which
   * it was filled.
   */
  public static SeededKey useKey(long k0, long k1) {
    SeededKey key = new SeededKey(k0, k1);
    SEEDED.set(key);
    anySeeded = true;
    return key;
  }

  /** A key that applies until it is closed. */
  public static final class SeededKey implements AutoCloseable {
    private final long k0;
    private final long k1;
    private volatile boolean closed;

    private SeededKey(long k0, long k1) {
      this.k0 = k0;
      this.k1 = k1;
    }

    @Override
    public void close() {
      closed = true;
    }
  }

  public static long hash(byte[] a, int offset, int length) {
    if (anySeeded) {
      SeededKey key = SEEDED.get();
      if (key != null && !key.closed) {
        return hash(a, offset, length, key.k0, key.k1);
      }
    }
    return hash(a, offset, length, K0, K1);
  }

  public static long hash(Slice text) {
    return hash(text.array(), text.offset(), text.length());
  }

  public static long hash(byte[] a, int offset, int length, long k0, long k1) {
    long v0 = k0 ^ 0x736f6d6570736575L;
    long v1 = k1 ^ 0x646f72616e646f6dL;
    long v2 = k0 ^ 0x6c7967656e657261L;
    long v3 = k1 ^ 0x7465646279746573L;
    int at = offset;
    int words = offset + (length & ~7);
    for (; at < words; at += 8) {
      long m = (long) LONG_LE.get(a, at);
      v3 ^= m;
      v0 += v1;
      v2 += v3;
      v1 = Long.rotateLeft(v1, 13) ^ v0;
      v3 = Long.rotateLeft(v3, 16) ^ v2;
      v0 = Long.rotateLeft(v0, 32);
      v2 += v1;
      v0 += v3;
      v1 = Long.rotateLeft(v1, 17) ^ v2;
      v3 = Long.rotateLeft(v3, 21) ^ v0;
      v2 = Long.rotateLeft(v2, 32);
      v0 ^= m;
    }
    long last = (long) length << 56;
    if (length >= 8) {
      // the last word, shifted so that only the unread bytes are left
      int rest = length & 7;
      if (rest != 0) {
        last |= (long) LONG_LE.get(a, offset + length - 8) >>> (64 - 8 * rest);
      }
    } else if (offset <= a.length - 8) {
      last |= (long) LONG_LE.get(a, offset) & (1L << 8 * length) - 1;
    } else {
      for (int i = 0; i < length; i++) {
        last |= (a[at + i] & 0xffL) << (8 * i);
      }
    }
    v3 ^= last;
    v0 += v1;
    v2 += v3;
    v1 = Long.rotateLeft(v1, 13) ^ v0;
    v3 = Long.rotateLeft(v3, 16) ^ v2;
    v0 = Long.rotateLeft(v0, 32);
    v2 += v1;
    v0 += v3;
    v1 = Long.rotateLeft(v1, 17) ^ v2;
    v3 = Long.rotateLeft(v3, 21) ^ v0;
    v2 = Long.rotateLeft(v2, 32);
    v0 ^= last;
    v2 ^= 0xff;
    for (int i = 0; i < 3; i++) {
      v0 += v1;
      v2 += v3;
      v1 = Long.rotateLeft(v1, 13) ^ v0;
      v3 = Long.rotateLeft(v3, 16) ^ v2;
      v0 = Long.rotateLeft(v0, 32);
      v2 += v1;
      v0 += v3;
      v1 = Long.rotateLeft(v1, 17) ^ v2;
      v3 = Long.rotateLeft(v3, 21) ^ v0;
      v2 = Long.rotateLeft(v2, 32);
    }
    return v0 ^ v1 ^ v2 ^ v3;
  }
}

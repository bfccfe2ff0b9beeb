package io.miniredis.server.value.string;

import static io.miniredis.server.value.bytes.ByteArrayViews.LONG_LE;
import static io.miniredis.server.value.bytes.ByteArrayViews.SHORT_LE;
import static io.miniredis.server.value.string.HyperLogLog.HEADER;
import static io.miniredis.server.value.string.HyperLogLog.REGISTERS;
import static io.miniredis.server.value.string.HyperLogLog.REGISTER_BITS;

import io.miniredis.server.value.bytes.Slice;
import java.util.Arrays;

/**
 * The union of {@link HyperLogLog}s: the maximum of each register.
 *
 * <p>The registers stay packed as in the dense encoding, eight in the low six bytes of a word, and
 * a few operations on two words compare all eight. An instance has 48 KiB, and can be reused.
 */
public final class HyperLogLogUnion {
  private static final int PER_WORD = 8;
  private static final int WORD_BYTES = PER_WORD * REGISTER_BITS / Byte.SIZE;
  // accessed before a word rather than after it, since the last one ends the array
  private static final int UNUSED = Long.BYTES - WORD_BYTES;
  private static final int VALUES = 1 << REGISTER_BITS;

  /** The highest bit of each register of a word. */
  private static final long HIGHS = 0x820820820820L;

  private final long[] words = new long[REGISTERS / PER_WORD];
  private final long[] added = new long[REGISTERS / PER_WORD];
  private final int[] pairs = new int[VALUES * VALUES]; // all 0 between estimates
  private boolean isEmpty = true;
  private boolean anyDense;

  /** Makes the union empty. */
  public void clear() {
    Arrays.fill(words, 0);
    isEmpty = true;
    anyDense = false;
  }

  /** Adds a HyperLogLog. Returns false if its registers are corrupt. */
  public boolean add(Slice hll) {
    boolean isFirst = isEmpty;
    isEmpty = false;
    if (!HyperLogLog.isDense(hll)) {
      return SparseRegisters.forEach(hll, this::raise);
    }
    anyDense = true;
    read(hll.array(), hll.offset() + HEADER, isFirst ? words : added);
    if (!isFirst) {
      raiseAll(words, added);
    }
    return true;
  }

  private static void read(byte[] a, int from, long[] words) {
    for (int i = 0; i < REGISTERS / PER_WORD; i++) {
      words[i] = (long) LONG_LE.get(a, from - UNUSED + i * WORD_BYTES) >>> UNUSED * Byte.SIZE;
    }
  }

  /** Writes backwards, and each word with two bytes before it, which the next one replaces. */
  private static void write(long[] words, byte[] a) {
    short endOfHeader = (short) SHORT_LE.get(a, HEADER - UNUSED);
    for (int i = REGISTERS / PER_WORD - 1; i >= 0; i--) {
      LONG_LE.set(a, HEADER - UNUSED + i * WORD_BYTES, words[i] << UNUSED * Byte.SIZE);
    }
    SHORT_LE.set(a, HEADER - UNUSED, endOfHeader);
  }

  /** The JIT vectorizes this loop, but not one that also reads words of six bytes. */
  private static void raiseAll(long[] words, long[] others) {
    for (int i = 0; i < REGISTERS / PER_WORD; i++) {
      words[i] = max(words[i], others[i]);
    }
  }

  private void raise(int register, int value) {
    int i = register / PER_WORD;
    words[i] = max(words[i], (long) value << register % PER_WORD * REGISTER_BITS);
  }

  /** The greater of each two registers. */
  private static long max(long a, long b) {
    long differing = a ^ b;
    long lowBitsOfA = (a | HIGHS) - (b & ~HIGHS); // a high bit stays if the bits below are no less
    long ofA = ((differing & a) | (~differing & lowBitsOfA)) & HIGHS;
    return b ^ (differing & ((ofA << 1) - (ofA >>> REGISTER_BITS - 1)));
  }

  /** Estimates the number of distinct elements. */
  public long estimate() {
    int mask = VALUES * VALUES - 1;
    for (long word : words) { // counting two registers at once halves the work
      pairs[(int) word & mask]++;
      pairs[(int) (word >>> 2 * REGISTER_BITS) & mask]++;
      pairs[(int) (word >>> 4 * REGISTER_BITS) & mask]++;
      pairs[(int) (word >>> 6 * REGISTER_BITS) & mask]++;
    }
    int[] histogram = new int[VALUES];
    for (int pair = 0; pair < pairs.length; pair++) {
      if (pairs[pair] != 0) {
        histogram[pair % VALUES] += pairs[pair];
        histogram[pair / VALUES] += pairs[pair];
        pairs[pair] = 0;
      }
    }
    return CardinalityEstimator.estimate(histogram, REGISTERS);
  }

  /**
   * Stores the union in a HyperLogLog that is empty or was added. It becomes dense if any of the
   * added ones is.
   *
   * @param maxSparse the maximum length in bytes of the sparse encoding
   */
  public void storeIn(StringValue hll, long maxSparse) {
    if (anyDense) {
      HyperLogLog.toDense(hll);
      byte[] a = hll.array();
      write(words, a);
    } else {
      SparseRegisters.Cursor cursor = new SparseRegisters.Cursor();
      for (int i = 0; i < words.length; i++) {
        int register = i * PER_WORD;
        for (long rest = words[i]; rest != 0; rest >>>= REGISTER_BITS, register++) {
          if (rest % VALUES != 0) {
            HyperLogLog.raise(hll, register, (int) (rest % VALUES), maxSparse, cursor);
          }
        }
      }
    }
    HyperLogLog.forgetEstimate(hll);
  }
}

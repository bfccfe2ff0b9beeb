package io.miniredis.server.value.string;

import io.miniredis.server.value.bytes.MurmurHash;
import io.miniredis.server.value.bytes.Slice;
import org.jspecify.annotations.Nullable;

/**
 * A HyperLogLog: estimates the number of distinct elements in at most 12 KiB. It is a string with
 * exactly Redis's format, so that such strings can be exchanged with Redis.
 *
 * <p>A header of 16 bytes: {@code HYLL}; the encoding, 0 dense, 1 sparse; three unused bytes; the
 * cached estimate, little-endian, whose highest bit marks it as stale. Then the {@value #REGISTERS}
 * registers: the dense encoding has 6 bits each, lowest bits first; for the sparse one see {@link
 * SparseRegisters}. A register contains the longest run of zeros, plus 1, at the end of the hash of
 * any element that maps to it. (P. Flajolet and others, "HyperLogLog: the analysis of a
 * near-optimal cardinality estimation algorithm", 2007.)
 */
public final class HyperLogLog {
  public static final int REGISTERS = 1 << 14;

  /** Result of {@link #add}: nothing changed. */
  public static final int UNCHANGED = 0;

  /** Result of {@link #add}: a register has changed. */
  public static final int CHANGED = 1;

  /** Result of {@link #add}: the string is not a valid HyperLogLog. */
  public static final int CORRUPT = -1;

  static final int HEADER = 16;
  static final int REGISTER_BITS = 6;

  private static final int DENSE_LENGTH = HEADER + REGISTERS * REGISTER_BITS / 8;
  private static final int ENCODING = 4;
  private static final int ESTIMATE = 8;
  private static final int ESTIMATE_END = 15;
  private static final byte DENSE = 0;
  private static final byte SPARSE = 1;
  private static final long SEED = 0xadc83b19L;

  private HyperLogLog() {}

  /** Creates an empty sparse HyperLogLog, with a cached estimate of 0. */
  public static StringValue create() {
    byte[] bytes = new byte[HEADER + 2];
    bytes[0] = 'H';
    bytes[1] = 'Y';
    bytes[2] = 'L';
    bytes[3] = 'L';
    bytes[ENCODING] = SPARSE;
    SparseRegisters.allZero(bytes, HEADER);
    return StringValue.owning(bytes);
  }

  /** Whether a string has the header of a HyperLogLog. */
  public static boolean isHyperLogLog(Slice bytes) {
    return bytes.length() >= HEADER
        && bytes.byteAt(0) == 'H'
        && bytes.byteAt(1) == 'Y'
        && bytes.byteAt(2) == 'L'
        && bytes.byteAt(3) == 'L'
        && (bytes.byteAt(ENCODING) == SPARSE
            || (bytes.byteAt(ENCODING) == DENSE && bytes.length() == DENSE_LENGTH));
  }

  /** Whether the encoding is dense. */
  public static boolean isDense(Slice hll) {
    return hll.byteAt(ENCODING) == DENSE;
  }

  private static boolean isDense(StringValue hll) {
    return hll.array()[ENCODING] == DENSE;
  }

  // ---- adding

  /**
   * Adds an element. If a register changes, the caller must {@linkplain #forgetEstimate invalidate}
   * the cached estimate.
   *
   * @param maxSparse the maximum length in bytes of the sparse encoding
   * @return {@link #UNCHANGED}, {@link #CHANGED} or {@link #CORRUPT}
   */
  public static int add(StringValue hll, Slice element, long maxSparse) {
    long hash = MurmurHash.hash(element, SEED);
    int register = (int) hash & (REGISTERS - 1);
    int run = Long.numberOfTrailingZeros(hash >>> 14 | 1L << 50) + 1;
    return raise(hll, register, run, maxSparse);
  }

  /** Raises a register to a value if it is lower. Returns the same as {@link #add}. */
  public static int raise(StringValue hll, int register, int value, long maxSparse) {
    return raise(hll, register, value, maxSparse, null);
  }

  /**
   * As {@link #raise(StringValue, int, int, long)}, with the cursor of earlier, lower registers.
   */
  static int raise(
      StringValue hll,
      int register,
      int value,
      long maxSparse,
      SparseRegisters.@Nullable Cursor cursor) {
    if (!isDense(hll)) {
      int outcome = SparseRegisters.raise(hll, register, value, maxSparse, cursor);
      if (outcome != SparseRegisters.NO_ROOM) {
        return outcome;
      }
      if (!toDense(hll)) {
        return CORRUPT;
      }
    }
    byte[] bytes = hll.array();
    if (register(bytes, HEADER, register) >= value) {
      return UNCHANGED;
    }
    setRegister(bytes, HEADER, register, value);
    return CHANGED;
  }

  /** Invalidates the cached estimate. */
  public static void forgetEstimate(StringValue hll) {
    hll.array()[ESTIMATE_END] |= (byte) 0x80;
  }

  /** Converts to the dense encoding. Returns false if the registers are corrupt. */
  public static boolean toDense(StringValue hll) {
    if (isDense(hll)) {
      return true;
    }
    byte[] dense = new byte[DENSE_LENGTH];
    if (!SparseRegisters.forEach(
        hll.view(new Slice()), (register, value) -> setRegister(dense, HEADER, register, value))) {
      return false;
    }
    System.arraycopy(hll.array(), 0, dense, 0, HEADER);
    dense[ENCODING] = DENSE;
    hll.replace(dense);
    return true;
  }

  // ---- reading

  /** The cached estimate, or -1 if it is stale. */
  public static long keptEstimate(Slice hll) {
    if (hll.byteAt(ESTIMATE_END) < 0) {
      return -1;
    }
    long estimate = 0;
    for (int i = ESTIMATE_END; i >= ESTIMATE; i--) {
      estimate = estimate << 8 | hll.byteAt(i) & 0xff;
    }
    return estimate;
  }

  /** Caches an estimate. */
  public static void keepEstimate(StringValue hll, long estimate) {
    byte[] bytes = hll.array();
    for (int i = ESTIMATE; i <= ESTIMATE_END; i++) {
      bytes[i] = (byte) (estimate >>> 8 * (i - ESTIMATE));
    }
  }

  /** Estimates the number of distinct elements; -1 if the registers are corrupt. */
  public static long estimate(Slice hll) {
    int[] histogram = new int[1 << REGISTER_BITS];
    if (isDense(hll)) {
      countDense(hll, histogram);
    } else if (!SparseRegisters.count(hll, histogram)) {
      return -1;
    }
    return CardinalityEstimator.estimate(histogram, REGISTERS);
  }

  private static void countDense(Slice hll, int[] histogram) {
    byte[] a = hll.array();
    int end = hll.offset() + DENSE_LENGTH;
    for (int i = hll.offset() + HEADER; i < end; i += 3) {
      int four = a[i] & 0xff | (a[i + 1] & 0xff) << 8 | (a[i + 2] & 0xff) << 16;
      histogram[four & 63]++;
      histogram[four >> 6 & 63]++;
      histogram[four >> 12 & 63]++;
      histogram[four >> 18]++;
    }
  }

  /**
   * Raises each of {@value #REGISTERS} registers, one byte each, to this HyperLogLog's if that is
   * higher. {@link HyperLogLogUnion} is faster where single registers are not needed.
   *
   * @return false if the registers are corrupt
   */
  public static boolean merge(Slice hll, byte[] registers) {
    if (!isDense(hll)) {
      return SparseRegisters.forEach(
          hll, (i, value) -> registers[i] = (byte) Math.max(registers[i], value));
    }
    byte[] a = hll.array();
    int from = hll.offset() + HEADER;
    for (int i = 0; i < REGISTERS; i++) {
      registers[i] = (byte) Math.max(registers[i], register(a, from, i));
    }
    return true;
  }

  private static int register(byte[] a, int from, int register) {
    int bit = register * REGISTER_BITS;
    int at = from + (bit >> 3);
    int shift = bit & 7;
    int low = (a[at] & 0xff) >> shift;
    return (shift <= 2 ? low : low | a[at + 1] << 8 - shift) & 63;
  }

  private static void setRegister(byte[] a, int from, int register, int value) {
    int bit = register * REGISTER_BITS;
    int at = from + (bit >> 3);
    int shift = bit & 7;
    a[at] = (byte) (a[at] & ~(63 << shift) | value << shift);
    if (shift > 2) {
      a[at + 1] = (byte) (a[at + 1] & ~(63 >> 8 - shift) | value >> 8 - shift);
    }
  }

  /** Formats the sparse registers, for PFDEBUG DECODE. */
  public static String describeSparse(Slice hll) {
    return SparseRegisters.describe(hll);
  }
}

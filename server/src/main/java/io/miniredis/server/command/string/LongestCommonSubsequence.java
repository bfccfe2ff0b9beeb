package io.miniredis.server.command.string;

import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.value.HeapMeter;
import io.miniredis.server.value.bytes.Slice;

/**
 * A longest common subsequence of two strings, by dynamic programming over prefix lengths, 64 cells
 * at a time (Hyyrö, "Bit-parallel LCS-length computation revisited", 2004).
 *
 * <p>Of several, the result is the one that Redis finds: the way back from the ends takes equal
 * bytes, else it goes up (to a shorter first string) only if that is strictly longer than left.
 * That is where a cell is longer than its left neighbor, so each cell needs only one bit, "up".
 */
final class LongestCommonSubsequence {
  /** Receives the matching ranges, last first. */
  interface RangeConsumer {
    void accept(int aStart, int bStart, int length);
  }

  private static final CommandError NO_MEMORY =
      CommandError.of("ERR Insufficient memory, failed allocating transient memory for LCS");
  private static final CommandError TOO_LARGE =
      CommandError.of(
          "ERR Insufficient memory, transient memory for LCS exceeds proto-max-bulk-len");
  private static final int MAX_ARRAY_LENGTH = Integer.MAX_VALUE - 8;

  private final Slice a;
  private final Slice b;
  private final long[] up;
  private final long rowBits;
  private final int length;

  /**
   * @param withPath whether {@link #ranges} is needed, not only {@link #length}
   * @param maxTable the limit in bytes for Redis's table, with four bytes a cell; ours is smaller
   * @param heap reserves the table
   * @throws CommandError if the table is larger than that, or does not fit the heap
   */
  LongestCommonSubsequence(Slice a, Slice b, boolean withPath, long maxTable, HeapMeter heap) {
    this.a = a;
    this.b = b;
    if ((a.length() + 1L) * (b.length() + 1L) > maxTable / 4) {
      throw TOO_LARGE;
    }
    rowBits = (b.length() + 63L) & -64;
    long words = withPath ? rowBits / 64 * a.length() : 0;
    if (words > MAX_ARRAY_LENGTH) {
      throw NO_MEMORY;
    }
    heap.add(words * Long.BYTES + a.length());
    up = new long[(int) words];
    length = fill(withPath);
  }

  int length() {
    return length;
  }

  /** Computes the table in strips of 64 columns, and returns its last cell. */
  private int fill(boolean withPath) {
    int strips = (int) (rowBits / Long.SIZE);
    long[] columnsOfByte = new long[1 << Byte.SIZE];
    byte[] carries = new byte[a.length()]; // of each row, from the last strip
    int longest = 0;
    for (int strip = 0; strip < strips; strip++) {
      int first = strip * Long.SIZE;
      int columns = Math.min(Long.SIZE, b.length() - first);
      for (int j = 0; j < columns; j++) {
        columnsOfByte[b.byteAt(first + j) & 0xff] |= 1L << j;
      }
      long level = -1; // the cells that equal their left neighbor
      for (int i = 0; i < a.length(); i++) {
        long matched = level & columnsOfByte[a.byteAt(i) & 0xff];
        long sum = level + matched + carries[i];
        carries[i] = (byte) ((matched | (level & ~sum)) >>> (Long.SIZE - 1));
        level = sum | (level - matched);
        if (withPath) {
          up[i * strips + strip] = ~level;
        }
      }
      longest += Long.bitCount(~level);
      for (int j = 0; j < columns; j++) {
        columnsOfByte[b.byteAt(first + j) & 0xff] = 0;
      }
    }
    return longest;
  }

  /** Passes the matching ranges to the consumer. */
  void ranges(RangeConsumer consumer) {
    int i = a.length();
    int j = b.length();
    int run = 0;
    while (i > 0 && j > 0) {
      if (a.byteAt(i - 1) == b.byteAt(j - 1)) {
        i--;
        j--;
        run++;
        continue;
      }
      if (run > 0) {
        consumer.accept(i, j, run);
        run = 0;
      }
      if (isUp(i - 1, j - 1)) {
        i--;
      } else {
        j--;
      }
    }
    if (run > 0) {
      consumer.accept(i, j, run);
    }
  }

  private boolean isUp(int i, int j) {
    return (up[(int) (i * (rowBits / 64)) + (j >> 6)] & (1L << j)) != 0;
  }

  /** The subsequence itself. */
  byte[] bytes() {
    byte[] result = new byte[length];
    int[] at = {length};
    ranges((aStart, bStart, n) -> {
      at[0] -= n;
      System.arraycopy(a.array(), a.offset() + aStart, result, at[0], n);
    });
    return result;
  }
}

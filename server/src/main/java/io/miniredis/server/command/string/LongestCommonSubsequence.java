package io.miniredis.server.command.string;

import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.value.HeapMeter;
import io.miniredis.server.value.bytes.Slice;

/**
 * A longest common subsequence of two strings, by dynamic programming over prefix lengths.
 *
 * <p>Of several, the result is the one that Redis finds: the way back from the ends takes equal
 * bytes, else it goes up (to a shorter first string) only if that is strictly longer than left. So
 * each cell needs only one bit, "up", and the lengths only one row.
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
    heap.add((words + b.length()) * Long.BYTES);
    up = new long[(int) words];
    length = withPath ? fill() : measure();
  }

  int length() {
    return length;
  }

  private int measure() {
    int[] row = new int[b.length() + 1];
    for (int i = 0; i < a.length(); i++) {
      int diagonal = 0;
      for (int j = 0; j < b.length(); j++) {
        int above = row[j + 1];
        row[j + 1] = a.byteAt(i) == b.byteAt(j) ? diagonal + 1 : Math.max(above, row[j]);
        diagonal = above;
      }
    }
    return row[b.length()];
  }

  private int fill() {
    int[] row = new int[b.length() + 1];
    for (int i = 0; i < a.length(); i++) {
      int diagonal = 0;
      int word = (int) (i * (rowBits / 64));
      for (int j = 0; j < b.length(); j++) {
        int above = row[j + 1];
        int left = row[j];
        if (a.byteAt(i) == b.byteAt(j)) {
          row[j + 1] = diagonal + 1;
        } else if (above > left) {
          row[j + 1] = above;
          up[word + (j >> 6)] |= 1L << j;
        } else {
          row[j + 1] = left;
        }
        diagonal = above;
      }
    }
    return row[b.length()];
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
    ranges(
        (aStart, bStart, n) -> {
          at[0] -= n;
          System.arraycopy(a.array(), a.offset() + aStart, result, at[0], n);
        });
    return result;
  }
}

package io.miniredis.server.value.string;

import io.miniredis.server.value.bytes.Slice;
import org.jspecify.annotations.Nullable;

/**
 * The sparse encoding of a {@link HyperLogLog}'s registers: runs of equal values, of three kinds.
 *
 * <ul>
 *   <li>{@code 00nnnnnn}: n+1 registers that are 0
 *   <li>{@code 01nnnnnn nnnnnnnn}: n+1 registers that are 0
 *   <li>{@code 1vvvvvnn}: n+1 registers that are v+1
 * </ul>
 *
 * <p>Changing a register splits a run into up to three. Runs of the same value are then merged
 * within a few runs around the change, exactly as in Redis, so that the bytes are the same.
 */
final class SparseRegisters {
  /** The result of {@link #raise} if the sparse encoding cannot represent the change. */
  static final int NO_ROOM = 2;

  private static final int MAX_VALUE = 32;
  private static final int MAX_VALUE_RUN = 4;
  private static final int MAX_SHORT_ZEROS = 64;
  private static final int JOINED_RUNS = 5;

  private SparseRegisters() {}

  /** Writes the two bytes for all registers being 0. */
  static void allZero(byte[] a, int at) {
    zeros(a, at, HyperLogLog.REGISTERS);
  }

  // ---- runs

  private static boolean isValue(int code) {
    return (code & 0x80) != 0;
  }

  private static boolean isLongZeros(int code) {
    return (code & 0xc0) == 0x40;
  }

  private static int value(int code) {
    return (code >> 2 & 31) + 1;
  }

  private static int bytes(int code) {
    return isLongZeros(code) ? 2 : 1;
  }

  /** The length of the run at an index; 0 if it is truncated. */
  private static int run(byte[] a, int at, int end) {
    int code = a[at];
    if (isValue(code)) {
      return (code & 3) + 1;
    }
    if (!isLongZeros(code)) {
      return (code & 63) + 1;
    }
    return at + 1 == end ? 0 : ((code & 63) << 8 | a[at + 1] & 0xff) + 1;
  }

  private static byte valueCode(int value, int run) {
    return (byte) (0x80 | value - 1 << 2 | run - 1);
  }

  /** Writes a run of zeros, if it is not empty. Returns the index after it. */
  private static int zeros(byte[] a, int at, int run) {
    if (run == 0) {
      return at;
    }
    if (run <= MAX_SHORT_ZEROS) {
      a[at] = (byte) (run - 1);
      return at + 1;
    }
    a[at] = (byte) (0x40 | run - 1 >> 8);
    a[at + 1] = (byte) (run - 1);
    return at + 2;
  }

  private static int values(byte[] a, int at, int value, int run) {
    if (run == 0) {
      return at;
    }
    a[at] = valueCode(value, run);
    return at + 1;
  }

  // ---- changing

  /**
   * Where the search for a register begins, while registers are raised in ascending order. It stays
   * two runs before the last change: the next run may have been joined, and is no safe start.
   */
  static final class Cursor {
    private int at = HyperLogLog.HEADER;
    private int first; // the register at which that run begins
  }

  /**
   * Raises a register to a value if it is lower.
   *
   * @param cursor null to search from the first run
   * @return {@link #NO_ROOM}, or the same as {@link HyperLogLog#add}
   */
  static int raise(
      StringValue hll, int register, int value, long maxBytes, @Nullable Cursor cursor) {
    if (value > MAX_VALUE) {
      return NO_ROOM;
    }
    byte[] a = hll.array();
    int end = hll.length();
    int at = cursor == null ? HyperLogLog.HEADER : cursor.at;
    int before = at;
    int first = cursor == null ? 0 : cursor.first;
    int firstBefore = first;
    int run = 0;
    while (at < end) {
      run = run(a, at, end);
      if (run == 0) {
        return HyperLogLog.CORRUPT;
      }
      if (register < first + run) {
        break;
      }
      if (cursor != null) {
        cursor.at = before;
        cursor.first = firstBefore;
      }
      before = at;
      firstBefore = first;
      at += bytes(a[at]);
      first += run;
    }
    if (at >= end) {
      return HyperLogLog.CORRUPT;
    }
    int code = a[at];
    if (isValue(code) && value(code) >= value) {
      return HyperLogLog.UNCHANGED;
    }
    if (run == 1 && !isLongZeros(code)) {
      a[at] = valueCode(value, 1);
    } else {
      byte[] runs = new byte[5];
      int n = split(runs, code, register - first, value, first + run - 1 - register);
      int removed = bytes(code);
      if (n > removed && end + n - removed > maxBytes) {
        return NO_ROOM;
      }
      hll.splice(at, removed, runs, n);
    }
    join(hll, before);
    HyperLogLog.forgetEstimate(hll);
    return HyperLogLog.CHANGED;
  }

  /** Encodes a run that contains one register with another value. Returns the length in bytes. */
  private static int split(byte[] runs, int code, int left, int value, int right) {
    int n;
    if (isValue(code)) {
      n = values(runs, 0, value(code), left);
      n = values(runs, n, value, 1);
      return values(runs, n, value(code), right);
    }
    n = zeros(runs, 0, left);
    n = values(runs, n, value, 1);
    return zeros(runs, n, right);
  }

  private static void join(StringValue hll, int from) {
    byte[] joined = new byte[1];
    int at = from;
    for (int runs = JOINED_RUNS; at < hll.length() && runs > 0; runs--) {
      byte[] a = hll.array();
      int code = a[at];
      if (isValue(code) && at + 1 < hll.length() && isValue(a[at + 1])) {
        int next = a[at + 1];
        int run = (code & 3) + (next & 3) + 2;
        if (value(code) == value(next) && run <= MAX_VALUE_RUN) {
          joined[0] = valueCode(value(code), run);
          hll.splice(at, 2, joined, 1);
          continue;
        }
      }
      at += bytes(code);
    }
  }

  // ---- reading

  /** Adds the registers to a histogram of their values. Returns false if they are corrupt. */
  static boolean count(Slice hll, int[] histogram) {
    byte[] a = hll.array();
    int end = hll.offset() + hll.length();
    int at = hll.offset() + HyperLogLog.HEADER;
    int registers = 0;
    while (at < end) {
      int code = a[at];
      int run = run(a, at, end);
      registers += run;
      if (run == 0 || registers > HyperLogLog.REGISTERS) {
        return false;
      }
      histogram[isValue(code) ? value(code) : 0] += run;
      at += bytes(code);
    }
    return registers == HyperLogLog.REGISTERS;
  }

  /** Receives a register that is not 0. */
  @FunctionalInterface
  interface Visitor {
    void visit(int register, int value);
  }

  /** Visits the registers that are not 0. Returns false if they are corrupt. */
  static boolean forEach(Slice hll, Visitor visitor) {
    byte[] a = hll.array();
    int end = hll.offset() + hll.length();
    int at = hll.offset() + HyperLogLog.HEADER;
    int register = 0;
    while (at < end) {
      int code = a[at];
      int run = run(a, at, end);
      if (run == 0 || register + run > HyperLogLog.REGISTERS) {
        return false;
      }
      if (isValue(code)) {
        for (int i = register; i < register + run; i++) {
          visitor.visit(i, value(code));
        }
      }
      register += run;
      at += bytes(code);
    }
    return register == HyperLogLog.REGISTERS;
  }

  /** Formats the runs: {@code Z:16380 v:1,2 z:2}. */
  static String describe(Slice hll) {
    byte[] a = hll.array();
    int end = hll.offset() + hll.length();
    int at = hll.offset() + HyperLogLog.HEADER;
    StringBuilder text = new StringBuilder();
    while (at < end) {
      int code = a[at];
      int run = run(a, at, end);
      text.append(text.isEmpty() ? "" : " ");
      if (isValue(code)) {
        text.append("v:").append(value(code)).append(',').append(run);
      } else {
        text.append(isLongZeros(code) ? "Z:" : "z:").append(run);
      }
      at += bytes(code);
    }
    return text.toString();
  }
}

package io.miniredis.lua;

import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/** What a {@link PatternMatcher} has learned about its string, by index in the pattern. */
final class PatternMemo {
  private final LuaState rt;
  private final byte[] src;
  private final @Nullable BitSet[] failures;
  private final int[] @Nullable [] balanced;

  PatternMemo(LuaState rt, byte[] src, int patternLength) {
    rt.charge(8L * patternLength);
    this.rt = rt;
    this.src = src;
    failures = new BitSet[patternLength + 1];
    balanced = new int[patternLength + 1][];
  }

  boolean hasFailed(int p, int s) {
    BitSet failed = failures[p];
    return failed != null && failed.get(s);
  }

  void fail(int p, int first, int last) {
    BitSet failed = failures[p];
    if (failed == null) {
      rt.charge(src.length / Byte.SIZE);
      failed = new BitSet(src.length + 1);
      failures[p] = failed;
    }
    failed.set(first, last + 1);
  }

  /** The end of {@code %b} for the opening byte at {@code s}; -1 if it is never closed. */
  int endOfBalanced(int p, byte open, byte close, int s) {
    int[] ends = balanced[p];
    if (ends == null) {
      rt.charge((long) Integer.BYTES * src.length);
      ends = new int[src.length];
      // From the right: each scan skips nested pairs, and ends at an opening byte without a
      // partner.
      for (int i = src.length - 1; i >= 0; i--) {
        if (src[i] == open) {
          int at = i + 1;
          while (at >= 0 && at < src.length && src[at] != close) {
            at = src[at] == open ? ends[at] : at + 1;
          }
          ends[i] = at >= 0 && at < src.length ? at + 1 : -1;
        }
      }
      balanced[p] = ends;
    }
    return ends[s];
  }
}

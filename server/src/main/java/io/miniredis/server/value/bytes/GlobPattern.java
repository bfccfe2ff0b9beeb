package io.miniredis.server.value.bytes;

import java.util.Arrays;
import java.util.BitSet;

/**
 * Matches Redis's glob patterns: {@code *}, {@code ?}, {@code [abc]}, {@code [^a-z]} and {@code \}
 * before a literal. A mismatch only retries the last star, one byte further on, which is fast for
 * ordinary patterns. If the retries add up, it changes to the bit-parallel Shift-And algorithm
 * (Baeza-Yates and Gonnet, 1992), which passes over the text once for 64 elements of the pattern.
 *
 * <p>Redis's peculiarities are kept: an unclosed class ends with the pattern, the bounds of a range
 * are signed bytes in either order, and the empty text only matches the empty pattern and a single
 * {@code *}. A pattern with more than 1000 separate stars before its end matches nothing.
 */
public final class GlobPattern {
  private static final int MAX_STARS = 1000;
  private static final int BYTE_VALUES = 256;

  private GlobPattern() {}

  public static boolean matches(Slice pattern, Slice text) {
    return matches(
        pattern.array(),
        pattern.offset(),
        pattern.length(),
        text.array(),
        text.offset(),
        text.length(),
        false);
  }

  public static boolean matches(
      byte[] pattern, int po, int pl, byte[] text, int to, int tl, boolean ignoreCase) {
    if (tl == 0) {
      return pl == 0 || (pl == 1 && pattern[po] == '*');
    }
    int prefix = 0; // most patterns begin with plain bytes, at which most texts differ
    while (!ignoreCase && prefix < Math.min(pl, tl) && isPlain(pattern[po + prefix])) {
      if (pattern[po + prefix] != text[to + prefix]) {
        return false;
      }
      prefix++;
    }
    return matchesFrom(prefix, pattern, po, pl, text, to, tl, ignoreCase);
  }

  private static boolean isPlain(byte b) {
    return b != '*' && b != '?' && b != '[' && b != '\\';
  }

  private static boolean matchesFrom(
      int prefix, byte[] pattern, int po, int pl, byte[] text, int to, int tl, boolean ignoreCase) {
    int p = po + prefix;
    int t = to + prefix;
    int pEnd = po + pl;
    int tEnd = to + tl;
    int star = -1; // index in the pattern after the last star
    int mark = 0; // index in the text where the last star was tried
    int stars = 0;
    long retried = 0;
    while (true) {
      if (p < pEnd && pattern[p] == '*') {
        while (p < pEnd && pattern[p] == '*') {
          p++;
        }
        if (p == pEnd) {
          return true;
        }
        if (++stars > MAX_STARS) {
          return false;
        }
        star = p;
        mark = t;
      } else if (t < tEnd && p < pEnd && matchesOne(pattern, p, pEnd, text[t], ignoreCase)) {
        p = next(pattern, p, pEnd);
        t++;
      } else if (t == tEnd && p == pEnd) {
        return true;
      } else {
        if (star < 0 || mark >= tEnd) {
          return false;
        }
        retried += (p < pEnd ? next(pattern, p, pEnd) : p) - star - 1;
        if (retried > (long) BYTE_VALUES * pl + 4L * tl) { // what the other way costs at least
          return matchesInParallel(pattern, po, pEnd, text, to, tl, ignoreCase);
        }
        p = star;
        t = ++mark;
      }
    }
  }

  /** As {@link #matches}, for a text that is not empty. */
  static boolean matchesInParallel(
      byte[] pattern, int from, int end, byte[] text, int to, int tl, boolean ignoreCase) {
    BitSet reached =
        new BitSet(); // the lengths of the text's prefixes that the pattern so far matches
    reached.set(0);
    long[] masks = new long[BYTE_VALUES]; // for each byte, the elements of a block that it matches
    int stars = 0;
    for (int p = from; p < end && !reached.isEmpty(); ) {
      if (pattern[p] == '*') {
        while (p < end && pattern[p] == '*') {
          p++;
        }
        if (p < end && ++stars > MAX_STARS) {
          return false;
        }
        reached.set(reached.nextSetBit(0), tl + 1);
        continue;
      }
      Arrays.fill(masks, 0);
      int count = 0;
      for (; count < Long.SIZE && p < end && pattern[p] != '*'; count++) {
        for (int b = 0; b < masks.length; b++) {
          masks[b] |= matchesOne(pattern, p, end, (byte) b, ignoreCase) ? 1L << count : 0;
        }
        p = next(pattern, p, end);
      }
      long[] starts = Arrays.copyOf(reached.toLongArray(), tl / Long.SIZE + 1);
      long[] ends = new long[starts.length];
      long state = 0;
      for (int t = reached.nextSetBit(0); t < tl; t++) {
        state = (state << 1 | (starts[t >>> 6] >>> t & 1)) & masks[text[to + t] & 0xff];
        ends[(t + 1) >>> 6] |= (state >>> (count - 1) & 1) << (t + 1);
      }
      reached = BitSet.valueOf(ends);
    }
    return reached.get(tl);
  }

  /** The index after the pattern element at {@code p}. */
  private static int next(byte[] pattern, int p, int end) {
    if (pattern[p] == '\\' && p + 1 < end) {
      return p + 2;
    }
    if (pattern[p] != '[') {
      return p + 1;
    }
    int i = p + 1;
    if (i < end && pattern[i] == '^') {
      i++;
    }
    while (i < end && pattern[i] != ']') {
      i += pattern[i] == '\\' && i + 1 < end ? 2 : i + 2 < end && pattern[i + 1] == '-' ? 3 : 1;
    }
    return Math.min(i + 1, end);
  }

  private static boolean matchesOne(byte[] pattern, int p, int end, byte c, boolean ignoreCase) {
    byte b = pattern[p];
    if (b == '?') {
      return true;
    }
    if (b == '[') {
      return inClass(pattern, p + 1, end, c, ignoreCase);
    }
    if (b == '\\' && p + 1 < end) {
      b = pattern[p + 1];
    }
    return fold(b, ignoreCase) == fold(c, ignoreCase);
  }

  private static boolean inClass(byte[] pattern, int from, int end, byte c, boolean ignoreCase) {
    int i = from;
    boolean negated = i < end && pattern[i] == '^';
    if (negated) {
      i++;
    }
    int wanted = fold(c, ignoreCase);
    boolean found = false;
    while (i < end && pattern[i] != ']') {
      if (pattern[i] == '\\' && i + 1 < end) {
        found |= pattern[i + 1] == c;
        i += 2;
      } else if (i + 2 < end && pattern[i + 1] == '-') {
        byte low = (byte) Math.min(pattern[i], pattern[i + 2]);
        byte high = (byte) Math.max(pattern[i], pattern[i + 2]);
        found |= wanted >= fold(low, ignoreCase) && wanted <= fold(high, ignoreCase);
        i += 3;
      } else {
        found |= fold(pattern[i], ignoreCase) == wanted;
        i++;
      }
    }
    return found != negated;
  }

  private static int fold(byte b, boolean ignoreCase) {
    return ignoreCase && b >= 'A' && b <= 'Z' ? b + 32 : b;
  }
}

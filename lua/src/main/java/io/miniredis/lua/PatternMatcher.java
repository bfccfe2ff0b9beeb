package io.miniredis.lua;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Matches Lua patterns by backtracking. Once that has taken many more steps than the string has
 * bytes, it memoizes failures, so that {@code %s+$} or {@code (.-),} take linear time on any
 * string. Patterns with back references are exempt, since their failures depend on the captures.
 *
 * <p>The choice points are on an explicit stack, so a pattern may have any number of repetitions.
 */
final class PatternMatcher {
  private static final int MAX_CAPTURES = 32;
  private static final int UNFINISHED = -1;
  private static final int POSITION = -2;
  private static final int ESCAPE = '%';
  private static final int BYTES_PER_FUEL = 16; // bytes examined per unit of fuel

  private static final int STEPS_PER_BYTE = 8; // before failures are memoized
  private static final int FREE_STEPS = 1024;
  private static final int MAX_SKIPPED = 1 << 16; // comparisons between two checks of the fuel
  private static final int UNKNOWN = -1;
  private static final int NO_ITEM = 0;

  // The fields of a choice point.
  private static final int OPERATOR = 0; // the index of a quantifier or parenthesis in the pattern
  private static final int ITEM = 1; // the index of what it repeats, or the number of its capture
  private static final int FIRST = 2; // the index in the string after the fewest repetitions
  private static final int TRIED = 3; // the index after the repetitions that are being tried
  private static final int FIELDS = 4;

  private final LuaState rt;
  private final byte[] src;
  private final byte[] pat;
  private final int patEnd; // a pattern ends at its first zero byte
  private int level;
  private int[] choices = new int[4 * FIELDS];
  private int top; // the used length of the choices
  private final int[] starts = new int[MAX_CAPTURES];
  private final int[] lengths = new int[MAX_CAPTURES];
  private int required; // the index of the item that a match must begin with
  private int requiredEnd = UNKNOWN;
  private long stepsLeft;
  private @Nullable PatternMemo memo;

  PatternMatcher(LuaState rt, LuaString src, LuaString pat) {
    this.rt = rt;
    stepsLeft = FREE_STEPS + (long) STEPS_PER_BYTE * src.length();
    this.src = src.bytes;
    this.pat = pat.bytes;
    int end = 0;
    while (end < this.pat.length && this.pat[end] != 0) {
      end++;
    }
    patEnd = end;
  }

  /** Memoizes failures from now on, if the pattern allows it. */
  void memoize() {
    stepsLeft = Long.MAX_VALUE;
    memo = hasBackReference() ? null : new PatternMemo(rt, src, patEnd);
  }

  boolean isAnchored() {
    return patEnd > 0 && pat[0] == '^';
  }

  /** Matches at an index of the string. Returns the end of the match, or -1. */
  int match(int from) {
    return match(from, isAnchored() ? 1 : 0);
  }

  /** Matches as {@link #match(int)} does, but treats {@code ^} as an ordinary character. */
  int matchUnanchored(int from) {
    return match(from, 0);
  }

  /**
   * Returns the first index from {@code from} on at which an unanchored match may begin: it skips
   * the bytes that the pattern's first item rules out. That is at most the string's length.
   */
  int nextCandidate(int from) {
    if (requiredEnd == UNKNOWN) {
      findRequiredItem();
    }
    int s = from;
    if (requiredEnd != NO_ITEM) {
      int stop =
          (int) Math.min(src.length, (long) from + MAX_SKIPPED / (requiredEnd - required) + 1);
      while (s < stop && !single(src[s] & 0xFF, required, requiredEnd)) {
        s++;
      }
      rt.burn((s - from) * (requiredEnd - required) / BYTES_PER_FUEL);
    }
    return s;
  }

  /** Finds the item that the first byte of each match must satisfy, if there is one. */
  private void findRequiredItem() {
    requiredEnd = NO_ITEM;
    required = at(0) == '(' ? 1 : 0;
    int kind = at(required);
    int next = at(required + 1);
    boolean isSpecial =
        kind == ESCAPE ? next == 'b' || next == 'f' || isDigit(next) : "()^$\0".indexOf(kind) >= 0;
    if (!isSpecial) {
      int end = classEnd(required);
      requiredEnd = "?*-".indexOf(at(end)) < 0 ? end : NO_ITEM;
    }
  }

  private int at(int p) {
    return p < patEnd ? pat[p] & 0xFF : 0;
  }

  private int match(int from, int pattern) {
    level = 0;
    top = 0;
    int end = advance(from, pattern);
    while (end < 0 && top > 0) {
      end = backtrack();
    }
    return end;
  }

  private boolean hasBackReference() {
    for (int p = 0; p < patEnd; p++) {
      if (pat[p] == ESCAPE && isDigit(at(p + 1))) {
        return true;
      }
    }
    return false;
  }

  private boolean hasFailed(int p, int s) {
    return memo != null && memo.hasFailed(p, s);
  }

  /**
   * Notes that the repetition of the quantifier at {@code p}, with all that follows, matches at no
   * index from {@code first} to {@code last}.
   */
  private void fail(int p, int first, int last) {
    if (memo != null) {
      memo.fail(p, first, last);
    }
  }

  /** Matches by the first alternative of each choice. Returns the end of the match, or -1. */
  private int advance(int from, int pattern) {
    if (--stepsLeft < 0) {
      memoize();
    }
    int s = from;
    int p = pattern;
    while (p < patEnd) {
      rt.burn(1);
      switch (pat[p]) {
        case '(' -> {
          boolean isPosition = at(p + 1) == ')';
          startCapture(s, p, isPosition ? POSITION : UNFINISHED);
          p += isPosition ? 2 : 1;
          continue;
        }
        case ')' -> {
          endCapture(s, p++);
          continue;
        }
        case '$' -> {
          if (p + 1 == patEnd) {
            return s == src.length ? s : -1;
          }
        }
        case ESCAPE -> {
          int next = at(p + 1);
          if (next == 'b') {
            s = matchBalance(s, p + 2);
            if (s < 0) {
              return -1;
            }
            p += 4;
            continue;
          }
          if (next == 'f') {
            p = matchFrontier(s, p + 2);
            if (p < 0) {
              return -1;
            }
            continue;
          }
          if (next >= '0' && next <= '9') {
            s = matchCapture(s, next);
            if (s < 0) {
              return -1;
            }
            p += 2;
            continue;
          }
        }
        default -> {}
      }
      int end = classEnd(p);
      int quantifier = at(end);
      boolean isOptional = quantifier == '?' || quantifier == '*' || quantifier == '-';
      if (!isOptional && !isAt(s++, p, end)) {
        return -1;
      }
      if (isOptional || quantifier == '+') {
        if (hasFailed(end, s)) {
          return -1;
        }
        int first = s;
        if (quantifier == '?') {
          s += isAt(s, p, end) ? 1 : 0;
        } else if (quantifier != '-') {
          s = skipAll(s, p, end);
        }
        push(end++, p, first, s);
      }
      p = end;
    }
    return s;
  }

  private boolean isAt(int s, int p, int end) {
    return s < src.length && single(src[s] & 0xFF, p, end);
  }

  private int skipAll(int from, int p, int end) {
    int last = from;
    while (isAt(last, p, end) && !hasFailed(end, last + 1)) {
      last++;
    }
    rt.burn((last - from) / BYTES_PER_FUEL);
    return last;
  }

  private void push(int operator, int item, int first, int tried) {
    if (top == choices.length) {
      rt.charge((long) Integer.BYTES * top);
      choices = Arrays.copyOf(choices, 2 * top);
    }
    choices[top + OPERATOR] = operator;
    choices[top + ITEM] = item;
    choices[top + FIRST] = first;
    choices[top + TRIED] = tried;
    top += FIELDS;
  }

  /** Advances by the next alternative of the last choice, or else undoes it and returns -1. */
  private int backtrack() {
    int choice = top - FIELDS;
    int operator = choices[choice + OPERATOR];
    int item = choices[choice + ITEM];
    int first = choices[choice + FIRST];
    int tried = choices[choice + TRIED];
    switch (pat[operator]) {
      case '(' -> level--;
      case ')' -> lengths[item] = UNFINISHED;
      case '-' -> {
        if (isAt(tried, item, operator) && !hasFailed(operator, tried + 1)) {
          return advance(++choices[choice + TRIED], operator + 1);
        }
        fail(operator, first, tried);
      }
      default -> {
        if (tried == first || pat[operator] != '?') { // it has tried all that begins here
          fail(operator, tried, tried);
        }
        if (tried > first) {
          return advance(--choices[choice + TRIED], operator + 1);
        }
      }
    }
    top = choice;
    return -1;
  }

  private void startCapture(int s, int p, int length) {
    if (level >= MAX_CAPTURES) {
      throw LuaError.of("too many captures");
    }
    starts[level] = s;
    lengths[level] = length;
    push(p, level++, s, s);
  }

  private void endCapture(int s, int p) {
    int l = -1;
    for (int i = level - 1; i >= 0 && l < 0; i--) {
      l = lengths[i] == UNFINISHED ? i : -1;
    }
    if (l < 0) {
      throw LuaError.of("invalid pattern capture");
    }
    lengths[l] = s - starts[l];
    push(p, l, s, s);
  }

  private int matchBalance(int from, int p) {
    if (p >= patEnd || p + 1 >= patEnd) {
      throw LuaError.of("unbalanced pattern");
    }
    if (from >= src.length || src[from] != pat[p]) {
      return -1;
    }
    if (memo != null) {
      return memo.endOfBalanced(p, pat[p], pat[p + 1], from);
    }
    int nested = 1;
    for (int s = from + 1; s < src.length; s++) {
      stepsLeft--;
      if (s % BYTES_PER_FUEL == 0) {
        rt.burn(1);
      }
      if (src[s] == pat[p + 1]) {
        if (--nested == 0) {
          return s + 1;
        }
      } else if (src[s] == pat[p]) {
        nested++;
      }
    }
    return -1;
  }

  /** Matches {@code %f}. Returns the index in the pattern to continue at, or -1. */
  private int matchFrontier(int s, int p) {
    if (at(p) != '[') {
      throw LuaError.of("missing '[' after '%f' in pattern");
    }
    int end = classEnd(p);
    int before = s == 0 ? 0 : src[s - 1] & 0xFF;
    int here = s == src.length ? 0 : src[s] & 0xFF;
    return !set(before, p, end - 1) && set(here, p, end - 1) ? end : -1;
  }

  private int matchCapture(int s, int digit) {
    int l = digit - '1';
    if (l < 0 || l >= level || lengths[l] == UNFINISHED) {
      throw LuaError.of("invalid capture index");
    }
    int n = lengths[l];
    if (n < 0 || src.length - s < n) {
      return -1;
    }
    rt.burn(n / BYTES_PER_FUEL);
    for (int i = 0; i < n; i++) {
      if (src[starts[l] + i] != src[s + i]) {
        return -1;
      }
    }
    return s + n;
  }

  // ---- classes

  private int classEnd(int from) {
    int p = from;
    int c = pat[p++];
    if (c == ESCAPE) {
      if (p >= patEnd) {
        throw LuaError.of("malformed pattern (ends with '%')");
      }
      return p + 1;
    }
    if (c == '[') {
      if (at(p) == '^') {
        p++;
      }
      do { // a leading ] is an ordinary character
        if (p >= patEnd) {
          throw LuaError.of("malformed pattern (missing ']')");
        }
        if (pat[p++] == ESCAPE && p < patEnd) {
          p++;
        }
      } while (at(p) != ']');
      rt.burn((p - from) / BYTES_PER_FUEL);
      return p + 1;
    }
    return p;
  }

  private boolean single(int c, int p, int end) {
    return switch (pat[p]) {
      case '.' -> true;
      case ESCAPE -> inClass(c, pat[p + 1] & 0xFF);
      case '[' -> set(c, p, end - 1);
      default -> (pat[p] & 0xFF) == c;
    };
  }

  /** Whether a character is in the set of the pattern between {@code from} and {@code end}. */
  private boolean set(int c, int from, int end) {
    int p = from;
    rt.burn((end - from) / BYTES_PER_FUEL);
    boolean sense = true;
    if (at(p + 1) == '^') {
      sense = false;
      p++;
    }
    while (++p < end) {
      if (pat[p] == ESCAPE) {
        p++;
        if (inClass(c, at(p))) {
          return sense;
        }
      } else if (at(p + 1) == '-' && p + 2 < end) {
        p += 2;
        if ((pat[p - 2] & 0xFF) <= c && c <= (pat[p] & 0xFF)) {
          return sense;
        }
      } else if ((pat[p] & 0xFF) == c) {
        return sense;
      }
    }
    return !sense;
  }

  private static boolean inClass(int c, int letter) {
    boolean result;
    switch (letter | 0x20) {
      case 'a' -> result = isLetter(c);
      case 'c' -> result = c < 32 || c == 127;
      case 'd' -> result = isDigit(c);
      case 'l' -> result = c >= 'a' && c <= 'z';
      case 'p' -> result = c > 32 && c < 127 && !isLetter(c) && !isDigit(c);
      case 's' -> result = LuaNumbers.isSpace(c);
      case 'u' -> result = c >= 'A' && c <= 'Z';
      case 'w' -> result = isLetter(c) || isDigit(c);
      case 'x' -> result = isDigit(c) || ((c | 0x20) >= 'a' && (c | 0x20) <= 'f');
      case 'z' -> result = c == 0;
      default -> {
        return letter == c;
      }
    }
    if (!isLetter(letter)) {
      return letter == c;
    }
    return (letter & 0x20) != 0 == result;
  }

  private static boolean isLetter(int c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
  }

  private static boolean isDigit(int c) {
    return c >= '0' && c <= '9';
  }

  // ---- captures

  /** The number of captures; the whole match counts as one if there are none. */
  int captures(boolean wholeIfNone) {
    return level == 0 && wholeIfNone ? 1 : level;
  }

  /** Returns a capture, counted from 0, of a match from {@code s} to {@code end}. */
  Object capture(int i, int s, int end) {
    if (i >= level) {
      if (i != 0) {
        throw LuaError.of("invalid capture index");
      }
      return part(s, end - s);
    }
    if (lengths[i] == UNFINISHED) {
      throw LuaError.of("unfinished capture");
    }
    return lengths[i] == POSITION ? (Object) (starts[i] + 1.0) : part(starts[i], lengths[i]);
  }

  private LuaString part(int from, int length) {
    rt.charge(40L + length);
    return LuaString.of(src, from, length);
  }

  /** Appends the whole match. */
  void writeWhole(int s, int end, LuaBuffer out) {
    out.write(src, s, end - s);
  }

  /** Returns all captures, after {@code first}. */
  Object[] captures(int s, int end, boolean wholeIfNone, Object... first) {
    int n = captures(wholeIfNone);
    Object[] all = new Object[first.length + n];
    System.arraycopy(first, 0, all, 0, first.length);
    for (int i = 0; i < n; i++) {
      all[first.length + i] = capture(i, s, end);
    }
    return all;
  }
}

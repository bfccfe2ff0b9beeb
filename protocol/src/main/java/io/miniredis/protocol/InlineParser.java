package io.miniredis.protocol;

import java.util.Arrays;

/**
 * Splits a line into words as Redis does, and resolves quotes and escapes: an inline request, or a
 * line of a configuration file. An instance reuses its buffers, and is not thread-safe.
 *
 * <p>Words are separated by white space. {@code "..."} supports {@code \n \r \t \b \a \xHH}, and
 * {@code \c} for any other c; {@code '...'} supports only {@code \'}. White space or the end of the
 * line must follow a closing quote. A quote may open within a word.
 */
public final class InlineParser {
  private static final int KEPT_BYTES = 1024;
  private static final int KEPT_WORDS = 64;

  private byte[] text = LittleEndian.EMPTY;
  private int size;
  private long[] spans = new long[0];
  private int count;
  private int firstHash;
  private int firstLoneHash;

  /** Splits a line. Returns the number of words, or -1 if the quotes are unbalanced. */
  public int split(byte[] line, int from, int length) {
    prepare(length);
    int end = from + length;
    int at = from;
    while (true) {
      while (at < end && isSpace(line[at])) {
        at++;
      }
      if (at == end) {
        return count;
      }
      if (line[at] == '#') {
        noteHash(line, at, end);
      }
      int start = size;
      at = word(line, at, end);
      if (at < 0) {
        return -1;
      }
      if (count == spans.length) {
        spans = Arrays.copyOf(spans, Math.max(8, count * 2));
      }
      spans[count++] = ((long) start << 32) | (size - start);
    }
  }

  /** The resolved words, concatenated. */
  byte[] text() {
    return text;
  }

  /**
   * The position of a word in {@link #text()}: the offset in the upper half, the length in the
   * lower half.
   */
  long span(int i) {
    return spans[i];
  }

  /** A copy of a word of the last line. */
  public byte[] copyOfWord(int i) {
    int offset = (int) (spans[i] >>> 32);
    return Arrays.copyOfRange(text, offset, offset + (int) spans[i]);
  }

  /**
   * The index of the first word that begins with an unquoted {@code #}, or -1. Redis has no
   * comments within a line, but people write them. Also known if a later quote is unbalanced.
   */
  public int firstHash() {
    return firstHash;
  }

  /** As {@link #firstHash}, for a word that consists only of {@code #}. */
  public int firstLoneHash() {
    return firstLoneHash;
  }

  private void noteHash(byte[] line, int at, int end) {
    while (at < end && line[at] == '#') {
      at++;
    }
    if (firstHash < 0) {
      firstHash = count;
    }
    if (firstLoneHash < 0 && (at == end || isSpace(line[at]))) {
      firstLoneHash = count;
    }
  }

  void reset() {
    prepare(0);
  }

  private void prepare(int length) {
    size = 0;
    count = 0;
    firstHash = -1;
    firstLoneHash = -1;
    if (text.length < length || text.length > KEPT_BYTES) {
      text = length == 0 ? LittleEndian.EMPTY : new byte[length];
    }
    if (spans.length > KEPT_WORDS) {
      spans = new long[0];
    }
  }

  /** Parses one word; returns the index after it, or -1 if a quote is not closed properly. */
  private int word(byte[] line, int at, int end) {
    while (at < end) {
      byte c = line[at];
      switch (c) {
        case ' ', '\n', '\r', '\t' -> {
          return at;
        }
        case '"', '\'' -> {
          int after = c == '"' ? doubleQuoted(line, at + 1, end) : singleQuoted(line, at + 1, end);
          return after == end || (after > 0 && isSpace(line[after])) ? after : -1;
        }
        default -> {
          text[size++] = c;
          at++;
        }
      }
    }
    return at;
  }

  private int singleQuoted(byte[] line, int at, int end) {
    while (at < end) {
      byte c = line[at];
      if (c == '\\' && at + 1 < end && line[at + 1] == '\'') {
        c = '\'';
        at++;
      } else if (c == '\'') {
        return at + 1;
      }
      text[size++] = c;
      at++;
    }
    return -1;
  }

  private int doubleQuoted(byte[] line, int at, int end) {
    while (at < end) {
      byte c = line[at];
      if (c == '"') {
        return at + 1;
      }
      if (c == '\\' && at + 1 < end) {
        int code = at + 3 < end && line[at + 1] == 'x' ? hex(line[at + 2], line[at + 3]) : -1;
        at += code >= 0 ? 3 : 1;
        c = code >= 0 ? (byte) code : unescape(line[at]);
      }
      text[size++] = c;
      at++;
    }
    return -1;
  }

  private static byte unescape(byte c) {
    return switch (c) {
      case 'n' -> '\n';
      case 'r' -> '\r';
      case 't' -> '\t';
      case 'b' -> '\b';
      case 'a' -> 7;
      default -> c;
    };
  }

  private static int hex(byte high, byte low) {
    int h = Character.digit(high, 16);
    int l = Character.digit(low, 16);
    return h < 0 || l < 0 ? -1 : (h << 4) | l;
  }

  private static boolean isSpace(byte c) {
    return c == ' ' || (c >= '\t' && c <= '\r');
  }
}

package io.miniredis.stack.json.value;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.miniredis.server.value.bytes.ByteArrayViews;
import io.miniredis.server.value.bytes.Slice;
import java.nio.ByteBuffer;
import java.util.HexFormat;

/** Escapes of strings. Canonical text escapes only quotes, backslashes and control characters. */
final class JsonStrings {
  private static final String LETTERS = "\"\\bfnrt/";
  private static final String MEANINGS = "\"\\\b\f\n\r\t/";
  private static final long ONES = 0x0101010101010101L;
  private static final int SHORT_LENGTH = 16;

  private JsonStrings() {}

  /**
   * The index of the first quote, backslash or control character in a range, or else its end. It
   * tests eight bytes at a time.
   */
  static int indexOfSpecial(byte[] text, int from, int to) {
    int at = from;
    for (; at <= to - Long.BYTES; at += Long.BYTES) {
      long word = (long) ByteArrayViews.LONG_LE.get(text, at);
      long special =
          below(word, ' ') | below(word ^ ('"' * ONES), 1) | below(word ^ ('\\' * ONES), 1);
      if (special != 0) {
        return at + Long.numberOfTrailingZeros(special) / Byte.SIZE;
      }
    }
    while (at < to && width(text[at]) == 1) {
      at++;
    }
    return at;
  }

  /**
   * The index after a string in canonical text. Most strings are short, and the same in each
   * element of an array, so the CPU predicts a loop over their bytes, while it would have to wait
   * for the result of {@link #indexOfSpecial}.
   */
  static int endOf(byte[] text, int openingQuote) {
    int at = openingQuote + 1;
    for (int limit = at + SHORT_LENGTH; at < limit; at++) {
      byte b = text[at];
      if (b == '"') {
        return at + 1;
      }
      if (b == '\\') {
        break;
      }
    }
    return endOfLong(text, at);
  }

  private static int endOfLong(byte[] text, int from) {
    int at = indexOfSpecial(text, from, text.length);
    while (text[at] != '"') {
      at = indexOfSpecial(text, at + 2, text.length); // after an escape
    }
    return at + 1;
  }

  /** Sets the high bit of the first byte that is below a limit, and perhaps those of later ones. */
  private static long below(long word, int limit) {
    return (word - limit * ONES) & ~word & (ONES << 7);
  }

  /** The character that a letter after a backslash stands for, or -1. */
  static int meaningOf(int letter) {
    int i = LETTERS.indexOf(letter);
    return i < 0 ? -1 : MEANINGS.charAt(i);
  }

  /** The bytes that a byte takes in canonical text. */
  private static int width(byte b) {
    if (b != '"' && b != '\\' && (b & 0xff) >= ' ') {
      return 1;
    }
    return MEANINGS.indexOf(b) >= 0 ? 2 : 6;
  }

  /** As {@link #quote}, for content that may not be UTF-8. */
  static JsonNode quoteChecked(byte[] content) {
    JsonParser.checkUtf8(Slice.of(content));
    return quote(content);
  }

  static JsonNode quote(byte[] content) {
    long length = 2;
    for (byte b : content) {
      length += width(b);
    }
    ByteBuffer text = ByteBuffer.allocate(JsonNode.checkLength(length)).put((byte) '"');
    for (byte b : content) {
      switch (width(b)) {
        case 1 -> text.put(b);
        case 2 -> text.put((byte) '\\').put((byte) LETTERS.charAt(MEANINGS.indexOf(b)));
        default -> text.put(("\\u00" + HexFormat.of().toHexDigits(b)).getBytes(UTF_8));
      }
    }
    return new PackedJson(text.put((byte) '"').array());
  }

  /** The content of a valid string, with any escapes. */
  static Slice unquote(Slice string) {
    byte[] text = string.array();
    int from = string.offset() + 1;
    int to = from + string.length() - 2;
    for (int at = from; at < to; at++) {
      if (text[at] == '\\') {
        return unescape(text, from, to);
      }
    }
    return new Slice().wrap(text, from, to - from);
  }

  private static Slice unescape(byte[] text, int from, int to) {
    ByteBuffer content = ByteBuffer.allocate(to - from);
    int at = from;
    while (at < to) {
      if (text[at] != '\\') {
        content.put(text[at++]);
      } else if (text[at + 1] != 'u') {
        content.put((byte) meaningOf(text[at + 1]));
        at += 2;
      } else {
        char unit = codeUnit(text, at + 2);
        int c =
            Character.isSurrogate(unit)
                ? Character.toCodePoint(unit, codeUnit(text, at + 8))
                : unit;
        content.put(Character.toString(c).getBytes(UTF_8));
        at += 6 * Character.charCount(c);
      }
    }
    return new Slice().wrap(content.array(), 0, content.position());
  }

  /** The value of four hexadecimal digits. */
  static char codeUnit(byte[] text, int at) {
    return (char) HexFormat.fromHexDigits(new String(text, at, 4, ISO_8859_1));
  }
}

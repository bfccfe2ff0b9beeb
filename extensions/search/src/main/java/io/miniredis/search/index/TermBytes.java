package io.miniredis.search.index;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.miniredis.search.argument.Utf8;
import io.miniredis.server.value.bytes.Hashing;
import io.miniredis.server.value.bytes.Slice;
import java.io.ByteArrayOutputStream;
import java.util.HexFormat;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.util.BytesRef;

/**
 * Converts terms to the bytes that Lucene stores, and back. Those are always valid UTF-8, since
 * Lucene's automata for patterns and fuzzy words match nothing else.
 *
 * <p>A byte that is not UTF-8 becomes one of the last 128 code points, which are for private use.
 * Where a term has such a code point itself, each of its bytes is escaped so.
 */
final class TermBytes {
  private static final int ESCAPE = 0x10FF00; // plus a byte of 0x80 or more
  private static final int FIRST_ESCAPED = ESCAPE + 0x80;

  private TermBytes() {}

  /** A term that is too long for Lucene is truncated, and ends with a hash of the whole term. */
  static BytesRef encode(String term) {
    byte[] bytes = escape(term).getBytes(UTF_8);
    if (bytes.length <= IndexWriter.MAX_TERM_LENGTH) {
      return new BytesRef(bytes);
    }
    String hash = HexFormat.of().toHexDigits(Hashing.hash(Slice.of(bytes)));
    int end = IndexWriter.MAX_TERM_LENGTH - hash.length();
    while ((bytes[end] & 0xC0) == 0x80) { // within a character
      end--;
    }
    return new BytesRef(new String(bytes, 0, end, UTF_8) + hash);
  }

  static String decode(BytesRef bytes) {
    String text = bytes.utf8ToString();
    if (!hasSurrogate(text)) {
      return text;
    }
    ByteArrayOutputStream raw = new ByteArrayOutputStream();
    for (int c : text.codePoints().toArray()) {
      if (c >= FIRST_ESCAPED) {
        raw.write(c - ESCAPE);
      } else {
        raw.writeBytes(Character.toString(c).getBytes(UTF_8));
      }
    }
    return Utf8.decode(raw.toByteArray());
  }

  /** Returns a term or a pattern in the characters of the stored terms. */
  static String escape(String text) {
    if (!hasSurrogate(text)) {
      return text;
    }
    StringBuilder escaped = new StringBuilder();
    for (int c : text.codePoints().toArray()) {
      if (c >= FIRST_ESCAPED || Character.getType(c) == Character.SURROGATE) {
        for (byte b : Utf8.encode(Character.toString(c))) {
          escaped.appendCodePoint(ESCAPE + (b & 0xFF));
        }
      } else {
        escaped.appendCodePoint(c);
      }
    }
    return escaped.toString();
  }

  private static boolean hasSurrogate(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (Character.isSurrogate(text.charAt(i))) {
        return true;
      }
    }
    return false;
  }
}

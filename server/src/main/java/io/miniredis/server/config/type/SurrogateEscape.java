package io.miniredis.server.config.type;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;

/**
 * Converts between bytes and text without loss, as PEP 383 defines. Valid UTF-8 is decoded
 * normally; any other byte becomes a lone surrogate, U+DC80 to U+DCFF, and is encoded as that byte
 * again. So paths and log lines are readable, and binary passwords survive.
 */
public final class SurrogateEscape {
  private static final int ESCAPE = 0xDC00;
  private static final char REPLACEMENT = '\uFFFD';

  private SurrogateEscape() {}

  /** Decodes {@code length} bytes from {@code offset} on. */
  public static String decode(byte[] bytes, int offset, int length) {
    String text = new String(bytes, offset, length, StandardCharsets.UTF_8);
    if (text.indexOf(REPLACEMENT) < 0) {
      return text;
    }
    CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
    ByteBuffer in = ByteBuffer.wrap(bytes, offset, length);
    CharBuffer out = CharBuffer.allocate(length);
    while (decoder.decode(in, out, true).isError()) {
      out.put((char) (ESCAPE | (in.get() & 0xFF)));
    }
    return out.flip().toString();
  }

  public static String decode(byte[] bytes) {
    return decode(bytes, 0, bytes.length);
  }

  /** Encodes text: the inverse of {@link #decode(byte[])}. */
  public static byte[] encode(String text) {
    byte[] out = new byte[text.length() * 3];
    int n = 0;
    for (int i = 0; i < text.length(); ) {
      int point = text.codePointAt(i);
      i += Character.charCount(point);
      if (point < 0x80) {
        out[n++] = (byte) point;
      } else if (point >= 0xDC80 && point <= 0xDCFF) {
        out[n++] = (byte) point;
      } else {
        byte[] utf8 = Character.toString(point).getBytes(StandardCharsets.UTF_8);
        System.arraycopy(utf8, 0, out, n, utf8.length);
        n += utf8.length;
      }
    }
    return java.util.Arrays.copyOf(out, n);
  }
}

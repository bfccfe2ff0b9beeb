package io.miniredis.server.persistence.rdb;

import io.miniredis.server.value.bytes.Slice;

/** Formats keys for log and error messages. */
public final class KeyFormatter {
  private static final int LONGEST = 60;

  private KeyFormatter() {}

  /** Returns the key in quotes, shortened, with unprintable bytes in hexadecimal. */
  public static String of(Slice key) {
    return '"' + unquoted(key) + (key.length() > LONGEST ? "\"..." : "\"");
  }

  /** Returns the key as {@link #of} does, without the quotes. */
  public static String unquoted(Slice key) {
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < Math.min(LONGEST, key.length()); i++) {
      int b = key.byteAt(i) & 0xff;
      if (b == '"' || b == '\\') {
        text.append('\\').append((char) b);
      } else if (b >= ' ' && b < 0x7f) {
        text.append((char) b);
      } else {
        text.append(String.format("\\x%02x", b));
      }
    }
    return text.toString();
  }
}

package io.miniredis.server.persistence.rdb;

import io.miniredis.server.value.bytes.Slice;
import java.util.Locale;

/** Formats keys for log and error messages. */
public final class KeyFormatter {
  private static final int MAX_LENGTH = 60;

  private KeyFormatter() {}

  /** Returns the key in quotes, shortened, with unprintable bytes in hexadecimal. */
  public static String of(Slice key) {
    return '"' + unquoted(key) + (key.length() > MAX_LENGTH ? "\"..." : "\"");
  }

  /** Returns the key as {@link #of} does, without the quotes. */
  public static String unquoted(Slice key) {
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < Math.min(MAX_LENGTH, key.length()); i++) {
      int b = key.byteAt(i) & 0xff;
      if (b == '"' || b == '\\') {
        text.append('\\').append((char) b);
      } else if (b >= ' ' && b < 0x7f) {
        text.append((char) b);
      } else {
        text.append(String.format(Locale.ROOT, "\\x%02x", b));
      }
    }
    return text.toString();
  }
}

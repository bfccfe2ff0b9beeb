package io.miniredis.server.value.bytes;

import java.util.Locale;
import java.util.function.UnaryOperator;

/**
 * Changes the case of a text in linear time. The JDK copies its whole result for each letter that
 * becomes several, such as ß and İ, so long texts are converted in pieces. Use it for any text from
 * a client whose length has no small limit.
 */
public final class Case {

  private static final int PIECE = 64;

  private Case() {}

  public static String upper(String text) {
    return inPieces(text, piece -> piece.toUpperCase(Locale.ROOT));
  }

  /** The final sigma stays a plain one, so that prefixes match. */
  public static String lower(String text) {
    return inPieces(text, piece -> piece.replace('Σ', 'σ').toLowerCase(Locale.ROOT));
  }

  private static String inPieces(String text, UnaryOperator<String> mapping) {
    if (text.length() <= PIECE) {
      return mapping.apply(text);
    }
    StringBuilder mapped = new StringBuilder(text.length());
    int start = 0;
    while (start < text.length()) {
      int end = Math.min(text.length(), start + PIECE);
      end += end < text.length() && Character.isHighSurrogate(text.charAt(end - 1)) ? 1 : 0;
      mapped.append(mapping.apply(text.substring(start, end)));
      start = end;
    }
    return mapped.toString();
  }
}

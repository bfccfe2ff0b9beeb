package io.miniredis.server.config.type;

import io.miniredis.protocol.InlineParser;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Splits a line into words of text, by the rules of {@link InlineParser}, and joins them. */
public final class ArgumentSplitter {
  private static final String ESCAPED = "nrtba";
  private static final String MEANT = "\n\r\t\b\u0007";

  private ArgumentSplitter() {}

  /**
   * Splits a line. Returns null if a quote is not closed, or followed by another character than
   * white space.
   */
  public static @Nullable List<String> split(byte[] line) {
    return split(new InlineParser(), line);
  }

  /** As {@link #split(byte[])}, with a parser that the caller can then ask about the line. */
  public static @Nullable List<String> split(InlineParser parser, byte[] line) {
    int count = parser.split(line, 0, line.length);
    if (count < 0) {
      return null;
    }
    List<String> words = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      words.add(SurrogateEscape.decode(parser.copyOfWord(i)));
    }
    return words;
  }

  /** Joins words into a line, with quotes where necessary. */
  public static String join(List<String> words) {
    return String.join(" ", words.stream().map(ArgumentSplitter::quoted).toList());
  }

  /** Formats a word for a line, with quotes if necessary. */
  public static String quoted(String word) {
    if (!word.isEmpty() && word.codePoints().allMatch(ArgumentSplitter::isPlain)) {
      return word;
    }
    StringBuilder quoted = new StringBuilder("\"");
    for (byte b : SurrogateEscape.encode(word)) {
      int known = MEANT.indexOf(b);
      if (known >= 0) {
        quoted.append('\\').append(ESCAPED.charAt(known));
      } else if (b == '"' || b == '\\') {
        quoted.append('\\').append((char) b);
      } else if (b >= ' ' && b < 0x7F) {
        quoted.append((char) b);
      } else {
        quoted.append(String.format(Locale.ROOT, "\\x%02x", b & 0xFF));
      }
    }
    return quoted.append('"').toString();
  }

  private static boolean isPlain(int point) {
    boolean visible = point > ' ' && point < 0x7F || Character.isLetterOrDigit(point);
    return visible && point != '"' && point != '\'' && point != '\\' && point != '#';
  }
}

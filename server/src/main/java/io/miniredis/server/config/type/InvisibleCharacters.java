package io.miniredis.server.config.type;

import java.util.Locale;

/**
 * Names the characters that an editor does not show, such as the no-break space in a line copied
 * from a web page. Text is that of {@link SurrogateEscape}.
 */
public final class InvisibleCharacters {
  private static final int LATIN_1_NO_BREAK_SPACE = 0xDCA0;

  private InvisibleCharacters() {}

  /** Whether a code point is a space of any kind, or a control or format character. */
  public static boolean contains(int point) {
    return isSpace(point)
        || Character.isISOControl(point)
        || Character.getType(point) == Character.FORMAT;
  }

  /** Whether a code point is a space of any kind. A tab is a control character. */
  public static boolean isSpace(int point) {
    return Character.isSpaceChar(point) || point == LATIN_1_NO_BREAK_SPACE;
  }

  /** Describes such a character: {@code U+00A0 (no-break space)}. */
  public static String describe(int point) {
    String name =
        switch (point) {
          case '\t' -> "tab";
          case '\n', '\r' -> "line break";
          case ' ' -> "blank space";
          case 0xFEFF -> "byte order mark";
          case LATIN_1_NO_BREAK_SPACE -> "no-break space";
          default -> String.valueOf(Character.getName(point)).toLowerCase(Locale.ROOT);
        };
    return String.format(
        Locale.ROOT, "U+%04X (%s)", point == LATIN_1_NO_BREAK_SPACE ? 0xA0 : point, name);
  }
}

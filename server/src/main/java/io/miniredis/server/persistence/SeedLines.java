package io.miniredis.server.persistence;

import io.miniredis.protocol.InlineParser;
import io.miniredis.server.config.type.InvisibleCharacters;
import io.miniredis.server.config.type.SurrogateEscape;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds what a person takes for syntax in a line of a seed file, but redis-cli's rules take for
 * data: a comment after a command, and the spaces and quotes of a word processor or a web page.
 * Within quotes, all of these are data.
 */
final class SeedLines {
  private static final Pattern QUOTED =
      Pattern.compile("(?s)\"(?:\\\\.|[^\"])*+\"|'(?:\\\\'|[^'])*+'");
  private static final Pattern TYPOGRAPHIC_QUOTE =
      Pattern.compile("(?<!\\S)[\u2018\u201a\u201c\u201e]");

  private SeedLines() {}

  /**
   * Returns why a line must not run, or null.
   *
   * @param parser has just split the line
   * @param words the result of that
   */
  static @Nullable String mistakeIn(byte[] line, InlineParser parser, int words) {
    if (parser.firstHash() >= 0) {
      return "a comment must be on a line of its own. If the # is data, put it in quotes";
    }
    if (words < 0) {
      return "unbalanced quotes" + hintFor(line);
    }
    String text = unquoted(line);
    OptionalInt space =
        text.codePoints().filter(c -> c != ' ' && InvisibleCharacters.isSpace(c)).findFirst();
    if (space.isPresent()) {
      return InvisibleCharacters.describe(space.getAsInt())
          + " does not separate words. Replace it with a plain space, or put the value in quotes";
    }
    Matcher quote = TYPOGRAPHIC_QUOTE.matcher(text);
    return quote.find()
        ? InvisibleCharacters.describe(quote.group().charAt(0))
            + " does not quote a value. Replace it with \", or put the value in plain quotes"
        : null;
  }

  /**
   * Returns a suffix for the error of a line that names its first invisible character, if any. Such
   * a character is no mistake by itself, since emoji and some scripts need joiners.
   */
  static String hintFor(byte[] line) {
    return unquoted(line)
        .codePoints()
        .filter(c -> c != ' ' && c != '\t' && InvisibleCharacters.contains(c))
        .mapToObj(c -> "; the line contains " + InvisibleCharacters.describe(c))
        .findFirst()
        .orElse("");
  }

  private static String unquoted(byte[] line) {
    return QUOTED.matcher(SurrogateEscape.decode(line)).replaceAll("''");
  }
}

package io.miniredis.server.value.regex;

import java.util.BitSet;
import java.util.function.IntPredicate;
import java.util.regex.Pattern;

/**
 * A class of Unicode characters, such as {@code [^a-z\d]} or {@code \p{Greek}}. The JDK's matcher
 * decides on one character at a time, where it cannot backtrack. Not thread-safe.
 */
final class CodePointClass implements IntPredicate {
  private static final Pattern POSIX_CLASS = Pattern.compile("\\[:(\\w+):]");
  private static final Pattern PROPERTY = Pattern.compile("(\\\\[pP]\\{)(\\w+})");
  private static final int CACHED = 128;

  private final Pattern pattern;
  private final BitSet known = new BitSet(CACHED);
  private final BitSet members = new BitSet(CACHED);

  /** Compiles a class with flags of {@link Pattern}. */
  CodePointClass(String source, int flags) {
    String withProperties = POSIX_CLASS.matcher(source).replaceAll("\\\\p{$1}");
    pattern =
        Pattern.compile(
            PROPERTY.matcher(withProperties).replaceAll("$1Is$2"),
            flags | Pattern.UNICODE_CHARACTER_CLASS | Pattern.UNIX_LINES);
  }

  @Override
  public boolean test(int codePoint) {
    if (codePoint >= CACHED) {
      return matches(codePoint);
    }
    if (!known.get(codePoint)) {
      known.set(codePoint);
      members.set(codePoint, matches(codePoint));
    }
    return members.get(codePoint);
  }

  private boolean matches(int codePoint) {
    return pattern.matcher(Character.toString(codePoint)).matches();
  }
}

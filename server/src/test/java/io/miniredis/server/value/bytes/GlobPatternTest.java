package io.miniredis.server.value.bytes;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.testing.SeededRandom;
import java.nio.charset.StandardCharsets;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GlobPatternTest {
  private static Slice latin1(String s) {
    return Slice.of(s.getBytes(StandardCharsets.ISO_8859_1));
  }

  private static boolean matches(String pattern, String text) {
    return GlobPattern.matches(latin1(pattern), latin1(text));
  }

  private static boolean matchesIgnoringCase(String pattern, String text) {
    Slice p = latin1(pattern);
    Slice t = latin1(text);
    return GlobPattern.matches(p.array(), 0, p.length(), t.array(), 0, t.length(), true);
  }

  @ParameterizedTest
  @CsvSource({
    "hello, hello",
    "h?llo, hallo",
    "h*llo, hllo",
    "h*llo, heeeello",
    "h[ae]llo, hello",
    "h[^e]llo, hallo",
    "h[a-b]llo, hbllo",
    "*, anything",
    "a**, a",
    "**, a",
    "*a*b*, xaxbx",
    "\\*, *",
    "[\\]], ]",
    "a\\b, ab",
    "\\\\, \\",
    "[z-a], m",
    "*[0-9], abc7",
    "??, ab"
  })
  void matchesPatterns(String pattern, String text) {
    assertThat(matches(pattern, text)).isTrue();
  }

  @ParameterizedTest
  @CsvSource({
    "hello, hell",
    "hell, hello",
    "h?llo, hllo",
    "h[ae]llo, hillo",
    "h[^e]llo, hello",
    "h[a-b]llo, hcllo",
    "\\*, a",
    "*a, ab",
    "?, ''",
    "a*, ''",
    "Hello, hello",
    "??, abc"
  })
  void refusesTheRest(String pattern, String text) {
    assertThat(matches(pattern, text)).isFalse();
  }

  @ParameterizedTest
  @CsvSource({
    "'*', '', true",
    "'**', '', false",
    "'', '', true",
    "'', a, false", // an empty text
    "'[^', a, true",
    "'[', a, false",
    "'[a', a, true",
    "'[a-', a, true",
    "'[a-', -, true",
    "'[a-]', a, true",
    "'[a-]', ], true", // a range that includes the bracket
    "'[]', a, false",
    "'[^]', a, true",
    "'[]a]', 'a]', false",
    "'\\', '\\', true",
    "'[\\', '\\', true",
    "'[\\]-z]', x, false",
    "'[a-\u00ff]', b, false",
    "'[a-\u00ff]', A, true",
    "'[a-\u00ff]', '\u00e9', false", // signed bytes
    "'[\u0080-\u00a0]', '\u0090', true"
  })
  void keepsTheOdditiesOfRedis(String pattern, String text, boolean matches) {
    assertThat(matches(pattern, text)).isEqualTo(matches);
  }

  @Test
  void ignoresCaseWhenAsked() {
    assertThat(matchesIgnoringCase("MaxMemory*", "maxmemory-policy")).isTrue();
    assertThat(matchesIgnoringCase("[A-C]x", "bX")).isTrue();
    assertThat(matchesIgnoringCase("[abc]", "B")).isTrue();
    assertThat(matchesIgnoringCase("[\\A]", "a")).as("escaped in a class: exact").isFalse();
  }

  /**
   * A matcher that retries every star would never end. The limit of stars stops only the second.
   */
  @Test
  @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void pathologicalPatternsEnd() {
    String text = "a".repeat(20_000);
    assertThat(matches("a*".repeat(1_000) + "b", text)).isFalse();
    assertThat(matches("a*".repeat(2_000) + "b", text)).isFalse();
  }

  @Test
  @Tag("slow")
  void agreesWithASlowReference() {
    Random random = SeededRandom.random("GlobPatternTest");
    for (int i = 0; i < 500_000; i++) {
      String pattern = draw(random, "aab-b*?[]^\\cA\u0080\u00ff", 8);
      String text = draw(random, "aabbc-]\\^AB\u0090", 6);
      boolean ignoreCase = random.nextInt(4) == 0;
      boolean expected =
          pattern.equals("*") || new Reference(pattern, text, ignoreCase).matches(0, 0);
      boolean actual = ignoreCase ? matchesIgnoringCase(pattern, text) : matches(pattern, text);
      assertThat(actual)
          .as("'%s' matches '%s', ignoring case: %b", pattern, text, ignoreCase)
          .isEqualTo(expected);
    }
  }

  private static String draw(Random random, String alphabet, int bound) {
    StringBuilder s = new StringBuilder();
    for (int n = random.nextInt(bound); n > 0; n--) {
      s.append(alphabet.charAt(random.nextInt(alphabet.length())));
    }
    return s.toString();
  }

  /** A simple reference implementation, recursive and exponential. */
  private record Reference(String pattern, String text, boolean ignoreCase) {
    boolean matches(int p, int t) {
      if (t == text.length()) {
        // remaining stars match nothing, unless the text was empty from the beginning
        return t == 0 ? pattern.isEmpty() : pattern.substring(p).chars().allMatch(c -> c == '*');
      }
      if (p == pattern.length()) {
        return false;
      }
      char c = pattern.charAt(p);
      if (c == '*') {
        return matches(p + 1, t) || matches(p, t + 1);
      }
      if (c == '?') {
        return matches(p + 1, t + 1);
      }
      if (c == '[') {
        return matchesClass(p + 1, t);
      }
      int literal = c == '\\' && p + 1 < pattern.length() ? p + 1 : p;
      return fold(pattern.charAt(literal)) == fold(text.charAt(t)) && matches(literal + 1, t + 1);
    }

    private boolean matchesClass(int from, int t) {
      int p = from;
      boolean not = p < pattern.length() && pattern.charAt(p) == '^';
      p += not ? 1 : 0;
      boolean in = false;
      int left;
      for (; (left = pattern.length() - p) > 0 && pattern.charAt(p) != ']'; p++) {
        if (pattern.charAt(p) == '\\' && left >= 2) {
          p++;
          in |= pattern.charAt(p) == text.charAt(t);
        } else if (left >= 3 && pattern.charAt(p + 1) == '-') {
          int a = (byte) pattern.charAt(p);
          int b = (byte) pattern.charAt(p + 2);
          int wanted = fold(text.charAt(t));
          in |= fold((char) Math.min(a, b)) <= wanted && wanted <= fold((char) Math.max(a, b));
          p += 2;
        } else {
          in |= fold(pattern.charAt(p)) == fold(text.charAt(t));
        }
      }
      return in != not && matches(Math.min(p + 1, pattern.length()), t + 1);
    }

    private int fold(char c) {
      return ignoreCase && c >= 'A' && c <= 'Z' ? c + 32 : (byte) c;
    }
  }

  @Test
  void moreThanAThousandStarsMatchNothing() {
    Slice text = Slice.of("a".repeat(2000));
    assertThat(GlobPattern.matches(Slice.of("*?".repeat(1000)), text)).isTrue();
    assertThat(GlobPattern.matches(Slice.of("*?".repeat(1001)), text)).isFalse();
  }

  @Test
  void bothAlgorithmsAgree() {
    Random random = new Random(Long.getLong("seed", 1));
    String[] items = {"a", "a", "?", "?", "[ab]", "[^b]", "\\a", "A", "*", "b", "["};
    int matched = 0;
    for (int round = 0; round < 3000; round++) {
      boolean isLong = round % 4 == 0; // more than one block
      StringBuilder pattern = new StringBuilder(isLong ? "*" : "");
      random
          .ints(random.nextInt(isLong ? 140 : 6), 0, isLong ? 7 : items.length)
          .forEach(i -> pattern.append(items[i]));
      StringBuilder text = new StringBuilder("a");
      random
          .ints(random.nextInt(isLong ? 200 : 6), 0, isLong ? 60 : 3)
          .forEach(i -> text.append(i == 0 ? 'b' : 'a'));
      byte[] p = latin1(pattern + (round % 8 == 0 ? "*" : "")).array();
      byte[] t = latin1(text.toString()).array();
      boolean ignoresCase = random.nextBoolean();

      boolean expected = GlobPattern.matches(p, 0, p.length, t, 0, t.length, ignoresCase);

      assertThat(GlobPattern.matchesInParallel(p, 0, p.length, t, 0, t.length, ignoresCase))
          .as("%s on %s", pattern, text)
          .isEqualTo(expected);
      matched += expected ? 1 : 0;
    }
    assertThat(matched).isGreaterThan(300);
  }

  @Test
  @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  @Tag("slow")
  void aLongClassIsNotReadAgainForEveryByte() {
    String pattern = "*[" + "b".repeat(200_000) + "]";
    String text = "a".repeat(1_000_000);

    assertThat(matches(pattern, text)).isFalse();
    assertThat(matches(pattern, text + "b")).isTrue();
  }
}

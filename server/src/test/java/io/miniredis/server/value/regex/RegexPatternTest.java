package io.miniredis.server.value.regex;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.server.testing.SeededRandom;
import io.miniredis.server.value.bytes.Slice;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RegexPatternTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = ' ',
      value = {
        "b+c abbbc true",
        "^b abc false",
        "c$ abc true",
        "(a|bc){2} xabcx true",
        "a{3} aa false",
        "[^a-c] abc false",
        "[[:digit:]] ab1 true",
        "\\w\\W\\d a-1 true",
        "\\bb ab false",
        "\\Q.\\E abc false",
        "(?i)B abc true"
      })
  void findsAMatchAnywhere(String pattern, String text, boolean found) {
    assertThat(find(pattern, text)).isEqualTo(found);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '/',
      value = {
        "(a/Missing ')'",
        "[a/Missing ']'",
        "a{2/Missing '}'",
        "a{2,1}/Invalid contents of {}",
        "a**/Invalid use of repetition operators",
        "[b-a]/Invalid character range",
        "(?=a)/Invalid regexp",
        "((a{255}){255}){255}/Out of memory"
      })
  void describesErrorsAsRedis(String pattern, String description) {
    assertThatThrownBy(() -> find(pattern, ""))
        .isInstanceOfSatisfying(
            PatternSyntaxException.class,
            e -> assertThat(e.getDescription()).isEqualTo(description));
  }

  @Test
  void nestedRepetitionsTakeLinearTime() {
    assertThat(find("(a*)*(a|aa)+b", "a".repeat(100_000))).isFalse();
  }

  @Test
  void deepNestingIsRefused() {
    for (String pattern : new String[] {"(".repeat(100_000), "a" + "+?".repeat(100_000)}) {
      assertThatThrownBy(() -> find(pattern, "a")).hasMessageContaining("Out of memory");
    }
  }

  @Test
  @Tag("slow")
  void agreesWithTheJavaLibrary() {
    Random random = SeededRandom.random("RegexPatternTest");
    for (int i = 0; i < 20_000; i++) {
      String pattern = pattern(random, 3);
      String text = letters(random);
      assertThat(find(pattern, text))
          .as("%s in %s", pattern, text)
          .isEqualTo(Pattern.compile(pattern).matcher(text).find());
    }
  }

  private static String pattern(Random random, int depth) {
    if (depth == 0) {
      return new String[] {"a", "b", "[ab]", ".", "[^a]", "^", "$"}[random.nextInt(7)];
    }
    String part = pattern(random, depth - 1);
    return switch (random.nextInt(6)) {
      case 0 -> "(" + part + ")*";
      case 1 -> "(" + part + "){1,2}";
      case 2 -> "(" + part + "|" + pattern(random, depth - 1) + ")";
      case 3 -> "(" + part + ")?";
      default -> part + pattern(random, depth - 1);
    };
  }

  private static String letters(Random random) {
    StringBuilder text = new StringBuilder();
    random.ints(random.nextInt(6), 'a', 'd').forEach(c -> text.append((char) c));
    return text.toString();
  }

  private static boolean find(String pattern, String text) {
    return new RegexPattern(Slice.of(pattern), false).find(Slice.of(text));
  }

  /** Both are long enough for the cache of steps. */
  @Test
  void aLongExpressionFindsInALongTextWhatTheJdkFinds() {
    Random random = new Random(Long.getLong("seed", 1));
    String[] items = {"a", "b", "[ab]", " ", "\\b", "\\B", "a?", "b*", "(ab|ba)", "\\n", "(?m:$)"};
    for (int round = 0; round < 200; round++) {
      StringBuilder regex = new StringBuilder("c{70}|");
      random.ints(12, 0, items.length).forEach(i -> regex.append(items[i]));
      StringBuilder text = new StringBuilder();
      random.ints(1500, 0, 6).forEach(i -> text.append("aabb \n".charAt(i)));
      text.append('.');

      assertThat(RegexPattern.unicode(regex.toString()).find(text.toString()))
          .as("%s in %s", regex, text)
          .isEqualTo(Pattern.compile(regex.toString()).matcher(text).find());
    }
  }
}

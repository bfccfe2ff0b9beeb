package io.miniredis.stack.vectorset;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.server.value.HeapMeter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AttributeFilterTest {
  private static final String FILM =
      "{\"year\":1984,\"title\":\"\\u0041rk\",\"tags\":[\"sea\",2],\"seen\":true,\"note\":null}";

  @ParameterizedTest
  @ValueSource(
      strings = {
        ".year >= 1980 and .year < 1990",
        "(.year - 1980) ** 2 / 4 % 3 == 1",
        "2 ** 3 ** 2 == 512",
        "1 or 0 and 0",
        ".title in ['Ark', -1]",
        "'rk' in .title && 'sea' in .tags",
        ".seen and not .note",
        ".note == null",
        ".year == '1984'"
      })
  void matching(String expression) {
    assertThat(matches(expression, FILM)).isTrue();
    assertThat(matches("!(" + expression + " )", FILM)).isFalse();
  }

  @Test
  void anAbsentFieldOrMalformedJsonNeverMatches() {
    assertThat(matches("1 or .absent", FILM)).isFalse();
    assertThat(matches("not .year", "{year")).isFalse();
  }

  @Test
  void deepNestingNeedsNoStack() {
    assertThat(matches("(1+".repeat(20_000) + "1" + ")".repeat(20_000), FILM)).isTrue();
    assertThat(matches(".a", "{\"a\":" + "[".repeat(20_000))).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "(1", "1)", "1 +", "1 1", "'open\\", "[1", "1.2.3", "true"})
  void malformed(String expression) {
    assertThatThrownBy(() -> AttributeFilterParser.parse(expression))
        .hasMessage("ERR syntax error in FILTER expression near: " + expression);
  }

  private static boolean matches(String expression, String attributes) {
    return AttributeFilterParser.parse(expression)
        .matches(attributes.getBytes(UTF_8), HeapMeter.unlimited());
  }
}

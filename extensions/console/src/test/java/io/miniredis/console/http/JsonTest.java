package io.miniredis.console.http;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JsonTest {
  private static final String OVER_A_LIMIT =
      "The request's JSON is over a limit. It may have 16 levels, 20000 tokens, and 18 digits in a"
          + " number.";

  @Test
  void readsEveryKindOfValue() {
    Object json = read(" {\"a\": [1, -2, true, false, null, \"\\u00ff\\né\"], \"b\": {}}\n");

    assertThat(json)
        .isEqualTo(Map.of("a", Arrays.asList(1L, -2L, true, false, null, "ÿ\né"), "b", Map.of()));
    assertThat(Json.countValues(json)).isEqualTo(9);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        " ",
        "{",
        "[",
        "[1",
        "[1,]",
        "[1}",
        "]",
        "{\"a\"",
        "{\"a\":",
        "{\"a\":}",
        "{a:1}",
        "\"a",
        "\"\\x\"",
        "\"\n\"",
        "1.5",
        "1e3",
        "01",
        "NaN",
        "{} {}",
        "{}x",
        "/**/1"
      })
  void refusesInvalidJsonAndFractions(String json) {
    assertThat(refusal(json)).matches("The request has invalid JSON at character \\d+\\.");
  }

  @Test
  void refusesOtherEncodings() {
    assertThatThrownBy(() -> Json.read("{}".getBytes(UTF_16))).isInstanceOf(Refusal.class);
  }

  @Test
  void aRefusalSaysWhereButQuotesNothing() {
    assertThat(refusal("{\"password\":secret}"))
        .matches("The request has invalid JSON at character 1[2-9]\\.");
  }

  @Test
  void limitsTheDepth() {
    assertThat(Json.countValues(read("[".repeat(16) + "]".repeat(16)))).isEqualTo(16);
    assertThat(refusal("[".repeat(1_000_000))).isEqualTo(OVER_A_LIMIT);
  }

  @Test
  void limitsTheNumberOfTokens() {
    assertThat(Json.countValues(read("[" + "0,".repeat(19_997) + "0]"))).isEqualTo(19_999);
    assertThat(refusal("[" + "0,".repeat(19_998) + "0]")).isEqualTo(OVER_A_LIMIT);
    assertThat(refusal("{" + "\"a\":0,".repeat(10_000) + "\"a\":0}")).isEqualTo(OVER_A_LIMIT);
  }

  @Test
  void limitsTheDigitsOfANumber() {
    assertThat(read("[-" + "9".repeat(18) + "]")).isEqualTo(List.of(-999_999_999_999_999_999L));
    assertThat(refusal("[" + "9".repeat(19) + "]")).isEqualTo(OVER_A_LIMIT);
    assertThat(refusal("[" + "9".repeat(1_000_000) + "]")).contains("over a limit");
  }

  @Test
  void namesAndStringsMayFillTheLargestRequest() {
    String name = "n".repeat(4 << 20);
    String value = "v".repeat(4 << 20);

    assertThat(read("{\"" + name + "\":\"" + value + "\"}")).isEqualTo(Map.of(name, value));
  }

  @Test
  void writesOneLine() throws IOException {
    assertThat(write(Map.of(7, Arrays.asList(1, Long.MIN_VALUE, true, null, "\"\\\n\0ÿ€"))))
        .isEqualTo("{\"7\":[1,-9223372036854775808,true,null,\"\\\"\\\\\\n\\u0000ÿ€\"]}");
  }

  @Test
  void everyCharacterSurvivesARoundTrip() throws IOException {
    StringBuilder all = new StringBuilder();
    for (int c = Character.MAX_VALUE; c >= 0; c--) {
      all.append((char) c);
    }

    assertThat(read(write(all.toString()))).isEqualTo(all.toString());
  }

  /** The command line shows a reply of 200 levels, with two arrays for each. */
  @Test
  void writesTheDeepestReply() throws IOException {
    Object reply = "x";
    for (int level = 0; level <= 200; level++) {
      reply = List.of(List.of(reply));
    }

    assertThat(write(Map.of("reply", reply))).contains("[".repeat(402) + "\"x\"");
  }

  @Test
  void aReplyThatFailsIsLeftIncomplete() {
    ByteArrayOutputStream out = new ByteArrayOutputStream();

    assertThatThrownBy(() -> Json.write(List.of(1, new Object()), out))
        .isInstanceOf(IllegalArgumentException.class);
    assertThat(out.toString(UTF_8)).isEqualTo("[1");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 100_000})
  void aClosedConnectionIsAnIoException(int length) throws IOException {
    OutputStream closed = OutputStream.nullOutputStream();
    closed.close();

    assertThatThrownBy(() -> Json.write("x".repeat(length), closed))
        .isInstanceOf(IOException.class);
  }

  private static @Nullable Object read(String json) {
    return Json.read(json.getBytes(UTF_8));
  }

  private static String refusal(String json) {
    Refusal refusal = catchThrowableOfType(Refusal.class, () -> read(json));
    assertThat(refusal.status()).isEqualTo(400);
    return String.valueOf(refusal.getMessage());
  }

  private static String write(Object value) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    Json.write(value, out);
    return out.toString(UTF_8);
  }
}

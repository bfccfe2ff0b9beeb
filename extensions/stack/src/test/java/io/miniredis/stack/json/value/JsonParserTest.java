package io.miniredis.stack.json.value;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.server.value.bytes.Slice;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JsonParserTest {
  private static JsonNode parse(String text) {
    return JsonParser.parse(Slice.of(text.getBytes(UTF_8)));
  }

  @ParameterizedTest
  @CsvSource({"11", "31", "32", "33", "1023", "1024", "1025", "100000"})
  @Tag("slow")
  void theLastOfTwoEqualNamesWinsInAnObjectOfAnySize(int members) {
    StringBuilder rest = new StringBuilder();
    for (int i = 1; i < members; i++) {
      rest.append(",\"").append(i).append("\":[").append(i).append(']');
    }
    String distinct = "{\"0\":0" + rest + "}";
    assertThat(parse(distinct)).hasToString(distinct);
    assertThat(parse(distinct).member(JsonNodes.of("10"))).hasToString("[10]");
    assertThat(parse("{\"0\":7" + rest + ",\"0\":0}")).hasToString(distinct);
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = " -> ",
      textBlock =
          """
          { "a" : [ 1 , { } , [ ] ] } -> {"a":[1,{},[]]}
          {"a":{"b":1e1,"c":1.50}} -> {"a":{"b":10.0,"c":1.5}}
          {"a":1e1 } -> {"a":10.0}
          {"a":1,"b":2,"\\u0061":3} -> {"a":3,"b":2}
          "\\/\\u00e9\\u000a\\u001F\\ud83d\\ude00" -> "/é\\n\\u001f😀"
          [1.50,1e2,-0,0.00001,0.000001] -> [1.5,100.0,-0.0,0.00001,1e-6]
          [1e15,1e16,1.25E+30,4.9e-324] -> [1000000000000000.0,1e16,1.25e30,5e-324]
          18446744073709551615 -> 18446744073709551615
          18446744073709551616 -> 1.8446744073709552e19
          -9223372036854775808 -> -9223372036854775808
          0.1000000000000000055 -> 0.1
          """)
  void textIsSpelledAsRedisPrintsIt(String text, String printed) {
    assertThat(parse(text)).hasToString(printed);
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = " -> ",
      textBlock =
          """
          x -> expected value at line 1 column 1
          nil -> expected ident at line 1 column 2
          [1 -> EOF while parsing a list at line 1 column 2
          [1,] -> trailing comma at line 1 column 4
          {a:1} -> key must be a string at line 1 column 2
          {"a" 1} -> expected `:` at line 1 column 6
          01 -> invalid number at line 1 column 2
          1e999 -> number out of range at line 1 column 5
          1 2 -> trailing characters at line 1 column 3
          "\\x" -> invalid escape at line 1 column 3
          "\\ud83d" -> unexpected end of hex escape at line 1 column 8
          """)
  void anErrorNamesItsPlace(String text, String error) {
    assertThatThrownBy(() -> parse(text)).isInstanceOf(JsonException.class).hasMessage(error);
  }

  @Test
  void aStringEndsOrFailsAtAnyOffset() {
    for (int before = 0; before < 20; before++) {
      String head = "x".repeat(before);
      for (String middle : List.of("", " !#[]", "é\u007f😀", "\\\"", "\\\\", "\\n\\\\\\\"")) {
        String string = '"' + head + middle + '"';
        JsonNode object = parse("{" + string + ":" + string + ",\"last\":[" + string + "]}");
        assertThat(object.get(0)).hasToString(string);
        assertThat(object.member(JsonNodes.of("last"))).hasToString("[" + string + "]");
        assertThat(parse(string)).hasToString(string);
      }
      assertThatThrownBy(() -> parse('"' + head + "\u001f and a long rest\""))
          .hasMessageEndingWith("while parsing a string at line 1 column " + (before + 2));
      assertThatThrownBy(() -> parse('"' + head))
          .hasMessage("EOF while parsing a string at line 1 column " + (before + 1));
    }
  }

  @Test
  void namesOfNestedObjectsAreNotDuplicates() {
    assertThat(parse("{\"a\":1, \"b\":{\"a\":2, \"c\":{\"b\":3},\"a\":4},\"c\":5,\"a\":6}"))
        .hasToString("{\"a\":6,\"b\":{\"a\":4,\"c\":{\"b\":3}},\"c\":5}");
  }

  @Test
  void anySpellingOfADocumentGivesItsCanonicalTextAndItsParts() {
    Random random = new Random(Long.getLong("seed", 1));
    for (int i = 0; i < 400; i++) {
      RandomDocument document = new RandomDocument(random, /* oddity= */ i % 4 * 0.03);
      document.assertIs(parse(document.spelling));
    }
  }

  @Test
  void nestingIsBounded() {
    assertThat(parse("[".repeat(127) + "]".repeat(127)).depth()).isEqualTo(127);
    assertThatThrownBy(() -> parse("[".repeat(100_000)))
        .hasMessage("recursion limit exceeded at line 1 column 128");
  }

  @Test
  void theResultDoesNotReferToTheInput() {
    for (String json :
        List.of(
            "12",
            "{\"a\":1}",
            "[{\"a\":\"" + "x".repeat(1010) + "\"},{\"b\":12345}]",
            "[\"" + "x".repeat(2000) + "\",1]")) {
      byte[] input = json.getBytes(UTF_8);
      JsonNode value = JsonParser.parse(Slice.of(input));
      Arrays.fill(input, (byte) 0);
      assertThat(value).hasToString(json);
    }
  }

  @Test
  void aDecimalKeepsItsSpellingOnlyIfThatIsTheShortest() {
    Random random = new Random(Long.getLong("seed", 1));
    for (int i = 0; i < 5000; i++) {
      String text =
          BigDecimal.valueOf(random.nextLong() >> random.nextInt(64), 1 + random.nextInt(18))
              .toPlainString();
      assertThat(parse(text)).isEqualTo(JsonNodes.of(Double.parseDouble(text)));
    }
  }
}

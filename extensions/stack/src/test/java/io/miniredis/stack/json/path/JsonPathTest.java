package io.miniredis.stack.json.path;

import static io.miniredis.server.value.HeapMeter.unlimited;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.server.value.bytes.Slice;
import io.miniredis.stack.json.value.JsonNode;
import io.miniredis.stack.json.value.JsonNodes;
import io.miniredis.stack.json.value.JsonParser;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class JsonPathTest {
  private static final JsonNode SHOP =
      parse(
          """
          {"n":[3,1,2.5,4],"a b":null,"limit":5,"items":[
            {"id":"Éclair","price":4,"tags":["x","y"]},
            {"id":"bun 2","price":5.0,"tags":[],"sold":false}]}
          """);

  private static JsonNode parse(String text) {
    return JsonParser.parse(Slice.of(text.getBytes(UTF_8)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = " -> ",
      quoteCharacter = '`',
      textBlock =
          """
          $['a b',"limit"] -> [null,5]
          items[0].tags.* -> ["x","y"]
          $.n[-1,0,9] -> [4,3]
          $.n[1::2] -> [1,4]
          $.n[:-3] -> [3]
          $..price -> [4,5.0]
          $.items[?(@.price==$.limit)].id -> ["bun 2"]
          $.items[?@.sold].id -> ["bun 2"]
          $.items[?!@.sold].id -> ["Éclair"]
          $.n[?@ == 1 || @ > 2 && @ <= 3] -> [3,1,2.5]
          $.n[?(@ + 1) * 2 == 7] -> [2.5]
          $.n[?@ nin [1,3.0]] -> [2.5,4]
          $.items[?@.tags anyof ["y"]].price -> [4]
          $.items[?@.* noneof ["y"]].price -> [5.0]
          $.items[?@.tags subsetof ["y"]].price -> [5.0]
          $.items[?@.tags empty true].price -> [5.0]
          $.items[?@.id size 6].price -> [4]
          $.items[?@.id =~ "(?i)^éC"].price -> [4]
          $.items[?match(@.id, ".{6}")].price -> [4]
          $.items[?@.id =~ "[\\\\d_]$"].price -> [5.0]
          $.items[?@.id =~ "\\\\p{Lu}[[:lower:]]+\\\\b"].price -> [4]
          $.items[?@.id =~ "(b"] -> []
          $.items[0]~ -> ["id","price","tags"]
          $.n.sum() / length($.n) -> [2.625]
          -$.limit % 3 -> [-2]
          $.limit / 0 -> []
          $.n.index(-2).floor() -> [2]
          $.items[0].tags.append(concat("a", "b")) -> ["x","y","ab"]
          """)
  void aPathSelectsOrComputesValues(String path, String values) {
    assertThat(JsonNodes.array(JsonPath.parse(path).values(SHOP, unlimited()))).hasToString(values);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "$.", "$..", "$[", "$['a", "$[::0]", "$[?@ ==]", "$.a~b", "a b"})
  void aMalformedPathIsRefused(String path) {
    assertThatThrownBy(() -> JsonPath.parse(path)).hasMessageStartingWith("Error occurred on");
  }

  @ParameterizedTest
  @ValueSource(strings = {"(", "!", "[", "@[?", "abs(", "{'a':"})
  void nestingIsBounded(String opening) {
    assertThatThrownBy(() -> JsonPath.parse("$[?" + opening.repeat(10_000)))
        .hasMessageEndingWith("nested too deeply.");
  }

  @Test
  void aLongChainNeedsNoStack() {
    assertThat(JsonPath.parse("$.limit" + " + 1".repeat(20_000)).values(SHOP, unlimited()))
        .containsExactly(JsonNodes.of(20_005));
  }

  /** With quadratic work, each of these would exceed the budget of steps. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          $.a[?(@ > $.a.avg())]                 | 10000
          $.a[?(@ in $.b)]                      | 10000
          $.a[?(@ == $.b[*])]                   | 10000
          $.a[?($..nothing)]                    | 0
          $.a[?($.b[?(@ < 2)] && @ < 3)]        | 3
          $.a[?(@ nin $.b[?(@ >= 0)] && @ < 5)] | 2
          """)
  @Tag("slow")
  void whatDoesNotDependOnTheElementIsEvaluatedOnce(String path, int matches) {
    String all = IntStream.range(0, 20_000).boxed().toList().toString();
    String even = IntStream.range(0, 20_000).mapToObj(i -> 2.0 * i).toList().toString();
    JsonNode document = parse("{\"a\":" + all + ",\"b\":" + even + "}");

    assertThat(JsonPath.parse(path).values(document, unlimited())).hasSize(matches);
  }

  @Test
  @Tag("slow")
  void theNumberOfMatchesIsBounded() {
    JsonPath path = JsonPath.parse("$" + ("[" + "0,".repeat(200) + "0]").repeat(4));
    assertThatThrownBy(() -> path.values(parse("[[[[1]]]]"), unlimited()))
        .hasMessageContaining("too complex");
  }

  @Test
  void aRegularExpressionDoesNotBacktrack() {
    JsonNode texts = parse("[\"" + "a".repeat(20_000) + "\",\"aab\"]");
    assertThat(JsonPath.parse("$[?@ =~ '^((a+)+|a*a*)*b']").values(texts, unlimited()))
        .containsExactly(JsonNodes.of("aab"));
  }
}

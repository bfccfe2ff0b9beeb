package io.miniredis.search.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.search.SearchTestBase;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FtAggregateTest extends SearchTestBase {
  @BeforeEach
  void indexBikes() {
    given(
        "FT.CREATE idx SCHEMA model TEXT SORTABLE kind TAG price NUMERIC",
        "HSET b:1 model Swift kind road price 900 colors red,blue",
        "HSET b:2 model Arrow kind road price 1500 colors red",
        "HSET b:3 model Mule kind cargo price 3000",
        "HSET b:4 model Draft");
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = "=>",
      textBlock =
          """
          * => [:1 [] [] [] []]
          * LIMIT 0 0 => [:4]
          * WITHCOUNT LOAD 1 __key LIMIT 1 1 => [:4 ['__key' b:2]]
          * LOAD 3 @model AS m LIMIT 1 2 => [:3 [m Arrow] [m Mule]]
          * LOAD 1 kind => [:4 [kind road] [kind road] [kind cargo] []]
          mule LOAD * APPLY @price/2 AS half => [:1 [price 3000 half 1500 model Mule kind cargo]]
          * SORTBY 1 @price => [:4 [price 900] [price 1500] [price 3000] []]
          * SORTBY 2 @price DESC LIMIT 2 5 => [:4 [price 900] []]
          * SORTBY 3 @kind DESC @model MAX 1 => [:4 [kind road model arrow]]
          * LOAD 1 price FILTER exists(@price)&&@price>$min PARAMS 2 min 2000 => [:1 [price 3000]]
          * GROUPBY 1 @kind REDUCE COUNT 0 AS n => [:3 [kind road n 2] [kind cargo n 1] [kind nil n 1]]
          * GROUPBY 1 @kind GROUPBY 0 REDUCE COUNT 0 => [:1 ['__generated_aliascount' 3]]
          swift LOAD 1 colors APPLY split(@colors) AS c GROUPBY 1 @c => [:2 [c red] [c blue]]
          nothing GROUPBY 0 REDUCE COUNT 0 => [:0]
          mule ADDSCORES SCORER DOCSCORE => [:1 ['__score' 1]]
          mule|horse APPLY matched_terms() AS t => [:1 [t [mule]]]
          """)
  void runsTheStepsInOrder(String arguments, String reply) {
    assertThat(send("FT.AGGREGATE idx " + arguments)).isEqualTo(reply);
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = "=>",
      textBlock =
          """
          COUNT_DISTINCT 1 @kind => 2
          COUNT_DISTINCTISH 1 @model => 4
          SUM 1 @price => 5400
          SUM 1 @kind => nan
          AVG 1 @price => 1800
          MIN 1 @price => 900
          MAX 1 price => 3000
          STDDEV 1 @price => 1081.66538264
          QUANTILE 2 @price 0.5 => 1500
          QUANTILE 2 @price 0 => 900
          TOLIST 1 @kind => [road cargo]
          FIRST_VALUE 1 @model => swift
          FIRST_VALUE 4 @model BY @price DESC => mule
          RANDOM_SAMPLE 2 @price 5 => [900 1500 3000]
          RANDOM_SAMPLE 2 @price 0 => []
          COLLECT 4 FIELDS 1 @kind DISTINCT => [[kind road] [kind cargo] []]
          COLLECT 10 FIELDS 1 @model SORTBY 2 @price DESC LIMIT 1 2 => [[model arrow] [model swift]]
          """)
  void reduces(String reducer, String value) {
    assertThat(send("FT.AGGREGATE idx * GROUPBY 0 REDUCE " + reducer + " AS r"))
        .isEqualTo("[:1 [r " + value + "]]");
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = "=>",
      textBlock =
          """
          FILTER @price>1 => Property not loaded nor in pipeline: `price`
          LOAD 1 price FILTER @price>1 => consider using EXISTS if applicable for price
          SORTBY 1 @colors => Property `colors` not loaded nor in schema
          SORTBY 1 @kind SORTBY 1 @price => Multiple SORTBY steps are not allowed
          GROUPBY 1 kind => Did you mean `@kind`?
          GROUPBY 2 @kind @kind => Property `kind` specified more than once
          GROUPBY 0 GROUPBY 1 @kind => No such property `kind`
          GROUPBY 0 LOAD * => LOAD cannot be applied after projectors or reducers
          GROUPBY 0 REDUCE MEDIAN 0 => No such reducer
          GROUPBY 0 REDUCE QUANTILE 2 @price 2 => Percentage must be between 0.0 and 1.0
          LIMIT 0 9223372036854775807 => LIMIT exceeds maximum
          RETURN 0 => RETURN is not supported on FT.AGGREGATE
          """)
  void rejects(String steps, String message) {
    assertThat(send("FT.AGGREGATE idx * " + steps)).startsWith("-SEARCH_").contains(message);
  }

  @Test
  void sortByKeepsTenRowsByDefault() {
    IntStream.range(0, 50).forEach(i -> given("HSET more:" + i + " price " + i * 7 % 50));

    assertThat(send("FT.AGGREGATE idx * SORTBY 1 @price"))
        .startsWith("[:54 [price 0] [price 1]")
        .endsWith("[price 8] [price 9]]");
  }

  @Test
  void hugePipelinesAndStringsAreRefused() {
    assertThat(send("FT.AGGREGATE idx *" + " FILTER 1".repeat(257)))
        .contains("maximum of 256 steps");
    assertThat(
            send(
                "FT.AGGREGATE idx mule"
                    + " APPLY 'format(\"%s%s\",@model,@model)' AS model".repeat(40)))
        .contains("Too much work for one row");
  }

  @Test
  void stepsReadTheFirstMatchOfAJsonPathInDialect3() {
    given("FT.CREATE json ON JSON SCHEMA $[*] AS n NUMERIC", "JSON.SET j $ [4,5]");

    assertThat(send("FT.AGGREGATE json * LOAD 1 n APPLY @n*2 AS twice DIALECT 3"))
        .isEqualTo("[:1 [n '[4,5]' twice 8]]");
    assertThat(send("FT.AGGREGATE json * GROUPBY 1 @n DIALECT 3")).isEqualTo("[:1 [n '[4,5]']]");
  }

  @Test
  void repliesWithMapsInResp3() {
    resp3();

    assertThat(send("FT.AGGREGATE idx mule LOAD 1 price"))
        .isEqualTo(
            "{+attributes [] +format +STRING +results [{+extra_attributes {price 3000} +values []}]"
                + " +total_results :1 +warning []}");
  }
}

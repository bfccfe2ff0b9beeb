package io.miniredis.search;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The limits of docs/reference/search.md. The fuzzers' findings check the time of such inputs. */
@Tag("slow")
class WorkLimitsTest extends SearchTestBase {

  @BeforeEach
  void createIndex() {
    given("FT.CREATE idx SCHEMA t TEXT sphere GEOSHAPE plane GEOSHAPE FLAT", "HSET a t hello");
  }

  private static String joined(int count, IntFunction<String> element) {
    return IntStream.range(0, count).mapToObj(element).collect(Collectors.joining(","));
  }

  /** All its teeth have overlapping bounding boxes. */
  private static String slantedComb(int corners) {
    String teeth = joined(corners - 1, i -> (i + i % 2 * 20_000) + " " + i % 2 * 20_000);
    return "POLYGON((" + teeth + ",40000 -5,0 -5))";
  }

  @Test
  void onlyALargeAndTangledPolygonIsTooComplex() {
    send("HSET", "small", "plane", slantedComb(1499));
    send("HSET", "large", "plane", slantedComb(8000));
    assertThat(found("*")).isEqualTo("a small");
    assertThat(send("FT.INFO idx")).contains("too complex", "+last indexing error key large");
  }

  @Test
  void aLongZigzagAcrossTheAntimeridianIsIndexed() {
    String teeth = joined(2001, i -> (i % 2 == 0 ? "179 " : "-179 ") + i + "e-2");
    send("HSET", "zigzag", "sphere", "POLYGON((" + teeth + ",170 20,170 0))");
    assertThat(found("@sphere:[CONTAINS $p]", "DIALECT 3 PARAMS 2 p 'POINT(-179.5 0.01)'"))
        .isEqualTo("zigzag");
    assertThat(found("@sphere:[CONTAINS $p]", "DIALECT 3 PARAMS 2 p 'POINT(-179.5 0.02)'"))
        .isEmpty();
  }

  @Test
  void aLongParameterMayBeUsedSeveralTimesButNotThousandsOfTimes() {
    String value = "x".repeat(50_000);
    assertThat(send("FT.SEARCH", "idx", "$p ".repeat(9), "DIALECT", "2", "PARAMS", "2", "p", value))
        .isEqualTo("[:0]");
    assertThat(
            send("FT.SEARCH", "idx", "$p ".repeat(999), "DIALECT", "2", "PARAMS", "2", "p", value))
        .startsWith("-SEARCH_LIMIT_OVER Repeated parameters");
  }

  @Test
  void thePathsForOneDocumentShareTheBoundOnWork() {
    given("FT.CREATE json ON JSON SCHEMA $.n NUMERIC");
    send(
        "JSON.SET", "k", "$", "[" + joined(100, i -> "{\"s\":\"" + "x".repeat(1000) + "\"}") + "]");
    IntFunction<String> paths = n -> n + " " + joined(n, i -> "$..a" + i).replace(',', ' ');
    assertThat(send("FT.SEARCH json * RETURN " + paths.apply(100))).isEqualTo("[:1 k []]");
    assertThat(send("FT.SEARCH json * RETURN " + paths.apply(5000))).contains("too complex");
    assertThat(send("FT.AGGREGATE json * LOAD " + paths.apply(5000))).contains("too complex");
  }

  @Test
  void stepsCannotMultiplyTheWorkForOneRow() {
    String doubling = "APPLY '\"x\"' AS x" + " APPLY 'format(\"%s%s\", @x, @x)' AS x".repeat(20);
    String reading = " APPLY '" + "strlen(@x) + ".repeat(99) + "0' AS y";
    String lists = "APPLY 'split(\"" + joined(1000, i -> "w" + i) + "\")' AS x APPLY @x AS y";
    assertThat(send("FT.AGGREGATE idx * " + doubling + " APPLY strlen(@x) AS x"))
        .contains("1048576");
    assertThat(send("FT.AGGREGATE idx * " + doubling + reading)).contains("Too much work");
    assertThat(send("FT.AGGREGATE idx * " + lists + " GROUPBY 1 @x")).startsWith("[:1000 ");
    assertThat(send("FT.AGGREGATE idx * " + lists + " GROUPBY 2 @x @y")).contains("Too much work");
  }
}

package io.miniredis.search.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.search.SearchTestBase;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RangeSearchTest extends SearchTestBase {
  private String related(String relation, String shape) {
    return found("@s:[" + relation + " $p]", "DIALECT 3 PARAMS 2 p '" + shape + "'");
  }

  @Test
  void shapesAreComparedExactly() {
    given(
        "FT.CREATE idx SCHEMA s GEOSHAPE FLAT",
        "HSET inside s 'POINT(1 1)'",
        "HSET corner s 'POINT(3 3)'",
        "HSET big s 'POLYGON((-9 -9, 9 -9, 9 9, -9 9, -9 -9))'",
        "HSET bad s 'POINT(NaN 1)'");
    String triangle = "POLYGON((0 0, 4 0, 0 4, 0 0))";
    assertThat(related("WITHIN", triangle)).isEqualTo("inside");
    assertThat(related("CONTAINS", triangle)).isEqualTo("big");
    assertThat(related("INTERSECTS", triangle)).isEqualTo("inside big");
    assertThat(related("DISJOINT", triangle)).isEqualTo("corner");
    assertThat(related("WITHIN", "POLYGON((0 0))")).contains("Error querying geoshape index");
  }

  @Test
  void shapesWithManyCornersAreComparedExactlyToo() {
    given("FT.CREATE idx SCHEMA s GEOSHAPE FLAT");
    Map.of(
            "inside",
            disc(0, 1),
            "around",
            disc(0, 9),
            "crossing",
            disc(5, 2),
            "apart",
            disc(20, 1),
            "same",
            disc(0, 5))
        .forEach((key, shape) -> send("HSET", key, "s", shape));
    assertThat(related("WITHIN", disc(0, 5)).split(" ")).containsOnly("inside", "same");
    assertThat(related("CONTAINS", disc(0, 5)).split(" ")).containsOnly("around", "same");
    assertThat(related("INTERSECTS", disc(0, 5)).split(" "))
        .containsOnly("inside", "around", "crossing", "same");
    assertThat(related("DISJOINT", disc(0, 5))).isEqualTo("apart");
  }

  private static String disc(double x, double radius) {
    return IntStream.range(0, 62)
        .mapToObj(i -> (x + radius * Math.cos(i / 10.0)) + " " + radius * Math.sin(i / 10.0))
        .collect(Collectors.joining(",", "POLYGON((", "))"));
  }
}

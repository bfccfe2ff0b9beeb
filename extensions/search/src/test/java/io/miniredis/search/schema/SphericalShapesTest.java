package io.miniredis.search.schema;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.search.SearchTestBase;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SphericalShapesTest extends SearchTestBase {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          SPHERICAL | (179 -1, -179 -1, -179 1, 179 1, 179 -1) | east west
          FLAT | (179 -1, -179 -1, -179 1, 179 1, 179 -1) | zero
          SPHERICAL | (170 -9, -170 -9, -170 9, 170 9), (-179 -1, -179.9 -1, -179.9 1, -179 1) | east
          SPHERICAL | (-60 50, 60 50, 60 60, -60 60, -60 50) | north
          FLAT | (-60 50, 60 50, 60 60, -60 60, -60 50) | middle
          SPHERICAL | (0 80, 120 80, -120 80, 0 80) | pole
          SPHERICAL | (-170 45, 70 45, -50 45), (179 88, -160 88, -160 89.5, 179 89.5) | north
          SPHERICAL | (-180 -90, 180 -90, 180 90, -180 90, -180 -90) | zero east west middle north pole
          """)
  void edgesAreGreatCirclesOnlyOnASphere(String system, String rings, String inside) {
    given("FT.CREATE idx SCHEMA s GEOSHAPE " + system);
    given(
        "HSET zero s 'POINT(0 0)'",
        "HSET east s 'POINT(179.5 0)'",
        "HSET west s 'POINT(-179.5 0)'");
    given(
        "HSET middle s 'POINT(0 55)'",
        "HSET north s 'POINT(0 70)'",
        "HSET pole s 'POINT(-170 89)'");
    String polygon = "'POLYGON(" + rings + ")'";
    assertThat(found("@s:[WITHIN $p]", "DIALECT 3 PARAMS 2 p " + polygon)).isEqualTo(inside);

    given("HSET area s " + polygon);
    assertThat(send("FT.INFO idx")).doesNotContain("+geoshapes_sz_mb 0 ");
    String point = send("HGET " + inside.split(" ", -1)[0] + " s");
    assertThat(found("@s:[CONTAINS $p]", "DIALECT 3 PARAMS 2 p " + point)).endsWith("area");
  }
}

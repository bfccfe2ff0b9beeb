package io.miniredis.search.schema;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.locationtech.jts.geom.Coordinate;
import org.locationtech.jts.geom.Envelope;
import org.locationtech.jts.geom.GeometryFactory;
import org.locationtech.jts.geom.LinearRing;
import org.locationtech.jts.geom.Polygon;
import org.locationtech.jts.operation.valid.IsValidOp;
import org.locationtech.jts.operation.valid.TopologyValidationError;

class PolygonValidatorTest {
  private static final GeometryFactory FACTORY = new GeometryFactory();
  private static final int GRID = 6;

  /** On a small grid, rings often touch, overlap and cross at their corners. */
  @Test
  @Tag("slow")
  void agreesWithJts() {
    long seed = Long.getLong("seed", 1);
    Random random = new Random(seed);
    Map<String, Integer> verdicts = new HashMap<>();
    for (int i = 0; i < 100_000; i++) {
      LinearRing[] holes = new LinearRing[random.nextInt(4)];
      for (int hole = 0; hole < holes.length; hole++) {
        int size = 1 + random.nextInt(GRID);
        holes[hole] = ring(random, 3, random.nextInt(GRID - size + 1), size);
      }
      LinearRing shell =
          random.nextBoolean() ? square() : ring(random, random.nextInt(3, 8), 0, GRID);
      Polygon polygon = FACTORY.createPolygon(shell, holes);

      TopologyValidationError error = new IsValidOp(polygon).getValidationError();
      verdicts.merge(error == null ? "valid " + holes.length : error.getMessage(), 1, Integer::sum);
      assertThat(PolygonValidator.isValid(polygon, () -> {}, steps -> {}))
          .as("seed %d: %s", seed, polygon)
          .isEqualTo(error == null);
    }
    assertThat(verdicts)
        .containsKeys(
            "valid 3",
            "Self-intersection",
            "Ring Self-intersection",
            "Hole lies outside shell",
            "Holes are nested",
            "Interior is disconnected",
            "Too few distinct points in geometry component");
  }

  private static LinearRing ring(Random random, int corners, int from, int size) {
    Coordinate[] points = new Coordinate[corners + 1];
    for (int i = 0; i < corners; i++) {
      points[i] = new Coordinate(from + random.nextInt(size + 1), from + random.nextInt(size + 1));
    }
    points[corners] = points[0];
    return FACTORY.createLinearRing(points);
  }

  private static LinearRing square() {
    return ((Polygon) FACTORY.toGeometry(new Envelope(0, GRID, 0, GRID))).getExteriorRing();
  }
}

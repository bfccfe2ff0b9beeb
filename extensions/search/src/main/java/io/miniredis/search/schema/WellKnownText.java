package io.miniredis.search.schema;

import io.miniredis.server.engine.spec.CommandError;
import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.regex.Pattern;
import org.locationtech.jts.geom.Geometry;
import org.locationtech.jts.geom.Polygon;
import org.locationtech.jts.geom.TopologyException;
import org.locationtech.jts.io.ParseException;
import org.locationtech.jts.io.WKTReader;

/** Parses the points and polygons of GEOSHAPE fields. */
public final class WellKnownText {
  private static final Pattern SUPPORTED = Pattern.compile("(?i)\\s*(POINT|POLYGON)\\s*\\(");

  private static final int CHARACTER_STEPS = 16;

  /** Enough for any polygon with 1,500 straight edges. */
  private static final long MAX_PAIRS = 4_000_000;

  private static final long PAIRS_PER_CORNER = 64;

  /** A hole is tested against each edge of the shell, which costs less than a pair of edges. */
  private static final long HOLE_TESTS_PER_PAIR = 16;

  private WellKnownText() {}

  /**
   * Parses a shape in the coordinate system of a field.
   *
   * @param error makes the error for an invalid one from its reason
   * @param work gets the steps of a query's deadline while they are done, and may throw to end them
   */
  public static Geometry parse(
      String text, Field field, Function<String, CommandError> error, LongConsumer work) {
    if (!SUPPORTED.matcher(text).lookingAt() || !text.stripTrailing().endsWith(")")) {
      throw error.apply("Expected POINT or POLYGON with coordinates in parentheses");
    }
    WKTReader reader = new WKTReader();
    reader.setFixStructure(true); // closes an open ring
    try {
      Geometry shape = reader.read(reporting(text, work));
      boolean flat = field.has(FieldOption.FLAT);
      Geometry drawn = flat || shape.isEmpty() ? shape : SphericalShapes.bend(shape, work);
      if (drawn.isEmpty()
          || !(drawn instanceof Polygon polygon
              ? isValid(polygon, error, work)
              : drawn.isValid())) {
        throw error.apply("invalid geometry");
      }
      return flat ? drawn : SphericalShapes.wrap(shape, drawn, work);
    } catch (ParseException | IllegalArgumentException | TopologyException e) {
      throw error.apply(String.valueOf(e.getMessage()));
    }
  }

  /** JTS reads one character at a time. */
  private static Reader reporting(String text, LongConsumer work) {
    return new StringReader(text) {
      @Override
      public int read() throws IOException {
        work.accept(CHARACTER_STEPS);
        return super.read();
      }
    };
  }

  /** Also refuses a polygon whose validation would take much longer than its size suggests. */
  private static boolean isValid(
      Polygon polygon, Function<String, CommandError> error, LongConsumer work) {
    long corners = polygon.getNumPoints();
    long limit = MAX_PAIRS + PAIRS_PER_CORNER * corners;
    long[] pairs = {corners * polygon.getNumInteriorRing() / HOLE_TESTS_PER_PAIR};
    return PolygonValidator.isValid(
        polygon,
        () -> {
          work.accept(EdgePairs.STEPS);
          if (++pairs[0] > limit) {
            throw error.apply(
                "too complex: more than "
                    + limit
                    + " pairs of edges lie close together; simplify the polygon");
          }
        },
        work);
  }
}

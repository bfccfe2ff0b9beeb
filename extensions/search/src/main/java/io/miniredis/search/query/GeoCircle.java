package io.miniredis.search.query;

import io.miniredis.search.argument.SearchError;
import io.miniredis.server.value.bytes.Case;
import java.util.Map;
import java.util.Objects;

/** A circle on the earth: its centre in degrees, and its radius in m, km, mi or ft. */
public record GeoCircle(double longitude, double latitude, double radius, String unit) {
  private static final Map<String, Double> METRES =
      Map.of("m", 1.0, "km", 1000.0, "mi", 1609.34, "ft", 0.3048);

  public GeoCircle {
    unit = Case.lower(unit);
    if (!isUnit(unit)) {
      throw SearchError.SYNTAX.of("Invalid GeoFilter unit");
    }
    if (Math.abs(longitude) > 180 || Math.abs(latitude) > 90) {
      throw SearchError.SYNTAX.of("Invalid GeoFilter lat/lon");
    }
    if (radius <= 0) {
      throw SearchError.SYNTAX.of("Invalid GeoFilter radius");
    }
  }

  static boolean isUnit(String name) {
    return METRES.containsKey(Case.lower(name));
  }

  public double metres() {
    return radius * Objects.requireNonNull(METRES.get(unit));
  }
}

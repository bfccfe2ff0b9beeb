package io.miniredis.search.schema;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import org.locationtech.jts.algorithm.LineIntersector;
import org.locationtech.jts.algorithm.PointLocation;
import org.locationtech.jts.algorithm.RobustLineIntersector;
import org.locationtech.jts.geom.Coordinate;
import org.locationtech.jts.geom.CoordinateArrays;
import org.locationtech.jts.geom.Envelope;
import org.locationtech.jts.geom.LinearRing;
import org.locationtech.jts.geom.Location;
import org.locationtech.jts.geom.Polygon;
import org.locationtech.jts.noding.BasicSegmentString;
import org.locationtech.jts.noding.SegmentIntersector;
import org.locationtech.jts.noding.SegmentString;

/**
 * Decides what {@link Polygon#isValid} does, but can be interrupted.
 *
 * <p>By OGC's rules, no ring meets itself, and each hole is inside the shell and outside the other
 * holes. Rings may touch at points, unless the touches form a cycle, which would cut the interior
 * in two. Rings that cross at their corners meet at least twice, so they are such a cycle.
 */
final class PolygonValidator implements SegmentIntersector {
  private static final int MIN_RING_POINTS = 4;

  /** A ring without repeated points, and an element of a union-find of those that touch. */
  private static final class Ring {
    final Coordinate[] points;
    final Envelope box;
    Ring parent = this;

    Ring(LinearRing ring) {
      points = CoordinateArrays.removeRepeatedPoints(ring.getCoordinates());
      box = ring.getEnvelopeInternal();
    }

    Ring root() {
      Ring ring = this;
      while (ring.parent != ring) {
        ring.parent = ring.parent.parent;
        ring = ring.parent;
      }
      return ring;
    }
  }

  private final LineIntersector lines = new RobustLineIntersector();
  private final Map<Coordinate, Set<Ring>> touches = new TreeMap<>();
  private boolean isInvalid;

  private PolygonValidator() {}

  /**
   * Validates a polygon that is not empty.
   *
   * @param atEachPair is called for each pair of nearby edges
   * @param work gets the steps of all other work
   */
  static boolean isValid(Polygon polygon, Runnable atEachPair, LongConsumer work) {
    List<Ring> rings = new ArrayList<>(List.of(new Ring(polygon.getExteriorRing())));
    for (int i = 0; i < polygon.getNumInteriorRing(); i++) {
      if (!polygon.getInteriorRingN(i).isEmpty()) {
        rings.add(new Ring(polygon.getInteriorRingN(i)));
      }
    }
    List<SegmentString> edges = new ArrayList<>();
    for (Ring ring : rings) {
      if (ring.points.length < MIN_RING_POINTS
          || !Arrays.stream(ring.points).allMatch(Coordinate::isValid)) {
        return false;
      }
      edges.add(new BasicSegmentString(ring.points, ring));
    }
    PolygonValidator validator = new PolygonValidator();
    EdgePairs.visit(edges, validator, atEachPair);
    return !validator.isInvalid && holesAreInPlace(rings, work);
  }

  private static boolean holesAreInPlace(List<Ring> rings, LongConsumer work) {
    Ring shell = rings.get(0);
    for (Ring hole : rings.subList(1, rings.size())) {
      work.accept(rings.size());
      for (Ring other : rings) {
        if (other != hole && isInside(hole, other, work) != (other == shell)) {
          return false;
        }
      }
    }
    return true;
  }

  /** The rings have at most one point in common, so any other corner decides. */
  private static boolean isInside(Ring inner, Ring outer, LongConsumer work) {
    if (!outer.box.covers(inner.box)) {
      return false;
    }
    work.accept(outer.points.length);
    int location = PointLocation.locateInRing(inner.points[0], outer.points);
    return location == Location.BOUNDARY
        ? PointLocation.isInRing(inner.points[1], outer.points)
        : location == Location.INTERIOR;
  }

  @Override
  public void processIntersections(SegmentString a, int i, SegmentString b, int j) {
    lines.computeIntersection(
        a.getCoordinate(i), a.getCoordinate(i + 1), b.getCoordinate(j), b.getCoordinate(j + 1));
    if (!lines.hasIntersection()) {
      return;
    }
    Ring ring = (Ring) a.getData();
    Ring other = (Ring) b.getData();
    if (lines.isProper() || lines.getIntersectionNum() > 1) {
      isInvalid = true;
    } else if (ring == other) {
      int distance = Math.abs(i - j);
      isInvalid |= distance != 1 && distance != a.size() - 2;
    } else {
      Set<Ring> there = touches.computeIfAbsent(lines.getIntersection(0), point -> new HashSet<>());
      join(there, ring);
      join(there, other);
    }
  }

  private void join(Set<Ring> touching, Ring ring) {
    if (!touching.isEmpty() && !touching.contains(ring)) {
      Ring root = touching.iterator().next().root();
      isInvalid |= ring.root() == root;
      ring.root().parent = root;
    }
    touching.add(ring);
  }

  @Override
  public boolean isDone() {
    return isInvalid;
  }
}

package io.miniredis.search.schema;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import org.locationtech.jts.algorithm.LineIntersector;
import org.locationtech.jts.algorithm.RobustLineIntersector;
import org.locationtech.jts.geom.Coordinate;
import org.locationtech.jts.geom.Envelope;
import org.locationtech.jts.geom.Geometry;
import org.locationtech.jts.geom.LinearRing;
import org.locationtech.jts.geom.Polygon;
import org.locationtech.jts.geom.TopologyException;
import org.locationtech.jts.geom.util.AffineTransformation;
import org.locationtech.jts.geom.util.PolygonExtracter;
import org.locationtech.jts.noding.IntersectionAdder;
import org.locationtech.jts.noding.Noder;
import org.locationtech.jts.noding.NodingIntersectionFinder;
import org.locationtech.jts.operation.overlayng.OverlayNG;
import org.locationtech.jts.operation.overlayng.OverlayNGRobust;

/**
 * Draws polygons of a sphere on the plane of longitudes and latitudes, where JTS compares them. An
 * edge is the shorter arc of a great circle, which becomes short straight lines.
 */
final class SphericalShapes {
  /** The distance between an arc and its lines, in degrees: about one metre. */
  private static final double TOLERANCE = 1e-5;

  private static final int MAX_LINES_PER_EDGE = 256;
  private static final int MAX_LINES_PER_POLYGON = 1 << 14;
  private static final int LINE_STEPS = 16;
  private static final long MAX_SNAPPED_PAIRS_PER_CORNER = 16;

  /** The turns of a ring around a pole that cover the map, wherever the ring begins. */
  private static final int TURNS = 4;

  private static final Envelope WORLD = new Envelope(-180, 180, -90, 90);

  private SphericalShapes() {}

  /**
   * Bends the edges, and continues those that cross the antimeridian beyond 180 degrees. A shape
   * stays as it is if it has no single meaning on a sphere, such as a box around the world.
   */
  static Geometry bend(Geometry shape, LongConsumer work) {
    if (!(shape instanceof Polygon polygon) || !hasUniqueArcs(polygon)) {
      return shape;
    }
    int lines = Math.min(MAX_LINES_PER_EDGE, MAX_LINES_PER_POLYGON / polygon.getNumPoints());
    LinearRing shell = bend(polygon.getExteriorRing(), 0, lines, work);
    Envelope box = shell.getEnvelopeInternal();
    List<LinearRing> holes = new ArrayList<>();
    for (int i = 0; i < polygon.getNumInteriorRing(); i++) {
      LinearRing ring = polygon.getInteriorRingN(i);
      if (isAroundPole(box)) {
        holes.addAll(copiesOnMap(bend(ring, 0, lines, work)));
      } else {
        holes.add(bend(ring, box.centre().x, lines, work));
      }
    }
    return polygon.getFactory().createPolygon(shell, holes.toArray(LinearRing[]::new));
  }

  private static List<LinearRing> copiesOnMap(LinearRing hole) {
    return IntStream.of(-360, 0, 360)
        .mapToObj(shift -> (LinearRing) moved(hole, shift))
        .filter(copy -> WORLD.intersects(copy.getEnvelopeInternal()))
        .toList();
  }

  private static boolean isAroundPole(Envelope bent) {
    return bent.getMaxY() == 90 || bent.getMinY() == -90;
  }

  private static Geometry moved(Geometry shape, int degrees) {
    return AffineTransformation.translationInstance(degrees, 0).transform(shape);
  }

  /** Cuts a valid result of {@link #bend} at the antimeridian, and moves its parts onto the map. */
  static Geometry wrap(Geometry original, Geometry bent, LongConsumer work) {
    if (WORLD.covers(bent.getEnvelopeInternal()) || !WORLD.covers(original.getEnvelopeInternal())) {
      return bent;
    }
    List<Polygon> parts = new ArrayList<>();
    int reach = isAroundPole(bent.getEnvelopeInternal()) ? 0 : 360;
    for (int shift = -reach; shift <= reach; shift += 360) {
      // The parts do not overlap, so they need no union, whose cost would be quadratic.
      PolygonExtracter.getPolygons(partOnMap(moved(bent, shift), work), parts);
    }
    parts.removeIf(Polygon::isEmpty);
    return bent.getFactory().buildGeometry(parts);
  }

  private static Geometry partOnMap(Geometry shape, LongConsumer work) {
    Geometry map = shape.getFactory().toGeometry(WORLD);
    InterruptibleNoder noder = new InterruptibleNoder(work);
    try {
      return OverlayNG.overlay(shape, map, OverlayNG.INTERSECTION, noder);
    } catch (TopologyException e) {
      // Rounding has moved an edge across a corner. Snapping mends that, but cannot be interrupted.
      if (noder.pairs
          > MAX_SNAPPED_PAIRS_PER_CORNER * Math.max(shape.getNumPoints(), MAX_LINES_PER_POLYGON)) {
        throw e;
      }
      return OverlayNGRobust.overlay(shape, map, OverlayNG.INTERSECTION);
    }
  }

  /** Splits edges where they meet, and checks the result. */
  private static final class InterruptibleNoder implements Noder {
    private final LongConsumer work;
    private Collection<?> split = List.of();
    private long pairs;

    InterruptibleNoder(LongConsumer work) {
      this.work = work;
    }

    @Override
    @SuppressWarnings("rawtypes") // as in the interface
    public void computeNodes(Collection edges) {
      LineIntersector lines = new RobustLineIntersector();
      split =
          EdgePairs.visit(edges, new IntersectionAdder(lines), this::count).getNodedSubstrings();
      NodingIntersectionFinder remaining = new NodingIntersectionFinder(lines);
      EdgePairs.visit(split, remaining, this::count);
      if (remaining.hasIntersection()) {
        throw new TopologyException(
            "cannot cut the polygon at the antimeridian", remaining.getIntersection());
      }
    }

    private void count() {
      pairs++;
      work.accept(EdgePairs.STEPS);
    }

    @Override
    public Collection<?> getNodedSubstrings() {
      return split;
    }
  }

  private static boolean hasUniqueArcs(Polygon polygon) {
    Coordinate[] corners = polygon.getExteriorRing().getCoordinates();
    for (int i = 1; i < corners.length; i++) {
      double width = Math.abs(corners[i].x - corners[i - 1].x);
      if (width == 180 || width == 360 || Math.abs(corners[i].y) == 90) {
        return false;
      }
    }
    return WORLD.covers(polygon.getEnvelopeInternal());
  }

  private static LinearRing bend(
      LinearRing ring, double nearLongitude, int lines, LongConsumer work) {
    Coordinate[] corners = ring.getCoordinates();
    Coordinate first = near(corners[0], nearLongitude);
    List<Coordinate> path = new ArrayList<>(List.of(first));
    Coordinate last = first;
    double latitudes = 0;
    for (int i = 1; i < corners.length; i++) {
      Coordinate next = near(corners[i], last.x);
      int before = path.size();
      addArc(last, next, lines, path);
      work.accept((long) LINE_STEPS * (path.size() - before));
      latitudes += (last.y + next.y) * Math.abs(next.x - last.x);
      last = next;
    }
    if (!last.equals2D(first)) { // the ring goes around the nearer pole
      path = aroundPole(path, Math.copySign(90, latitudes));
    }
    return ring.getFactory().createLinearRing(path.toArray(Coordinate[]::new));
  }

  /** Repeats one turn to both sides, so that no seam is on the map, and closes it at the pole. */
  private static List<Coordinate> aroundPole(List<Coordinate> turn, double pole) {
    double width = 360 * Math.rint((turn.getLast().x - turn.get(0).x) / 360);
    List<Coordinate> path = new ArrayList<>();
    for (int i = -TURNS / 2; i < TURNS / 2; i++) {
      for (Coordinate place : turn.subList(path.isEmpty() ? 0 : 1, turn.size())) {
        path.add(new Coordinate(place.x + i * width, place.y));
      }
    }
    Coordinate first = path.get(0);
    path.addAll(
        List.of(new Coordinate(path.getLast().x, pole), new Coordinate(first.x, pole), first));
    return path;
  }

  /** The same place, with a longitude that is at most 180 degrees from another. */
  private static Coordinate near(Coordinate place, double longitude) {
    return new Coordinate(place.x + 360 * Math.rint((longitude - place.x) / 360), place.y);
  }

  /** Adds the points after {@code from}. Each halving keeps the longitude of the line's middle. */
  private static void addArc(Coordinate from, Coordinate to, int lines, List<Coordinate> path) {
    double halfWidth = Math.toRadians(to.x - from.x) / 2;
    double tangents = Math.tan(Math.toRadians(from.y)) + Math.tan(Math.toRadians(to.y));
    double latitude = Math.toDegrees(Math.atan(tangents / (2 * Math.cos(halfWidth))));
    boolean straight = halfWidth == 0 || Math.abs(latitude - (from.y + to.y) / 2) < TOLERANCE;
    // An arc whose middle is on the equator meets the line there, but is bent before and after.
    if (lines < 2 || (straight && Math.abs(to.x - from.x) < 1)) {
      path.add(to);
      return;
    }
    Coordinate middle = new Coordinate((from.x + to.x) / 2, latitude);
    addArc(from, middle, lines / 2, path);
    addArc(middle, to, lines / 2, path);
  }
}

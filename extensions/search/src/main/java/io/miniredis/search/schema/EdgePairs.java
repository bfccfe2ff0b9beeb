package io.miniredis.search.schema;

import java.util.List;
import org.locationtech.jts.algorithm.LineIntersector;
import org.locationtech.jts.algorithm.RobustLineIntersector;
import org.locationtech.jts.geom.Geometry;
import org.locationtech.jts.noding.MCIndexNoder;
import org.locationtech.jts.noding.MCIndexSegmentSetMutualIntersector;
import org.locationtech.jts.noding.SegmentIntersector;
import org.locationtech.jts.noding.SegmentString;
import org.locationtech.jts.noding.SegmentStringUtil;

/**
 * Looks for edges that cross, and reports its work.
 *
 * <p>JTS compares all pairs of edges whose bounding boxes overlap. A border or a coast has few of
 * them for each edge, but in a star or a spiral all edges are such pairs, and JTS cannot be
 * interrupted. This search visits the same pairs first, and its caller can end it by an exception.
 */
public final class EdgePairs implements SegmentIntersector {

  private final LineIntersector lines = new RobustLineIntersector();
  private final Runnable atEachPair;
  private boolean cross;

  private EdgePairs(Runnable atEachPair) {
    this.atEachPair = atEachPair;
  }

  /** Whether two edges of a shape cross at a point that is not one of their corners. */
  static boolean cross(Geometry shape, Runnable atEachPair) {
    EdgePairs pairs = new EdgePairs(atEachPair);
    new MCIndexNoder(pairs).computeNodes(rings(shape));
    return pairs.cross;
  }

  /** The same for an edge of one shape and an edge of another. */
  public static boolean cross(Geometry a, Geometry b, Runnable atEachPair) {
    EdgePairs pairs = new EdgePairs(atEachPair);
    new MCIndexSegmentSetMutualIntersector(rings(a)).process(rings(b), pairs);
    return pairs.cross;
  }

  private static List<?> rings(Geometry shape) {
    return SegmentStringUtil.extractBasicSegmentStrings(shape);
  }

  @Override
  public void processIntersections(SegmentString a, int i, SegmentString b, int j) {
    atEachPair.run();
    lines.computeIntersection(
        a.getCoordinate(i), a.getCoordinate(i + 1), b.getCoordinate(j), b.getCoordinate(j + 1));
    cross |= lines.isProper();
  }

  /** JTS asks after each pair of monotone chains, which may have no pair of edges. */
  @Override
  public boolean isDone() {
    atEachPair.run();
    return cross;
  }
}

package io.miniredis.search.schema;

import java.util.Collection;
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
 * Visits the pairs of edges whose bounding boxes overlap, and reports that work.
 *
 * <p>A border or a coast has few such pairs for each edge, but in a star or a spiral all edges are
 * such pairs. The operations of JTS visit them too, and cannot be interrupted. Here the caller can
 * end the search by an exception.
 */
public final class EdgePairs implements SegmentIntersector {

  /** The steps of a query's deadline that a pair costs. */
  public static final int STEPS = 4;

  private final SegmentIntersector visitor;
  private final Runnable atEachPair;

  private EdgePairs(SegmentIntersector visitor, Runnable atEachPair) {
    this.visitor = visitor;
    this.atEachPair = atEachPair;
  }

  /** Visits the pairs among the edges of some lines. Returns the noder, which can split them. */
  static MCIndexNoder visit(Collection<?> lines, SegmentIntersector visitor, Runnable atEachPair) {
    MCIndexNoder noder = new MCIndexNoder(new EdgePairs(visitor, atEachPair));
    noder.computeNodes(lines);
    return noder;
  }

  /** Whether an edge of one shape crosses one of another, at a point that is not a corner. */
  public static boolean cross(Geometry a, Geometry b, Runnable atEachPair) {
    Crossing crossing = new Crossing();
    new MCIndexSegmentSetMutualIntersector(rings(a))
        .process(rings(b), new EdgePairs(crossing, atEachPair));
    return crossing.isDone();
  }

  private static List<?> rings(Geometry shape) {
    return SegmentStringUtil.extractBasicSegmentStrings(shape);
  }

  @Override
  public void processIntersections(SegmentString a, int i, SegmentString b, int j) {
    atEachPair.run();
    visitor.processIntersections(a, i, b, j);
  }

  /** JTS asks after each pair of monotone chains, which may have no pair of edges. */
  @Override
  public boolean isDone() {
    atEachPair.run();
    return visitor.isDone();
  }

  private static final class Crossing implements SegmentIntersector {
    private final LineIntersector lines = new RobustLineIntersector();
    private boolean isFound;

    @Override
    public void processIntersections(SegmentString a, int i, SegmentString b, int j) {
      lines.computeIntersection(
          a.getCoordinate(i), a.getCoordinate(i + 1), b.getCoordinate(j), b.getCoordinate(j + 1));
      isFound |= lines.isProper();
    }

    @Override
    public boolean isDone() {
      return isFound;
    }
  }
}

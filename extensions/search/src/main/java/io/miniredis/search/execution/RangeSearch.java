package io.miniredis.search.execution;

import io.miniredis.search.argument.SearchError;
import io.miniredis.search.index.IndexView;
import io.miniredis.search.index.IndexedDocument;
import io.miniredis.search.index.InvertedIndex;
import io.miniredis.search.query.GeoCircle;
import io.miniredis.search.query.QueryNode;
import io.miniredis.search.schema.EdgePairs;
import io.miniredis.search.schema.Field;
import io.miniredis.search.schema.WellKnownText;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.value.string.GeoHash;
import java.io.IOException;
import java.util.BitSet;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.lucene.document.DoublePoint;
import org.apache.lucene.document.DoubleRange;
import org.apache.lucene.document.LatLonPoint;
import org.apache.lucene.search.Query;
import org.locationtech.jts.geom.Envelope;
import org.locationtech.jts.geom.Geometry;
import org.locationtech.jts.operation.relateng.RelateNG;
import org.locationtech.jts.operation.relateng.RelatePredicate;
import org.locationtech.jts.operation.relateng.TopologyPredicate;

/** Finds numbers, positions and shapes in Lucene's k-d trees. */
final class RangeSearch {
  /** Lucene has another radius of the earth, and rounds positions. */
  private static final double RADIUS_MARGIN = 1.001;

  private static final double EQUATOR_METRES = 40_075_017;

  /** Of more positions, only those near the edge of the circle are tested one by one. */
  private static final int MAX_REFINED = 256;

  private static final int POSITION_STEPS = 4;
  private static final int SHAPE_STEPS = 128;
  private static final int CORNER_STEPS = 16;

  /** A shape with so few corners is compared with another in linear time. */
  private static final int MAX_UNCOUNTED_CORNERS = 16;

  private final IndexView view;
  private final Deadline deadline;

  RangeSearch(IndexView view, Deadline deadline) {
    this.view = view;
    this.deadline = deadline;
  }

  BitSet numbers(QueryNode.NumericRange range) throws IOException {
    double min = range.min().value();
    double max = range.max().value();
    if (min > max) {
      throw SearchError.SYNTAX.of(
          String.format(
              Locale.ROOT,
              "Invalid numeric range (min > max): @%s:[%f %f]",
              range.field().name(),
              min,
              max));
    }
    if (min == max && !(range.min().inclusive() && range.max().inclusive())) {
      return new BitSet();
    }
    double low = range.min().inclusive() ? min : Math.nextUp(min);
    double high = range.max().inclusive() ? max : Math.nextDown(max);
    return view.points(
        range.field(),
        DoublePoint.newRangeQuery(InvertedIndex.nameOf(range.field()), low, high + 0.0),
        point ->
            point.numericValue().doubleValue() >= low
                && point.numericValue().doubleValue() <= high);
  }

  BitSet positions(Field field, GeoCircle circle) throws IOException {
    double wider = Math.min(circle.metres() * RADIUS_MARGIN + 1, EQUATOR_METRES);
    double narrower = Math.min(circle.metres(), EQUATOR_METRES / 2) / RADIUS_MARGIN - 1;
    BitSet unsure = view.points(field, circle(field, circle, wider), point -> true);
    BitSet sure =
        narrower > 0 && unsure.cardinality() > MAX_REFINED
            ? view.points(field, circle(field, circle, narrower), point -> false)
            : new BitSet();
    unsure.andNot(sure);
    sure.or(
        refine(
            unsure, POSITION_STEPS, document -> containsAny(circle, document.coordinates(field))));
    return sure;
  }

  private static Query circle(Field field, GeoCircle center, double metres) {
    return LatLonPoint.newDistanceQuery(
        InvertedIndex.nameOf(field), center.latitude(), center.longitude(), metres);
  }

  private static boolean containsAny(GeoCircle circle, double[] coordinates) {
    for (int i = 0; i < coordinates.length; i += 2) {
      if (GeoHash.distance(
              circle.longitude(), circle.latitude(), coordinates[i], coordinates[i + 1])
          <= circle.metres()) {
        return true;
      }
    }
    return false;
  }

  BitSet shapes(QueryNode.Shape node) throws IOException {
    Geometry given = parse(node);
    long corners = given.getNumPoints();
    RelateNG prepared = RelateNG.prepare(given);
    Predicate<Geometry> related =
        shape ->
            cross(given, corners, shape)
                ? node.relation() == QueryNode.Relation.INTERSECTS
                : prepared.evaluate(
                    shape,
                    new InterruptiblePredicate(
                        predicate(node.relation()), deadline, corners + shape.getNumPoints()));
    Envelope box = given.getEnvelopeInternal();
    // The smallest margin covers both 0 and -0, which Lucene distinguishes.
    box.expandBy(
        node.relation() == QueryNode.Relation.DISJOINT
            ? Double.POSITIVE_INFINITY
            : Double.MIN_VALUE);
    Query overlapping =
        DoubleRange.newIntersectsQuery(
            InvertedIndex.nameOf(node.field()),
            new double[] {box.getMinX(), box.getMinY()},
            new double[] {box.getMaxX(), box.getMaxY()});
    return refine(
        view.points(node.field(), overlapping, point -> true),
        SHAPE_STEPS,
        document -> related.test(Objects.requireNonNull(document.shape(node.field()))));
  }

  private Geometry parse(QueryNode.Shape node) {
    Function<String, CommandError> error =
        reason -> SearchError.VALUE_BAD.of("Error querying geoshape index: " + reason);
    try {
      return WellKnownText.parse(node.wkt(), node.field(), error, deadline::spend);
    } catch (CommandError | Deadline.Exceeded | QueryRunner.TooLong | CancellationException e) {
      throw e;
    } catch (RuntimeException e) {
      throw error.apply(e.toString());
    }
  }

  /** The relation of the query's shape to that of a document. A predicate serves once. */
  private static TopologyPredicate predicate(QueryNode.Relation ofDocument) {
    return switch (ofDocument) {
      case WITHIN -> RelatePredicate.contains();
      case CONTAINS -> RelatePredicate.within();
      case INTERSECTS -> RelatePredicate.intersects();
      case DISJOINT -> RelatePredicate.disjoint();
    };
  }

  /** Whether large polygons are found to cross. JTS would keep all their crossings in memory. */
  private boolean cross(Geometry a, long cornersOfA, Geometry b) {
    long cornersOfB = b.getNumPoints();
    if (Math.min(cornersOfA, cornersOfB) <= MAX_UNCOUNTED_CORNERS) {
      deadline.spend(cornersOfB > 1 ? cornersOfA + cornersOfB : 0);
      return false;
    }
    deadline.spend(CORNER_STEPS * (cornersOfA + cornersOfB));
    return EdgePairs.cross(a, b, () -> deadline.spend(EdgePairs.STEPS));
  }

  private BitSet refine(BitSet found, int steps, Predicate<IndexedDocument> exact) {
    for (int i = found.nextSetBit(0); i >= 0; i = found.nextSetBit(i + 1)) {
      deadline.spend(steps);
      found.set(i, view.has(view.document(i)) && exact.test(view.document(i)));
    }
    return found;
  }
}

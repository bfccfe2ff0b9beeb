package io.miniredis.search.execution;

import io.miniredis.search.schema.EdgePairs;
import org.locationtech.jts.geom.Envelope;
import org.locationtech.jts.operation.relateng.TopologyPredicate;

/**
 * Lets a {@link Deadline} end the comparison of two shapes. JTS has no hook for that, but it tells
 * its predicate of each point that it has located, and asks it after each pair of edges.
 */
final class InterruptiblePredicate implements TopologyPredicate {
  /** Locating a point passes all edges at worst, but mostly very few. */
  private static final int CORNERS_PER_STEP = 8;

  private final TopologyPredicate predicate;
  private final Deadline deadline;
  private final long stepsPerPoint;

  /**
   * @param corners those of both shapes
   */
  InterruptiblePredicate(TopologyPredicate predicate, Deadline deadline, long corners) {
    this.predicate = predicate;
    this.deadline = deadline;
    stepsPerPoint = corners / CORNERS_PER_STEP;
  }

  @Override
  public void updateDimension(int locationInA, int locationInB, int dimension) {
    deadline.spend(stepsPerPoint);
    predicate.updateDimension(locationInA, locationInB, dimension);
  }

  @Override
  public boolean isKnown() {
    deadline.spend(EdgePairs.STEPS);
    return predicate.isKnown();
  }

  @Override
  public String name() {
    return predicate.name();
  }

  @Override
  public boolean requireSelfNoding() {
    return predicate.requireSelfNoding();
  }

  @Override
  public boolean requireInteraction() {
    return predicate.requireInteraction();
  }

  @Override
  public boolean requireCovers(boolean isSourceA) {
    return predicate.requireCovers(isSourceA);
  }

  @Override
  public boolean requireExteriorCheck(boolean isSourceA) {
    return predicate.requireExteriorCheck(isSourceA);
  }

  @Override
  public void init(int dimensionOfA, int dimensionOfB) {
    predicate.init(dimensionOfA, dimensionOfB);
  }

  @Override
  public void init(Envelope boxOfA, Envelope boxOfB) {
    predicate.init(boxOfA, boxOfB);
  }

  @Override
  public void finish() {
    predicate.finish();
  }

  @Override
  public boolean value() {
    return predicate.value();
  }
}

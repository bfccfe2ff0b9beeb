package io.miniredis.stack.timeseries.value;

/** The treatment of a sample whose timestamp is taken. */
public enum DuplicatePolicy {
  BLOCK,
  FIRST,
  LAST,
  MIN,
  MAX,
  SUM;

  public boolean accepts(double old, double added) {
    return switch (this) {
      case BLOCK -> false;
      case FIRST, LAST -> true;
      case MIN, MAX, SUM -> Double.isNaN(old) == Double.isNaN(added);
    };
  }

  /** Whether this value replaces any old one, which then need not be looked up. */
  public boolean overwritesWith(double added) {
    return this == LAST && !Double.isNaN(added);
  }

  /** The value that remains. A number wins over NaN. */
  public double combine(double old, double added) {
    if (Double.isNaN(old) || Double.isNaN(added)) {
      return Double.isNaN(old) ? added : old;
    }
    return switch (this) {
      case BLOCK, FIRST -> old;
      case LAST -> added;
      case MIN -> Math.min(old, added);
      case MAX -> Math.max(old, added);
      case SUM -> old + added;
    };
  }
}

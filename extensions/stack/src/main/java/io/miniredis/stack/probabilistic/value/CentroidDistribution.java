package io.miniredis.stack.probabilistic.value;

import java.util.function.IntPredicate;

/**
 * The distribution that sorted centroids describe. A single observation covers one rank, a larger
 * centroid lies in the middle of its ranks, and values between them are interpolated. All results
 * are NaN if there is no centroid.
 */
public final class CentroidDistribution {
  private final double[] means;

  /** The weight of the centroids before each one, and at the end that of all. */
  private final double[] before;

  private final double total;

  CentroidDistribution(Centroids centroids) {
    means = new double[centroids.size()];
    before = new double[means.length + 1];
    for (int i = 0; i < means.length; i++) {
      means[i] = centroids.mean(i);
      before[i + 1] = before[i] + centroids.weight(i);
    }
    total = before[means.length];
  }

  /** The value below which this fraction of the observations lies, from 0 to 1. */
  public double quantile(double fraction) {
    return interpolate(fraction * total);
  }

  /** The value at a rank from 0; infinite beyond the observations. */
  public double valueAtRank(long rank) {
    if (total > 0 && (rank < 0 || rank >= total)) {
      return rank < 0 ? Double.NEGATIVE_INFINITY : Double.POSITIVE_INFINITY;
    }
    return interpolate((double) rank);
  }

  private double interpolate(double rank) {
    if (means.length == 0) {
      return Double.NaN;
    }
    int i = Math.min(means.length - 1, countWhile(each -> rank >= lastRank(each)));
    if (i == 0 || rank >= firstRank(i)) {
      return means[i];
    }
    double passed = rank - lastRank(i - 1);
    double ahead = firstRank(i) - rank;
    double span = passed + ahead;
    double value = (means[i - 1] * ahead + means[i] * passed) / span;
    if (!Double.isFinite(value)) {
      value = means[i - 1] * (ahead / span) + means[i] * (passed / span);
    }
    // Math.clamp would throw for the neighbors 0.0 and -0.0, which are equal as means.
    return Math.min(means[i], Math.max(value, means[i - 1]));
  }

  /** The fraction of the observations below a value, with half of those equal to it. */
  public double cdf(double value) {
    int below = countWhile(i -> means[i] < value);
    int above = countWhile(i -> means[i] <= value);
    if (above > below || below == 0 || below == means.length) {
      return (before[below] + before[above]) / 2 / total;
    }
    // halves, since the distance between two doubles can overflow
    double gap = Math.max(Double.MIN_VALUE, means[below] / 2 - means[below - 1] / 2);
    double share = (value / 2 - means[below - 1] / 2) / gap;
    double start = lastRank(below - 1);
    return (start + (firstRank(below) - start) * share) / total;
  }

  /** The mean of the observations between two quantiles, from 0 to 1. */
  public double trimmedMean(double low, double high) {
    double from = Math.floor(low * total);
    double to = Math.ceil(high * total);
    double sum = 0;
    for (int i = 0; i < means.length; i++) {
      sum += means[i] * Math.max(0, Math.min(to, before[i + 1]) - Math.max(from, before[i]));
    }
    return sum / (to - from);
  }

  /** The number of centroids that pass a test, which no later one passes after one has failed. */
  private int countWhile(IntPredicate test) {
    int low = 0;
    int high = means.length;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (test.test(middle)) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  private double firstRank(int i) {
    return isSingle(i) ? before[i] : (before[i] + before[i + 1]) / 2;
  }

  private double lastRank(int i) {
    return isSingle(i) ? before[i + 1] : firstRank(i);
  }

  private boolean isSingle(int i) {
    return before[i + 1] - before[i] == 1;
  }
}

package io.miniredis.stack.probabilistic.value;

import io.miniredis.server.value.ValueType;
import io.miniredis.server.value.module.ModuleInput;
import io.miniredis.server.value.module.ModuleOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A merging t-digest (Dunning and Ertl, 2019) without a buffer: a write inserts its observations
 * among the centroids, and compresses them.
 *
 * <p>Redis buffers observations until a query or a save compresses them. Here neither may change
 * the value, since a replay of the writes alone must give the same estimates, and Redis's layout
 * has no place for a buffer. The figures of TDIGEST.INFO count as if there were one.
 */
public final class TDigest extends ProbabilisticValue {
  public static final ValueType<TDigest> TYPE = typeOf("TDIS-TYPE", TDigest.class);

  /** The greatest compression, whose capacity is still an int. */
  public static final int MAX_COMPRESSION = (Integer.MAX_VALUE - 10) / 6;

  /** The greatest number of observations. Weights are serialized as doubles. */
  public static final long MAX_WEIGHT = 1L << 53;

  private static final int CENTROID_BYTES = 48; // with its share of the distribution

  /** A digest is compressed after as many observations as this goes into its compression. */
  private static final int COMPRESSION_PER_OBSERVATION = 2000;

  private final int compression;
  private Centroids centroids = new Centroids();
  private @Nullable CentroidDistribution distribution;
  private double min = Double.MAX_VALUE;
  private double max = -Double.MAX_VALUE;

  // for TDIGEST.INFO only
  private int mergedCentroids;
  private int unmergedCentroids;
  private long mergedWeight;
  private long compressions;

  /** Creates an empty digest with a compression from 1 to {@link #MAX_COMPRESSION}. */
  public TDigest(int compression) {
    this.compression = compression;
  }

  /** Adds finite observations. The weight must not exceed {@link #MAX_WEIGHT} with them. */
  public void add(double... values) {
    for (int from = 0; from < values.length; ) {
      int to = from + Math.clamp(capacity() - 1L - centroids.size(), 1, values.length - from);
      insert(Centroids.of(values, from, to));
      from = to;
    }
  }

  /** Adds the observations of another digest. Together they must not exceed {@link #MAX_WEIGHT}. */
  public void addAll(TDigest other) {
    if (unmergedCentroids > 0) {
      countCompression();
    }
    if (other.weight() > 0) {
      insert(other.centroids);
      min = Math.min(min, other.min);
      max = Math.max(max, other.max);
    }
  }

  private void insert(Centroids added) {
    if ((long) mergedCentroids + unmergedCentroids + added.size() >= capacity()
        && unmergedCentroids > 0) {
      countCompression();
    }
    unmergedCentroids += added.size();
    long round = weight() / observationsPerRound();
    centroids.addAll(added);
    min = Math.min(min, added.mean(0));
    max = Math.max(max, added.mean(added.size() - 1));
    distribution = null;
    if (weight() / observationsPerRound() > round) {
      centroids.compress(compression);
    }
  }

  /** A great compression has many centroids, which are so small that a few unmerged do no harm. */
  private int observationsPerRound() {
    return Math.ceilDiv(compression, COMPRESSION_PER_OBSERVATION);
  }

  private void countCompression() {
    mergedCentroids = centroids.size();
    unmergedCentroids = 0;
    mergedWeight = weight();
    compressions++;
  }

  public CentroidDistribution distribution() {
    if (distribution == null) {
      distribution = new CentroidDistribution(centroids);
    }
    return distribution;
  }

  public int compression() {
    return compression;
  }

  /** The number of centroids that the digest can hold. */
  public int capacity() {
    return 6 * compression + 10;
  }

  /** The number of centroids that it holds. */
  public int centroidCount() {
    return centroids.size();
  }

  /** The most heap by which it grows when this many observations or centroids are added. */
  public long bytesFor(long added) {
    return Math.min(added, capacity()) * CENTROID_BYTES;
  }

  /** The heap of the temporary arrays in which this many centroids are merged. */
  public static long workingBytes(long centroids) {
    return centroids * (Double.BYTES + Long.BYTES);
  }

  /** The smallest observation; NaN if there is none. */
  public double min() {
    return weight() == 0 ? Double.NaN : min;
  }

  /** The greatest observation; NaN if there is none. */
  public double max() {
    return weight() == 0 ? Double.NaN : max;
  }

  /** The number of observations. */
  public long weight() {
    return centroids.weight();
  }

  public long mergedWeight() {
    return mergedWeight;
  }

  public int mergedCentroids() {
    return mergedCentroids;
  }

  public int unmergedCentroids() {
    return unmergedCentroids;
  }

  public long compressions() {
    return compressions;
  }

  @Override
  public void write(ModuleOutput out) {
    write(compressions, out);
  }

  /** Leaves out the number of compressions, which counts differently after a load. */
  @Override
  public void digest(ModuleOutput out) {
    write(0, out);
  }

  private void write(long compressionCount, ModuleOutput out) {
    out.writeDouble(compression);
    out.writeDouble(min);
    out.writeDouble(max);
    out.writeSigned(capacity());
    out.writeSigned(centroids.size());
    out.writeSigned(0);
    out.writeSigned(compressionCount);
    out.writeDouble((double) weight());
    out.writeDouble(0);
    for (int i = 0; i < centroids.size(); i++) {
      out.writeDouble(centroids.mean(i));
    }
    for (int i = 0; i < centroids.size(); i++) {
      out.writeDouble((double) centroids.weight(i));
    }
  }

  public static TDigest read(ModuleInput in) throws IOException {
    in.requireVersion(0, 0);
    double compression = in.readDouble();
    TDigest digest = new TDigest((int) compression);
    digest.min = in.readDouble();
    digest.max = in.readDouble();
    if (!(compression >= 1 && compression <= MAX_COMPRESSION)
        || !Double.isFinite(digest.min)
        || !Double.isFinite(digest.max)) {
      throw in.corrupt("a t-digest with an invalid header");
    }
    in.readSigned(); // the capacity
    int merged = in.readCount();
    long unmerged = in.readSigned();
    digest.compressions = in.readSigned();
    in.readDouble(); // the merged weight
    in.readDouble(); // the unmerged weight
    digest.readCentroids(merged, in);
    if (merged == 0 && unmerged == 1) {
      digest.add(digest.min); // older versions of Redis leave a single observation unmerged
    }
    return digest;
  }

  private void readCentroids(int count, ModuleInput in) throws IOException {
    List<Double> means = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      means.add(in.readDouble());
    }
    for (double mean : means) {
      long observations = (long) in.readDouble();
      if (!Double.isFinite(mean) || observations < 1 || observations > MAX_WEIGHT - weight()) {
        throw in.corrupt("a t-digest with an invalid centroid");
      }
      // Rounding in Redis can move a mean just beyond the next.
      double sorted =
          centroids.size() == 0 ? mean : Math.max(mean, centroids.mean(centroids.size() - 1));
      centroids.append(sorted, observations);
    }

    mergedCentroids = centroids.size();
    mergedWeight = weight();
  }

  @Override
  public long bytes() {
    return 2L * OVERHEAD + (long) centroids.size() * CENTROID_BYTES;
  }

  @Override
  void cloneTables() {
    // each copy has its own centroids
  }

  @Override
  TDigest shallowCopy() {
    TDigest copy = new TDigest(compression);
    copy.centroids = centroids.copy();
    copy.min = min;
    copy.max = max;
    copy.mergedCentroids = mergedCentroids;
    copy.unmergedCentroids = unmergedCentroids;
    copy.mergedWeight = mergedWeight;
    copy.compressions = compressions;
    return copy;
  }

  @Override
  public ValueType<TDigest> type() {
    return TYPE;
  }

  @Override
  public int encodingVersion() {
    return 0;
  }
}

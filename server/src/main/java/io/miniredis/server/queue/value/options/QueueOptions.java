package io.miniredis.server.queue.value.options;

import io.miniredis.server.engine.spec.FeatureVersion;
import io.miniredis.server.value.HeapSize;
import io.miniredis.server.value.bytes.Slice;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The options of a queue: a value for each {@link QueueOption}. */
public final class QueueOptions {
  /** The maximum of a duration: a hundred years, in milliseconds. */
  public static final long MAX_MILLIS = 3_155_760_000_000L;

  public static final long MAX_COST_RATE = 1_000_000_000_000_000L;

  /** The options of a queue that Q.PUT creates. */
  public static final QueueOptions DEFAULT =
      new QueueOptions(
          Arrays.stream(QueueOption.values()).mapToLong(option -> option.byDefault).toArray(), "");

  private final long[] values; // by ordinal
  private final String deadLetter; // one character per byte
  private final QueueOrder order;

  private QueueOptions(long[] values, String deadLetter) {
    this.values = values;
    this.deadLetter = deadLetter;
    this.order = QueueOrder.values()[(int) values[QueueOption.ORDER.ordinal()]];
  }

  /**
   * Returns these options with another value for one of them.
   *
   * @throws IllegalArgumentException if the value is invalid; the message is one for users
   */
  public QueueOptions with(QueueOption option, long value) {
    long[] changed = values.clone();
    changed[option.ordinal()] = option.check(value);
    return new QueueOptions(changed, deadLetter);
  }

  /**
   * Returns a copy of these options with one of them changed. The value is parsed from the format
   * of {@link #text}.
   */
  public QueueOptions with(QueueOption option, Slice text) {
    return option.isKey()
        ? new QueueOptions(values, text.toString())
        : with(option, option.parse(text));
  }

  /**
   * Returns an option's value as a long. ORDER is encoded as its ordinal, and FACTOR as the bits of
   * a double.
   */
  public long value(QueueOption option) {
    return values[option.ordinal()];
  }

  /** The value of an option as in Q.CREATE. */
  public String text(QueueOption option) {
    return option.isKey() ? deadLetter : option.text(value(option));
  }

  /** The first option whose value differs in other options; null if all are equal. */
  public @Nullable QueueOption firstDifference(QueueOptions other) {
    for (QueueOption option : QueueOption.values()) {
      if (!text(option).equals(other.text(option))) {
        return option;
      }
    }
    return null;
  }

  /**
   * Returns a copy in which each option that is at its default takes its value from {@code others}.
   */
  public QueueOptions withDefaultsFrom(QueueOptions others) {
    long[] merged = values.clone();
    Arrays.setAll(merged, i -> values[i] == DEFAULT.values[i] ? others.values[i] : values[i]);
    return new QueueOptions(merged, deadLetter.isEmpty() ? others.deadLetter : deadLetter);
  }

  public long maxSize() {
    return value(QueueOption.MAXSIZE);
  }

  public long costRate() {
    return value(QueueOption.COSTRATE);
  }

  /** The feature version that the options need which are not at their defaults. */
  public int featureVersion() {
    return Arrays.stream(QueueOption.values())
        .filter(option -> value(option) != option.byDefault)
        .mapToInt(QueueOption::featureVersion)
        .reduce(FeatureVersion.FIRST, Math::max);
  }

  public QueueOrder order() {
    return order;
  }

  /** Whether the jobs of a group are delivered in order, one at a time. */
  public boolean ordersGroups() {
    return value(QueueOption.GROUPLEASED) == 1;
  }

  /** Whether a dead job holds up its group. */
  public boolean holdsGroups() {
    return value(QueueOption.GROUPDEAD) == 1;
  }

  public long lease() {
    return value(QueueOption.LEASE);
  }

  public long maxDeliveries() {
    return value(QueueOption.MAXDELIVERIES);
  }

  /** The key of the dead-letter queue; empty if dead jobs stay in their own queue. */
  public byte[] deadLetterKey() {
    return deadLetter.getBytes(StandardCharsets.ISO_8859_1);
  }

  /** The heap size of the dead-letter queue's key. */
  public long deadLetterBytes() {
    return HeapSize.ofContent(deadLetter.length());
  }

  public long dedup() {
    return value(QueueOption.DEDUP);
  }

  public double factor() {
    return Double.longBitsToDouble(value(QueueOption.FACTOR));
  }

  public long results() {
    return value(QueueOption.RESULTS);
  }

  /** The delay before a retry after this number of deliveries, with jitter. */
  public long backoff(int deliveries, RandomGenerator random) {
    long millis = backoff(deliveries);
    long jitter = millis * value(QueueOption.JITTER) / 100;
    return jitter == 0 ? millis : millis - random.nextLong(jitter + 1);
  }

  private long backoff(int deliveries) {
    long max = value(QueueOption.MAX);
    double millis = value(QueueOption.BACKOFF) * Math.pow(factor(), Math.max(0, deliveries - 1));
    return (long) Math.min(millis, max == 0 ? MAX_MILLIS : max);
  }

  /**
   * The options as arguments of Q.CREATE. The digest covers this text, so it leaves out an option
   * that is not set and that the first feature version lacks.
   */
  @Override
  public String toString() {
    StringBuilder all = new StringBuilder();
    for (QueueOption option : QueueOption.values()) {
      if (option.featureVersion() == FeatureVersion.FIRST || value(option) != option.byDefault) {
        all.append(option).append(' ').append(text(option)).append(' ');
      }
    }
    return all.toString().strip();
  }
}

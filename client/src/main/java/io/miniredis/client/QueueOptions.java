package io.miniredis.client;

import io.miniredis.client.internal.Fields;
import java.time.Duration;
import java.util.Collections;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Options of a queue. It is immutable: each {@code with} method returns a changed copy; only the
 * options that were set are sent. The others return the server's defaults.
 *
 * <p>Times are in whole milliseconds. 0 and {@link Duration#ZERO} stand for no limit.
 */
public final class QueueOptions {
  /** The values of a new queue. */
  private static final Map<String, String> OF_SERVER =
      Map.ofEntries(
          Map.entry("MAXSIZE", "0"),
          Map.entry("ORDER", "FIFO"),
          Map.entry("LEASE", "30000"),
          Map.entry("MAXDELIVERIES", "20"),
          Map.entry("DEDUP", "0"),
          Map.entry("BACKOFF", "1000"),
          Map.entry("FACTOR", "2"),
          Map.entry("MAX", "3600000"),
          Map.entry("RESULTS", "3600000"),
          Map.entry("JITTER", "50"),
          Map.entry("HISTORYBYTES", "4194304"),
          Map.entry("TIMELIMIT", "3600000"),
          Map.entry("MAXLEASED", "0"),
          Map.entry("DEADAGE", "0"),
          Map.entry("MAXDEAD", "0"),
          Map.entry("IDLE", "0"),
          Map.entry("RATE", "0"),
          Map.entry("RATEWINDOW", "1000"),
          Map.entry("COSTRATE", "0"),
          Map.entry("GROUPLEASED", "1"),
          Map.entry("GROUPACTIVE", "0"),
          Map.entry("GROUPSIZE", "0"),
          Map.entry("GROUPDEAD", "SKIP"),
          Map.entry("GROUPRATE", "0"),
          Map.entry("GROUPWINDOW", "1000"));

  private static final QueueOptions DEFAULTS = new QueueOptions(Map.of());

  /** Values by their names in Q.CREATE. */
  private final Map<String, String> values;

  private QueueOptions(Map<String, String> values) {
    this.values = values;
  }

  /** The server's defaults. */
  public static QueueOptions defaults() {
    return DEFAULTS;
  }

  static QueueOptions read(Fields fields) {
    Map<String, String> values = new TreeMap<>();
    for (String name : OF_SERVER.keySet()) {
      fields.optional(infoName(name)).ifPresent(value -> values.put(name, value));
    }
    fields.optional("deadletter").ifPresent(key -> values.put("DEADLETTER", key));
    return new QueueOptions(values);
  }

  private static String infoName(String option) {
    return switch (option) {
      case "FACTOR" -> "backoff-factor";
      case "MAX" -> "backoff-max";
      default -> option.toLowerCase(Locale.ROOT);
    };
  }

  /** The options that were set, by their names in Q.CREATE. */
  Map<String, String> values() {
    return Collections.unmodifiableMap(values);
  }

  private QueueOptions with(String name, Object value) {
    Map<String, String> changed = new TreeMap<>(values);
    changed.put(name, value.toString());
    return new QueueOptions(changed);
  }

  private QueueOptions with(String name, Duration time) {
    return with(name, time.toMillis());
  }

  private String value(String name) {
    return values.getOrDefault(name, OF_SERVER.getOrDefault(name, ""));
  }

  private long number(String name) {
    return Long.parseLong(value(name));
  }

  private Duration time(String name) {
    return Duration.ofMillis(number(name));
  }

  /**
   * The number of ready jobs, and of failed ones that are delayed, above which puts wait; 0: any.
   */
  public long maxSize() {
    return number("MAXSIZE");
  }

  /** Sets the {@linkplain #maxSize() number of jobs} above which puts wait; 0 for no limit. */
  public QueueOptions withMaxSize(long maxSize) {
    return with("MAXSIZE", maxSize);
  }

  /** Like {@link #maxSize()}, for each job group by itself; default 0. */
  public long groupSize() {
    return number("GROUPSIZE");
  }

  /**
   * Sets the number of jobs of one {@linkplain PutOptions#withGroup(String) job group} above which
   * its puts wait, while those of other groups go on. A job's puts into its own group, and the
   * children of a gather, count but never wait. A put is the job's own if it is made in the thread
   * of its handler, in its steps, or in the thread that has last fetched it with {@code get}.
   *
   * <p>To keep their order, a client sends the puts of a group one at a time. It reads the limit
   * with Q.INFO; without that permission, concurrent puts can overtake each other when a group
   * first fills up. Up to eight full groups wait on a connection each. Any others poll, twice a
   * second or, with more than 500 of them, less often.
   *
   * @param jobs 0 for no limit
   */
  public QueueOptions withGroupSize(long jobs) {
    return with("GROUPSIZE", jobs);
  }

  /** The order of delivery; default {@link QueueOrder#FIFO}. */
  public QueueOrder order() {
    return Fields.constant(value("ORDER"), QueueOrder.UNKNOWN);
  }

  /** Sets the order of delivery. */
  public QueueOptions withOrder(QueueOrder order) {
    return with("ORDER", order);
  }

  /** The time to acknowledge or extend a delivered job; default 30 seconds. */
  public Duration lease() {
    return time("LEASE");
  }

  /** Sets the time to acknowledge or extend a delivered job. */
  public QueueOptions withLease(Duration lease) {
    return with("LEASE", lease);
  }

  /** The number of deliveries after which a failed job is dead; default 20. */
  public int maxDeliveries() {
    return (int) number("MAXDELIVERIES");
  }

  /**
   * Sets the number of deliveries after which a failed job is dead; 0 for no limit. A fetch whose
   * reply is lost counts too, so with 1 a job can die without having run.
   */
  public QueueOptions withMaxDeliveries(int maxDeliveries) {
    return with("MAXDELIVERIES", maxDeliveries);
  }

  /** The queue to which dead jobs are moved; null by default: they stay in their queue. */
  public @Nullable String deadLetter() {
    return values.get("DEADLETTER");
  }

  /** Sets the name of the queue to which dead jobs are moved. */
  public QueueOptions withDeadLetter(String queue) {
    return with("DEADLETTER", queue);
  }

  /**
   * The time for which the ID of a job is remembered after its end, also after its death; default
   * 0.
   */
  public Duration dedup() {
    return time("DEDUP");
  }

  /** Sets the {@linkplain #dedup() time} for which the ID of a job is remembered; zero for none. */
  public QueueOptions withDedup(Duration dedup) {
    return with("DEDUP", dedup);
  }

  /** The delay before the second attempt of a failed job; default 1 second. */
  public Duration backoff() {
    return time("BACKOFF");
  }

  /** The growth of the delay with each further attempt; default 2. */
  public double backoffFactor() {
    return Double.parseDouble(value("FACTOR"));
  }

  /** The maximum delay before an attempt; default 1 hour. */
  public Duration backoffMax() {
    return time("MAX");
  }

  /** Sets the delay before the second attempt of a failed job. */
  public QueueOptions withBackoff(Duration first) {
    return with("BACKOFF", first);
  }

  /**
   * Sets the delays between the attempts of a failed job.
   *
   * @param first the delay before the second attempt
   * @param factor multiplies the delay with each further attempt
   * @param max the maximum delay
   */
  public QueueOptions withBackoff(Duration first, double factor, Duration max) {
    return withBackoff(first).with("FACTOR", factor).with("MAX", max);
  }

  /** The maximum random reduction of each backoff, in percent; default 50. */
  public int jitter() {
    return (int) number("JITTER");
  }

  /** Sets the {@linkplain #jitter() jitter}: from 0, for exact delays, to 100 percent. */
  public QueueOptions withJitter(int percent) {
    return with("JITTER", percent);
  }

  /** The time for which finished jobs and their results are kept; default 1 hour. */
  public Duration results() {
    return time("RESULTS");
  }

  /** Sets the time for which finished jobs and their results are kept; zero keeps none. */
  public QueueOptions withResults(Duration kept) {
    return with("RESULTS", kept);
  }

  /**
   * The total size of the records of finished jobs; default 4 MiB, for about 30,000 jobs. The
   * oldest are dropped first.
   */
  public long historyBytes() {
    return number("HISTORYBYTES");
  }

  /** Sets the total size of the records of finished jobs, in bytes. */
  public QueueOptions withHistoryBytes(long bytes) {
    return with("HISTORYBYTES", bytes);
  }

  /**
   * The maximum duration of a delivery with all extensions of its lease; default 1 hour. The
   * delivery then counts as failed, and a {@link Worker} interrupts the handler.
   */
  public Duration timeLimit() {
    return time("TIMELIMIT");
  }

  /** Sets the {@linkplain #timeLimit() maximum duration} of a delivery; zero for no limit. */
  public QueueOptions withTimeLimit(Duration limit) {
    return with("TIMELIMIT", limit);
  }

  /** The maximum number of jobs that all consumers together hold at a time; default 0. */
  public int maxLeased() {
    return (int) number("MAXLEASED");
  }

  /** Sets the maximum number of jobs that all consumers together hold; 0 for no limit. */
  public QueueOptions withMaxLeased(int maxLeased) {
    return with("MAXLEASED", maxLeased);
  }

  /**
   * The maximum number of jobs of one {@linkplain PutOptions#withGroup(String) job group} that all
   * consumers together hold; default 1.
   */
  public int groupLeased() {
    return (int) number("GROUPLEASED");
  }

  /**
   * Sets the {@linkplain #groupLeased() limit for each job group}. With 1, the jobs of a group run
   * in order, and one that fails is retried before the next. With any other value a failed job
   * holds up nothing. Groups take turns in any case.
   *
   * @param jobs 0 for no limit: a lone group uses all workers, and shares them fairly with others
   * @throws IllegalArgumentException if it is not 1, and {@link #groupDead()} is {@code HOLD}
   */
  public QueueOptions withGroupLeased(int jobs) {
    return with("GROUPLEASED", jobs).checkOrder();
  }

  /** The maximum number of jobs of one job group that have begun and not ended; default 0. */
  public int groupActive() {
    return (int) number("GROUPACTIVE");
  }

  /**
   * Limits the jobs of each job group from their first delivery until they end or die, so also
   * while they are suspended or wait for a retry. Children never count, and never wait for it. It
   * needs a {@link #groupLeased()} other than 1, since an ordered group has one job at a time.
   *
   * @param jobs 0 for no limit
   */
  public QueueOptions withGroupActive(int jobs) {
    return with("GROUPACTIVE", jobs);
  }

  /** Whether a dead job holds up its job group; default {@link GroupDead#SKIP}. */
  public GroupDead groupDead() {
    return Fields.constant(value("GROUPDEAD"), GroupDead.UNKNOWN);
  }

  /**
   * Sets whether a dead job holds up its job group. One that does so does not move to the
   * {@linkplain #deadLetter() dead-letter queue}. {@link #deadAge()} and {@link #maxDead()} still
   * remove it.
   *
   * @throws IllegalArgumentException for {@code HOLD}, if {@link #groupLeased()} is not 1
   */
  public QueueOptions withGroupDead(GroupDead policy) {
    return with("GROUPDEAD", policy).checkOrder();
  }

  private QueueOptions checkOrder() {
    if (groupDead() == GroupDead.HOLD && groupLeased() != 1) {
      throw new IllegalArgumentException(
          "groupDead HOLD needs a groupLeased of 1, was " + groupLeased());
    }
    return this;
  }

  /** The time for which dead jobs are kept; default 0. */
  public Duration deadAge() {
    return time("DEADAGE");
  }

  /**
   * Sets the time for which dead jobs are kept, also in the dead-letter queue; zero for no limit.
   */
  public QueueOptions withDeadAge(Duration kept) {
    return with("DEADAGE", kept);
  }

  /** The maximum number of dead jobs; default 0. The oldest are dropped first. */
  public int maxDead() {
    return (int) number("MAXDEAD");
  }

  /** Sets the maximum number of dead jobs, also in the dead-letter queue; 0 for no limit. */
  public QueueOptions withMaxDead(int maxDead) {
    return with("MAXDEAD", maxDead);
  }

  /** The time after which an empty, unused queue is deleted; default 0. */
  public Duration idle() {
    return time("IDLE");
  }

  /** Sets the time after which an empty, unused queue is deleted; zero for never. */
  public QueueOptions withIdle(Duration idle) {
    return with("IDLE", idle);
  }

  /** The maximum number of deliveries in each {@link #rateWindow}; default 0. */
  public int rate() {
    return (int) number("RATE");
  }

  /**
   * Limits the deliveries in every sliding window, over all consumers. Retries count, too.
   *
   * @param jobs 0 for no limit
   * @param window at least 1 ms
   * @throws IllegalArgumentException if these options have a {@link #costRate()} with another
   *     window
   */
  public QueueOptions withRate(int jobs, Duration window) {
    return withRateLimit("RATE", jobs, window, costRate());
  }

  /** The maximum sum of the costs of the deliveries in each {@link #rateWindow}; default 0. */
  public long costRate() {
    return number("COSTRATE");
  }

  /**
   * Limits the sum of the {@linkplain PutOptions#withCost costs} in every sliding window, over all
   * consumers. Every delivery is charged, also a retry. A job that costs more than the limit runs
   * alone in a window.
   *
   * @param cost 0 for no limit
   * @param window at least 1 ms; a queue has one for this limit and for {@link #rate()}
   * @throws IllegalArgumentException if these options have a {@link #rate()} with another window
   */
  public QueueOptions withCostRate(long cost, Duration window) {
    return withRateLimit("COSTRATE", cost, window, rate());
  }

  /** Sets one of the two limits that share RATEWINDOW, and never changes what the other means. */
  private QueueOptions withRateLimit(String name, long limit, Duration window, long otherLimit) {
    if (otherLimit == 0) {
      return with(name, limit).with("RATEWINDOW", window);
    }
    if (limit != 0 && window.toMillis() != rateWindow().toMillis()) {
      throw new IllegalArgumentException(
          "the rate and the cost rate of a queue need the same window, had "
              + rateWindow().toMillis()
              + " ms and "
              + window.toMillis()
              + " ms");
    }
    return with(name, limit);
  }

  /** The window of {@link #rate()} and {@link #costRate()}; default 1 second. */
  public Duration rateWindow() {
    return time("RATEWINDOW");
  }

  /** The maximum number of deliveries of one job group in each {@link #groupWindow}; default 0. */
  public int groupRate() {
    return (int) number("GROUPRATE");
  }

  /**
   * Like {@link #withRate(int, Duration)}, for each {@linkplain PutOptions#withGroup job group} by
   * itself.
   *
   * @param jobs at most 100,000; 0 for no limit
   */
  public QueueOptions withGroupRate(int jobs, Duration window) {
    return with("GROUPRATE", jobs).with("GROUPWINDOW", window);
  }

  /** The window of {@link #groupRate()}; default 1 second. */
  public Duration groupWindow() {
    return time("GROUPWINDOW");
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof QueueOptions options && values.equals(options.values);
  }

  @Override
  public int hashCode() {
    return values.hashCode();
  }

  /** The options that were set, as in Q.CREATE. */
  @Override
  public String toString() {
    return values.toString();
  }
}

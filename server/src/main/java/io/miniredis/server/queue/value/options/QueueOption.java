package io.miniredis.server.queue.value.options;

import io.miniredis.server.engine.spec.FeatureVersion;
import io.miniredis.server.value.bytes.Slice;
import java.util.List;
import java.util.Locale;

/**
 * An option of a queue, named as in Q.CREATE. Times are in milliseconds. 0 stands for none, unless
 * the option says otherwise.
 */
public enum QueueOption {
  /**
   * The queue's capacity: the maximum number of jobs that are ready, or delayed after a failure. 0
   * for no limit.
   */
  MAXSIZE(Kind.COUNT, 0),
  /** The {@link QueueOrder}, by its ordinal. */
  ORDER(Kind.ORDER, 0),
  /** The default duration of a lease. 0: a job is done when it is taken. */
  LEASE(Kind.TIME, 30_000),
  /** The number of deliveries after which a job is dead. */
  MAXDELIVERIES(Kind.COUNT, 20),
  /**
   * The key of the queue to which dead jobs are moved. Without one, they stay in their own queue.
   */
  DEADLETTER(Kind.KEY, 0),
  /** The time for which the id of a job counts as a duplicate, even after the job's end. */
  DEDUP(Kind.TIME, 0),
  /** The delay before the first retry. */
  BACKOFF(Kind.TIME, 1000),
  /** The growth of the delay with each retry, as the bits of a double. */
  FACTOR(Kind.FACTOR, Double.doubleToRawLongBits(2)),
  /** The maximum delay before a retry. */
  MAX(Kind.TIME, 3_600_000),
  /** The time for which finished jobs and their results are kept. */
  RESULTS(Kind.TIME, 3_600_000),
  /** The maximum duration of a delivery, with all extensions of its lease. */
  TIMELIMIT(Kind.TIME, 3_600_000),
  /** The maximum number of leased jobs. */
  MAXLEASED(Kind.COUNT, 0),
  /** The time for which dead jobs are kept. */
  DEADAGE(Kind.TIME, 0),
  /** The maximum number of dead jobs. */
  MAXDEAD(Kind.COUNT, 0),
  /** The time after which an empty, unused queue is deleted. */
  IDLE(Kind.TIME, 0),
  /** The maximum number of deliveries in each RATEWINDOW. */
  RATE(Kind.COUNT, 0),
  /** The length of the sliding window of RATE and COSTRATE. */
  RATEWINDOW(Kind.WINDOW, 1000),
  /** The maximum number of deliveries of one group in each GROUPWINDOW. */
  GROUPRATE(Kind.GROUP_RATE, 0),
  /** The length of the sliding window of GROUPRATE. */
  GROUPWINDOW(Kind.WINDOW, 1000),
  /** The total size of the finished jobs that are kept, without their results. */
  HISTORYBYTES(Kind.BYTES, 4 << 20),
  /** The percentage by which the delay before a retry is shortened at most, at random. */
  JITTER(Kind.PERCENT, 50),
  /** The maximum number of leased jobs of one group. With 1, groups are ordered. */
  GROUPLEASED(Kind.COUNT, 1),

  /** Whether a job group continues past a dead job (0), or is blocked by it (1). */
  GROUPDEAD(Kind.SKIP_OR_HOLD, 0),

  /** The capacity of each group, counted as for MAXSIZE. 0 for no limit. */
  GROUPSIZE(Kind.COUNT, 0),
  /**
   * The maximum number of jobs of one group that have been delivered, and have not ended or died.
   */
  GROUPACTIVE(Kind.COUNT, 0),
  /** The maximum sum of the costs of the deliveries in each RATEWINDOW. */
  COSTRATE(Kind.COSTS, 0);

  private static final double MAX_FACTOR = 1000;

  private enum Kind {
    COUNT(Integer.MAX_VALUE, "a number from 0 to " + Integer.MAX_VALUE),
    TIME(QueueOptions.MAX_MILLIS, "from 0 to " + QueueOptions.MAX_MILLIS + " milliseconds"),
    WINDOW(QueueOptions.MAX_MILLIS, "from 1 to " + QueueOptions.MAX_MILLIS + " milliseconds"),
    GROUP_RATE(100_000, "a number from 0 to 100000"), // each delivery copies the group's window
    COSTS(QueueOptions.MAX_COST_RATE, "a number from 0 to " + QueueOptions.MAX_COST_RATE),
    PERCENT(100, "a percentage from 0 to 100"),
    BYTES(Long.MAX_VALUE, "a number of bytes"),
    ORDER("FIFO, LIFO or PRIORITY"), // as QueueOrder has them
    SKIP_OR_HOLD("SKIP or HOLD"),
    FACTOR(Long.MAX_VALUE, "a number from 1 to 1000"),
    KEY(0, "a key");

    private final long max;
    private final String domain;

    @SuppressWarnings("ImmutableEnumChecker") // List.of
    private final List<String> words;

    Kind(long max, String domain) {
      this.max = max;
      this.domain = domain;
      this.words = List.of();
    }

    /**
     * Creates a kind of option whose value is one of several words, stored as the word's index.
     *
     * @param domain the words, in the form {@code A, B or C}
     */
    Kind(String domain) {
      this.words = List.of(domain.split(", | or "));
      this.max = words.size() - 1;
      this.domain = domain;
    }
  }

  private final Kind kind;
  final long byDefault;

  QueueOption(Kind kind, long byDefault) {
    this.kind = kind;
    this.byDefault = byDefault;
  }

  /** The {@link FeatureVersion} that has added the option. */
  public int featureVersion() {
    return switch (this) {
      case GROUPSIZE -> FeatureVersion.JOB_GROUP_LIMITS;
      case GROUPACTIVE, COSTRATE -> FeatureVersion.GROUP_SHARES;
      default -> FeatureVersion.FIRST;
    };
  }

  /** Whether the value is text, and not a number. */
  public boolean isKey() {
    return kind == Kind.KEY;
  }

  /** Whether the value is one of a few words. */
  public boolean isChoice() {
    return !kind.words.isEmpty();
  }

  /**
   * Parses a value as {@link #text} formats it.
   *
   * @throws IllegalArgumentException if it is invalid
   */
  long parse(Slice text) {
    return switch (kind) {
      case ORDER, SKIP_OR_HOLD ->
          check(kind.words.indexOf(text.toString().toUpperCase(Locale.ROOT)));
      case FACTOR -> check(text.isDouble() ? Double.doubleToRawLongBits(text.asDouble()) : -1);
      default -> check(text.isLong() ? text.asLong() : -1);
    };
  }

  /** Formats a value. */
  String text(long value) {
    return switch (kind) {
      case ORDER, SKIP_OR_HOLD -> kind.words.get((int) value);
      case FACTOR -> Double.toString(Double.longBitsToDouble(value));
      default -> Long.toString(value);
    };
  }

  /**
   * Checks that {@code value} is within this option's range, and returns it.
   *
   * @throws IllegalArgumentException if it is not
   */
  long check(long value) {
    double factor = kind == Kind.FACTOR ? Double.longBitsToDouble(value) : 1;
    if (value < (kind == Kind.WINDOW ? 1 : 0)
        || value > kind.max
        || !(factor >= 1 && factor <= MAX_FACTOR)) {
      throw new IllegalArgumentException(name() + " must be " + kind.domain);
    }
    return value;
  }
}

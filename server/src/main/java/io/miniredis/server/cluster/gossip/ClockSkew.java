package io.miniredis.server.cluster.gossip;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.miniredis.server.cluster.group.Alarm;
import io.miniredis.server.cluster.group.GroupMember;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.clock.Clock;
import io.miniredis.server.engine.clock.CorrectedClock;
import io.miniredis.server.engine.clock.MonotonicMillis;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares this node's clock with those of the others, raises {@link Alarm#CLOCK_SKEW}, and sets
 * the {@link CorrectedClock} to the time of the majority. Embedded nodes share one clock, and
 * compare nothing.
 *
 * <p>A node reads its clock at some moment within the round trip of a heartbeat, so a difference is
 * known as a range (Cristian's algorithm). Clocks count as near or far only if the whole range is.
 * A slow network or a paused process widens the range, and so decides nothing.
 *
 * <p>A clock is <em>confirmed</em> from when it is near those of a majority until it jumps or is
 * outvoted. It is wrong if a majority agrees on another time. While members are down, an
 * unconfirmed clock also yields to a confirmed one. If none is confirmed, the larger side prevails
 * for now, and in a tie the earlier clock, by which no stored key expires too soon.
 *
 * <p>The clocks are read at different moments, and one may be corrected before the next goes wrong.
 * So clocks agree only if their readings prove that they have done so at one moment, which takes a
 * second heartbeat after a change. Only a node that has just started, and so has no time to keep,
 * goes by the first readings.
 *
 * <p>The control loop calls the methods that change something.
 */
public final class ClockSkew {
  private static final Logger LOG = LoggerFactory.getLogger(ClockSkew.class);
  private static final long UNCONFIRMED = -1;
  private static final long JITTER_MILLIS = 50;
  private static final long LOGGED_JUMP_MILLIS = 2000;

  /** The moment at which a heartbeat was sent. */
  record Start(long nanos, long jumps) {}

  /**
   * Another clock is {@code ahead} of this one, give or take {@code error} milliseconds.
   *
   * @param jumps of this node's clock
   * @param sinceNanos when the first answer arrived after which the other clock has not changed
   * @param untilNanos when the last heartbeat was sent; before {@code sinceNanos} after one reading
   */
  private record Sample(
      NodeAddress node,
      long ahead,
      long error,
      boolean confirmed,
      long jumps,
      long otherJumps,
      long sinceNanos,
      long untilNanos) {
    /** This sample, which extends an earlier one unless a clock has changed in between. */
    Sample after(Sample earlier, long tolerance) {
      boolean isUnchanged =
          jumps == earlier.jumps
              && otherJumps == earlier.otherJumps
              && Math.abs(ahead - earlier.ahead) <= error + earlier.error + tolerance;
      return isUnchanged
          ? new Sample(
              node, ahead, error, confirmed, jumps, otherJumps, earlier.sinceNanos, untilNanos)
          : this;
    }

    /** Whether this sample has held from before a reading of another until after it. */
    boolean spans(Sample other) {
      return equals(other)
          || (other.sinceNanos - sinceNanos >= 0
              && other.untilNanos - sinceNanos >= 0
              && untilNanos - other.sinceNanos >= 0);
    }

    boolean isWithin(long millis) {
      return Math.abs(ahead) + error <= millis;
    }

    /** The least distance that the clocks can have. */
    long distance() {
      return Math.max(0, Math.abs(ahead) - error);
    }

    boolean agreesWith(Sample other, long millis) {
      return equals(other) || Math.abs(ahead - other.ahead) + error + other.error <= millis;
    }
  }

  private final GroupMember member;
  private final Config config;
  private final CorrectedClock clock;
  private final boolean isOwn;
  private final MonotonicMillis ticks;

  private final Map<NodeAddress, Sample> samples = new HashMap<>();
  private final Set<NodeAddress> silent = new HashSet<>();
  private final Set<NodeAddress> logged = new HashSet<>();
  private volatile long confirmedJumps = UNCONFIRMED;
  private long startOffset; // of the time from which the ticks count
  private long judgedJumps;
  private List<NodeAddress> judgedMembers = List.of();
  private volatile boolean decided;
  private long systemOffset;
  private volatile long offset;
  private volatile long maxDifference;

  public ClockSkew(GroupMember member, Config config, Clock clock, MonotonicMillis ticks) {
    this.member = member;
    this.config = config;
    this.ticks = ticks;
    isOwn = clock instanceof CorrectedClock;
    this.clock = isOwn ? (CorrectedClock) clock : new CorrectedClock(clock);
    startOffset = ticks.now() - NANOSECONDS.toMillis(clock.nanos());
    systemOffset = systemOffset();
  }

  /** Notices a jump of this machine's clock, or other members: a sole member gets no answers. */
  public void tick() {
    long before = systemOffset;
    systemOffset = systemOffset();
    if (Math.abs(systemOffset - before) >= LOGGED_JUMP_MILLIS) {
      LOG.warn(
          "The clock has jumped by {} seconds. Keys expire by the time of the majority; elections do not depend on it",
          Math.round((systemOffset - before) / 1000.0));
    }
    if (isOwn && (judgedJumps != clock.jumps() || !judgedMembers.equals(member.members()))) {
      evaluate();
    }
  }

  /** The time of day minus the monotonic clock, in milliseconds. */
  private long systemOffset() {
    return systemMillis() - NANOSECONDS.toMillis(clock.nanos());
  }

  /** Whether this node has a clock of its own. */
  public boolean isOwn() {
    return isOwn;
  }

  /** The time of this machine, in milliseconds since the epoch. */
  public long systemMillis() {
    return clock.uncorrectedMillis();
  }

  /** How often the clock of this machine has jumped. */
  long jumps() {
    return clock.jumps();
  }

  /** Whether the clock is confirmed. That holds for a time that was read before this call. */
  boolean isConfirmed() {
    return confirmedJumps == clock.jumps();
  }

  /** Whether the clock has been found right or wrong since the start. */
  public boolean isDecided() {
    return decided;
  }

  /** Adds the fields of CLUSTER INFO. */
  public void addStatistics(Map<String, Long> fields) {
    fields.put("cluster_clock_offset_ms", offset);
    fields.put("cluster_max_clock_difference_ms", maxDifference);
  }

  Start start() {
    return new Start(clock.nanos(), clock.jumps());
  }

  /** Takes the answer to a heartbeat. */
  void answered(NodeAddress node, Start start, MemberReport report) {
    long now = clock.uncorrectedMillis();
    long nanos = clock.nanos();
    long roundTrip = NANOSECONDS.toMillis(nanos - start.nanos) + 1;
    if (!isOwn || clock.jumps() != start.jumps) {
      return;
    }
    long error = roundTrip / 2 + 1;
    Sample sample =
        new Sample(
            node,
            report.timeMillis() + error - now,
            error,
            report.clockConfirmed(),
            start.jumps,
            report.clockJumps(),
            nanos,
            start.nanos);
    samples.merge(node, sample, (earlier, later) -> later.after(earlier, maxSkew()));
    silent.remove(node);
    log(node, sample);
    evaluate();
  }

  /** Forgets a node that has not answered. */
  void missed(NodeAddress node) {
    samples.remove(node);
    if (isOwn && silent.add(node)) {
      evaluate();
    }
  }

  /** Forgets all but these nodes. */
  void retain(Set<NodeAddress> peers) {
    samples.keySet().retainAll(peers);
    silent.retainAll(peers);
    logged.retainAll(peers);
    if (isOwn) {
      evaluate();
    }
  }

  private void log(NodeAddress node, Sample sample) {
    if (sample.distance() > maxSkew() && logged.add(node)) {
      LOG.warn(
          "The clock of {} is {} this node's, which exceeds cluster-max-clock-skew. Check the time"
              + " synchronization (NTP) of both machines",
          node.endpoint(),
          describe(sample.ahead));
    } else if (sample.isWithin(recoveredSkew()) && logged.remove(node)) {
      LOG.info("The clock of {} agrees with this node's again", node.endpoint());
    }
  }

  private void evaluate() {
    long jumps = clock.jumps();
    samples.values().removeIf(sample -> sample.jumps != jumps);
    maxDifference = samples.values().stream().mapToLong(Sample::distance).max().orElse(0);
    List<NodeAddress> members = member.members();
    judgedJumps = jumps;
    judgedMembers = members;
    List<Sample> others = members.stream().map(samples::get).filter(Objects::nonNull).toList();
    int majority = members.size() / 2 + 1;
    long near = member.alarms().isActive(Alarm.CLOCK_SKEW) ? recoveredSkew() : maxSkew();
    if (1 + countAtOnce(others, other -> other.isWithin(near)) >= majority) {
      confirm(others, majority, jumps);
      return;
    }
    List<Sample> far = others.stream().filter(other -> other.distance() > maxSkew()).toList();
    boolean isUnconfirmed = confirmedJumps != jumps;
    Optional<Sample> right =
        mostExact(far, one -> (one.confirmed && isUnconfirmed) || side(one, far) >= majority);
    long answering = 1 + others.size();
    if (right.isPresent()) {
      yieldTo(right.get(), "the majority's");
      decide();
    } else if (!decided
        && others.stream().anyMatch(other -> other.confirmed && other.isWithin(near))) {
      clock.correct(0, jumps); // it may have been set right since the start
      decide();
    } else if (isUnconfirmed
        && answering >= majority
        && answering + members.stream().filter(silent::contains).count() == members.size()) {
      long ownSide = answering - far.size();
      mostExact(far, one -> side(one, far) + (one.ahead < 0 ? 1 : 0) > ownSide)
          .ifPresentOrElse(
              other -> yieldTo(other, "another member's (no majority agrees on the time)"),
              () -> trustOwnClock(jumps));
      alignTicks();
    }
  }

  private static Optional<Sample> mostExact(List<Sample> clocks, Predicate<Sample> condition) {
    return clocks.stream().filter(condition).min(Comparator.comparingLong(Sample::error));
  }

  /** The number of these clocks that agree with one of them. */
  private long side(Sample one, List<Sample> clocks) {
    return countAtOnce(clocks, other -> one.agreesWith(other, maxSkew()));
  }

  /** The largest number of these clocks that have met a condition at one moment. */
  private long countAtOnce(List<Sample> clocks, Predicate<Sample> condition) {
    List<Sample> matching = clocks.stream().filter(condition).toList();
    if (!decided) {
      return matching.size();
    }
    return matching.stream()
        .mapToLong(one -> matching.stream().filter(other -> other.spans(one)).count())
        .max()
        .orElse(0);
  }

  private void confirm(List<Sample> others, int majority, long jumps) {
    offset =
        others.stream()
            .sorted(Comparator.comparingLong(Sample::distance))
            .limit(majority - 1)
            .reduce((nearer, farther) -> farther)
            .map(other -> -Long.signum(other.ahead) * other.distance())
            .orElse(0L);
    confirmedJumps = jumps;
    clock.correct(0, jumps);
    decide();
    member.clear(Alarm.CLOCK_SKEW);
  }

  private void yieldTo(Sample right, String whose) {
    confirmedJumps = UNCONFIRMED;
    if (Math.abs(clock.correction() - right.ahead) > right.error + JITTER_MILLIS) {
      clock.correct(right.ahead, right.jumps);
    }
    offset = -right.ahead;
    member.raise(
        Alarm.CLOCK_SKEW,
        "this member's clock is "
            + describe(offset)
            + " "
            + whose
            + ", which exceeds cluster-max-clock-skew. Set the clock, and check"
            + " the time synchronization (NTP) of this machine");
  }

  /** A clock that was ahead at the start may have been set right since, and its jump canceled. */
  private void trustOwnClock(long jumps) {
    if (!decided && clock.correction() > 0) {
      clock.correct(0, jumps);
    }
  }

  private void decide() {
    alignTicks();
    decided = true;
  }

  /** The ticks of leases and delays count from the time of the start, which may have been wrong. */
  private void alignTicks() {
    long nowOffset = clock.millis() - NANOSECONDS.toMillis(clock.nanos());
    if (!decided && Math.abs(nowOffset - startOffset) > recoveredSkew()) {
      startOffset = nowOffset;
      member.reloadAfter(ticks::restart);
    }
  }

  private long maxSkew() {
    return config.number(Settings.CLUSTER_MAX_CLOCK_SKEW);
  }

  /** Below the limit, so that a clock at the limit does not flap. */
  private long recoveredSkew() {
    return maxSkew() - maxSkew() / 5;
  }

  private static String describe(long ahead) {
    return String.format(
        Locale.ROOT,
        "%.1f seconds %s",
        Math.abs(ahead) / 1000.0,
        ahead > 0 ? "ahead of" : "behind");
  }
}

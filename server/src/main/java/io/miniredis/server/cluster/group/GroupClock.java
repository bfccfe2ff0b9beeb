package io.miniredis.server.cluster.group;

import static java.util.concurrent.TimeUnit.MICROSECONDS;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.miniredis.server.cluster.control.ControlLoop;
import io.miniredis.server.cluster.group.ClockBounds.Reading;
import io.miniredis.server.cluster.group.GroupStatus.Flag;
import io.miniredis.server.cluster.rpc.ClusterRpc;
import io.miniredis.server.cluster.rpc.WireReader;
import io.miniredis.server.cluster.rpc.WireWriter;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.clock.Clock;
import io.miniredis.server.engine.clock.ClockOffset;
import io.miniredis.server.engine.clock.MemberClock;
import io.miniredis.server.engine.clock.MonotonicMillis;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The common time of a group. The leader reads the clocks of all members' machines (a
 * <em>round</em>) before it serves and then once per second, and keeps its time within their {@link
 * ClockBounds}. Followers copy the time from the replies to {@link ReadIndex}. Embedded nodes share
 * one clock, and need none of this.
 *
 * <p>Two clocks that are wrong at different times can look like a majority. So a round uses no
 * earlier answers, and a step larger than {@code cluster-max-clock-skew} needs two consecutive
 * rounds.
 *
 * <p>The job queue's timers use a monotonic millisecond counter, the <em>ticks</em>. It must never
 * go back, so it starts from its last value in the log, and a member that has restarted copies it
 * from the others. Only if none of them has kept counting does the leader read the downtime from
 * the group's time: its ticks then follow that time, minus the {@link ClockOffset} in the log,
 * until it is <em>settled</em>, which means that its bounds have once been within the maximum skew.
 * The offset is held until then. Later steps of the time change only the offset.
 *
 * <p>Rounds run on the control loop. Any thread may write or copy the time.
 */
public final class GroupClock {
  private static final Logger LOG = LoggerFactory.getLogger(GroupClock.class);
  private static final long TOLERANCE_MILLIS = 50;
  private static final long INTERVAL_NANOS = SECONDS.toNanos(1);

  /** This member's role in keeping the group's time. */
  private enum Phase {
    /**
     * The member does not poll the others' clocks. It copies the leader's time, or shares one clock
     * with the leader in an embedded group.
     */
    FOLLOWING,
    /**
     * The member was elected, but may not serve yet. It polls all members' clocks until a majority
     * has confirmed its time.
     */
    CHECKING,
    /** The member may serve as the leader, and polls all members' clocks once per second. */
    LEADING
  }

  /** When the leader polls the members' clocks again after a poll has finished. */
  private enum NextRound {
    AT_ONCE,
    WHEN_DUE
  }

  private record Answer(
      Reading machine, Reading time, boolean hasTime, boolean hasTicks, long tick) {}

  private final GroupMember member;
  private final ClusterRpc rpc;
  private final ControlLoop loop;
  private final Config config;
  private final MemberClock clock;
  private final boolean isShared;
  private final MonotonicMillis ticks;
  private final Runnable serve;
  private volatile boolean isSettled;
  // The round trip time of the last clock reading, which is also that reading's maximum error.
  private volatile long roundTripMicros;
  private volatile long checkedTerm = GroupStatus.NOT_ELECTED;
  private @Nullable ClockBounds lastBounds;
  private long askedTerm;
  private long askedNanos;
  private boolean isRoundRunning;
  private boolean hasWarned;

  public GroupClock(
      GroupMember member,
      ClusterRpc rpc,
      ControlLoop loop,
      Config config,
      Clock clock,
      MonotonicMillis ticks) {
    this.member = member;
    this.rpc = rpc;
    this.loop = loop;
    this.config = config;
    this.ticks = ticks;
    serve = loop.coalescing(member::maintain);
    isShared = !(clock instanceof MemberClock);
    this.clock = isShared ? new MemberClock(clock) : (MemberClock) clock;
    if (!isShared) {
      ticks.offset().hold();
      ticks.offset().keepToRecordWhile(() -> member.serving() == null);
      ticks.restartAt(0); // a member does not trust its wall clock
      member.set(Flag.LACKS_TIME, true);
    }
    rpc.handleOnDataPath(
        ClusterRpc.Request.CLOCK, (in, out) -> CompletableFuture.completedFuture(write(out)));
  }

  /** Whether all members run on one clock, as embedded ones do. */
  public boolean isShared() {
    return isShared;
  }

  /**
   * Whether this member is elected, but must not serve until its time has been checked against the
   * other clocks.
   */
  public boolean awaitsRound() {
    return phase(member.status().electedTerm()) == Phase.CHECKING;
  }

  private Phase phase(long electedTerm) {
    if (isShared || electedTerm == GroupStatus.NOT_ELECTED) {
      return Phase.FOLLOWING;
    }
    return electedTerm == checkedTerm ? Phase.LEADING : Phase.CHECKING;
  }

  private boolean isRoundDue(long electedTerm) {
    return switch (phase(electedTerm)) {
      case FOLLOWING -> false;
      case CHECKING -> true;
      case LEADING -> loop.nanos() - askedNanos >= INTERVAL_NANOS;
    };
  }

  /** The time of this machine, in milliseconds since the epoch. */
  public long machineMillis() {
    return clock.machine().millis();
  }

  /** The milliseconds by which this machine's clock is ahead of the group's; 0 if unknown. */
  public long skewMillis() {
    return isShared || !hasTime()
        ? 0
        : MICROSECONDS.toMillis(clock.machineOffset() - clock.offset());
  }

  private boolean hasTime() {
    return !member.status().is(Flag.LACKS_TIME);
  }

  /** Whether this member's ticks have made up for its downtime, and just run from now on. */
  private boolean hasTicks() {
    return !ticks.offset().isHeld();
  }

  /**
   * Returns this node's monotonic time in microseconds. A follower notes it when it sends a request
   * to the leader, so that {@link #copy} can allow for the round trip.
   */
  long now() {
    return clock.monotonicMicros();
  }

  WireWriter write(WireWriter out) {
    // Read the flags before the clocks, so that a time is never reported as known or reliable if it
    // was read before it became so.
    out.flag(hasTime()).flag(hasTicks());
    return out.number(clock.machine().micros()).number(clock.micros()).number(ticks.now() - 1);
  }

  private Answer read(WireReader in, long asked) {
    boolean hasTime = in.flag();
    boolean hasTicks = in.flag();
    return new Answer(
        reading(in.number(), asked), reading(in.number(), asked), hasTime, hasTicks, in.number());
  }

  private Reading reading(long micros, long asked) {
    return new Reading(micros - now(), micros - asked);
  }

  /**
   * Sets this follower's group time from the clock reading in a reply of the leader. {@code asked}
   * is the monotonic time at which the request was sent, in microseconds.
   */
  void copy(WireReader in, long asked) {
    if (!isShared && member.status().electedTerm() == GroupStatus.NOT_ELECTED) {
      Answer leader = read(in, asked);
      correct(new ClockBounds(leader.time, leader.time), hasTime());
      // Advance our monotonic millisecond counter to the leader's, because ours stands still while
      // a virtual machine is suspended.
      ticks.continueFrom(leader.tick);
      if (leader.hasTicks) {
        isSettled = true;
        ticks.offset().release();
      }
      member.set(Flag.LACKS_TIME, false);
    }
  }

  /**
   * On the leader, polls all members' clocks if that is due. On any member, warns if this machine's
   * clock is too far from the group's time.
   */
  public void tick() {
    long term = member.status().electedTerm();
    if (!isRoundRunning && isRoundDue(term)) {
      beginRound(term);
    }
    reportSkew();
  }

  private void reportSkew() {
    long skew = skewMillis();
    long limit = config.number(Settings.CLUSTER_MAX_CLOCK_SKEW);
    if (!hasWarned && Math.abs(skew) > limit + MICROSECONDS.toMillis(roundTripMicros)) {
      hasWarned = true;
      LOG.warn(
          "This machine's clock is {} ms {} the group's time, which exceeds cluster-max-clock-skew."
              + " The member uses the group's time. Check the time synchronization (NTP)",
          Math.abs(skew),
          skew > 0 ? "ahead of" : "behind");
    } else if (hasWarned && Math.abs(skew) < limit / 2) {
      hasWarned = false;
      LOG.info("This machine's clock agrees with the group's time again");
    }
  }

  private void beginRound(long term) {
    isRoundRunning = true;
    lastBounds = term == askedTerm ? lastBounds : null;
    askedTerm = term;
    askedNanos = loop.nanos();
    List<Answer> answers = new ArrayList<>();
    CompletableFuture<?>[] questions =
        member.members().stream()
            .map(node -> ask(node).thenAccept(answers::add))
            .toArray(CompletableFuture<?>[]::new);
    CompletableFuture<Void> all = CompletableFuture.allOf(questions);
    int majority = questions.length / 2 + 1;
    var unused =
        loop.when(
                () -> all.isDone() || (awaitsRound() && sufficeToServe(answers, majority)),
                config.integer(Settings.CLUSTER_ELECTION_TIMEOUT))
            .thenRun(() -> endRound(term, answers, majority));
  }

  private CompletableFuture<Answer> ask(NodeAddress node) {
    long asked = now();
    CompletableFuture<WireReader> reply = rpc.send(node, ClusterRpc.Request.CLOCK, out -> {});
    return loop.adopt(reply.thenApply(in -> read(in, asked)));
  }

  /**
   * Whether a new leader has enough clock readings from the members to determine the group's time
   * and start serving. It waits for an unresponsive member only if it needs that clock to break a
   * tie.
   */
  private boolean sufficeToServe(List<Answer> answers, int majority) {
    return answers.size() >= majority
        && (answers.stream().anyMatch(Answer::hasTime)
            || bounds(answers, majority).width() <= maxSkew());
  }

  private static ClockBounds bounds(List<Answer> answers, int majority) {
    return ClockBounds.of(answers.stream().map(Answer::machine).toList(), majority);
  }

  private void endRound(long term, List<Answer> answers, int majority) {
    isRoundRunning = false;
    if (adoptAnswers(term, answers, majority) == NextRound.AT_ONCE) {
      beginRound(term);
    }
  }

  private NextRound adoptAnswers(long term, List<Answer> answers, int majority) {
    ClockBounds previous = lastBounds;
    lastBounds = null;
    if (answers.size() < majority || term != member.status().electedTerm()) {
      return NextRound.WHEN_DUE;
    }
    boolean isRunning = hasTime();
    for (Answer answer : answers) {
      if (!isRunning && answer.hasTime) {
        correct(new ClockBounds(answer.time, answer.time), /* isRunning= */ false);
        isRunning = true;
      }
    }
    ClockBounds bounds = bounds(answers, majority);
    lastBounds = bounds;
    boolean agree = bounds.width() <= maxSkew();
    if (!isRunning || Math.abs(bounds.clamp(clock.offset()) - clock.offset()) > maxSkew()) {
      if (previous == null) { // a second poll must confirm so large a clock step
        return isRoundDue(term) ? NextRound.AT_ONCE : NextRound.WHEN_DUE;
      }
      bounds = bounds.union(previous);
    }
    correct(bounds, isRunning);
    isSettled |= bounds.width() <= maxSkew();
    member.set(Flag.LACKS_TIME, false);
    if (checkedTerm != term) {
      copyTicks(answers);
      checkedTerm = term;
      serve.run();
    } else if (member.serving() != null && !hasTicks()) {
      if (ticksByTime() - ticks.now() > TOLERANCE_MILLIS) {
        member.restartTimersAfter(this::catchUpTicks);
      } else if (isSettled) {
        ticks.offset().release();
      }
    }
    // If the members' clocks agree but the group's time is not yet confirmed within the maximum
    // skew, poll again at once. Until then, keys get expiry times that are too early.
    return agree && !isSettled ? NextRound.AT_ONCE : NextRound.WHEN_DUE;
  }

  /**
   * Moves this node's copy of the group's time into the range that the clock readings allow: to the
   * nearer bound if it already has a time, else to the lower bound. If this machine's clock agrees
   * with that bound it is used instead, because it is read without a round trip and so is more
   * exact.
   */
  private void correct(ClockBounds bounds, boolean isRunning) {
    roundTripMicros = bounds.low().latest() - bounds.low().earliest();
    long time = clock.offset();
    long next = isRunning ? bounds.clamp(time) : bounds.low().earliest();
    long tolerance = MILLISECONDS.toMicros(TOLERANCE_MILLIS);
    if (!isRunning || Math.abs(next - time) > tolerance) {
      Reading bound = next == bounds.low().earliest() ? bounds.low() : bounds.high();
      long machine = clock.machineOffset();
      boolean agrees =
          machine >= bound.earliest() - tolerance
              && machine <= bound.latest() + tolerance
              && Math.abs(machine - next) <= maxSkew();
      clock.offset(agrees ? machine : next);
    }
  }

  /** Continues the ticks of the members that have kept counting, if there are any. */
  private void copyTicks(List<Answer> answers) {
    List<Answer> counting = answers.stream().filter(Answer::hasTicks).toList();
    counting.forEach(answer -> ticks.continueFrom(answer.tick));
    if (!counting.isEmpty()) {
      ticks.offset().release();
    }
  }

  /**
   * Makes the ticks of a leader leap over a time in which no member has counted them. The log must
   * be applied, since it has the offset, and all shards must be locked.
   */
  public void catchUpTicks() {
    if (!isShared && !hasTicks()) {
      boolean isFinal = isSettled; // first, since a round may correct the time meanwhile
      ticks.continueFrom(ticksByTime());
      if (isFinal) {
        ticks.offset().release();
      }
    }
  }

  private long ticksByTime() {
    return clock.millis() - ticks.offset().recorded();
  }

  private long maxSkew() {
    return MILLISECONDS.toMicros(config.number(Settings.CLUSTER_MAX_CLOCK_SKEW));
  }
}

package io.miniredis.server.cluster.group;

import io.miniredis.server.cluster.control.ControlLoop;
import io.miniredis.server.cluster.group.GroupStatus.Flag;
import io.miniredis.server.cluster.rpc.ClusterRpc;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.engine.spec.CommandError;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Determines when a replica has every write that was committed before a given moment. This is
 * Raft's ReadIndex, with the replication offset as the index.
 *
 * <p>In a <em>round</em>, the replica asks its leader for the offset, and waits until it has
 * applied that much; the round has then <em>passed</em>. The leader responds after the commit
 * barrier of its own {@link Leadership}, as it does for a client's read. It never forwards a
 * request, so a deposed leader cannot mistake its successor's answer for a confirmation. One
 * request is in flight at a time; all reads that arrive meanwhile share the next one. The reply
 * also carries the time of the {@link GroupClock}.
 *
 * <p>Event loops start the rounds for their reads, so this class is thread-safe. Its monitor is the
 * innermost lock, and nothing blocks under it.
 */
public final class ReadIndex {
  /**
   * How long a follower counts as caught up after it was last known to have all committed writes.
   */
  public static final long MAX_LAG_NANOS = TimeUnit.SECONDS.toNanos(3);

  private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long MAX_WAIT_MILLIS = 5000;
  private static final CommandError NOT_LEADER = CommandError.of("ERR This node is not the leader");

  private record Round(long number, NodeAddress leader, long askedNanos) {}

  private record Answer(Round round, long offset) {}

  private final NodeAddress self;
  private final GroupMember member;
  private final GroupClock clock;
  private final ClusterRpc rpc;
  private final ControlLoop loop;
  private final Runnable onProgress;
  private final List<Answer> unapplied = new ArrayList<>();
  private @Nullable Round inFlight;
  // The sequence number of the last ReadIndex request that was sent to the leader.
  private long asked;
  private boolean wanted; // whether a read needs a new request to the leader
  private long progressNanos;
  private long tickedNanos;
  private volatile @Nullable Round passed;

  private volatile long currentNanos; // this node has all writes committed before this time

  /**
   * Registers the handler that answers followers' ReadIndex requests.
   *
   * @param onProgress runs when this follower has caught up with an offset from the leader, or that
   *     has timed out; it must not block
   */
  public ReadIndex(
      NodeAddress self,
      GroupMember member,
      GroupClock clock,
      ClusterRpc rpc,
      ControlLoop loop,
      Runnable onProgress) {
    this.self = self;
    this.member = member;
    this.clock = clock;
    this.rpc = rpc;
    this.loop = loop;
    this.onProgress = onProgress;
    progressNanos = loop.nanos();
    currentNanos = progressNanos;
    rpc.handleOnDataPath(
        ClusterRpc.Request.READ_INDEX,
        (in, out) -> respond().thenApply(out::number).thenAccept(clock::write));
  }

  private CompletableFuture<Long> respond() {
    Leadership own = member.serving();
    if (own == null) {
      return CompletableFuture.failedFuture(NOT_LEADER);
    }
    return own.commit()
        .thenApplyAsync(
            confirmed -> {
              if (!confirmed) {
                throw NOT_LEADER;
              }
              return member.offset();
            },
            loop);
  }

  /**
   * Arranges for a new request for the leader's committed offset, and returns that request's
   * positive sequence number. Pass it to {@link #hasPassed} to learn when this node has applied
   * that offset.
   */
  public long begin() {
    long number;
    synchronized (this) {
      wanted = true;
      number = asked + 1;
    }
    ask();
    return number;
  }

  /**
   * Whether this node has applied all writes that were committed before the call of {@link #begin}
   * that returned {@code round}.
   */
  public boolean hasPassed(long round) {
    Round last = passed;
    return last != null && last.number >= round;
  }

  /**
   * Whether this node is the leader, or is a member that had all committed writes within the last
   * few seconds.
   */
  public boolean isCaughtUp() {
    return member.serving() != null || (hasPassedWithin(MAX_LAG_NANOS) && isMember());
  }

  /** How much longer this node {@link #isCaughtUp} if it hears nothing more; 0 if it is not. */
  public long caughtUpMillis() {
    long most = TimeUnit.NANOSECONDS.toMillis(MAX_LAG_NANOS);
    return isCaughtUp() ? Math.max(0, most - lagMillis()) : 0;
  }

  /**
   * Whether this node is still a member of its group. It also checks the alarm {@code removed},
   * because a removed node learns of its removal from gossip, and from the log only if it is added
   * again.
   */
  private boolean isMember() {
    return member.members().contains(self) && !member.alarms().isActive(Alarm.REMOVED);
  }

  /**
   * How old the data of this node may be: the time since it was last known to have all writes, or
   * since its start. It is 0 on the leader. An idle follower asks only once per second.
   */
  public long lagMillis() {
    return member.serving() != null
        ? 0
        : TimeUnit.NANOSECONDS.toMillis(loop.nanos() - currentNanos);
  }

  private boolean hasPassedWithin(long nanos) {
    Round last = passed;
    return last != null
        && last.leader.equals(member.leader())
        && loop.nanos() - last.askedNanos < nanos;
  }

  /**
   * Waits a limited time until this node is the leader or has all writes so far, and completes with
   * whether that happened.
   */
  public CompletableFuture<Boolean> whenCurrent() {
    long round = begin();
    return loop.when(() -> member.serving() != null || hasPassed(round), MAX_WAIT_MILLIS);
  }

  private void ask() {
    NodeAddress leader = member.leader();
    Round round = leader == null || leader.equals(self) ? null : nextRound(leader);
    if (round != null) {
      long sent = clock.now();
      var unused =
          rpc.send(round.leader, ClusterRpc.Request.READ_INDEX, out -> {})
              .whenComplete((in, failure) -> {
                if (failure == null) {
                  long offset = in.number();
                  clock.copy(in, sent);
                  answered(new Answer(round, offset));
                } else {
                  failed(round);
                }
              });
    }
  }

  /**
   * Returns the next ReadIndex request to send, or null if none is needed or one is in flight. A
   * request to a former leader is not awaited, because that node may be unreachable.
   */
  private synchronized @Nullable Round nextRound(NodeAddress leader) {
    if (inFlight == null ? !wanted : inFlight.leader.equals(leader)) {
      return null;
    }
    wanted = false;
    inFlight = new Round(++asked, leader, loop.nanos());
    return inFlight;
  }

  private void answered(Answer answer) {
    synchronized (this) {
      unapplied.add(answer);
      if (answer.round.number == asked) {
        inFlight = null;
      }
    }
    applied();
    ask();
  }

  /** Records that a request has failed, so that the next tick repeats it. */
  private synchronized void failed(Round round) {
    if (round.number == asked) {
      inFlight = null;
      wanted = true;
    }
  }

  /**
   * Lets waiting reads proceed if this follower has now applied the offset that the leader returned
   * for them.
   */
  public void applied() {
    if (passApplied()) {
      onProgress.run();
      loop.wake();
    }
  }

  private synchronized boolean passApplied() {
    boolean progress = false;
    for (int i = unapplied.size() - 1; i >= 0; i--) {
      if (unapplied.get(i).offset <= member.appliedOffset()) {
        Round round = unapplied.remove(i).round;
        if (!hasPassed(round.number)) {
          // Set WAS_CURRENT first, because a thread that sees this ReadIndex request as completed
          // expects that flag to be set.
          member.set(Flag.WAS_CURRENT, true);
          passed = round;
          currentNanos = round.askedNanos;
          progressNanos = loop.nanos();
          member.set(Flag.READS_OVERDUE, false);
          progress = true;
        }
      }
    }
    return progress;
  }

  /**
   * Periodically asks the leader for its committed offset, so that an idle follower keeps counting
   * as caught up. It also repeats a request that has failed, or that went to a former leader.
   */
  public void tick() {
    loop.assertInLoop();
    GroupStatus status = member.status();
    boolean follows = status.otherLeader() != null;
    boolean changed;
    synchronized (this) {
      long now = loop.nanos();
      currentNanos = status.serving() != null ? now : currentNanos;
      boolean idle = inFlight == null && unapplied.isEmpty() && !wanted;
      // A late tick means that this process was paused. That time does not count against the
      // leader.
      boolean wasPaused = now - tickedNanos > IDLE_NANOS;
      tickedNanos = now;
      progressNanos = idle || !follows || wasPaused ? now : progressNanos;
      wanted |= idle && follows && !hasPassedWithin(IDLE_NANOS);
      boolean isOverdue = TimeUnit.NANOSECONDS.toMillis(now - progressNanos) > MAX_WAIT_MILLIS;
      changed = member.set(Flag.READS_OVERDUE, isOverdue);
    }
    ask();
    if (changed) {
      onProgress.run();
    }
  }
}

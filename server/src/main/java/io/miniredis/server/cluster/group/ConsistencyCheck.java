package io.miniredis.server.cluster.group;

import io.miniredis.server.cluster.control.ControlLoop;
import io.miniredis.server.cluster.control.Futures;
import io.miniredis.server.cluster.control.Sequence;
import io.miniredis.server.cluster.group.DigestReport.State;
import io.miniredis.server.cluster.rpc.ClusterRpc;
import io.miniredis.server.cluster.rpc.LongRequests;
import io.miniredis.server.cluster.rpc.WireWriter;
import io.miniredis.server.cluster.spi.GroupLog;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.clock.Clock;
import io.miniredis.server.engine.memory.BacklogLimiter;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.persistence.digest.DataDigest;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the data of all members of a group, periodically and on request.
 *
 * <p>The leader marks a point in the log with an entry, as it does for a snapshot. Each member
 * hashes its data as of that entry in the background ({@link MemberDigests}). The leader collects
 * the digests, sends all members the {@link Verdict}, and has diverged followers repaired one by
 * one ({@link DataRepair}). All this is one operation of the control loop, so checks and repairs
 * never overlap.
 *
 * <p>A <em>dispute</em> means that the members differ and no majority confirms the leader's data.
 * It is recorded in the log before it is announced, so that it binds all later leaders. If the
 * majority was missed only because members were busy, the same leadership may still get it when the
 * check is repeated, which ends the dispute.
 *
 * <p>A check that a snapshot has prevented, or that has led to a repair, is repeated with
 * exponential backoff. While jobs are on disk, checks take at most a tenth of the time, unless an
 * operator asks for one, or a member has diverged.
 */
public final class ConsistencyCheck {
  private static final Logger LOG = LoggerFactory.getLogger(ConsistencyCheck.class);

  private static final long MAX_LAG_NANOS = TimeUnit.SECONDS.toNanos(15);
  private static final long FIRST_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
  private static final long LAST_RETRY_NANOS = TimeUnit.MINUTES.toNanos(5);

  /**
   * How many times a requested consistency check is attempted while members are busy writing
   * snapshots. The attempts take about 15 seconds in total.
   */
  private static final int ATTEMPTS_PER_REQUEST = 7;

  private static final CommandError NO_LEADER =
      incomplete("there is no leader, or it has changed. Try again");

  private final NodeAddress self;
  private final GroupMember member;
  private final ReplicatedKeyspace keyspace;
  private final ClusterRpc rpc;
  private final ControlLoop loop;
  private final LongRequests longRequests;
  private final Config config;
  private final Clock clock;
  private final Predicate<NodeAddress> reportsDivergence;
  private final BooleanSupplier isDisputed;
  private final Consumer<Boolean> recordDispute;
  private final Sequence operations;
  private final DataRepair repair;
  private final MemberDigests digests;
  private final Runnable work;
  private final List<CompletableFuture<Verdict>> requests = new ArrayList<>();
  private boolean isRepeatWanted;
  private @Nullable Leadership mayEndDispute;
  private long backoffNanos = FIRST_RETRY_NANOS;
  // The earliest time at which the next periodic check may start.
  private long earliestNanos;
  private long restedNanos; // the same, while jobs are on disk

  /**
   * The result of one attempt to compare the members' data: the verdict, whether a member was too
   * busy with a snapshot to take part, and the followers whose data must be replaced.
   */
  private record Attempt(Verdict verdict, boolean wasBusy, List<NodeAddress> toRepair) {}

  /**
   * Creates the consistency check and registers its request handlers.
   *
   * @param reportsDivergence whether a member's last heartbeat had the alarm {@code diverged}
   * @param isDisputed whether the group's replicated state records a dispute: the members' data
   *     differs, and no majority agrees with the leader
   * @param recordDispute sets or clears that record, within {@link GroupMember#commit}
   */
  public ConsistencyCheck(
      NodeAddress self,
      GroupMember member,
      GroupLog log,
      ReplicatedKeyspace keyspace,
      ClusterRpc rpc,
      LongRequests longRequests,
      ControlLoop loop,
      Config config,
      Clock clock,
      Predicate<NodeAddress> reportsDivergence,
      BooleanSupplier isDisputed,
      Consumer<Boolean> recordDispute) {
    this.self = self;
    this.member = member;
    this.keyspace = keyspace;
    this.rpc = rpc;
    this.loop = loop;
    this.longRequests = longRequests;
    this.config = config;
    this.clock = clock;
    this.reportsDivergence = reportsDivergence;
    this.isDisputed = isDisputed;
    this.recordDispute = recordDispute;
    operations = new Sequence(loop);
    repair = new DataRepair(self, member, log, keyspace, rpc, loop);
    earliestNanos = loop.nanos();
    restedNanos = earliestNanos;
    digests = new MemberDigests(member, keyspace, repair, rpc, loop, clock);
    work = loop.coalescing(() -> operations.run(this::work));
    member.reportChecksTo(digests);
    longRequests.handleAsync(
        ClusterRpc.Request.VERIFY, in -> in.flag() ? repairAsLeader(in.text()) : verifyAsLeader());
  }

  /**
   * Raises the alarm {@code diverged} again if this member's data was known to differ from the
   * leader's before its restart. Call it before the Raft log starts.
   */
  public void start() {
    repair.restoreAlarm();
  }

  /**
   * Adds the {@code cluster_digest_*} fields of CLUSTER INFO, which count consistency checks and
   * repairs.
   */
  public void addStatistics(Map<String, Long> fields) {
    digests.addStatistics(fields, isDisputed.getAsBoolean());
  }

  /**
   * Asks the leader to run a new check. The result fails with a {@link CommandError} unless all
   * members were compared and have the same data.
   */
  public CompletableFuture<Void> verify() {
    return askLeader(out -> out.flag(false));
  }

  /**
   * Asks the leader to overwrite the data of all members that differ from it, even if they are the
   * majority. The result fails with a {@link CommandError} unless all members have the same data
   * afterwards.
   *
   * @param source the endpoint or ID of the leader, so that a failover cannot change whose data is
   *     used
   */
  public CompletableFuture<Void> repairFrom(String source) {
    return askLeader(out -> out.flag(true).text(source));
  }

  private CompletableFuture<Void> askLeader(Consumer<WireWriter> arguments) {
    return member
        .whenElected()
        .thenCompose(elected -> {
          NodeAddress leader = member.leader();
          if (leader == null) {
            throw NO_LEADER;
          }
          return Futures.withoutResult(
              loop.adopt(
                  longRequests.send(leader, ClusterRpc.Request.VERIFY, arguments),
                  failure -> incomplete("the leader " + leader.endpoint() + " does not respond")));
        });
  }

  private CompletableFuture<byte[]> verifyAsLeader() {
    CompletableFuture<Verdict> request = new CompletableFuture<>();
    requests.add(request);
    work.run();
    return request.thenApply(ConsistencyCheck::response);
  }

  private CompletableFuture<byte[]> repairAsLeader(String source) {
    NodeAddress chosen =
        member.members().stream()
            .filter(node -> node.endpoint().equals(source) || node.id().equals(source))
            .findAny()
            .orElseThrow(
                () -> CommandError.of("ERR Unknown member: use an address from CLUSTER MEMBERS"));
    Leadership own = member.serving();
    if (own == null) {
      throw NO_LEADER;
    }
    if (!chosen.equals(self)) {
      throw CommandError.of(
          "ERR Only the leader's data can repair the others. Run CLUSTER FAILOVER on "
              + chosen.endpoint()
              + " first");
    }
    return operations
        .run(() -> repairAll(own, member.members().size()))
        .thenApply(ConsistencyCheck::response);
  }

  /**
   * Compares the members' data, replaces that of one differing follower with the leader's, and
   * repeats until none differs. Completes with the result of the last comparison.
   */
  private CompletableFuture<Verdict> repairAll(Leadership own, int repairsLeft) {
    mayEndDispute = null;
    return check(own, 1, ATTEMPTS_PER_REQUEST, /* isLeaderChosen= */ true)
        .thenCompose(attempt ->
            attempt.toRepair.isEmpty() || repairsLeft == 0
                ? CompletableFuture.completedFuture(attempt.verdict)
                : repair(own, attempt.toRepair.get(0))
                    .thenCompose(done -> repairAll(own, repairsLeft - 1)));
  }

  private static byte[] response(Verdict verdict) {
    return switch (verdict.outcome()) {
      case EQUAL -> new byte[0];
      case INCOMPLETE -> throw incomplete(verdict.details());
      case DIFFERENT -> throw CommandError.of("ERR The members differ: " + verdict.details());
    };
  }

  private static CommandError incomplete(String reason) {
    return CommandError.of("ERR The check is incomplete: " + reason);
  }

  /** On the leader, starts a comparison of all members' data if one is due. */
  public void tick() {
    if (isDue()) {
      work.run();
    }
  }

  private boolean isDue() {
    List<NodeAddress> members = member.members();
    if (member.serving() == null || members.size() < 2 || loop.nanos() - earliestNanos < 0) {
      return false;
    }
    long interval = TimeUnit.SECONDS.toNanos(config.integer(Settings.CLUSTER_DIGEST_INTERVAL));
    boolean isWanted =
        isRepeatWanted || (interval > 0 && clock.nanos() - digests.lastCheckNanos() >= interval);
    return (isWanted && (loop.nanos() - restedNanos >= 0 || !keyspace.hasJobsOnDisk()))
        || members.stream().anyMatch(reportsDivergence);
  }

  private CompletableFuture<Void> work() {
    List<CompletableFuture<Verdict>> waiting = List.copyOf(requests);
    requests.clear();
    if (waiting.isEmpty() && !isDue()) {
      return Futures.done();
    }
    long begin = loop.nanos();
    return Futures.attempt(() -> checkAndRepair(member.requireServing(), waiting))
        .whenComplete((isSettled, failure) -> {
          restedNanos = loop.nanos() + BacklogLimiter.pauseAfter(loop.nanos() - begin);
          waiting.forEach(request -> request.completeExceptionally(NO_LEADER));
          backOff(failure == null && isSettled);
        })
        .thenAccept(isSettled -> {});
  }

  /**
   * Compares the members' data, and repairs the followers that have diverged. Completes with true
   * if all members had the same data and the check need not be repeated.
   */
  private CompletableFuture<Boolean> checkAndRepair(
      Leadership own, List<CompletableFuture<Verdict>> waiting) {
    return check(own, 1, waiting.isEmpty() ? 1 : ATTEMPTS_PER_REQUEST, /* isLeaderChosen= */ false)
        .thenCompose(attempt -> {
          waiting.forEach(request -> request.complete(attempt.verdict));
          isRepeatWanted = attempt.wasBusy || !attempt.toRepair.isEmpty();
          return Futures.forEach(attempt.toRepair, follower -> repair(own, follower))
              .thenApply(
                  done -> attempt.verdict.outcome() == Verdict.Outcome.EQUAL && !isRepeatWanted);
        });
  }

  private CompletableFuture<Void> repair(Leadership own, NodeAddress follower) {
    return repair.offer(
        own, follower, position -> finalReport(own, follower, position, loop.nanos()));
  }

  /**
   * Sets the earliest time of the next check, with exponential backoff after a check that must be
   * repeated. The backoff never exceeds the regular interval.
   */
  private void backOff(boolean isSettled) {
    long interval = TimeUnit.SECONDS.toNanos(config.integer(Settings.CLUSTER_DIGEST_INTERVAL));
    long longest = interval > 0 ? Math.min(interval, LAST_RETRY_NANOS) : LAST_RETRY_NANOS;
    earliestNanos = loop.nanos() + (isSettled ? 0 : Math.min(backoffNanos, longest));
    backoffNanos = isSettled ? FIRST_RETRY_NANOS : Math.min(2 * backoffNanos, longest);
  }

  private CompletableFuture<Attempt> check(
      Leadership own, int number, int attempts, boolean isLeaderChosen) {
    return attempt(own, isLeaderChosen)
        .thenCompose(attempt -> {
          Verdict.Outcome outcome = attempt.verdict.outcome();
          if (attempt.wasBusy && number < attempts && outcome != Verdict.Outcome.DIFFERENT) {
            return loop.delay(TimeUnit.NANOSECONDS.toMillis(FIRST_RETRY_NANOS) << (number - 1))
                .thenCompose(later -> check(own, number + 1, attempts, isLeaderChosen));
          }
          if (outcome == Verdict.Outcome.INCOMPLETE) {
            LOG.info("Consistency check incomplete: {}", attempt.verdict.details());
          }
          return CompletableFuture.completedFuture(attempt);
        });
  }

  private CompletableFuture<Attempt> attempt(Leadership own, boolean isLeaderChosen) {
    AtomicReference<@Nullable LogPosition> proposed = new AtomicReference<>();
    return member
        .commit(own, () -> proposed.set(digests.propose(own)))
        .thenCompose(committed -> {
          LogPosition position = proposed.get();
          return position == null
              ? CompletableFuture.completedFuture(
                  new Attempt(
                      compare(Map.of(self, DigestReport.of(State.BUSY)), false, isLeaderChosen),
                      true,
                      List.of()))
              : collect(own, position)
                  .thenCompose(reports -> evaluate(own, position, reports, isLeaderChosen));
        });
  }

  private CompletableFuture<Map<NodeAddress, DigestReport>> collect(
      Leadership own, LogPosition position) {
    long begin = loop.nanos();
    Map<NodeAddress, DigestReport> reports = new LinkedHashMap<>();
    return Futures.forEach(
            member.members(),
            node ->
                finalReport(own, node, position, begin)
                    .thenAccept(report -> reports.put(node, report)))
        .thenApply(done -> reports);
  }

  private CompletableFuture<Attempt> evaluate(
      Leadership own,
      LogPosition position,
      Map<NodeAddress, DigestReport> reports,
      boolean isLeaderChosen) {
    boolean wasDisputed = isDisputed.getAsBoolean();
    // Give up if this node no longer leads. The dispute flag that was just read may then be wrong,
    // because a deposed leader rebuilds its state from the log.
    if (member.serving() != own) {
      throw NO_LEADER;
    }
    boolean isBinding = wasDisputed && mayEndDispute != own;
    Verdict verdict = compare(reports, isBinding, isLeaderChosen);
    if (verdict.isDisputed()) {
      mayEndDispute = !isBinding && busyMembersCanDecide(reports) ? own : null;
    }
    boolean staysDisputed = verdict.isDisputed() || (wasDisputed && !verdict.isLeaderConfirmed());
    return (staysDisputed == wasDisputed
            ? Futures.done()
            : member.commit(own, () -> recordDispute.accept(staysDisputed)))
        .thenCompose(recorded -> announce(position, verdict, reports))
        .thenApply(done -> attemptOf(verdict, reports));
  }

  private boolean busyMembersCanDecide(Map<NodeAddress, DigestReport> reports) {
    DigestReport own = reports.get(self);
    DataDigest digest = own == null ? null : own.digest();
    long mayAgree =
        reports.values().stream()
            .filter(each ->
                each.state() == State.BUSY || (digest != null && digest.equals(each.digest())))
            .count();
    return 2 * mayAgree > reports.size();
  }

  private Attempt attemptOf(Verdict verdict, Map<NodeAddress, DigestReport> reports) {
    return new Attempt(
        verdict,
        reports.values().stream().anyMatch(report -> report.state() == State.BUSY),
        reports.entrySet().stream()
            .filter(
                each -> verdict.diverged().contains(each.getKey()) || each.getValue().isDiverged())
            .map(Map.Entry::getKey)
            .filter(node -> verdict.isLeaderConfirmed() && !node.equals(self))
            .toList());
  }

  private Verdict compare(
      Map<NodeAddress, DigestReport> reports, boolean wasDisputed, boolean isLeaderChosen) {
    Map<NodeAddress, DataDigest> known = new LinkedHashMap<>();
    Map<NodeAddress, String> missing = new LinkedHashMap<>();
    reports.forEach((node, report) -> {
      DataDigest digest = report.digest();
      if (digest == null) {
        missing.put(node, report.state().reason);
      } else {
        known.put(node, digest);
      }
    });
    return Verdict.of(self, known, missing, wasDisputed, isLeaderChosen);
  }

  /**
   * Polls a member until it has finished the data digest or the data repair that the log entry at
   * this position asks for. There is no timeout while the member is working on it.
   */
  private CompletableFuture<DigestReport> finalReport(
      Leadership own, NodeAddress node, LogPosition position, long begin) {
    if (own.hasEnded()) {
      throw NO_LEADER;
    }
    return ask(node, position)
        .thenCompose(report -> {
          boolean mayArrive =
              report.state() == State.BEHIND && loop.nanos() - begin < MAX_LAG_NANOS;
          return report.state() == State.WORKING || mayArrive
              ? finalReport(own, node, position, begin)
              : CompletableFuture.completedFuture(report);
        });
  }

  private CompletableFuture<DigestReport> ask(NodeAddress node, LogPosition position) {
    return Futures.recover(
        () ->
            rpc.call(node, ClusterRpc.Request.DIGEST, position::write)
                .thenApply(DigestReport::read),
        error -> DigestReport.of(State.UNREACHABLE));
  }

  /**
   * Sends the result of a consistency check to all reachable members. When this completes, a
   * follower whose data was found to differ has stopped serving.
   */
  private CompletableFuture<?> announce(
      LogPosition position, Verdict verdict, Map<NodeAddress, DigestReport> reports) {
    List<CompletableFuture<Boolean>> sent = new ArrayList<>();
    reports.forEach((node, report) -> {
      if (report.state() != State.UNREACHABLE) {
        sent.add(tell(node, position, verdict));
      }
    });
    return Futures.all(sent);
  }

  private CompletableFuture<Boolean> tell(NodeAddress node, LogPosition position, Verdict verdict) {
    return rpc.call(
            node,
            ClusterRpc.Request.VERDICT,
            out ->
                out.value(position::write)
                    .text(verdict.outcome().name())
                    .text(verdict.details())
                    .flag(verdict.diverged().contains(node)))
        .handle((response, failure) -> failure == null);
  }
}

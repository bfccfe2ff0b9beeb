package io.miniredis.server.cluster.group;

import io.miniredis.server.cluster.control.ControlLoop;
import io.miniredis.server.cluster.control.Futures;
import io.miniredis.server.cluster.group.DigestReport.State;
import io.miniredis.server.cluster.rpc.ClusterRpc;
import io.miniredis.server.cluster.rpc.LongRequests;
import io.miniredis.server.cluster.spi.GroupLog;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.clock.Clock;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.persistence.digest.DataDigest;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the data of all members of a group, periodically and on request.
 *
 * <p>The leader marks a moment by an entry, as it does for a snapshot. Each member hashes its data
 * of that moment in the background ({@link MemberDigests}). The leader collects the digests, tells
 * all members the {@link Verdict}, and has diverged followers repaired, one after the other ({@link
 * DataRepair}). That is one operation of the control loop, so checks and repairs never overlap.
 *
 * <p>A check that a snapshot has prevented, or that has led to a repair, is repeated with
 * exponential backoff.
 */
public final class ConsistencyCheck {
  private static final Logger LOG = LoggerFactory.getLogger(ConsistencyCheck.class);

  private static final long MAX_LAG_NANOS = TimeUnit.SECONDS.toNanos(15);
  private static final long FIRST_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
  private static final long LAST_RETRY_NANOS = TimeUnit.MINUTES.toNanos(5);

  /** A request waits for snapshots of the members for this number of attempts: about 15 seconds. */
  private static final int ATTEMPTS_PER_REQUEST = 7;

  private static final CommandError NO_LEADER =
      incomplete("there is no leader, or it has changed. Try again");

  private final NodeAddress self;
  private final GroupMember member;
  private final ClusterRpc rpc;
  private final ControlLoop loop;
  private final LongRequests longRequests;
  private final Config config;
  private final Clock clock;
  private final Predicate<NodeAddress> reportsDivergence;
  private final DataRepair repair;
  private final MemberDigests digests;
  private final Runnable work;
  private final List<CompletableFuture<Verdict>> requests = new ArrayList<>();
  private boolean isRepeatWanted;
  private long backoffNanos = FIRST_RETRY_NANOS;
  private long earliestNanos; // of the next check without a request

  /** The verdict of one attempt, and whether a snapshot has kept a member from taking part. */
  private record Attempt(Verdict verdict, boolean wasBusy, List<NodeAddress> toRepair) {}

  /**
   * @param reportsDivergence whether a member's last heartbeat had the alarm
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
      Predicate<NodeAddress> reportsDivergence) {
    this.self = self;
    this.member = member;
    this.rpc = rpc;
    this.loop = loop;
    this.longRequests = longRequests;
    this.config = config;
    this.clock = clock;
    this.reportsDivergence = reportsDivergence;
    repair = new DataRepair(self, member, log, keyspace, rpc, loop);
    earliestNanos = loop.nanos();
    digests = new MemberDigests(member, keyspace, repair, rpc, loop, clock);
    work = loop.coalescing(this::work);
    member.reportChecksTo(digests);
    longRequests.handleAsync(ClusterRpc.Request.VERIFY, in -> verifyAsLeader());
  }

  /**
   * Restores the alarm of a member that had diverged before its restart. Precedes the log's start.
   */
  public void start() {
    repair.recallAlarm();
  }

  /** Adds the fields of CLUSTER INFO. */
  public void addStatistics(Map<String, Long> fields) {
    digests.addStatistics(fields);
  }

  /**
   * Has the leader run a check that begins after this call. The result fails with a {@link
   * CommandError} unless all members were compared, and are equal.
   */
  public CompletableFuture<Void> verify() {
    return member
        .whenElected()
        .thenCompose(
            elected -> {
              NodeAddress leader = member.leader();
              if (leader == null) {
                throw NO_LEADER;
              }
              return Futures.withoutResult(
                  loop.adopt(
                      longRequests.send(leader, ClusterRpc.Request.VERIFY, out -> {}),
                      failure ->
                          incomplete("the leader " + leader.endpoint() + " does not respond")));
            });
  }

  private CompletableFuture<byte[]> verifyAsLeader() {
    CompletableFuture<Verdict> request = new CompletableFuture<>();
    requests.add(request);
    work.run();
    return request.thenApply(ConsistencyCheck::response);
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

  /** Begins a check if one is due. */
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
    return isRepeatWanted
        || (interval > 0 && clock.nanos() - digests.lastCheckNanos() >= interval)
        || members.stream().anyMatch(reportsDivergence);
  }

  private CompletableFuture<?> work() {
    List<CompletableFuture<Verdict>> waiting = List.copyOf(requests);
    requests.clear();
    if (waiting.isEmpty() && !isDue()) {
      return Futures.done();
    }
    return Futures.attempt(() -> checkAndRepair(member.requireServing(), waiting))
        .whenComplete(
            (isSettled, failure) -> {
              waiting.forEach(request -> request.completeExceptionally(NO_LEADER));
              backOff(failure == null && isSettled);
            });
  }

  /** Yields whether nothing is left to do. */
  private CompletableFuture<Boolean> checkAndRepair(
      Leadership own, List<CompletableFuture<Verdict>> waiting) {
    return check(own, 1, waiting.isEmpty() ? 1 : ATTEMPTS_PER_REQUEST)
        .thenCompose(
            attempt -> {
              waiting.forEach(request -> request.complete(attempt.verdict));
              isRepeatWanted = attempt.wasBusy || !attempt.toRepair.isEmpty();
              return Futures.forEach(attempt.toRepair, follower -> repair(own, follower))
                  .thenApply(
                      done ->
                          attempt.verdict.outcome() == Verdict.Outcome.EQUAL && !isRepeatWanted);
            });
  }

  private CompletableFuture<Void> repair(Leadership own, NodeAddress follower) {
    return repair.offer(
        own, follower, position -> finalReport(own, follower, position, loop.nanos()));
  }

  /** Only repetitions back off; the next periodic check keeps its time. */
  private void backOff(boolean isSettled) {
    long interval = TimeUnit.SECONDS.toNanos(config.integer(Settings.CLUSTER_DIGEST_INTERVAL));
    long longest = interval > 0 ? Math.min(interval, LAST_RETRY_NANOS) : LAST_RETRY_NANOS;
    earliestNanos = loop.nanos() + (isSettled ? 0 : Math.min(backoffNanos, longest));
    backoffNanos = isSettled ? FIRST_RETRY_NANOS : Math.min(2 * backoffNanos, longest);
  }

  private CompletableFuture<Attempt> check(Leadership own, int number, int attempts) {
    return attempt(own)
        .thenCompose(
            attempt -> {
              Verdict.Outcome outcome = attempt.verdict.outcome();
              if (attempt.wasBusy && number < attempts && outcome != Verdict.Outcome.DIFFERENT) {
                return loop.delay(TimeUnit.NANOSECONDS.toMillis(FIRST_RETRY_NANOS) << (number - 1))
                    .thenCompose(later -> check(own, number + 1, attempts));
              }
              if (outcome == Verdict.Outcome.INCOMPLETE) {
                LOG.info("Consistency check incomplete: {}", attempt.verdict.details());
              }
              return CompletableFuture.completedFuture(attempt);
            });
  }

  private CompletableFuture<Attempt> attempt(Leadership own) {
    AtomicReference<@Nullable LogPosition> proposed = new AtomicReference<>();
    return member
        .commit(own, () -> proposed.set(digests.propose(own)))
        .thenCompose(
            committed -> {
              LogPosition position = proposed.get();
              return position == null
                  ? CompletableFuture.completedFuture(
                      new Attempt(
                          Verdict.of(self, Map.of(), Map.of(self, State.BUSY.reason)),
                          true,
                          List.of()))
                  : collect(own, position).thenCompose(reports -> judge(position, reports));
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

  private CompletableFuture<Attempt> judge(
      LogPosition position, Map<NodeAddress, DigestReport> reports) {
    Verdict verdict = compare(reports);
    return announce(position, verdict, reports).thenApply(done -> attemptOf(verdict, reports));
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

  private Verdict compare(Map<NodeAddress, DigestReport> reports) {
    Map<NodeAddress, DataDigest> known = new LinkedHashMap<>();
    Map<NodeAddress, String> missing = new LinkedHashMap<>();
    reports.forEach(
        (node, report) -> {
          DataDigest digest = report.digest();
          if (digest == null) {
            missing.put(node, report.state().reason);
          } else {
            known.put(node, digest);
          }
        });
    return Verdict.of(self, known, missing);
  }

  /** Waits until a member is done with an entry, for as long as it works on it. */
  private CompletableFuture<DigestReport> finalReport(
      Leadership own, NodeAddress node, LogPosition position, long begin) {
    if (own.hasEnded()) {
      throw NO_LEADER;
    }
    return ask(node, position)
        .thenCompose(
            report -> {
              boolean mayArrive =
                  report.state() == State.BEHIND && loop.nanos() - begin < MAX_LAG_NANOS;
              return report.state() == State.WORKING || mayArrive
                  ? finalReport(own, node, position, begin)
                  : CompletableFuture.completedFuture(report);
            });
  }

  private CompletableFuture<DigestReport> ask(NodeAddress node, LogPosition position) {
    return node.equals(self)
        ? digests.whenDone(position)
        : Futures.recover(
            () ->
                rpc.call(node, ClusterRpc.Request.DIGEST, position::write)
                    .thenApply(DigestReport::read),
            error -> DigestReport.of(State.UNREACHABLE));
  }

  /** When this completes, a diverged follower has stopped serving, if it can be reached. */
  private CompletableFuture<?> announce(
      LogPosition position, Verdict verdict, Map<NodeAddress, DigestReport> reports) {
    List<CompletableFuture<Boolean>> sent = new ArrayList<>();
    reports.forEach(
        (node, report) -> {
          if (!node.equals(self) && report.state() != State.UNREACHABLE) {
            sent.add(tell(node, position, verdict));
          }
        });
    return digests
        .record(position, verdict.outcome(), verdict.details(), false)
        .thenCompose(recorded -> Futures.all(sent));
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

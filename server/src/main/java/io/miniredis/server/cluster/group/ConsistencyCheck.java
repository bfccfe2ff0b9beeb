package io.miniredis.server.cluster.group;

import io.miniredis.server.cluster.group.DigestReport.State;
import io.miniredis.server.cluster.rpc.ClusterRpc;
import io.miniredis.server.cluster.rpc.ClusterThreads;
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
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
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
 * DataRepair}). One worker does all that, so checks and repairs never overlap.
 *
 * <p>A check that a snapshot has prevented, or that has led to a repair, is repeated with
 * exponential backoff.
 */
public final class ConsistencyCheck {
  private static final Logger LOG = LoggerFactory.getLogger(ConsistencyCheck.class);
  private static final long MAX_POLL_MILLIS = 100;
  private static final long MAX_LAG_NANOS = TimeUnit.SECONDS.toNanos(15);
  private static final long FIRST_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
  private static final long LAST_RETRY_NANOS = TimeUnit.MINUTES.toNanos(5);

  /** A request waits for snapshots of the members during so many attempts: about 15 seconds. */
  private static final int ATTEMPTS_PER_REQUEST = 7;

  private static final CommandError NO_LEADER =
      incomplete("there is no leader, or it has changed. Try again");

  private final NodeAddress self;
  private final GroupMember member;
  private final ClusterRpc rpc;
  private final LongRequests longRequests;
  private final Config config;
  private final Clock clock;
  private final Predicate<NodeAddress> reportsDivergence;
  private final DataRepair repair;
  private final MemberDigests digests;
  private final Runnable work;
  private final Queue<CompletableFuture<Verdict>> requests = new ConcurrentLinkedQueue<>();
  private volatile boolean isRepeatWanted;
  private volatile long backoffNanos = FIRST_RETRY_NANOS;
  private volatile long earliestNanos = System.nanoTime(); // of the next check without a request

  /** The verdict of one attempt, and whether a snapshot has kept a member from taking part. */
  private record Attempt(Verdict verdict, boolean wasBusy, List<NodeAddress> toRepair) {}

  /**
   * @param reportsDivergence whether a member's last heartbeat had the alarm; it must not block
   */
  public ConsistencyCheck(
      NodeAddress self,
      GroupMember member,
      GroupLog log,
      ReplicatedKeyspace keyspace,
      ClusterRpc rpc,
      LongRequests longRequests,
      ClusterThreads threads,
      Config config,
      Clock clock,
      Predicate<NodeAddress> reportsDivergence) {
    this.self = self;
    this.member = member;
    this.rpc = rpc;
    this.longRequests = longRequests;
    this.config = config;
    this.clock = clock;
    this.reportsDivergence = reportsDivergence;
    repair = new DataRepair(self, member, log, keyspace, rpc);
    digests = new MemberDigests(member, keyspace, repair, rpc, threads, clock);
    work = threads.coalescing(this::work);
    member.reportChecksTo(digests);
    longRequests.handle(ClusterRpc.Request.VERIFY, in -> verifyAsLeader());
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
   * Has the leader run a check that begins after this call, and waits for the verdict.
   *
   * @throws CommandError unless all members were compared, and are equal
   */
  public void verify() {
    member.awaitElection();
    NodeAddress leader = member.leader();
    if (leader == null) {
      throw NO_LEADER;
    }
    try {
      longRequests.send(leader, ClusterRpc.Request.VERIFY, out -> {}).join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof CommandError error
          ? error
          : incomplete("the leader " + leader.endpoint() + " does not respond");
    }
  }

  private byte[] verifyAsLeader() {
    CompletableFuture<Verdict> request = new CompletableFuture<>();
    requests.add(request);
    work.run();
    while (!request.isDone()) {
      ClusterThreads.sleep(1); // unlike join, this ends with the node
    }
    Verdict verdict = ClusterThreads.await(request);
    return switch (verdict.outcome()) {
      case EQUAL -> new byte[0];
      case INCOMPLETE -> throw incomplete(verdict.details());
      case DIFFERENT -> throw CommandError.of("ERR The members differ: " + verdict.details());
    };
  }

  private static CommandError incomplete(String reason) {
    return CommandError.of("ERR The check is incomplete: " + reason);
  }

  /** Begins a check if one is due. It does not block. */
  public void tick() {
    if (isDue()) {
      work.run();
    }
  }

  private boolean isDue() {
    List<NodeAddress> members = member.members();
    if (member.serving() == null || members.size() < 2 || System.nanoTime() - earliestNanos < 0) {
      return false;
    }
    long interval = TimeUnit.SECONDS.toNanos(config.integer(Settings.CLUSTER_DIGEST_INTERVAL));
    return isRepeatWanted
        || (interval > 0 && clock.nanos() - digests.lastCheckNanos() >= interval)
        || members.stream().anyMatch(reportsDivergence);
  }

  private void work() {
    List<CompletableFuture<Verdict>> waiting = new ArrayList<>();
    for (var request = requests.poll(); request != null; request = requests.poll()) {
      waiting.add(request);
    }
    if (waiting.isEmpty() && !isDue()) {
      return;
    }
    boolean isSettled = false;
    try {
      Leadership own = member.requireServing();
      Attempt attempt = check(own, waiting.isEmpty() ? 1 : ATTEMPTS_PER_REQUEST);
      waiting.forEach(request -> request.complete(attempt.verdict));
      isRepeatWanted = attempt.wasBusy || !attempt.toRepair.isEmpty();
      for (NodeAddress follower : attempt.toRepair) {
        repair.offer(own, follower, position -> await(own, follower, position, System.nanoTime()));
      }
      isSettled = attempt.verdict.outcome() == Verdict.Outcome.EQUAL && !isRepeatWanted;
    } finally {
      waiting.forEach(request -> request.completeExceptionally(NO_LEADER));
      backOff(isSettled);
    }
  }

  /** Only repetitions back off; the next periodic check keeps its time. */
  private void backOff(boolean isSettled) {
    long interval = TimeUnit.SECONDS.toNanos(config.integer(Settings.CLUSTER_DIGEST_INTERVAL));
    long longest = interval > 0 ? Math.min(interval, LAST_RETRY_NANOS) : LAST_RETRY_NANOS;
    earliestNanos = System.nanoTime() + (isSettled ? 0 : Math.min(backoffNanos, longest));
    backoffNanos = isSettled ? FIRST_RETRY_NANOS : Math.min(2 * backoffNanos, longest);
  }

  private Attempt check(Leadership own, int attempts) {
    Attempt attempt = attempt(own);
    for (int i = 1; i < attempts && attempt.wasBusy; i++) {
      if (attempt.verdict.outcome() == Verdict.Outcome.DIFFERENT) {
        break;
      }
      ClusterThreads.sleep(TimeUnit.NANOSECONDS.toMillis(FIRST_RETRY_NANOS) << (i - 1));
      attempt = attempt(own);
    }
    if (attempt.verdict.outcome() == Verdict.Outcome.INCOMPLETE) {
      LOG.info("Consistency check incomplete: {}", attempt.verdict.details());
    }
    return attempt;
  }

  private Attempt attempt(Leadership own) {
    AtomicReference<@Nullable LogPosition> proposed = new AtomicReference<>();
    member.commit(own, () -> proposed.set(digests.propose(own)));
    LogPosition position = proposed.get();
    if (position == null) {
      return new Attempt(
          Verdict.of(self, Map.of(), Map.of(self, State.BUSY.reason)), true, List.of());
    }
    long begin = System.nanoTime();
    Map<NodeAddress, DigestReport> reports = new LinkedHashMap<>();
    member.members().forEach(node -> reports.put(node, await(own, node, position, begin)));
    Verdict verdict = compare(reports);
    announce(position, verdict, reports);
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
  private DigestReport await(Leadership own, NodeAddress node, LogPosition position, long begin) {
    for (long pause = 1; !own.hasEnded(); pause = Math.min(2 * pause, MAX_POLL_MILLIS)) {
      DigestReport report = ask(node, position);
      boolean mayArrive =
          report.state() == State.BEHIND && System.nanoTime() - begin < MAX_LAG_NANOS;
      if (report.state() != State.WORKING && !mayArrive) {
        return report;
      }
      ClusterThreads.sleep(pause);
    }
    throw NO_LEADER;
  }

  private DigestReport ask(NodeAddress node, LogPosition position) {
    if (node.equals(self)) {
      return digests.report(position);
    }
    try {
      return DigestReport.read(rpc.call(node, ClusterRpc.Request.DIGEST, position::write));
    } catch (CommandError e) {
      return DigestReport.of(State.UNREACHABLE);
    }
  }

  /** A diverged follower has stopped serving when this returns, if it can be reached. */
  private void announce(
      LogPosition position, Verdict verdict, Map<NodeAddress, DigestReport> reports) {
    digests.record(position, verdict.outcome(), verdict.details(), false);
    List<CompletableFuture<Boolean>> sent = new ArrayList<>();
    reports.forEach(
        (node, report) -> {
          if (!node.equals(self) && report.state() != State.UNREACHABLE) {
            sent.add(tell(node, position, verdict));
          }
        });
    sent.forEach(ClusterThreads::await);
  }

  private CompletableFuture<Boolean> tell(NodeAddress node, LogPosition position, Verdict verdict) {
    return rpc.send(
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

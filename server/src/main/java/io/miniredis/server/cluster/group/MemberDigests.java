package io.miniredis.server.cluster.group;

import io.miniredis.server.cluster.control.ControlLoop;
import io.miniredis.server.cluster.control.Futures;
import io.miniredis.server.cluster.group.DigestReport.State;
import io.miniredis.server.cluster.group.ReplicationEntry.Kind;
import io.miniredis.server.cluster.rpc.ClusterRpc;
import io.miniredis.server.cluster.rpc.WireReader;
import io.miniredis.server.cluster.spi.CommittedEntry;
import io.miniredis.server.engine.clock.Clock;
import io.miniredis.server.persistence.digest.DigestSnapshot;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Each member's part in a {@link ConsistencyCheck}: it computes a digest (a hash) of its data,
 * reports it to the leader, and records the verdict. The verdict arrives over the bus and not
 * through the log, so that replaying the log after a restart does not raise old alarms.
 */
final class MemberDigests {
  private static final Logger LOG = LoggerFactory.getLogger(MemberDigests.class);

  private static final long RESPONSE_MILLIS = 1000;

  /**
   * The digest computation or data repair that the most recent DIGEST or REPAIR log entry has
   * started on this member.
   */
  private record Task(LogPosition position, CompletableFuture<DigestReport> result) {}

  private final GroupMember member;
  private final ReplicatedKeyspace keyspace;
  private final DataRepair repair;
  private final ControlLoop loop;
  private final Clock clock;
  private final LongAdder checks = new LongAdder();
  private final LongAdder mismatches = new LongAdder();
  private @Nullable Task task;
  private volatile boolean differs;
  private volatile long lastMatchMillis;
  private long lastCheckNanos;

  MemberDigests(
      GroupMember member,
      ReplicatedKeyspace keyspace,
      DataRepair repair,
      ClusterRpc rpc,
      ControlLoop loop,
      Clock clock) {
    this.member = member;
    this.keyspace = keyspace;
    this.repair = repair;
    this.loop = loop;
    this.clock = clock;
    lastCheckNanos = clock.nanos();
    rpc.handleAsync(
        ClusterRpc.Request.DIGEST,
        (in, out) -> whenDone(LogPosition.read(in)).thenAccept(report -> report.write(out)));
    rpc.handleAsync(ClusterRpc.Request.VERDICT, (in, out) -> record(in));
  }

  /**
   * Handles a replayed log entry that asks this follower to hash its data for a consistency check,
   * or to replace its data with the leader's. It runs on the log's thread.
   */
  void replayed(ReplicationEntry entry, CommittedEntry committed) throws IOException {
    LogPosition position = LogPosition.of(entry);
    if (entry.kind() == Kind.DIGEST) {
      if (member.leader() == null) {
        // Without a leader, this is an old entry being replayed, and nobody will ask for its
        // digest.
        return;
      }
      member.exclusively(() -> track(position, begin()));
      return;
    }
    CompletableFuture<DigestReport> result = new CompletableFuture<>();
    track(position, result);
    Runnable ended = () -> result.complete(DigestReport.of(State.DONE));
    if (repair.isWanted(entry)) {
      repair.run(entry, committed, ended);
    } else {
      ended.run();
    }
  }

  private void track(LogPosition position, CompletableFuture<DigestReport> result) {
    loop.execute(() -> task = new Task(position, result));
    Futures.afterEnd(result, loop::wake);
  }

  /**
   * Starts the leader's digest of the current data, and marks that point in the log. Returns null
   * if a snapshot is in progress. All shards must be locked.
   */
  @Nullable LogPosition propose(Leadership own) {
    CompletableFuture<DigestReport> result = begin();
    if (result.getNow(DigestReport.of(State.WORKING)).state() == State.BUSY) {
      return null;
    }
    return own.mark(Kind.DIGEST, new byte[0], position -> track(position, result));
  }

  private CompletableFuture<DigestReport> begin() {
    Alarms alarms = member.alarms();
    if (member.status().isDirty()
        || alarms.isActive(Alarm.INSUFFICIENT_MEMORY)
        || alarms.isActive(Alarm.INCOMPATIBLE_VERSION)) {
      return CompletableFuture.completedFuture(DigestReport.of(State.UNFIT));
    }
    DigestSnapshot snapshot = keyspace.beginDigest();
    if (snapshot == null) {
      return CompletableFuture.completedFuture(DigestReport.of(State.BUSY));
    }
    return loop.inBackground(() -> compute(snapshot))
        .exceptionally(failure -> {
          // Close the snapshot here too, because a shutdown may keep compute() from ever
          // running.
          snapshot.close();
          return DigestReport.of(State.UNFIT);
        });
  }

  private static DigestReport compute(DigestSnapshot snapshot) {
    try (snapshot) {
      return new DigestReport(State.DONE, snapshot.compute(), false);
    } catch (IOException e) {
      LOG.info("The digest for a consistency check was aborted: {}", e.getMessage());
      return DigestReport.of(State.BUSY);
    } catch (RuntimeException | OutOfMemoryError e) {
      LOG.error("The digest for a consistency check has failed", e);
      return DigestReport.of(State.UNFIT);
    }
  }

  /**
   * Completes with this member's progress on the data digest or repair that the log entry at this
   * position asks for, as soon as that has finished or after one second.
   */
  private CompletableFuture<DigestReport> whenDone(LogPosition position) {
    return loop.when(() -> !report(position).state().isPending(), RESPONSE_MILLIS)
        .thenApply(done -> report(position));
  }

  private DigestReport report(LogPosition position) {
    Task last = task;
    DigestReport report =
        last == null || !last.position.equals(position)
            ? DigestReport.of(State.BEHIND)
            : last.result.getNow(DigestReport.of(State.WORKING));
    // A member that is out of memory or has a stalled disk cannot be expected to finish.
    boolean isStuck =
        member.alarms().isActive(Alarm.INSUFFICIENT_MEMORY)
            || member.alarms().isActive(Alarm.DISK_STALLED);
    State state = isStuck && report.state() != State.DONE ? State.UNFIT : report.state();
    return new DigestReport(state, report.digest(), repair.isDiverged());
  }

  private CompletableFuture<Void> record(WireReader in) {
    LogPosition position = LogPosition.read(in);
    Verdict.Outcome outcome = Verdict.Outcome.valueOf(in.text());
    String details = in.text();
    boolean hasDiverged = in.flag();
    lastCheckNanos = clock.nanos();
    if (outcome == Verdict.Outcome.DIFFERENT) {
      LOG.error("Consistency check failed, the members have different data: {}", details);
      differs = true;
      mismatches.increment();
    } else if (outcome == Verdict.Outcome.EQUAL) {
      if (differs) {
        LOG.info("Consistency check passed: all members have the same data again");
      }
      differs = false;
      lastMatchMillis = clock.millis();
    }
    checks.increment();
    // Ignore a finding that this member's data differs if it has been repaired or restarted since
    // it computed the digest.
    return hasDiverged && report(position).digest() != null ? repair.diverged() : Futures.done();
  }

  /**
   * Returns when this member last received the result of a consistency check, from any leader, or
   * its start time if it has received none.
   */
  long lastCheckNanos() {
    return lastCheckNanos;
  }

  void addStatistics(Map<String, Long> fields, boolean isDisputed) {
    fields.put("cluster_digest_checks", checks.sum());
    fields.put("cluster_digest_mismatches", mismatches.sum());
    fields.put("cluster_digest_mismatch", differs || isDisputed ? 1L : 0L);
    fields.put("cluster_digest_disputed", isDisputed ? 1L : 0L);
    fields.put("cluster_digest_repairs", repair.repairs());
    fields.put("cluster_digest_last_match_time", TimeUnit.MILLISECONDS.toSeconds(lastMatchMillis));
  }
}

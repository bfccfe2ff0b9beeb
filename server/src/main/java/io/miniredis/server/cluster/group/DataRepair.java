package io.miniredis.server.cluster.group;

import io.miniredis.server.cluster.control.ControlLoop;
import io.miniredis.server.cluster.control.Futures;
import io.miniredis.server.cluster.group.ReplicationEntry.Kind;
import io.miniredis.server.cluster.rpc.ClusterRpc;
import io.miniredis.server.cluster.rpc.WireReader;
import io.miniredis.server.cluster.rpc.WireWriter;
import io.miniredis.server.cluster.spi.CommittedEntry;
import io.miniredis.server.cluster.spi.GroupLog;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.cluster.spi.SpillBuffer;
import io.miniredis.server.config.type.FileErrors;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.persistence.GroupSnapshot;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces the data of a diverged follower with the leader's.
 *
 * <p>The leader starts a snapshot, and marks its position with an entry that names the follower.
 * The follower stops applying at that entry, downloads the snapshot, saves its own data to a file,
 * and loads the snapshot. It then saves the result as its Raft snapshot, because the old one may
 * have the same fault. It keeps its log and its vote, so no acknowledged write loses a copy.
 *
 * <p>Only the last step clears the alarm, which survives a restart until then. If a step fails, the
 * follower continues to apply the log, and the next check repeats the repair.
 */
final class DataRepair {
  private static final Logger LOG = LoggerFactory.getLogger(DataRepair.class);
  private static final long SNAPSHOT_WAIT_MILLIS = 15_000;
  private static final byte[] NOTHING = {};
  private static final CommandError BUSY = CommandError.of("ERR another snapshot is being written");

  /**
   * The snapshot that the leader offers for the repair at a log position. Its file is null until it
   * has been written.
   */
  private record Offer(LogPosition position, @Nullable SpillBuffer file) {}

  private final NodeAddress self;
  private final GroupMember member;
  private final GroupLog log;
  private final ReplicatedKeyspace keyspace;
  private final ClusterRpc rpc;
  private final ControlLoop loop;
  private final LongAdder repairs = new LongAdder();
  private volatile @Nullable Offer offer;

  DataRepair(
      NodeAddress self,
      GroupMember member,
      GroupLog log,
      ReplicatedKeyspace keyspace,
      ClusterRpc rpc,
      ControlLoop loop) {
    this.self = self;
    this.member = member;
    this.log = log;
    this.keyspace = keyspace;
    this.rpc = rpc;
    this.loop = loop;
    rpc.handleBlocking(ClusterRpc.Request.REPAIR_PIECE, this::sendPiece);
  }

  /** Returns how many times this member's diverged data was replaced with the leader's. */
  long repairs() {
    return repairs.sum();
  }

  // ---- the leader

  /**
   * Writes a snapshot of the leader's data, and offers it for download to a follower whose data has
   * diverged. Does nothing if another snapshot is being written.
   *
   * @param end completes when the follower has finished the repair at the given log position
   */
  CompletableFuture<Void> offer(
      Leadership own, NodeAddress follower, Function<LogPosition, CompletableFuture<?>> end) {
    SpillBuffer file = keyspace.newSpillBuffer();
    return loop.compute(() -> write(own, follower, file))
        .thenCompose(position -> Futures.forEach(position.stream().toList(), end))
        .whenComplete((done, failure) -> {
          offer = null;
          Futures.start(() -> loop.run(() -> SnapshotDownload.discard(file)));
        });
  }

  /**
   * Writes a snapshot of the current data, and returns the log position that marks it; empty if no
   * snapshot could be written.
   */
  private Optional<LogPosition> write(Leadership own, NodeAddress follower, SpillBuffer file) {
    byte[] names = new WireWriter().text(self).text(follower).toBytes();
    AtomicReference<@Nullable GroupSnapshot> begun = new AtomicReference<>();
    AtomicReference<@Nullable LogPosition> proposed = new AtomicReference<>();
    member.exclusively(() -> {
      begun.set(member.serving() == own ? keyspace.beginSnapshot() : null);
      if (begun.get() != null) {
        keyspace.forceSelect();
        LogPosition position = own.mark(Kind.REPAIR, names, at -> offer = new Offer(at, null));
        proposed.set(position);
      }
    });
    LogPosition position = proposed.get();
    GroupSnapshot snapshot = begun.get();
    if (snapshot == null || position == null) {
      return Optional.empty();
    }
    LOG.info("Sending a snapshot to {}, whose data has diverged", follower.endpoint());
    try (snapshot) {
      snapshot.writeTo(file, NOTHING);
      offer = new Offer(position, file);
      return Optional.of(position);
    } catch (IOException e) {
      LOG.warn(
          "Could not write the snapshot for {}; the next check tries again: {}",
          follower.endpoint(),
          FileErrors.describe(e));
      return Optional.empty();
    }
  }

  private void sendPiece(WireReader in, WireWriter out) {
    Offer current = offer;
    if (current == null || !current.position.equals(LogPosition.read(in))) {
      throw CommandError.of("ERR the leader does not have that snapshot any more");
    }
    SpillBuffer file = current.file;
    out.flag(file != null);
    if (file != null) {
      long from = in.number();
      try {
        out.bytes(SnapshotDownload.piece(file, from).array());
      } catch (IOException e) {
        throw CommandError.of("ERR the leader cannot read its snapshot: " + FileErrors.describe(e));
      }
    }
  }

  // ---- the follower

  boolean isDiverged() {
    return member.alarms().isActive(Alarm.DIVERGED);
  }

  /** Raises the alarm {@code diverged} again if this member had it before its restart. */
  void restoreAlarm() {
    if (log.hasMark(GroupLog.Mark.DIVERGED)) {
      raiseAlarm();
    }
  }

  /**
   * Raises the alarm {@code diverged} and records it on disk, so that this member serves no data
   * until the leader has replaced that data.
   */
  CompletableFuture<Void> diverged() {
    raiseAlarm();
    return loop.run(this::markDiverged);
  }

  private void markDiverged() {
    try {
      log.setMark(GroupLog.Mark.DIVERGED, true);
    } catch (IOException e) {
      LOG.error(
          "Could not record on disk that this member has diverged. Do not restart it before it is"
              + " repaired: {}",
          FileErrors.describe(e));
    }
  }

  private void raiseAlarm() {
    member.raise(
        Alarm.DIVERGED,
        "the data of this member differs from that of the leader and of a majority. It serves"
            + " no data until the leader has repaired it");
  }

  /**
   * Whether a REPAIR log entry asks this member to load the leader's data, and this member's data
   * is still marked as diverged.
   */
  boolean isWanted(ReplicationEntry entry) {
    WireReader names = new WireReader(entry.payload().slice());
    names.address();
    return names.address().equals(self) && isDiverged();
  }

  /**
   * Replaces this follower's diverged data with a snapshot downloaded from the leader. Call it on
   * the thread that applies the REPAIR log entry.
   *
   * @param ended runs when the repair has succeeded or failed
   * @throws IOException if the old data is gone, and the new data cannot be loaded
   */
  void run(ReplicationEntry entry, CommittedEntry committed, Runnable ended) throws IOException {
    NodeAddress leader = new WireReader(entry.payload().slice()).address();
    LogPosition position = LogPosition.of(entry);
    SpillBuffer file = keyspace.newSpillBuffer();
    committed.continueAfter(
        Futures.succeeds(
            () -> loop.submit(() -> prepare(leader, position, file)),
            e ->
                LOG.warn(
                    "The repair has failed before any change, and will be repeated: {}",
                    e.getMessage())),
        isPrepared -> {
          try (file) {
            Futures.afterEnd(
                isPrepared
                    ? member.replaceKeys(file.open(), committed).thenAccept(this::finish)
                    : Futures.done(),
                ended);
          }
        });
  }

  private CompletableFuture<Void> prepare(
      NodeAddress leader, LogPosition position, SpillBuffer file) {
    return SnapshotDownload.into(
            file,
            loop,
            () ->
                rpc.call(
                    leader,
                    ClusterRpc.Request.REPAIR_PIECE,
                    out -> out.value(position::write).number(file.size())))
        .thenCompose(downloaded -> keepOwnData())
        .thenAccept(kept ->
            LOG.warn(
                "Loading the data of {}. The diverged data is kept in {}",
                leader.endpoint(),
                kept));
  }

  private CompletableFuture<Path> keepOwnData() {
    long deadline = loop.millis() + SNAPSHOT_WAIT_MILLIS;
    return loop.retry(() -> loop.compute(this::writeOwnData), BUSY::equals, deadline);
  }

  private Path writeOwnData() {
    try (GroupSnapshot snapshot = keyspace.beginSnapshot()) {
      if (snapshot == null) {
        throw BUSY;
      }
      return keyspace.keepAside(snapshot);
    } catch (IOException e) {
      throw CommandError.of("ERR " + FileErrors.describe(e));
    }
  }

  private void finish(boolean isSaved) {
    if (!isSaved) {
      LOG.warn("The repair will be repeated, since the Raft snapshot could not be replaced");
      return;
    }
    try {
      log.setMark(GroupLog.Mark.DIVERGED, false);
      repairs.increment();
      member.clear(Alarm.DIVERGED);
    } catch (IOException e) {
      LOG.warn("The repair will be repeated: {}", FileErrors.describe(e));
    }
  }
}

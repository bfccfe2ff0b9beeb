package io.miniredis.cluster.raft;

import static io.miniredis.cluster.storage.RaftSnapshotStorage.DATA_FILE;
import static java.util.Objects.requireNonNull;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.LeaderChangeContext;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.entity.UserLog;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.error.RaftException;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import io.miniredis.cluster.storage.SnapshotFile;
import io.miniredis.server.cluster.spi.AppliedLog;
import io.miniredis.server.cluster.spi.CommittedEntry;
import io.miniredis.server.cluster.spi.CommittedEntry.History;
import io.miniredis.server.cluster.spi.CommittedEntry.SnapshotSource;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.cluster.spi.StateMachine;
import io.miniredis.server.config.type.FileErrors;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes SOFAJRaft's events to the server's state machine, and saves and loads its snapshots. Its
 * monitor ensures that a task of {@link #betweenEntries} never runs while an entry is applied or a
 * snapshot is loaded.
 */
final class RaftStateMachine extends StateMachineAdapter {
  private static final Logger LOG = LoggerFactory.getLogger(RaftStateMachine.class);

  private interface Event {
    void run() throws IOException;
  }

  final AtomicLong leaderChanges = new AtomicLong();
  final AtomicLong snapshotsSaved = new AtomicLong();
  final AtomicLong snapshotsLoaded = new AtomicLong();
  final AtomicLong snapshotsFailed = new AtomicLong();
  volatile long appliedIndex;
  volatile LogId loadedSnapshot = new LogId();

  private final StateMachine machine;
  private final NodeImpl node;
  private final MemberOptions options;
  private final Candidacy candidacy;
  private final PauseDetector pauses;
  private final Executor workers;
  private final Consumer<IOException> failed;
  private final Runnable onApplied;
  private final AtomicBoolean hasTask = new AtomicBoolean();
  private @Nullable SnapshotSource offered;
  private boolean isRestoreDeferred;
  private volatile boolean started;
  private volatile boolean stopped;

  RaftStateMachine(
      StateMachine machine,
      NodeImpl node,
      MemberOptions options,
      Candidacy candidacy,
      PauseDetector pauses,
      Executor workers,
      Consumer<IOException> failed,
      Runnable onApplied) {
    this.machine = machine;
    this.node = node;
    this.options = options;
    this.candidacy = candidacy;
    this.pauses = pauses;
    this.workers = workers;
    this.failed = failed;
    this.onApplied = onApplied;
  }

  /**
   * Notes that the Raft node has finished starting, so any snapshot loaded from now on was sent by
   * a leader, and not found on the local disk.
   */
  void started() {
    started = true;
  }

  /**
   * Stops passing entries and leadership changes to the server's state machine, and cancels a
   * snapshot that is being saved.
   */
  void stop() {
    stopped = true;
  }

  private boolean deliver(Event event) {
    try {
      if (!stopped) {
        event.run();
        return true;
      }
    } catch (IOException e) {
      failed.accept(e);
    } catch (RuntimeException e) {
      if (!stopped) { // a shutdown may close the log during a reload
        LOG.error("The state machine has failed", e);
        failed.accept(new IOException(e));
      }
    }
    stopped = true;
    return false;
  }

  @Override
  public synchronized void onApply(Iterator entries) {
    CommittedEntry current = new CurrentEntry(entries);
    while (entries.hasNext()) {
      if (isNoOp(entries.getData()) || deliver(() -> machine.apply(current))) {
        appliedIndex = entries.getIndex();
      }
      if (entries.getIndex() > options.log.lastId().getIndex() && !isNoOp(entries.getData())) {
        options.unstored.add(entries.getIndex(), entries.getData().remaining());
      }
      entries.next();
    }
    options.unapplied.dropThrough(appliedIndex);
    options.unstored.dropThrough(options.log.lastId().getIndex());
    onApplied.run();
  }

  private static boolean isNoOp(@Nullable ByteBuffer data) {
    return data == null || !data.hasRemaining();
  }

  private final class CurrentEntry implements CommittedEntry {
    private final Iterator entries;

    CurrentEntry(Iterator entries) {
      this.entries = entries;
    }

    @Override
    public ByteBuffer data() {
      return entries.getData().duplicate();
    }

    @Override
    public void saveSnapshot(SnapshotSource source) {
      long index = entries.getIndex();
      offered = source;
      entries.commitAndSnapshotSync(status -> {
        source.ended(status.isOk());
        if (status.isOk()) {
          snapshotsSaved.incrementAndGet();
          LOG.info("Saved a snapshot of the Raft log up to entry {}", index);
        }
      });
      if (offered != null) {
        // SOFAJRaft has skipped this snapshot, because another one is being saved or received.
        offered = null;
        source.close();
        source.ended(false);
      }
    }

    @Override
    public void readHistory(History reader) throws IOException {
      entries.commit(); // makes the entries of this batch readable
      readThrough(entries.getIndex() - 1, reader);
    }
  }

  void betweenEntries(CommittedEntry.Continuation<AppliedLog> task) {
    if (!hasTask.getAndSet(true)) {
      workers.execute(() -> runTask(task));
    }
  }

  /**
   * Runs a task that may read the latest snapshot and the applied log entries after it. The task is
   * skipped while a snapshot is being installed or a batch of entries is being applied, because
   * SOFAJRaft makes entries readable only at the end of their batch.
   */
  private synchronized void runTask(CommittedEntry.Continuation<AppliedLog> task) {
    if (node.getLastAppliedLogIndex() >= appliedIndex && options.installs.get() == 0) {
      deliver(() -> task.accept(reader -> readThrough(appliedIndex, reader)));
    }
    hasTask.set(false);
  }

  /**
   * Does nothing, but is synchronized, so that the shutdown waits for a background task that is
   * still reading the log (see {@link #betweenEntries}).
   */
  @Override
  public synchronized void onShutdown() {}

  private void readThrough(long lastIndex, History reader) throws IOException {
    long index = readSnapshot(reader);
    while (index < lastIndex) {
      UserLog entry = node.readCommittedUserLog(index + 1); // skips configuration entries
      index = entry.getIndex();
      if (index <= lastIndex && !isNoOp(entry.getData())) {
        reader.entry(entry.getData().duplicate());
      }
    }
  }

  private long readSnapshot(History reader) throws IOException {
    try (SnapshotReader snapshot = options.snapshots.open()) {
      if (snapshot == null) {
        return 0;
      }
      if (!isRestoreDeferred) {
        // Verify the snapshot's checksums again, because it may have been on disk for months. The
        // first load after startup skips this, because the startup has just verified them.
        options.snapshots.verify(Path.of(snapshot.getPath()));
      }
      try (FileChannel in = FileChannel.open(Path.of(snapshot.getPath(), DATA_FILE))) {
        reader.snapshot(in);
      }
      long index = snapshot.load().getLastIncludedIndex();
      if (isRestoreDeferred) {
        isRestoreDeferred = false;
        countLoad(index);
      }
      return index;
    }
  }

  @Override
  public void onSnapshotSave(SnapshotWriter writer, Closure done) {
    SnapshotSource source = requireNonNull(offered);
    offered = null;
    workers.execute(() -> done.run(save(source, writer)));
  }

  private Status save(SnapshotSource source, SnapshotWriter writer) {
    try (source;
        SnapshotFile out =
            new SnapshotFile(options.disk, Path.of(writer.getPath(), DATA_FILE), () -> stopped)) {
      source.writeTo(out);
      out.force();
      return writer.addFile(DATA_FILE) ? Status.OK() : new Status(RaftError.ECANCELED, "not saved");
    } catch (IOException | RuntimeException e) {
      if (!stopped) {
        snapshotsFailed.incrementAndGet();
        LOG.warn(
            "Could not save a snapshot, so the Raft log is not compacted: {}",
            FileErrors.describe(e));
      }
      return new Status(RaftError.ECANCELED, "not saved");
    }
  }

  @Override
  public synchronized boolean onSnapshotLoad(SnapshotReader snapshot) {
    try {
      return deliver(() -> load(snapshot));
    } finally {
      snapshot.shutdown(); // SOFAJRaft leaves a copied snapshot open, which prevents its deletion
    }
  }

  private void load(SnapshotReader snapshot) throws IOException {
    SnapshotMeta meta = snapshot.load();
    loadedSnapshot = new LogId(meta.getLastIncludedIndex(), meta.getLastIncludedTerm());
    // At startup, SOFAJRaft answers no other member until this method returns. So loading the
    // snapshot's data is postponed until the node runs, unless it is the only member.
    int members = options.log.membersAtStart().orElse(meta.getPeersCount());
    isRestoreDeferred = !started && members > 1 && machine.deferRestore();
    if (!isRestoreDeferred) {
      try (FileChannel in = FileChannel.open(Path.of(snapshot.getPath(), DATA_FILE))) {
        machine.restore(in);
      }
      countLoad(meta.getLastIncludedIndex());
    }
    if (meta.getOldPeersCount() > 0) {
      // The snapshot was taken during a membership change. SOFAJRaft reports the members of all
      // other snapshots itself.
      machine.membersChanged(meta.getPeersList().stream().map(Peers::address).toList());
    }
    appliedIndex = meta.getLastIncludedIndex();
  }

  private void countLoad(long index) {
    snapshotsLoaded.incrementAndGet();
    LOG.info("Loaded a snapshot of the Raft log up to entry {}", index);
  }

  @Override
  public void onLeaderStart(long term) {
    leaderChanges.incrementAndGet();
    options.bus.endQuarantine();
    if (candidacy.mayLead()) {
      deliver(() -> machine.leads(term));
    } else if (!stopped) {
      candidacy.handOverLeadership();
    }
  }

  @Override
  public void onStartFollowing(LeaderChangeContext change) {
    NodeAddress leader = Peers.address(change.getLeaderId().getEndpoint());
    // This request only opens a connection to the leader, so that FastFailover notices when it
    // closes.
    MemberStatus.request(options.bus, leader);
    leaderChanges.incrementAndGet();
    options.bus.endQuarantine();
    deliver(() -> machine.follows(leader, change.getTerm()));
  }

  @Override
  public void onLeaderStop(Status status) {
    if (status.getRaftError() == RaftError.ERAFTTIMEDOUT && !options.hasResigned()) {
      LOG.warn(
          "Lost quorum: {}, stepping down as the leader",
          pauses.check() ? "this member was paused" : "a majority of the members is unreachable");
    }
    deliver(machine::leaderLost);
  }

  @Override
  public void onStopFollowing(LeaderChangeContext change) {
    deliver(machine::leaderLost);
  }

  @Override
  public void onConfigurationCommitted(Configuration members) {
    deliver(() -> machine.membersChanged(Peers.addresses(members)));
  }

  @Override
  public void onError(RaftException error) {
    failed.accept(new IOException(error.getStatus().getErrorMsg()));
  }
}

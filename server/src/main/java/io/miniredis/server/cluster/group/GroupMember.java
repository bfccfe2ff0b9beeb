package io.miniredis.server.cluster.group;

import static java.util.Objects.requireNonNull;

import io.miniredis.server.cluster.control.ControlLoop;
import io.miniredis.server.cluster.control.Futures;
import io.miniredis.server.cluster.control.Sequence;
import io.miniredis.server.cluster.group.GroupRole.Elected;
import io.miniredis.server.cluster.group.GroupRole.Following;
import io.miniredis.server.cluster.group.GroupRole.HandingOver;
import io.miniredis.server.cluster.group.GroupRole.Leading;
import io.miniredis.server.cluster.group.GroupRole.Preparing;
import io.miniredis.server.cluster.group.GroupRole.Serving;
import io.miniredis.server.cluster.group.GroupRole.Starting;
import io.miniredis.server.cluster.group.GroupStatus.Flag;
import io.miniredis.server.cluster.group.ReplicationEntry.Kind;
import io.miniredis.server.cluster.spi.AppliedLog;
import io.miniredis.server.cluster.spi.CommittedEntry;
import io.miniredis.server.cluster.spi.DiskSpace;
import io.miniredis.server.cluster.spi.GroupLog;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.cluster.spi.SpillBuffer;
import io.miniredis.server.cluster.spi.StateMachine;
import io.miniredis.server.engine.changelog.ChangeLog;
import io.miniredis.server.engine.client.CommitBarrier;
import io.miniredis.server.engine.client.PausedCommands;
import io.miniredis.server.engine.keyspace.ServerRole;
import io.miniredis.server.engine.keyspace.Shards;
import io.miniredis.server.engine.memory.MemoryBudget;
import io.miniredis.server.engine.memory.MemoryShare;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.metrics.DurationHistogram;
import io.miniredis.server.persistence.InitialData;
import io.miniredis.server.persistence.disk.LoadLimit;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The role of a node in its group: it leads in a {@link Leadership}, or replays committed entries.
 *
 * <p>A leader's memory is ahead of the log. If it is deposed with changes in flight, it is dirty:
 * it serves no data, and rebuilds its memory from the log at once, and before the next entry. A
 * restarted member loads its snapshot in the same way. A new leader serves once its own first entry
 * is committed.
 *
 * <p>The {@link GroupRole} changes only under the locks of all shards, so never in the middle of a
 * command. The thread of the log applies entries and reports elections. Methods that return a
 * future are for the control loop.
 *
 * <p>A load takes long, so it runs without those locks, as on an ordinary replica: an event loop
 * that waited for them would fail the liveness probe. The monitor of the {@link ReplicatedData}
 * keeps an import apart from the thread of the log.
 */
public final class GroupMember implements StateMachine, ChangeLog.Follower {
  private static final Logger LOG = LoggerFactory.getLogger(GroupMember.class);
  private static final CommandError NOT_LEADER = CommandError.of("ERR This node is not the master");
  private static final CommandError DEPOSED =
      CommandError.of("CLUSTERDOWN The master has changed; the outcome is unknown");
  private static final CommandError TIMEOUT =
      CommandError.of("ERR Timeout waiting for other nodes; the outcome is unknown");
  private static final byte[] NOTHING = {};
  private static final long ELECTION_MILLIS = 10_000;
  private static final long HANDOVER_MILLIS = 3000;
  private static final long LOG_TIMEOUT_MILLIS = 60_000;

  private final NodeAddress self;
  private final GroupStatus.Holder status;
  private final GroupLog log;
  private final ReplicatedData data;
  private final ControlLoop loop;
  private final Shards shards;
  private final ServerRole role;
  private final PausedCommands pausedCommands;
  private final MemoryBudget memory;
  private final GroupListener listener;
  private final AtomicReference<ReplicatedData.@Nullable Image> nextSnapshot =
      new AtomicReference<>();

  private final WorkerDrain drain;
  private final Sequence maintenance;
  private final DurationHistogram commitTimes = new DurationHistogram();
  private final LongAdder reloads = new LongAdder();
  private final AtomicBoolean failed = new AtomicBoolean();
  private volatile List<NodeAddress> members;
  private volatile long appliedOffset;
  private volatile boolean compactsEarly;
  private volatile CompletableFuture<Void> deferredRestore = Futures.done();
  private @Nullable MemberDigests digests;
  private @Nullable SnapshotOffers transfer;

  public GroupMember(
      NodeAddress self,
      GroupStatus.Holder status,
      GroupLog log,
      ReplicatedData data,
      ControlLoop loop,
      Shards shards,
      ServerRole role,
      PausedCommands pausedCommands,
      MemoryBudget memory,
      GroupListener listener,
      List<NodeAddress> members) {
    this.self = self;
    this.status = status;
    this.log = log;
    this.data = data;
    this.loop = loop;
    this.shards = shards;
    this.role = role;
    this.pausedCommands = pausedCommands;
    this.memory = memory;
    this.listener = listener;
    this.members = members;

    drain = new WorkerDrain(loop);
    maintenance = new Sequence(loop);
  }

  /** Notes that {@link #mayLead} may have changed. */
  public void candidacyChanged() {
    log.candidacyChanged();
  }

  /**
   * Activates an alarm and logs it, or updates the reason of an active one. It does not block.
   *
   * @param reason one line: what is wrong, and what the operator can do
   */
  public void raise(Alarm alarm, String reason) {
    if (!replaceAlarm(alarm, reason)) {
      LOG.error("Alarm {}: {}", alarm, reason);
      alarmsChanged();
    }
  }

  public void clear(Alarm alarm) {
    if (alarms().isActive(alarm) && replaceAlarm(alarm, null)) {
      LOG.info("Alarm {} is cleared", alarm);
      alarmsChanged();
    }
  }

  /** Returns whether the alarm was active. */
  private boolean replaceAlarm(Alarm alarm, @Nullable String reason) {
    return status
        .changeMember(last -> last.with(last.alarms().with(alarm, reason)))
        .alarms()
        .isActive(alarm);
  }

  private void alarmsChanged() {
    log.candidacyChanged();
    listener.changed();
  }

  /** Sets a flag, and returns whether it has changed. It does not block. */
  boolean set(Flag flag, boolean isOn) {
    return status().is(flag) != isOn
        && status.changeMember(last -> last.with(flag, isOn)).is(flag) != isOn;
  }

  /** The bytes of entries that wait to be sent, applied or completed. */
  @Override
  public long heapBytes() {
    Leadership own = leadership();
    return (own == null ? 0 : own.heapBytes()) + log.heapBytes() + data.partBytes();
  }

  public GroupStatus status() {
    return status.member();
  }

  private @Nullable Leadership leadership() {
    return status().role() instanceof Leading leading ? leading.leadership() : null;
  }

  /** The leadership in which this node runs commands, or null. */
  public @Nullable Leadership serving() {
    return status().serving();
  }

  /** The leadership that commits this node's commands, also during a handover; or null. */
  @Nullable Leadership committing() {
    GroupStatus now = status();
    return now.role() instanceof HandingOver handover ? handover.leadership() : now.serving();
  }

  /** The leader; this node only while it serves. */
  public @Nullable NodeAddress leader() {
    return status().leader();
  }

  /** The alarms of this moment. */
  public Alarms alarms() {
    return status().alarms();
  }

  public WorkerDrain drain() {
    return drain;
  }

  public List<NodeAddress> members() {
    return members;
  }

  /** The replication offset: the bytes of committed changes that this node has. */
  public long offset() {
    return data.offset();
  }

  /** As {@link #offset}, without an entry that is still being applied. */
  long appliedOffset() {
    return appliedOffset;
  }

  /** The number of times that this node has rebuilt its memory from the log. */
  public long reloads() {
    return reloads.sum();
  }

  /** The durations of the commits of writes, over all leaderships of this node. */
  public DurationHistogram commitTimes() {
    return commitTimes;
  }

  /** The bytes of changes after which the next snapshot is due. */
  public long snapshotThreshold() {
    return data.snapshotThreshold();
  }

  /** The last snapshots of this member. */
  public SnapshotHistory snapshots() {
    return data.history();
  }

  /** Sets whether the log must be compacted before it has reached that threshold. */
  public void compactEarly(boolean isDue) {
    compactsEarly = isDue;
  }

  public DiskSpace diskSpace() {
    return log.diskSpace();
  }

  /** Waits a while for a leader, as a node that has just started has none. */
  public CompletableFuture<Boolean> whenElected() {
    return loop.when(() -> leader() != null, ELECTION_MILLIS);
  }

  /** Waits a while until this node serves as the leader, and yields whether it does. */
  CompletableFuture<Boolean> whenServing() {
    return loop.when(() -> serving() != null, ELECTION_MILLIS);
  }

  /** Whether this member is rebuilding its memory from a snapshot or from the log. */
  public boolean isLoading() {
    return data.isLoading();
  }

  /** Whether this member is loading the files for a new group. Entries wait for that. */
  public boolean isImporting() {
    return data.isImporting();
  }

  /** As {@link #isLoading}, or it receives a snapshot. It may store no entries meanwhile. */
  public boolean isRestoring() {
    return isLoading() || log.isInstallingSnapshot();
  }

  /**
   * Lets the ticks of a leader leap, which counts as a downtime: timers are set again, and workers
   * get time to extend their leases. For the control loop.
   */
  void restartTimersAfter(Runnable leap) {
    var unused =
        loop.exclusively(
            () -> {
              leap.run();
              if (serving() != null) {
                role.becomeMaster();
              }
            });
  }

  /**
   * Runs work under the locks of all shards, so that the role cannot change meanwhile. It blocks.
   */
  public void exclusively(Runnable work) {
    loop.requireOtherThread();
    shards.exclusively(work::run);
  }

  // ---- changes of the leader

  @Override
  public void append(byte[] bytes, int offset, int length) {
    Leadership current = serving();
    if (current == null) {
      set(Flag.DIRTY, true);
    } else {
      current.append(bytes, offset, length);
      memory.disk().log(length);
    }
  }

  @Override
  public void missed() {
    set(Flag.DIRTY, true);
    Leadership current = serving();
    if (current != null) {
      current.fail();
    }
  }

  @Override
  public boolean isOverloaded() {
    Leadership current = serving();
    return current != null && current.isOverloaded();
  }

  public Leadership requireServing() {
    Leadership current = serving();
    if (current == null) {
      throw NOT_LEADER;
    }
    return current;
  }

  /** Replaces the data of the followers by an RDB file. All shards are locked. */
  public void replicateDataset(byte[] rdb) {
    requireServing()
        .proposeDataset(
            rdb.length,
            (from, to) -> ByteBuffer.wrap(rdb, (int) from, (int) (to - from)),
            () -> {});
  }

  /** Runs work as the leader, with all shards locked, and completes with its commit. */
  public CompletableFuture<Void> commit(Runnable work) {
    return commit(requireServing(), work);
  }

  /** As {@link #commit(Runnable)}, for work that builds on earlier work of the same leadership. */
  public CompletableFuture<Void> commit(Leadership expected, Runnable work) {
    return loop.exclusively(
            () -> {
              if (serving() != expected) {
                throw NOT_LEADER;
              }
              work.run();
            })
        .thenCompose(done -> requireCommit(expected.commit()));
  }

  /** A leader whose followers answer, but store nothing, commits nothing and is never deposed. */
  private <T> CompletableFuture<T> fromLog(CompletableFuture<T> request) {
    CompletableFuture<T> result = loop.adopt(request);
    return loop.when(result::isDone, LOG_TIMEOUT_MILLIS)
        .thenCompose(isDone -> isDone ? result : CompletableFuture.failedFuture(TIMEOUT));
  }

  private CompletableFuture<Void> requireCommit(CompletableFuture<Boolean> barrier) {
    return fromLog(barrier)
        .thenAccept(
            isCommitted -> {
              if (!isCommitted) {
                throw DEPOSED;
              }
            });
  }

  /**
   * Proposes the next {@link ReplicatedState}, which the caller adopts at once on this node. For
   * the work of {@link #commit} and for {@link GroupListener#beforeServing}.
   *
   * @return the barrier that reports the commit
   */
  public CommitBarrier proposeState(byte[] state) {
    Leadership own = requireNonNull(leadership());
    own.propose(Kind.STATE, state);
    return own;
  }

  /**
   * Replaces the keys of all members by the files of this one. For {@link
   * GroupListener#beforeServing}.
   *
   * @param check refuses the loaded keys by a {@link CommandError}, before any is replicated
   */
  public void importData(InitialData files, Runnable check) throws IOException {
    data.importKeys(files, check);
    SpillBuffer rdb = data.takeImported();
    requireNonNull(leadership()).proposeDataset(rdb.size(), rdb::read, rdb);
  }

  /**
   * Does the slow part of {@link #importData} in advance, for {@link GroupListener#prepareToServe}.
   * It blocks. A large load may cost the leadership, by pauses of the garbage collector. Its result
   * then serves the next one, so that the import makes progress.
   */
  public void prepareImport(InitialData files, Runnable check) throws IOException {
    synchronized (data) {
      GroupStatus now = status();
      if (!(now.role() instanceof Following) && !now.is(Flag.DIRTY)) {
        data.importKeys(files, check);
      }
    }
  }

  /**
   * Makes another member the leader, instead of serving. For {@link GroupListener#prepareToServe}.
   */
  public CompletableFuture<Void> passLeadership(NodeAddress successor) {
    return fromLog(log.transferLeadership(successor))
        .thenCompose(
            begun -> Futures.withoutResult(loop.when(() -> leader() != null, HANDOVER_MILLIS)));
  }

  /** Changes the members of the group as its leader. */
  public CompletableFuture<Void> changeMembers(List<NodeAddress> next) {
    requireServing();
    return loop.adopt(log.changeMembers(next))
        .thenCompose(committed -> maintain())
        .thenRun(() -> LOG.info("Raft membership changed; the members are now {}", next));
  }

  /** Completes when the changes of this node are committed, or it does not lead. */
  public CompletableFuture<Void> sync() {
    return maintain()
        .thenCompose(
            done -> {
              Leadership own = serving();
              return own == null ? Futures.done() : Futures.withoutResult(fromLog(own.commit()));
            });
  }

  // ---- events of the log

  @Override
  public void apply(CommittedEntry committed) throws IOException {
    ReplicationEntry entry = ReplicationEntry.parse(committed.data());
    boolean isOwn = acknowledge(entry, committed);
    if (lacksMemory()) {
      skip(entry, committed);
    } else if (!isOwn) {
      withinHeap(() -> replay(entry, committed));
    }
    applied();
    MemberDigests checks = digests;
    boolean isOfCheck = entry.kind() == Kind.DIGEST || entry.kind() == Kind.REPAIR;
    if (isOfCheck && !isOwn && checks != null && data.isAt(entry)) {
      checks.replayed(entry, committed);
    }
  }

  /** Sets how members that lack memory get their snapshots, before the log starts. */
  public void transferSnapshotsBy(SnapshotOffers next) {
    transfer = next;
  }

  private void skip(ReplicationEntry entry, CommittedEntry committed) throws IOException {
    if (entry.kind() == Kind.SNAPSHOT && transfer != null) {
      transfer.receive(entry, committed);
    }
  }

  @Override
  public boolean waitsForLeader() {
    return lacksMemory();
  }

  private boolean lacksMemory() {
    return alarms().isActive(Alarm.INSUFFICIENT_MEMORY);
  }

  /**
   * Changes the data. If the result does not fit, this member drops its keys and applies no more
   * entries. It still stores them and votes, so the others can commit.
   */
  private void withinHeap(Shards.Work<IOException> change) throws IOException {
    synchronized (data) {
      try {
        change.run();
      } catch (InsufficientMemoryException | LoadLimit.Exceeded | OutOfMemoryError e) {
        shards.exclusively(this::dropDataForLackOfMemory);
      }
      deferredRestore.complete(null); // the first change of a dirty member includes its load
    }
  }

  private void dropDataForLackOfMemory() throws IOException {
    set(Flag.DIRTY, true);
    stepDown();
    if (status().role() instanceof Elected elected) {
      become(new Elected(elected.term(), /* isPostponed= */ true));
    }
    data.dropKeys();
    raise(
        Alarm.INSUFFICIENT_MEMORY,
        "the group's data does not fit into the "
            + (memory.heapLimit() >> 20)
            + " MiB that this member's heap has for it. Raise "
            + memory.setting()
            + " and restart this member, or delete keys: it rejoins when the data fits");
  }

  private void applied() {
    appliedOffset = data.offset();
    listener.applied();
    loop.wake();
  }

  /** Handles an entry whose changes this leader has in its memory already. */
  private boolean acknowledge(ReplicationEntry entry, CommittedEntry committed) {
    Leadership own = leadership();
    if (own == null || own.id() != entry.leadership() || entry.kind() == Kind.START) {
      return false;
    }
    if (!data.advance(entry) || !own.committed(entry)) {
      return false;
    }
    if (!own.isOverloaded() && !pausedCommands.isOn()) {
      pausedCommands.release();
    }
    if (entry.kind() == Kind.SNAPSHOT) {
      save(nextSnapshot.getAndSet(null), committed);
    }
    return true;
  }

  private void replay(ReplicationEntry entry, CommittedEntry committed) throws IOException {
    if (hasStarted()) {
      shards.exclusively(this::stepDown);
    }
    if (status().isDirty()) {
      reload(committed);
    }
    if (entry.kind() == Kind.DATASET && log.isOnDisk()) {
      data.apply(entry); // the import of a new group, before which no member serves reads
    } else { // nobody may see a part of an entry that does not fit
      data.changeAndServe(() -> withinHeap(() -> applyLocked(entry, committed)));
    }
  }

  private void reload(AppliedLog applied) throws IOException {
    if (!isRestoreDeferred()) {
      LOG.info("Discarding changes that were not committed: reloading the data from the log");
      reloads.increment();
    }
    load(() -> applied.readHistory(data));
    data.changeAndServe(() -> {});
    applied();
  }

  /** Begins a reload that is due. It does not wait for the next entry, which needs a leader. */
  public void reloadIfDirty() {
    if (mustReload() && !isLoading()) {
      log.betweenEntries(
          applied -> {
            if (mustReload()) {
              withinHeap(() -> reload(applied));
            }
          });
    }
  }

  private boolean mustReload() {
    return status().isDirty() && !hasStarted() && !lacksMemory() && !failed.get();
  }

  private void applyLocked(ReplicationEntry entry, CommittedEntry committed) throws IOException {
    if (!data.apply(entry)) {
      return;
    }
    Leadership own = leadership();
    if (entry.kind() == Kind.SNAPSHOT) {
      save(data.capture(), committed);
    } else if (own != null && own.id() == entry.leadership() && own.committed(entry)) {
      beginServing(own);
    }
  }

  /** Sets the receiver of the entries of consistency checks, before the log starts. */
  void reportChecksTo(MemberDigests receiver) {
    digests = receiver;
  }

  /**
   * Replaces the keys of this follower by an RDB file, and its snapshot by the result, while it
   * applies an entry. An alarm must keep its clients away.
   *
   * @return completes with whether the snapshot was replaced
   */
  CompletableFuture<Boolean> replaceKeys(SeekableByteChannel rdb, CommittedEntry entry)
      throws IOException {
    AtomicReference<ReplicatedData.@Nullable Image> captured = new AtomicReference<>();
    withinHeap(
        () -> {
          data.replaceKeys(rdb);
          shards.exclusively(() -> captured.set(data.capture()));
        });
    ReplicatedData.Image image = captured.get();
    save(image, entry);
    return image == null ? CompletableFuture.completedFuture(false) : image.stored();
  }

  private static void save(ReplicatedData.@Nullable Image image, CommittedEntry entry) {
    if (image != null) {
      image.saveAt(entry);
    }
  }

  @Override
  public void restore(SeekableByteChannel snapshot) throws IOException {
    withinHeap(
        () -> {
          shards.exclusively(this::stepDown);
          load(() -> data.snapshot(snapshot));
          clear(Alarm.INSUFFICIENT_MEMORY);
          data.changeAndServe(() -> {});
        });
    applied();
  }

  @Override
  public boolean deferRestore() {
    deferredRestore = new CompletableFuture<>();
    set(Flag.DIRTY, true);
    return true;
  }

  /** Whether this member has restarted, and has yet to load its snapshot. */
  public boolean isRestoreDeferred() {
    return !deferredRestore.isDone();
  }

  /**
   * Blocks while {@link #isRestoreDeferred}.
   *
   * @throws IOException if this member has failed meanwhile
   */
  public void awaitDeferredRestore() throws IOException {
    try {
      deferredRestore.join();
    } catch (CompletionException e) {
      throw new IOException(Futures.causeOf(e).getMessage(), e);
    }
  }

  private void load(Shards.Work<IOException> source) throws IOException {
    set(Flag.DIRTY, true);
    data.reload(
        () -> {
          source.run();
          set(Flag.DIRTY, false);
        });
    listener.changed();
  }

  @Override
  public boolean mayLead() {
    return members.size() == 1 || listener.mayLead();
  }

  @Override
  public void leads(long nextTerm) {
    if (lacksMemory() && members.size() == 1) { // nobody can delete keys for it
      failed(
          "its data needs more than the "
              + (memory.heapLimit() >> 20)
              + " MiB of heap that it may take. Raise "
              + memory.setting());
    }
    changeRole(new Elected(nextTerm, /* isPostponed= */ lacksMemory()));
  }

  @Override
  public void follows(NodeAddress next, long nextTerm) {
    LOG.info("Replicating {} in term {}", next.endpoint(), nextTerm);
    changeRole(new Following(next));
  }

  @Override
  public void leaderLost() {
    changeRole(GroupRole.LEADERLESS);
  }

  @Override
  public void membersChanged(List<NodeAddress> next) {
    members = List.copyOf(next);
    listener.changed();
  }

  @Override
  public void failed(String reason) {
    if (failed.compareAndSet(false, true)) {
      LOG.error("Fatal error, this node exits: {}", reason);
      missed();
      deferredRestore.completeExceptionally(new IOException(reason));
      listener.failed();
    }
  }

  // ---- roles

  /** All shards are locked. */
  private void become(GroupRole next) {
    status.changeMember(last -> last.with(next));
  }

  /** Whether the first entry of the current leadership is committed. */
  private boolean hasStarted() {
    GroupRole current = status().role();
    return current instanceof Leading && !(current instanceof Starting);
  }

  /** Fails the waiting replies without a lock. That also aborts a script, which holds them all. */
  private void endLeadership() {
    Leadership own = leadership();
    if (own != null) {
      own.end();
    }
  }

  /** Gives up the leadership at once, whatever the engine does. Uncommitted changes are lost. */
  public void resign() {
    log.resign();
    Leadership own = leadership();
    if (own != null) {
      own.fail();
    }
  }

  /** Whether its leadership has ended, and a command keeps the role from changing. */
  public boolean isDeposed() {
    Leadership own = serving();
    return own != null && own.hasEnded();
  }

  private void changeRole(GroupRole next) {
    endLeadership();
    shards.exclusively(
        () -> {
          stepDown();
          if (next instanceof Following following && following.leader() != null) {
            listener.beforeFollowing();
          }
          become(next);
          beginLeadership();
        });
    listener.changed();
  }

  private void beginLeadership() {
    if (status().role() instanceof Elected elected && !failed.get() && !lacksMemory()) {
      Leadership next =
          new Leadership(
              log,
              loop,
              elected.term(),
              memory.share(MemoryShare.CHANGE_LOG),
              commitTimes,
              loop.coalescing(() -> loop.exclusively(this::dropEndedLeadership)));
      become(new Starting(next));
      next.propose(Kind.START, NOTHING);
    }
  }

  private void dropEndedLeadership() {
    Leadership own = leadership();
    if (own != null && own.hasEnded()) {
      stepDown();
      listener.changed();
    }
  }

  private void beginServing(Leadership own) throws IOException {
    if (!listener.mayServe()) {
      stepDown();
      become(new Elected(own.term(), /* isPostponed= */ true));
      return;
    }
    become(new Preparing(own));
    data.forceSelect();
    listener.beforeServing();
    status.changeMember(last -> last.with(new Serving(own, self)).with(Flag.WAS_CURRENT, true));
    role.becomeMaster();
    LOG.info("Serving as the master in term {}", own.term());
    listener.changed();
  }

  private void stepDown() {
    Leadership own = leadership();
    if (own == null) {
      return;
    }
    if (own.end()) {
      set(Flag.DIRTY, true);
    }
    if (hasStarted()) {
      listener.stoppedLeading(own.isSealed());
    }
    become(new Elected(own.term(), /* isPostponed= */ false));
    role.becomeReplica();
    discardSnapshot();
  }

  /** Releases a snapshot whose entry is not committed. It would block all saves, and a shutdown. */
  private void discardSnapshot() {
    ReplicatedData.Image unsaved = nextSnapshot.getAndSet(null);
    if (unsaved != null) {
      unsaved.close();
    }
  }

  /** Makes another member the leader. Commands wait meanwhile, and no reply is lost. */
  public CompletableFuture<Void> handOver(NodeAddress successor) {
    Leadership own = requireServing();
    return stopServingAfterDrain(own)
        .thenCompose(
            stopped -> {
              LOG.info("Handing over to {}", successor.endpoint());
              return requireCommit(own.seal())
                  .thenCompose(committed -> passLeadership(successor))
                  .whenComplete(
                      (done, failure) ->
                          own.fail()); // a new leadership begins if this node still leads
            });
  }

  private CompletableFuture<Void> stopServingAfterDrain(Leadership own) {
    return loop.exclusively(drain::begin)
        .thenCompose(begun -> drain.drained())
        .thenCompose(
            drained ->
                loop.exclusively(
                    () -> {
                      if (serving() != own) {
                        throw NOT_LEADER;
                      }
                      become(new HandingOver(own));
                      role.becomeReplica();
                    }))
        .whenComplete(
            (done, failure) -> {
              drain.end();
              listener.changed();
            });
  }

  /** Commits effects that no reply waits for, such as those of expiry. */
  public void flush() {
    Leadership own = leadership();
    if (own != null) {
      own.flush();
    }
  }

  /** Does the periodic work of an elected member. Runs do not overlap. */
  public CompletableFuture<Void> maintain() {
    return maintenance.run(() -> resumeLeadership().thenCompose(done -> maintainAsLeader()));
  }

  /** Begins a new leadership if the log has elected this node, and it has none. */
  private CompletableFuture<Void> resumeLeadership() {
    if (!(status().role() instanceof Elected elected) || failed.get()) {
      return Futures.done();
    }
    if (mustReload()) {
      return listener
          .successorDuringReload()
          .map(this::passLeadership)
          .orElseGet(() -> loop.exclusively(this::beginLeadership));
    }
    return (elected.isPostponed()
            ? listener.prepareToServe()
            : CompletableFuture.completedFuture(true))
        .thenCompose(isReady -> isReady ? loop.exclusively(this::beginLeadership) : Futures.done());
  }

  private CompletableFuture<Void> maintainAsLeader() {
    if (transfer != null) {
      transfer.maintain();
    }
    return serving() == null
        ? Futures.done()
        : listener
            .maintain()
            .thenCompose(done -> isSnapshotDue() ? commit(this::beginSnapshot) : Futures.done());
  }

  /** Whether it has an alarm, or leads and is due to take a snapshot. */
  public boolean needsAttention() {
    return !alarms().active().isEmpty() || (serving() != null && data.needsSnapshot(false));
  }

  private boolean isSnapshotDue() {
    return data.needsSnapshot(log.isNeededForCatchUp())
        || compactsEarly
        || (transfer != null && transfer.isDue());
  }

  private void beginSnapshot() {
    ReplicatedData.Image image = data.capture();
    if (image != null) {
      compactsEarly = false;
      nextSnapshot.set(image);
      data.forceSelect();
      Leadership own = requireServing();
      own.propose(Kind.SNAPSHOT, transfer == null ? NOTHING : transfer.offer(image));
      if (own.hasEnded()) { // close() takes no lock
        discardSnapshot();
      }
    }
  }

  /** Fails the waiting replies. It takes no lock, since a command may be stuck. */
  public void close() {
    deferredRestore.complete(null);
    endLeadership();
    discardSnapshot();
    if (transfer != null) {
      transfer.close();
    }
  }
}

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
import io.miniredis.server.cluster.spi.GroupLog;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.cluster.spi.SpillBuffer;
import io.miniredis.server.cluster.spi.StateMachine;
import io.miniredis.server.engine.changelog.ChangeLog;
import io.miniredis.server.engine.client.CommitBarrier;
import io.miniredis.server.engine.client.PausedCommands;
import io.miniredis.server.engine.keyspace.LoadingState;
import io.miniredis.server.engine.keyspace.ServerRole;
import io.miniredis.server.engine.keyspace.Shards;
import io.miniredis.server.engine.memory.MemoryBudget;
import io.miniredis.server.engine.memory.MemoryPurpose;
import io.miniredis.server.engine.space.DiskSpace;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.StableErrors;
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
 * A node's part in its group: it either leads, in a {@link Leadership}, or replays committed
 * entries.
 *
 * <p>A leader executes commands before they are committed, so its memory is ahead of the log. If it
 * is deposed with changes in flight, it is <em>dirty</em>: it serves no data, and rebuilds its
 * memory from the log before it applies another entry. A restarted member loads its snapshot in the
 * same way. A new leader serves once its own first entry is committed.
 *
 * <p>The {@link GroupRole} changes only under the locks of all shards, so never in the middle of a
 * command. The log's thread applies entries and reports elections. Methods that return a future
 * must be called on the control loop.
 *
 * <p>A load takes long, so it runs without those locks, as on an ordinary replica: an event loop
 * that waited for them would fail the liveness probe. The monitor of {@link ReplicatedData} keeps
 * the import of a new group's initial data files from running concurrently with the log's thread.
 */
public final class GroupMember implements StateMachine, ChangeLog.Follower {
  private static final Logger LOG = LoggerFactory.getLogger(GroupMember.class);
  private static final CommandError NOT_LEADER = CommandError.of("ERR This node is not the master");
  private static final CommandError DEPOSED =
      CommandError.of("CLUSTERDOWN The master has changed; " + StableErrors.OUTCOME_UNKNOWN);
  private static final CommandError TIMEOUT =
      CommandError.of("ERR Timeout waiting for other nodes; " + StableErrors.OUTCOME_UNKNOWN);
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

  /** Tells the Raft log that this member may have become eligible or ineligible to lead. */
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

  /**
   * Sets an alarm's reason, or clears the alarm if that is null. Returns whether it was active
   * before.
   */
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

  /**
   * Sets or clears a flag in this member's status, and returns whether it has changed. It does not
   * block.
   */
  boolean set(Flag flag, boolean isOn) {
    return status().is(flag) != isOn
        && status.changeMember(last -> last.with(flag, isOn)).is(flag) != isOn;
  }

  /**
   * Returns the heap bytes used by log entries that wait to be sent or applied, including the parts
   * received so far of a change that spans several entries.
   */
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

  /** Returns the current leadership if this node is serving commands as the leader, else null. */
  public @Nullable Leadership serving() {
    return status().serving();
  }

  /**
   * Returns the current leadership if this node is serving as the leader, or is committing its last
   * commands during a handover; else null.
   */
  @Nullable Leadership committing() {
    GroupStatus now = status();
    return now.role() instanceof HandingOver handover ? handover.leadership() : now.serving();
  }

  /**
   * Returns the leader, or null if none is known. It is this node only once this node is serving.
   */
  public @Nullable NodeAddress leader() {
    return status().leader();
  }

  /**
   * Returns the member that Raft has elected, or null. It may be ahead of the {@link #status},
   * which follows the events of the log.
   */
  public @Nullable NodeAddress electedByLog() {
    return log.electedLeader();
  }

  /** Returns the current Raft term. */
  public long term() {
    return log.term();
  }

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

  /** The replication offset, not counting an entry that is still being applied. */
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

  /** Returns how many bytes of changes the log may grow by before the next snapshot is due. */
  public long snapshotThreshold() {
    return data.snapshotThreshold();
  }

  /** Returns the sizes and offsets of this member's most recent Raft snapshots. */
  public SnapshotHistory snapshots() {
    return data.history();
  }

  /**
   * Requests or cancels a snapshot before the log has reached {@link #snapshotThreshold}, to free
   * disk space.
   */
  public void compactEarly(boolean isDue) {
    compactsEarly = isDue;
  }

  public DiskSpace diskSpace() {
    return log.diskSpace();
  }

  /** Waits a limited time until a leader is known, and completes with whether one is. */
  public CompletableFuture<Boolean> whenElected() {
    return loop.when(() -> leader() != null, ELECTION_MILLIS);
  }

  /**
   * Waits a limited time until this node serves as the leader, and completes with whether it does.
   */
  CompletableFuture<Boolean> whenServing() {
    return loop.when(() -> serving() != null, ELECTION_MILLIS);
  }

  /** Whether this member is rebuilding its memory from a snapshot or from the log. */
  public boolean isLoading() {
    return data.isLoading();
  }

  /**
   * Whether this member is loading its RDB or AOF files as the initial data of a new group. No log
   * entries are applied meanwhile.
   */
  public boolean isImporting() {
    return data.isImporting();
  }

  /**
   * Whether this member is rebuilding its data from a snapshot or the log, or is receiving the
   * leader's snapshot. It may be unable to store log entries meanwhile.
   */
  public boolean isRestoring() {
    return isLoading() || log.isInstallingSnapshot();
  }

  /**
   * Runs {@code leap}, which makes the monotonic clock of the job queues jump forward, and treats
   * the jump as downtime: a leader resets its timers, and workers get time to extend their job
   * leases. Must run on the control loop.
   */
  void restartTimersAfter(Runnable leap) {
    var unused =
        loop.exclusively(() -> {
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
      current.append(bytes, offset, length, data.poolOfRetained());
      memory.disk().log(length);
    }
  }

  @Override
  public boolean retains(int length) {
    return length > Leadership.MAX_PAYLOAD;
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

  /** Replaces the followers' data with an RDB file. All shards must be locked. */
  public void replicateDataset(byte[] rdb) {
    requireServing()
        .proposeDataset(
            rdb.length,
            (from, to) -> ByteBuffer.wrap(rdb, (int) from, (int) (to - from)),
            () -> {});
  }

  /**
   * Runs work as the leader with all shards locked, and completes when its changes are committed.
   */
  public CompletableFuture<Void> commit(Runnable work) {
    return commit(requireServing(), work);
  }

  /**
   * Runs work as the leader with all shards locked, and completes when its changes are committed.
   * It fails unless {@code expected} is still the current leadership.
   */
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

  /**
   * Waits for a result from the log, with a timeout. If followers answer but store nothing, the
   * leader is never deposed and would wait forever.
   */
  private <T> CompletableFuture<T> fromLog(CompletableFuture<T> request) {
    CompletableFuture<T> result = loop.adopt(request);
    return loop.when(result::isDone, LOG_TIMEOUT_MILLIS)
        .thenCompose(isDone -> isDone ? result : CompletableFuture.failedFuture(TIMEOUT));
  }

  private CompletableFuture<Void> requireCommit(CompletableFuture<Boolean> barrier) {
    return fromLog(barrier)
        .thenAccept(isCommitted -> {
          if (!isCommitted) {
            throw DEPOSED;
          }
        });
  }

  /**
   * Proposes a new version of the group's metadata ({@link ReplicatedState}), which the caller
   * applies on this node immediately. Call it within {@link #commit} or {@link
   * GroupListener#beforeServing}.
   *
   * @return the barrier that reports the commit
   */
  public CommitBarrier proposeState(byte[] state) {
    Leadership own = requireNonNull(leadership());
    own.propose(Kind.STATE, state);
    return own;
  }

  /**
   * Replaces the keys of all members with those in this member's RDB or AOF files, to seed a new
   * group. Call it within {@link GroupListener#beforeServing}.
   *
   * @param check may refuse the loaded keys with a {@link CommandError}, before any is replicated
   */
  public void importData(InitialData files, Runnable check) throws IOException {
    data.importKeys(files, check);
    SpillBuffer rdb = data.takeImported();
    requireNonNull(leadership()).proposeDataset(rdb.size(), rdb::read, rdb);
  }

  /**
   * Loads a new group's initial RDB or AOF files into memory ahead of {@link #importData}, which
   * replicates them. Call it from {@link GroupListener#prepareToServe}; it blocks. Garbage
   * collection pauses during a large load may cost the leadership, so the loaded keys are kept in
   * case this node is elected again.
   */
  public void prepareImport(InitialData files, Runnable check) throws IOException {
    synchronized (data) {
      GroupStatus now = status();
      if (!(now.role() instanceof Following) && !now.is(Flag.DIRTY)) {
        whileLoading(() -> data.importKeys(files, check));
      }
    }
  }

  /**
   * Transfers the leadership to another member instead of serving. Call it from {@link
   * GroupListener#prepareToServe}.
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

  /**
   * Completes when all changes of this leader are committed; on a follower, it does not wait for
   * anything.
   */
  public CompletableFuture<Void> sync() {
    return maintain()
        .thenCompose(done -> {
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

  /**
   * Sets the component that sends snapshots to members that have run out of memory. Call it before
   * the log starts.
   */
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
   * Runs a change of the data. If the result does not fit in the heap, this member drops its keys
   * and stops applying entries. It still stores them and votes, so the others can commit.
   */
  private void withinHeap(Shards.Work<IOException> change) throws IOException {
    synchronized (data) {
      try {
        change.run();
      } catch (InsufficientMemoryException | LoadLimit.Exceeded | OutOfMemoryError e) {
        shards.exclusively(this::dropDataForLackOfMemory);
      }
      // A snapshot load that was postponed at startup happens during the first change of the data,
      // so it is over by now.
      deferredRestore.complete(null);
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

  /**
   * Handles the commit of an entry that this leader proposed, and whose changes are already in its
   * memory. Returns false for any other entry.
   */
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
      // Load a new group's initial RDB file without holding the shard locks, because no member
      // serves reads yet.
      data.apply(entry);
    } else {
      // Apply under the shard locks, so that nobody sees a partly applied entry if memory runs out.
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

  /**
   * Starts to rebuild the data from the Raft log if memory may hold uncommitted changes, as on a
   * deposed leader. It does not wait for the next entry, which would need a leader.
   */
  public void reloadIfDirty() {
    if (mustReload() && !isLoading()) {
      log.betweenEntries(applied -> {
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

  /** Sets the handler for the log entries of consistency checks. Call it before the log starts. */
  void reportChecksTo(MemberDigests receiver) {
    digests = receiver;
  }

  /**
   * While an entry is being applied, replaces this follower's keys with an RDB file, and saves the
   * result as its snapshot. An alarm must keep clients from reading meanwhile.
   *
   * @return completes with whether the snapshot was replaced
   */
  CompletableFuture<Boolean> replaceKeys(SeekableByteChannel rdb, CommittedEntry entry)
      throws IOException {
    AtomicReference<ReplicatedData.@Nullable Image> captured = new AtomicReference<>();
    withinHeap(() -> {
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
    withinHeap(() -> {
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
   * Blocks until this restarted member has loaded its own Raft snapshot.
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
    Shards.Work<IOException> rebuild =
        () -> {
          source.run();
          set(Flag.DIRTY, false);
        };
    whileLoading(() -> data.reload(rebuild));
    listener.changed();
  }

  private void whileLoading(Shards.Work<IOException> load) throws IOException {
    set(Flag.LOADING, true);
    try {
      load.run();
    } finally {
      set(Flag.LOADING, false);
    }
  }

  @Override
  public boolean mayLead() {
    return members.size() == 1 || listener.mayLead();
  }

  @Override
  public void leads(long nextTerm) {
    if (lacksMemory() && members.size() == 1) {
      // Exit, because a sole member has no other leader that could delete keys to make the data
      // fit.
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

  /** Changes the role. All shards must be locked. */
  private void become(GroupRole next) {
    status.changeMember(last -> last.with(next));
  }

  /** Whether this node leads, and the log entry that opens its current leadership is committed. */
  private boolean hasStarted() {
    GroupRole current = status().role();
    return current instanceof Leading && !(current instanceof Starting);
  }

  /**
   * Ends the leadership and fails the waiting replies, without taking a shard lock. That also
   * aborts a running script, which holds all those locks.
   */
  private void endLeadership() {
    Leadership own = leadership();
    if (own != null) {
      own.end();
    }
  }

  /**
   * Gives up the leadership immediately, even if the engine is stuck. Uncommitted changes are lost.
   */
  public void resign() {
    log.resign();
    Leadership own = leadership();
    if (own != null) {
      own.fail();
    }
  }

  /**
   * Whether the leadership has ended, but the role has not changed yet because a running command
   * holds a shard lock.
   */
  public boolean isDeposed() {
    Leadership own = serving();
    return own != null && own.hasEnded();
  }

  private void changeRole(GroupRole next) {
    endLeadership();
    shards.exclusively(() -> {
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
              memory.share(MemoryPurpose.CHANGE_LOG),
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

  /**
   * Discards a snapshot that was started, but whose marker entry in the Raft log was not committed.
   * It would otherwise block all saves, and the shutdown.
   */
  private void discardSnapshot() {
    ReplicatedData.Image unsaved = nextSnapshot.getAndSet(null);
    if (unsaved != null) {
      unsaved.close();
    }
  }

  /** Hands the leadership over to another member. Commands wait meanwhile, and no reply is lost. */
  public CompletableFuture<Void> handOver(NodeAddress successor) {
    if (self.equals(status().pendingLeader()) && serving() == null) {
      throw CommandError.of(LoadingState.REPLY);
    }
    Leadership own = requireServing();
    return stopServingAfterDrain(own)
        .thenCompose(stopped -> {
          LOG.info("Handing over to {}", successor.endpoint());
          return requireCommit(own.seal())
              .thenCompose(committed -> passLeadership(successor))
              .whenComplete((done, failure) ->
                  // End this leadership either way. If Raft still has this node as the
                  // leader, a new leadership starts.
                  own.fail());
        });
  }

  private CompletableFuture<Void> stopServingAfterDrain(Leadership own) {
    return loop.exclusively(drain::begin)
        .thenCompose(begun -> drain.drained())
        .thenCompose(drained ->
            loop.exclusively(() -> {
              if (serving() != own) {
                throw NOT_LEADER;
              }
              become(new HandingOver(own));
              role.becomeReplica();
            }))
        .whenComplete((done, failure) -> {
          drain.end();
          listener.changed();
        });
  }

  /** Commits changes for which no reply is waiting, such as expired keys. */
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

  /** Starts a new leadership if Raft has elected this node and it has no active one. */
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

  /** Whether this member has an alarm, or is the leader and is due to take a snapshot. */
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
      // close() takes no lock, so it may have ended the leadership during this method. Nothing else
      // would then discard the snapshot that was just started.
      if (own.hasEnded()) {
        discardSnapshot();
      }
    }
  }

  /**
   * Shuts this member down, and fails the client replies that wait for a commit. It takes no lock,
   * since a stuck command may hold one.
   */
  public void close() {
    deferredRestore.complete(null);
    endLeadership();
    discardSnapshot();
    if (transfer != null) {
      transfer.close();
    }
  }
}

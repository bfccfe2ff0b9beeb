package io.miniredis.server.cluster;

import io.miniredis.server.cluster.config.ConfigCommands;
import io.miniredis.server.cluster.config.ConfigDrift;
import io.miniredis.server.cluster.control.ControlLoop;
import io.miniredis.server.cluster.control.Futures;
import io.miniredis.server.cluster.control.NodeTicks;
import io.miniredis.server.cluster.gather.SharedDefinitions;
import io.miniredis.server.cluster.gossip.ClientEndpoints;
import io.miniredis.server.cluster.gossip.Heartbeats;
import io.miniredis.server.cluster.group.Alarms;
import io.miniredis.server.cluster.group.GroupMember;
import io.miniredis.server.cluster.group.LeaderWatch;
import io.miniredis.server.cluster.group.ReplicaAcknowledgements;
import io.miniredis.server.cluster.health.GroupHealth;
import io.miniredis.server.cluster.health.Reachability;
import io.miniredis.server.cluster.membership.ClusterMembership;
import io.miniredis.server.cluster.membership.MemberList;
import io.miniredis.server.cluster.pubsub.ClusterPubSub;
import io.miniredis.server.cluster.rpc.ClusterRpc;
import io.miniredis.server.cluster.rpc.LongRequests;
import io.miniredis.server.cluster.sentinel.Sentinel;
import io.miniredis.server.cluster.slots.MigrationTask;
import io.miniredis.server.cluster.slots.SlotAssignment;
import io.miniredis.server.cluster.slots.SlotExporter;
import io.miniredis.server.cluster.slots.SlotImporter;
import io.miniredis.server.cluster.slots.SlotKeys;
import io.miniredis.server.cluster.slots.SlotUsage;
import io.miniredis.server.cluster.spi.ClusterProvider;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.cluster.topology.ClusterLayout;
import io.miniredis.server.cluster.topology.ConfigVersion;
import io.miniredis.server.cluster.topology.SlotSet;
import io.miniredis.server.cluster.topology.Topology;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.EventLoopState;
import io.miniredis.server.engine.ServerControl;
import io.miniredis.server.engine.client.PausedCommands;
import io.miniredis.server.engine.client.Session;
import io.miniredis.server.engine.keyspace.ReplicationRole;
import io.miniredis.server.engine.keyspace.WriteRefusal;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.persistence.Persistence;
import io.miniredis.server.pubsub.MessageGate;
import io.miniredis.server.scripting.LazyScripting;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A server as a member of a replication group, which may be a shard of a cluster. It passes client
 * requests, internal events and periodic ticks to the components that handle them, such as
 * replication, heartbeats and slot migration.
 *
 * <p>{@link NodeParts} assembles those components. They run on the {@link ControlLoop}, and none of
 * them knows this class.
 */
public final class ClusterNode {
  private static final long TRIM_MILLIS = 60_000;

  final NodeParts parts;
  final GroupMember member;
  private final ControlLoop loop;
  private final NodeTicks ticks;
  private final StartupRebuild rebuild;
  private final PausedCommands pausedCommands;
  private final WriteRefusal writeRefusal;

  // Each of these triggers schedules an operation on the control loop. Repeated calls are
  // coalesced.
  private final Runnable updateClients;
  private final Runnable saveMetadata;
  private final Runnable maintain;
  private final Runnable raiseFeatureVersion;
  private final Runnable checkBus;
  private final Runnable react;

  /**
   * Turns a server into a cluster node, before it accepts clients. The node stops with the engine.
   *
   * @param onBuilt receives the node after its stored users are loaded, and before its bus and log
   *     start
   */
  public static ClusterNode start(
      Engine engine,
      ClusterLayout layout,
      ClusterProvider provider,
      Consumer<ClusterNode> onBuilt,
      Persistence persistence,
      LazyScripting scripting)
      throws IOException {
    ClusterProvider.Services services =
        provider.open(engine.config(), layout.self(), layout.members(), engine.tasks());
    ClusterNode node = new ClusterNode(engine, layout, services, persistence, scripting);
    engine.atEnd(node.parts::close);
    node.attachTo(engine);
    node.loadStoredState();
    onBuilt.accept(node);
    node.joinGroup();
    return node;
  }

  private ClusterNode(
      Engine engine,
      ClusterLayout layout,
      ClusterProvider.Services services,
      Persistence persistence,
      LazyScripting scripting) {
    pausedCommands = engine.pausedCommands();
    writeRefusal = engine.writeRefusal();
    parts =
        new NodeParts(
            engine,
            layout,
            services,
            persistence,
            scripting,
            new PartEvents(engine.serverControl()));
    member = parts.group.member;
    loop = parts.loop;
    rebuild = new StartupRebuild(engine, member, loop);
    ticks = new NodeTicks(loop, this::tick, this::runMaintenance);
    updateClients = loop.coalescing(() -> loop.exclusively(this::updateClients));
    saveMetadata = loop.coalescing(parts.shared.metadataFile::save);
    maintain = loop.coalescing(member::maintain);
    raiseFeatureVersion = loop.coalescing(parts.peers.features::raiseIfReported);
    checkBus = loop.coalescing(() -> parts.shared.busGuard.checkReplicatedUsers(loop));
    react = loop.coalescing(() -> Futures.done().thenRun(this::react));
  }

  /**
   * Connects this node to the engine, so that it routes commands and replicates writes, settings
   * and pub/sub messages.
   */
  private void attachTo(Engine engine) {
    NodeSettings.follow(engine.config(), self(), parts.log);
    parts.shared.busGuard.start();
    engine.joinCluster(parts.routing.router, parts.requests.coordinator);
    engine.settingReplication().join(parts.shared.commands::set);
    engine.follow(member);
    engine.pubsub().eventGate(parts.group.messages);
  }

  /** Restores what the node knew before a restart: its peers, users and alarms. */
  private void loadStoredState() throws IOException {
    parts.leader.bootstrap.requireNotReplaced();
    parts.shared.metadataFile.load();
    if (parts.log.isOnDisk()) {
      loop.execute(parts.peers.heartbeats::assumeRemoval);
    }
    parts.shared.busGuard.checkStoredUsers();
    parts.requests.consistency.start();
  }

  private void joinGroup() throws IOException {
    parts.bus.start(parts.rpc::receive);
    parts.log.start(member);
    ticks.start();
  }

  /** Registers the event loops with the progress watchdog, which detects a loop that is stuck. */
  public void watch(Engine engine, List<Executor> eventLoops) {
    for (int i = 0; i < eventLoops.size(); i++) {
      EventLoopState state = engine.dispatchers().get(i).state();
      parts.health.progress.watch(eventLoops.get(i), () -> state.stats().totalCalls());
    }
  }

  public Reachability reachability() {
    return parts.health.reachability;
  }

  public ConfigCommands configCommands() {
    return parts.shared.commands;
  }

  /**
   * Whether this node has received the ACL users of its group, and not only those of its own
   * configuration files.
   */
  public boolean hasUsers() {
    return parts.shared.users.areKnown();
  }

  /**
   * Whether the Raft log has recorded the ACL users and shared settings found in this node's
   * configuration files, or the node has stopped waiting for that. The readiness check fails until
   * then.
   */
  public boolean hasReportedFiles() {
    return parts.shared.maintenance.hasReportedFiles();
  }

  /**
   * Why a rolling restart must still wait for this node; null if it may go on. A leader never waits
   * for its search indexes, because it would be cut off from the clients of all its other data.
   */
  public @Nullable String whyNotCurrent() {
    if (!isCaughtUp() || !hasReportedFiles()) {
      return "catching up";
    }
    return leads() || rebuild.hasEnded() ? null : "rebuilding search indexes";
  }

  /** Returns the version of the ACL users that this node enforces. */
  public ConfigVersion usersVersion() {
    return parts.peers.view.status().users();
  }

  public ConfigDrift configDrift() {
    return parts.shared.drift;
  }

  /**
   * Puts into effect the ACL users and group-wide settings that this node has read from a Raft log
   * by replaying it offline, without a leader.
   */
  public void enforceReplayed() {
    parts.shared.enforced.updateOffline();
  }

  /**
   * Returns the gate that holds a published message back until the writes before it are committed.
   *
   * @param nested whether a transaction or script publishes it, which may still write afterwards
   */
  public MessageGate messageGate(boolean nested) {
    return nested || !parts.group.messages.isIdle() ? parts.group.messages : MessageGate.OPEN;
  }

  /** Whether this node serves as the leader. */
  public boolean leads() {
    return member.serving() != null;
  }

  /**
   * Whether this node is the leader, or is a follower without an alarm that had all the leader's
   * writes within the last few seconds.
   */
  public boolean isCaughtUp() {
    return parts.peers.role.isCaughtUp();
  }

  public Alarms alarms() {
    return member.alarms();
  }

  /**
   * Whether the log is on disk, so that acknowledged writes survive a restart of all nodes. It is
   * false for an embedded test group.
   */
  public boolean hasLogOnDisk() {
    return parts.log.isOnDisk();
  }

  /**
   * Returns the group's active feature version: the number that limits which log and message
   * formats its nodes may write, so that different releases can run side by side.
   */
  public int featureVersion() {
    return parts.peers.view.featureVersion();
  }

  public NodeAddress self() {
    return parts.peers.view.self();
  }

  public Topology topology() {
    return parts.peers.view.topology();
  }

  /** Whether this node is the last known leader of its group. */
  public boolean isMaster() {
    return topology().own().leader().equals(self());
  }

  /** Whether this node is serving as the leader, or knows a leader that it follows. */
  public boolean hasLeader() {
    return member.leader() != null;
  }

  /** Returns the elected leader, even if it is still loading its data; null if none is known. */
  public @Nullable NodeAddress electedLeader() {
    return member.status().electedLeader();
  }

  /** Whether {@code cluster_state} is {@code ok}. */
  public boolean isUp() {
    return parts.routing.router.isUp() && !parts.peers.role.followsLoadingLeader();
  }

  /**
   * Whether keys are assigned to hash slots: true with {@code cluster-enabled}, false in a
   * replication group.
   */
  public boolean hasSlots() {
    return parts.routing.router.hasSlots();
  }

  public ReplicationRole role() {
    return parts.peers.role;
  }

  /** Starts counting the replicas that have received all writes so far, for WAIT. */
  public ReplicaAcknowledgements acknowledgements(long wanted) {
    return new ReplicaAcknowledgements(
        member, parts.rpc, loop, parts.peers.heartbeats::connectedReplicas, wanted);
  }

  public Heartbeats heartbeats() {
    return parts.peers.heartbeats;
  }

  public GroupHealth health() {
    return parts.health.summary;
  }

  public ClusterRpc rpc() {
    return parts.rpc;
  }

  public LongRequests longRequests() {
    return parts.requests.longRequests;
  }

  public ControlLoop loop() {
    return loop;
  }

  public ClientEndpoints endpoints() {
    return parts.peers.endpoints;
  }

  public LeaderWatch leaderWatch() {
    return parts.routing.leaderWatch;
  }

  public Sentinel sentinel() {
    return parts.routing.sentinel;
  }

  public SlotKeys keys() {
    return parts.routing.keys;
  }

  public SlotUsage usage() {
    return parts.routing.usage;
  }

  public SlotExporter exporter() {
    return parts.slots.exporter;
  }

  public SlotImporter importer() {
    return parts.slots.importer;
  }

  public SlotAssignment slots() {
    return parts.slots.assignment;
  }

  public MemberList memberList() {
    return parts.members.list;
  }

  public ClusterMembership membership() {
    return parts.members.membership;
  }

  public ClusterPubSub pubsub() {
    return parts.requests.pubsub;
  }

  /**
   * Returns the slots of other shards that have keys on this node, because they are being imported
   * or are about to be deleted.
   */
  public SlotSet hiddenSlots() {
    return parts.peers.view.state().garbage;
  }

  /** Returns the recent slot migrations from and to this node, newest first. */
  public List<MigrationTask> migrations() {
    return parts.routing.migrations.all();
  }

  /** The counters of CLUSTER INFO, by their names. */
  public Map<String, Long> statistics() {
    Map<String, Long> fields = new LinkedHashMap<>();
    fields.put("cluster_stats_messages_sent", parts.rpc.sent());
    fields.put("cluster_stats_messages_received", parts.rpc.received());
    fields.put("total_cluster_links_buffer_limit_exceeded", parts.requests.pubsub.dropped());
    parts.routing.migrations.addStatistics(fields);
    parts.peers.features.addStatistics(fields);
    fields.put("cluster_config_drift", (long) parts.shared.drift.count());
    fields.put("cluster_reloads", member.reloads());
    parts.health.summary.addStatistics(fields);
    fields.put("cluster_memory_limit", parts.peers.view.state().smallestMemoryLimit());
    fields.put("cluster_clock_offset_ms", parts.group.groupClock.skewMillis());
    fields.put("cluster_max_clock_difference_ms", parts.peers.heartbeats.maxClockDifference());
    parts.requests.consistency.addStatistics(fields);
    fields.putAll(parts.log.statistics());
    fields.computeIfPresent(
        "cluster_raft_caught_up", (name, value) -> whyNotCurrent() == null ? value : 0L);
    return fields;
  }

  // ---- operations of the control loop

  /** Makes this replica the master by a handover, during which clients get no errors. */
  public CompletableFuture<Void> failover() {
    return parts.health.failover.takeOver();
  }

  /** Makes this replica the master, even if the current master does not cooperate. */
  public CompletableFuture<Void> forceFailover() {
    return parts.health.failover.force(/* asksFirst= */ true);
  }

  /**
   * Removes a member, for CLUSTER FORGET. The client stays connected for its reply even if this
   * node has to hand over the leadership.
   */
  public CompletableFuture<Void> forget(String name, Session client) {
    return parts.group.formerLeader.spareDuring(
        client, () -> parts.members.membership.forget(name));
  }

  /**
   * Compares the data of all group members, for a consistency check on request. The result fails
   * with a {@link CommandError} unless all have the same data.
   */
  public CompletableFuture<Void> verify() {
    return parts.requests.consistency.verify();
  }

  /**
   * Runs CLUSTER REPAIR: overwrites the data of every member that differs from the leader with the
   * leader's data. {@code source} must be the leader's address or node ID.
   */
  public CompletableFuture<Void> repair(String source) {
    return parts.requests.consistency.repairFrom(source);
  }

  /**
   * Completes when this node is up to date: a leader's changes are committed, or a follower has all
   * the leader's writes.
   */
  public CompletableFuture<Void> sync() {
    return member
        .sync()
        .thenCompose(done ->
            hasLeader()
                ? Futures.withoutResult(parts.group.readIndex.whenCurrent())
                : Futures.done())
        .thenCompose(current -> parts.shared.maintenance.catchUp());
  }

  // ---- operations that block the caller

  /**
   * Waits until a restarted node has loaded its snapshot. Meanwhile it already votes and stores
   * entries.
   */
  public void awaitOwnSnapshot() throws IOException {
    member.awaitDeferredRestore();
  }

  /**
   * Hands the leadership over to the most up-to-date replica before a shutdown, if this node is the
   * leader.
   */
  public void resign() {
    loop.await(() -> parts.health.failover.resign(parts.peers.heartbeats.mostCurrentReplica()));
  }

  /**
   * Exchanges heartbeats with all nodes, and waits until clients can see who leads: this node's
   * Sentinel port reports the current leader, and if this node has lost the leadership, it has
   * closed its client connections, unless an election is still running.
   */
  public void refresh() {
    loop.await(() ->
        parts
            .peers
            .heartbeats
            .refresh()
            .thenCompose(done -> parts.shared.maintenance.catchUp())
            .thenRun(this::reportLeader)
            .thenCompose(done ->
                parts.group.formerLeader.hasClients()
                    ? loop.exclusively(this::updateClients)
                    : Futures.done()));
  }

  /**
   * Waits until the keys of slots that have migrated away are deleted. Returns false after a
   * minute.
   */
  public boolean awaitTrimmed() {
    return loop.await(() -> loop.when(parts.routing.migrations::areSettled, TRIM_MILLIS));
  }

  // ---- events of the parts

  private final class PartEvents implements NodeParts.Events {
    private final ServerControl server;

    PartEvents(ServerControl server) {
      this.server = server;
    }

    @Override
    public boolean mayServe() {
      return parts.leader.eligibility.mayServe();
    }

    @Override
    public CompletableFuture<Boolean> prepareToServe() {
      return parts.leader.eligibility.prepareToServe();
    }

    @Override
    public void beforeServing() throws IOException {
      parts.group.groupClock.catchUpTicks();
      parts.group.formerLeader.electionEnded();
      parts.routing.router.restartBlockedClients();
      parts.leader.editor.recordLeader(parts.shared.editor::bootstrap);
      parts.health.backlogLimits.tick();
    }

    @Override
    public void stoppedLeading(boolean handedOver) {
      parts.peers.memoryLimits.release();
      // Only a replication group closes its client connections. A cluster redirects with MOVED.
      if (!hasSlots()) {
        parts.group.formerLeader.stoppedLeading(handedOver);
      }
    }

    @Override
    public boolean mayLead() {
      return parts.leader.eligibility.mayLead();
    }

    @Override
    public Optional<NodeAddress> successorDuringReload() {
      return parts.health.loadHandover.successor();
    }

    @Override
    public void beforeFollowing() {
      parts.leader.bootstrap.leadershipLost();
      parts.group.formerLeader.electionEnded();
    }

    @Override
    public CompletableFuture<Void> maintain() {
      raiseFeatureVersion.run();
      return parts
          .leader
          .editor
          .commitUpdates()
          .thenCompose(done -> parts.slots.assignment.takeInitialShare())
          .thenCompose(done -> parts.slots.assignment.closeOrphans());
    }

    @Override
    public void applied() {
      parts.group.readIndex.applied();
    }

    @Override
    public void changed() {
      ClusterNode.this.changed();
    }

    @Override
    public CompletableFuture<Void> beforeTakeover(SlotSet taken) {
      return taken.contains(SharedDefinitions.HOME_SLOT)
          ? parts
              .requests
              .definitions
              .catchUp()
              .thenCompose(done -> parts.shared.maintenance.catchUpWithHome())
          : Futures.done();
    }

    @Override
    public void slotsLost() {
      loop.execute(parts.requests.pubsub::unsubscribeMoved);
    }

    @Override
    public void configChanged() {
      parts.shared.enforced.update();
    }

    @Override
    public void readIndexPassed() {
      pausedCommands.release();
      parts.shared.maintenance.readIndexPassed();
    }

    @Override
    public void failed() {
      server.fail();
    }
  }

  /**
   * Schedules this node's reaction to a change of the leader, the slot owners or the ACL users,
   * such as redirecting blocked clients. Any thread may call it.
   */
  private void changed() {
    react.run();
  }

  private void react() {
    ticks.speedUp();
    parts.group.groupClock.tick();
    pausedCommands.release();
    reportLeader();
    parts.group.readIndex.tick();
    updateClients.run();
    saveMetadata.run();
    parts.shared.maintenance.schedule();
    parts.slots.trimmer.schedule();
  }

  private void reportLeader() {
    loop.assertInLoop();
    parts.members.exclusion.update();
    parts.routing.leaderWatch.update();
    parts.routing.sentinel.update();
  }

  private void updateClients() {
    if (parts.routing.router.isLeaderOverdue()) {
      parts.group.formerLeader.electionEnded();
    }
    // Redirect no blocked client while the data is being loaded from the log, because the replay
    // passes through outdated slot assignments.
    if (!member.isLoading()) {
      parts.routing.router.redirectBlockedClients();
    }
  }

  private void tick() {
    member.flush();
    member.reloadIfDirty();
    parts.group.groupClock.tick();
    parts.shared.users.tick();
    parts.routing.router.tick();
    parts.group.readIndex.tick();
    parts.peers.heartbeats.tick();
    parts.health.summary.tick();
    parts.health.diskLimits.tick();
    parts.health.backlogLimits.tick();
    parts.health.alarmHandover.tick();
    parts.health.loadHandover.tick();
    if (isCaughtUp()) {
      rebuild.caughtUp();
    }

    parts.peers.role.tick();
    writeRefusal.goodMembers(parts.peers.role.goodReplicas());
    reportLeader();
    if (!isSettled()) {
      ticks.speedUp();
    }
  }

  /** Whether the node is in a steady state, in which nothing needs the fast tick rate. */
  private boolean isSettled() {
    return isCaughtUp()
        && hasUsers()
        && hasReportedFiles()
        && parts.routing.migrations.areSettled()
        && !member.needsAttention()
        && parts.health.diskLimits.hasAmpleSpace()
        && parts.peers.heartbeats.areRoutine();
  }

  private void runMaintenance() {
    parts.peers.features.tick();
    if (isCaughtUp()) {
      checkBus.run();
    }
    parts.routing.keys.tick();
    parts.requests.longRequests.tick();
    parts.requests.definitions.tick();
    parts.requests.consistency.tick();
    maintain.run();
    parts.shared.maintenance.schedule();
    parts.slots.exporter.tick();
    parts.slots.trimmer.schedule();
  }
}

package io.miniredis.server.cluster;

import io.miniredis.server.cluster.bootstrap.GroupBootstrap;
import io.miniredis.server.cluster.config.BusGuard;
import io.miniredis.server.cluster.config.ClusterUsers;
import io.miniredis.server.cluster.config.ConfigCommands;
import io.miniredis.server.cluster.config.ConfigDrift;
import io.miniredis.server.cluster.config.ConfigEditor;
import io.miniredis.server.cluster.config.ConfigFiles;
import io.miniredis.server.cluster.config.ConfigLines;
import io.miniredis.server.cluster.config.ConfigMaintenance;
import io.miniredis.server.cluster.config.EnforcedConfig;
import io.miniredis.server.cluster.config.FilesReporter;
import io.miniredis.server.cluster.config.MetadataFile;
import io.miniredis.server.cluster.control.ControlLoop;
import io.miniredis.server.cluster.control.Futures;
import io.miniredis.server.cluster.control.NodeTicks;
import io.miniredis.server.cluster.gather.Coordinator;
import io.miniredis.server.cluster.gather.RequestRunner;
import io.miniredis.server.cluster.gather.SharedDefinitions;
import io.miniredis.server.cluster.gather.StrayKeys;
import io.miniredis.server.cluster.gossip.ClientEndpoints;
import io.miniredis.server.cluster.gossip.ClusterView;
import io.miniredis.server.cluster.gossip.CurrentStatus;
import io.miniredis.server.cluster.gossip.GossipState;
import io.miniredis.server.cluster.gossip.GroupStateCopy;
import io.miniredis.server.cluster.gossip.Heartbeats;
import io.miniredis.server.cluster.gossip.NodeStatus;
import io.miniredis.server.cluster.group.Alarm;
import io.miniredis.server.cluster.group.Alarms;
import io.miniredis.server.cluster.group.ConsistencyCheck;
import io.miniredis.server.cluster.group.Failover;
import io.miniredis.server.cluster.group.FormerLeader;
import io.miniredis.server.cluster.group.GroupClock;
import io.miniredis.server.cluster.group.GroupListener;
import io.miniredis.server.cluster.group.GroupMember;
import io.miniredis.server.cluster.group.LeaderWatch;
import io.miniredis.server.cluster.group.ReadIndex;
import io.miniredis.server.cluster.group.ReplicaAcknowledgements;
import io.miniredis.server.cluster.group.ReplicatedData;
import io.miniredis.server.cluster.group.ReplicatedKeyspace;
import io.miniredis.server.cluster.group.SnapshotOffers;
import io.miniredis.server.cluster.group.UncommittedMessages;
import io.miniredis.server.cluster.health.AlarmHandover;
import io.miniredis.server.cluster.health.DiskLimits;
import io.miniredis.server.cluster.health.Eligibility;
import io.miniredis.server.cluster.health.GroupHealth;
import io.miniredis.server.cluster.health.LoadHandover;
import io.miniredis.server.cluster.health.ProgressWatchdog;
import io.miniredis.server.cluster.health.Reachability;
import io.miniredis.server.cluster.membership.ClusterMembership;
import io.miniredis.server.cluster.membership.Exclusion;
import io.miniredis.server.cluster.membership.MemberChanges;
import io.miniredis.server.cluster.membership.MemberList;
import io.miniredis.server.cluster.pubsub.ClusterPubSub;
import io.miniredis.server.cluster.rpc.ClusterRpc;
import io.miniredis.server.cluster.rpc.LongRequests;
import io.miniredis.server.cluster.sentinel.Sentinel;
import io.miniredis.server.cluster.slots.MigrationTask;
import io.miniredis.server.cluster.slots.Migrations;
import io.miniredis.server.cluster.slots.ShardRemoval;
import io.miniredis.server.cluster.slots.SlotAssignment;
import io.miniredis.server.cluster.slots.SlotExporter;
import io.miniredis.server.cluster.slots.SlotImporter;
import io.miniredis.server.cluster.slots.SlotKeys;
import io.miniredis.server.cluster.slots.SlotRouter;
import io.miniredis.server.cluster.slots.SlotTrimmer;
import io.miniredis.server.cluster.slots.SlotUsage;
import io.miniredis.server.cluster.spi.ClusterProvider;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.cluster.state.FeatureNegotiation;
import io.miniredis.server.cluster.state.GroupStateEditor;
import io.miniredis.server.cluster.state.MemoryLimits;
import io.miniredis.server.cluster.topology.ClusterLayout;
import io.miniredis.server.cluster.topology.ConfigVersion;
import io.miniredis.server.cluster.topology.SlotSet;
import io.miniredis.server.cluster.topology.Topology;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.EventLoopState;
import io.miniredis.server.engine.ServerControl;
import io.miniredis.server.engine.client.PausedCommands;
import io.miniredis.server.engine.client.Session;
import io.miniredis.server.engine.clock.Clock;
import io.miniredis.server.engine.clock.Scheduler;
import io.miniredis.server.engine.host.InternalClient;
import io.miniredis.server.engine.keyspace.ReplicationRole;
import io.miniredis.server.engine.keyspace.WriteRefusal;
import io.miniredis.server.engine.memory.MemoryBudget;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.persistence.Persistence;
import io.miniredis.server.pubsub.MessageGate;
import io.miniredis.server.replication.LinkUptime;
import io.miniredis.server.scripting.LazyScripting;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * A server as a member of a group, which may be a shard of a cluster. It builds the parts, connects
 * their events, and offers them to commands. No part knows this class. The parts run on the {@link
 * ControlLoop}.
 */
public final class ClusterNode {

  private static final long TRIM_MILLIS = 60_000;

  private final ClusterProvider.Services services;

  private final PausedCommands pausedCommands;
  private final WriteRefusal writeRefusal;
  private final ControlLoop loop;
  private final NodeTicks ticks;
  private final Scheduler.OwnedLoop messageThread;
  private final MemberRole role;
  final ClusterRpc rpc;

  // the group
  final ReplicatedKeyspace keyspace;
  final GroupMember member;
  private final Failover failover;
  final GroupClock groupClock;
  final ReadIndex readIndex;
  private final UncommittedMessages messages;
  private final FormerLeader formerLeader;
  private final ConsistencyCheck consistency;

  // gossip
  private final ClusterView view;
  final Heartbeats heartbeats;
  private final MemoryLimits memoryLimits;
  private final DiskLimits diskLimits;
  private final AlarmHandover alarmHandover;
  private final LoadHandover loadHandover;
  private final Eligibility eligibility;
  private final ProgressWatchdog progress;
  private final Reachability reachability;
  private final GroupHealth health;
  private final FeatureNegotiation features;
  private final ClientEndpoints endpoints;
  final GroupBootstrap bootstrap;
  final GroupStateEditor editor;
  private final Exclusion exclusion;
  private final MemberList memberList;
  private final ClusterMembership membership;
  private final ClusterPubSub pubsub;
  private final BusGuard busGuard;

  // users and shared settings
  private final EnforcedConfig enforced;
  private final ClusterUsers users;
  private final ConfigEditor configEditor;
  private final ConfigCommands configCommands;
  private final ConfigDrift drift;
  private final ConfigMaintenance configMaintenance;
  private final MetadataFile metadataFile;

  // the ways to the leader of a group without slots
  private final LeaderWatch leaderWatch;
  private final Sentinel sentinel;

  // slots
  private final SlotKeys keys;
  private final SlotUsage usage = new SlotUsage();
  private final Migrations migrations;
  private final SlotRouter router;
  private final SlotTrimmer trimmer;
  private final SlotImporter importer;
  private final SlotExporter exporter;
  private final SlotAssignment slots;

  // commands on all groups
  private final LongRequests longRequests;
  private final SharedDefinitions definitions;
  private final Coordinator coordinator;

  // triggers of operations
  private final Runnable updateClients;
  private final Runnable saveMetadata;
  private final Runnable maintain;
  private final Runnable raiseFeatureVersion;
  private final Runnable checkBus;
  private final Runnable react;

  private ClusterNode(
      Engine engine,
      ClusterLayout layout,
      ClusterProvider.Services services,
      Persistence persistence,
      LazyScripting scripting) {
    this.services = services;
    Clock clock = engine.clock();
    pausedCommands = engine.pausedCommands();
    writeRefusal = engine.writeRefusal();
    NodeAddress self = layout.self();
    Config config = engine.config();
    MemoryBudget memory = engine.memory();
    loop = new ControlLoop(engine.scheduler(), engine.shards(), engine.entropy());
    ticks = new NodeTicks(loop, this::tick, this::runMaintenance);
    messageThread = engine.scheduler().newLoop("mini-redis-cluster-messages");
    rpc = new ClusterRpc(self, services.bus(), loop);

    ConfigLines syntax = new ConfigLines(engine.users());
    ConfigFiles files = new ConfigFiles(syntax, engine.users(), config, services.log().isOnDisk());
    CurrentStatus status =
        new CurrentStatus(
            NodeStatus.initial(
                self, layout.seeds(), layout.beforeBootstrap(config.integer(Settings.DATABASES))));
    GossipState gossip = new GossipState(status, this::changed);
    GroupStateCopy state =
        new GroupStateCopy(
            self,
            status,
            layout.initialData(),
            gossip,
            engine.clientSideCaching(),
            this::slotsLost,
            this::changed,
            this::enforceConfig);
    keyspace = new ReplicatedKeyspace(engine, persistence, scripting);
    member =
        new GroupMember(
            self,
            status,
            services.log(),
            new ReplicatedData(keyspace, state, config),
            loop,
            engine.shards(),
            engine.role(),
            pausedCommands,
            memory,
            new GroupEvents(engine.serverControl()),
            layout.members());

    formerLeader = new FormerLeader(engine.sessionRegistry());
    ReplicaAcknowledgements.respond(member, rpc, loop);
    groupClock = new GroupClock(member, rpc, loop, config, clock, engine.monotonicMillis());
    readIndex = new ReadIndex(self, member, groupClock, rpc, loop, this::readIndexPassed);
    messages = new UncommittedMessages(member, engine.pubsub(), messageThread, memory);

    view = new ClusterView(self, status, state);
    heartbeats =
        new Heartbeats(
            view,
            gossip,
            member,
            readIndex,
            rpc,
            loop,
            layout.seeds(),
            config,
            clock,
            memory,
            groupClock);
    memoryLimits = new MemoryLimits(view, member, heartbeats, memory);
    member.transferSnapshotsBy(
        new SnapshotOffers(self, member, keyspace, rpc, loop, memoryLimits::lackingMemory));
    diskLimits =
        new DiskLimits(
            self, member, services.log(), heartbeats, memory, writeRefusal, pausedCommands, loop);
    alarmHandover = new AlarmHandover(self, member, heartbeats, diskLimits, engine.busy(), loop);
    failover =
        new Failover(
            self,
            member,
            services.log(),
            rpc,
            loop,
            engine.busy(),
            () -> heartbeats.memberReports().size());
    loadHandover = new LoadHandover(member, services.log(), heartbeats, failover, config, loop);
    progress =
        new ProgressWatchdog(
            member,
            services.log(),
            heartbeats,
            readIndex,
            groupClock,
            engine.busy(),
            engine.changeLog(),
            config,
            loop);
    reachability =
        new Reachability(self, member, heartbeats, progress, services.bus(), loop, config);
    health =
        new GroupHealth(
            self,
            member,
            readIndex,
            heartbeats,
            services.log(),
            progress,
            reachability,
            config,
            loop);
    features =
        new FeatureNegotiation(
            view,
            member::members,
            heartbeats,
            rpc,
            config,
            this::pendingFeatureLimit,
            layout.seeds());
    endpoints = new ClientEndpoints(self, heartbeats, config);
    bootstrap =
        new GroupBootstrap(
            layout,
            member,
            services.log(),
            state,
            gossip,
            rpc,
            loop,
            keyspace,
            engine.users(),
            files.lines());
    editor =
        new GroupStateEditor(
            layout,
            member,
            state,
            gossip,
            heartbeats,
            keyspace,
            bootstrap,
            memoryLimits,
            clock,
            loop);
    eligibility =
        new Eligibility(
            view,
            member,
            heartbeats,
            groupClock,
            alarmHandover,
            loadHandover,
            progress,
            failover,
            bootstrap,
            features);
    exclusion = new Exclusion(view, status, member);
    memberList =
        new MemberList(
            view,
            exclusion,
            member,
            heartbeats,
            rpc,
            loop,
            services.bus(),
            this::isCaughtUp,
            progress,
            clock);
    MemberChanges changes =
        new MemberChanges(view, member, memberList, heartbeats, memoryLimits, rpc, loop);
    pubsub =
        new ClusterPubSub(
            view, rpc, loop, messageThread, engine.pubsub(), engine.sessionRegistry());
    busGuard = new BusGuard(services.bus().access(), config, engine.users(), member);

    enforced =
        new EnforcedConfig(
            view,
            status,
            member,
            readIndex,
            heartbeats,
            loop,
            syntax,
            engine.users(),
            engine.access(),
            config,
            this::changed);
    users = new ClusterUsers(view, enforced, busGuard, rpc, loop, status, this::changed);
    configEditor =
        new ConfigEditor(
            view,
            member,
            editor,
            heartbeats,
            rpc,
            syntax,
            files,
            enforced,
            users,
            busGuard,
            config);
    metadataFile = new MetadataFile(gossip, enforced, services.log(), loop);
    drift = new ConfigDrift(self, syntax, files, enforced, users, config, loop);

    longRequests = new LongRequests(self, rpc, loop, memory);
    consistency =
        new ConsistencyCheck(
            self,
            member,
            services.log(),
            keyspace,
            rpc,
            longRequests,
            loop,
            config,
            clock,
            node -> heartbeats.hasAlarm(node, Alarm.DIVERGED),
            () -> view.state().isDisputed,
            isDisputed -> editor.update(next -> next.isDisputed = isDisputed));
    definitions =
        new SharedDefinitions(view, member, longRequests, loop, keyspace, engine.extensions());
    RequestRunner runner =
        new RequestRunner(
            member,
            () -> InternalClient.thatCanWait(engine),
            engine.pubsub().mailbox(0)::execute,
            engine.users());
    StrayKeys strayKeys = new StrayKeys(engine.dataset(), loop);
    coordinator =
        new Coordinator(view, longRequests, loop, runner, definitions, strayKeys, config, memory);

    keys = new SlotKeys(engine.databases(), engine.newKeyReader(), loop);
    migrations = new Migrations(view);
    router =
        new SlotRouter(
            view,
            status,
            endpoints,
            member,
            readIndex,
            keys,
            migrations,
            usage,
            config,
            loop,
            engine::newClusterGate,
            this::changed);
    configCommands =
        new ConfigCommands(
            view,
            member,
            heartbeats,
            rpc,
            loop,
            syntax,
            files,
            enforced,
            users,
            configEditor,
            metadataFile,
            router::requireCurrent,
            engine.users(),
            engine.access(),
            config);
    FilesReporter reporter =
        new FilesReporter(view, files, enforced, configCommands, readIndex, rpc, loop);
    configMaintenance =
        new ConfigMaintenance(
            enforced, users, configEditor, drift, readIndex, loop, files, reporter);
    membership =
        new ClusterMembership(
            view,
            exclusion,
            member,
            changes,
            new ShardRemoval(view, member, editor, heartbeats, rpc, migrations, keys),
            heartbeats,
            features,
            rpc,
            loop,
            services.log(),
            router::requireCurrent);
    role = new MemberRole(view, member, readIndex, heartbeats, new LinkUptime(loop));
    trimmer = new SlotTrimmer(member, editor, migrations, keys, keyspace, loop);
    importer =
        new SlotImporter(
            view,
            member,
            editor,
            heartbeats,
            rpc,
            loop,
            migrations,
            keys,
            trimmer,
            keyspace,
            memory,
            clock,
            this::changed,
            this::beforeTakeover);
    exporter =
        new SlotExporter(
            view,
            member,
            editor,
            heartbeats,
            rpc,
            loop,
            migrations,
            keys,
            router,
            keyspace,
            memory,
            config,
            clock);
    slots =
        new SlotAssignment(
            layout,
            view,
            member,
            editor,
            heartbeats,
            rpc,
            loop,
            migrations,
            importer,
            keyspace,
            keys);

    leaderWatch =
        new LeaderWatch(
            self,
            () -> progress.isFrozen() ? null : member.leader(),
            () -> router.lacksMajority() || progress.isFrozen(),
            router::unknownLeader,
            services.bus()::locate);
    sentinel =
        new Sentinel(leaderWatch, member, heartbeats, failover, rpc, loop, engine.users(), config);

    updateClients = loop.coalescing(() -> loop.exclusively(this::updateClients));
    saveMetadata = loop.coalescing(metadataFile::save);
    maintain = loop.coalescing(member::maintain);
    raiseFeatureVersion = loop.coalescing(features::raiseIfReported);
    checkBus = loop.coalescing(() -> busGuard.checkReplicatedUsers(loop));
    react = loop.coalescing(() -> Futures.done().thenRun(this::react));
  }

  /**
   * Makes a server a node, before it has clients. The node stops with the engine.
   *
   * @param onBuilt gets the node once it has its stored users, and before its bus and its log start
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
        provider.open(engine.config(), layout.self(), layout.members());
    ClusterNode node = new ClusterNode(engine, layout, services, persistence, scripting);
    engine.atEnd(node::close);
    NodeSettings.follow(engine.config(), layout.self(), services.log());
    node.busGuard.start();

    engine.joinCluster(node.router, node.coordinator);
    engine.settingReplication().join(node.configCommands::set);
    engine.follow(node.member);
    engine.pubsub().eventGate(node.messages);
    node.bootstrap.requireNotReplaced();
    node.metadataFile.load();
    if (services.log().isOnDisk()) {
      node.loop.execute(node.heartbeats::assumeRemoval);
    }

    node.busGuard.checkStoredUsers();
    node.consistency.start();
    onBuilt.accept(node);
    services.bus().start(node.rpc::receive);
    services.log().start(node.member);
    node.ticks.start();
    return node;
  }

  /** Puts the event loops of the engine's dispatchers under the rule of progress. */
  public void watch(Engine engine, List<Executor> eventLoops) {
    for (int i = 0; i < eventLoops.size(); i++) {
      EventLoopState state = engine.dispatchers().get(i).state();
      progress.watch(eventLoops.get(i), () -> state.stats().totalCalls());
    }
  }

  public Reachability reachability() {
    return reachability;
  }

  public ConfigCommands configCommands() {
    return configCommands;
  }

  /** Whether this node has the users of its group, and not only those of its own files. */
  public boolean hasUsers() {
    return users.areKnown();
  }

  /** Whether the log has recorded this node's files, which readiness waits for. */
  public boolean hasReportedFiles() {
    return configMaintenance.hasReportedFiles();
  }

  /** The version of the users that this node enforces. */
  public ConfigVersion usersVersion() {
    return view.status().users();
  }

  public ConfigDrift configDrift() {
    return drift;
  }

  /** Takes the users of a log that this node has only replayed. */
  public void enforceReplayed() {
    enforced.updateOffline();
  }

  /**
   * The gate for a message that a client publishes.
   *
   * @param nested whether a transaction or script publishes it, whose writes may be yet to come
   */
  public MessageGate messageGate(boolean nested) {
    return nested || !messages.isIdle() ? messages : MessageGate.OPEN;
  }

  /** Whether this node serves as the leader. */
  public boolean leads() {
    return member.serving() != null;
  }

  /**
   * Whether this node leads, or has no alarm and has had all writes of its leader within the last
   * seconds.
   */
  public boolean isCaughtUp() {
    return role.isCaughtUp();
  }

  /** The alarms of this moment. */
  public Alarms alarms() {
    return member.alarms();
  }

  /** Whether acknowledged writes survive the end of all nodes. Those of a test group do not. */
  public boolean hasLogOnDisk() {
    return services.log().isOnDisk();
  }

  /** The active feature version. */
  public int featureVersion() {
    return view.featureVersion();
  }

  public NodeAddress self() {
    return view.self();
  }

  public Topology topology() {
    return view.topology();
  }

  /** Whether this node is the last known leader of its group. */
  public boolean isMaster() {
    return topology().own().leader().equals(self());
  }

  /** Whether this node serves as the leader, or follows one. */
  public boolean hasLeader() {
    return member.leader() != null;
  }

  /** Whether {@code cluster_state} is {@code ok}. */
  public boolean isUp() {
    return router.isUp();
  }

  /** Whether keys have hash slots, as they have with {@code cluster-enabled}. */
  public boolean hasSlots() {
    return router.hasSlots();
  }

  public ReplicationRole role() {
    return role;
  }

  /** Begins to count the replicas that have all writes so far, for WAIT. */
  public ReplicaAcknowledgements acknowledgements(long wanted) {
    return new ReplicaAcknowledgements(member, rpc, loop, heartbeats::connectedReplicas, wanted);
  }

  public Heartbeats heartbeats() {
    return heartbeats;
  }

  public GroupHealth health() {
    return health;
  }

  public ClusterRpc rpc() {
    return rpc;
  }

  public LongRequests longRequests() {
    return longRequests;
  }

  public ControlLoop loop() {
    return loop;
  }

  public ClientEndpoints endpoints() {
    return endpoints;
  }

  public LeaderWatch leaderWatch() {
    return leaderWatch;
  }

  public Sentinel sentinel() {
    return sentinel;
  }

  public SlotKeys keys() {
    return keys;
  }

  public SlotUsage usage() {
    return usage;
  }

  public SlotExporter exporter() {
    return exporter;
  }

  public SlotImporter importer() {
    return importer;
  }

  public SlotAssignment slots() {
    return slots;
  }

  public MemberList memberList() {
    return memberList;
  }

  public ClusterMembership membership() {
    return membership;
  }

  public ClusterPubSub pubsub() {
    return pubsub;
  }

  /** The slots of other groups with keys here: these are being imported, or about to be deleted. */
  public SlotSet hiddenSlots() {
    return view.state().garbage;
  }

  /** The last moves of slots from and to this node, the newest first. */
  public List<MigrationTask> migrations() {
    return migrations.all();
  }

  /** The counters of CLUSTER INFO, by their names. */
  public Map<String, Long> statistics() {
    Map<String, Long> fields = new LinkedHashMap<>();
    fields.put("cluster_stats_messages_sent", rpc.sent());
    fields.put("cluster_stats_messages_received", rpc.received());
    fields.put("total_cluster_links_buffer_limit_exceeded", pubsub.dropped());
    migrations.addStatistics(fields);
    features.addStatistics(fields);
    fields.put("cluster_config_drift", (long) drift.count());
    fields.put("cluster_reloads", member.reloads());
    health.addStatistics(fields);
    fields.put("cluster_memory_limit", view.state().smallestMemoryLimit());
    fields.put("cluster_clock_offset_ms", groupClock.skewMillis());
    fields.put("cluster_max_clock_difference_ms", heartbeats.maxClockDifference());
    consistency.addStatistics(fields);
    fields.putAll(services.log().statistics());
    fields.computeIfPresent(
        "cluster_raft_caught_up", (name, value) -> isCaughtUp() && hasReportedFiles() ? value : 0L);
    return fields;
  }

  // ---- operations of the control loop

  /** Makes this replica the master, without an error for clients. */
  public CompletableFuture<Void> failover() {
    return failover.takeOver();
  }

  /** Makes this replica the master, also if the present one does not cooperate. */
  public CompletableFuture<Void> forceFailover() {
    return failover.force(/* asksFirst= */ true);
  }

  /** Removes a member for a client, which gets its reply even if this node must hand over. */
  public CompletableFuture<Void> forget(String name, Session client) {
    return formerLeader.spareDuring(client, () -> membership.forget(name));
  }

  /** Compares the data of all members; fails with a {@link CommandError} unless they are equal. */
  public CompletableFuture<Void> verify() {
    return consistency.verify();
  }

  /** Makes the data of all members equal to that of the leader, which the operator has named. */
  public CompletableFuture<Void> repair(String source) {
    return consistency.repairFrom(source);
  }

  /** Completes when the changes of this node are committed if it leads, or when it is current. */
  public CompletableFuture<Void> sync() {
    return member
        .sync()
        .thenCompose(
            done -> hasLeader() ? Futures.withoutResult(readIndex.whenCurrent()) : Futures.done())
        .thenCompose(current -> configMaintenance.catchUp());
  }

  // ---- operations that block the caller

  /** Hands over to the most current replica before a shutdown, if this node leads. */
  public void resign() {
    loop.await(() -> failover.resign(heartbeats.mostCurrentReplica()));
  }

  /**
   * Exchanges heartbeats with all nodes, and waits until clients see the result: the Sentinel port
   * reports it, and a former leader that awaits no election has closed its connections.
   */
  public void refresh() {
    loop.await(
        () ->
            heartbeats
                .refresh()
                .thenCompose(done -> configMaintenance.catchUp())
                .thenRun(this::reportLeader)
                .thenCompose(
                    done ->
                        formerLeader.hasClients()
                            ? loop.exclusively(this::updateClients)
                            : Futures.done()));
  }

  /** Waits until the keys of slots that have moved away are deleted; false after a minute. */
  public boolean awaitTrimmed() {
    return loop.await(() -> loop.when(migrations::areSettled, TRIM_MILLIS));
  }

  // ---- events of the parts

  private final class GroupEvents implements GroupListener {
    private final ServerControl server;

    GroupEvents(ServerControl server) {
      this.server = server;
    }

    @Override
    public boolean mayServe() {
      return eligibility.mayServe();
    }

    @Override
    public CompletableFuture<Boolean> prepareToServe() {
      return eligibility.prepareToServe();
    }

    @Override
    public void beforeServing() throws IOException {
      formerLeader.electionEnded();
      router.restartBlockedClients();
      editor.recordLeader(configEditor::bootstrap);
    }

    @Override
    public void stoppedLeading(boolean handedOver) {
      memoryLimits.release();
      if (!hasSlots()) { // MOVED redirects the clients of a cluster
        formerLeader.stoppedLeading(handedOver);
      }
    }

    @Override
    public boolean mayLead() {
      return eligibility.mayLead();
    }

    @Override
    public Optional<NodeAddress> successorDuringReload() {
      return loadHandover.successor();
    }

    @Override
    public void beforeFollowing() {
      bootstrap.leadershipLost();
      formerLeader.electionEnded();
    }

    @Override
    public CompletableFuture<Void> maintain() {
      raiseFeatureVersion.run();
      return editor
          .commitUpdates()
          .thenCompose(done -> slots.takeInitialShare())
          .thenCompose(done -> slots.closeOrphans());
    }

    @Override
    public void applied() {
      readIndex.applied();
    }

    @Override
    public void changed() {
      ClusterNode.this.changed();
    }

    @Override
    public void failed() {
      server.fail();
    }
  }

  /** Reports a change of roles, slots or users, from any thread. */
  private void changed() {
    react.run();
  }

  private void react() {
    ticks.speedUp();
    groupClock.tick();
    pausedCommands.release();
    reportLeader();
    readIndex.tick();
    updateClients.run();
    saveMetadata.run();
    configMaintenance.schedule();
    trimmer.schedule();
  }

  private void reportLeader() {
    loop.assertInLoop();
    exclusion.update();
    leaderWatch.update();
    sentinel.update();
  }

  private CompletableFuture<Void> beforeTakeover(SlotSet taken) {
    return taken.contains(SharedDefinitions.HOME_SLOT)
        ? definitions.catchUp().thenCompose(done -> configMaintenance.catchUpWithHome())
        : Futures.done();
  }

  private void slotsLost() {
    loop.execute(pubsub::unsubscribeMoved);
  }

  private void updateClients() {
    if (router.lacksMajority()) {
      formerLeader.electionEnded();
    }
    if (!member.isLoading()) { // a load passes through old states of the group
      router.redirectBlockedClients();
    }
  }

  private int pendingFeatureLimit() {
    return configMaintenance.pendingFeatureLimit();
  }

  private void enforceConfig() {
    enforced.update();
  }

  private void readIndexPassed() {
    pausedCommands.release();
    configMaintenance.readIndexPassed();
  }

  private void tick() {
    member.flush();
    member.reloadIfDirty();
    groupClock.tick();
    users.tick();
    router.tick();
    readIndex.tick();
    heartbeats.tick();
    health.tick();
    diskLimits.tick();
    alarmHandover.tick();
    loadHandover.tick();

    role.tick();
    writeRefusal.goodMembers(role.goodReplicas());
    reportLeader();
    if (!isSettled()) {
      ticks.speedUp();
    }
  }

  /** Whether nothing is under way that needs fast ticks. */
  private boolean isSettled() {
    return isCaughtUp()
        && hasUsers()
        && hasReportedFiles()
        && migrations.areSettled()
        && !member.needsAttention()
        && diskLimits.hasAmpleSpace()
        && heartbeats.areRoutine();
  }

  private void runMaintenance() {
    features.tick();
    if (isCaughtUp()) {
      checkBus.run();
    }
    keys.tick();
    longRequests.tick();
    definitions.tick();
    consistency.tick();
    maintain.run();
    configMaintenance.schedule();
    exporter.tick();
    trimmer.schedule();
  }

  private void close() {
    member.close();
    loop.close(); // first, since the log's thread may be waiting for a download
    services.log().close();
    services.bus().close();
    messageThread.close();
  }
}

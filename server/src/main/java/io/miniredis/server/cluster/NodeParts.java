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
import io.miniredis.server.cluster.health.BacklogLimits;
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
import io.miniredis.server.cluster.slots.Migrations;
import io.miniredis.server.cluster.slots.ShardRemoval;
import io.miniredis.server.cluster.slots.SlotAssignment;
import io.miniredis.server.cluster.slots.SlotExporter;
import io.miniredis.server.cluster.slots.SlotImporter;
import io.miniredis.server.cluster.slots.SlotKeys;
import io.miniredis.server.cluster.slots.SlotRouter;
import io.miniredis.server.cluster.slots.SlotTrimmer;
import io.miniredis.server.cluster.slots.SlotUsage;
import io.miniredis.server.cluster.spi.ClusterBus;
import io.miniredis.server.cluster.spi.ClusterProvider;
import io.miniredis.server.cluster.spi.GroupLog;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.cluster.state.FeatureNegotiation;
import io.miniredis.server.cluster.state.GroupStateEditor;
import io.miniredis.server.cluster.state.MemoryLimits;
import io.miniredis.server.cluster.topology.ClusterLayout;
import io.miniredis.server.cluster.topology.SlotSet;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.clock.Clock;
import io.miniredis.server.engine.clock.Scheduler;
import io.miniredis.server.engine.host.InternalClient;
import io.miniredis.server.engine.memory.MemoryBudget;
import io.miniredis.server.persistence.Persistence;
import io.miniredis.server.replication.LinkUptime;
import io.miniredis.server.scripting.LazyScripting;
import java.util.concurrent.CompletableFuture;

/**
 * Creates and wires the components of a {@link ClusterNode}, in layers such as replication, health
 * and routing. Each layer is built from the earlier ones, and reports to the node through {@link
 * Events}. Nothing runs until the node is started.
 */
final class NodeParts {
  /**
   * The events that a node's components report to the {@link ClusterNode}, which passes them on to
   * other components.
   */
  interface Events extends GroupListener {
    /** Called when slots of this shard have moved to another shard. */
    void slotsLost();

    /** Called when the log has changed the users or the shared settings. */
    void configChanged();

    /** Called when reads that waited for the leader's latest writes may proceed. */
    void readIndexPassed();

    /**
     * Prepares this shard to take ownership of slots that it has imported, and completes when it
     * may.
     */
    CompletableFuture<Void> beforeTakeover(SlotSet taken);
  }

  private final Engine engine;
  private final Config config;
  private final Clock clock;
  private final MemoryBudget memory;
  private final ClusterLayout layout;
  private final NodeAddress self;
  private final Events events;
  private final ConfigLines syntax;
  private final ConfigFiles files;

  final GroupLog log;
  final ClusterBus bus;
  final ControlLoop loop;
  final Scheduler.OwnedLoop messageThread;
  final ClusterRpc rpc;

  final Group group;
  final Peers peers;
  final Health health;
  final Routing routing;
  final Leader leader;
  final Members members;
  final SharedConfig shared;
  final Requests requests;
  final Slots slots;

  NodeParts(
      Engine engine,
      ClusterLayout layout,
      ClusterProvider.Services services,
      Persistence persistence,
      LazyScripting scripting,
      Events events) {
    this.engine = engine;
    this.layout = layout;
    this.events = events;
    config = engine.config();
    clock = engine.clock();
    memory = engine.memory();
    self = layout.self();
    log = services.log();
    bus = services.bus();
    loop = new ControlLoop(engine.scheduler(), engine.shards(), engine.entropy());
    messageThread = engine.scheduler().newLoop("mini-redis-cluster-messages");
    rpc = new ClusterRpc(self, bus, loop);
    syntax = new ConfigLines(engine.users());
    files = new ConfigFiles(syntax, engine.users(), config, log.isOnDisk());

    group = new Group(persistence, scripting);
    peers = new Peers();
    health = new Health();
    routing = new Routing();
    leader = new Leader();
    members = new Members();
    shared = new SharedConfig();
    requests = new Requests();
    slots = new Slots();
  }

  private boolean servesReads() {
    return peers.role.servesReads() && health.progress.whyNotReady() == null;
  }

  /** Stops the threads, and closes the log and the bus. */
  void close() {
    group.member.close();
    // Close the control loop before the Raft log, whose thread may be waiting for a snapshot
    // download that runs on that loop.
    loop.close();
    log.close();
    bus.close();
    messageThread.close();
  }

  /** The layer with the replicated log, the data that is built from it, and the group's clock. */
  final class Group {
    final CurrentStatus status;
    final GossipState gossip;
    final GroupStateCopy state;
    final ReplicatedKeyspace keyspace;
    final GroupMember member;
    final FormerLeader formerLeader;
    final GroupClock groupClock;
    final ReadIndex readIndex;
    final UncommittedMessages messages;

    private Group(Persistence persistence, LazyScripting scripting) {
      status =
          new CurrentStatus(
              NodeStatus.initial(
                  self,
                  layout.seeds(),
                  layout.beforeBootstrap(config.integer(Settings.DATABASES))));
      gossip = new GossipState(status, events::changed);
      state =
          new GroupStateCopy(
              self,
              status,
              layout.initialData(),
              gossip,
              engine.clientSideCaching(),
              events::slotsLost,
              events::changed,
              events::configChanged);
      keyspace = new ReplicatedKeyspace(engine, persistence, scripting);
      member =
          new GroupMember(
              self,
              status,
              log,
              new ReplicatedData(keyspace, state, config),
              loop,
              engine.shards(),
              engine.role(),
              engine.pausedCommands(),
              memory,
              events,
              layout.members());
      formerLeader = new FormerLeader(engine.sessionRegistry());
      ReplicaAcknowledgements.respond(member, rpc, loop);
      groupClock = new GroupClock(member, rpc, loop, config, clock, engine.monotonicMillis());
      readIndex = new ReadIndex(self, member, groupClock, rpc, loop, events::readIndexPassed);
      messages = new UncommittedMessages(member, engine.pubsub(), messageThread, memory);
    }
  }

  /** What this node knows about the other nodes, from their heartbeats. */
  final class Peers {
    final ClusterView view;
    final Heartbeats heartbeats;
    final MemoryLimits memoryLimits;
    final FeatureNegotiation features;
    final ClientEndpoints endpoints;
    final MemberRole role;

    private Peers() {
      view = new ClusterView(self, group.status, group.state);
      heartbeats =
          new Heartbeats(
              view,
              group.gossip,
              group.member,
              group.readIndex,
              rpc,
              loop,
              layout.seeds(),
              config,
              clock,
              memory,
              group.groupClock,
              NodeParts.this::servesReads);
      memoryLimits = new MemoryLimits(view, group.member, heartbeats, memory);
      group.member.transferSnapshotsBy(
          new SnapshotOffers(
              self, group.member, group.keyspace, rpc, loop, memoryLimits::lackingMemory));
      features =
          new FeatureNegotiation(
              view,
              group.member::members,
              heartbeats,
              rpc,
              config,
              () -> shared.maintenance.pendingFeatureLimit(),
              layout.seeds());
      endpoints = new ClientEndpoints(self, heartbeats, config);
      role = new MemberRole(view, group.member, group.readIndex, heartbeats, new LinkUptime(loop));
    }
  }

  /** Detects a member that cannot do its work, and moves the leadership away from it. */
  final class Health {
    final DiskLimits diskLimits;
    final BacklogLimits backlogLimits;
    final AlarmHandover alarmHandover;
    final Failover failover;
    final LoadHandover loadHandover;
    final ProgressWatchdog progress;
    final Reachability reachability;
    final GroupHealth summary;

    private Health() {
      diskLimits =
          new DiskLimits(
              self,
              group.member,
              log,
              peers.heartbeats,
              memory,
              engine.writeRefusal(),
              engine.pausedCommands(),
              loop);
      backlogLimits =
          new BacklogLimits(
              peers.view, group.member, log, peers.heartbeats, config, memory.backlog());
      alarmHandover =
          new AlarmHandover(self, group.member, peers.heartbeats, diskLimits, engine.busy(), loop);
      failover =
          new Failover(
              self,
              group.member,
              log,
              rpc,
              loop,
              engine.busy(),
              () -> peers.heartbeats.memberReports().size());
      loadHandover = new LoadHandover(group.member, log, peers.heartbeats, failover, config, loop);
      progress =
          new ProgressWatchdog(
              group.member,
              log,
              peers.heartbeats,
              group.readIndex,
              group.groupClock,
              engine.busy(),
              engine.changeLog(),
              config,
              loop);
      reachability =
          new Reachability(self, group.member, peers.heartbeats, progress, bus, loop, config);
      summary =
          new GroupHealth(
              self,
              group.member,
              group.readIndex,
              peers.heartbeats,
              log,
              progress,
              reachability,
              config,
              loop);
    }
  }

  /** Directs clients to the leader, or to the owner of a slot. */
  final class Routing {
    final SlotKeys keys;
    final Migrations migrations;
    final SlotUsage usage;
    final SlotRouter router;
    final LeaderWatch leaderWatch;
    final Sentinel sentinel;

    private Routing() {
      keys = new SlotKeys(engine.databases(), engine.newKeyReader(), loop);
      migrations = new Migrations(peers.view);
      usage = new SlotUsage();
      router =
          new SlotRouter(
              peers.view,
              group.status,
              peers.endpoints,
              group.member,
              group.messages,
              peers.heartbeats,
              group.readIndex,
              keys,
              migrations,
              usage,
              config,
              loop,
              engine::newClusterGate,
              events::changed);
      leaderWatch =
          new LeaderWatch(
              self,
              () -> health.progress.isFrozen() ? null : group.member.status().electedLeader(),
              () -> router.lacksMajority() || health.progress.isFrozen(),
              router::noLeader,
              bus::locate);
      sentinel =
          new Sentinel(
              leaderWatch,
              group.member,
              peers.heartbeats,
              health.failover,
              rpc,
              loop,
              engine.users(),
              config,
              clock);
    }
  }

  /**
   * The components that decide whether an elected member may serve as the leader, and with which it
   * changes the group's replicated metadata, such as members and slots.
   */
  final class Leader {
    final GroupBootstrap bootstrap;
    final GroupStateEditor editor;
    final Eligibility eligibility;

    private Leader() {
      bootstrap =
          new GroupBootstrap(
              layout,
              group.member,
              log,
              group.state,
              group.gossip,
              rpc,
              loop,
              group.keyspace,
              peers.features::raise,
              engine.users(),
              files.lines());
      editor =
          new GroupStateEditor(
              layout,
              group.member,
              group.state,
              group.gossip,
              peers.heartbeats,
              group.keyspace,
              bootstrap,
              peers.memoryLimits,
              clock,
              loop);
      eligibility =
          new Eligibility(
              peers.view,
              group.member,
              peers.heartbeats,
              group.groupClock,
              health.alarmHandover,
              health.loadHandover,
              health.progress,
              health.failover,
              bootstrap);
    }
  }

  /** Lists, adds and removes members. */
  final class Members {
    final Exclusion exclusion;
    final MemberList list;
    final ClusterMembership membership;

    private Members() {
      exclusion = new Exclusion(peers.view, group.status, group.member);
      list =
          new MemberList(
              peers.view,
              exclusion,
              group.member,
              peers.heartbeats,
              rpc,
              loop,
              bus,
              peers.role::isCaughtUp,
              health.progress,
              clock);
      MemberChanges changes =
          new MemberChanges(
              peers.view, group.member, list, peers.heartbeats, peers.memoryLimits, rpc, loop);
      membership =
          new ClusterMembership(
              peers.view,
              exclusion,
              group.member,
              changes,
              new ShardRemoval(
                  peers.view,
                  group.member,
                  leader.editor,
                  peers.heartbeats,
                  rpc,
                  routing.migrations,
                  routing.keys),
              peers.heartbeats,
              peers.features,
              rpc,
              loop,
              log,
              routing.router::requireCurrent);
    }
  }

  /** The components that keep ACL users and group-wide settings the same on all nodes. */
  final class SharedConfig {
    final BusGuard busGuard;
    final EnforcedConfig enforced;
    final ClusterUsers users;
    final ConfigEditor editor;
    final MetadataFile metadataFile;
    final ConfigDrift drift;
    final ConfigCommands commands;
    final ConfigMaintenance maintenance;

    private SharedConfig() {
      busGuard = new BusGuard(bus.access(), config, engine.users(), group.member);
      enforced =
          new EnforcedConfig(
              peers.view,
              group.status,
              group.member,
              group.readIndex,
              peers.heartbeats,
              loop,
              syntax,
              engine.users(),
              engine.access(),
              config,
              events::changed);
      users =
          new ClusterUsers(
              peers.view, enforced, busGuard, rpc, loop, group.status, events::changed);
      editor =
          new ConfigEditor(
              peers.view,
              group.member,
              leader.editor,
              peers.heartbeats,
              rpc,
              syntax,
              files,
              enforced,
              users,
              busGuard,
              config);
      metadataFile = new MetadataFile(group.gossip, enforced, log, loop);
      drift = new ConfigDrift(self, syntax, files, enforced, users, config, loop);
      commands =
          new ConfigCommands(
              peers.view,
              group.member,
              peers.heartbeats,
              rpc,
              loop,
              syntax,
              files,
              enforced,
              users,
              editor,
              metadataFile,
              routing.router::requireCurrent,
              engine.users(),
              engine.access(),
              config);
      FilesReporter reporter =
          new FilesReporter(peers.view, files, enforced, commands, group.readIndex, rpc, loop);
      maintenance =
          new ConfigMaintenance(
              enforced, users, editor, drift, group.readIndex, loop, files, reporter);
    }
  }

  /**
   * The layer for work that involves several nodes: pub/sub, consistency checks, and commands on
   * all shards.
   */
  final class Requests {
    final ClusterPubSub pubsub;
    final LongRequests longRequests;
    final ConsistencyCheck consistency;
    final SharedDefinitions definitions;
    final Coordinator coordinator;

    private Requests() {
      pubsub =
          new ClusterPubSub(
              peers.view, rpc, loop, messageThread, engine.pubsub(), engine.sessionRegistry());
      longRequests = new LongRequests(self, rpc, loop, memory);
      consistency =
          new ConsistencyCheck(
              self,
              group.member,
              log,
              group.keyspace,
              rpc,
              longRequests,
              loop,
              config,
              clock,
              node -> peers.heartbeats.hasAlarm(node, Alarm.DIVERGED),
              () -> peers.view.state().isDisputed,
              isDisputed -> leader.editor.update(next -> next.isDisputed = isDisputed));
      definitions =
          new SharedDefinitions(
              peers.view, group.member, longRequests, loop, group.keyspace, engine.extensions());
      RequestRunner runner =
          new RequestRunner(
              group.member,
              () -> InternalClient.thatCanWait(engine),
              engine.pubsub().mailbox(0)::execute,
              engine.users());
      StrayKeys strayKeys = new StrayKeys(engine.dataset(), loop);
      coordinator =
          new Coordinator(
              peers.view, longRequests, loop, runner, definitions, strayKeys, config, memory);
    }
  }

  /** Assigns hash slots, and migrates their keys between shards. */
  final class Slots {
    final SlotTrimmer trimmer;
    final SlotImporter importer;
    final SlotExporter exporter;
    final SlotAssignment assignment;

    private Slots() {
      trimmer =
          new SlotTrimmer(
              group.member, leader.editor, routing.migrations, routing.keys, group.keyspace, loop);
      importer =
          new SlotImporter(
              peers.view,
              group.member,
              leader.editor,
              peers.heartbeats,
              rpc,
              loop,
              routing.migrations,
              routing.keys,
              trimmer,
              group.keyspace,
              memory,
              clock,
              events::changed,
              events::beforeTakeover);
      exporter =
          new SlotExporter(
              peers.view,
              group.member,
              leader.editor,
              peers.heartbeats,
              rpc,
              loop,
              routing.migrations,
              routing.keys,
              routing.router,
              group.keyspace,
              memory,
              config,
              clock);
      assignment =
          new SlotAssignment(
              layout,
              peers.view,
              group.member,
              leader.editor,
              peers.heartbeats,
              rpc,
              loop,
              routing.migrations,
              importer,
              group.keyspace,
              routing.keys);
    }
  }
}

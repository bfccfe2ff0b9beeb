package io.miniredis.server.cluster.slots;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.miniredis.server.cluster.config.ClusterUsers;
import io.miniredis.server.cluster.control.ControlLoop;
import io.miniredis.server.cluster.gossip.ClientEndpoints;
import io.miniredis.server.cluster.gossip.ClusterView;
import io.miniredis.server.cluster.group.Alarms;
import io.miniredis.server.cluster.group.GroupMember;
import io.miniredis.server.cluster.group.ReadIndex;
import io.miniredis.server.cluster.membership.Exclusion;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.cluster.topology.GroupInfo;
import io.miniredis.server.cluster.topology.GroupState;
import io.miniredis.server.cluster.topology.SlotSet;
import io.miniredis.server.cluster.topology.Topology;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.ClusterGate;
import io.miniredis.server.engine.client.ClusterRouting;
import io.miniredis.server.engine.client.CommitBarrier;
import io.miniredis.server.engine.keyspace.LoadingState;
import io.miniredis.server.engine.spec.Arguments;
import io.miniredis.server.engine.spec.CommandError;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers the engine's {@link ClusterGate}: serve, wait, MOVED, ASK or CLUSTERDOWN. A group without
 * slots has READONLY and MASTERDOWN instead, which ordinary clients know from Redis's replicas.
 */
public final class SlotRouter implements ClusterRouting {
  private static final Logger LOG = LoggerFactory.getLogger(SlotRouter.class);
  private static final String DOWN = "CLUSTERDOWN The cluster is down";
  private static final String READS_ONLY = DOWN + " and only accepts read commands";
  private static final String UNASSIGNED = "CLUSTERDOWN Hash slot not served";
  private static final long MAX_ELECTION_MILLIS = 5000;
  private static final long MAX_START_MILLIS = 30_000;

  private final ClusterView view;
  private final Exclusion exclusion;
  private final ClientEndpoints endpoints;
  private final GroupMember member;
  private final ReadIndex readIndex;
  private final ClusterUsers users;
  private final SlotKeys keys;
  private final Migrations migrations;
  private final SlotUsage usage;
  private final Config config;
  private final ControlLoop loop;
  private final Supplier<ClusterGate> gates;
  private final Runnable onChange;
  private long leaderSeenNanos;
  private long handoffSeenNanos;
  private boolean warned;
  private GroupState.@Nullable Handoff lastHandoff;
  private SlotSet lastContested = SlotSet.EMPTY;
  private volatile boolean electionOverdue;
  private volatile boolean handoffOverdue;

  /**
   * @param gates makes a gate for one thread
   * @param onChange runs when waiting commands may get another answer
   */
  public SlotRouter(
      ClusterView view,
      Exclusion exclusion,
      ClientEndpoints endpoints,
      GroupMember member,
      ReadIndex readIndex,
      ClusterUsers users,
      SlotKeys keys,
      Migrations migrations,
      SlotUsage usage,
      Config config,
      ControlLoop loop,
      Supplier<ClusterGate> gates,
      Runnable onChange) {
    this.view = view;
    this.exclusion = exclusion;
    this.endpoints = endpoints;
    this.member = member;
    this.readIndex = readIndex;
    this.users = users;
    this.keys = keys;
    this.migrations = migrations;
    this.usage = usage;
    this.config = config;
    this.loop = loop;
    this.gates = gates;
    this.onChange = onChange;
    leaderSeenNanos = loop.nanos();
  }

  @Override
  public int featureVersion() {
    return view.featureVersion();
  }

  @Override
  public String groupId() {
    return view.state().group.id();
  }

  @Override
  public boolean hasSlots() {
    return view.hasSlots();
  }

  @Override
  public @Nullable String refusal(int slot, Access access, boolean asking) {
    if (slot < 0) {
      return refusalWithoutKeys(access);
    }
    if (exclusion.reason() != null) {
      return noLeader();
    }
    Topology topology = view.topology();
    if (!topology.assigned().contains(slot)) {
      return UNASSIGNED;
    }
    if (lacksCoverage(topology) && !isAllowedWhenDown(access)) {
      return access == Access.WRITE && isAllowedWhenDown(Access.READ) ? READS_ONLY : DOWN;
    }
    if (topology.own().slots().contains(slot)) {
      return access == Access.CHANNEL ? null : refusalInOwnGroup(slot, access);
    }
    if (asking && isImporting(slot) && barrier() != null) {
      return null;
    }
    return moved(slot, requireNonNull(topology.owner(slot)).leader());
  }

  private @Nullable String refusalInOwnGroup(int slot, Access access) {
    boolean served = view.state().serves(slot);
    NodeAddress leader = otherLeader();
    String alarm = refusalByAlarm(access);
    if (alarm != null) {
      return leader == null || alarm.equals(WAIT) ? alarm : moved(slot, leader);
    }
    if (barrier() != null) {
      return served ? null : waitForHandoff();
    }
    if (access == Access.STALE_READ
        && served
        && !member.isDirty()
        && (leader != null || isAllowedWhenDown(access) || allowsStaleReads())) {
      return null;
    }
    return leader == null ? waitForLeader() : moved(slot, leader);
  }

  private @Nullable String refusalWithoutKeys(Access access) {
    if (exclusion.reason() != null) {
      return noLeader();
    }
    if (access == Access.CHANNEL) {
      return null;
    }
    String alarm = refusalByAlarm(access);
    if (alarm != null) {
      return alarm;
    }
    if (barrier() != null) {
      // FLUSHALL would miss the keys that are on their way
      return access == Access.WRITE && view.state().handoff != null ? waitForHandoff() : null;
    }
    if (otherLeader() == null
        && !(access == Access.STALE_READ && allowsStaleReads() && !member.isDirty())) {
      return waitForLeader();
    }
    if (access == Access.WRITE || (access == Access.READ && !hasSlots())) {
      return READ_ONLY;
    }
    return member.isDirty() ? LoadingState.REPLY : null;
  }

  /** Writes are redirected as usual, and reads wait for an election: a handover causes no error. */
  private @Nullable String refusalByAlarm(Access access) {
    Alarms alarms = member.alarms();
    if (alarms.allowServing()) {
      return alarms.arePending() && access == Access.STALE_READ && otherLeader() != null
          ? WAIT
          : null;
    }
    if (barrier() != null) {
      return alarms.allowLeading() ? null : alarms.refusal();
    }
    if (access == Access.WRITE) {
      return null;
    }
    return otherLeader() == null && !lacksMajority() ? WAIT : alarms.refusal();
  }

  /** A node that has never been current may lack any data. */
  private boolean allowsStaleReads() {
    return config.isOn(Settings.CLUSTER_STALE_READS) && !readIndex.isStarting();
  }

  @Override
  public boolean needsReadIndex() {
    return barrier() == null
        && !allowsStaleReads()
        && !(hasSlots() && member.leader() == null && isAllowedWhenDown(Access.READ));
  }

  @Override
  public long beginRead() {
    return readIndex.begin();
  }

  @Override
  public @Nullable String refusalOfRead(long round) {
    if (readIndex.hasPassed(round)) {
      return null;
    }
    return readIndex.isOverdue() ? LoadingState.REPLY : WAIT;
  }

  @Override
  public @Nullable String refusalOfDataset() {
    String refusal = refusalWithoutKeys(Access.STALE_READ);
    return WAIT.equals(refusal)
        ? requireNonNullElse(member.alarms().refusal(), noLeader())
        : refusal;
  }

  @Override
  public boolean isBehind() {
    return needsReadIndex() && !readIndex.isCaughtUp();
  }

  @Override
  public @Nullable String awaitRead() {
    long round = beginRead();
    BooleanSupplier isDecided = () -> !WAIT.equals(refusalOfDatasetIn(round));
    if (!isDecided.getAsBoolean()) {
      loop.await(() -> loop.when(isDecided, MAX_ELECTION_MILLIS));
    }
    String refusal = refusalOfDatasetIn(round);
    if (WAIT.equals(refusal)) {
      return member.leader() == null ? noLeader() : LoadingState.REPLY;
    }
    return refusal;
  }

  /** Completes when this node leads or has all writes so far, and fails if that takes too long. */
  public CompletableFuture<Void> requireCurrent() {
    return (lacksMajority() ? CompletableFuture.completedFuture(false) : readIndex.whenCurrent())
        .thenAccept(
            isCurrent -> {
              if (!isCurrent) {
                throw CommandError.of(member.leader() == null ? noLeader() : LoadingState.REPLY);
              }
            });
  }

  private @Nullable String refusalOfDatasetIn(long round) {
    String refusal = refusalWithoutKeys(Access.STALE_READ);
    return refusal == null && needsReadIndex() ? refusalOfRead(round) : refusal;
  }

  @Override
  public @Nullable String refusalOfPrivileged() {
    if ((!readIndex.isStarting() && users.areKnown()) || !mayWaitForUsers()) {
      return null;
    }
    // A node contacts its group only after it has loaded its own snapshot, which may take minutes.
    return member.isLoading() && member.leader() == null ? LoadingState.REPLY : WAIT;
  }

  /** It does not ask whether they are known: they may have arrived since the caller has asked. */
  private boolean mayWaitForUsers() {
    return !readIndex.isOverdue() && !users.areOverdue() && !lacksMajority();
  }

  @Override
  public @Nullable String refusalWithoutUsers() {
    if (users.areKnown()) {
      return null;
    }
    if (mayWaitForUsers()) {
      return WAIT;
    }
    if (users.areOverdue()) {
      return "CLUSTERDOWN This shard does not have the users of its cluster yet";
    }
    return requireNonNullElse(
        member.alarms().refusal(), member.leader() == null ? noLeader() : LoadingState.REPLY);
  }

  @Override
  public boolean drainsWorkers() {
    return !hasSlots() && member.drain().isOn();
  }

  @Override
  public void workerFetched() {
    if (!hasSlots()) { // the connections of a cluster stay open
      member.drain().fetched();
    }
  }

  private @Nullable NodeAddress otherLeader() {
    NodeAddress leader = member.leader();
    return view.self().equals(leader) ? null : leader;
  }

  private String waitForLeader() {
    return lacksMajority() ? noLeader() : WAIT;
  }

  @Override
  public String noLeader() {
    String outside = exclusion.reason();
    if (outside != null) {
      return (hasSlots() ? "CLUSTERDOWN " : "MASTERDOWN ") + outside;
    }
    return hasSlots() ? DOWN : NO_MAJORITY;
  }

  /** As {@link #noLeader}, but a node that is loading has not contacted its group yet. */
  public String unknownLeader() {
    return member.isLoading() ? LoadingState.REPLY : noLeader();
  }

  /** Whether there is no leader, and waiting for one is of no use. */
  public boolean lacksMajority() {
    return member.leader() == null
        && (electionOverdue || exclusion.reason() != null || isIsolated());
  }

  private boolean isIsolated() {
    Topology topology = view.topology();
    long failed = topology.nodes().stream().filter(topology::hasFailed).count();
    return failed > 0 && failed == topology.nodes().size() - 1;
  }

  private String waitForHandoff() {
    return handoffOverdue ? DOWN : WAIT;
  }

  private boolean lacksCoverage(Topology topology) {
    return !topology.isCovered() && config.isOn(Settings.CLUSTER_REQUIRE_FULL_COVERAGE);
  }

  private boolean isAllowedWhenDown(Access access) {
    return access != Access.WRITE
        && config.isOn(
            access == Access.CHANNEL
                ? Settings.CLUSTER_ALLOW_PUBSUBSHARD_WHEN_DOWN
                : Settings.CLUSTER_ALLOW_READS_WHEN_DOWN);
  }

  public boolean isUp() {
    Topology topology = view.topology();
    return member.leader() != null
        && exclusion.reason() == null
        && view.state().isBootstrapped()
        && !topology.assigned().isEmpty()
        && !lacksCoverage(topology);
  }

  private String moved(int slot, NodeAddress to) {
    return "MOVED " + slot + " " + endpoints.endpoint(to);
  }

  @Override
  public @Nullable String askRedirection(int slot) {
    Map<Integer, String> migrating = view.state().migrating;
    String id = migrating.isEmpty() ? null : migrating.get(slot);
    if (id == null) {
      return null;
    }
    GroupInfo target = view.topology().group(id);
    return target == null ? DOWN : "ASK " + slot + " " + endpoints.endpoint(target.leader());
  }

  @Override
  public boolean isImporting(int slot) {
    Map<Integer, String> importing = view.state().importing;
    return !importing.isEmpty() && importing.containsKey(slot);
  }

  @Override
  public @Nullable CommitBarrier barrier() {
    return member.serving();
  }

  @Override
  public void keyWritten(byte[] key, int offset, int length) {
    keys.written(key, offset, length);
    migrations.written(key, offset, length);
  }

  @Override
  public void flushed() {
    keys.flushed();
  }

  @Override
  public boolean countsUsage() {
    return !config.get(Settings.CLUSTER_SLOT_STATS_ENABLED).get(0).equals("no");
  }

  @Override
  public void countUsage(int slot, long nanos, Arguments command, long replyBytes) {
    usage.count(slot, nanos, command, replyBytes);
  }

  /**
   * Ends the wait of commands when an election or a handoff takes too long. For the control loop.
   */
  public void tick() {
    long now = loop.nanos();
    GroupState.Handoff handoff = view.state().handoff;
    leaderSeenNanos = member.leader() == null ? leaderSeenNanos : now;
    handoffSeenNanos = handoff != null && handoff.equals(lastHandoff) ? handoffSeenNanos : now;
    lastHandoff = handoff;
    boolean election =
        TimeUnit.NANOSECONDS.toMillis(now - leaderSeenNanos)
            > Math.min(MAX_ELECTION_MILLIS, config.number(Settings.CLUSTER_NODE_TIMEOUT));
    boolean stuck =
        TimeUnit.NANOSECONDS.toMillis(now - handoffSeenNanos)
            > config.number(Settings.CLUSTER_SLOT_MIGRATION_WRITE_PAUSE_TIMEOUT);
    // the other nodes of a first start may take a while
    boolean warns =
        election
            && exclusion.reason() == null
            && (!readIndex.isStarting()
                || TimeUnit.NANOSECONDS.toMillis(now - leaderSeenNanos) > MAX_START_MILLIS);
    if (warns && !warned) {
      LOG.warn(
          "The {} is down as seen from this node: no majority of {} has elected a master",
          hasSlots() ? "cluster" : "replication group",
          member.members());
    }
    warned = warns;
    if (handoff != null && stuck && !handoffOverdue) {
      LOG.warn(
          "The slots {} are down until the shard {} reports whether it has taken them",
          handoff.slots(),
          handoff.target());
    }
    warnOfContestedSlots();
    if (election != electionOverdue || stuck != handoffOverdue) {
      electionOverdue = election;
      handoffOverdue = stuck;
      onChange.run();
    }
  }

  private void warnOfContestedSlots() {
    Topology topology = view.topology();
    SlotSet contested = barrier() == null ? SlotSet.EMPTY : topology.contested();
    if (!contested.isEmpty() && !contested.equals(lastContested)) {
      LOG.warn(
          "Another shard has been given the slots {} too, and serves them: cluster-nodes differs between the shards",
          contested);
    }
    lastContested = contested;
  }

  /** Redirects the blocked clients whose slots are served elsewhere. All shards are locked. */
  public void redirectBlockedClients() {
    gates.get().redirectBlocked(slot -> null);
  }

  /**
   * Makes blocked clients send their commands again: their replies belong to an earlier leadership.
   */
  public void restartBlockedClients() {
    gates.get().redirectBlocked(slot -> moved(slot, view.self()));
  }
}

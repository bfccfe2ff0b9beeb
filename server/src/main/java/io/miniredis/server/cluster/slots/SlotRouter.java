package io.miniredis.server.cluster.slots;

import static java.util.Objects.requireNonNullElse;

import io.miniredis.server.cluster.control.ControlLoop;
import io.miniredis.server.cluster.gossip.ClientEndpoints;
import io.miniredis.server.cluster.gossip.ClusterView;
import io.miniredis.server.cluster.gossip.CurrentStatus;
import io.miniredis.server.cluster.gossip.Heartbeats;
import io.miniredis.server.cluster.gossip.NodeStatus;
import io.miniredis.server.cluster.gossip.NodeStatus.Wait;
import io.miniredis.server.cluster.group.GroupMember;
import io.miniredis.server.cluster.group.GroupStatus.Flag;
import io.miniredis.server.cluster.group.ReadIndex;
import io.miniredis.server.cluster.group.UncommittedMessages;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.cluster.topology.GroupState;
import io.miniredis.server.cluster.topology.SlotSet;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.ClusterGate;
import io.miniredis.server.engine.client.ClusterRouting;
import io.miniredis.server.engine.client.CommitBarrier;
import io.miniredis.server.engine.keyspace.LoadingState;
import io.miniredis.server.engine.spec.Arguments;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.value.bytes.HashSlot;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides for the engine's {@link ClusterGate} whether a command is served here, waits, is
 * redirected or is refused. For each decision it reads the node's status once, and passes it to the
 * {@link RoutingRules}. It also times out commands that wait too long.
 */
public final class SlotRouter implements ClusterRouting {
  private static final Logger LOG = LoggerFactory.getLogger(SlotRouter.class);
  private static final long MAX_ELECTION_MILLIS = 5000;
  private static final long MAX_START_MILLIS = 30_000;

  private final ClusterView view;
  private final CurrentStatus current;
  private final RoutingRules rules;
  private final GroupMember member;
  private final UncommittedMessages messages;
  private final Heartbeats heartbeats;
  private final ReadIndex readIndex;
  private final SlotKeys keys;
  private final Migrations migrations;
  private final SlotUsage usage;
  private final Config config;
  private final ControlLoop loop;
  private final Supplier<ClusterGate> gates;
  private final Runnable onChange;
  private long leaderSeenNanos;
  // When a leader was last known, even one that did not serve yet. A starting node warns about a
  // missing leader only some time after this.
  private long electedSeenNanos;
  private long handoffSeenNanos;
  private boolean hadLeader;
  private boolean warned;
  private GroupState.@Nullable Handoff lastHandoff;
  private SlotSet lastContested = SlotSet.EMPTY;

  /**
   * Creates the router.
   *
   * @param gates creates a gate for one thread
   * @param onChange runs when waiting commands should be checked again
   */
  public SlotRouter(
      ClusterView view,
      CurrentStatus current,
      ClientEndpoints endpoints,
      GroupMember member,
      UncommittedMessages messages,
      Heartbeats heartbeats,
      ReadIndex readIndex,
      SlotKeys keys,
      Migrations migrations,
      SlotUsage usage,
      Config config,
      ControlLoop loop,
      Supplier<ClusterGate> gates,
      Runnable onChange) {
    this.view = view;
    this.current = current;
    rules = new RoutingRules(config, endpoints::endpoint);
    this.member = member;
    this.messages = messages;
    this.heartbeats = heartbeats;
    this.readIndex = readIndex;
    this.keys = keys;
    this.migrations = migrations;
    this.usage = usage;
    this.config = config;
    this.loop = loop;
    this.gates = gates;
    this.onChange = onChange;
    leaderSeenNanos = loop.nanos();
    electedSeenNanos = leaderSeenNanos;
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
    return rules.refusal(current.get(), slot, access, asking);
  }

  @Override
  public boolean needsReadIndex() {
    return rules.needsReadIndex(current.get());
  }

  @Override
  public long beginRead() {
    return readIndex.begin();
  }

  @Override
  public @Nullable String refusalOfRead(long round) {
    return readIndex.hasPassed(round) ? null : RoutingRules.waitForRound(current.get());
  }

  @Override
  public @Nullable String refusalOfDataset() {
    NodeStatus status = current.get();
    String refusal = rules.refusal(status, HashSlot.NONE, Access.STALE_READ, false);
    return WAIT.equals(refusal)
        ? requireNonNullElse(status.member().alarms().refusal(), RoutingRules.notCurrent(status))
        : refusal;
  }

  @Override
  public boolean isBehind() {
    return needsReadIndex() && !readIndex.isCaughtUp();
  }

  @Override
  public @Nullable String awaitRead() {
    long round = beginRead();
    BooleanSupplier isDecided = () -> !WAIT.equals(refusalOfDatasetIn(current.get(), round));
    if (!isDecided.getAsBoolean()) {
      loop.await(() -> loop.when(isDecided, MAX_ELECTION_MILLIS));
    }
    NodeStatus status = current.get();
    String refusal = refusalOfDatasetIn(status, round);
    return WAIT.equals(refusal) ? RoutingRules.notCurrent(status) : refusal;
  }

  private @Nullable String refusalOfDatasetIn(NodeStatus status, long round) {
    String refusal = rules.refusal(status, HashSlot.NONE, Access.STALE_READ, false);
    return refusal == null && rules.needsReadIndex(status) && !readIndex.hasPassed(round)
        ? RoutingRules.waitForRound(status)
        : refusal;
  }

  /**
   * Completes when this node leads or has applied all writes that are committed so far, and fails
   * if that takes too long.
   */
  public CompletableFuture<Void> requireCurrent() {
    return (isLeaderOverdue() ? CompletableFuture.completedFuture(false) : readIndex.whenCurrent())
        .thenAccept(isCurrent -> {
          if (!isCurrent) {
            throw CommandError.of(RoutingRules.notCurrent(current.get()));
          }
        });
  }

  @Override
  public @Nullable String refusalOfPrivileged() {
    if (member.isRestoreDeferred() && member.isLoading()) {
      // This node's users may be out of date until it has loaded its snapshot.
      return LoadingState.REPLY;
    }
    return RoutingRules.refusalOfPrivileged(current.get(), member.isLoading());
  }

  @Override
  public @Nullable String refusalWithoutUsers() {
    return RoutingRules.refusalWithoutUsers(current.get());
  }

  @Override
  public boolean drainsWorkers() {
    return !hasSlots() && member.drain().isOn();
  }

  @Override
  public void workerFetched() {
    // Only a replication group drains workers. In a cluster, a handover keeps connections open.
    if (!hasSlots()) {
      member.drain().fetched();
    }
  }

  @Override
  public String noLeader() {
    return RoutingRules.noLeader(current.get());
  }

  @Override
  public String noMajority() {
    return RoutingRules.noMajority(current.get());
  }

  /** See {@link NodeStatus#isLeaderOverdue}. */
  public boolean isLeaderOverdue() {
    return current.get().isLeaderOverdue();
  }

  /** See {@link NodeStatus#lacksMajority}. */
  public boolean lacksMajority() {
    return current.get().lacksMajority();
  }

  public boolean isUp() {
    return rules.isUp(current.get());
  }

  @Override
  public @Nullable String askRedirection(int slot) {
    return rules.askRedirection(current.get(), slot);
  }

  @Override
  public boolean isImporting(int slot) {
    return view.state().isImporting(slot);
  }

  @Override
  public boolean hides(byte[] key, int offset, int length) {
    SlotSet hidden = view.state().garbage;
    return !hidden.isEmpty() && hidden.contains(HashSlot.of(key, offset, length));
  }

  @Override
  public @Nullable CommitBarrier barrier() {
    return member.serving();
  }

  @Override
  public @Nullable CommitBarrier deliveryBarrier() {
    return messages.deliveryBarrier();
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
   * Makes waiting commands fail when an election or the write pause at the end of a slot migration
   * takes too long. Must run on the control loop.
   */
  public void tick() {
    loop.assertInLoop();
    long now = loop.nanos();
    NodeStatus status = current.get();
    GroupState.Handoff handoff = status.state().handoff;
    boolean hasLeader = status.member().leader() != null;
    NodeAddress elected = hasLeader ? null : member.electedByLog();
    // Restarts the timeout at the first tick without a leader, because the time since the last tick
    // may have been a pause of this node. It also restarts when a lost majority is back, so that
    // commands wait for the new leader's first entry.
    boolean hasRecovered =
        elected != null
            && status.isOverdue(Wait.ELECTION)
            && status.member().pendingLeader() == null;
    leaderSeenNanos = hasLeader || hadLeader || hasRecovered ? now : leaderSeenNanos;
    electedSeenNanos =
        leaderSeenNanos == now || elected != null || member.isImporting() ? now : electedSeenNanos;
    hadLeader = hasLeader;
    handoffSeenNanos = handoff != null && handoff.equals(lastHandoff) ? handoffSeenNanos : now;
    lastHandoff = handoff;
    boolean election =
        TimeUnit.NANOSECONDS.toMillis(now - leaderSeenNanos)
            > Math.min(MAX_ELECTION_MILLIS, config.number(Settings.CLUSTER_NODE_TIMEOUT));
    boolean stuck =
        TimeUnit.NANOSECONDS.toMillis(now - handoffSeenNanos)
            > config.number(Settings.CLUSTER_SLOT_MIGRATION_WRITE_PAUSE_TIMEOUT);
    // A starting node waits longer before it warns, because the others may still be starting too.
    boolean warns =
        election
            && elected == null
            && status.exclusion() == null
            && (!status.member().isStarting()
                || TimeUnit.NANOSECONDS.toMillis(now - electedSeenNanos) > MAX_START_MILLIS);
    boolean lacksCandidate = election && elected == null && heartbeats.lacksCandidate();
    if (warns && (!warned || lacksCandidate != status.member().is(Flag.LACKS_CANDIDATE))) {
      LOG.warn(
          lacksCandidate
              ? "The {} is down as seen from this node: no running member of {} may be promoted."
                  + " Send CLUSTER FAILOVER FORCE to one, or change its replica-priority or"
                  + " cluster-replica-no-failover"
              : "The {} is down as seen from this node: no majority of {} has elected a master",
          hasSlots() ? "cluster" : "replication group",
          member.members());
    }
    warned = warns;
    if (handoff != null && stuck && !status.isOverdue(Wait.HANDOFF)) {
      LOG.warn(
          "The slots {} are down until the shard {} reports whether it has taken them",
          handoff.slots(),
          handoff.target());
    }
    warnOfContestedSlots(status);
    boolean electionChanged = recordElection(status, elected, election, lacksCandidate);
    boolean handoffChanged = current.setOverdue(Wait.HANDOFF, stuck);
    if (electionChanged || handoffChanged) {
      onChange.run();
    }
  }

  /**
   * Records in one step whether the wait for a serving leader is overdue, why, and which leader is
   * pending. An elected member normally serves within milliseconds, so it is reported ahead of that
   * only during a load or after the wait. Returns whether anything has changed.
   */
  private boolean recordElection(
      NodeStatus status, @Nullable NodeAddress elected, boolean isOverdue, boolean lacksCandidate) {
    NodeAddress before = status.member().pendingLeader();
    NodeAddress pending = isOverdue || before != null || member.isLoading() ? elected : null;
    if (Objects.equals(pending, before)
        && status.isOverdue(Wait.ELECTION) == isOverdue
        && status.member().is(Flag.LACKS_CANDIDATE) == lacksCandidate) {
      return false;
    }
    current.change(last ->
        last.with(
                last.member().withPendingLeader(pending).with(Flag.LACKS_CANDIDATE, lacksCandidate))
            .withOverdue(Wait.ELECTION, isOverdue));
    return true;
  }

  private void warnOfContestedSlots(NodeStatus status) {
    SlotSet contested =
        status.member().serving() == null ? SlotSet.EMPTY : status.topology().contested();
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
   * Sends clients in blocking commands, such as BLPOP, a MOVED to this node itself, so that they
   * resend their commands, which began in an earlier term of leadership.
   */
  public void restartBlockedClients() {
    gates.get().redirectBlocked(slot -> rules.moved(slot, view.self()));
  }
}

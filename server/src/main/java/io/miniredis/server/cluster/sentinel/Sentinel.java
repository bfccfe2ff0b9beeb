package io.miniredis.server.cluster.sentinel;

import io.miniredis.server.acl.User;
import io.miniredis.server.acl.Users;
import io.miniredis.server.cluster.control.ControlLoop;
import io.miniredis.server.cluster.control.Futures;
import io.miniredis.server.cluster.gossip.Announcement;
import io.miniredis.server.cluster.gossip.Heartbeats;
import io.miniredis.server.cluster.gossip.MemberReport;
import io.miniredis.server.cluster.group.Failover;
import io.miniredis.server.cluster.group.GroupMember;
import io.miniredis.server.cluster.group.LeaderWatch;
import io.miniredis.server.cluster.rpc.ClusterRpc;
import io.miniredis.server.cluster.rpc.WireReader;
import io.miniredis.server.cluster.rpc.WireWriter;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.clock.Clock;
import io.miniredis.server.engine.spec.CommandError;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Presents the group to clients as Redis Sentinel would. It decides nothing: Raft elects the
 * leader, so Sentinels never vote, and a wrong answer can only send a client to a node that refuses
 * its writes. Thread-safe.
 */
public final class Sentinel {
  private static final CommandError NO_SUCCESSOR =
      CommandError.of("NOGOODSLAVE No suitable replica to promote");
  private static final CommandError NOT_PERMITTED =
      CommandError.of(
          "NOPERM The default user is restricted, so SENTINEL FAILOVER needs a sentinel-password");

  /**
   * A member of the group.
   *
   * @param connected whether it has answered its last heartbeat
   * @param servesReads whether it is connected, and has reported that it answers reads
   */
  record Node(
      NodeAddress address,
      Announcement announced,
      boolean connected,
      boolean servesReads,
      long offset) {}

  /**
   * For how many milliseconds a member has had its role, has served no reads, and has been
   * disconnected, as far as this node has seen.
   */
  record Ages(long role, long withoutReads, long disconnected) {}

  /**
   * The group as events describe it.
   *
   * @param masterServes whether the master answers reads, which it does not while it loads
   * @param replicas whether each listed replica answers reads, except those whose state is unknown
   * @param hasReplicas whether any replica is listed
   */
  record Instances(
      Announcement master,
      boolean masterServes,
      Map<Announcement, Boolean> replicas,
      boolean hasReplicas) {}

  /** The last state of a member that was seen, with the uptimes at which its parts began. */
  private record Observation(Node node, boolean isMaster, Ages since) {}

  private final LeaderWatch watch;
  private final GroupMember member;
  private final Heartbeats heartbeats;
  private final Failover failover;
  private final ClusterRpc rpc;
  private final ControlLoop loop;
  private final Config config;
  private final Set<SentinelSession> sessions = ConcurrentHashMap.newKeySet();
  private final Map<NodeAddress, Observation> observations = new ConcurrentHashMap<>();
  private final SentinelInfo info;
  private final long startedNanos;
  private volatile @Nullable Node master;
  private volatile @Nullable Node lastMaster;
  private volatile @Nullable Instances instances;
  private volatile boolean down;
  private long electedNanos; // when the master became known

  public Sentinel(
      LeaderWatch watch,
      GroupMember member,
      Heartbeats heartbeats,
      Failover failover,
      ClusterRpc rpc,
      ControlLoop loop,
      Users users,
      Config config,
      Clock clock) {
    this.watch = watch;
    this.member = member;
    this.heartbeats = heartbeats;
    this.failover = failover;
    this.rpc = rpc;
    this.loop = loop;
    this.config = config;
    info = new SentinelInfo(clock);
    startedNanos = loop.nanos();
    rpc.handleAsync(
        ClusterRpc.Request.RESIGN,
        (in, out) -> {
          requirePermission(in.flag(), users);
          return member.handOver(successor());
        });
    rpc.handleAsync(
        ClusterRpc.Request.TAKE_OVER,
        (in, out) -> {
          requirePermission(in.flag(), users);
          return failover.force(/* asksFirst= */ false);
        });
  }

  /**
   * Checks that a client may request a failover: it has given {@code sentinel-password}, or the
   * default ACL user is unrestricted and has no password. The check runs on the leader, whose users
   * are up to date, or else on its most up-to-date replica.
   */
  private void requirePermission(boolean authenticated, Users users) {
    User anonymous = users.defaultUser();
    if (!authenticated && !(anonymous.needsNoPassword() && anonymous.isUnlimited())) {
      throw NOT_PERMITTED;
    }
    if (!authenticated && member.status().isStarting()) {
      // A node that is still starting may know only the users from its own files, so it cannot tell
      // whether the group requires a password.
      throw NO_SUCCESSOR;
    }
  }

  private NodeAddress successor() {
    return heartbeats.mostCurrentReplica().orElseThrow(() -> NO_SUCCESSOR);
  }

  /** Opens a session for a client. Only the connection's thread may use and close it. */
  public SentinelSession open(SentinelSession.Transport connection) {
    SentinelSession session =
        new SentinelSession(this, connection, info.connections.incrementAndGet());
    sessions.add(session);
    return session;
  }

  void closed(SentinelSession session) {
    sessions.remove(session);
  }

  Set<SentinelSession> sessions() {
    return sessions;
  }

  SentinelInfo info() {
    return info;
  }

  long uptimeMillis() {
    return TimeUnit.NANOSECONDS.toMillis(loop.nanos() - startedNanos);
  }

  long term() {
    return member.term();
  }

  Heartbeats.Timing timing(Node node) {
    return heartbeats.timing(node.address);
  }

  /** A state that has begun since the last {@link #update} has the age 0. */
  Ages ages(Node node) {
    Observation seen = observations.get(node.address);
    if (seen == null) {
      return new Ages(0, 0, 0);
    }
    long now = uptimeMillis();
    return new Ages(
        now - seen.since.role,
        node.servesReads || seen.node.servesReads ? 0 : now - seen.since.withoutReads,
        node.connected || seen.node.connected ? 0 : now - seen.since.disconnected);
  }

  Config config() {
    return config;
  }

  String masterName() {
    return config.get(Settings.SENTINEL_MASTER_NAME);
  }

  NodeAddress self() {
    return watch.self();
  }

  /** The leader; null during an election. */
  @Nullable Node master() {
    return master;
  }

  /** The latest leader, also during an election; null if there has been none since the start. */
  @Nullable Node lastMaster() {
    return lastMaster;
  }

  /** The group as events describe it; null during an election. */
  @Nullable Instances instances() {
    return instances;
  }

  /** Whether there is no leader, and none is to be expected soon. */
  boolean isDown() {
    return down;
  }

  /**
   * Returns the error for clients while the group has no leader, and none is to be expected soon.
   */
  String refusal() {
    return watch.refusal();
  }

  /** Returns the number of members that are needed to elect a leader. */
  int quorum() {
    return member.members().size() / 2 + 1;
  }

  List<Node> replicasOf(Node leader) {
    return nodes().stream()
        .filter(node -> !node.address.equals(leader.address) && node.announced.listed())
        .toList();
  }

  List<Node> otherSentinels() {
    return nodes().stream()
        .filter(node -> !node.address.equals(self()) && node.announced.sentinelPort() != 0)
        .toList();
  }

  /**
   * Returns the members, except those whose first heartbeat is still pending. One that has not
   * answered since this node started is listed with its address from {@code cluster-nodes}, and
   * without a Sentinel port.
   */
  List<Node> nodes() {
    List<Node> nodes = new ArrayList<>();
    for (NodeAddress address : member.members()) {
      Node node = node(address);
      if (node != null) {
        nodes.add(node);
      } else if (!heartbeats.link(address).connected()) {
        nodes.add(new Node(address, Announcement.presumed(address), false, false, 0));
      }
    }
    return nodes;
  }

  private @Nullable Node node(NodeAddress address) {
    Announcement announced = heartbeats.announcement(address);
    Heartbeats.Link link = heartbeats.link(address);
    MemberReport report = heartbeats.currentReport(address);
    boolean servesReads = report != null && report.servesReads();
    return announced == null
        ? null
        : new Node(address, announced, link.connected(), servesReads, link.offset());
  }

  /**
   * Makes the leader hand over to its most up-to-date replica. If the leader does not answer in
   * time, that replica forces an election.
   *
   * @param authenticated whether the client has authenticated with {@code sentinel-password}
   */
  CompletableFuture<?> failover(Node leader, boolean authenticated) {
    Consumer<WireWriter> proof = out -> out.flag(authenticated);
    CompletableFuture<WireReader> handover =
        rpc.send(leader.address, ClusterRpc.Request.RESIGN, proof);
    if (!failover.canForce()) {
      return handover;
    }
    CompletableFuture<Boolean> answered =
        handover.handle(
            (in, failure) -> failure == null || Futures.causeOf(failure) instanceof CommandError);
    Futures.afterEnd(answered, loop::wake);
    return loop.submit(() ->
        loop.when(answered::isDone, Failover.TIMEOUT_MILLIS)
            .thenCompose(isDone ->
                answered.getNow(false)
                    ? Futures.withoutResult(handover)
                    : replace(leader.address, proof)));
  }

  private CompletableFuture<Void> replace(NodeAddress leader, Consumer<WireWriter> proof) {
    NodeAddress current = member.leader();
    return current != null && !current.equals(leader)
        ? Futures.done()
        : Futures.withoutResult(rpc.call(successor(), ClusterRpc.Request.TAKE_OVER, proof));
  }

  /**
   * Refreshes the known master and replicas, and tells the sessions if they have changed. Must run
   * on the control loop.
   */
  public void update() {
    if (config.integer(Settings.SENTINEL_PORT) == 0) {
      return;
    }
    NodeAddress leader = watch.leader();
    Node next = leader == null ? null : node(leader);
    Instances nextInstances = next == null ? null : describe(next);
    boolean changed = !Objects.equals(nextInstances, instances) || watch.isDown() != down;
    nodes().forEach(this::observe);
    observations.keySet().retainAll(member.members());
    // Set this first, so that no event names an older master than a reply has.
    instances = nextInstances;
    master = next;
    lastMaster = next == null ? lastMaster : next;
    down = watch.isDown();
    if (changed) {
      sessions.forEach(SentinelSession::stateChanged);
    }
  }

  private void observe(Node node) {
    long now = uptimeMillis();
    Observation last = observations.get(node.address);
    NodeAddress leader = watch.leader();
    boolean isMaster = leader == null ? last != null && last.isMaster : leader.equals(node.address);
    Ages since =
        last == null
            ? new Ages(now, now, now)
            : new Ages(
                last.isMaster == isMaster ? last.since.role : now,
                last.node.servesReads ? now : last.since.withoutReads,
                last.node.connected ? now : last.since.disconnected);
    observations.put(node.address, new Observation(node, isMaster, since));
  }

  /**
   * Leaves out a replica until a heartbeat since the election has shown its state. An earlier one
   * predates the failure that caused the election, or may have failed only on this node's side.
   */
  private Instances describe(Node leader) {
    Node last = master;
    if (last == null || !last.address.equals(leader.address)) {
      electedNanos = loop.nanos();
    }
    List<Node> listed = replicasOf(leader);
    Map<Announcement, Boolean> replicas = new LinkedHashMap<>();
    for (Node replica : listed) {
      if (heartbeats.isKnownSince(replica.address, electedNanos)) {
        replicas.put(replica.announced, replica.servesReads);
      }
    }
    return new Instances(leader.announced, leader.servesReads, replicas, !listed.isEmpty());
  }
}

package io.miniredis.server.cluster.gossip;

import io.miniredis.server.cluster.control.ControlLoop;
import io.miniredis.server.cluster.group.Alarm;
import io.miniredis.server.cluster.group.GroupClock;
import io.miniredis.server.cluster.group.GroupMember;
import io.miniredis.server.cluster.group.ReadIndex;
import io.miniredis.server.cluster.rpc.ClusterRpc;
import io.miniredis.server.cluster.rpc.WireReader;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.cluster.topology.ClusterMetadata;
import io.miniredis.server.cluster.topology.IncompatibleVersionException;
import io.miniredis.server.cluster.topology.MemoryLimit;
import io.miniredis.server.cluster.topology.Topology;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.clock.Clock;
import io.miniredis.server.engine.memory.MemoryBudget;
import io.miniredis.server.engine.spec.FeatureVersion;
import io.miniredis.server.engine.stats.MiniRedisVersion;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exchanges the {@link ClusterMetadata} with every node, once per second and after each local
 * change, and detects nodes that do not answer. Heartbeats only guide redirections: a group's log
 * alone decides who leads it and which slots it owns. Any thread may read the results; everything
 * else runs on the control loop.
 */
public final class Heartbeats {
  private static final Logger LOG = LoggerFactory.getLogger(Heartbeats.class);
  private static final long INTERVAL_NANOS = 1_000_000_000;

  /**
   * The state of the link to another node.
   *
   * @param connected whether it has answered the last heartbeat
   * @param createdMillis when the link was created, in milliseconds since the epoch, like {@code
   *     answeredMillis}
   * @param offset the node's replication offset
   */
  public record Link(boolean connected, long createdMillis, long answeredMillis, long offset) {}

  /**
   * The timing of the heartbeats to another node.
   *
   * @param pending the number of heartbeats that await an answer
   * @param pendingMillis the time since the latest of them was sent; 0 if there is none
   * @param silentMillis the time since the last answer, or else since the first heartbeat
   */
  public record Timing(int pending, long pendingMillis, long silentMillis) {}

  /**
   * An immutable summary of the last heartbeats to a node, for other threads to read.
   *
   * @param answeredNanos the monotonic time of the last answer, or else of the first heartbeat
   */
  private record Contact(
      Link link,
      @Nullable Announcement announcement,
      @Nullable MemberReport report,
      long answeredNanos,
      long lagBytes) {}

  /** The moment at which a heartbeat was sent, and this node's replication offset then. */
  private record Sent(long nanos, long machineMillis, long offset) {}

  private static final class Peer {
    volatile Contact contact;
    final AtomicInteger unanswered = new AtomicInteger();
    volatile long sentNanos;
    long currentUntilNanos;
    long probedNanos; // when the last heartbeat that was answered or has failed was sent
    // The peer's clock differs from this machine's by at least this many milliseconds.
    volatile long clockDifference;
    boolean isSkewLogged;
    // Why the peer's release is incompatible with this node's; null if it is not.
    @Nullable String incompatibility;

    Peer(long millis, long nanos) {
      contact = new Contact(new Link(true, millis, 0, 0), null, null, nanos, 0);
      sentNanos = nanos - INTERVAL_NANOS;
      probedNanos = sentNanos;
      currentUntilNanos = nanos;
    }
  }

  private final ClusterView view;
  private final GossipState gossip;
  private final GroupMember member;
  private final ReadIndex readIndex;
  private final ClusterRpc rpc;
  private final ControlLoop loop;
  private final List<NodeAddress> seeds;
  private final Config config;
  private final Clock clock;
  private final MemoryBudget memory;
  private final GroupClock groupClock;
  private final BooleanSupplier servesReads;
  private final Map<NodeAddress, Peer> peers = new ConcurrentHashMap<>();
  private @Nullable Topology topologyOfPeers;
  private long removals;
  private long removedCaughtUpUntilNanos;
  private volatile List<NodeAddress> unreachable = List.of();

  public Heartbeats(
      ClusterView view,
      GossipState gossip,
      GroupMember member,
      ReadIndex readIndex,
      ClusterRpc rpc,
      ControlLoop loop,
      List<NodeAddress> seeds,
      Config config,
      Clock clock,
      MemoryBudget memory,
      GroupClock groupClock,
      BooleanSupplier servesReads) {
    this.view = view;
    this.gossip = gossip;
    this.member = member;
    this.readIndex = readIndex;
    this.rpc = rpc;
    this.loop = loop;
    this.seeds = seeds;
    this.config = config;
    this.clock = clock;
    this.memory = memory;
    this.groupClock = groupClock;
    this.servesReads = servesReads;
    removedCaughtUpUntilNanos = loop.nanos();
    rpc.handle(
        ClusterRpc.Request.HEARTBEAT,
        (in, out) -> {
          learnIfReadable(in);
          gossip.metadata().write(out).number(member.offset());
          Announcement.of(view.self(), config).write(out);
          ownReport().write(out);
        });
  }

  /**
   * Merges the metadata of a heartbeat, or ignores it if its format is incompatible. The sender
   * still gets a response, from which it learns which side is outdated.
   */
  private void learnIfReadable(WireReader in) {
    try {
      gossip.learnFromPeer(ClusterMetadata.read(in));
    } catch (IncompatibleVersionException e) {
      LOG.debug("Ignoring the metadata of a heartbeat", e);
    }
  }

  public Link link(NodeAddress other) {
    Peer peer = peers.get(other);
    return peer != null
        ? peer.contact.link
        : new Link(true, 0, 0, other.equals(view.self()) ? member.offset() : 0);
  }

  /** Returns the timing of the heartbeats to a node. All of it is 0 for this node itself. */
  public Timing timing(NodeAddress other) {
    Peer peer = peers.get(other);
    if (peer == null) {
      return new Timing(0, 0, 0);
    }
    int pending = peer.unanswered.get();
    return new Timing(
        pending,
        pending == 0 ? 0 : millisSince(peer.sentNanos),
        millisSince(peer.contact.answeredNanos));
  }

  /**
   * Whether the state of a node is known from a heartbeat that was sent at this time or later. Must
   * run on the control loop.
   */
  public boolean isKnownSince(NodeAddress node, long nanos) {
    Peer peer = peers.get(node);
    return peer == null ? node.equals(view.self()) : peer.probedNanos - nanos >= 0;
  }

  private long millisSince(long nanos) {
    return TimeUnit.NANOSECONDS.toMillis(loop.nanos() - nanos);
  }

  /**
   * Returns for how many more nanoseconds another node counts as caught up with its group's leader,
   * according to its last heartbeat response; 0 if it does not. Must run on the control loop.
   */
  public long upToDateNanos(NodeAddress other) {
    Peer peer = peers.get(other);
    return peer == null ? 0 : Math.max(0, peer.currentUntilNanos - loop.nanos());
  }

  /** Returns how many bytes of changes another node was behind this one at the last heartbeat. */
  public long lagBytes(NodeAddress other) {
    Peer peer = peers.get(other);
    return peer == null ? 0 : peer.contact.lagBytes;
  }

  /** The replicas of this group that have answered their last heartbeat. */
  public List<NodeAddress> connectedReplicas() {
    return view.topology().own().replicas().stream()
        .filter(replica -> link(replica).connected())
        .toList();
  }

  /**
   * Returns the connected replica that should take over as the leader: the eligible one with the
   * highest replication offset, preferring those that have their data in memory.
   */
  public Optional<NodeAddress> mostCurrentReplica() {
    return successorAmong(connectedReplicas().stream());
  }

  /**
   * Returns the best next leader among these nodes: the eligible one with the highest replication
   * offset. A node that would first have to load its data from disk is chosen only if there is no
   * other.
   */
  public Optional<NodeAddress> successorAmong(Stream<NodeAddress> nodes) {
    return nodes
        .filter(this::isEligible)
        .max(Comparator.comparing(this::hasLoaded).thenComparingLong(node -> link(node).offset()));
  }

  /**
   * Whether a node answers heartbeats, and could serve without first loading its data from disk.
   */
  public boolean hasLoaded(NodeAddress node) {
    MemberReport report = currentReport(node);
    return report != null && !report.mustLoad();
  }

  /**
   * Whether a node could become the leader: it is connected, promotable, and has no alarm that
   * prevents serving.
   */
  public boolean isEligible(NodeAddress node) {
    return link(node).connected() && isPromotable(node) && !hasAlarm(node);
  }

  /** Whether a majority of this group answers and could serve, but none of them is promotable. */
  public boolean lacksCandidate() {
    List<NodeAddress> members = member.members();
    List<NodeAddress> running =
        members.stream().filter(each -> currentReport(each) != null && !hasAlarm(each)).toList();
    return 2 * running.size() > members.size() && running.stream().noneMatch(this::isPromotable);
  }

  /** Whether a node's last heartbeat response has an alarm that prevents it from serving. */
  public boolean hasAlarm(NodeAddress node) {
    MemberReport report = report(node);
    return report != null && !report.isFit();
  }

  /** Whether a node has reported this alarm in its last heartbeat response. */
  public boolean hasAlarm(NodeAddress node, Alarm alarm) {
    MemberReport report = report(node);
    return report != null && report.has(alarm);
  }

  /** Whether a node may become the master automatically, which is assumed until it has answered. */
  public boolean isPromotable(NodeAddress node) {
    Announcement announced = announcement(node);
    return announced == null || announced.promotable();
  }

  /** The addresses that a node gives to clients; null until it has answered a heartbeat. */
  public @Nullable Announcement announcement(NodeAddress node) {
    if (node.equals(view.self())) {
      return Announcement.of(node, config);
    }
    Peer peer = peers.get(node);
    return peer == null ? null : peer.contact.announcement;
  }

  /**
   * Returns the status that a node gave in its last heartbeat response; null until it has answered
   * one.
   */
  public @Nullable MemberReport report(NodeAddress node) {
    if (node.equals(view.self())) {
      return ownReport();
    }
    Peer peer = peers.get(node);
    return peer == null ? null : peer.contact.report;
  }

  /**
   * Returns the status that a node gave in its last heartbeat response; null if it has not answered
   * the most recent heartbeat.
   */
  public @Nullable MemberReport currentReport(NodeAddress node) {
    return link(node).connected() ? report(node) : null;
  }

  public MemberReport ownReport() {
    return new MemberReport(
        MiniRedisVersion.own(),
        FeatureSupport.of(config, gossip.metadata()),
        MemoryLimit.of(memory.ownLimits()),
        member.diskSpace(),
        groupClock.machineMillis(),
        readIndex.caughtUpMillis(),
        member.alarms().active().keySet().stream().map(Alarm::toString).toList(),
        member.isRestoring(),
        member.status().mustLoad(),
        servesReads.getAsBoolean(),
        unreachable,
        config.get(Settings.QUEUE_DISK_LIMIT));
  }

  /**
   * Sets the members whose client ports this node cannot reach, which it reports in its heartbeat
   * responses.
   */
  public void reportUnreachable(List<NodeAddress> members) {
    unreachable = members;
  }

  /**
   * Returns the status that each other member of this group has reported, leaving out those that
   * have not answered the most recent heartbeat.
   */
  public Map<NodeAddress, MemberReport> memberReports() {
    Map<NodeAddress, MemberReport> reports = new LinkedHashMap<>();
    for (NodeAddress each : member.members()) {
      MemberReport report = each.equals(view.self()) ? null : currentReport(each);
      if (report != null) {
        reports.put(each, report);
      }
    }
    return reports;
  }

  /** Merges metadata that arrived with a response other than a heartbeat. */
  public void learn(ClusterMetadata news) {
    gossip.learnFromPeer(news);
  }

  /**
   * Merges a change that this node has made into the cluster metadata, and sends it to all other
   * nodes at once.
   */
  public void announce(ClusterMetadata news) {
    if (gossip.learn(news)) {
      loop.execute(() -> beat(0));
    }
  }

  public void tick() {
    beat(intervalNanos());
  }

  /**
   * Whether all members answer and have no alarm, and the heartbeat interval is not shorter than
   * the default.
   */
  public boolean areRoutine() {
    for (NodeAddress each : member.members()) {
      if (!link(each).connected() || hasAlarm(each)) {
        return false;
      }
    }
    return intervalNanos() >= INTERVAL_NANOS;
  }

  private long intervalNanos() {
    long millis = config.number(Settings.CLUSTER_PING_INTERVAL);
    return millis == 0 ? INTERVAL_NANOS : TimeUnit.MILLISECONDS.toNanos(millis);
  }

  private void beat(long interval) {
    updatePeers();
    long timeout = config.number(Settings.CLUSTER_NODE_TIMEOUT);
    peers.forEach((address, peer) -> {
      // Contact a new leader at once: Sentinel cannot report it to clients until its heartbeat
      // response has announced its address.
      boolean urgent =
          peer.contact.announcement == null && address.equals(member.status().electedLeader());
      boolean due = urgent || loop.nanos() - peer.sentNanos >= interval;
      if (interval == 0 || (peer.unanswered.get() == 0 && due)) {
        var unused = send(address, peer, timeout);
      }
    });
  }

  /**
   * Exchanges heartbeats with all nodes now. A node that does not answer is marked as failed
   * immediately.
   */
  public CompletableFuture<Void> refresh() {
    return askAll(node -> true, 0);
  }

  /**
   * Sends a heartbeat to each member of this group, and completes when all have answered or failed.
   */
  public CompletableFuture<Void> askMembers() {
    return askAll(member.members()::contains, config.number(Settings.CLUSTER_NODE_TIMEOUT));
  }

  private CompletableFuture<Void> askAll(Predicate<NodeAddress> which, long timeoutMillis) {
    updatePeers();
    return CompletableFuture.allOf(
        peers.entrySet().stream()
            .filter(peer -> which.test(peer.getKey()))
            .map(peer -> send(peer.getKey(), peer.getValue(), timeoutMillis))
            .toArray(CompletableFuture<?>[]::new));
  }

  /** Exchanges a heartbeat with a node, which need not be in the topology yet. */
  public CompletableFuture<Void> exchange(NodeAddress other) {
    return rpc.call(other, ClusterRpc.Request.HEARTBEAT, gossip.metadata()::write)
        .thenAccept(in -> gossip.learnFromPeer(ClusterMetadata.read(in)));
  }

  /**
   * Asks a node for its status, such as its version, limits and alarms. The node need not be in the
   * topology yet.
   */
  public CompletableFuture<MemberReport> askForReport(NodeAddress other) {
    return rpc.call(other, ClusterRpc.Request.HEARTBEAT, ClusterMetadata.EMPTY::write)
        .thenApply(in -> {
          ClusterMetadata.read(in);
          // Skip the node's replication offset.
          in.number();
          Announcement.read(in);
          return MemberReport.read(in);
        });
  }

  /**
   * Returns for how many more nanoseconds a node that was just removed from the cluster may still
   * believe that its data is up to date; 0 if none can. Must run on the control loop.
   */
  public long removedCaughtUpNanos() {
    noteRemovals();
    return Math.max(0, removedCaughtUpUntilNanos - loop.nanos());
  }

  /**
   * Starts the period in which a node that was removed from the cluster may still believe that its
   * data is up to date. It is also called at startup, when this node cannot know of recent
   * removals.
   */
  public void assumeRemoval() {
    removedCaughtUpUntilNanos = loop.nanos() + ReadIndex.MAX_LAG_NANOS;
  }

  private void noteRemovals() {
    loop.assertInLoop();
    long count = gossip.removals();
    if (count != removals) {
      removals = count;
      assumeRemoval();
    }
  }

  private void updatePeers() {
    noteRemovals();
    Topology topology = view.topology();
    if (topology.equals(topologyOfPeers)) {
      return;
    }
    topologyOfPeers = topology;
    Set<NodeAddress> wanted = new HashSet<>(topology.nodes());
    if (!topology.hasAllSlots()) {
      wanted.addAll(seeds);
    }
    wanted.remove(view.self());
    peers.keySet().retainAll(wanted);
    wanted.forEach(
        address -> peers.computeIfAbsent(address, a -> new Peer(clock.millis(), loop.nanos())));
  }

  private CompletableFuture<Boolean> send(NodeAddress address, Peer peer, long timeoutMillis) {
    peer.sentNanos = loop.nanos();
    peer.unanswered.incrementAndGet();
    Sent sent = new Sent(peer.sentNanos, groupClock.machineMillis(), member.offset());
    return rpc.send(address, ClusterRpc.Request.HEARTBEAT, gossip.metadata()::write)
        .handleAsync(
            (in, failure) -> {
              peer.unanswered.decrementAndGet();
              peer.probedNanos = sent.nanos;
              boolean understood = failure == null && isUnderstood(address, peer, in, sent);
              if (!understood) {
                peer.clockDifference = 0;
                missed(address, peer, timeoutMillis, sent.offset);
              }
              return understood;
            },
            loop);
  }

  private boolean isUnderstood(NodeAddress address, Peer peer, WireReader in, Sent sent) {
    try {
      answered(address, peer, in, sent);
      peer.incompatibility = null;
      return true;
    } catch (IncompatibleVersionException e) {
      // A peer with an older format version than the cluster uses is merely out of date, and raises
      // no alarm here.
      boolean counts = e.isNewer() || gossip.metadata().featureVersion() == FeatureVersion.NONE;
      peer.incompatibility = counts ? e.getMessage() : null;
      return false;
    } finally {
      reportIncompatibility();
    }
  }

  private void reportIncompatibility() {
    peers.values().stream()
        .map(peer -> peer.incompatibility)
        .filter(Objects::nonNull)
        .findAny()
        .ifPresentOrElse(
            reason -> member.raise(Alarm.INCOMPATIBLE_VERSION, reason),
            () -> member.clear(Alarm.INCOMPATIBLE_VERSION));
  }

  private void answered(NodeAddress address, Peer peer, WireReader in, Sent sent) {
    gossip.learnFromPeer(ClusterMetadata.read(in));
    Link link = new Link(true, peer.contact.link.createdMillis, clock.millis(), in.number());
    Announcement announcement = Announcement.read(in);
    MemberReport report = MemberReport.read(in);
    peer.contact =
        new Contact(
            link, announcement, report, loop.nanos(), Math.max(0, sent.offset - link.offset));
    if (report.caughtUpMillis() > 0) {
      peer.currentUntilNanos =
          sent.nanos
              + TimeUnit.MILLISECONDS.toNanos(report.caughtUpMillis())
              + Math.max(0, intervalNanos() - INTERVAL_NANOS);
    }
    if (!groupClock.isShared()) {
      compareClock(address, peer, report.timeMillis(), sent);
    }
    gossip.markFailed(address, false);
  }

  /**
   * Measures how far another node's clock is from this machine's, only to warn the operator: each
   * shard keeps its own time, so nothing else compares the clocks of different shards.
   */
  private void compareClock(NodeAddress address, Peer peer, long millis, Sent sent) {
    long difference =
        Math.max(0, Math.max(sent.machineMillis - millis, millis - groupClock.machineMillis()));
    long limit = config.number(Settings.CLUSTER_MAX_CLOCK_SKEW);
    if (difference > limit && !peer.isSkewLogged) {
      LOG.warn(
          "The clock of {} differs from this machine's by {} ms, which exceeds"
              + " cluster-max-clock-skew. Check the time synchronization (NTP) of both machines",
          address.endpoint(),
          difference);
    }
    peer.isSkewLogged = difference > (peer.isSkewLogged ? limit / 2 : limit);
    peer.clockDifference = difference;
  }

  /** The largest difference between this machine's clock and another node's, in milliseconds. */
  public long maxClockDifference() {
    return peers.values().stream().mapToLong(peer -> peer.clockDifference).max().orElse(0);
  }

  private void missed(NodeAddress address, Peer peer, long timeoutMillis, long ownOffset) {
    Contact last = peer.contact;
    Link link =
        new Link(false, last.link.createdMillis, last.link.answeredMillis, last.link.offset);
    peer.contact =
        new Contact(
            link,
            last.announcement,
            last.report,
            last.answeredNanos,
            Math.max(0, ownOffset - link.offset));
    if (millisSince(last.answeredNanos) >= timeoutMillis) {
      gossip.markFailed(address, true);
    }
  }
}

package io.miniredis.server.cluster.gossip;

import io.miniredis.server.cluster.group.Alarm;
import io.miniredis.server.cluster.group.GroupMember;
import io.miniredis.server.cluster.group.ReadIndex;
import io.miniredis.server.cluster.rpc.ClusterRpc;
import io.miniredis.server.cluster.rpc.ClusterThreads;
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
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exchanges the {@link ClusterMetadata} with every node, once a second and after each own change,
 * and notices nodes that do not answer. Heartbeats only guide redirections: a group's log alone
 * decides about its leader and its slots.
 */
public final class Heartbeats {
  private static final Logger LOG = LoggerFactory.getLogger(Heartbeats.class);
  private static final long INTERVAL_NANOS = 1_000_000_000;

  /**
   * The contact with another node.
   *
   * @param connected whether it has answered the last heartbeat
   * @param createdMillis since the epoch, as {@code answeredMillis}
   * @param offset its replication offset
   */
  public record Link(boolean connected, long createdMillis, long answeredMillis, long offset) {}

  /** Only the timer changes it. */
  private static final class Peer {
    volatile Link link;
    volatile @Nullable Announcement announcement;
    volatile @Nullable MemberReport report;
    volatile long lagBytes;
    long sentNanos = System.nanoTime() - INTERVAL_NANOS;
    volatile long answeredNanos = System.nanoTime();
    int unanswered;
    @Nullable String incompatibility; // why this node cannot join that one

    Peer(long now) {
      link = new Link(true, now, 0, 0);
    }
  }

  private final ClusterView view;
  private final GossipState gossip;
  private final GroupMember member;
  private final ReadIndex readIndex;
  private final ClusterRpc rpc;
  private final ClusterThreads threads;
  private final List<NodeAddress> seeds;
  private final Config config;
  private final Clock clock;
  private final MemoryBudget memory;
  private final ClockSkew clocks;
  private final LongSupplier filesId;
  private final Map<NodeAddress, Peer> peers = new ConcurrentHashMap<>();

  public Heartbeats(
      ClusterView view,
      GossipState gossip,
      GroupMember member,
      ReadIndex readIndex,
      ClusterRpc rpc,
      ClusterThreads threads,
      List<NodeAddress> seeds,
      Config config,
      Clock clock,
      MemoryBudget memory,
      ClockSkew clocks,
      LongSupplier filesId) {
    this.view = view;
    this.gossip = gossip;
    this.member = member;
    this.readIndex = readIndex;
    this.rpc = rpc;
    this.threads = threads;
    this.seeds = seeds;
    this.config = config;
    this.clock = clock;
    this.memory = memory;
    this.clocks = clocks;
    this.filesId = filesId;
    rpc.handle(
        ClusterRpc.Request.HEARTBEAT,
        (in, out) -> {
          learnIfReadable(in);
          gossip.metadata().write(out).number(member.offset());
          Announcement.of(view.self(), config).write(out);
          ownReport().write(out);
        });
  }

  /** A sender of an incompatible release learns from the response which side is at fault. */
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
        ? peer.link
        : new Link(true, 0, 0, other.equals(view.self()) ? member.offset() : 0);
  }

  /** Whether a node has answered the last heartbeat, and the next one is not seconds late. */
  public boolean isInTouchWith(NodeAddress other) {
    Peer peer = peers.get(other);
    return peer != null
        && peer.link.connected
        && System.nanoTime() - peer.answeredNanos
            < intervalNanos() - INTERVAL_NANOS + ReadIndex.MAX_LAG_NANOS;
  }

  /**
   * The bytes of changes that this node had when it sent the last heartbeat, and another lacked.
   */
  long lagBytes(NodeAddress other) {
    Peer peer = peers.get(other);
    return peer == null ? 0 : peer.lagBytes;
  }

  /** The replicas of this group that have answered their last heartbeat. */
  public List<NodeAddress> connectedReplicas() {
    return view.topology().own().replicas().stream()
        .filter(replica -> link(replica).connected())
        .toList();
  }

  /** The connected replica with the highest offset, as the successor of a leader. */
  public Optional<NodeAddress> mostCurrentReplica() {
    return connectedReplicas().stream()
        .filter(this::isEligible)
        .max(Comparator.comparingLong(replica -> link(replica).offset()));
  }

  /** Whether a node is connected, promotable, and has reported no alarm. */
  boolean isEligible(NodeAddress node) {
    return link(node).connected() && isPromotable(node) && !hasAlarm(node);
  }

  /** Whether the last report of a node names an alarm. */
  public boolean hasAlarm(NodeAddress node) {
    MemberReport report = report(node);
    return report != null && !report.alarms().isEmpty();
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
    return peer == null ? null : peer.announcement;
  }

  /** The last report of a node; null until it has answered a heartbeat. */
  public @Nullable MemberReport report(NodeAddress node) {
    if (node.equals(view.self())) {
      return ownReport();
    }
    Peer peer = peers.get(node);
    return peer == null ? null : peer.report;
  }

  MemberReport ownReport() {
    return new MemberReport(
        MiniRedisVersion.own(),
        FeatureSupport.of(config, gossip.metadata()),
        MemoryLimit.of(memory.ownLimits()),
        clocks.systemMillis(),
        clocks.isConfirmed(),
        readIndex.isCaughtUp(),
        member.alarms().active().keySet().stream().map(Alarm::toString).toList(),
        filesId.getAsLong());
  }

  /** Merges metadata that came with another response. */
  public void learn(ClusterMetadata news) {
    gossip.learnFromPeer(news);
  }

  /** Merges a change of this node, and sends it to all others. */
  void announce(ClusterMetadata news) {
    if (gossip.learn(news)) {
      threads.onTimer(() -> beat(0));
    }
  }

  public void tick() {
    beat(intervalNanos());
  }

  private long intervalNanos() {
    long millis = config.number(Settings.CLUSTER_PING_INTERVAL);
    return millis == 0 ? INTERVAL_NANOS : TimeUnit.MILLISECONDS.toNanos(millis);
  }

  private void beat(long interval) {
    updatePeers();
    long timeout = config.number(Settings.CLUSTER_NODE_TIMEOUT);
    peers.forEach(
        (address, peer) -> {
          // Sentinel cannot name a new leader before its first answer
          boolean urgent = peer.announcement == null && address.equals(member.leader());
          boolean due = urgent || System.nanoTime() - peer.sentNanos >= interval;
          if (interval == 0 || (peer.unanswered == 0 && due)) {
            var unused = send(address, peer, timeout);
          }
        });
  }

  /**
   * Exchanges heartbeats with all nodes and waits for that. Silent nodes count as failed at once.
   */
  public void refresh() {
    ClusterThreads.await(
            CompletableFuture.supplyAsync(
                () -> {
                  updatePeers();
                  return peers.entrySet().stream()
                      .map(peer -> send(peer.getKey(), peer.getValue(), 0))
                      .toList();
                },
                threads::onTimer))
        .forEach(ClusterThreads::await);
  }

  /** Sends a heartbeat to each member; completes when all have ended. For the timer. */
  CompletableFuture<Void> askMembers() {
    updatePeers();
    long timeout = config.number(Settings.CLUSTER_NODE_TIMEOUT);
    return CompletableFuture.allOf(
        peers.entrySet().stream()
            .filter(peer -> member.members().contains(peer.getKey()))
            .map(peer -> send(peer.getKey(), peer.getValue(), timeout))
            .toArray(CompletableFuture<?>[]::new));
  }

  /** Exchanges a heartbeat with a node, which may be unknown, and waits for that. */
  public void exchange(NodeAddress other) {
    gossip.learnFromPeer(
        ClusterMetadata.read(
            rpc.call(other, ClusterRpc.Request.HEARTBEAT, gossip.metadata()::write)));
  }

  /** Asks a node, which may be unknown, for its report, and waits for that. */
  MemberReport askForReport(NodeAddress other) {

    WireReader in = rpc.call(other, ClusterRpc.Request.HEARTBEAT, ClusterMetadata.EMPTY::write);
    ClusterMetadata.read(in);
    in.number(); // its offset
    Announcement.read(in);
    return MemberReport.read(in);
  }

  private void updatePeers() {
    Topology topology = view.topology();
    Set<NodeAddress> wanted = new HashSet<>(topology.nodes());
    if (!topology.hasAllSlots()) {
      wanted.addAll(seeds);
    }
    wanted.remove(view.self());
    peers.keySet().retainAll(wanted);
    clocks.update(wanted);
    wanted.forEach(address -> peers.computeIfAbsent(address, a -> new Peer(clock.millis())));
  }

  private CompletableFuture<Boolean> send(NodeAddress address, Peer peer, long timeoutMillis) {
    peer.sentNanos = System.nanoTime();
    peer.unanswered++;
    long ownOffset = member.offset();
    ClockSkew.Start start = clocks.start();
    return rpc.send(address, ClusterRpc.Request.HEARTBEAT, gossip.metadata()::write)
        .handleAsync(
            (in, failure) -> {
              peer.unanswered--;
              boolean understood = failure == null && isUnderstood(address, peer, in, start);
              if (!understood) {
                clocks.missed(address);
                missed(address, peer, timeoutMillis);
              }
              peer.lagBytes = Math.max(0, ownOffset - peer.link.offset);
              return understood;
            },
            threads::onTimer);
  }

  private boolean isUnderstood(
      NodeAddress address, Peer peer, WireReader in, ClockSkew.Start start) {
    try {
      answered(address, peer, in, start);
      peer.incompatibility = null;
      return true;
    } catch (IncompatibleVersionException e) {
      // an older version than the one that this node knows is out of date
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
            reason -> member.alarms().raise(Alarm.INCOMPATIBLE_VERSION, reason),
            () -> member.alarms().clear(Alarm.INCOMPATIBLE_VERSION));
  }

  private void answered(NodeAddress address, Peer peer, WireReader in, ClockSkew.Start start) {
    gossip.learnFromPeer(ClusterMetadata.read(in));
    peer.answeredNanos = System.nanoTime();
    peer.link = new Link(true, peer.link.createdMillis, clock.millis(), in.number());
    peer.announcement = Announcement.read(in);
    MemberReport report = MemberReport.read(in);
    peer.report = report;
    clocks.answered(address, start, report);
    gossip.markFailed(address, false);
  }

  private void missed(NodeAddress address, Peer peer, long timeoutMillis) {
    Link last = peer.link;
    peer.link = new Link(false, last.createdMillis, last.answeredMillis, last.offset);
    if (TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - peer.answeredNanos) >= timeoutMillis) {
      gossip.markFailed(address, true);
    }
  }
}

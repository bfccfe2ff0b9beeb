package io.miniredis.server.cluster;

import static java.util.Objects.requireNonNull;

import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.value.bytes.HashSlot;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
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
    long sentNanos = System.nanoTime() - INTERVAL_NANOS;
    long answeredNanos = System.nanoTime();
    int unanswered;

    Peer(long now) {
      link = new Link(true, now, 0, 0);
    }
  }

  private final ClusterNode node;
  private final AtomicReference<ClusterMetadata> metadata =
      new AtomicReference<>(ClusterMetadata.EMPTY);
  private final Map<NodeAddress, Peer> peers = new ConcurrentHashMap<>();
  private volatile Set<NodeAddress> failed = Set.of();

  Heartbeats(ClusterNode node) {
    this.node = node;
    node.rpc.handle(
        ClusterRpc.Request.HEARTBEAT,
        (in, out) -> {
          learn(ClusterMetadata.read(in));
          metadata().write(out).number(node.offset());
        });
  }

  ClusterMetadata metadata() {
    return requireNonNull(metadata.get());
  }

  /** The nodes that have not answered for {@code cluster-node-timeout}. */
  Set<NodeAddress> failed() {
    return failed;
  }

  public Link link(NodeAddress other) {
    Peer peer = peers.get(other);
    return peer != null
        ? peer.link
        : new Link(true, 0, 0, other.equals(node.self()) ? node.offset() : 0);
  }

  /** Merges metadata; returns whether it had news. */
  boolean learn(ClusterMetadata news) {
    boolean changed = !metadata.getAndAccumulate(news, ClusterMetadata::merge).equals(metadata());
    if (changed) {
      node.changed();
    }
    return changed;
  }

  /** Merges a change of this node, and sends it to all others. */
  void announce(ClusterMetadata news) {
    if (learn(news)) {
      node.threads.onTimer(() -> beat(0));
    }
  }

  void tick() {
    long millis = node.engine.config().number(Settings.CLUSTER_PING_INTERVAL);
    beat(millis == 0 ? INTERVAL_NANOS : TimeUnit.MILLISECONDS.toNanos(millis));
  }

  private void beat(long interval) {
    updatePeers();
    long timeout = node.engine.config().number(Settings.CLUSTER_NODE_TIMEOUT);
    peers.forEach(
        (address, peer) -> {
          if (interval == 0
              || (peer.unanswered == 0 && System.nanoTime() - peer.sentNanos >= interval)) {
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
                node.threads::onTimer))
        .forEach(ClusterThreads::await);
  }

  /** Exchanges a heartbeat with a node, which may be unknown, and waits for that. */
  void exchange(NodeAddress other) {
    learn(
        ClusterMetadata.read(
            node.rpc.call(other, ClusterRpc.Request.HEARTBEAT, metadata()::write)));
  }

  private void updatePeers() {
    Topology topology = node.topology();
    Set<NodeAddress> wanted = new HashSet<>(topology.nodes());
    if (topology.assigned().size() < HashSlot.COUNT) {
      wanted.addAll(node.layout.seeds());
    }
    wanted.remove(node.self());
    peers.keySet().retainAll(wanted);
    wanted.forEach(
        address -> peers.computeIfAbsent(address, a -> new Peer(node.engine.clock().millis())));
  }

  private CompletableFuture<Boolean> send(NodeAddress address, Peer peer, long timeoutMillis) {
    peer.sentNanos = System.nanoTime();
    peer.unanswered++;
    return node.rpc
        .send(address, ClusterRpc.Request.HEARTBEAT, metadata()::write)
        .handleAsync(
            (in, failure) -> {
              peer.unanswered--;
              if (failure == null) {
                answered(address, peer, in);
              } else {
                missed(address, peer, timeoutMillis);
              }
              return failure == null;
            },
            node.threads::onTimer);
  }

  private void answered(NodeAddress address, Peer peer, WireReader in) {
    learn(ClusterMetadata.read(in));
    peer.answeredNanos = System.nanoTime();
    peer.link = new Link(true, peer.link.createdMillis, node.engine.clock().millis(), in.number());
    markFailed(address, false);
  }

  private void missed(NodeAddress address, Peer peer, long timeoutMillis) {
    Link last = peer.link;
    peer.link = new Link(false, last.createdMillis, last.answeredMillis, last.offset);
    if (TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - peer.answeredNanos) >= timeoutMillis) {
      markFailed(address, true);
    }
  }

  private void markFailed(NodeAddress address, boolean fails) {
    Set<NodeAddress> next = new HashSet<>(failed);
    if (fails ? next.add(address) : next.remove(address)) {
      LOG.info("Node {} {}", address.endpoint(), fails ? "is failing" : "is reachable again");
      failed = next;
      node.changed();
    }
  }
}

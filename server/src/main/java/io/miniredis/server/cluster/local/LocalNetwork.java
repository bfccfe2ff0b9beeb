package io.miniredis.server.cluster.local;

import io.miniredis.server.cluster.dns.NodeResolver;
import io.miniredis.server.cluster.spi.ClusterBus;
import io.miniredis.server.cluster.spi.ClusterProvider;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.type.IpNetwork;
import io.miniredis.server.engine.clock.BackgroundTasks;
import io.miniredis.server.engine.clock.Scheduler;
import java.io.IOException;
import java.net.InetAddress;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * An in-memory network for the nodes of one JVM. A node that is cut off reaches neither the other
 * nodes nor its group's log.
 */
public final class LocalNetwork implements ClusterProvider {
  private final Map<List<NodeAddress>, LocalGroup> groups = new ConcurrentHashMap<>();
  private final Map<NodeAddress, Function<byte[], CompletableFuture<byte[]>>> handlers =
      new ConcurrentHashMap<>();
  private final Set<NodeAddress> cutOff = ConcurrentHashMap.newKeySet();

  private final boolean needsMajority;

  /** A network in which any connected member can lead. */
  public LocalNetwork() {
    this(false);
  }

  private LocalNetwork(boolean needsMajority) {
    this.needsMajority = needsMajority;
  }

  /**
   * Creates a network in which a group has a leader only while a majority of its members is
   * connected.
   */
  public static LocalNetwork withMajorities() {
    return new LocalNetwork(true);
  }

  @Override
  public Services open(
      Config config, NodeAddress self, List<NodeAddress> members, BackgroundTasks tasks) {
    LocalGroup group =
        groups.computeIfAbsent(members, m -> new LocalGroup(needsMajority ? m.size() / 2 + 1 : 1));
    return new Services(group.logOf(self), new Bus(self));
  }

  /** Cuts nodes off or connects them again, and waits for the elections that follow. */
  public void setConnected(Collection<NodeAddress> nodes, boolean connected) {
    if (connected) {
      cutOff.removeAll(nodes);
    } else {
      cutOff.addAll(nodes);
    }
    groups.values().forEach(group -> group.setCutOff(Set.copyOf(cutOff)));
  }

  /** Deletes the logs of all groups, after their nodes have stopped. */
  public void deleteLogs() {
    groups.values().forEach(LocalGroup::close);
    groups.clear();
  }

  public boolean isConnected(NodeAddress node) {
    return !cutOff.contains(node);
  }

  private final class Bus implements ClusterBus {
    private final NodeAddress self;

    Bus(NodeAddress self) {
      this.self = self;
    }

    @Override
    public void start(Function<byte[], CompletableFuture<byte[]>> handler) {
      handlers.put(self, handler);
    }

    @Override
    public CompletableFuture<byte[]> request(NodeAddress node, byte[] message) {
      var handler = handlers.get(node);
      return handler != null && isConnected(self) && isConnected(node)
          ? handler.apply(message)
          : CompletableFuture.failedFuture(new IOException(node.endpoint() + " is unreachable"));
    }

    /**
     * Resolves a member's host to an IP address. The host is the member's {@code bind} setting,
     * which is usually an IP address already.
     */
    @Override
    public CompletableFuture<InetAddress> locate(NodeAddress member) {
      InetAddress address = IpNetwork.address(member.host());
      Scheduler system = Scheduler.system();
      return address != null
          ? CompletableFuture.completedFuture(address)
          : CompletableFuture.supplyAsync(
              () -> Objects.requireNonNull(new NodeResolver(system, () -> {}).ownAddress(member)),
              system.background());
    }

    @Override
    public void close() {
      handlers.remove(self);
    }
  }
}

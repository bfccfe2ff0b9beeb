package io.miniredis.server;

import io.miniredis.backport.Lists;
import io.miniredis.server.cluster.ClusterNode;
import io.miniredis.server.cluster.MemberMode;
import io.miniredis.server.cluster.bootstrap.GroupBootstrap;
import io.miniredis.server.cluster.local.LocalNetwork;
import io.miniredis.server.cluster.net.ReplicationGroupPorts;
import io.miniredis.server.cluster.spi.ClusterProvider;
import io.miniredis.server.cluster.topology.ClusterLayout;
import io.miniredis.server.command.shared.ServerParts;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.ConnectionUri;
import io.miniredis.server.config.table.Setting;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.config.type.FileErrors;
import io.miniredis.server.net.NetworkServer;
import io.miniredis.server.persistence.InitialData;
import io.miniredis.server.settings.ConfigException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.ServiceLoader;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Makes a server a member of a replication group or of a cluster's shard. */
final class ClusterBootstrap {
  private ClusterBootstrap() {}

  /** Whether the settings describe such a member. */
  static boolean isWanted(Config config) {
    return config.isOn(Settings.CLUSTER_ENABLED)
        || !config.get(Settings.CLUSTER_NODES).isEmpty()
        || !config.get(Settings.CLUSTER_JOIN).isEmpty();
  }

  /**
   * Checks that only a replication group has the ports of one.
   *
   * @throws ConfigException if another server has them, or two ports are equal
   */
  static void checkReplicationGroupPorts(Config config, boolean isMember) {
    List<Setting<Integer>> ports =
        List.of(Settings.SENTINEL_PORT, Settings.LEADER_PORT, Settings.PORT, Settings.TLS_PORT);
    for (Setting<Integer> own : ports.subList(0, 2)) {
      int port = config.integer(own);
      if (port != 0 && (!isMember || config.isOn(Settings.CLUSTER_ENABLED))) {
        throw new ConfigException(
            own.name()
                + " requires a replication group: set cluster-nodes, but not cluster-enabled");
      }
      for (Setting<Integer> other : ports) {
        if (port != 0 && !other.equals(own) && config.integer(other) == port) {
          throw new ConfigException(
              own.name() + " and " + other.name() + " are both " + port + ": give each its own");
        }
      }
    }
  }

  /**
   * Starts the node and listens: in this order if the port is known, so that no client comes early.
   */
  static void open(
      ServerParts server,
      NetworkServer network,
      MiniRedis.Builder builder,
      @Nullable EmbeddedCluster cluster)
      throws IOException {
    if (!builder.seeds.isEmpty()) {
      throw new ConfigException(
          "load(...) is not supported for the nodes of a cluster or a replication group");
    }
    Config config = server.engine().config();
    server.persistence().useGroupLog(builder.keepsData());
    if (cluster != null && builder.keepsData()) {
      refuseFiles(server.persistence().initialData());
    }
    if (builder.freePort || builder.freeTlsPort) {
      network.listen(builder.freePort, builder.freeTlsPort);
      if (cluster == null) { // an embedded cluster first collects all ports
        join(server, network, network.port(), network.tlsPort(), builder.keepsData());
      }
    } else if (cluster != null) {
      cluster.join(server, config.integer(Settings.PORT));
      network.listen(false, false);
    } else {
      join(
          server,
          network,
          config.integer(Settings.PORT),
          config.integer(Settings.TLS_PORT),
          builder.keepsData());
      return; // see listenBeforeLoad
    }
    listenForReplicationGroup(server, network, cluster != null);
  }

  /**
   * Opens the fixed ports of a node that has its users, and is about to open its log. As on a
   * single server, connections wait for the end of the start, unless a load takes long.
   */
  static void listenBeforeLoad(ServerParts server, NetworkServer network) {
    try {
      network.delayAccepting();
      network.listen(false, false);
      listenForReplicationGroup(server, network, false);
      network.acceptIfLoadingTakesLong();
    } catch (IOException e) {
      throw new UncheckedIOException(FileErrors.describe(e), e);
    }
  }

  private static void listenForReplicationGroup(
      ServerParts server, NetworkServer network, boolean freePorts) throws IOException {
    if (!server.engine().config().isOn(Settings.CLUSTER_ENABLED)) {
      new ReplicationGroupPorts(server.engine(), network, () -> MemberMode.node(server))
          .open(freePorts);
    }
  }

  /** The nodes of an embedded cluster always start empty. Their SAVE may have left a snapshot. */
  private static void refuseFiles(InitialData data) throws IOException {
    for (InitialData.DataFile file : data.files()) {
      if (file.group().isEmpty()) {
        throw new IOException(
            file.path()
                + ": an embedded cluster or replication group loads no files. Move it away, or set"
                + " another dir");
      }
    }
  }

  /**
   * Starts the node that the settings describe.
   *
   * @param port the plain port, or 0; likewise {@code tlsPort}
   */
  private static void join(
      ServerParts server, NetworkServer network, int port, int tlsPort, boolean keepsData)
      throws IOException {
    Config config = server.engine().config();
    List<Integer> ports = Stream.of(port, tlsPort).filter(p -> p != 0).toList();
    InitialData data = keepsData ? server.persistence().initialData() : null;
    ClusterLayout layout =
        ClusterLayout.of(
                config,
                ConnectionUri.host(config),
                config.isOn(Settings.TLS_CLUSTER) ? Lists.reversed(ports) : ports,
                data)
            .withRestoredSlots();
    InitialData.DataFile file = data == null || data.hasRaftLog() ? null : data.source();
    if (file != null && file.group().isEmpty() && layout.slots().isEmpty()) {
      throw new IOException(GroupBootstrap.withoutSlots(file));
    }
    ClusterProvider provider = provider(layout, keepsData);
    ClusterNode node =
        MemberMode.join(
            server,
            layout,
            (settings, self, members) -> {
              ClusterProvider.Services services = provider.open(settings, self, members);
              services.bus().share(server.engine().preAuthBudget());
              return services;
            });
    node.watch(server.engine(), network.eventLoops());
  }

  private static ClusterProvider provider(ClusterLayout layout, boolean keepsData) {
    if (keepsData) {
      return ServiceLoader.load(ClusterProvider.class, ClusterProvider.class.getClassLoader())
          .findFirst()
          .orElseThrow(
              () ->
                  new ConfigException(
                      "cluster-enabled and cluster-nodes need io.miniredis:mini-redis-raft on the class path; MiniRedis.cluster(n) and MiniRedis.replicationGroup(n) do not"));
    }
    if (!layout.seeds().stream().allMatch(layout.self()::equals)) {
      throw new ConfigException(
          "a node with cluster-nodes or cluster-join needs a dir for its log");
    }
    return new LocalNetwork();
  }
}

package io.miniredis.server.wiring;

import static java.util.Objects.requireNonNull;

import io.miniredis.server.admin.ConsoleDeployment;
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
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;

/** Makes a server a member of a replication group or of a cluster's shard. */
public final class ClusterBootstrap {
  private final Server server;
  private final StartOptions options;
  private final Config config;
  private final ServerParts parts;
  private final NetworkServer network;

  ClusterBootstrap(Server server, StartOptions options) {
    this.server = server;
    this.options = options;
    config = options.config;
    parts = server.parts();
    network = server.network();
  }

  /** Whether the settings describe such a member. */
  public static boolean isWanted(Config config) {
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
   * Joins the group and listens: in this order if the ports are known, so that no client comes
   * early.
   */
  void start() throws IOException {
    parts.persistence().useGroupLog(options.keepsData());
    if (options.cluster != null) {
      startInLocalCluster(options.cluster);
    } else if (options.freePort || options.freeTlsPort) {
      startOnFreePorts();
    } else {
      startOnFixedPorts();
    }
  }

  private void startInLocalCluster(LocalCluster cluster) throws IOException {
    if (options.keepsData()) {
      refuseFiles(parts.persistence().initialData());
    }
    parts.cluster().onJoin(this::answerConsoles);
    if (!options.freePort) { // otherwise the cluster first collects all ports
      cluster.join(parts, config.integer(Settings.PORT));
    }
    network.listen(options.freePort, false);
    listenForReplicationGroup();
    options.onListening.accept(server);
    server.startConsole(new CountDownLatch(0));
  }

  private void startOnFreePorts() throws IOException {
    parts.cluster().onJoin(this::answerConsoles);
    network.listen(options.freePort, options.freeTlsPort);
    join(network.port(), network.tlsPort());
    listenForReplicationGroup();
    options.onListening.accept(server);
    server.startConsole(new CountDownLatch(0));
  }

  /** Such a member may have a snapshot to load, so its console starts first. */
  private void startOnFixedPorts() throws IOException {
    CountDownLatch joined = new CountDownLatch(1);
    parts
        .cluster()
        .onJoin(() -> {
          answerConsoles();
          joined.countDown();
          listenBeforeLoad();
        });
    network.prepareTls();
    server.startConsole(joined);
    join(config.integer(Settings.PORT), config.integer(Settings.TLS_PORT));
    options.onListening.accept(server);
  }

  private void answerConsoles() {
    ConsoleDeployment.answerOthers(requireNonNull(MemberMode.node(parts)), parts, network);
  }

  /**
   * Opens the fixed ports of a node that has its users, and is about to open its log. As on a
   * single server, connections wait for the end of the start, unless a load takes long.
   */
  private void listenBeforeLoad() {
    try {
      network.delayAccepting();
      network.listen(false, false);
      listenForReplicationGroup();
      network.acceptIfLoadingTakesLong();
    } catch (IOException e) {
      throw new UncheckedIOException(FileErrors.describe(e), e);
    }
  }

  private void listenForReplicationGroup() throws IOException {
    if (!config.isOn(Settings.CLUSTER_ENABLED)) {
      new ReplicationGroupPorts(parts.engine(), network, () -> MemberMode.node(parts))
          .open(options.cluster != null);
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
  private void join(int port, int tlsPort) throws IOException {
    boolean keepsData = options.keepsData();
    List<Integer> ports = Stream.of(port, tlsPort).filter(p -> p != 0).toList();
    InitialData data = keepsData ? parts.persistence().initialData() : null;
    ClusterLayout layout =
        ClusterLayout.of(
                config,
                ConnectionUri.host(config),
                config.isOn(Settings.TLS_CLUSTER) ? ports.reversed() : ports,
                data)
            .withRestoredSlots();
    InitialData.DataFile file = data == null || data.hasRaftLog() ? null : data.source();
    if (file != null && file.group().isEmpty() && layout.slots().isEmpty()) {
      throw new IOException(GroupBootstrap.withoutSlots(file));
    }
    ClusterProvider provider = provider(layout, keepsData);
    ClusterNode node =
        MemberMode.join(
            parts,
            layout,
            (settings, self, members, tasks) -> {
              ClusterProvider.Services services = provider.open(settings, self, members, tasks);
              services.bus().share(parts.engine().preAuthBudget());
              network.recognizeMembersBy(services.bus()::hasPeerAt);
              return services;
            });
    node.watch(parts.engine(), network.eventLoops());
    node.awaitOwnSnapshot();
  }

  private static ClusterProvider provider(ClusterLayout layout, boolean keepsData) {
    if (keepsData) {
      return ServiceLoader.load(ClusterProvider.class, ClusterProvider.class.getClassLoader())
          .findFirst()
          .orElseThrow(() ->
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

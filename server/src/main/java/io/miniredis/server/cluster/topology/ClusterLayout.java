package io.miniredis.server.cluster.topology;

import io.miniredis.server.cluster.dns.NodeResolver;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.clock.Scheduler;
import io.miniredis.server.persistence.InitialData;
import io.miniredis.server.persistence.backup.BackupManifest.Origin;
import io.miniredis.server.settings.ConfigException;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's group and slots according to its settings. They apply only to a new group; afterwards
 * its Raft log decides.
 *
 * @param members the members of its group
 * @param seeds the nodes to contact until the cluster is known
 * @param otherShards the other groups in {@code cluster-nodes}, whose own settings may differ. This
 *     group claims its slots only once it knows theirs
 * @param initialData the data files in its directory; null if it keeps its data in memory
 * @param hasSlots false for a group without {@code cluster-enabled}. Clients then see no slots,
 *     although its state owns all of them
 */
public record ClusterLayout(
    NodeAddress self,
    List<NodeAddress> members,
    SlotSet slots,
    long epoch,
    List<NodeAddress> seeds,
    List<List<NodeAddress>> otherShards,
    @Nullable InitialData initialData,
    boolean hasSlots) {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterLayout.class);
  private static final int MAX_NAME_SECONDS = 120;

  /** Returns the layout of a member of a replication group, which has no slots. */
  public static ClusterLayout withoutSlots(
      NodeAddress self, List<NodeAddress> members, @Nullable InitialData initialData) {
    return new ClusterLayout(self, members, SlotSet.ALL, 1, members, List.of(), initialData, false);
  }

  /**
   * Returns the layout of a node in a cluster whose shards divide all slots evenly. All shards are
   * assumed to have the same settings, so none waits for the others before it claims its slots.
   */
  public static ClusterLayout amongShards(
      NodeAddress self, List<List<NodeAddress>> groups, @Nullable InitialData initialData) {
    int index = 0;
    while (!groups.get(index).contains(self)) {
      index++;
    }
    return new ClusterLayout(
        self,
        groups.get(index),
        SlotSet.share(index, groups.size()),
        index + 1,
        groups.stream().flatMap(List::stream).toList(),
        List.of(),
        initialData,
        true);
  }

  /**
   * Reads the layout from {@code cluster-nodes} and {@code cluster-join}.
   *
   * @param host the address that the server listens on
   * @param ports the ports that it listens on, the preferred one first
   * @throws ConfigException if the settings are invalid, or do not name this node exactly once
   */
  public static ClusterLayout of(
      Config config, String host, List<Integer> ports, @Nullable InitialData initialData) {
    List<List<NodeAddress>> groups =
        config.get(Settings.CLUSTER_NODES).stream()
            .flatMap(words -> Stream.of(words.split(" +")))
            .map(ClusterLayout::addresses)
            .toList();
    List<NodeAddress> join = addresses(config.get(Settings.CLUSTER_JOIN));
    String announced = config.get(Settings.CLUSTER_ANNOUNCE_IP);
    int tlsPort = prefersTls(config) ? config.integer(Settings.CLUSTER_ANNOUNCE_TLS_PORT) : 0;
    int announcedPort = tlsPort == 0 ? config.integer(Settings.CLUSTER_ANNOUNCE_PORT) : tlsPort;
    int busPort = config.integer(Settings.CLUSTER_ANNOUNCE_BUS_PORT);
    List<Integer> own = announcedPort == 0 ? ports : List.of(announcedPort);
    if (own.isEmpty()) {
      throw new ConfigException("a node needs a port or a tls-port");
    }
    if (!config.isOn(Settings.CLUSTER_ENABLED)) {
      if (groups.size() != 1 || !join.isEmpty()) {
        throw new ConfigException(
            "cluster-join and several shards in cluster-nodes need cluster-enabled"
                + " yes; separate the members of a replication group with commas");
      }
      return withoutSlots(
          findSelf(config, groups.get(0), own, busPort), groups.get(0), initialData);
    }
    if (groups.isEmpty()) {
      NodeAddress self =
          alone(
              announced.isEmpty() ? host : announced,
              own.get(0),
              busPort == 0 ? config.integer(Settings.CLUSTER_PORT) : busPort);
      return new ClusterLayout(
          self, List.of(self), SlotSet.EMPTY, 0, join, List.of(), initialData, true);
    }
    NodeAddress self =
        findSelf(config, groups.stream().flatMap(List::stream).toList(), own, busPort);
    ClusterLayout layout = amongShards(self, groups, initialData);
    if (!join.isEmpty()) {
      return new ClusterLayout(
          self, layout.members, SlotSet.EMPTY, 0, join, List.of(), initialData, true);
    }
    List<List<NodeAddress>> others =
        groups.stream().filter(group -> !group.contains(self)).toList();
    return new ClusterLayout(
        self, layout.members, layout.slots, layout.epoch, layout.seeds, others, initialData, true);
  }

  /**
   * Returns this layout with the slots of a shard's backup, if the node will bootstrap its shard
   * from one.
   */
  public ClusterLayout withRestoredSlots() {
    Origin shard = initialData == null || !hasSlots ? null : initialData.restoredShard();
    if (shard == null) {
      return this;
    }
    SlotSet restored = SlotSet.parse(shard.slots());
    return new ClusterLayout(
        self, members, restored, Math.max(1, shard.epoch()), seeds, List.of(), initialData, true);
  }

  /**
   * Whether a node is identified by its TLS port, unless {@code cluster-nodes} names its plain
   * port.
   */
  public static boolean prefersTls(Config config) {
    return config.integer(Settings.TLS_PORT) != 0
        && (config.isOn(Settings.TLS_CLUSTER) || config.integer(Settings.PORT) == 0);
  }

  /**
   * Returns the address of a node without {@code cluster-nodes}. The default bus port is used only
   * if the port plus 10000 is valid.
   */
  private static NodeAddress alone(String host, int port, int busPort) {
    return busPort == 0 && port <= 55_535
        ? new NodeAddress(host, port)
        : new NodeAddress(host, port, busPort);
  }

  private static List<NodeAddress> addresses(String text) {
    try {
      return text.isEmpty()
          ? List.of()
          : Stream.of(text.split(",", -1)).map(NodeAddress::parse).toList();
    } catch (IllegalArgumentException e) {
      throw new ConfigException(e.getMessage() + " (expected host:port or host:port@busport)");
    }
  }

  private static NodeAddress findSelf(
      Config config, List<NodeAddress> nodes, List<Integer> ports, int busPort) {
    String announced = NodeAddress.withoutBrackets(config.get(Settings.CLUSTER_ANNOUNCE_IP));
    if (nodes.stream().map(NodeAddress::endpoint).distinct().count() < nodes.size()) {
      throw new ConfigException("cluster-nodes names a node twice");
    }
    List<NodeAddress> candidates =
        nodes.stream().filter(node -> ports.contains(node.port())).toList();
    List<NodeAddress> matches =
        announced.isEmpty()
            ? findLocal(config, candidates)
            : candidates.stream().filter(node -> announced.equals(node.host())).toList();
    if (matches.size() != 1) {
      throw new ConfigException(
          "cluster-nodes must name this node (port "
              + ports.get(0)
              + ") once, but does so "
              + matches.size()
              + " times; cluster-announce-ip selects its host");
    }
    NodeAddress self = matches.get(0);
    if (busPort != 0 && busPort != self.busPort()) {
      throw new ConfigException(
          "cluster-announce-bus-port is "
              + busPort
              + ", but cluster-nodes names this node as "
              + self
              + ": write "
              + self.endpoint()
              + "@"
              + busPort
              + " there, on all nodes");
    }
    return self;
  }

  private static List<NodeAddress> findLocal(Config config, List<NodeAddress> nodes) {
    NodeResolver resolver = new NodeResolver(Scheduler.system(), () -> {});
    resolver.load(NodeResolver.fileIn(config.get(Settings.DIR)));
    resolver.awaitLookups(nodes);
    return awaitLocal(nodes, resolver::localNodes, ClusterLayout::pause);
  }

  /**
   * Waits until one of the nodes resolves to this machine, and returns those that do. A node's own
   * name may appear in DNS only after it has started, or still have an old address, as with a
   * Kubernetes pod.
   *
   * @param pause waits for a second
   */
  static List<NodeAddress> awaitLocal(
      List<NodeAddress> nodes, UnaryOperator<List<NodeAddress>> localNodes, Runnable pause) {
    List<String> names =
        nodes.stream().filter(NodeAddress::hasName).map(NodeAddress::host).toList();
    for (int seconds = 0; ; seconds++) {
      List<NodeAddress> local = localNodes.apply(nodes);
      if (!local.isEmpty() || names.isEmpty() || seconds == MAX_NAME_SECONDS) {
        return local;
      }
      if (seconds == 0) {
        LOG.info(
            "Waiting up to {} seconds until one of {} resolves to an address of this machine",
            MAX_NAME_SECONDS,
            names);
      }
      pause.run();
    }
  }

  /**
   * Sleeps for a second on the calling thread, because the node and its control loop do not exist
   * yet.
   */
  private static void pause() {
    try {
      Thread.sleep(1000);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ConfigException("the start was interrupted");
    }
  }

  /**
   * Returns the initial state of the group, before its first leader has initialized it, on a server
   * with this number of databases.
   */
  public GroupState beforeBootstrap(int databases) {
    return new GroupState(
        new GroupForm(hasSlots, hasSlots ? 1 : databases),
        new GroupInfo("", 0, 0, SlotSet.EMPTY, members.get(0), members, ConfigVersion.NONE));
  }
}

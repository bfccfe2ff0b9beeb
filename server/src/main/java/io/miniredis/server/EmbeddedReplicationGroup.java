package io.miniredis.server;

import io.miniredis.server.config.Config;
import io.miniredis.server.config.ConnectionUri;
import io.miniredis.server.config.table.Setting;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.faults.FaultCheck;
import io.miniredis.server.settings.ConfigException;
import io.miniredis.server.wiring.NodeOptions;
import io.miniredis.server.wiring.NodeOptions.Ports;
import io.miniredis.server.wiring.StartOptions;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A replication group within this JVM, for tests of failover. Its nodes are ordinary servers that
 * replicate as those of a real replication group do; only their logs are in memory. Clients need no
 * cluster mode: there are all databases, and a command may name any keys.
 *
 * <pre>{@code
 * try (EmbeddedReplicationGroup group = MiniRedis.replicationGroup(3).start()) {
 *   RedisClient client = RedisClient.create(group.sentinelUri());
 *   group.leader().takeDown();
 * }
 * }</pre>
 *
 * <p>The replication group has a leader while a majority of its nodes is running and connected. No
 * acknowledged write is lost, whatever happens to the nodes.
 *
 * <p>A method that changes the replication group returns when all nodes know the change, and so do
 * {@link MiniRedis#takeDown} and {@link MiniRedis#bringUp} of a node. One thread at a time may call
 * these, while any number of clients work. They throw {@link IllegalArgumentException} for a server
 * that is not a node of this replication group.
 */
public final class EmbeddedReplicationGroup implements Deployment {
  private final EmbeddedCluster shard;

  private EmbeddedReplicationGroup(EmbeddedCluster shard) {
    this.shard = shard;
  }

  /** All nodes, also those that are down. The first is the initial leader. */
  @Override
  public List<MiniRedis> nodes() {
    return shard.nodes();
  }

  /** One of the {@link #nodes}, counted from 0. */
  public MiniRedis node(int index) {
    return shard.node(index);
  }

  /**
   * The node that accepts writes.
   *
   * @throws IllegalStateException if the replication group has lost its majority
   */
  public MiniRedis leader() {
    shard.requireOpen();
    return shard.masters().stream()
        .findFirst()
        .orElseThrow(() ->
            new IllegalStateException(
                "the replication group has no leader: a majority of its nodes is down or partitioned"));
  }

  /** The running nodes beside the leader, also those that are cut off. */
  public List<MiniRedis> replicas() {
    List<MiniRedis> leaders = shard.masters();
    return nodes().stream().filter(node -> node.isRunning() && !leaders.contains(node)).toList();
  }

  /**
   * The single endpoint, for a plain client: {@code redis://127.0.0.1:41234}, with the password if
   * there is one. It is the {@link #leaderPort} of the last running node, so it stays valid through
   * failovers as long as that node runs and is not cut off.
   *
   * @throws IllegalStateException if no node is running
   */
  @Override
  public String uri() {
    return ConnectionUri.of(config(lastRunning()), port(), 0);
  }

  @Override
  public String host() {
    return shard.host();
  }

  /**
   * The port of the {@linkplain #uri single endpoint}.
   *
   * @throws IllegalStateException if no node is running
   */
  @Override
  public int port() {
    return leaderPort(lastRunning());
  }

  private MiniRedis lastRunning() {
    return nodes().stream()
        .filter(MiniRedis::isRunning)
        .reduce((earlier, later) -> later)
        .orElseThrow(() -> new IllegalStateException("no node is running"));
  }

  @Override
  public boolean isRunning() {
    return shard.isRunning();
  }

  /** The port on which a node serves the leader's data. */
  public int leaderPort(MiniRedis node) {
    return config(node).integer(Settings.LEADER_PORT);
  }

  /** The port on which a node answers as a Sentinel. */
  public int sentinelPort(MiniRedis node) {
    return config(node).integer(Settings.SENTINEL_PORT);
  }

  /** {@code host:port} of the Sentinels of all nodes. */
  public List<String> sentinels() {
    return nodes().stream()
        .map(node -> ConnectionUri.authority(node.host(), sentinelPort(node)))
        .toList();
  }

  /** The name by which clients ask the Sentinels: {@code mymaster} by default. */
  public String masterName() {
    return config(node(0)).get(Settings.SENTINEL_MASTER_NAME);
  }

  /** The password of the Sentinels: empty if they have none. */
  public String sentinelPassword() {
    return config(node(0)).get(Settings.SENTINEL_PASSWORD);
  }

  /**
   * The Sentinels as a URI in Lettuce's format: {@code
   * redis-sentinel://:password@host:port,host:port,host:port#mymaster}. The password is that of the
   * data, if there is one.
   */
  public String sentinelUri() {
    return "redis-sentinel://"
        + ConnectionUri.userInfo(config(node(0)))
        + String.join(",", sentinels())
        + "#"
        + masterName();
  }

  private Config config(MiniRedis node) {
    return shard.unwrap(node).server().engine().config();
  }

  /** Runs a command on the leader: see {@link MiniRedis#execute(String...)}. */
  @Override
  public Reply execute(String... words) {
    return leader().execute(words);
  }

  /** Runs a command in another database, counted from 0. */
  public Reply execute(int database, String... words) {
    return leader().execute(database, words);
  }

  @Override
  public Reply execute(byte[]... words) {
    return leader().execute(words);
  }

  @Override
  public Journal journal() {
    return shard.journal();
  }

  @Override
  public FaultCheck checkFaults() {
    return shard.checkFaults();
  }

  @Override
  public void assertUsed() {
    node(0).assertUsed();
  }

  @Override
  public String report() {
    return shard.report();
  }

  @Override
  public ServerClock clock() {
    return shard.clock();
  }

  /**
   * Hands the leadership to a replica, as before a planned restart. The old leader answers the
   * commands that it has run, and then closes its connections.
   *
   * @return the new leader
   * @throws IllegalStateException if there is no leader, or no replica is connected to it
   */
  public MiniRedis failover() {
    return shard.failover(leader());
  }

  /** As {@link #failover()}, with this replica as the new leader. */
  public MiniRedis failover(MiniRedis replica) {
    return shard.failover(replica);
  }

  /**
   * Cuts each of these nodes off from all other nodes until {@link #heal}. Clients still reach
   * them, and get MASTERDOWN. A replica takes over from a leader, if a majority remains.
   */
  public void partition(MiniRedis... minority) {
    shard.partition(minority);
  }

  /** Ends all partitions. */
  public void heal() {
    shard.heal();
  }

  /**
   * Resets the replication group for the next test: it {@linkplain #restore restores} its
   * {@linkplain #setBaseline baseline}. Without one all nodes run, the first one leads, and each is
   * reset as by {@link MiniRedis#reset()}.
   *
   * @throws IllegalStateException if the replication group is closed
   */
  @Override
  public void reset(MiniRedis.Connections connections) {
    shard.reset(connections);
  }

  /**
   * Captures the roles of the nodes, and the state of each as {@link MiniRedis#snapshot} does.
   *
   * @throws IllegalStateException if the replication group is closed, or has no leader
   */
  @Override
  public ServerSnapshot snapshot() {
    return shard.snapshot();
  }

  /**
   * Returns to the state of a snapshot: all nodes run, with the roles of that moment, and each is
   * restored as by {@link MiniRedis#restore}.
   *
   * @throws IllegalArgumentException if the snapshot is not of a replication group of this size;
   *     nothing changes then
   * @throws IllegalStateException if the replication group is closed
   */
  @Override
  public void restore(ServerSnapshot snapshot) {
    shard.restore(snapshot);
  }

  @Override
  public void setBaseline(ServerSnapshot snapshot) {
    shard.setBaseline(snapshot);
  }

  @Override
  public Optional<ServerSnapshot> baseline() {
    return shard.baseline();
  }

  @Override
  public void close() {
    shard.close();
  }

  /** The addresses of the nodes and of the Sentinels, and whether they have stopped. */
  @Override
  public String toString() {
    return shard + ", Sentinels at " + String.join(",", sentinels());
  }

  /**
   * Configures and starts a replication group. Each node has one event loop and three ports. A list
   * of ports has one for each node, in the order of {@link EmbeddedReplicationGroup#nodes}. 0 is a
   * free port; with an empty list, the default, all are free.
   */
  public static final class Builder extends ServerOptions<Builder> {
    private static final int MAX_NODES = 11;

    private final int nodes;
    private final Map<Setting<Integer>, Ports> ports = new HashMap<>();

    Builder(int nodes) {
      super(StartOptions.forTests());
      this.nodes = NodeOptions.within("nodes", nodes, 1, MAX_NODES);
    }

    @Override
    Builder self() {
      return this;
    }

    /** The port of each node, which the Sentinels name. The first node is the initial leader. */
    public Builder ports(int... ports) {
      this.ports.put(Settings.PORT, Ports.of("ports", ports));
      return this;
    }

    /** The port on which each node answers as a Sentinel. */
    public Builder sentinelPorts(int... ports) {
      this.ports.put(Settings.SENTINEL_PORT, Ports.of("sentinelPorts", ports));
      return this;
    }

    /** The port on which each node serves the leader's data, for plain clients. */
    public Builder leaderPorts(int... ports) {
      this.ports.put(Settings.LEADER_PORT, Ports.of("leaderPorts", ports));
      return this;
    }

    /** The name by which clients ask the Sentinels; {@code mymaster} by default. */
    public Builder masterName(String name) {
      return config("sentinel-master-name", name);
    }

    /** The password of the Sentinels; none if it is empty, which is the default. */
    public Builder sentinelPassword(String password) {
      return config("sentinel-password", password);
    }

    /**
     * Starts a new replication group, and returns when its first node leads. A failed start leaves
     * nothing running.
     *
     * @throws ConfigException if the nodes would not honor a setting, or a list has not one port
     *     for each node
     * @throws UncheckedIOException if a port is taken
     */
    public EmbeddedReplicationGroup start() {
      return new EmbeddedReplicationGroup(
          new EmbeddedCluster(new NodeOptions(options, 1, nodes, false, Map.copyOf(ports))));
    }

    @Override
    public String toString() {
      return describe("a replication group (nodes=" + nodes + ")");
    }
  }
}

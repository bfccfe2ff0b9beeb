package io.miniredis.server;

import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A replication group within this JVM, for tests of failover. Its nodes are ordinary servers that
 * replicate as those of a real replication group do; only their logs are in memory. Clients need no
 * cluster mode: there are all databases, and a command may name any keys.
 *
 * <pre>{@code
 * try (EmbeddedReplicationGroup group = MiniRedis.replicationGroup(3).start()) {
 *   RedisClient client = RedisClient.create(group.sentinelUri());
 *   group.stop(group.leader());
 * }
 * }</pre>
 *
 * <p>The replication group has a leader while a majority of its nodes is running and connected. No
 * acknowledged write is lost, whatever happens to the nodes.
 *
 * <p>A method that changes the replication group returns when all nodes know the change. One thread
 * at a time may call these, while any number of clients work. They throw {@link
 * IllegalArgumentException} for a server that is not a node of this replication group.
 */
public final class EmbeddedReplicationGroup implements AutoCloseable {
  private final EmbeddedCluster shard;

  private EmbeddedReplicationGroup(EmbeddedCluster shard) {
    this.shard = shard;
  }

  /** All nodes, stopped ones included. The first is the initial leader. */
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
    return shard.masters().stream()
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalStateException(
                    "the replication group has no leader: a majority of its nodes is stopped or partitioned"));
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
  public String uri() {
    MiniRedis last =
        nodes().stream()
            .filter(MiniRedis::isRunning)
            .reduce((earlier, later) -> later)
            .orElseThrow(() -> new IllegalStateException("no node is running"));
    return ConnectionUri.of(config(last), leaderPort(last), 0);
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

  /** The name by which clients ask the Sentinels: {@code mymaster}, unless a setting changes it. */
  public String masterName() {
    return config(node(0)).get(Settings.SENTINEL_MASTER_NAME);
  }

  /** The password of the Sentinels: empty, unless {@code sentinel-password} sets one. */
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
    return node(shard.indexOf(node)).engine().config();
  }

  /** Runs a command on the leader: see {@link MiniRedis#execute(String...)}. */
  public Reply execute(String... words) {
    return leader().execute(words);
  }

  /** Runs a command in another database, counted from 0. */
  public Reply execute(int database, String... words) {
    return leader().execute(database, words);
  }

  /**
   * The commands that clients have sent to any node, in one order.
   *
   * @throws IllegalStateException if the replication group has no {@linkplain Builder#journal
   *     journal}
   */
  public Journal journal() {
    return shard.journal();
  }

  /** Describes the keys and the last commands: see {@link MiniRedis#report}. */
  public String report() {
    return shard.report();
  }

  /** The clock that all nodes share. */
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

  /** Stops a node as a crash does. A replica takes over from a leader, if a majority remains. */
  public void stop(MiniRedis node) {
    shard.stop(node);
  }

  /**
   * Starts a stopped node on its old ports, with the replicated data.
   *
   * @return the new server, which replaces the stopped one in {@link #nodes}
   * @throws IllegalStateException if the node is running
   */
  public MiniRedis start(MiniRedis node) {
    return shard.start(node);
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
  public void reset() {
    shard.reset();
  }

  /**
   * Captures the roles of the nodes, and the state of each as {@link MiniRedis#snapshot} does.
   *
   * @throws IllegalStateException if the replication group is closed, or has no leader
   */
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
  public void restore(ServerSnapshot snapshot) {
    shard.restore(snapshot);
  }

  /**
   * Sets the state that {@link #reset()} returns to from now on: see {@link MiniRedis#setBaseline}.
   *
   * @throws IllegalArgumentException if {@link #restore} would refuse the snapshot
   */
  public void setBaseline(ServerSnapshot snapshot) {
    shard.setBaseline(snapshot);
  }

  /** The state that {@link #reset()} returns to; empty if that is the initial state. */
  public Optional<ServerSnapshot> baseline() {
    return shard.baseline();
  }

  /** Stops all nodes. */
  @Override
  public void close() {
    shard.close();
  }

  /** Configures and starts a replication group. Each node has one event loop and free ports. */
  public static final class Builder {
    private static final int MAX_NODES = 11;

    private final EmbeddedCluster.Builder shard = new EmbeddedCluster.Builder(1);

    Builder(int nodes) {
      shard.replicas(EmbeddedCluster.Builder.within("nodes", nodes, 1, MAX_NODES) - 1);
    }

    /** Sets a setting of all nodes, by its name in redis.conf. */
    public Builder config(String name, String... values) {
      return eachNode(node -> node.config(name, values));
    }

    /**
     * The most heap that all nodes take together, in bytes: see {@link
     * MiniRedis.Builder#heapLimit}. Each node has an equal part.
     */
    public Builder heapLimit(long bytes) {
      return eachNode(node -> node.heapLimit(bytes));
    }

    /** Keeps one {@link Journal} for all nodes: see {@link MiniRedis.Builder#journal()}. */
    public Builder journal() {
      return eachNode(MiniRedis.Builder::journal);
    }

    /** Configures all nodes: password, clock, settings. Their ports are chosen automatically. */
    public Builder eachNode(Consumer<MiniRedis.Builder> more) {
      shard.eachNode(more);
      return this;
    }

    /**
     * Starts the nodes, and returns when the first one leads.
     *
     * @throws io.miniredis.server.settings.ConfigException if a setting is invalid
     */
    public EmbeddedReplicationGroup start() {
      return new EmbeddedReplicationGroup(new EmbeddedCluster(shard, false));
    }
  }
}

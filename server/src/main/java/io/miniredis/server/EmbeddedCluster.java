package io.miniredis.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.miniredis.backport.Lists;
import io.miniredis.server.ServerSnapshot.Shard;
import io.miniredis.server.cluster.ClusterNode;
import io.miniredis.server.cluster.local.LocalNetwork;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.cluster.topology.ClusterLayout;
import io.miniredis.server.cluster.topology.SlotSet;
import io.miniredis.server.command.shared.ServerParts;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Setting;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.clock.AdjustableClock;
import io.miniredis.server.engine.clock.MonotonicMillis;
import io.miniredis.server.engine.host.ClockAdvancer;
import io.miniredis.server.engine.journal.CommandJournal;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.net.PortReservation;
import io.miniredis.server.settings.ConfigException;
import io.miniredis.server.value.bytes.HashSlot;
import io.miniredis.server.value.bytes.Slice;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A Redis Cluster within this JVM, for tests. Its nodes are ordinary servers that redirect,
 * replicate and move slots as those of a real cluster do; only their logs are in memory. No
 * acknowledged write is lost, whatever happens to the nodes.
 *
 * <pre>{@code
 * try (EmbeddedCluster cluster = MiniRedis.cluster(3).replicas(1).start()) {
 *   RedisClusterClient client = RedisClusterClient.create(cluster.uri());
 *   cluster.stop(cluster.masterOf("cart:7"));
 * }
 * }</pre>
 *
 * <p>A method that changes the cluster returns when all nodes know the change. One thread at a time
 * may call these, while any number of clients work. They throw {@link IllegalArgumentException} for
 * a server that is no node of this cluster.
 */
public final class EmbeddedCluster implements AutoCloseable {
  private final Consumer<MiniRedis.Builder> settings;
  private final boolean hasSlots; // false within an EmbeddedReplicationGroup
  private final LocalNetwork network;
  private final List<MiniRedis> nodes = new CopyOnWriteArrayList<>();
  private final List<NodeAddress> addresses = new ArrayList<>();
  private final List<List<NodeAddress>> groups = new ArrayList<>();
  private final Map<Integer, PortReservation> stoppedPorts = new ConcurrentHashMap<>(); // by node
  final int size; // the number of nodes
  final AdjustableClock time;
  final @Nullable CommandJournal journal;
  final ClockAdvancer clockAdvancer;
  private volatile @Nullable ServerSnapshot baseline;
  private volatile boolean closed;

  EmbeddedCluster(Builder builder, boolean hasSlots) {
    this.hasSlots = hasSlots;
    network = hasSlots ? new LocalNetwork() : LocalNetwork.withMajorities();
    settings = builder.settings;
    size = builder.masters * (1 + builder.replicas);
    time = new AdjustableClock(nodeBuilder().clock);
    journal = CommandJournal.of(nodeBuilder().config());
    clockAdvancer =
        new ClockAdvancer(
            () -> running().map(MiniRedis::engine).toList(),
            time,
            () -> running().forEach(MiniRedis::awaitQuiescence));
    try {
      IntStream.range(0, builder.masters).forEach(i -> groups.add(new ArrayList<>()));
      for (int i = 0; i < size; i++) {
        MiniRedis node =
            nodeBuilder()
                .port(0)
                .config("sentinel-port", "0")
                .config("leader-port", "0")
                .buildNode(this);
        nodes.add(node);
        addresses.add(new NodeAddress(node.host(), node.port(), 0));
        groups.get(i % builder.masters).add(Lists.last(addresses));
      }
      nodes.forEach(node -> join(node.parts(), node.port()));
      converge();
    } catch (RuntimeException | Error e) {
      close();
      throw e;
    }
  }

  private MiniRedis.Builder nodeBuilder() {
    MiniRedis.Builder builder =
        MiniRedis.builder().config("io-threads", "1").config("cluster-snapshot-log-size", "4mb");
    settings.accept(builder);
    if (builder.freeTlsPort) {
      throw new ConfigException("an embedded " + kind() + " does not support TLS");
    }
    return builder.config("cluster-enabled", hasSlots ? "yes" : "no");
  }

  private String kind() {
    return hasSlots ? "cluster" : "replication group";
  }

  private String shape() {
    return hasSlots
        ? String.format(
            Locale.ROOT,
            "a cluster with masters=%d and replicas=%d",
            groups.size(),
            size / groups.size() - 1)
        : "a replication group of " + size + " nodes";
  }

  /** Makes the server with this port a node. */
  void join(ServerParts server, int port) {
    NodeAddress self = addresses.get(indexOf(port));
    try {
      server.join(
          hasSlots
              ? ClusterLayout.founding(self, groups, null)
              : ClusterLayout.withoutSlots(self, groups.get(0), null),
          network);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The hash slot of a key, 0 to 16383. */
  public static int slotOf(String key) {
    return HashSlot.of(Slice.of(key.getBytes(UTF_8)));
  }

  /** All nodes, stopped ones included: first the initial masters, in the order of their slots. */
  public List<MiniRedis> nodes() {
    return List.copyOf(nodes);
  }

  /** One of the {@link #nodes}, counted from 0. */
  public MiniRedis node(int index) {
    return nodes.get(index);
  }

  /** {@code host:port} of all nodes. */
  public List<String> addresses() {
    return addresses.stream().map(NodeAddress::endpoint).toList();
  }

  /** The URI of a running node, from which a client discovers the others. */
  public String uri() {
    return running()
        .findFirst()
        .orElseThrow(() -> new IllegalStateException("no node is running"))
        .uri();
  }

  /** The masters that are running and not cut off. */
  public List<MiniRedis> masters() {
    return running()
        .filter(node -> clusterNode(node).hasLeader() && clusterNode(node).isMaster())
        .toList();
  }

  /**
   * The master that serves a key.
   *
   * @throws IllegalStateException if there is none
   */
  public MiniRedis masterOf(String key) {
    int slot = slotOf(key);
    return masters().stream()
        .filter(master -> slotsOf(master).contains(slot))
        .findFirst()
        .orElseThrow(() -> new IllegalStateException("no master serves the slot " + slot));
  }

  /** The running replicas in the shard of a node. */
  public List<MiniRedis> replicasOf(MiniRedis node) {
    List<NodeAddress> group = groups.get(indexOf(node) % groups.size());
    return running()
        .filter(
            other -> group.contains(clusterNode(other).self()) && !clusterNode(other).isMaster())
        .toList();
  }

  /**
   * Runs a command on the master of its keys, or on the first master if it has none: see {@link
   * MiniRedis#execute(String...)}.
   */
  public Reply execute(String... words) {
    MiniRedis first =
        masters().stream()
            .findFirst()
            .orElseThrow(() -> new IllegalStateException("no master is running"));
    try {
      return first.execute(words);
    } catch (CommandException e) {
      String error = String.valueOf(e.getMessage());
      if (!error.startsWith("MOVED ")) {
        throw e;
      }
      return node(indexOf(Integer.parseInt(error.substring(error.lastIndexOf(':') + 1))))
          .execute(words);
    }
  }

  /**
   * The commands that clients have sent to any node, in one order. A command that was redirected is
   * there twice.
   *
   * @throws IllegalStateException if the cluster has no {@linkplain Builder#journal journal}
   */
  public Journal journal() {
    return Journal.of(journal, node(0).engine().commands());
  }

  /** Describes the keys of each master and the last commands: see {@link MiniRedis#report}. */
  public String report() {
    List<String> parts = new ArrayList<>();
    masters().forEach(master -> parts.add("Node " + indexOf(master) + ". " + master.keys()));
    if (journal != null) {
      parts.add(journal().toString());
    }
    return String.join("\n", parts);
  }

  /** The clock that all nodes share. */
  public ServerClock clock() {
    return node(0).clock();
  }

  /**
   * Promotes a replica as CLUSTER FAILOVER does: clients are redirected, and get no error.
   *
   * @param node the replica, or a master whose first replica is meant
   * @return the new master
   * @throws IllegalStateException if there is no such replica, or it cannot reach its master
   */
  public MiniRedis failover(MiniRedis node) {
    MiniRedis current = node(indexOf(node));
    MiniRedis successor =
        replicasOf(current).stream()
            .filter(
                replica ->
                    clusterNode(replica).hasLeader()
                        && (replica == current || clusterNode(current).isMaster()))
            .findFirst()
            .orElseThrow(
                () ->
                    new IllegalStateException(
                        "a failover needs a replica that is connected to its master"));
    change(() -> clusterNode(successor).failover());
    return successor;
  }

  /**
   * Moves slots with their keys to a master, as CLUSTER MIGRATION does. Clients may keep writing.
   *
   * @param first the first slot, from 0
   * @param last the last slot, included; at most 16383
   * @throws IllegalStateException if the target is no master, or a slot has none
   */
  public void moveSlots(int first, int last, MiniRedis target) {
    move(SlotSet.range(first, last), node(indexOf(target)));
  }

  private void move(SlotSet slots, MiniRedis target) {
    List<MiniRedis> masters = masters();
    if (!masters.contains(target)) {
      throw new IllegalStateException("slots can only move to a running master");
    }
    SlotSet orphaned = masters.stream().map(EmbeddedCluster::slotsOf).reduce(slots, SlotSet::minus);
    if (!orphaned.isEmpty()) {
      throw new IllegalStateException("no master serves the slots " + orphaned);
    }
    for (MiniRedis source : masters) {
      SlotSet share = slots.intersection(slotsOf(source));
      if (source != target && !share.isEmpty()) {
        change(
            () -> {
              clusterNode(target).importer().start(share).await();
              if (!clusterNode(source).awaitTrimmed()) {
                throw new IllegalStateException(
                    "the keys of the slots " + share + " are still on their old node");
              }
            });
      }
    }
  }

  /**
   * Stops a node as a crash does. A replica takes over from a master; without one the cluster is
   * down until the node {@linkplain #start starts} again.
   */
  public void stop(MiniRedis node) {
    int index = indexOf(node);
    network.setConnected(List.of(addresses.get(index)), false);
    closeKeepingPorts(index);
    converge();
  }

  private void closeKeepingPorts(int index) {
    node(index).close();
    Config config = node(index).engine().config();
    stoppedPorts.computeIfAbsent(
        index,
        unused ->
            new PortReservation(
                addresses.get(index).port(),
                config.integer(Settings.SENTINEL_PORT),
                config.integer(Settings.LEADER_PORT)));
  }

  /**
   * Starts a stopped node on its old port, with the data of its shard.
   *
   * @return the new server, which replaces the stopped one in {@link #nodes}
   * @throws IllegalStateException if the node is running
   */
  public MiniRedis start(MiniRedis node) {
    int index = indexOf(node);
    if (node(index).isRunning()) {
      throw new IllegalStateException("the node is running");
    }
    closeKeepingPorts(index); // waits for a SHUTDOWN that is under way
    network.setConnected(List.of(addresses.get(index)), true);
    MiniRedis.Builder builder = nodeBuilder().port(addresses.get(index).port());
    for (Setting<Integer> port : List.of(Settings.SENTINEL_PORT, Settings.LEADER_PORT)) {
      builder.config(port.name(), node(index).engine().config().text(port));
    }
    nodes.set(index, builder.buildNode(this));
    requireNonNull(stoppedPorts.remove(index)).close();
    skipTicks(MonotonicMillis::now);
    converge();
    return node(index);
  }

  /**
   * Cuts nodes off from all other nodes until {@link #heal}. Clients still reach them, and get
   * CLUSTERDOWN. Replicas take over from masters that are cut off.
   */
  public void partition(MiniRedis... minority) {
    network.setConnected(
        Stream.of(minority).map(node -> addresses.get(indexOf(node))).toList(), false);
    converge();
  }

  /** Ends all partitions. */
  public void heal() {
    network.setConnected(addresses, true);
    converge();
  }

  /**
   * Resets the cluster for the next test: it {@linkplain #restore restores} its {@linkplain
   * #setBaseline baseline}. Without one all nodes run, in their first roles and with their first
   * slots, and each is reset as by {@link MiniRedis#reset()}.
   *
   * @throws IllegalStateException if the cluster is closed
   */
  public void reset() {
    ServerSnapshot target = baseline;
    if (target != null) {
      restore(target);
      return;
    }
    List<Shard> shards =
        IntStream.range(0, groups.size())
            .mapToObj(i -> new Shard(i, SlotSet.share(i, groups.size())))
            .toList();
    restoreRoles(shards);
    for (MiniRedis node : nodes) { // masters first: replicas must not get older writes afterwards
      reset(node, () -> node.resetNode(MiniRedis.Connections.KEEP));
    }
    restoreSlots(shards);
  }

  /**
   * Captures the roles and slots of the nodes, and the state of each as {@link MiniRedis#snapshot}
   * does. The shards are captured one after the other.
   *
   * @throws IllegalStateException if the cluster is closed, or a slot has no master
   */
  public ServerSnapshot snapshot() {
    requireOpen();
    converge();
    List<Shard> shards =
        masters().stream()
            .map(master -> new Shard(indexOf(master), slotsOf(master)))
            .sorted(Comparator.comparingInt(shard -> shard.master() % groups.size()))
            .toList();
    if (shards.size() < groups.size()
        || !shards.stream().map(Shard::slots).reduce(SlotSet.ALL, SlotSet::minus).isEmpty()) {
      throw new IllegalStateException("a snapshot needs a master for each shard and each slot");
    }
    List<ServerState> ofMasters =
        shards.stream().map(shard -> node(shard.master()).captureNode(true)).toList();
    List<ServerState> states = new ArrayList<>();
    for (int i = 0; i < size; i++) {
      ServerState ofMaster = ofMasters.get(i % groups.size());
      if (shards.get(i % groups.size()).master() == i) {
        states.add(ofMaster);
      } else {
        states.add(node(i).isRunning() ? node(i).captureNode(false) : ofMaster.withoutData());
      }
    }
    return new ServerSnapshot(states, shards, shape());
  }

  /**
   * Returns to the state of a snapshot: all nodes run, with the roles and slots of that moment, and
   * each is restored as by {@link MiniRedis#restore}.
   *
   * @throws IllegalArgumentException if the snapshot is of a single server, or of a cluster with
   *     other numbers of masters or replicas; nothing changes then
   * @throws IllegalStateException if the cluster is closed
   */
  public void restore(ServerSnapshot snapshot) {
    requireFits(snapshot);
    restoreRoles(snapshot.shards);
    if (snapshot.shards.stream().anyMatch(s -> !slotsOf(node(s.master())).equals(s.slots()))) {
      restoreNodes(i -> snapshot.nodes.get(i).withoutData()); // a test's limits may hinder a move
    }
    restoreSlots(snapshot.shards);
    restoreNodes(snapshot.nodes::get);
  }

  /**
   * Sets the state that {@link #reset()} returns to from now on: see {@link MiniRedis#setBaseline}.
   *
   * @throws IllegalArgumentException if {@link #restore} would refuse the snapshot
   */
  public void setBaseline(ServerSnapshot snapshot) {
    requireFits(snapshot);
    baseline = snapshot;
  }

  /** The state that {@link #reset()} returns to; empty if that is the initial state. */
  public Optional<ServerSnapshot> baseline() {
    return Optional.ofNullable(baseline);
  }

  private void requireFits(ServerSnapshot snapshot) {
    snapshot.requireShape(shape());
    IntStream.range(0, size).forEach(i -> snapshot.nodes.get(i).requireFits(node(i).engine()));
  }

  private void requireOpen() {
    if (closed) {
      throw new IllegalStateException("the " + kind() + " is closed");
    }
  }

  private void restoreRoles(List<Shard> shards) {
    requireOpen();
    running().forEach(node -> node.engine().busy().forceKill());
    heal();
    nodes.stream().filter(node -> !node.isRunning()).forEach(this::start);
    shards.stream()
        .map(shard -> node(shard.master()))
        .filter(node -> !clusterNode(node).isMaster())
        .forEach(this::failover);
    clockAdvancer.restore();
    skipTicks(MonotonicMillis::nextUnstamped);
  }

  /** Brings all nodes to the latest tick of any, since they share the due times of jobs. */
  private void skipTicks(ToLongFunction<MonotonicMillis> tick) {
    List<MonotonicMillis> clocks = running().map(node -> node.engine().monotonicMillis()).toList();
    clocks.stream()
        .mapToLong(tick)
        .max()
        .ifPresent(latest -> clocks.forEach(clock -> clock.skipTo(latest)));
  }

  private void restoreNodes(IntFunction<ServerState> states) {
    for (int i = 0; i < size; i++) {
      MiniRedis node = node(i);
      ServerState state = states.apply(i);
      reset(node, () -> node.restoreNode(MiniRedis.Connections.KEEP, state));
    }
  }

  private static void reset(MiniRedis node, Runnable reset) {
    clusterNode(node).reset(reset);
    clusterNode(node).sync();
  }

  private void restoreSlots(List<Shard> shards) {
    shards.forEach(shard -> change(() -> clusterNode(node(shard.master())).slots().closeAll()));
    shards.forEach(shard -> restoreSlots(node(shard.master()), shard.slots()));
  }

  private void restoreSlots(MiniRedis master, SlotSet slots) {
    SlotSet unassigned = slots.minus(clusterNode(master).topology().assigned());
    if (!unassigned.isEmpty()) {
      change(() -> clusterNode(master).slots().add(unassigned));
    }
    move(slots, master);
  }

  /** Stops all nodes. */
  @Override
  public void close() {
    closed = true;
    running().forEach(node -> node.engine().busy().forceKill());
    network.setConnected(addresses, false);
    nodes.forEach(MiniRedis::close);
    stoppedPorts.values().forEach(PortReservation::close);
    network.deleteLogs();
  }

  private void change(Runnable work) {
    try {
      work.run();
    } catch (CommandError e) {
      throw new IllegalStateException(e.line(), e);
    }
    converge();
  }

  private void converge() {
    running().forEach(node -> clusterNode(node).sync());
    running().forEach(node -> clusterNode(node).refresh());
  }

  private Stream<MiniRedis> running() {
    return nodes.stream().filter(MiniRedis::isRunning);
  }

  int indexOf(MiniRedis node) {
    ClusterNode joined = node.parts().cluster().node();
    return indexOf(joined == null ? node.port() : joined.self().port());
  }

  private int indexOf(int port) {
    return IntStream.range(0, addresses.size())
        .filter(i -> addresses.get(i).port() == port)
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "the server on port " + port + " is not a node of this " + kind()));
  }

  private static ClusterNode clusterNode(MiniRedis node) {
    return requireNonNull(node.parts().cluster().node());
  }

  private static SlotSet slotsOf(MiniRedis node) {
    return clusterNode(node).topology().own().slots();
  }

  /** Configures and starts a cluster. Each node has one event loop and a free port. */
  public static final class Builder {
    private static final int MAX_MASTERS = 100;
    private static final int MAX_REPLICAS = 10;

    private final int masters;
    private int replicas;
    private Consumer<MiniRedis.Builder> settings = node -> {};

    Builder(int masters) {
      this.masters = within("masters", masters, 1, MAX_MASTERS);
    }

    /** The number of replicas of each master, 0 (the default) to 10. */
    public Builder replicas(int count) {
      replicas = within("replicas", count, 0, MAX_REPLICAS);
      return this;
    }

    /** Sets a setting of all nodes, by its name in redis.conf. */
    public Builder config(String name, String... values) {
      return eachNode(node -> node.config(name, values));
    }

    /**
     * The maximum heap that all nodes take together, in bytes: see {@link
     * MiniRedis.Builder#heapLimit}. Each node has an equal part.
     */
    public Builder heapLimit(long bytes) {
      return eachNode(node -> node.heapLimit(bytes));
    }

    /** Keeps one {@link Journal} for all nodes: see {@link MiniRedis.Builder#journal()}. */
    public Builder journal() {
      return eachNode(MiniRedis.Builder::journal);
    }

    /** Configures all nodes: password, clock, settings. The cluster chooses their ports. */
    public Builder eachNode(Consumer<MiniRedis.Builder> more) {
      settings = settings.andThen(more);
      return this;
    }

    /**
     * Starts the nodes, and returns when all slots are served.
     *
     * @throws io.miniredis.server.settings.ConfigException if a setting is invalid
     */
    public EmbeddedCluster start() {
      return new EmbeddedCluster(this, true);
    }

    static int within(String name, int value, int min, int max) {
      if (value < min || value > max) {
        throw new IllegalArgumentException(
            name + " must be from " + min + " to " + max + ", was " + value);
      }
      return value;
    }
  }
}

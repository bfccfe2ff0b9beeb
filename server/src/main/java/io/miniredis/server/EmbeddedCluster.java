package io.miniredis.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.miniredis.backport.Lists;
import io.miniredis.server.NodeOptions.Ports;
import io.miniredis.server.ServerSnapshot.Shard;
import io.miniredis.server.cluster.ClusterNode;
import io.miniredis.server.cluster.MemberMode;
import io.miniredis.server.cluster.local.LocalNetwork;
import io.miniredis.server.cluster.slots.MigrationTask;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.cluster.topology.ClusterLayout;
import io.miniredis.server.cluster.topology.SlotSet;
import io.miniredis.server.command.shared.ServerParts;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.ConnectionUri;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.clock.AdjustableClock;
import io.miniredis.server.engine.clock.MonotonicMillis;
import io.miniredis.server.engine.spec.AclCategory;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.faults.FaultCheck;
import io.miniredis.server.net.PortReservation;
import io.miniredis.server.settings.ConfigException;
import io.miniredis.server.testserver.ClockAdvancer;
import io.miniredis.server.testserver.journal.CommandJournal;
import io.miniredis.server.testserver.net.FaultTracker;
import io.miniredis.server.testserver.usage.ClientUsage;
import io.miniredis.server.value.bytes.HashSlot;
import io.miniredis.server.value.bytes.Slice;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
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
 *   cluster.masterOf("cart:7").takeDown();
 * }
 * }</pre>
 *
 * <p>A method that changes the cluster returns when all nodes know the change, and so do {@link
 * MiniRedis#takeDown} and {@link MiniRedis#bringUp} of a node. One thread at a time may call these,
 * while any number of clients work. They throw {@link IllegalArgumentException} for a server that
 * is not a node of this cluster.
 *
 * <p>Cluster mode is <b>experimental</b>: a minor release may change how the nodes behave.
 */
public final class EmbeddedCluster implements AutoCloseable {
  private final NodeOptions options;
  private final boolean hasSlots; // false within an EmbeddedReplicationGroup
  private final LocalNetwork network;
  private final List<EmbeddedNode> nodes = new CopyOnWriteArrayList<>();
  private final List<NodeAddress> addresses = new ArrayList<>();
  private final List<List<NodeAddress>> groups = new ArrayList<>();
  private final Map<Integer, PortReservation> reservedPorts = new ConcurrentHashMap<>(); // by node
  final int size; // the number of nodes
  final AdjustableClock time;
  final @Nullable CommandJournal journal;
  final ClientUsage usage;
  final FaultTracker faultTracker = new FaultTracker();
  final ClockAdvancer clockAdvancer;
  private volatile @Nullable ServerSnapshot baseline;
  private volatile boolean closed;

  EmbeddedCluster(NodeOptions options) {
    this.options = options;
    hasSlots = options.hasSlots;
    size = options.size;
    network = hasSlots ? new LocalNetwork() : LocalNetwork.withMajorities();
    time = new AdjustableClock(options.common().environment.clock());
    journal = CommandJournal.of(options.common().config());
    usage = new ClientUsage(options.common().config());
    clockAdvancer =
        new ClockAdvancer(
            () -> running().map(EmbeddedCluster::engine).toList(),
            time,
            () -> running().forEach(node -> node.server().awaitQuiescence()));
    Map<Integer, EmbeddedServer> onFreePorts = new HashMap<>();
    try {
      startNodes(onFreePorts);
      converge();
    } catch (RuntimeException | Error e) {
      close();
      onFreePorts.values().forEach(EmbeddedServer::close);
      throw e;
    }
  }

  /**
   * A node needs the addresses of all to join, so those with a free port listen first. One with a
   * fixed port joins before it listens: a client may be trying that port already.
   */
  private void startNodes(Map<Integer, EmbeddedServer> onFreePorts) {
    IntStream.range(0, options.masters).forEach(i -> groups.add(new ArrayList<>()));
    String host = ConnectionUri.host(options.common().config());
    for (int i = 0; i < size; i++) {
      int port = options.port(Settings.PORT, i);
      if (port == 0) {
        EmbeddedServer server = startServer(i);
        onFreePorts.put(i, server);
        port = server.port();
      }
      addresses.add(new NodeAddress(host, port, 0));
      groups.get(i % options.masters).add(Lists.last(addresses));
    }
    for (int i = 0; i < size; i++) {
      EmbeddedServer listening = onFreePorts.get(i);
      if (listening != null) {
        join(listening.parts(), listening.port());
      }
      nodes.add(new EmbeddedNode(this, listening == null ? startServer(i) : listening));
    }
  }

  private EmbeddedServer startServer(int index) {
    return new EmbeddedServer(
        options.node(
            options.port(Settings.PORT, index),
            options.port(Settings.SENTINEL_PORT, index),
            options.port(Settings.LEADER_PORT, index)),
        this);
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
      MemberMode.join(
          server,
          hasSlots
              ? ClusterLayout.amongShards(self, groups, null)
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

  /**
   * All nodes, also those that are down: first the initial masters, in the order of their slots.
   */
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

  /** The address that the nodes listen on: see {@link MiniRedis#host}. */
  public String host() {
    return node(0).host();
  }

  /**
   * The port of the first running node, from which a client discovers the others.
   *
   * @throws IllegalStateException if no node is running
   */
  public int port() {
    return firstRunning().port();
  }

  /**
   * The URI of the first running node, from which a client discovers the others.
   *
   * @throws IllegalStateException if no node is running
   */
  public String uri() {
    return firstRunning().uri();
  }

  private MiniRedis firstRunning() {
    return running().findFirst().orElseThrow(() -> new IllegalStateException("no node is running"));
  }

  /** Whether any node runs: false while all are down, and after {@link #stop}. */
  public boolean isRunning() {
    return running().findAny().isPresent();
  }

  /** The masters that are running and not cut off. */
  public List<MiniRedis> masters() {
    return running()
        .filter(node -> clusterNode(node).hasLeader() && clusterNode(node).isMaster())
        .map(MiniRedis.class::cast)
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
        .map(MiniRedis.class::cast)
        .toList();
  }

  /**
   * Runs a command on the master of its keys, or on the first master if it has none: see {@link
   * MiniRedis#execute(String...)}.
   *
   * @throws IllegalArgumentException also for a command on all keys, such as KEYS or FLUSHALL, if
   *     there are several masters: run it on each of {@link #masters}
   */
  public Reply execute(String... words) {
    return execute(Arrays.stream(words).map(word -> word.getBytes(UTF_8)).toArray(byte[][]::new));
  }

  /** Runs a command with binary arguments: see {@link #execute(String...)}. */
  public Reply execute(byte[]... words) {
    requireOpen();
    CommandSpec spec = EmbeddedCommands.specOf(engine(node(0)), List.of(words));
    if (options.masters > 1 && spec != null && coversAllKeys(spec)) {
      throw new IllegalArgumentException(
          spec.name() + " would see the keys of one master only: run it on each of masters()");
    }
    return onMaster(master -> master.execute(words));
  }

  private static boolean coversAllKeys(CommandSpec spec) {
    return spec.categories().contains(AclCategory.KEYSPACE)
        && !spec.hasKeys()
        && spec.tips().stream().anyMatch(tip -> tip.startsWith("request_policy:"));
  }

  private Reply onMaster(Function<MiniRedis, Reply> command) {
    MiniRedis first =
        masters().stream()
            .findFirst()
            .orElseThrow(() -> new IllegalStateException("no master is running"));
    try {
      return command.apply(first);
    } catch (CommandException e) {
      String error = String.valueOf(e.getMessage());
      if (!error.startsWith("MOVED ")) {
        throw e;
      }
      return command.apply(
          node(indexOf(Integer.parseInt(error.substring(error.lastIndexOf(':') + 1)))));
    }
  }

  /**
   * The commands that clients have sent to any node, in one order. A command that was redirected is
   * there twice.
   *
   * @throws IllegalStateException if the cluster has no {@linkplain ServerOptions#journal()
   *     journal}
   */
  public Journal journal() {
    return Journal.of(journal, engine(node(0)).commands(), usage);
  }

  /** Opens a check that the faults of all nodes fire: see {@link MiniRedis#checkFaults}. */
  public FaultCheck checkFaults() {
    return faultTracker.openCheck();
  }

  /** Describes the keys of each master and the last commands: see {@link MiniRedis#report}. */
  public String report() {
    List<String> parts = new ArrayList<>();
    masters()
        .forEach(
            master ->
                parts.add("Node " + indexOf(master) + ". " + EmbeddedServer.of(master).keys()));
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
    change(() -> await(successor, ClusterNode::failover));
    return successor;
  }

  /**
   * Moves slots with their keys to a master, as CLUSTER MIGRATION does. Clients may keep writing.
   *
   * @param first the first slot, from 0
   * @param last the last slot, included; at most 16383
   * @throws IllegalStateException if the target is not a master, or a slot has none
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
              await(
                  target,
                  node -> node.importer().start(share).thenCompose(MigrationTask::completion));
              if (!clusterNode(source).awaitTrimmed()) {
                throw new IllegalStateException(
                    "the keys of the slots " + share + " are still on their old node");
              }
            });
      }
    }
  }

  /** Ends the server of a node as a crash does. */
  void takeDown(EmbeddedNode node) {
    requireOpen();
    expectClient();
    int index = indexOf(node);
    network.setConnected(List.of(addresses.get(index)), false);
    closeKeepingPorts(index);
    converge();
  }

  /** A client meets the outage of one node on any other, and also after the failover. */
  private void expectClient() {
    faultTracker.expectAtEnd(
        "No client met the outage: none has ever connected to any node." + ClientUsage.ADVICE,
        () -> !usage.isMissing());
  }

  /** Ends the server of a node, and frees its ports. */
  void stopNode(EmbeddedNode node) {
    if (closed) {
      return;
    }
    int index = indexOf(node);
    network.setConnected(List.of(addresses.get(index)), false);
    node.server().close();
    PortReservation reserved = reservedPorts.remove(index);
    if (reserved != null) {
      reserved.close();
    }
    converge();
  }

  private void closeKeepingPorts(int index) {
    nodes.get(index).server().close();
    Config config = engine(node(index)).config();
    reservedPorts.computeIfAbsent(
        index,
        unused ->
            new PortReservation(
                addresses.get(index).port(),
                config.integer(Settings.SENTINEL_PORT),
                config.integer(Settings.LEADER_PORT)));
  }

  /** Gives a node a new server on its old ports, with the data of its shard. */
  void bringUp(EmbeddedNode node) {
    requireOpen();
    if (node.isRunning()) {
      throw new IllegalStateException("the server is running");
    }
    int index = indexOf(node);
    closeKeepingPorts(index); // waits for a SHUTDOWN that is under way
    network.setConnected(List.of(addresses.get(index)), true);
    Config old = engine(node).config();
    MiniRedis.Builder builder =
        options.node(
            addresses.get(index).port(),
            old.integer(Settings.SENTINEL_PORT),
            old.integer(Settings.LEADER_PORT));
    node.replaceServer(new EmbeddedServer(builder, this));
    requireNonNull(reservedPorts.remove(index)).close();
    skipTicks(MonotonicMillis::now);
    converge();
  }

  /**
   * Cuts nodes off from all other nodes until {@link #heal}. Clients still reach them, and get
   * CLUSTERDOWN. Replicas take over from masters that are cut off.
   *
   * @throws IllegalArgumentException if no node is named
   */
  public void partition(MiniRedis... minority) {
    requireOpen();
    if (minority.length == 0) {
      throw new IllegalArgumentException("partition needs the nodes to cut off");
    }
    expectClient();
    network.setConnected(
        Stream.of(minority).map(node -> addresses.get(indexOf(node))).toList(), false);
    converge();
  }

  /** Ends all partitions. */
  public void heal() {
    requireOpen();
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
    reset(MiniRedis.Connections.KEEP);
  }

  /** As {@link #reset()}, with a choice for the connections of clients. */
  public void reset(MiniRedis.Connections connections) {
    requireNonNull(connections, "connections");
    ServerSnapshot target = baseline;
    if (target != null) {
      restore(target, connections);
      return;
    }
    List<Shard> shards =
        IntStream.range(0, groups.size())
            .mapToObj(i -> new Shard(i, SlotSet.share(i, groups.size())))
            .toList();
    restoreRoles(shards);
    for (EmbeddedNode node : nodes) { // masters first: each replica waits for its master's reset
      reset(node, () -> node.server().resetNode(connections));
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
        shards.stream().map(shard -> nodes.get(shard.master()).server().captureNode(true)).toList();
    List<ServerState> states = new ArrayList<>();
    for (int i = 0; i < size; i++) {
      ServerState ofMaster = ofMasters.get(i % groups.size());
      if (shards.get(i % groups.size()).master() == i) {
        states.add(ofMaster);
      } else {
        states.add(
            node(i).isRunning()
                ? nodes.get(i).server().captureNode(false)
                : ofMaster.withoutData());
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
    restore(snapshot, MiniRedis.Connections.KEEP);
  }

  private void restore(ServerSnapshot snapshot, MiniRedis.Connections connections) {
    requireFits(snapshot);
    restoreRoles(snapshot.shards);
    if (snapshot.shards.stream().anyMatch(s -> !slotsOf(node(s.master())).equals(s.slots()))) {
      // a test's limits may hinder a move
      restoreNodes(i -> snapshot.nodes.get(i).withoutData(), MiniRedis.Connections.KEEP);
    }
    restoreSlots(snapshot.shards);
    restoreNodes(snapshot.nodes::get, connections);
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
    IntStream.range(0, size).forEach(i -> snapshot.nodes.get(i).requireFits(engine(node(i))));
  }

  void requireOpen() {
    if (closed) {
      throw new IllegalStateException("the " + options.kind() + " is closed");
    }
  }

  private void restoreRoles(List<Shard> shards) {
    requireOpen();
    running().forEach(node -> engine(node).busy().forceKill());
    heal();
    nodes.stream().filter(node -> !node.isRunning()).forEach(this::bringUp);
    shards.stream()
        .map(shard -> node(shard.master()))
        .filter(node -> !clusterNode(node).isMaster())
        .forEach(this::failover);
    clockAdvancer.restore();
    skipTicks(MonotonicMillis::nextUnstamped);
  }

  /** Brings all nodes to the latest tick of any, since they share the due times of jobs. */
  private void skipTicks(ToLongFunction<MonotonicMillis> tick) {
    List<MonotonicMillis> clocks = running().map(node -> engine(node).monotonicMillis()).toList();
    clocks.stream()
        .mapToLong(tick)
        .max()
        .ifPresent(latest -> clocks.forEach(clock -> clock.skipTo(latest)));
  }

  private void restoreNodes(IntFunction<ServerState> states, MiniRedis.Connections connections) {
    for (int i = 0; i < size; i++) {
      EmbeddedNode node = nodes.get(i);
      ServerState state = states.apply(i);
      reset(node, () -> node.server().restoreNode(connections, state));
    }
  }

  private static void reset(MiniRedis node, Runnable reset) {
    reset.run();
    clusterNode(node).usage().reset();
    await(node, ClusterNode::sync);
  }

  private void restoreSlots(List<Shard> shards) {
    shards.forEach(
        shard -> change(() -> await(node(shard.master()), node -> node.slots().closeAll())));
    shards.forEach(shard -> restoreSlots(node(shard.master()), shard.slots()));
  }

  private void restoreSlots(MiniRedis master, SlotSet slots) {
    SlotSet unassigned = slots.minus(clusterNode(master).topology().assigned());
    if (!unassigned.isEmpty()) {
      change(() -> await(master, node -> node.slots().add(unassigned)));
    }
    move(slots, master);
  }

  /** Stops all nodes for good, and frees everything. Has no effect if the cluster has stopped. */
  public void stop() {
    close();
  }

  /** The same as {@link #stop}, for try-with-resources. */
  @Override
  public void close() {
    closed = true;
    running().forEach(node -> engine(node).busy().forceKill());
    network.setConnected(addresses, false);
    nodes.forEach(node -> node.server().close());
    reservedPorts.values().forEach(PortReservation::close);
    network.deleteLogs();
  }

  boolean isClosed() {
    return closed;
  }

  /** The kind, the addresses of the nodes, and whether they have stopped. */
  @Override
  public String toString() {
    return "Mini-Redis "
        + options.kind()
        + " at "
        + String.join(",", addresses())
        + (closed ? " (stopped)" : "");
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
    running().forEach(node -> await(node, ClusterNode::sync));
    running().forEach(node -> clusterNode(node).refresh());
  }

  private Stream<EmbeddedNode> running() {
    return nodes.stream().filter(MiniRedis::isRunning);
  }

  int indexOf(MiniRedis node) {
    int index = nodes().indexOf(node);
    if (index < 0) {
      throw notANode(node.port());
    }
    return index;
  }

  private int indexOf(int port) {
    return IntStream.range(0, addresses.size())
        .filter(i -> addresses.get(i).port() == port)
        .findFirst()
        .orElseThrow(() -> notANode(port));
  }

  private IllegalArgumentException notANode(int port) {
    return new IllegalArgumentException(
        "the server on port " + port + " is not a node of this " + options.kind());
  }

  static Engine engine(MiniRedis node) {
    return EmbeddedServer.of(node).engine();
  }

  private static ClusterNode clusterNode(MiniRedis node) {
    return requireNonNull(MemberMode.node(EmbeddedServer.of(node).parts()));
  }

  private static void await(
      MiniRedis server, Function<ClusterNode, CompletableFuture<Void>> operation) {
    ClusterNode node = clusterNode(server);
    node.loop().await(() -> operation.apply(node));
  }

  private static SlotSet slotsOf(MiniRedis node) {
    return clusterNode(node).topology().own().slots();
  }

  /** Configures and starts a cluster. Each node has one event loop. */
  public static final class Builder extends ServerOptions<Builder> {
    private static final int MAX_MASTERS = 100;
    private static final int MAX_REPLICAS = 10;

    private final int masters;
    private int replicas;
    private Ports ports = Ports.of("ports");

    Builder(int masters) {
      this.masters = NodeOptions.within("masters", masters, 1, MAX_MASTERS);
    }

    @Override
    Builder self() {
      return this;
    }

    /** The number of replicas of each master, 0 (the default) to 10. */
    public Builder replicas(int count) {
      replicas = NodeOptions.within("replicas", count, 0, MAX_REPLICAS);
      return this;
    }

    /**
     * The port of each node, in the order of {@link EmbeddedCluster#nodes}: the masters, then the
     * first replica of each, and so on. 0 is a free port; with no ports, the default, all are free.
     */
    public Builder ports(int... ports) {
      this.ports = Ports.of("ports", ports);
      return this;
    }

    /**
     * Starts a new cluster, and returns when all slots are served. A failed start leaves nothing
     * running.
     *
     * @throws ConfigException if the nodes would not honor a setting, or there is not one port for
     *     each node
     * @throws UncheckedIOException if a port is taken
     */
    public EmbeddedCluster start() {
      int size = masters * (1 + replicas);
      return new EmbeddedCluster(
          new NodeOptions(this, masters, size, true, Map.of(Settings.PORT, ports)));
    }

    @Override
    public String toString() {
      return describe("a cluster (masters=" + masters + ", replicas=" + replicas + ")");
    }
  }
}

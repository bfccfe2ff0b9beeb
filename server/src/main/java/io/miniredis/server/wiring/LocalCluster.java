package io.miniredis.server.wiring;

import static java.util.Objects.requireNonNull;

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
import io.miniredis.server.engine.clock.MonotonicMillis;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.net.PortReservation;
import io.miniredis.server.testserver.ConnectionPolicy;
import io.miniredis.server.testserver.ServerState;
import io.miniredis.server.testserver.TestContext;
import io.miniredis.server.testserver.TestSupport;
import io.miniredis.server.testserver.journal.JournalView;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The nodes of an embedded cluster or replication group, on a network and logs in memory. {@code
 * EmbeddedCluster} specifies the operations. Each returns when all nodes know the change.
 */
public final class LocalCluster {
  /**
   * A shard of a cluster.
   *
   * @param master the index of its node
   */
  public record Shard(int master, SlotSet slots) {}

  /** The state of each node, and the roles and slots. */
  public record State(List<ServerState> nodes, List<Shard> shards) {}

  /** A place in the cluster. An outage ends its server, and a new one takes the place. */
  public static final class Node {
    private final int index;
    private final Set<String> runIds = ConcurrentHashMap.newKeySet(); // of all its servers
    private volatile Server server;

    private Node(int index, Server server) {
      this.index = index;
      this.server = server;
      runIds.add(server.engine().identity().runId());
    }

    private void replaceServer(Server successor) {
      runIds.add(successor.engine().identity().runId());
      server = successor;
    }

    public int index() {
      return index;
    }

    public Server server() {
      return server;
    }

    public TestSupport tests() {
      return server.testSupport();
    }

    /** The commands that any of its servers has received. */
    public JournalView journal() {
      return tests().sharedJournal().node(runIds::contains);
    }

    private boolean isRunning() {
      return server.isRunning();
    }
  }

  private final NodeOptions options;
  private final boolean hasSlots; // false for a replication group
  private final LocalNetwork network;
  private final List<Node> nodes = new CopyOnWriteArrayList<>();
  private final List<NodeAddress> addresses = new ArrayList<>();
  private final List<List<NodeAddress>> groups = new ArrayList<>();
  private final Map<Integer, PortReservation> reservedPorts = new ConcurrentHashMap<>(); // by node
  private final int size; // the number of nodes
  private final TestContext testContext;
  private volatile boolean closed;

  /** Starts all nodes. A failed start leaves nothing running. */
  public LocalCluster(NodeOptions options) {
    this.options = options;
    hasSlots = options.hasSlots;
    size = options.size;
    network = hasSlots ? new LocalNetwork() : LocalNetwork.withMajorities();
    testContext =
        TestContext.of(
            options.common.config,
            options.common.environment.clock(),
            () -> running().map(LocalCluster::engine).toList(),
            () -> running().forEach(node -> node.server().network().awaitQuiescence()));
    Map<Integer, Server> onFreePorts = new HashMap<>();
    try {
      startNodes(onFreePorts);
      converge();
    } catch (RuntimeException | Error e) {
      close();
      onFreePorts.values().forEach(Server::close);
      throw e;
    }
  }

  /**
   * A node needs the addresses of all to join, so those with a free port listen first. One with a
   * fixed port joins before it listens: a client may be trying that port already.
   */
  private void startNodes(Map<Integer, Server> onFreePorts) {
    IntStream.range(0, options.masters).forEach(i -> groups.add(new ArrayList<>()));
    String host = ConnectionUri.host(options.common.config);
    for (int i = 0; i < size; i++) {
      int port = options.port(Settings.PORT, i);
      if (port == 0) {
        Server server = startServer(i);
        onFreePorts.put(i, server);
        port = server.port();
      }
      addresses.add(new NodeAddress(host, port, 0));
      groups.get(i % options.masters).add(addresses.getLast());
    }
    for (int i = 0; i < size; i++) {
      Server listening = onFreePorts.get(i);
      if (listening != null) {
        join(listening.parts(), listening.port());
      }
      nodes.add(new Node(i, listening == null ? startServer(i) : listening));
    }
  }

  private Server startServer(int index) {
    return Server.start(
        options.node(
            this,
            options.port(Settings.PORT, index),
            options.port(Settings.SENTINEL_PORT, index),
            options.port(Settings.LEADER_PORT, index)));
  }

  TestContext testContext() {
    return testContext;
  }

  public int shardCount() {
    return groups.size();
  }

  /** Describes the kind and the number of nodes. */
  public String shape() {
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

  public List<Node> nodes() {
    return List.copyOf(nodes);
  }

  public Node node(int index) {
    return nodes.get(index);
  }

  public List<String> addresses() {
    return addresses.stream().map(NodeAddress::endpoint).toList();
  }

  public List<Node> masters() {
    return running()
        .filter(node -> clusterNode(node).hasLeader() && clusterNode(node).isMaster())
        .toList();
  }

  public List<Node> replicasOf(Node node) {
    List<NodeAddress> group = groups.get(node.index % groups.size());
    return running()
        .filter(
            other -> group.contains(clusterNode(other).self()) && !clusterNode(other).isMaster())
        .toList();
  }

  public String report() {
    List<String> parts = new ArrayList<>();
    masters().forEach(master -> parts.add("Node " + master.index + ". " + master.tests().keys()));
    if (testContext.journal() != null) {
      parts.add(node(0).tests().sharedJournal().toString());
    }
    return String.join("\n", parts);
  }

  public Node failover(Node current) {
    Node successor =
        replicasOf(current).stream()
            .filter(replica ->
                clusterNode(replica).hasLeader()
                    && (replica == current || clusterNode(current).isMaster()))
            .findFirst()
            .orElseThrow(() ->
                new IllegalStateException(
                    "a failover needs a replica that is connected to its master"));
    change(() -> await(successor, ClusterNode::failover));
    return successor;
  }

  public void move(SlotSet slots, Node target) {
    List<Node> masters = masters();
    if (!masters.contains(target)) {
      throw new IllegalStateException("slots can only move to a running master");
    }
    SlotSet orphaned = masters.stream().map(LocalCluster::slotsOf).reduce(slots, SlotSet::minus);
    if (!orphaned.isEmpty()) {
      throw new IllegalStateException("no master serves the slots " + orphaned);
    }
    for (Node source : masters) {
      SlotSet share = slots.intersection(slotsOf(source));
      if (source != target && !share.isEmpty()) {
        change(() -> {
          await(
              target, node -> node.importer().start(share).thenCompose(MigrationTask::completion));
          if (!clusterNode(source).awaitTrimmed()) {
            throw new IllegalStateException(
                "the keys of the slots " + share + " are still on their old node");
          }
        });
      }
    }
  }

  /** Ends the server of a node as a crash does. */
  public void takeDown(Node node) {
    requireOpen();
    testContext.usage().assertedAbsence(); // the run must have a client, on any node
    int index = node.index;
    network.setConnected(List.of(addresses.get(index)), false);
    closeKeepingPorts(index);
    converge();
  }

  /** Ends the server of a node, and frees its ports. */
  public void stopNode(Node node) {
    if (closed) {
      return;
    }
    int index = node.index;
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
  public void bringUp(Node node) {
    requireOpen();
    if (node.isRunning()) {
      throw new IllegalStateException("the server is running");
    }
    int index = node.index;
    closeKeepingPorts(index); // waits for a SHUTDOWN that is under way
    network.setConnected(List.of(addresses.get(index)), true);
    Config old = engine(node).config();
    StartOptions successor =
        options.node(
            this,
            addresses.get(index).port(),
            old.integer(Settings.SENTINEL_PORT),
            old.integer(Settings.LEADER_PORT));
    node.replaceServer(Server.start(successor));
    requireNonNull(reservedPorts.remove(index)).close();
    skipTicks(MonotonicMillis::now);
    converge();
  }

  public void partition(List<Node> minority) {
    requireOpen();
    if (minority.isEmpty()) {
      throw new IllegalArgumentException("partition needs the nodes to cut off");
    }
    testContext.usage().assertedAbsence(); // the run must have a client, on any node
    network.setConnected(minority.stream().map(node -> addresses.get(node.index)).toList(), false);
    converge();
  }

  public void heal() {
    requireOpen();
    network.setConnected(addresses, true);
    converge();
  }

  public void reset(ConnectionPolicy connections) {
    List<Shard> shards =
        IntStream.range(0, groups.size())
            .mapToObj(i -> new Shard(i, SlotSet.share(i, groups.size())))
            .toList();
    restoreRoles(shards);
    for (Node node : nodes) { // masters first: each replica waits for its master's reset
      reset(node, () -> node.tests().reset(connections));
    }
    restoreSlots(shards);
  }

  public State snapshot() {
    requireOpen();
    converge();
    List<Shard> shards =
        masters().stream()
            .map(master -> new Shard(master.index, slotsOf(master)))
            .sorted(Comparator.comparingInt(shard -> shard.master() % groups.size()))
            .toList();
    if (shards.size() < groups.size()
        || !shards.stream().map(Shard::slots).reduce(SlotSet.ALL, SlotSet::minus).isEmpty()) {
      throw new IllegalStateException("a snapshot needs a master for each shard and each slot");
    }
    List<ServerState> ofMasters =
        shards.stream().map(shard -> nodes.get(shard.master()).tests().capture(true)).toList();
    List<ServerState> states = new ArrayList<>();
    for (int i = 0; i < size; i++) {
      ServerState ofMaster = ofMasters.get(i % groups.size());
      if (shards.get(i % groups.size()).master() == i) {
        states.add(ofMaster);
      } else {
        states.add(
            node(i).isRunning() ? nodes.get(i).tests().capture(false) : ofMaster.withoutData());
      }
    }
    return new State(states, shards);
  }

  public void restore(State snapshot, ConnectionPolicy connections) {
    restoreRoles(snapshot.shards);
    if (snapshot.shards.stream().anyMatch(s -> !slotsOf(node(s.master())).equals(s.slots()))) {
      // a test's limits may hinder a move
      restoreNodes(i -> snapshot.nodes.get(i).withoutData(), ConnectionPolicy.KEEP);
    }
    restoreSlots(snapshot.shards);
    restoreNodes(snapshot.nodes::get, connections);
  }

  public void requireOpen() {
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
    testContext.clockAdvancer().restore();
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

  private void restoreNodes(IntFunction<ServerState> states, ConnectionPolicy connections) {
    for (int i = 0; i < size; i++) {
      Node node = nodes.get(i);
      ServerState state = states.apply(i);
      reset(node, () -> node.tests().restore(connections, state));
    }
  }

  private static void reset(Node node, Runnable reset) {
    reset.run();
    clusterNode(node).usage().reset();
    await(node, ClusterNode::sync);
  }

  private void restoreSlots(List<Shard> shards) {
    shards.forEach(
        shard -> change(() -> await(node(shard.master()), node -> node.slots().closeAll())));
    shards.forEach(shard -> restoreSlots(node(shard.master()), shard.slots()));
  }

  private void restoreSlots(Node master, SlotSet slots) {
    SlotSet unassigned = slots.minus(clusterNode(master).topology().assigned());
    if (!unassigned.isEmpty()) {
      change(() -> await(master, node -> node.slots().add(unassigned)));
    }
    move(slots, master);
  }

  public void close() {
    closed = true;
    running().forEach(node -> engine(node).busy().forceKill());
    network.setConnected(addresses, false);
    nodes.forEach(node -> node.server().close());
    reservedPorts.values().forEach(PortReservation::close);
    network.deleteLogs();
  }

  public boolean isClosed() {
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

  private Stream<Node> running() {
    return nodes.stream().filter(Node::isRunning);
  }

  /** The index of the node with this port. */
  public int indexOf(int port) {
    return IntStream.range(0, addresses.size())
        .filter(i -> addresses.get(i).port() == port)
        .findFirst()
        .orElseThrow(() -> notANode(port));
  }

  public IllegalArgumentException notANode(int port) {
    return new IllegalArgumentException(
        "the server on port " + port + " is not a node of this " + options.kind());
  }

  private static Engine engine(Node node) {
    return node.server().engine();
  }

  private static ClusterNode clusterNode(Node node) {
    return requireNonNull(MemberMode.node(node.server().parts()));
  }

  private static void await(Node server, Function<ClusterNode, CompletableFuture<Void>> operation) {
    ClusterNode node = clusterNode(server);
    node.loop().await(() -> operation.apply(node));
  }

  public static SlotSet slotsOf(Node node) {
    return clusterNode(node).topology().own().slots();
  }
}

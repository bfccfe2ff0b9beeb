package io.miniredis.server.cluster.simulation;

import static java.util.Objects.requireNonNull;

import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.cluster.topology.SlotSet;
import io.miniredis.server.engine.clock.Scheduler;
import io.miniredis.server.engine.clock.SimulatedScheduler;
import io.miniredis.server.testing.TestLogs;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/**
 * A replication group or a cluster of real nodes on the caller's thread, in virtual time. Nothing
 * happens except in {@link #runFor} and {@link #runUntil}, which throw when a check has failed.
 * {@code docs/internals/simulation.md} is the guide.
 */
final class Simulation implements AutoCloseable {
  private static final int FIRST_PORT = 7001;
  private static final int PATIENCE_MILLIS = 30_000;

  /**
   * @param shards 0 for a replication group
   * @param members of each group at the start; each also has a spare node, which does not run yet
   * @param settings lines as in redis.conf
   */
  record Shape(int shards, int members, List<String> settings) {
    static Shape group(int members, String... settings) {
      return new Shape(0, members, List.of(settings));
    }

    static Shape cluster(int shards, int members, String... settings) {
      return new Shape(shards, members, List.of(settings));
    }

    boolean hasSlots() {
      return shards > 0;
    }
  }

  final Shape shape;

  /** Whether two of three servers that start move every job to disk that can move. */
  boolean movesJobs;

  final Random random;
  final SimulatedScheduler scheduler;
  final Trace trace;
  final SimulatedNetwork network;
  final List<SimulatedGroup> groups = new ArrayList<>();
  final List<SimulatedNode> nodes = new ArrayList<>();

  /** How often faults and rare paths have occurred, by their names. */
  final Map<String, Long> counts = new TreeMap<>();

  private final Scheduler.Loop outside;
  private final List<String> expectedErrors = new ArrayList<>();
  private ObjIntConsumer<SimulatedNode> onCriticalMoment = (node, rarity) -> {};
  private BiConsumer<SimulatedNode, byte[]> onProposal = (leader, entry) -> {};
  private @Nullable AssertionError failure;

  /**
   * Starts the members. They have no leader yet.
   *
   * @param reader gets the lines of the trace
   */
  Simulation(long seed, Shape shape, @Nullable Consumer<String> reader) {
    this(seed, shape, reader, SimulatedNode::start);
  }

  /**
   * @param begin gets each member, and may prepare and start it
   */
  Simulation(
      long seed, Shape shape, @Nullable Consumer<String> reader, Consumer<SimulatedNode> begin) {
    this.shape = shape;
    scheduler = new SimulatedScheduler(seed);
    random = scheduler.newRandom();
    outside = scheduler.newHost().newLoop("outside");
    trace = new Trace(this::now, reader);
    network = new SimulatedNetwork(random);
    TestLogs.keepAll(reader != null);
    TestLogs.divertTo(this::logged);
    for (int i = 0; i < Math.max(1, shape.shards); i++) {
      int first = FIRST_PORT + 10 * i;
      List<NodeAddress> addresses =
          IntStream.rangeClosed(first, first + shape.members)
              .mapToObj(port -> new NodeAddress("127.0.0.1", port))
              .toList();
      SimulatedGroup group = new SimulatedGroup(addresses.subList(0, shape.members));
      groups.add(group);
      addresses.forEach(address -> nodes.add(new SimulatedNode(this, group, address)));
    }
    members().forEach(begin);
  }

  @Override
  public void close() {
    TestLogs.divertTo(null);
    TestLogs.keepAll(false);
    scheduler.close();
    nodes.stream().filter(SimulatedNode::isRunning).forEach(node -> node.server().cache().delete());
  }

  // ---- time

  /** The milliseconds since the start. */
  long now() {
    return scheduler.millis();
  }

  /** Runs a task of a client, an operator or a fault later. */
  void after(long millis, Runnable task) {
    outside.schedule(task, millis);
  }

  void runFor(long millis) {
    run(() -> false, millis);
  }

  /** Runs until a condition holds, which it checks after every event. */
  void runUntil(String what, BooleanSupplier condition) {
    run(condition, PATIENCE_MILLIS);
    require(condition.getAsBoolean(), () -> "waited in vain until " + what);
    throwFailure();
  }

  /**
   * Runs until the check returns null. Until then it returns a description of the problem; it may
   * send commands.
   */
  void awaitNo(Supplier<@Nullable String> problem) {
    long end = now() + PATIENCE_MILLIS;
    for (String found = problem.get(); found != null; found = problem.get()) {
      if (now() >= end) {
        fail("after " + PATIENCE_MILLIS / 1000 + " seconds without a fault, " + found);
      }
      runFor(100);
    }
  }

  /** Runs until every member is ready. */
  void awaitReady() {
    awaitNo(() ->
        members().stream()
            .flatMap(node -> Stream.ofNullable(node.whyNotReady()))
            .reduce((some, more) -> some + "; " + more)
            .orElse(null));
  }

  private void run(BooleanSupplier isDone, long maxMillis) {
    try {
      scheduler.runUntil(() -> failure != null || isDone.getAsBoolean(), maxMillis);
    } catch (RuntimeException | AssertionError e) {
      fail("a task has thrown " + e, e);
    }
    throwFailure();
  }

  // ---- nodes

  /** The leader of the first group. */
  SimulatedNode leader() {
    return leader(groups.getFirst());
  }

  /** A follower in the first group. */
  SimulatedNode follower() {
    return followers(groups.getFirst()).getFirst();
  }

  SimulatedNode node(NodeAddress address) {
    return node(address.port());
  }

  SimulatedNode node(int port) {
    return nodes.get((port - FIRST_PORT) / 10 * (shape.members + 1) + (port - FIRST_PORT) % 10);
  }

  /** The nodes of a group, whether or not they are members. */
  List<SimulatedNode> nodes(SimulatedGroup group) {
    return nodes.stream().filter(node -> node.group.equals(group)).toList();
  }

  /** The committed members of all groups. */
  List<SimulatedNode> members() {
    return groups.stream().flatMap(group -> members(group).stream()).toList();
  }

  List<SimulatedNode> members(SimulatedGroup group) {
    return group.members().stream().map(this::node).toList();
  }

  /** The nodes of a group that were removed, or not added yet. */
  List<SimulatedNode> nonMembers(SimulatedGroup group) {
    return nodes(group).stream().filter(node -> !group.members().contains(node.address)).toList();
  }

  /** The winner of the last election of a group. */
  SimulatedNode leader(SimulatedGroup group) {
    return node(requireNonNull(group.lastElected(), "there was no election yet"));
  }

  List<SimulatedNode> followers(SimulatedGroup group) {
    return members(group).stream()
        .filter(node -> !node.address.equals(group.lastElected()))
        .toList();
  }

  /**
   * Cuts a node off from all others; clients still reach it. Returns an action that ends the fault.
   */
  Runnable isolate(SimulatedNode node) {
    return network.partition(List.of(node.address), allBut(List.of(node.address)));
  }

  /** Cuts a group off from all others. Returns an action that ends the fault. */
  Runnable isolate(SimulatedGroup group) {
    List<NodeAddress> side = nodes(group).stream().map(node -> node.address).toList();
    return network.partition(side, allBut(side));
  }

  List<NodeAddress> allBut(List<NodeAddress> some) {
    return nodes.stream().map(node -> node.address).filter(it -> !some.contains(it)).toList();
  }

  /** The value of {@code cluster-nodes}. A spare node names itself beside the first members. */
  String clusterNodes(SimulatedNode self) {
    return groups.stream()
        .map(group ->
            Stream.concat(
                    group.entry(0).members.stream(),
                    group.equals(self.group) ? Stream.of(self.address) : Stream.of())
                .distinct()
                .map(NodeAddress::endpoint)
                .collect(Collectors.joining(",")))
        .collect(Collectors.joining(" "));
  }

  // ---- chance

  <T> T anyOf(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  /** A key in the slots that a group has at its start. */
  String keyOf(SimulatedGroup group, String prefix) {
    SlotSet share = SlotSet.share(groups.indexOf(group), groups.size());
    return Stream.iterate(0, i -> i + 1)
        .map(i -> prefix + i)
        .filter(key -> share.contains(DataWorkload.slot(key)))
        .findFirst()
        .orElseThrow();
  }

  boolean oneIn(int times) {
    return random.nextInt(times) == 0;
  }

  /**
   * Reports a moment at which races are likely, such as an election.
   *
   * @param rarity a fault should hit the node in one of this many such moments
   */
  void criticalMoment(NodeAddress node, int rarity) {
    onCriticalMoment.accept(node(node), rarity);
  }

  void onCriticalMoment(ObjIntConsumer<SimulatedNode> listener) {
    onCriticalMoment = listener;
  }

  /**
   * Reports an entry that a leader is about to send, so that a fault can keep it from the others.
   */
  void beforeProposal(NodeAddress leader, byte[] entry) {
    onProposal.accept(node(leader), entry);
  }

  void onProposal(BiConsumer<SimulatedNode, byte[]> listener) {
    onProposal = listener;
  }

  void count(String event) {
    counts.merge(event, 1L, Long::sum);
  }

  /** Whether a clock has been wrong, so that nodes may differ in what a time means. */
  boolean hadWrongClock() {
    return counts.containsKey("fault: clock drift")
        || counts.containsKey("fault: clock jump")
        || counts.containsKey("clocks stepped forward")
        || counts.containsKey("clocks stepped back");
  }

  // ---- failures

  /** Allows the nodes to log errors with this text from now on. Any other fails the run. */
  void expectError(String text) {
    expectedErrors.add(text);
  }

  private void logged(Level level, String line, @Nullable Throwable cause) {
    List<SimulatedNode> source = nodes.stream().filter(SimulatedNode::runsNow).toList();
    trace.note("   ", source, level, line.substring(line.indexOf(' ') + 1));
    if (level == Level.ERROR && expectedErrors.stream().noneMatch(line::contains)) {
      fail("a node has logged the error " + line, cause);
    }
  }

  void require(boolean condition, Supplier<String> violation) {
    if (!condition) {
      fail(violation.get());
    }
  }

  /**
   * Fails the run after the current event. It does not throw, because a future could swallow the
   * exception.
   */
  void fail(String violation) {
    fail(violation, null);
  }

  void fail(String violation, @Nullable Throwable cause) {
    if (failure == null) {
      trace.add("FAILURE:", violation);
      failure = new AssertionError("at " + now() + " ms: " + violation, cause);
    }
  }

  void throwFailure() {
    if (failure != null) {
      throw failure;
    }
  }
}

package io.miniredis.server.cluster.simulation;

import static java.util.Objects.requireNonNull;

import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.engine.clock.ClockOffset;
import io.miniredis.server.engine.clock.SimulatedScheduler;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Injects faults, each of which ends after a random time. They may overlap. */
final class Faults {
  enum Kind {
    CRASH,
    CRASH_ALL,
    WIPE,
    PAUSE,
    FROZEN_LOOPS,
    WRONG_MTU,
    BLOCKED_PORT,
    FLAPPING_LINK,
    ISOLATE,
    LOST_QUORUM,
    ISOLATE_SHARD,
    PARTITION,
    ONE_WAY,
    BAD_NETWORK,
    SLOW_LINK,
    OVERLOAD,
    ELECTION,
    SLOW_APPLY,
    STALLED_DISK,
    FULL_DISKS,
    REFUSED_ENTRY,
    CLOCK_DRIFT,
    CLOCK_JUMP,
    CLOCK_STEP,
    CORRUPTION
  }

  /** The longest duration of a fault. It exceeds the timeouts of commands and of the bus. */
  static final int LONGEST_MILLIS = 8000;

  static final int MAX_SKEW_MILLIS = 1000;

  /** It is far beyond the queues' delays, but expires no key that lasts an hour. */
  private static final int STEP_MILLIS = 600_000;

  private final Simulation simulation;
  private final List<Runnable> remedies = new ArrayList<>();
  private final List<SimulatedGroup> corrupted = new ArrayList<>();
  private long stepMillis; // of all clocks, from the true time
  private boolean hasWrongClock;
  private boolean isStepPending;
  private boolean hasEnded;

  Faults(Simulation simulation) {
    this.simulation = simulation;
    simulation.expectError("Alarm stalled");
    simulation.expectError("Alarm unreachable");
  }

  /** Injects a fault at a node, or around it, for a random time. */
  void inject(Kind kind, SimulatedNode node) {
    // shorter than a heartbeat, about an election, or long
    int most = simulation.anyOf(List.of(100, 2500, 2500, LONGEST_MILLIS));
    inject(kind, node, simulation.random.nextInt(most));
  }

  void inject(Kind kind, SimulatedNode node, int millis) {
    String name = kind.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    simulation.trace.add("FAULT:", name, "at", node.address);
    simulation.count("fault: " + name);
    Runnable remedy = begin(kind, node);
    Runnable once =
        () -> {
          if (remedies.remove(remedy)) {
            simulation.trace.add("END:", name, "at", node.address);
            remedy.run();
            simulation.criticalMoment(node.address, 20);
          }
        };
    remedies.add(remedy);
    simulation.after(millis, once);
  }

  /** Injects a fault after a delay, unless the faults have ended by then. */
  void injectLater(Kind kind, SimulatedNode node, int delayMillis) {
    simulation.after(
        delayMillis,
        () -> {
          if (!hasEnded) {
            inject(kind, node);
          }
        });
  }

  /** Ends all faults. Corrupted data stays. */
  void end() {
    simulation.trace.add("END: all faults");
    hasEnded = true;
    while (!remedies.isEmpty()) {
      remedies.removeFirst().run();
    }
  }

  private Runnable begin(Kind kind, SimulatedNode node) {
    List<NodeAddress> one = List.of(node.address);
    SimulatedNetwork network = simulation.network;
    return switch (kind) {
      case CRASH -> crash(List.of(node));
      case CRASH_ALL ->
          crash(simulation.oneIn(2) ? simulation.nodes : simulation.members(node.group));
      case WIPE -> wipe(node);
      case PAUSE -> {
        node.pause();
        suspect(node.group);
        yield node::resume;
      }
      case FROZEN_LOOPS -> node.freeze();
      case WRONG_MTU -> add(network.wrongMtu, node);
      case BLOCKED_PORT -> add(network.blockedPorts, node);
      case FLAPPING_LINK -> flap(node);
      case ISOLATE -> isolate(node);
      case LOST_QUORUM -> cutOffFromGroup(node);
      case ISOLATE_SHARD ->
          simulation.shape.hasSlots() ? simulation.isolate(node.group) : isolate(node);
      case PARTITION -> partition(node);
      case ONE_WAY ->
          simulation.oneIn(2)
              ? network.cut(one, simulation.allBut(one))
              : network.cut(simulation.allBut(one), one);
      case BAD_NETWORK -> {
        network.degrade(simulation.random.nextInt(20), simulation.anyOf(List.of(50, 500, 3000)));
        yield () -> network.degrade(0, 0);
      }
      case SLOW_LINK ->
          network.delay(
              node.address, !simulation.oneIn(3), simulation.anyOf(List.of(30, 100, 400)));
      case OVERLOAD -> overload(node);
      case ELECTION -> {
        forceElection(node.group);
        yield () -> {};
      }
      case SLOW_APPLY -> inLog(node, (log, on) -> log.applier.lag(on ? 200 : 0));
      case STALLED_DISK -> {
        simulation.expectError("Alarm disk-stalled");
        yield inLog(node, SimulatedLog::stallDisk);
      }
      case FULL_DISKS ->
          fillDisks(simulation.oneIn(3) ? List.of(node) : simulation.nodes(node.group));
      case REFUSED_ENTRY -> inLog(node, SimulatedLog::refuseProposal);
      case CLOCK_DRIFT -> skewClock(node, 400);
      case CLOCK_JUMP -> skewClock(node, simulation.oneIn(3) ? 5000 : 7_200_000);
      case CLOCK_STEP -> {
        stepClocks();
        yield () -> {};
      }
      case CORRUPTION -> {
        corrupt(simulation.anyOf(simulation.followers(node.group)));
        yield () -> {};
      }
    };
  }

  private static Runnable add(List<NodeAddress> faulty, SimulatedNode node) {
    faulty.add(node.address);
    return () -> faulty.remove(node.address);
  }

  /** Cuts a node off again and again, for about an election timeout. */
  private Runnable flap(SimulatedNode node) {
    AtomicReference<@Nullable Runnable> heal = new AtomicReference<>(() -> {});
    flap(node, heal);
    return () -> requireNonNull(heal.getAndSet(null)).run();
  }

  private void flap(SimulatedNode node, AtomicReference<@Nullable Runnable> heal) {
    if (heal.get() != null) {
      Runnable end = simulation.isolate(node);
      heal.set(end);
      simulation.after(simulation.random.nextInt(2000), end);
      simulation.after(2500, () -> flap(node, heal));
    }
  }

  private Runnable crash(List<SimulatedNode> nodes) {
    if (hasUnseenStep()) {
      return () -> {};
    }
    List<SimulatedNode> running = nodes.stream().filter(SimulatedNode::isRunning).toList();
    running.forEach(SimulatedNode::crash);
    suspect(nodes.getFirst().group);
    return () -> running.forEach(SimulatedNode::start);
  }

  /**
   * Crashes a node and erases its disk. The disk is kept until the group is bootstrapped, because
   * that needs all members.
   */
  private Runnable wipe(SimulatedNode node) {
    Runnable restart = crash(List.of(node));
    if (node.group.members().contains(node.address)
        && node.group.isBootstrapped()
        && !node.isRunning()) {
      node.storage.wipe(node.group.members());
    }
    return restart;
  }

  private Runnable fillDisks(List<SimulatedNode> nodes) {
    simulation.expectError("Alarm disk-full");
    nodes.forEach(node -> node.storage.fillDisk());
    return () -> nodes.forEach(node -> node.storage.space.free());
  }

  /** Cuts off a node, with a follower if they are still a minority. */
  private Runnable isolate(SimulatedNode node) {
    List<NodeAddress> minority = new ArrayList<>(List.of(node.address));
    if (node.group.members().size() > 4) {
      minority.add(simulation.anyOf(simulation.followers(node.group)).address);
    }
    suspect(node.group);
    return simulation.network.partition(minority, simulation.allBut(minority));
  }

  /**
   * Cuts a node off from its own group only. Other shards still reach it, and may learn of changes
   * that it cannot commit.
   */
  private Runnable cutOffFromGroup(SimulatedNode node) {
    List<NodeAddress> others =
        node.group.members().stream().filter(other -> !other.equals(node.address)).toList();
    suspect(node.group);
    return simulation.network.partition(List.of(node.address), others);
  }

  private Runnable overload(SimulatedNode node) {
    if (!node.isRunning()) {
      return () -> {};
    }
    SimulatedScheduler.Host host = node.server().host();
    host.overload(simulation.anyOf(List.of(5, 30)));
    return () -> host.overload(0);
  }

  /**
   * Usually forces an election at once, as when followers see a connection close and elect a leader
   * before the old one steps down.
   */
  private void suspect(SimulatedGroup group) {
    if (simulation.random.nextInt(3) > 0) {
      forceElection(group);
    }
  }

  /** Splits the nodes into two random sides, or breaks just one link. */
  private Runnable partition(SimulatedNode node) {
    List<NodeAddress> others = new ArrayList<>(simulation.allBut(List.of(node.address)));
    if (simulation.oneIn(3)) {
      NodeAddress other = simulation.anyOf(simulation.members()).address;
      return simulation.network.partition(List.of(node.address), List.of(other));
    }
    Collections.shuffle(others, simulation.random);
    List<NodeAddress> side = others.subList(0, others.size() / 2 + 1);
    return simulation.network.partition(side, simulation.allBut(side));
  }

  private void forceElection(SimulatedGroup group) {
    SimulatedNode candidate = simulation.anyOf(simulation.followers(group));
    if (candidate.isRunning()) {
      candidate.server().log().campaign();
    }
  }

  private static Runnable inLog(SimulatedNode node, BiConsumer<SimulatedLog, Boolean> fault) {
    if (!node.isRunning()) {
      return () -> {};
    }
    SimulatedLog log = node.server().log();
    fault.accept(log, true);
    return () -> fault.accept(log, false);
  }

  /**
   * Makes a node's clock wrong, unless another one already is: the time of a majority is right by
   * definition.
   */
  private Runnable skewClock(SimulatedNode node, long millis) {
    if (hasWrongClock || hasUnseenStep()) {
      return () -> {};
    }
    hasWrongClock = true;
    node.skewClock(simulation.oneIn(3) ? -millis : millis);
    return () -> {
      node.skewClock(0);
      hasWrongClock = false;
    };
  }

  /**
   * Steps the clocks of all machines forward or back. A cluster is left out: shards that have
   * recorded different steps change the numbers of the deliveries that move between them.
   */
  private void stepClocks() {
    if (!simulation.shape.hasSlots()
        && !hasWrongClock
        && simulation.members().stream().allMatch(this::hasSeenSteps)) {
      long next = stepMillis + (simulation.oneIn(2) ? STEP_MILLIS : -STEP_MILLIS);
      long step = Math.abs(next) > STEP_MILLIS ? -2 * stepMillis : next - stepMillis;
      stepMillis += step;
      simulation.nodes.forEach(node -> node.stepClock(step));
      simulation.count(step > 0 ? "clocks stepped forward" : "clocks stepped back");
      isStepPending = true;
    }
  }

  /** A step that a group has not logged before all its members stop counts as their downtime. */
  private boolean hasUnseenStep() {
    isStepPending &= !simulation.members().stream().allMatch(this::hasSeenSteps);
    return isStepPending;
  }

  private boolean hasSeenSteps(SimulatedNode node) {
    if (!node.isRunning()) {
      return false;
    }
    ClockOffset offset = node.server().engine().monotonicMillis().offset();
    return !offset.isHeld() && Math.abs(offset.recorded() - stepMillis) < STEP_MILLIS / 2;
  }

  private void corrupt(SimulatedNode follower) {
    if (!corrupted.contains(follower.group)) {
      corrupted.add(follower.group);
      simulation.expectError("Alarm diverged");
      simulation.expectError("Consistency check failed");
      follower.connect().begin("DEBUG SET-LOCAL " + victim(follower.group) + " corrupt");
    }
  }

  boolean hasCorrupted(SimulatedGroup group) {
    return corrupted.contains(group);
  }

  /** The key that a corruption fault changes. Its slot is never migrated. */
  String victim(SimulatedGroup group) {
    return simulation.keyOf(group, "victim");
  }
}

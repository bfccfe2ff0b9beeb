package io.miniredis.server.cluster.simulation;

import static java.util.Objects.requireNonNull;

import io.miniredis.server.cluster.group.Alarm;
import io.miniredis.server.cluster.group.Alarms;
import io.miniredis.server.cluster.group.EntryKinds;
import io.miniredis.server.cluster.simulation.Simulation.Shape;
import io.miniredis.server.cluster.spi.GroupLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The run of one seed: clients, an operator and faults act concurrently, followed by the recovery
 * and the final checks.
 *
 * <p>The checks make these exemptions:
 *
 * <ul>
 *   <li>A command without a reply, or whose error says that the outcome is unknown, may or may not
 *       take effect. A client cannot know either.
 *   <li>During the faults, any command may fail or wait. Progress is checked afterwards, and under
 *       single faults. Overlapping faults can cost the majority.
 *   <li>A node that is cut off may accept a revoked password, and another shard may then serve
 *       data. It cannot know of the revocation. It must disconnect those clients later.
 *   <li>A member with an empty disk accepts the users of its files until it has caught up. It has
 *       no others, and serves no data.
 *   <li>Files do not change and no disk is wiped before the bootstrap. The first start needs all
 *       members, with the same users.
 *   <li>Only one clock is wrong at a time. The majority's time is right by definition.
 *   <li>After a step of all clocks, no fault crashes a node until the group has logged that step.
 *       The group could not tell it from its downtime.
 *   <li>Leases, delays and timeouts may be off by 5 ms, or by a second once a clock has been wrong.
 *       Clocks that differ by less count as agreeing.
 *   <li>Where timers change keys, only a state that has lasted is compared. Two members are not
 *       read at the same instant.
 *   <li>A group's data is corrupted at most once, and the run overwrites that key if no majority
 *       agrees with the leader. The server leaves that decision to the operator.
 *   <li>A group that has shrunk to two members gets a third before the checks of failover. Two
 *       members tolerate no fault.
 *   <li>A deposed leader may still claim a slot. It can commit nothing.
 *   <li>The alarms {@code stalled} and {@code unreachable} may be logged at any time, and other
 *       alarms from the first fault or removal that explains them. Most faults can cause these two.
 *       No alarm may remain after the recovery.
 * </ul>
 */
final class RandomRun {
  private static final int FAULTS_MILLIS = 45_000;

  record Result(long millis, long traceHash, Map<String, Long> counts) {}

  private final Simulation simulation;
  private final DataWorkload data;
  private final QueueWorkload queue;
  private final FlowWorkload flows;
  private final ConfigWorkload config;
  private final ReplayWorkload replay;
  private final FilesWorkload files;
  private final Operator operator;
  private final Faults faults;
  private final List<Faults.Kind> kinds = new ArrayList<>(List.of(Faults.Kind.values()));
  private boolean isRoundOpen;

  private RandomRun(Simulation simulation, Path directory) {
    this.simulation = simulation;
    data = new DataWorkload(simulation);
    queue = new QueueWorkload(simulation, data);
    flows = new FlowWorkload(simulation, data);
    config = new ConfigWorkload(simulation);
    replay = new ReplayWorkload(simulation, data);
    faults = new Faults(simulation);
    files = new FilesWorkload(simulation, config, faults, directory);
    operator = new Operator(simulation, data);
    if (simulation.oneIn(3)) { // so much that no flow is ever held back
      simulation.nodes.forEach(node -> node.heapBytes = 256 << 20);
    }
    // Swarm testing: a few kinds of faults, injected often, reach states that a mix of all kinds
    // does not.
    Collections.shuffle(kinds, simulation.random);
    kinds.subList(3 + simulation.random.nextInt(kinds.size() - 3), kinds.size()).clear();
  }

  /**
   * @param reader gets the lines of the trace
   * @throws AssertionError if a check fails
   */
  static Result of(long seed, @Nullable Consumer<String> reader) {
    try (TemporaryDirectory directory = new TemporaryDirectory();
        Simulation simulation = new Simulation(seed, shape(seed), reader, notYet -> {})) {
      simulation.trace.note(simulation.shape);
      simulation.movesJobs = seed % 4 != 0;
      RandomRun run = new RandomRun(simulation, directory.path);
      simulation.members().forEach(SimulatedNode::start);
      run.disturb();
      new Recovery(
              simulation,
              run.faults,
              run.data,
              run.queue,
              run.flows,
              run.replay,
              run.config,
              run.files)
          .verify();
      if (simulation.shape.hasSlots()) {
        new ShardRetirement(simulation).verify();
        simulation.throwFailure();
      }
      return new Result(simulation.now(), simulation.trace.hash(), simulation.counts);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static final class TemporaryDirectory implements AutoCloseable {
    final Path path;

    TemporaryDirectory() throws IOException {
      path = Files.createTempDirectory("simulation");
    }

    @Override
    public void close() throws IOException {
      try (DirectoryStream<Path> files = Files.newDirectoryStream(path)) {
        for (Path file : files) {
          Files.delete(file);
        }
      }
      Files.delete(path);
    }
  }

  /**
   * Chooses the topology and settings of a seed. Any ten consecutive seeds cover all topologies.
   */
  static Shape shape(long seed) {
    Random random =
        new Random(new SplittableRandom(seed).nextLong()); // Random begins alike for adjacent seeds
    String[] settings = {
      "cluster-snapshot-log-size " + (random.nextInt(4) == 0 ? "64mb" : 1 + random.nextInt(8000)),
      "cluster-digest-interval " + (5 + random.nextInt(20)),
      "cluster-node-timeout " + (random.nextBoolean() ? 15_000 : 3000),
      "cluster-disk-timeout 1000",
      "cluster-progress-timeout " + Progress.TIMEOUT_MILLIS,
      seed % 3 == 0 ? FlowWorkload.LITTLE_MEMORY : "maxmemory 0",
      "latency-tracking no", // its histograms would be a third of all allocation
      "rdbcompression " + (random.nextInt(4) == 0 ? "yes" : "no")
    };
    return switch (Math.floorMod(seed, 10)) {
      case 0 -> Shape.cluster(3, 3, settings);
      case 2, 5, 8 -> Shape.cluster(2, 3, settings);
      case 4 -> Shape.group(5, settings);
      case 7 -> Shape.group(4, settings);
      default -> Shape.group(3, settings);
    };
  }

  private void disturb() {
    simulation.onCriticalMoment((node, rarity) -> {
      burst();
      if (simulation.oneIn(rarity)) {
        soon(
            15,
            () ->
                faults.inject(
                    simulation.oneIn(3) ? Faults.Kind.CRASH : simulation.anyOf(kinds), node));
      }
    });
    simulation.onProposal(this::beforeProposal);
    simulation.groups.forEach(this::disturbStart);
    if (simulation.oneIn(4)) {
      soon(FAULTS_MILLIS, () -> data.bulk.begin(simulation.anyOf(data.keys)));
    }
    if (simulation.oneIn(10)) {
      soon(FAULTS_MILLIS, queue::addBallast);
    }
    repeat(250, data::step);
    repeat(200, queue::step);
    soon(FAULTS_MILLIS - 5000, () -> flows.begin(FAULTS_MILLIS));
    repeat(400, flows::step);
    repeat(500, replay::step);
    repeat(2000, files::step);
    repeat(1500, this::administer);
    repeat(4000, () -> strike(simulation.anyOf(simulation.groups)));
    repeat(1000, () -> config.intrude(simulation.anyOf(simulation.nodes)));
    repeat(100, this::checkInvariants);
    simulation.runFor(FAULTS_MILLIS);
    operator.end();
  }

  /** Disturbs the bootstrap: a member may get a file to import, and any member may start late. */
  private void disturbStart(SimulatedGroup group) {
    if (simulation.oneIn(2)) {
      data.addFile(simulation.anyOf(simulation.members(group)));
    }
    if (simulation.oneIn(2)) {
      faults.inject(Faults.Kind.CRASH, simulation.anyOf(simulation.members(group)));
    }
    if (simulation.shape.hasSlots() && simulation.oneIn(10)) {
      soon(FAULTS_MILLIS / 2, () -> data.addBallast(group));
    }
  }

  /**
   * Sometimes partitions a leader just before it proposes an entry. This finds bugs because a
   * leader acts on an entry before its commit.
   */
  private void beforeProposal(SimulatedNode leader, byte[] entry) {
    boolean continuesRound = isRoundOpen;
    isRoundOpen = entry.length > GroupLog.MAX_ENTRY_BYTES / 2;
    if (simulation.now() >= FAULTS_MILLIS) {
      return;
    }
    if (EntryKinds.isEffects(entry)) {
      if (continuesRound && simulation.oneIn(8)) { // the followers get only a part of a write
        faults.inject(Faults.Kind.LOST_QUORUM, leader);
        burst();
      }
      return;
    }
    boolean movesSlots = EntryKinds.isState(entry) && leader.isHandingOverSlots();
    if (simulation.oneIn(movesSlots ? 4 : 40)) {
      if (movesSlots && simulation.oneIn(4)) { // until the other shard takes this one for failed
        faults.inject(Faults.Kind.ISOLATE_SHARD, leader, Faults.LONGEST_MILLIS);
      } else {
        faults.inject(
            movesSlots && simulation.oneIn(3) ? Faults.Kind.ISOLATE_SHARD : Faults.Kind.LOST_QUORUM,
            leader);
      }
      burst();
      for (SimulatedGroup group : simulation.groups) { // both sides change the users meanwhile
        soon(200, () -> config.step(simulation.anyOf(simulation.members(group))));
      }
    }
  }

  private void repeat(int meanMillis, Runnable step) {
    soon(
        2 * meanMillis,
        () -> {
          step.run();
          repeat(meanMillis, step);
        });
  }

  private void soon(int maxMillis, Runnable step) {
    simulation.after(
        simulation.random.nextInt(maxMillis),
        () -> {
          if (simulation.now() < FAULTS_MILLIS) {
            step.run();
          }
        });
  }

  /** Sends many commands within a few milliseconds, at a moment when a race is likely. */
  private void burst() {
    int millis = simulation.anyOf(List.of(10, 30, 100));
    for (int i = 0; i < 8; i++) {
      soon(millis, data::step);
    }
    for (int i = 0; i < 3; i++) {
      soon(millis, queue::step);
    }
    soon(millis, this::checkInvariants);
    if (simulation.oneIn(4)) {
      soon(30, config::step);
    }
    if (simulation.oneIn(12)) {
      soon(30, () -> operator.step(simulation.anyOf(simulation.groups)));
    }
    soon(30, () -> config.intrude(simulation.anyOf(simulation.nodes)));
  }

  private void administer() {
    SimulatedGroup group = simulation.anyOf(simulation.groups);
    if (simulation.oneIn(3)) {
      config.step();
    } else {
      operator.step(group);
    }
    burst();
    if (simulation.oneIn(3)) {
      soon(60, () -> strike(simulation.oneIn(2) ? group : simulation.anyOf(simulation.groups)));
    }
  }

  private void strike(SimulatedGroup group) {
    burst();
    soon(
        20,
        () ->
            faults.inject(
                simulation.anyOf(kinds),
                group.lastElected() != null && simulation.oneIn(2)
                    ? simulation.leader(group)
                    : simulation.anyOf(simulation.members(group))));
  }

  private void checkInvariants() {
    simulation.nodes.stream().filter(SimulatedNode::isRunning).forEach(this::checkAlarms);
    files.checkVersions();
    if (simulation.shape.hasSlots()) {
      checkSlots();
    }
  }

  private void checkAlarms(SimulatedNode node) {
    Alarms alarms = node.server().cluster().alarms();
    simulation.require(
        alarms.isActive(Alarm.DIVERGED) || !node.server().log().hasMark(GroupLog.Mark.DIVERGED),
        () -> node + " has forgotten that its data has diverged");
    if (!alarms.allowServing() && !(node.leads() && alarms.allowLeading())) {
      simulation.require(
          requireNonNull(node.server().engine().cluster()).refusalOfDataset() != null,
          () -> node + " serves reads despite the " + alarms.describe());
    }
  }

  /**
   * Checks that at most one shard serves each slot. Deposed leaders are ignored: they may still
   * claim a slot, but can commit nothing.
   */
  private void checkSlots() {
    for (DataWorkload.Key key : data.keys) {
      List<SimulatedNode> owners =
          simulation.groups.stream()
              .filter(group -> group.lastElected() != null)
              .map(simulation::leader)
              .filter(leader -> leader.serves(key.slot()))
              .toList();
      simulation.require(owners.size() < 2, () -> owners + " all serve the slot " + key.slot());
    }
  }
}

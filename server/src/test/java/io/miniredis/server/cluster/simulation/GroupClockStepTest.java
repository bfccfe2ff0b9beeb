package io.miniredis.server.cluster.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.miniredis.server.cluster.simulation.Simulation.Shape;
import io.miniredis.server.value.bytes.HashSlot;
import io.miniredis.server.value.bytes.Slice;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A step of the group's time changes no duration of a queue, whichever member leads later. */
@Tag("slow")
class GroupClockStepTest {
  private static final long HOUR = 3_600_000;
  private static final long STEP = 2 * HOUR;

  /** Starts timers of an hour, and returns the time of the simulation at which they end. */
  private static long startTimers(Simulation simulation) {
    simulation.leader().call("Q.PUT q x TTL 3600000", "Q.PAUSE q FOR 3600000");
    return simulation.now() + HOUR;
  }

  private static void step(Simulation simulation, List<SimulatedNode> nodes, long millis) {
    nodes.forEach(node -> node.stepClock(millis));
    simulation.runFor(5000);
  }

  private static void assertTimersEndAt(Simulation simulation, SimulatedNode leader, long end) {
    String info = leader.call("Q.INFO q");
    assertThat(info).contains(" ready :1 ", " resumes-in :");
    long left = Long.parseLong(info.replaceAll(".* resumes-in :(\\d+).*", "$1"));
    assertThat(simulation.now() + left).isCloseTo(end, within(200L));
    assertThat(leader.call("CLUSTER VERIFY")).isEqualTo("+OK");
  }

  private static void restartAll(Simulation simulation, long downtime) {
    simulation.members().forEach(SimulatedNode::crash);
    simulation.runFor(downtime);
    simulation.members().forEach(SimulatedNode::start);
    simulation.awaitReady();
  }

  @ParameterizedTest(name = "by {0} ms, before the put: {1}")
  @CsvSource({"7200000, true", "7200000, false", "-7200000, true", "-7200000, false"})
  void aMemberThatHasRestartedTakesOver(long step, boolean isFirst) {
    Scenario.play(simulation -> {
      step(simulation, simulation.members(), isFirst ? step : 0);
      long end = startTimers(simulation);
      step(simulation, simulation.members(), isFirst ? 0 : step);
      SimulatedNode restarted = simulation.follower();
      restarted.crash();
      simulation.runFor(10_000);
      restarted.start();
      simulation.awaitReady();

      assertThat(restarted.call("CLUSTER FAILOVER")).isEqualTo("+OK");

      assertTimersEndAt(simulation, restarted, end);
    });
  }

  @ParameterizedTest
  @ValueSource(longs = {STEP, -STEP})
  void aMemberIsElectedAsItStarts(long step) {
    Scenario.play(
        Shape.group(3, "cluster-digest-interval 0"), // so that its log stays current
        simulation -> {
          long end = startTimers(simulation);
          step(simulation, simulation.members(), step);
          SimulatedNode former = simulation.leader();
          SimulatedNode restarted = simulation.follower();
          restarted.crash();
          former.crash();
          simulation.runFor(10_000);
          restarted.start();
          restarted.server().log().campaign();
          simulation.runUntil("a member leads", () -> simulation.leader().leads());
          former.start();
          simulation.awaitReady();

          assertTimersEndAt(simulation, simulation.leader(), end);
        });
  }

  @ParameterizedTest
  @ValueSource(longs = {STEP, -STEP})
  void allMembersShowTheSameTimeOfAPut(long step) {
    Scenario.play(simulation -> {
      startTimers(simulation);
      step(simulation, simulation.members(), step);

      String job = simulation.leader().call("Q.JOB q 1");
      long put = Long.parseLong(job.replaceAll(".* put :(\\d+).*", "$1"));
      long now = simulation.leader().server().engine().clock().millis();
      assertThat(put).isCloseTo(now - 5000, within(200L));
      for (SimulatedNode member : simulation.members()) {
        assertThat(member.call("Q.JOB q 1")).contains(" put :" + put + " ");
      }
    });
  }

  @ParameterizedTest(name = "by {0} ms, snapshots after {1} bytes")
  @CsvSource({"7200000, 1gb", "-7200000, 1gb", "7200000, 1", "-7200000, 1"})
  void afterARestartOfAllMembersOnlyTheDowntimeHasPassed(long step, String logSize) {
    Scenario.play(
        Shape.group(3, "cluster-snapshot-log-size " + logSize),
        simulation -> {
          long end = startTimers(simulation);
          step(simulation, simulation.members(), step);
          simulation.leader().call("SET filler " + "x".repeat(10_000));
          simulation.runFor(2000);

          restartAll(simulation, HOUR / 2);
          assertTimersEndAt(simulation, simulation.leader(), end);

          restartAll(simulation, HOUR / 2);
          assertThat(simulation.leader().call("Q.INFO q")).contains(" ready :0 ", " paused :0 ");
        });
  }

  @ParameterizedTest
  @ValueSource(longs = {STEP, -STEP})
  void aQueueMovesToAShardThatHasNotSeenTheStep(long step) {
    Scenario.play(
        Shape.cluster(2, 3),
        simulation -> {
          int slot = HashSlot.of(Slice.of("q"));
          SimulatedGroup first = simulation.groups.getFirst();
          SimulatedGroup last = simulation.groups.getLast();
          SimulatedGroup source = simulation.leader(first).serves(slot) ? first : last;
          SimulatedGroup target = source.equals(first) ? last : first;
          simulation.leader(source).call("Q.PUT q x TTL 3600000", "Q.PAUSE q FOR 3600000");
          long end = simulation.now() + HOUR;
          simulation.members(target).forEach(SimulatedNode::crash);
          step(simulation, simulation.nodes, step);
          simulation.members(target).forEach(SimulatedNode::start);
          simulation.awaitReady();

          simulation.leader(target).call("CLUSTER MIGRATION IMPORT " + slot + " " + slot);
          simulation.runUntil("the slot has moved", () -> simulation.leader(target).serves(slot));

          assertTimersEndAt(simulation, simulation.leader(target), end);
        });
  }
}

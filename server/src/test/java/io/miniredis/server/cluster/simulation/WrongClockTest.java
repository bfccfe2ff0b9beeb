package io.miniredis.server.cluster.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.cluster.simulation.Simulation.Shape;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Only clocks that agree at the same time are a majority. A member that is cut off leaves the
 * others with an old reading of its clock, until their next heartbeat has timed out.
 */
@Tag("slow")
class WrongClockTest {
  private static final long TWO_HOURS = 7_200_000;
  private static final int HEARTBEAT_MILLIS = 1200;

  /** Sets a key that lasts an hour, and returns the followers. */
  private static List<SimulatedNode> begin(Simulation simulation) {
    simulation.expectError("Alarm clock-skew");
    assertThat(simulation.leader().call("SET lease 1 EX 3600")).isEqualTo("+OK");
    return simulation.followers(simulation.leader().group);
  }

  @Test
  void clocksThatAreWrongOneAfterTheOtherDoNotOutvoteTheLeader() {
    Scenario.play(
        simulation -> {
          List<SimulatedNode> followers = begin(simulation);
          followers.getFirst().skewClock(TWO_HOURS);
          simulation.runFor(2 * HEARTBEAT_MILLIS);

          simulation.isolate(followers.getFirst());
          followers.getFirst().skewClock(0);
          followers.getLast().skewClock(TWO_HOURS);
          simulation.runFor(2 * HEARTBEAT_MILLIS);

          assertThat(simulation.leader().call("GET lease")).isEqualTo("1");
        });
  }

  @Test
  void aClockThatIsWrongTwiceIsNotTakenForWrongInBetween() {
    Scenario.play(
        simulation -> {
          List<SimulatedNode> followers = begin(simulation);
          SimulatedNode twice = followers.getFirst();
          SimulatedNode between = followers.getLast();
          twice.skewClock(TWO_HOURS);
          simulation.runFor(HEARTBEAT_MILLIS);
          twice.skewClock(0);
          twice.server().engine().clock().millis(); // it notices the jump
          twice.pause();
          between.skewClock(TWO_HOURS);
          simulation.runFor(HEARTBEAT_MILLIS);

          simulation.isolate(between);
          between.skewClock(0);
          twice.skewClock(TWO_HOURS);
          twice.resume();
          simulation.runFor(2 * HEARTBEAT_MILLIS);

          assertThat(simulation.leader().call("GET lease")).isEqualTo("1");
        });
  }

  @Test
  void clocksThatAreWrongOneAfterTheOtherDoNotConfirmAWrongOne() {
    Scenario.play(
        Shape.group(5),
        simulation -> {
          List<SimulatedNode> followers = begin(simulation);
          SimulatedNode wrong = followers.get(0);
          wrong.skewClock(TWO_HOURS);
          followers.get(1).skewClock(TWO_HOURS);
          simulation.runFor(2 * HEARTBEAT_MILLIS);

          simulation.isolate(followers.get(1));
          followers.get(1).skewClock(0);
          followers.get(2).skewClock(TWO_HOURS);
          simulation.runFor(2 * HEARTBEAT_MILLIS);

          assertThat(wrong.call("GET lease")).startsWith("-MASTERDOWN").contains("clock-skew");
        });
  }

  @Test
  void aMemberThatReplaysItsLogWithAWrongClockKeepsTheResultsOfJobs() {
    Scenario.play(
        simulation -> {
          SimulatedNode wrong = begin(simulation).getFirst();
          SimulatedNode leader = simulation.leader();
          leader.call("Q.CREATE jobs RESULTS 3600000");
          leader.call("Q.PUT jobs payload ID job");
          leader.call("Q.GET jobs NOWAIT");
          assertThat(leader.call("Q.DONE jobs job RESULT paid")).isEqualTo(":1");
          wrong.crash();
          wrong.skewClock(TWO_HOURS);
          wrong.start();
          simulation.runFor(2 * HEARTBEAT_MILLIS);
          wrong.skewClock(0);
          simulation.awaitReady();

          wrong.connect().begin("CLUSTER FAILOVER");
          simulation.runUntil("it leads", wrong::leads);

          assertThat(wrong.call("Q.RESULT jobs job NOWAIT")).isEqualTo("paid");
        });
  }

  @Test
  void aMajorityOfClocksSetsTheTime() {
    Scenario.play(
        Shape.group(5),
        simulation -> {
          SimulatedNode outvoted = simulation.leader();
          begin(simulation).subList(0, 3).forEach(follower -> follower.skewClock(TWO_HOURS));

          simulation.runFor(2 * HEARTBEAT_MILLIS);

          assertThat(outvoted.whyNotReady()).contains("clock-skew", "behind the majority's");
          simulation.runUntil(
              "another member leads",
              () -> !simulation.leader().equals(outvoted) && simulation.leader().leads());
          assertThat(simulation.leader().call("GET lease")).isEqualTo("nil");
        });
  }

  @Test
  void aClockThatIsSetRightAfterTheStartCountsWhileMembersAreDown() {
    Scenario.play(
        Shape.group(5),
        simulation -> {
          List<SimulatedNode> followers = begin(simulation);
          SimulatedNode wrong = followers.getFirst();
          simulation.network.partition(
              List.of(wrong.address), followers.stream().skip(1).map(it -> it.address).toList());
          wrong.crash();
          wrong.skewClock(TWO_HOURS);
          wrong.start();
          wrong.skewClock(0);
          simulation.runFor(Faults.LONGEST_MILLIS);

          assertThat(wrong.call("GET lease")).isEqualTo("1");
        });
  }

  @Test
  void aLeaderThatLearnsLateOfItsWrongClockReloadsItsData() {
    Scenario.play(
        simulation -> {
          List<SimulatedNode> followers = begin(simulation);
          SimulatedNode leader = simulation.leader();
          simulation.members().forEach(SimulatedNode::crash);
          leader.skewClock(-5000); // in a tie the earlier clock leads, and nothing is decided
          leader.start();
          followers.getFirst().start();
          simulation.runUntil("it leads", leader::leads);

          leader.skewClock(0);
          simulation.runFor(2 * HEARTBEAT_MILLIS);
          followers.getLast().start();
          simulation.awaitReady();

          assertThat(leader.call("CLUSTER VERIFY")).isEqualTo("+OK");
        });
  }

  @ParameterizedTest(name = "it is set right meanwhile: {0}")
  @ValueSource(booleans = {true, false})
  void aMemberThatHasNotFoundOutAboutItsClockAsksAgainBeforeItLeads(boolean isSetRight) {
    Scenario.play(
        Shape.group(5, "cluster-digest-interval 0"), // so that its log stays current
        simulation -> {
          SimulatedNode wrong = begin(simulation).getFirst();
          SimulatedNode leader = simulation.leader();
          long begin = leader.server().engine().clock().millis();
          simulation.runFor(200);
          wrong.crash();
          wrong.skewClock(TWO_HOURS);
          wrong.start();
          leader.connect().begin("SET other 1");
          simulation.runFor(30); // it knows its leader, and has sent no heartbeat yet
          Runnable heal = simulation.isolate(wrong);
          simulation.runFor(Faults.LONGEST_MILLIS); // its first questions fail
          wrong.skewClock(isSetRight ? 0 : TWO_HOURS);
          heal.run();
          leader.crash();
          wrong.server().log().campaign();
          simulation.runUntil("it is elected", () -> wrong.server().log().isLeader());
          simulation.runUntil(
              "a member leads", () -> simulation.members().stream().anyMatch(SimulatedNode::leads));

          long ahead = simulation.leader().server().engine().clock().millis() - begin;
          assertThat(ahead).isLessThan(TWO_HOURS);
          assertThat(simulation.leader().call("GET lease")).isEqualTo("1");
        });
  }

  @Test
  void aClockThatIsSetRightAfterTheStartCountsIfNoMajorityAgrees() {
    Scenario.play(
        Shape.group(5),
        simulation -> {
          List<SimulatedNode> followers = begin(simulation);
          SimulatedNode leader = simulation.leader();
          leader.call("Q.PUT jobs payload DELAY 3600000");
          simulation.runFor(200);
          simulation.members().forEach(SimulatedNode::crash);
          leader.skewClock(TWO_HOURS);
          leader.start();
          leader.skewClock(0);
          followers.getFirst().start();
          followers.getLast().skewClock(2 * TWO_HOURS);
          followers.getLast().start();
          leader.server().log().campaign();
          simulation.runUntil("it leads", leader::leads);

          assertThat(leader.call("GET lease")).isEqualTo("1");
          assertThat(leader.call("Q.GET jobs NOWAIT")).isEqualTo("nil");
        });
  }
}

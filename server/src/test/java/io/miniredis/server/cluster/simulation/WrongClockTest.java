package io.miniredis.server.cluster.simulation;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.cluster.simulation.Simulation.Shape;
import io.miniredis.server.engine.Engine;
import java.util.ArrayList;
import java.util.List;
import org.assertj.core.data.Offset;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that all members of a group use the same time, as docs/guides/high-availability.md
 * describes.
 */
@Tag("slow")
class WrongClockTest {
  private static final long TWO_HOURS = 7_200_000;
  private static final int HEARTBEAT_MILLIS = 1200;
  private static final Offset<Long> TOLERANCE = Offset.offset(100L);

  /** Sets a key that lasts an hour, and returns the followers. */
  private static List<SimulatedNode> begin(Simulation simulation) {
    assertThat(simulation.leader().call("SET lease 1 EX 3600")).isEqualTo("+OK");
    return simulation.followers(simulation.leader().group);
  }

  @Test
  void clocksThatAreWrongOneAfterTheOtherDoNotOutvoteTheLeader() {
    Scenario.play(simulation -> {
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
  void twoErrorsOfOneClockDoNotFormAMajorityWithAnErrorOfAnotherInBetween() {
    Scenario.play(simulation -> {
      List<SimulatedNode> followers = begin(simulation);
      SimulatedNode twice = followers.getFirst();
      SimulatedNode between = followers.getLast();
      twice.skewClock(TWO_HOURS);
      simulation.runFor(HEARTBEAT_MILLIS);
      twice.skewClock(0);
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
  void clocksThatAreWrongAtDifferentTimesDoNotConfirmAMembersWrongClock() {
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

          assertThat(wrong.call("GET lease")).isEqualTo("1");
        });
  }

  @Test
  void aMemberThatReplaysItsLogWithAWrongClockKeepsTheResultsOfJobs() {
    Scenario.play(simulation -> {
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
  void theTimeFollowsAMajorityOfClocksBothWays() {
    Scenario.play(
        Shape.group(5),
        simulation -> {
          SimulatedNode outvoted = simulation.leader();
          List<SimulatedNode> majority = begin(simulation).subList(0, 3);
          outvoted.call("Q.PUT jobs payload DELAY 3600000");

          majority.forEach(follower -> follower.skewClock(TWO_HOURS));
          simulation.runFor(4 * HEARTBEAT_MILLIS);
          assertThat(skew(outvoted)).isCloseTo(-TWO_HOURS, TOLERANCE);
          assertThat(outvoted.call("GET lease")).isEqualTo("nil");

          majority.forEach(follower -> follower.skewClock(0));
          simulation.runFor(4 * HEARTBEAT_MILLIS);
          simulation.members().forEach(node -> assertThat(skew(node)).isCloseTo(0, TOLERANCE));
          assertThat(outvoted.call("Q.GET jobs NOWAIT")).as("delays just run").isEqualTo("nil");
        });
  }

  @Test
  void aClockThatIsCorrectedAfterTheStartIsUsedWhileMembersAreUnreachable() {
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
  void twoClocksThatDisagreeStartAtTheEarlierUntilTheThirdReturns() {
    Scenario.play(simulation -> {
      List<SimulatedNode> followers = begin(simulation);
      SimulatedNode behind = simulation.leader();
      behind.call("Q.PUT jobs payload DELAY 3600000");
      simulation.members().forEach(SimulatedNode::crash);
      simulation.runFor(TWO_HOURS);
      behind.skewClock(-TWO_HOURS);
      behind.start();
      followers.getFirst().start();
      SimulatedNode leader = awaitLeader(simulation);
      assertThat(leader.call("GET lease")).isEqualTo("1");
      List<String> delivered = leader.connect().begin("Q.GET jobs");
      simulation.runFor(2 * HEARTBEAT_MILLIS);
      assertThat(delivered).isEmpty();

      followers.getLast().start();
      simulation.runFor(3 * HEARTBEAT_MILLIS);

      assertThat(delivered).singleElement().asString().contains("payload");
      assertThat(leader.call("GET lease")).isEqualTo("nil");
      assertThat(leader.call("CLUSTER VERIFY")).isEqualTo("+OK");
      assertThat(simulation.counts).doesNotContainKey("reloads");
    });
  }

  @Test
  void aGroupThatHasStartedBehindCatchesUpAsSoonAsItSeesTheClocksAgree() {
    Scenario.play(simulation -> {
      SimulatedNode right = simulation.follower();
      SimulatedNode behind = simulation.leader();
      simulation.members().forEach(SimulatedNode::crash);
      behind.skewClock(-TWO_HOURS);
      behind.start();
      right.start();
      SimulatedNode leader = awaitLeader(simulation);
      simulation.runFor(200);

      behind.skewClock(0);
      simulation.runFor(HEARTBEAT_MILLIS);

      assertThat(skew(leader)).isCloseTo(0, TOLERANCE);
    });
  }

  @ParameterizedTest(name = "it is set right meanwhile: {0}")
  @ValueSource(booleans = {true, false})
  void aMemberThatStartsTwoHoursAheadAndIsElectedExpiresNothing(boolean isSetRight) {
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
          simulation.network.muted.add(wrong.address);
          simulation.runFor(Faults.LONGEST_MILLIS); // its first requests for the time fail
          wrong.skewClock(isSetRight ? 0 : TWO_HOURS);
          simulation.network.muted.clear();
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
  void aClockThatIsCorrectedAfterTheStartIsUsedIfNoMajorityAgrees() {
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

  @ParameterizedTest
  @ValueSource(longs = {TWO_HOURS, -TWO_HOURS})
  void aJumpOfTheLeadersClockIsReportedAndCausesNoFailover(long jump) {
    List<String> trace = new ArrayList<>();
    try (Simulation simulation =
        new Simulation(Long.getLong("seed", 1), Shape.group(3), trace::add)) {
      simulation.awaitReady();
      begin(simulation);
      SimulatedNode leader = simulation.leader();
      long term = leader.group.term();

      leader.skewClock(jump);
      simulation.runFor(5000);

      assertThat(leader.call("TTL lease")).isEqualTo(":3595");
      assertThat(leader.group.term()).isEqualTo(term);
      assertThat(leader.whyNotReady()).isNull();
      assertThat(skew(leader)).isCloseTo(jump, TOLERANCE);
      assertThat(trace).filteredOn(line -> line.contains("This machine's clock is")).hasSize(1);
    }
  }

  @Test
  void aSlowReplyIsNotReportedAsAWrongClock() {
    List<String> trace = new ArrayList<>();
    Shape shape = Shape.group(3, "cluster-max-clock-skew 100");
    try (Simulation simulation = new Simulation(Long.getLong("seed", 1), shape, trace::add)) {
      simulation.awaitReady();
      SimulatedNode distant = simulation.follower();
      simulation.network.delay(distant.address, /* isInbound= */ true, 500);

      for (int i = 0; i < 5; i++) {
        distant.crash();
        distant.start();
        simulation.runFor(5000);
      }

      assertThat(trace).noneMatch(line -> line.contains("This machine's clock is"));
    }
  }

  @Test
  void aMemberThatCannotLearnTheGroupsTimeNeitherServesReadsNorLeads() {
    Scenario.play(
        Shape.group(3, "cluster-stale-reads yes", "cluster-progress-timeout 2000"),
        simulation -> {
          simulation.expectError("no majority has reported its time");
          SimulatedNode wrong = begin(simulation).getFirst();
          wrong.crash();
          wrong.skewClock(TWO_HOURS);
          simulation.network.muted.add(wrong.address);
          wrong.start();
          assertThat(wrong.call("GET lease")).startsWith("-LOADING");

          wrong.server().log().campaign();
          simulation.runUntil("it is elected", () -> wrong.server().log().isLeader());
          long elected = simulation.now();
          simulation.runFor(500);
          SimulatedNode next = awaitLeader(simulation);

          assertThat(next).isNotEqualTo(wrong);
          assertThat(simulation.now() - elected).isLessThan(6000);
          assertThat(next.call("GET lease")).isEqualTo("1");
        });
  }

  @ParameterizedTest
  @ValueSource(longs = {TWO_HOURS, -TWO_HOURS})
  void withOneMemberSilentAndAnotherWrongTheTimeStaysAndTheFailoverIsPrompt(long jump) {
    Scenario.play(simulation -> {
      List<SimulatedNode> followers = begin(simulation);
      SimulatedNode silent = simulation.leader();
      followers.getFirst().skewClock(jump);
      silent.pause();
      simulation.runUntil("another is elected", () -> !simulation.leader().equals(silent));
      simulation.runFor(100);
      assertThat(simulation.leader().leads()).isTrue();

      simulation.runFor(5 * HEARTBEAT_MILLIS);
      assertThat(skew(followers.getFirst())).isCloseTo(jump, TOLERANCE);
      assertThat(skew(followers.getLast())).isCloseTo(0, TOLERANCE);
    });
  }

  @ParameterizedTest(name = "from a snapshot: {0}")
  @ValueSource(booleans = {true, false})
  void afterADayWithoutAnyMemberKeysAndDelaysAreADayOlder(boolean hasSnapshot) {
    Scenario.play(
        Shape.group(3, "cluster-snapshot-log-size " + (hasSnapshot ? "1" : "1gb")),
        simulation -> {
          long day = 12 * TWO_HOURS;
          begin(simulation).getFirst().skewClock(-day);
          simulation
              .leader()
              .call(
                  "Q.PUT jobs soon DELAY 3600000",
                  "Q.PUT jobs later DELAY " + (day + 15_000),
                  "SET filler " + "x".repeat(10_000));
          long due = simulation.now() + day + 15_000;
          simulation.runFor(2000);
          simulation.members().forEach(SimulatedNode::crash);
          simulation.runFor(day);
          simulation.members().forEach(SimulatedNode::start);
          SimulatedNode leader = awaitLeader(simulation);

          assertThat(leader.call("GET lease")).isEqualTo("nil");
          SimulatedClient worker = leader.connect();
          assertThat(worker.call("Q.GET jobs NOWAIT")).contains("soon");
          assertThat(worker.call("Q.GET jobs")).contains("later");
          assertThat(simulation.now()).isCloseTo(due, TOLERANCE);
        });
  }

  @Test
  void aLeaseThatEndedWhileAllWereDownGetsItsGracePeriod() {
    Scenario.play(simulation -> {
      simulation.leader().connect().call("Q.PUT jobs payload", "Q.GET jobs");
      simulation.members().forEach(SimulatedNode::crash);
      simulation.runFor(TWO_HOURS);
      simulation.members().forEach(SimulatedNode::start);
      SimulatedNode leader = awaitLeader(simulation);
      long begin = simulation.now();

      assertThat(leader.call("Q.GET jobs")).contains("payload");
      assertThat(simulation.now() - begin).isBetween(4900L, 8000L);
    });
  }

  @ParameterizedTest(name = "it is elected at once: {0}")
  @ValueSource(booleans = {true, false})
  void aVirtualMachineThatResumesGetsTheTimeBeforeItServes(boolean isElected) {
    Scenario.play(
        Shape.group(3, "cluster-digest-interval 0"), // so that its log stays current
        simulation -> {
          SimulatedNode resumed = begin(simulation).getFirst();
          SimulatedNode leader = simulation.leader();
          simulation.runFor(2000);
          resumed.suspendFor(10_000);
          if (isElected) {
            leader.crash();
            resumed.server().log().campaign();
            simulation.runUntil("it leads", resumed::leads);
          }

          assertThat(resumed.call("TTL lease")).isEqualTo(":3588");
          Engine engine = resumed.server().engine();
          assertThat(engine.monotonicMillis().now()).isCloseTo(engine.clock().millis(), TOLERANCE);
        });
  }

  @ParameterizedTest(name = "off by {0} ms, snapshots after {1} bytes")
  @CsvSource({"7200000, 1gb", "-7200000, 1gb", "7200000, 1", "-7200000, 1"})
  void aMemberThatLoadsWithAWrongClockKeepsTheTimesOfStreams(long skew, String logSize) {
    Scenario.play(
        Shape.group(3, "cluster-snapshot-log-size " + logSize),
        simulation -> {
          SimulatedNode wrong = simulation.follower();
          SimulatedNode leader = simulation.leader();
          String add = "XADD events IDMP producer message * field value";
          String id = leader.call(add);
          leader.call("XGROUP CREATE events all 0", "XREADGROUP GROUP all one STREAMS events >");
          leader.call("SET filler " + "x".repeat(10_000));
          simulation.runFor(2000);
          wrong.crash();
          wrong.skewClock(skew);
          simulation.network.muted.add(wrong.address); // it replays before it gets the time
          wrong.start();
          simulation.runFor(500);
          simulation.network.muted.clear();
          simulation.awaitReady();
          assertThat(wrong.call("CLUSTER FAILOVER")).isEqualTo("+OK");

          assertThat(wrong.call("XPENDING events all IDLE 60000 - + 1")).isEqualTo("[]");
          assertThat(wrong.call(add)).isEqualTo(id);
        });
  }

  @ParameterizedTest(name = "off by {0} ms, snapshots after {1} bytes")
  @CsvSource({"7200000, 1gb", "-7200000, 1"})
  void aStartWithAWrongClockChangesNeitherIdleTimesNorTheUptime(long skew, String logSize) {
    Scenario.play(
        Shape.group(3, "cluster-snapshot-log-size " + logSize),
        simulation -> {
          SimulatedNode wrong = begin(simulation).getFirst();
          simulation.leader().call("SET filler " + "x".repeat(10_000));
          simulation.runFor(2000);
          wrong.crash();
          wrong.skewClock(skew);
          simulation.network.muted.add(wrong.address); // it replays before it gets the time
          wrong.start();
          simulation.runFor(500);
          simulation.network.muted.clear();
          simulation.runFor(11_000);

          assertThat(wrong.call("OBJECT IDLETIME lease")).matches(":1\\d");
          assertThat(wrong.call("INFO server")).contains("uptime_in_seconds:11");
        });
  }

  @Test
  void aMajorityOfWrongClocksInASingleRoundDoesNotMoveTheTime() {
    Scenario.play(simulation -> {
      List<SimulatedNode> followers = begin(simulation);
      for (int i = 0; i < 5; i++) {
        followers.forEach(follower -> follower.skewClock(TWO_HOURS));
        simulation.runFor(900);
        followers.forEach(follower -> follower.skewClock(0));
        simulation.runFor(1400);
      }
      assertThat(simulation.leader().call("GET lease")).isEqualTo("1");
    });
  }

  private static SimulatedNode awaitLeader(Simulation simulation) {
    simulation.runUntil("a member leads", () -> simulation.leader().leads());
    return simulation.leader();
  }

  /** How far the clock of a machine is ahead of the time that its member uses. */
  private static long skew(SimulatedNode node) {
    return requireNonNull(node.server().cluster().statistics().get("cluster_clock_offset_ms"));
  }
}

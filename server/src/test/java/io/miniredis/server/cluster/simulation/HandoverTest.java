package io.miniredis.server.cluster.simulation;

import static io.miniredis.server.cluster.simulation.SimulatedClient.CLOSED;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests what clients see at each stage of a planned change of leader. */
class HandoverTest {
  private static final String OK = "+OK";

  @Test
  void aDrainDeliversNoJobsButRunsOtherCommands() {
    Scenario.play(simulation -> {
      SimulatedNode leader = simulation.leader();
      SimulatedNode successor = simulation.follower();
      List<String> blocked = leader.connect().begin("BRPOP jobs 0");
      simulation.runFor(10);
      List<String> failover = successor.connect().begin("CLUSTER FAILOVER");
      simulation.runFor(100);

      assertThat(leader.call("LPUSH jobs a b")).isEqualTo(":2");
      List<String> late = leader.connect().begin("BRPOP jobs 0");
      simulation.runFor(10);
      assertThat(leader.call("LLEN jobs")).isEqualTo(":2");
      simulation.runFor(1000);

      assertThat(failover).containsExactly(OK);
      assertThat(List.of(blocked, late)).containsOnly(List.of(CLOSED));
      assertThat(successor.call("LLEN jobs")).isEqualTo(":2");
    });
  }

  @Test
  void aWorkerHasTimeToRecordItsJob() {
    Scenario.play(simulation -> {
      SimulatedClient worker = simulation.leader().connect();
      assertThat(worker.call("LPUSH jobs a", "BRPOP jobs 0")).isEqualTo("[jobs a]");

      List<String> failover = simulation.follower().connect().begin("CLUSTER FAILOVER");
      simulation.runFor(400);

      assertThat(worker.call("SET started a")).isEqualTo(OK);
      simulation.runUntil("the failover has succeeded", () -> failover.contains(OK));
    });
  }

  /** Clients retry after a closed connection, but many give up at READONLY. */
  @Test
  void aCommandThatWaitsForTheSuccessorGetsNoError() {
    Scenario.play(simulation -> {
      SimulatedNode leader = simulation.leader();
      SimulatedClient client = leader.connect();
      simulation.follower().connect().begin("CLUSTER FAILOVER");
      simulation.runUntil("the leader stops serving", () -> !leader.leads());
      leader.server().log().applier.hold(true);
      List<String> write = client.begin("SET k 1");
      simulation.runFor(100);
      assertThat(write).isEmpty();

      leader.server().log().applier.hold(false);
      simulation.runFor(1000);

      assertThat(write).containsExactly(CLOSED);
      assertThat(simulation.leader().call("GET k")).isEqualTo("nil");
    });
  }

  @Test
  void aLeaderWhoseSuccessorDiesServesAgain() {
    Scenario.play(simulation -> {
      SimulatedNode leader = simulation.leader();
      SimulatedNode successor = simulation.follower();
      successor.connect().begin("CLUSTER FAILOVER");
      simulation.runUntil("the leader stops serving", () -> !leader.leads());
      successor.crash();

      simulation.runUntil("it serves again", leader::leads);

      assertThat(leader.call("SET k 1")).isEqualTo(OK);
    });
  }

  @Test
  void forgettingALeaderWaitsUntilItsFollowersAreCurrent() {
    Scenario.play(simulation -> {
      SimulatedNode leader = simulation.follower();
      List<SimulatedNode> others =
          simulation.members().stream().filter(node -> !node.equals(leader)).toList();
      others.forEach(node -> node.server().log().applier.hold(true));
      leader.server().log().campaign();
      simulation.runUntil("it leads", leader::leads);
      simulation.runFor(3500);
      simulation.expectError("Alarm removed");

      List<String> forget = leader.connect().begin("CLUSTER FORGET " + leader.address.endpoint());
      simulation.runFor(500);
      assertThat(forget).isEmpty();
      others.forEach(node -> node.server().log().applier.hold(false));
      simulation.runUntil("it has answered", () -> !forget.isEmpty());

      assertThat(forget).containsExactly(OK);
      assertThat(simulation.members()).isEqualTo(others);
    });
  }
}

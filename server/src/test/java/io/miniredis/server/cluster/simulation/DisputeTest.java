package io.miniredis.server.cluster.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests a failed consistency check in which both followers have the same wrong value, so that no
 * majority agrees with the leader.
 */
class DisputeTest {
  @Test
  @Tag("slow")
  void repairWaitsForTheOperatorThroughAFailoverAndARestart() {
    Scenario.play(simulation -> {
      SimulatedNode right = simulation.leader();
      List<SimulatedNode> wrong = dispute(simulation);

      assertThat(wrong.get(0).call("CLUSTER FAILOVER")).isEqualTo("+OK");
      assertThat(right.call("CLUSTER VERIFY")).contains("nothing is overwritten");
      wrong.get(1).crash();
      wrong.get(1).start();
      simulation.runFor(10_000);
      wrong.get(1).call("DEBUG SET-LOCAL k wrong");
      assertThat(wrong.get(1).call("INFO cluster")).contains("cluster_digest_disputed:1");
      assertThat(wrong.get(1).call("CLUSTER FAILOVER")).isEqualTo("+OK");
      assertThat(right.call("CLUSTER VERIFY")).contains("An earlier check had no majority");
      simulation.runFor(10_000);
      assertThat(right.call("GET k")).contains("right");

      String repair = "CLUSTER REPAIR " + right.address.endpoint();
      assertThat(right.call("CLUSTER REPAIR nobody:1")).startsWith("-ERR Unknown member");
      assertThat(right.call(repair)).contains("Run CLUSTER FAILOVER");
      assertThat(right.call("CLUSTER FAILOVER")).isEqualTo("+OK");
      assertThat(wrong.get(0).call(repair)).isEqualTo("+OK");
      simulation.runFor(2000);
      for (SimulatedNode node : wrong) {
        assertThat(node.call("GET k")).contains("right");
        assertThat(node.call("CLUSTER MEMBERS")).doesNotContain("disputed");
      }
    });
  }

  @Test
  void aRepairWithoutAllMembersLeavesTheDisputeOpen() {
    Scenario.play(simulation -> {
      SimulatedNode right = simulation.leader();
      List<SimulatedNode> wrong = dispute(simulation);
      wrong.get(1).crash();

      assertThat(right.call("CLUSTER REPAIR " + right.address.id())).contains("incomplete");

      assertThat(right.call("INFO cluster")).contains("cluster_digest_disputed:1");
      assertThat(wrong.get(0).call("INFO cluster")).contains("cluster_digest_repairs:1");
    });
  }

  private static List<SimulatedNode> dispute(Simulation simulation) {
    simulation.expectError("Consistency check failed");
    simulation.expectError("Alarm diverged");
    SimulatedNode leader = simulation.leader();
    assertThat(leader.call("SET k right")).isEqualTo("+OK");
    simulation.runFor(2000);
    List<SimulatedNode> followers = simulation.followers(leader.group);
    followers.forEach(follower -> follower.call("DEBUG SET-LOCAL k wrong"));
    assertThat(leader.call("CLUSTER VERIFY")).contains("No majority agrees");
    assertThat(leader.call("CLUSTER MEMBERS")).contains("state=disputed");
    return followers;
  }
}

package io.miniredis.server.cluster.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.cluster.simulation.Simulation.Shape;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The steps of a large Q.RETRY ALL are entries of the Raft log, and outlast their leader. */
@Tag("slow")
class SteppedRetryInGroupTest {
  private static final int JOBS = 80;
  private static final String PAYLOAD = "x".repeat(16 << 10);

  private static void kill(SimulatedNode leader) {
    for (int id = 1; id <= JOBS; id++) {
      assertThat(leader.call("Q.PUT q " + PAYLOAD, "Q.GET q", "Q.FAIL q " + id + " DEAD"))
          .endsWith("dead");
    }
  }

  @Test
  void aNewLeaderHasAllStepsOfAnAnsweredCommand() {
    Scenario.play(
        Shape.group(3, "maxmemory 8mb"),
        simulation -> {
          SimulatedNode leader = simulation.leader();
          kill(leader);

          assertThat(leader.call("Q.RETRY q ALL")).isEqualTo(":" + JOBS);

          leader.crash();
          simulation.runFor(5000);
          assertThat(simulation.leader().call("Q.LEN q")).isEqualTo(":" + JOBS);
        });
  }

  @Test
  void aNewLeaderRetriesWhatAnIsolatedOneHasNotCommitted() {
    Scenario.play(
        Shape.group(3, "maxmemory 8mb"),
        simulation -> {
          SimulatedNode leader = simulation.leader();
          kill(leader);
          Runnable heal = simulation.isolate(leader);

          List<String> replies = leader.connect().begin("Q.RETRY q ALL");
          simulation.runFor(5000);
          heal.run();
          simulation.runFor(5000);

          assertThat(replies).noneMatch(reply -> reply.startsWith(":"));
          assertThat(simulation.leader().call("Q.RETRY q ALL")).isEqualTo(":" + JOBS);
        });
  }
}

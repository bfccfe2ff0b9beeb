package io.miniredis.server.cluster.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.cluster.simulation.Simulation.Shape;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Sends many more random queue writes than a simulation seed does, each with a concurrent
 * consistency check. For a longer run, set {@code -Dqueues=200}.
 */
class QueueAgreementTest {
  @Test
  @Tag("slow")
  void membersAgreeWhetherTheyHaveLedReplayedLoadedASnapshotOrMovedJobs() {
    Scenario.play(
        Shape.group(3, "cluster-snapshot-log-size 2000"),
        simulation -> {
          simulation.movesJobs = true;
          simulation.follower().server().engine().memory().backlog().moveEverything(true);
          for (int i = Integer.getInteger("queues", 2); i > 0; i--) {
            ScratchQueues queues = new ScratchQueues(simulation, "");
            simulation.leader().call("FLUSHALL");
            for (int round = 0; round < 60; round++) {
              List<String> check = simulation.leader().connect().begin("CLUSTER VERIFY");
              write(simulation, queues);
              simulation.runUntil("the check has ended", () -> !check.isEmpty());
              assertThat(check).containsExactly("+OK");
              disturb(simulation);
            }
          }
        });
  }

  private static void write(Simulation simulation, ScratchQueues queues) {
    List<String> commands = new ArrayList<>(queues.writes());
    commands.addFirst("MULTI");
    commands.add("EXEC");
    queues.written(simulation.leader().call(commands.toArray(String[]::new)));
    simulation.runFor(simulation.random.nextInt(100));
  }

  private static void disturb(Simulation simulation) {
    SimulatedNode follower = simulation.follower();
    if (simulation.oneIn(15)) {
      follower.crash();
      follower.start();
    } else if (simulation.oneIn(30)) {
      follower.call("CLUSTER FAILOVER");
    }
    simulation.awaitReady();
  }
}

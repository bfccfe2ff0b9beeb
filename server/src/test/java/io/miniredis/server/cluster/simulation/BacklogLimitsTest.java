package io.miniredis.server.cluster.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.cluster.simulation.Simulation.Shape;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** How many waiting jobs the members accept on disk. */
@Tag("slow")
class BacklogLimitsTest {
  private static void assertLimit(Simulation simulation, long bytes) {
    simulation.runFor(2500);
    for (SimulatedNode node : simulation.members()) {
      if (node.isRunning()) {
        assertThat(node.server().engine().memory().backlog().allowance()).isEqualTo(bytes);
      }
    }
  }

  @Test
  void theSmallestLimitAppliesAlsoWhileItsMemberIsDown() {
    Scenario.play(simulation -> {
      assertLimit(simulation, 16L << 30);
      SimulatedNode smallest = simulation.follower();
      assertThat(smallest.call("CONFIG SET queue-disk-limit 1gb")).isEqualTo("+OK");
      assertLimit(simulation, 1 << 30);
      smallest.crash();
      assertLimit(simulation, 1 << 30);
    });
  }

  @Test
  void aGroupAcceptsNoneBeforeFeatureVersion3() {
    Scenario.play(
        Shape.group(3, "cluster-max-feature-version 2"),
        simulation -> {
          assertLimit(simulation, 0);
          simulation.leader().call("CONFIG SET cluster-max-feature-version 3");
          simulation.runFor(2500);
          assertLimit(simulation, 16L << 30);
        });
  }

  @Test
  void aClusterAcceptsNone() {
    Scenario.play(new Shape(2, 3, List.of()), simulation -> assertLimit(simulation, 0));
  }
}

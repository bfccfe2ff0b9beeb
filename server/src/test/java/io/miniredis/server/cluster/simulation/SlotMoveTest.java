package io.miniredis.server.cluster.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.cluster.simulation.Simulation.Shape;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The moments of a slot's move to another shard. */
class SlotMoveTest {
  private static final int SLOT = DataWorkload.slot("b"); // of the first shard

  @Test
  void aConsistencyCheckPassesAtEveryMomentOfAMove() {
    Scenario.play(
        Shape.cluster(2, 3),
        simulation -> {
          SimulatedNode source = simulation.leader();
          SimulatedNode target = simulation.leader(simulation.groups.getLast());
          assertThat(source.call("MSET {b}1 1 {b}2 2 {b}3 3")).isEqualTo("+OK");
          List<List<String>> checks = new ArrayList<>();

          target.connect().begin("CLUSTER MIGRATION IMPORT " + SLOT + " " + SLOT);
          do {
            checks.add(source.connect().begin("CLUSTER VERIFY"));
            checks.add(target.connect().begin("CLUSTER VERIFY"));
            simulation.runFor(10);
          } while (!target.serves(SLOT) && checks.size() < 200);
          simulation.runUntil("all have ended", () -> checks.stream().noneMatch(List::isEmpty));

          assertThat(checks).hasSizeGreaterThan(4).containsOnly(List.of("+OK"));
          assertThat(target.call("MGET {b}1 {b}2 {b}3")).isEqualTo("[1 2 3]");
        });
  }

  /** The files of both shards get a new password, and slot 0 moves between their restarts. */
  @ParameterizedTest
  @CsvSource({"true, new", "false, command"})
  void theShardThatGetsSlot0AppliesOnlyTheFilesThatAreNewToTheCluster(
      boolean isFirstToRestart, String password, @TempDir Path directory) throws IOException {
    Path before = Files.writeString(directory.resolve("before"), "user svc on >old +@all");
    Path after = Files.writeString(directory.resolve("after"), "user svc on >new +@all");
    Scenario.play(
        Shape.cluster(2, 3),
        simulation -> {
          SimulatedGroup source = simulation.groups.getFirst();
          SimulatedGroup target = simulation.groups.getLast();
          restart(simulation, source, before);
          restart(simulation, target, before);
          if (!isFirstToRestart) {
            restart(simulation, source, after);
            assertThat(simulation.leader(source).call("ACL SETUSER svc resetpass >command"))
                .isEqualTo("+OK");
          }
          restart(simulation, target, after);

          SimulatedNode importer = simulation.leader(target);
          importer.call("CLUSTER MIGRATION IMPORT 0 0");
          simulation.runUntil("the slot has moved", () -> importer.serves(0));
          restart(simulation, source, after);

          for (SimulatedNode node : simulation.members()) {
            assertThat(List.of("old", "new", "command"))
                .filteredOn(it -> node.call("AUTH svc " + it).equals("+OK"))
                .containsExactly(password);
          }
        });
  }

  private static void restart(Simulation simulation, SimulatedGroup shard, Path configFile) {
    for (SimulatedNode node : simulation.members(shard)) {
      node.crash();
      node.configFile = configFile;
      node.start();
    }
    simulation.awaitReady();
    simulation.runFor(5000);
  }

  @Test
  void anImportDoesNotKeepANewShardFromClaimingItsOwnSlots() {
    Scenario.playFromStart(
        Shape.cluster(2, 3),
        simulation -> {
          SimulatedGroup first = simulation.groups.getFirst();
          SimulatedGroup second = simulation.groups.getLast();
          Runnable heal = simulation.network.cut(first.members(), second.members());
          simulation.runFor(4000);
          SimulatedNode target = simulation.leader(second);
          heal.run();
          simulation.runUntil(
              "it hears of the other shard",
              () -> target.server().cluster().topology().assigned().contains(SLOT));

          target.call("CLUSTER MIGRATION IMPORT " + SLOT + " " + SLOT);

          simulation.awaitReady();
        });
  }
}

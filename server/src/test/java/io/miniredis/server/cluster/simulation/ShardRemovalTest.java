package io.miniredis.server.cluster.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.cluster.simulation.Simulation.Shape;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests importing and migrating slots, and the removal of shards. Keys with the hash tag b are in
 * slot 3300.
 */
class ShardRemovalTest {
  private static final String OK = "+OK";
  private static final String STABLE = "CLUSTER SETSLOT 3300 STABLE";

  /** The source has all slots, and the key {b}old. */
  private record Shards(Simulation simulation, SimulatedNode source, SimulatedNode target) {
    void importing() {
      assertThat(target.call("CLUSTER SETSLOT 3300 IMPORTING " + source.address.id()))
          .isEqualTo(OK);
    }

    void migrating() {
      assertThat(source.call("CLUSTER SETSLOT 3300 MIGRATING " + target.address.id()))
          .isEqualTo(OK);
    }

    void split() {
      importing();
      migrating();
      assertThat(target.call("ASKING", "SET {b}new 2")).isEqualTo(OK);
    }

    String forget() {
      return source.call(Operator.forget(target));
    }

    void lose(SimulatedNode node) {
      simulation.members(node.group).forEach(SimulatedNode::crash);
      simulation.runFor(6000);
    }
  }

  private static void play(Consumer<Shards> script) {
    Scenario.play(
        Shape.cluster(2, 3, "cluster-node-timeout 3000"),
        simulation -> {
          simulation.expectError("Alarm removed");
          SimulatedNode source = simulation.leader();
          source.call("SET {b}old 1", "CLUSTER MIGRATION IMPORT 8192 16383");
          simulation.runFor(1000);
          script.accept(
              new Shards(simulation, source, simulation.leader(simulation.groups.getLast())));
        });
  }

  @Test
  void aShardCannotBeRemovedWhileASlotIsImportingOrMigrating() {
    play(it -> {
      it.importing();
      assertThat(it.forget()).contains("importing the slot 3300", "--cluster fix");
      it.target.call(STABLE);
      it.migrating();
      assertThat(it.forget()).contains("3300-3300 are open", "--cluster fix");
      assertThat(it.target.call("CLUSTER RESET")).contains("already removed");
      assertThat(it.source.call("CLUSTER FORGET " + it.source.call("CLUSTER MYSHARDID")))
          .contains("this node belongs to it");
      assertThat(it.target.call("CLUSTER FORGET " + it.source.call("CLUSTER MYSHARDID")))
          .contains("Can't forget the shard");
      it.source.call(STABLE);
      assertThat(it.forget()).isEqualTo(OK);
      assertThat(it.target.call("CLUSTER RESET SOFT")).isEqualTo(OK);
      it.simulation.runFor(3000);
      SimulatedNode removed = it.simulation.leader(it.target.group);
      assertThat(removed.call("CLUSTER MIGRATION IMPORT 1 1")).contains("was removed");
      assertThat(removed.call("CLUSTER SETSLOT 1 IMPORTING " + it.source.address.id()))
          .contains("was removed");
    });
  }

  @Test
  void aShardCannotBeRemovedWhileItHoldsKeysOfASlotThatItDoesNotOwn() {
    play(it -> {
      it.split();
      it.target.call(STABLE, "CLUSTER DELSLOTS 3300");
      it.simulation.runFor(100);
      assertThat(it.forget()).contains("holds keys of the slots 3300-3300");
      it.target.call("TRIMSLOTS RANGES 1 3300 3300");
      assertThat(it.forget()).isEqualTo(OK);
    });
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theNodeThatRunsSetslotStableGetsAllKeysOfAHalfMigratedSlot(boolean isSource) {
    play(it -> {
      it.split();
      it.target.call("ASKING", "SET {b}old left-by-an-interrupted-migrate");
      SimulatedNode side = isSource ? it.source : it.target;
      SimulatedNode other = isSource ? it.target : it.source;
      assertThat(side.call(STABLE)).isEqualTo(OK);
      assertThat(side.call("MGET {b}old {b}new")).isEqualTo("[1 2]");
      it.simulation.runFor(1000);
      assertThat(other.call("DBSIZE")).isEqualTo(":0");
      assertThat(side.call("CLUSTER NODES") + other.call("CLUSTER NODES")).doesNotContain("[");
    });
  }

  @Test
  @Tag("slow")
  void anImportAndARemovalAtTheSameTimeLoseNothing() {
    for (int delay : List.of(0, 3, 10)) {
      play(it -> {
        it.source.send(Operator.forget(it.target), reply -> {});
        it.simulation.runFor(delay);
        it.target.call("CLUSTER MIGRATION IMPORT 3300 3300");
        it.simulation.runFor(3000);
        assertThat(List.of(it.source.call("GET {b}old"), it.target.call("GET {b}old")))
            .containsOnlyOnce("1");
      });
    }
  }

  @Test
  void aLostTargetIsAbandonedOnlyWithItsOpenSlots() {
    play(it -> {
      String abandon = "CLUSTER ABANDON " + it.target.address.endpoint();
      it.split();
      assertThat(it.source.call(abandon + " 3300 3300")).contains("Not all nodes");
      it.lose(it.target);
      assertThat(it.source.call(STABLE)).contains("must close it first");
      assertThat(it.forget()).contains(abandon + " 3300 3300");
      assertThat(it.source.call(abandon)).contains("give up its keys of the slots 3300-3300");
      assertThat(it.source.call(abandon + " 3300 3300")).isEqualTo(OK);
      it.simulation.runFor(2000);
      assertThat(it.source.call("MGET {b}old {b}new")).isEqualTo("[1 nil]");
      it.simulation.members(it.target.group).forEach(SimulatedNode::start);
      it.simulation.runFor(5000);
      assertThat(it.target.call("ASKING", "SET {b}new 3")).contains("was removed");
    });
  }

  @Test
  void theKeysThatHaveLeftALostSourceSurviveIt() {
    play(it -> {
      it.split();
      it.lose(it.source);
      assertThat(it.target.call("CLUSTER ABANDON " + it.source.address.id() + " 0 16383"))
          .isEqualTo(OK);
      it.simulation.runFor(2000);
      assertThat(it.target.call("CLUSTER ADDSLOTSRANGE 0 3299 3301 16383", "GET {b}new"))
          .isEqualTo("2");
    });
  }

  @Test
  void aTransactionWithoutWritesClaimsASlotDurably() {
    play(it -> {
      String add = "CLUSTER ADDSLOTS 1";
      assertThat(it.target.call("MULTI", add, "EXEC")).contains("already busy");
      assertThat(it.target.call("CLUSTER DELSLOTS 1")).contains("not the owner");
      assertThat(it.source.call("MULTI", "SET b 1", add, "EXEC")).contains("inside a transaction");
      assertThat(it.source.call("CLUSTER DELSLOTS 1", "MULTI", add, add, "EXEC"))
          .isEqualTo("[+OK +OK]");
      it.source.crash();

      it.simulation.runUntil("it has the slot", () -> it.simulation.leader().serves(1));
    });
  }

  @Test
  void aSlotMigratesToOneShardAtATime() {
    Scenario.play(
        Shape.cluster(3, 3),
        simulation -> {
          List<String> replies =
              simulation.groups.stream()
                  .map(simulation::leader)
                  .skip(1)
                  .map(node ->
                      simulation.leader().call("CLUSTER SETSLOT 1 MIGRATING " + node.address.id()))
                  .toList();
          assertThat(replies.getFirst()).isEqualTo(OK);
          assertThat(replies.getLast()).contains("migrating to another node");
        });
  }

  @Test
  @Tag("slow")
  void noKeyIsStrandedByRandomSteps() {
    Scenario.play(Shape.cluster(2, 3), simulation -> new ShardRetirement(simulation).verify());
  }
}

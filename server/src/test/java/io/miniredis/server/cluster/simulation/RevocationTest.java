package io.miniredis.server.cluster.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.cluster.simulation.Simulation.Shape;
import io.miniredis.server.cluster.spi.NodeAddress;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that nobody who authenticates with a password after its revocation was confirmed stays
 * connected.
 */
@Tag("slow")
class RevocationTest {
  private static final long LEASE_MILLIS = 3000;
  private static final String OK = "+OK";
  private static final String ADD = "ACL SETUSER app on ~* +@all >old";
  private static final String REVOKE = "ACL SETUSER app <old";

  @Test
  void aRevocationWaitsForANodeThatOnlyTheLeaderReaches() {
    Scenario.play(simulation -> {
      SimulatedNode sender = simulation.follower();
      SimulatedNode slow = simulation.followers(sender.group).getLast();
      assertThat(sender.call(ADD)).isEqualTo(OK);
      simulation.runFor(LEASE_MILLIS);
      simulation.network.partition(List.of(sender.address), List.of(slow.address));
      simulation.runUntil(
          "their link is down",
          () -> !sender.server().cluster().heartbeats().link(slow.address).connected());
      assertThat(slow.server().cluster().isCaughtUp()).isTrue();
      slow.server().log().applier.hold(true);
      simulation.isolate(slow); // or it would fetch the users from the leader

      assertThat(sender.call(REVOKE)).isEqualTo(OK);

      assertThat(slow.server().cluster().isCaughtUp()).isFalse();
    });
  }

  @Test
  void aRevocationWaitsForTheLeaseOfARemovedNodeToEnd() {
    Scenario.play(
        Shape.group(5),
        simulation -> {
          SimulatedNode leader = simulation.leader();
          SimulatedNode removed = simulation.follower();
          assertThat(leader.call(ADD)).isEqualTo(OK);
          simulation.runFor(LEASE_MILLIS);
          removeUnnoticed(simulation, removed);
          assertThat(removed.server().cluster().isCaughtUp()).isTrue();

          assertThat(leader.call(REVOKE)).isEqualTo(OK);

          assertThat(removed.server().cluster().isCaughtUp()).isFalse();
        });
  }

  @Test
  void aRevocationOnARestartedNodeWaitsForTheLeaseOfARemovedNode() {
    Scenario.play(
        Shape.group(5),
        simulation -> {
          SimulatedNode leader = simulation.leader();
          SimulatedNode removed = simulation.followers(leader.group).getFirst();
          SimulatedNode sender = simulation.followers(leader.group).getLast();
          assertThat(leader.call(ADD)).isEqualTo(OK);
          simulation.runFor(LEASE_MILLIS);
          removeUnnoticed(simulation, removed);
          simulation.runFor(100);
          sender.crash();
          sender.start();
          simulation.runUntil("it is back", () -> sender.server().cluster().isCaughtUp());
          assertThat(removed.server().cluster().isCaughtUp()).isTrue();

          assertThat(sender.call(REVOKE)).isEqualTo(OK);
          assertThat(removed.server().cluster().isCaughtUp()).isFalse();
        });
  }

  @Test
  void aRevocationWaitsForTheLeaseOfARemovedNodeThatItsSenderNeverSawJoin() {
    Scenario.play(
        Shape.group(5),
        simulation -> {
          SimulatedNode leader = simulation.leader();
          SimulatedNode guest = simulation.followers(leader.group).getFirst();
          SimulatedNode sender = simulation.followers(leader.group).getLast();
          simulation.expectError("Alarm removed");
          assertThat(leader.call(ADD, Operator.forget(guest))).isEqualTo(OK);
          simulation.runFor(2 * LEASE_MILLIS);
          sender.pause();
          assertThat(leader.call(Operator.meet(guest))).isEqualTo(OK);
          simulation.runUntil("it is back", () -> guest.server().cluster().isCaughtUp());
          removeUnnoticed(simulation, guest);
          simulation.runFor(200);
          sender.resume();
          assertThat(guest.server().cluster().isCaughtUp()).isTrue();

          assertThat(sender.call(REVOKE)).isEqualTo(OK);
          assertThat(guest.server().cluster().isCaughtUp()).isFalse();
        });
  }

  private static void removeUnnoticed(Simulation simulation, SimulatedNode node) {
    simulation.leader().connect().begin(Operator.forget(node));
    simulation.runUntil("it is removed", () -> !node.group.members().contains(node.address));
    simulation.isolate(node);
  }

  /** The other shard reaches only one follower of the shard with slot 0. */
  @ParameterizedTest(name = "the follower lags: {0}")
  @ValueSource(booleans = {true, false})
  void aShardThatLearnsOfARevocationLateDisconnectsWhoeverUsedThePassword(boolean lags) {
    Scenario.play(
        Shape.cluster(2, 3),
        simulation -> {
          SimulatedNode home = simulation.leader();
          List<NodeAddress> contact = List.of(simulation.follower().address);
          List<NodeAddress> rest =
              home.group.members().stream().filter(it -> !contact.contains(it)).toList();
          SimulatedGroup shard = simulation.groups.getLast();
          assertThat(home.call(ADD)).isEqualTo(OK);
          simulation.runFor(LEASE_MILLIS);
          Runnable heal =
              simulation.network.partition(rest, lags ? simulation.allBut(rest) : shard.members());

          assertThat(home.call(REVOKE)).isEqualTo(OK);
          SimulatedClient intruder = simulation.leader(shard).connect();
          assertThat(intruder.call("AUTH app old")).isEqualTo(OK);
          heal.run();

          simulation.runUntil("the intruder is disconnected", () -> !intruder.isOpen());
        });
  }

  @Test
  void aClientOfAnotherShardStaysConnectedAfterAFailoverOfTheShardWithSlot0() {
    Scenario.play(
        Shape.cluster(2, 3),
        simulation -> {
          assertThat(simulation.leader().call(ADD)).isEqualTo(OK);
          simulation.runFor(LEASE_MILLIS);
          SimulatedClient client =
              simulation.followers(simulation.groups.getLast()).getFirst().connect();
          assertThat(client.call("AUTH app old")).isEqualTo(OK);
          assertThat(simulation.follower().call("CLUSTER FAILOVER")).isEqualTo(OK);

          assertThat(simulation.leader().call(REVOKE)).isEqualTo(OK);

          assertThat(client.call("PING")).isEqualTo("+PONG");
        });
  }

  @Test
  void aDeposedLeaderDoesNotDenyThatAPasswordExists() {
    Scenario.play(simulation -> {
      SimulatedNode deposed = simulation.leader();
      SimulatedNode successor = simulation.follower();
      simulation.runFor(200);
      Runnable heal = simulation.isolate(deposed);
      successor.server().log().campaign();
      simulation.runUntil("the successor serves", successor::leads);
      successor.connect().begin(ADD);
      simulation.runUntil(
          "it has the user", () -> successor.server().engine().users().find("app") != null);
      assertThat(deposed.leads()).isTrue();
      simulation.after(100, heal);

      assertThat(deposed.call(REVOKE)).isIn(OK, SimulatedClient.CLOSED);
    });
  }

  @Test
  void otherChangesDoNotWaitForANodeThatIsDown() {
    Scenario.play(simulation -> {
      simulation.follower().crash();
      long start = simulation.now();

      assertThat(simulation.leader().call(ADD, "ACL SETUSER app >new", "ACL DELUSER app"))
          .isEqualTo(":1");

      assertThat(simulation.now() - start).isLessThan(1000);
    });
  }

  @Test
  void aClientThatSignedInBeforeStaysConnected() {
    Scenario.play(simulation -> {
      assertThat(simulation.leader().call(ADD)).isEqualTo(OK);
      simulation.runFor(LEASE_MILLIS);
      SimulatedClient client = simulation.follower().connect();
      assertThat(client.call("AUTH app old")).isEqualTo(OK);
      long start = simulation.now();

      assertThat(simulation.leader().call(REVOKE)).isEqualTo(OK);

      assertThat(simulation.now() - start).isLessThan(1000);
      assertThat(client.call("DBSIZE")).isEqualTo(":0");
    });
  }
}

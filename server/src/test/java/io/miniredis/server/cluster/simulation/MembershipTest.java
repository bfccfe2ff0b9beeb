package io.miniredis.server.cluster.simulation;

import static io.miniredis.server.cluster.simulation.Operator.forget;
import static io.miniredis.server.cluster.simulation.Operator.meet;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.cluster.ClusterNode;
import io.miniredis.server.cluster.topology.ClusterMetadata;
import io.miniredis.server.cluster.topology.GroupInfo;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests nodes that have missed the last membership change, or were removed by it. */
@Tag("slow")
class MembershipTest {
  private static final String OK = "+OK";
  private static final Simulation.Shape FIVE = Simulation.Shape.group(5);

  /** Removes a follower, and waits until all nodes know that. */
  private static SimulatedNode removeFollower(Simulation simulation) {
    SimulatedNode removed = simulation.follower();
    simulation.expectError("Alarm removed");
    assertThat(simulation.leader().call(forget(removed))).isEqualTo(OK);
    simulation.runFor(2000);
    return removed;
  }

  @Test
  void meetOnAStaleNodeDoesNotReportARemovedNodeAsAMember() {
    Scenario.play(
        FIVE,
        simulation -> {
          SimulatedNode removed = simulation.follower();
          SimulatedNode stale = simulation.followers(removed.group).getLast();
          var minority = List.of(removed.address, stale.address);
          simulation.network.partition(minority, simulation.allBut(minority));
          assertThat(simulation.leader().call(forget(removed))).isEqualTo(OK);

          assertThat(stale.call(meet(removed))).startsWith("-CLUSTERDOWN");
        });
  }

  @Test
  void meetDoesNotTrustTheConfiguredMembersBeforeTheLogIsReplayed() {
    Scenario.play(
        FIVE,
        simulation -> {
          SimulatedNode node = simulation.follower();
          node.crash();
          assertThat(simulation.leader().call(forget(node))).isEqualTo(OK);
          simulation.expectError("Alarm removed");
          Runnable heal = simulation.isolate(node);
          node.start();
          simulation.after(1000, heal);

          assertThat(node.call(meet(node))).isEqualTo(OK);

          assertThat(node.group.members()).contains(node.address);
        });
  }

  @Test
  void meetOfAMemberSucceedsRightAfterTheFirstStart() {
    Scenario.playFromStart(
        FIVE,
        simulation -> {
          List<SimulatedNode> members = simulation.members();

          assertThat(members.getFirst().call(meet(members.getLast()))).isEqualTo(OK);
        });
  }

  @Test
  void forgetOnAStaleNodeDoesNotReportAReaddedNodeAsRemoved() {
    Scenario.play(
        FIVE,
        simulation -> {
          SimulatedNode node = removeFollower(simulation);
          SimulatedNode stale = simulation.follower();
          assertThat(stale.call(forget(node))).isEqualTo(OK);
          simulation.isolate(stale);
          assertThat(simulation.leader().call(meet(node))).isEqualTo(OK);

          assertThat(stale.call(forget(node))).startsWith("-MASTERDOWN");
        });
  }

  @Test
  void aReaddedNodeDoesNotReportItselfAsRemoved() {
    Scenario.play(
        FIVE,
        simulation -> {
          SimulatedNode node = removeFollower(simulation);
          assertThat(node.call(forget(node))).isEqualTo(OK);
          simulation.leader().connect().begin(meet(node));
          simulation.runUntil("it is a member", () -> node.group.members().contains(node.address));
          simulation.isolate(node);

          assertThat(node.call(forget(node))).startsWith("-CLUSTERDOWN");
        });
  }

  @Test
  void forgetIsNotConfirmedByANodeThatHasJustHeardThatItWasAddedAgain() {
    Scenario.play(
        FIVE,
        simulation -> {
          SimulatedNode node = removeFollower(simulation);
          ClusterNode cluster = node.server().cluster();
          List<String> added = simulation.leader().connect().begin(meet(node));
          simulation.runUntil("it is a member", () -> node.group.members().contains(node.address));
          simulation.isolate(node);
          simulation.runUntil("MEET is answered", () -> !added.isEmpty());
          GroupInfo news = simulation.leader().server().cluster().topology().own();

          CompletableFuture<Void> reply =
              cluster
                  .loop()
                  .submit(() -> {
                    cluster.heartbeats().learn(ClusterMetadata.of(news));
                    return cluster.membership().forget(node.address.endpoint());
                  });
          simulation.runUntil("FORGET is answered", reply::isDone);

          assertThat(reply).isCompletedExceptionally();
        });
  }

  @Test
  void aRemovedNodeDisconnectsWhoeverUsedARevokedPassword() {
    Scenario.play(
        FIVE,
        simulation -> {
          SimulatedNode leader = simulation.leader();
          SimulatedNode removed = simulation.follower();
          assertThat(leader.call("ACL SETUSER app on ~* +@all >old")).isEqualTo(OK);
          simulation.expectError("Alarm removed");
          assertThat(leader.call(forget(removed))).isEqualTo(OK);
          SimulatedClient intruder = removed.connect();
          assertThat(intruder.call("AUTH app old")).isEqualTo(OK);

          assertThat(leader.call("ACL SETUSER app <old")).isEqualTo(OK);

          simulation.runUntil("the intruder is disconnected", () -> !intruder.isOpen());
        });
  }
}

package io.miniredis.server.cluster.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that the duration of a failover does not depend on how long a member needs to load its
 * data.
 */
@Tag("slow")
class ReloadTest {
  private static final int LOAD_MILLIS = 20_000;

  /**
   * Writes a key and makes the leader's reloads slow. Returns the followers, once their heartbeats
   * have reported the data.
   */
  private static List<SimulatedNode> begin(Simulation simulation) {
    assertThat(simulation.leader().call("SET key old")).isEqualTo("+OK");
    simulation.runFor(1500);
    simulation.leader().server().log().applier.reloadIn(LOAD_MILLIS);
    return simulation.followers(simulation.leader().group);
  }

  private static void deposeWithAnUncommittedWrite(Simulation simulation, SimulatedNode leader) {
    leader.connect().begin("SET key new");
    simulation.runUntil("it steps down", () -> !leader.leads());
  }

  private static long millisUntilOneLeads(Simulation simulation, List<SimulatedNode> nodes) {
    long start = simulation.now();
    simulation.runUntil(
        "one of " + nodes + " leads", () -> nodes.stream().anyMatch(SimulatedNode::leads));
    return simulation.now() - start;
  }

  @Test
  void aDeposedLeaderReloadsWithoutWaitingForAnElection() {
    Scenario.play(simulation -> {
      SimulatedNode leader = simulation.leader();
      simulation.followers(leader.group).forEach(SimulatedNode::crash);
      deposeWithAnUncommittedWrite(simulation, leader);
      simulation.runFor(500);
      assertThat(simulation.counts).containsEntry("reloads", 1L);
    });
  }

  @Test
  void aLeaderThatLosesAWriteButNotItsTermHandsOver() {
    Scenario.play(simulation -> {
      SimulatedNode leader = simulation.leader();
      List<SimulatedNode> followers = begin(simulation);
      leader.server().log().refuseProposal(true);
      deposeWithAnUncommittedWrite(simulation, leader);

      assertThat(millisUntilOneLeads(simulation, followers)).isLessThan(500);
      assertThat(simulation.leader().call("GET key")).isEqualTo("old");
    });
  }

  @Test
  void aLoadingMemberPassesOnItsEntriesAndCountsForTheMajority() {
    Scenario.play(simulation -> {
      SimulatedNode leader = simulation.leader();
      List<SimulatedNode> followers = begin(simulation);
      followers.getLast().crash();
      Runnable heal = simulation.isolate(leader);
      deposeWithAnUncommittedWrite(simulation, leader);
      heal.run();

      assertThat(millisUntilOneLeads(simulation, followers)).isLessThan(7000);
      assertThat(followers.getFirst().call("APPEND key s", "GET key")).isEqualTo("news");
    });
  }

  @Test
  void aMemberThatStillReplaysItsLogAfterARestartIsNotElected() {
    Scenario.play(simulation -> {
      List<SimulatedNode> followers = begin(simulation);
      SimulatedNode restarted = followers.getFirst();
      restarted.crash();
      restarted.start();
      restarted.server().log().applier.hold(true);
      simulation.runFor(1500);
      simulation.leader().crash();
      restarted.server().log().campaign();

      assertThat(millisUntilOneLeads(simulation, followers)).isLessThan(2000);
    });
  }

  @Test
  void aHandoverPrefersAMemberThatHasFinishedItsStart() {
    Scenario.play(simulation -> {
      List<SimulatedNode> followers = begin(simulation);
      SimulatedNode starting = followers.getFirst();
      starting.crash();
      simulation.network.muted.add(starting.address); // it has the same offset, but cannot know
      starting.start();
      simulation.runFor(2500);

      assertThat(simulation.leader().server().cluster().heartbeats().mostCurrentReplica())
          .contains(followers.getLast().address);
    });
  }

  @Test
  void aRestartedGroupNeverClaimsToLackAQuorumWhileItsLeaderReplaysItsLog() {
    Scenario.play(simulation -> {
      List<SimulatedNode> all = new ArrayList<>(begin(simulation));
      all.add(simulation.leader());
      all.forEach(SimulatedNode::crash);
      all.forEach(SimulatedNode::start);
      all.forEach(node -> node.server().log().applier.hold(true));
      simulation.runFor(6000);

      assertThat(all).allSatisfy(node -> assertThat(node.call("GET key")).contains("LOADING"));
      all.forEach(node -> node.server().log().applier.hold(false));
      millisUntilOneLeads(simulation, all);
      assertThat(simulation.leader().call("GET key")).isEqualTo("old");
    });
  }

  @Test
  void aMajorityThatMayNotBePromotedIsNotReportedAsALostQuorum() {
    Scenario.play(simulation -> {
      List<SimulatedNode> followers = begin(simulation);
      SimulatedNode survivor = followers.getFirst();
      followers.forEach(node -> node.call("CONFIG SET replica-priority 0"));
      simulation.runFor(1500);

      simulation.leader().crash();
      simulation.runFor(10_000);
      assertThat(survivor.call("GET key")).contains("MASTERDOWN", "may be promoted");
      assertThat(survivor.call("CLUSTER FAILOVER")).contains("use CLUSTER FAILOVER FORCE");

      followers.getLast().crash();
      simulation.runFor(10_000);
      assertThat(survivor.call("GET key")).contains("has no quorum");

      followers.getLast().start();
      survivor.call("CONFIG SET replica-priority 1");
      millisUntilOneLeads(simulation, followers);
    });
  }

  @Test
  void aLoadingMemberLeadsIfNoOtherMemberMay() {
    Scenario.play(simulation -> {
      SimulatedNode leader = simulation.leader();
      begin(simulation).forEach(node -> node.call("CONFIG SET replica-priority 0"));
      simulation.runFor(1500);
      long term = leader.group.term();
      leader.server().log().applier.reloadIn(3000);
      leader.server().log().refuseProposal(true);
      deposeWithAnUncommittedWrite(simulation, leader);

      assertThat(millisUntilOneLeads(simulation, List.of(leader))).isLessThan(3500);
      assertThat(leader.group.term()).isEqualTo(term);
    });
  }

  @Test
  void aLoadingMemberLeadsIfTheMemberWithTheDataDoesNotTakeOver() {
    Scenario.play(
        Simulation.Shape.group(3, "cluster-disk-timeout 60000"), // no alarm tells the reason
        simulation -> {
          List<SimulatedNode> followers = begin(simulation);
          List<SimulatedNode> restarted = List.of(simulation.leader(), followers.getFirst());
          followers.getLast().server().log().stallDisk(true);
          restarted.forEach(SimulatedNode::crash);
          restarted.forEach(SimulatedNode::start);

          assertThat(millisUntilOneLeads(simulation, restarted)).isBetween(5000L, 8000L);
        });
  }

  @Test
  void aLoadingMemberThatHasNotLearnedOfTheLeaderIsStillNotElected() {
    Scenario.play(simulation -> {
      SimulatedNode loading = simulation.leader();
      List<SimulatedNode> followers = begin(simulation);
      Runnable heal = simulation.isolate(loading);
      deposeWithAnUncommittedWrite(simulation, loading);
      millisUntilOneLeads(simulation, followers);
      loading.server().log().applier.hold(true);
      heal.run();
      simulation.runFor(8000);

      simulation.leader().crash();
      loading.server().log().campaign();

      assertThat(millisUntilOneLeads(simulation, followers)).isLessThan(3000);
    });
  }

  @Test
  void aLoadingMemberLeadsAfterAForcedFailoverHoweverLongItLoads() {
    Scenario.play(
        Simulation.Shape.group(3, "cluster-progress-timeout 60000"),
        simulation -> {
          SimulatedNode loading = simulation.leader();
          List<SimulatedNode> followers = begin(simulation);
          loading.server().log().refuseProposal(true);
          deposeWithAnUncommittedWrite(simulation, loading);
          millisUntilOneLeads(simulation, followers);
          simulation.runFor(500);

          loading.connect().begin("CLUSTER FAILOVER FORCE");

          assertThat(millisUntilOneLeads(simulation, List.of(loading))).isLessThan(LOAD_MILLIS);
        });
  }
}

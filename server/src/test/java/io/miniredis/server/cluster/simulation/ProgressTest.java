package io.miniredis.server.cluster.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.cluster.simulation.Faults.Kind;
import io.miniredis.server.cluster.simulation.Simulation.Shape;
import io.miniredis.server.engine.keyspace.BusyScript;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A leader that cannot serve is replaced, and nothing else causes an election. */
@Tag("slow")
class ProgressTest {
  private static final int TIMEOUT = Progress.TIMEOUT_MILLIS;
  private static final String LARGE_WRITE = "SET large " + "x".repeat(2 * SimulatedNetwork.MTU);

  private static void play(Consumer<Simulation> script) {
    Scenario.play(
        Shape.group(3, "cluster-progress-timeout " + TIMEOUT, "cluster-disk-timeout 1000"),
        simulation -> {
          simulation.runFor(2500); // the first probes
          script.accept(simulation);
        });
  }

  private static void playInOneTerm(Consumer<Simulation> script) {
    play(simulation -> {
      long term = simulation.leader().group.term();
      script.accept(simulation);
      simulation.runFor(5L * TIMEOUT);
      assertThat(simulation.leader().group.term()).isEqualTo(term);
    });
  }

  private static Progress progress(Simulation simulation) {
    return new Progress(simulation, simulation.leader().group, new Faults(simulation));
  }

  private static List<SimulatedNode> followers(Simulation simulation) {
    return simulation.followers(simulation.leader().group);
  }

  @ParameterizedTest
  @FieldSource("io.miniredis.server.cluster.simulation.Progress#OF_LEADER")
  void eachOfSeveralFaultyLeadersInARowIsReplaced(Kind fault) {
    play(simulation -> {
      for (int i = 0; i < 4; i++) {
        progress(simulation).requireReplacementOfLeader(fault);
        simulation.awaitReady();
        simulation.runFor(2000);
      }
      assertThat(simulation.leader().call("CLUSTER VERIFY")).isEqualTo("+OK");
    });
  }

  @ParameterizedTest
  @FieldSource("io.miniredis.server.cluster.simulation.Progress#OF_FOLLOWER")
  void aFaultOfOneFollowerChangesNoTerm(Kind fault) {
    play(simulation -> progress(simulation).requireIndifferenceToFollower(fault, 5 * TIMEOUT));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "PING",
        "BLPOP list 0",
        "CLIENT PAUSE 60000 WRITE",
        "CLIENT PAUSE 60000 ALL",
        "WAIT 5 0"
      })
  void commandsThatWaitOnPurposeCauseNoElection(String command) {
    playInOneTerm(simulation -> simulation.leader().connect().begin(command, "SET key value"));
  }

  @Test
  void commandsThatEndWithinTheTimeoutCauseNoElection() {
    playInOneTerm(simulation -> {
      for (int i = 0; i < 5; i++) {
        Runnable thaw = simulation.leader().freeze();
        simulation.runFor(TIMEOUT - 200);
        thaw.run();
        assertThat(simulation.leader().call("SET key value")).isEqualTo("+OK");
      }
    });
  }

  @ParameterizedTest
  @EnumSource(names = {"FULL_DISKS", "STALLED_DISK"})
  void diskFaultsOnAllFollowersCauseNoElection(Kind fault) {
    playInOneTerm(simulation -> {
      followers(simulation).forEach(node -> new Faults(simulation).inject(fault, node, 60_000));
      simulation.leader().connect().begin(LARGE_WRITE);
      simulation.runFor(3L * TIMEOUT);
      assertThat(simulation.counts).doesNotContainKey("resignations");
    });
  }

  @Test
  void anOverdueScriptThatDoesNotEndCostsTheLeadershipASecondLater() {
    play(simulation -> {
      simulation.expectError("a script has not ended");
      SimulatedNode leader = simulation.leader();
      long start = simulation.now();
      leader.freeze();
      leader.server().engine().busy().begin(BusyScript.Kind.SCRIPT);

      simulation.runUntil("it resigns", () -> !leader.server().log().isLeader());

      assertThat(simulation.now() - start).isBetween(TIMEOUT + 1000L, TIMEOUT + 1500L);
    });
  }

  @Test
  void aFirewallBetweenAllMembersCausesNoElection() {
    playInOneTerm(simulation ->
        simulation.members().forEach(node -> simulation.network.blockedPorts.add(node.address)));
  }

  @Test
  void afterAFailedRelayAMemberIsUnreadyUntilItsProbePasses() {
    play(simulation -> {
      SimulatedNode leader = simulation.leader();
      SimulatedNode follower = simulation.follower();
      leader.call("CONFIG SET cluster-progress-timeout 60000");
      simulation.network.blockedPorts.add(leader.address);
      simulation.runFor(5000);
      assertThat(follower.whyNotReady()).isNull();

      follower.server().cluster().reachability().relayFailed(leader.address, "refused");
      simulation.runFor(20_000);
      assertThat(follower.whyNotReady()).contains("cannot connect to the master");

      simulation.network.blockedPorts.clear();
      simulation.runFor(2500);
      assertThat(follower.whyNotReady()).isNull();
    });
  }

  @Test
  void followersThatAreOutOfLocalPortsBecomeUnreadyAndKeepTheirLeader() {
    play(simulation -> {
      SimulatedNode leader = simulation.leader();
      SimulatedNode follower = simulation.follower();
      long term = leader.group.term();
      simulation
          .followers(leader.group)
          .forEach(node -> simulation.network.outOfPorts.add(node.address));
      follower.server().cluster().reachability().relayFailed(leader.address, "no free port");
      simulation.runFor(30_000);
      assertThat(leader.group.term()).isEqualTo(term);
      assertThat(follower.whyNotReady()).contains("cannot open connections: no free port");

      simulation.network.outOfPorts.clear();
      simulation.runFor(2500);
      assertThat(follower.whyNotReady()).isNull();
    });
  }

  @Test
  void onlyTheLeaderIsReportedUnhealthyWhenItCommitsNothing() {
    play(simulation -> {
      SimulatedNode leader = simulation.leader();
      leader.call("CONFIG SET cluster-progress-timeout 60000");
      simulation.network.wrongMtu.add(leader.address);
      leader.connect().begin(LARGE_WRITE);
      simulation.runFor(10_000);

      assertThat(leader.whyNotReady()).contains("nothing has been committed");
      assertThat(leader.call("CLUSTER MEMBERS")).containsOnlyOnce("no-progress");
      assertThat(leader.server().cluster().health().details().values())
          .filteredOn(field -> field.startsWith("healthy=0"))
          .singleElement()
          .asString()
          .endsWith(leader.address.endpoint());
    });
  }

  @Test
  void withoutASuccessorTheLeaderReturnsAndWaitsLongerEachTime() {
    play(simulation -> {
      simulation.expectError("Alarm stalled");
      SimulatedNode leader = simulation.leader();
      followers(simulation).forEach(node -> node.call("CONFIG SET replica-priority 0"));
      for (long patience = TIMEOUT; patience <= 4 * TIMEOUT; patience *= 2) {
        long start = simulation.now();
        Runnable thaw = leader.freeze();
        simulation.runUntil("it resigns", () -> !leader.server().log().isLeader());
        assertThat(simulation.now() - start).isBetween(patience, patience + 1000);
        thaw.run();
        simulation.runFor(3000);
        assertThat(leader.leads()).isFalse();
        simulation.awaitReady();
        assertThat(leader.call("SET key value")).isEqualTo("+OK");
      }
    });
  }

  @Test
  void aFrozenFollowerPassesOnTheEntriesThatItAloneHolds() {
    play(simulation -> {
      simulation.expectError("Alarm stalled");
      SimulatedNode frozen = followers(simulation).getFirst();
      SimulatedNode behind = followers(simulation).getLast();
      frozen.freeze();
      Runnable heal = simulation.isolate(behind);
      assertThat(simulation.leader().call("SET key value")).isEqualTo("+OK");
      simulation.leader().crash();
      heal.run();

      simulation.runFor(8000);
      assertThat(behind.call("APPEND key s")).isEqualTo(":6");
    });
  }

  @ParameterizedTest
  @EnumSource(names = {"FROZEN_LOOPS", "WRONG_MTU"})
  void aForcedFailoverNeedsNoHelpFromTheLeader(Kind fault) {
    play(simulation -> {
      SimulatedNode leader = simulation.leader();
      SimulatedNode successor = simulation.follower();
      leader.call("CONFIG SET cluster-progress-timeout 600000");
      new Faults(simulation).inject(fault, leader, 600_000);
      leader.connect().begin(LARGE_WRITE);
      simulation.runFor(6000);

      assertThat(successor.call("CLUSTER FAILOVER FORCE")).isEqualTo("+OK");
      assertThat(successor.call("SET key value")).isEqualTo("+OK");
    });
  }

  @ParameterizedTest
  @ValueSource(strings = {"ACL SETUSER app on >secret", "CONFIG SET timeout 600", "CLUSTER VERIFY"})
  void aCommandThatTheGroupHasRunIsNotAnsweredWithBusy(String command) {
    play(simulation -> {
      SimulatedNode follower = simulation.follower();
      BusyScript script = follower.server().engine().busy();
      simulation.leader().pause();
      List<String> replies = follower.connect().begin(command);
      simulation.runFor(100);
      script.markBusy(null);
      simulation.leader().resume();
      simulation.runFor(1000);
      script.end();

      simulation.runUntil("it is answered", () -> !replies.isEmpty());
      assertThat(replies).containsExactly("+OK");
    });
  }
}

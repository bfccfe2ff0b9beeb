package io.miniredis.server.cluster.simulation;

import static io.miniredis.server.cluster.simulation.SimulatedClient.CLOSED;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests reads on a follower that applies committed entries only when the scenario allows it. */
class ReplicaReadTest {
  private static final String OK = "+OK";

  private static void holdEntries(SimulatedNode follower, boolean holds) {
    follower.server().log().applier.hold(holds);
  }

  /** Gives a follower time for a stale reply, lets it catch up, and returns the reply. */
  private static String afterCatchingUp(
      Simulation simulation, SimulatedNode node, List<String> replies) {
    simulation.runFor(500);

    holdEntries(node, false);
    simulation.runUntil("the command is answered", () -> !replies.isEmpty());
    return replies.getLast();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        "SET k new; GET k; new",
        "SET other 1; DBSIZE; :1",
        "SET other 1; KEYS o*; [other]",
        "SET k new; EVAL_RO return(redis.call('get','k')) 0; new",
        "XADD s 1-1 f v; XREAD STREAMS s 0; [[s [[1-1 [f v]]]]]",
        "ACL SETUSER default -get; GET k; -NOPERM User default has no permissions to run the 'get' command"
      })
  void aReadWaitsForEveryAnsweredWrite(String write, String read, String reply) {
    Scenario.play(simulation -> {
      SimulatedNode follower = simulation.follower();
      holdEntries(follower, true);
      assertThat(simulation.leader().call(write)).doesNotStartWith("-");

      List<String> replies = follower.connect().begin(read);

      assertThat(follower.call("ROLE", "INFO replication", "PING")).isEqualTo("+PONG");
      assertThat(afterCatchingUp(simulation, follower, replies)).isEqualTo(reply);
    });
  }

  @Test
  void aReadOnAFollowerDoesNotTimeOutBecauseTheFollowerWasPaused() {
    Scenario.play(simulation -> {
      SimulatedNode follower = simulation.follower();
      follower.server().log().applier.hold(true);
      simulation.leader().call("SET key value");
      List<String> replies = follower.connect().begin("GET key");
      simulation.runFor(100);
      follower.pause();
      simulation.runFor(6000);
      follower.resume();
      simulation.runFor(100);
      follower.server().log().applier.hold(false);

      simulation.runUntil("it answers", () -> !replies.isEmpty());

      assertThat(replies).containsExactly("value");
    });
  }

  @Test
  void pipelinedReadsShareOneReadIndexButALaterReadNeedsItsOwn() {
    Scenario.play(simulation -> {
      SimulatedNode follower = simulation.follower();
      SimulatedClient reader = follower.connect();
      simulation.leader().call("SET k old");
      long before = follower.server().cluster().rpc().sent();

      assertThat(reader.call(Collections.nCopies(200, "GET k").toArray(String[]::new)))
          .isEqualTo("old");
      assertThat(follower.server().cluster().rpc().sent() - before)
          .isLessThan(10); // heartbeats count too

      holdEntries(follower, true);
      simulation.leader().call("SET k new");
      assertThat(afterCatchingUp(simulation, follower, reader.begin("GET k"))).isEqualTo("new");
    });
  }

  @Test
  void aDeposedLeaderConfirmsNoReadOfItsFollower() {
    Scenario.play(
        Simulation.Shape.group(5),
        simulation -> {
          SimulatedNode leader = simulation.leader();
          SimulatedNode follower = simulation.follower();
          SimulatedNode successor = simulation.followers(leader.group).getLast();
          leader.call("SET k old");
          var minority = List.of(leader.address, follower.address);
          simulation.runFor(200);
          simulation.network.partition(minority, simulation.allBut(minority));
          successor.server().log().campaign();
          simulation.runUntil("the majority has a leader", successor::leads);
          assertThat(successor.call("SET k new")).isEqualTo(OK);
          assertThat(leader.leads()).isTrue();

          List<String> onLeader = leader.connect().begin("GET k");

          assertThat(follower.call("GET k")).startsWith("-MASTERDOWN");
          assertThat(onLeader).containsExactly(CLOSED);
        });
  }

  @Test
  void staleReadsAreAnsweredWithoutTheLeader() {
    Scenario.play(simulation -> {
      SimulatedNode follower = simulation.follower();
      simulation.leader().call("SET k old");
      assertThat(follower.call("GET k")).isEqualTo("old");
      simulation.isolate(follower);
      simulation.leader().call("SET k new");

      assertThat(follower.call("CONFIG SET cluster-stale-reads yes", "GET k")).isEqualTo("old");

      simulation.runUntil("it has no leader", () -> !follower.server().cluster().hasLeader());
      assertThat(follower.call("GET k")).isEqualTo("old");
    });
  }

  @Test
  void masterLinkStatusIsUpOnlyWhenTheReplicaHasTheData() {
    Scenario.play(simulation -> {
      SimulatedNode follower = restartEmpty(simulation);
      simulation.runUntil("it has a leader", follower.server().cluster()::hasLeader);
      holdEntries(follower, true);
      simulation.runFor(2000);
      assertThat(follower.call("INFO replication")).contains("master_link_status:down");

      holdEntries(follower, false);
      simulation.awaitReady();
      assertThat(follower.call("INFO replication")).contains("master_link_status:up");
    });
  }

  @Test
  void aClientThatCameBeforeThePasswordWasKnownGetsNothing() {
    Scenario.play(simulation -> {
      SimulatedNode follower = restartEmpty(simulation);
      holdEntries(follower, true);
      List<String> intruder = follower.connect().begin("SUBSCRIBE secrets");
      List<String> change =
          simulation.leader().connect().begin("ACL SETUSER default resetpass >secret");
      simulation.runFor(1000); // it hears that its log has newer users

      assertThat(afterCatchingUp(simulation, follower, intruder)).isEqualTo(CLOSED);
      assertThat(follower.call("PING")).startsWith("-NOAUTH");
      simulation.runUntil("the change is confirmed", () -> change.contains(OK));
    });
  }

  private static SimulatedNode restartEmpty(Simulation simulation) {
    SimulatedNode follower = simulation.follower();
    follower.crash();
    follower.storage.wipe(follower.group.members());
    follower.start();
    return follower;
  }

  /** The last command that the follower has checked is a read, which it would refuse by now. */
  @Test
  void aCommittedChangeOfUsersIsNotRefusedForTheReadOfAnotherClient() {
    Scenario.play(simulation -> {
      simulation.expectError("Consistency check failed");
      simulation.expectError("Alarm diverged");
      SimulatedNode follower = simulation.follower();
      follower.call("ACL SETUSER app on >old", "DEBUG SET-LOCAL k wrong");
      SimulatedNode unreachable = simulation.followers(follower.group).getLast();
      simulation.network.cut(List.of(follower.address), List.of(unreachable.address));
      List<String> revocation = follower.connect().begin("ACL SETUSER app <old");
      simulation.runFor(100);
      assertThat(follower.connect().call("MULTI", "GET k")).isEqualTo("+QUEUED");
      simulation.leader().connect().begin("CLUSTER VERIFY");
      simulation.runUntil("the alarm", () -> !follower.server().cluster().alarms().allowServing());
      follower.server().log().applier.hold(true); // no repair
      assertThat(revocation).isEmpty();

      simulation.runUntil("the reply", () -> !revocation.isEmpty());

      assertThat(revocation).containsExactly("+OK");
    });
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        "XREAD BLOCK 0 STREAMS s $; XADD s 1-1 f v; [[s [[1-1 [f v]]]]]",
        "XREAD BLOCK 1500 STREAMS s $; PING; nil",
        "Q.RESULT jobs job; Q.DONE jobs job RESULT paid; paid",
        "Q.JOIN jobs; Q.DONE jobs job; +OK"
      })
  void aReplicaWakesItsBlockedReaders(String read, String write, String reply) {
    Scenario.play(simulation -> {
      simulation.leader().call("Q.CREATE jobs RESULTS 60000", "Q.PUT jobs x ID job", "Q.GET jobs");
      List<String> replies = simulation.follower().connect().begin(read);
      simulation.runFor(1000);
      assertThat(replies).isEmpty();

      simulation.leader().call(write);
      simulation.runFor(1000);
      assertThat(replies).containsExactly(reply);
    });
  }

  @Test
  void aReaderThatIsBlockedDuringAPromotionSeesOnlyCommittedWrites() {
    Scenario.play(simulation -> {
      SimulatedNode promoted = simulation.follower();
      List<String> early = promoted.connect().begin("XREAD BLOCK 0 STREAMS kept $");
      List<String> late = promoted.connect().begin("XREAD BLOCK 0 STREAMS lost $");
      simulation.runFor(200);
      promoted.call("CLUSTER FAILOVER", "XADD kept 1-1 f v");
      simulation.runFor(200);
      simulation.isolate(promoted);
      promoted.connect().begin("XADD lost 1-1 f v");
      simulation.runFor(3000);

      assertThat(early).containsExactly("[[kept [[1-1 [f v]]]]]");
      assertThat(late).containsExactly(SimulatedClient.CLOSED);
    });
  }

  @Test
  void aReplicaThatIsCutOffEndsTheWaitOfItsReaders() {
    Scenario.play(simulation -> {
      List<String> replies = simulation.follower().connect().begin("XREAD BLOCK 0 STREAMS s $");
      simulation.runFor(200);
      simulation.isolate(simulation.follower());
      simulation.runFor(8000);

      assertThat(replies).singleElement().asString().startsWith("-MASTERDOWN");
    });
  }
}

package io.miniredis.server.queue;

import static io.miniredis.testkit.ReplyText.jobs;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.engine.LocalEngine;
import io.miniredis.server.engine.changelog.ChangeLogTestBase;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A replay of the change log restores queues. */
class QueueChangeLogTest extends ChangeLogTestBase {
  /** The number that a queue takes over depends on its shard, which differs after a restart. */
  @Test
  void theNewIdOfALetterThatGoesBackIsLogged() throws Exception {
    logged(
        "Q.CREATE q DEADLETTER d",
        "Q.PUT q a ID j",
        "Q.GET q",
        "Q.FAIL q j DEAD",
        "Q.PUT q b ID j");
    assertThat(logged("Q.RETRY d j"))
        .containsExactly("MULTI", "Q.APPLY q LASTID 0", "Q.RETRY d j", "EXEC");
  }

  @Test
  void anAppliedExtremeTimeDoesNotMoveTheClockOfTheReplay() throws Exception {
    logged("Q.APPLY q PUT 1 a 9007199254740992 0 0");
    LocalEngine again = new LocalEngine();
    replay(again, log.toByteArray());
    assertThat(again.engine.monotonicMillis().now()).isEqualTo(again.clock.millis());
    again.close();
    logged("DEL q");
  }

  @Test
  void jobsAreLoggedWithTheirIdsAndTimes() throws Exception {
    assertThat(
            logged(
                "Q.PUT q a",
                "Q.PUT q b ID mine DELAY 50",
                "Q.PUT q again ID mine",
                "Q.MPUT q VALUES 2 c d",
                "Q.GET q COUNT 2",
                "Q.EXTEND q 1 100",
                "Q.DONE q 1 RESULT r",
                "Q.FAIL q 2 DELAY 10 ERROR no",
                "Q.GET q LEASE 0"))
        .containsExactly(
            "SELECT 0",
            "Q.APPLY q PUT 1 a 1700000000000 0 0",
            "Q.APPLY q PUTID mine b 1700000000000 1700000000050 0",
            "MULTI",
            "Q.APPLY q PUT 2 c 1700000000000 0 0",
            "Q.APPLY q PUT 3 d 1700000000000 0 0",
            "EXEC",
            "Q.APPLY q DELIVERTO client-1 1700000000000 1700000030000 1700000000000000 1 2",
            "Q.APPLY q EXTEND 1 1700000000100",
            "MULTI",
            "Q.APPLY q DONEAT 1700000000000 1",
            "Q.APPLY q RESULT r 1700003600000 1",
            "EXEC",
            "MULTI",
            "Q.APPLY q ATTEMPT 2 1700000000000 no",
            "Q.APPLY q ERROR 2 no",
            "Q.APPLY q FAIL 2 1700000000010",
            "EXEC",
            "Q.APPLY q TAKEBY client-1 1700000000000 1 3");
  }

  @Test
  void timedChangesAreLogged() throws Exception {
    logged("Q.CREATE q LEASE 20 MAXDELIVERIES 2 DEADLETTER d", "Q.PUT q a DELAY 10", "Q.PUT q b");
    logged("Q.GET q");
    int before = commands().size();
    local.advance(Duration.ofMillis(10));
    local.advance(Duration.ofMillis(10));
    assertThat(later(before))
        .containsExactly(
            "MULTI",
            "Q.APPLY q CLOCK 1700000000010",
            "Q.APPLY q READY 1",
            "EXEC",
            "MULTI",
            "Q.APPLY q ATTEMPT 2 1700000000020 lease expired",
            "Q.APPLY q CLOCK 1700000000020",
            "Q.APPLY q EXPIRE 2 0",
            "EXEC");
    logged("Q.GET q COUNT 2");
    before = commands().size();
    local.advance(Duration.ofMillis(20));
    assertThat(later(before))
        .containsExactly(
            "MULTI",
            "Q.APPLY q ATTEMPT 1 1700000000040 lease expired",
            "Q.APPLY q CLOCK 1700000000040",
            "Q.APPLY q EXPIRE 1 0",
            "Q.APPLY q ATTEMPT 2 1700000000040 lease expired",
            "Q.APPLY q ERROR 2 lease expired",
            "Q.APPLY d PUTID 2 b 1700000000000 0 0 1700000000040",
            "Q.APPLY d ERROR 2 lease expired",
            "Q.APPLY d ATTRIBUTE 2 ORIGIN 2 0 40 q",
            "Q.APPLY q FINISH 2 1700000000040 MOVED",
            "Q.APPLY q MOVE 2 EXPIRE",
            "EXEC");
  }

  @Test
  void changesOfTheLimitsAreLogged() throws Exception {
    logged("Q.CREATE q MAXDEAD 1 IDLE 50", "Q.MPUT q VALUES 2 a b", "Q.GET q COUNT 2");
    logged("Q.FAIL q 1 DEAD", "Q.FAIL q 2 DEAD");
    int before = commands().size();
    local.advance(Duration.ofMillis(1));
    assertThat(later(before))
        .containsExactly(
            "MULTI", "Q.APPLY q FINISH 1 1700000000001 DISCARDED", "Q.APPLY q DISCARD 1", "EXEC");
    logged("Q.PUT q late TTL 20");
    before = commands().size();
    local.advance(Duration.ofMillis(20));
    assertThat(later(before))
        .containsExactly(
            "MULTI", "Q.APPLY q FINISH 3 1700000000021 STALE", "Q.APPLY q STALE 3", "EXEC");
    assertThat(logged("Q.CANCEL q 2"))
        .containsExactly(
            "MULTI", "Q.APPLY q FINISH 2 1700000000021 CANCELLED", "Q.APPLY q CANCEL 2", "EXEC");
    before = commands().size();
    local.advance(Duration.ofMillis(50));
    local.advance(Duration.ofMillis(50));
    assertThat(later(before)).containsExactly("DEL q");
  }

  @Test
  void changedJobsAreLogged() throws Exception {
    assertThat(
            logged(
                "Q.PUT q a ID x TTL 70",
                "Q.UPDATE q x PAYLOAD b DELAY 50",
                "Q.UPDATE q x DELAY 0",
                "Q.PUT q c ID x REPLACE"))
        .containsExactly(
            "MULTI",
            "SELECT 0",
            "Q.APPLY q PUTID x a 1700000000000 0 0",
            "Q.APPLY q ATTRIBUTE x EXPIRY 1700000000070",
            "EXEC",
            "Q.APPLY q UPDATE x b 1700000000050 0",
            "Q.APPLY q RESCHEDULE x 0 0",
            "Q.APPLY q PUTID x c 1700000000000 0 0");
  }

  @Test
  void returnedJobsOfADisconnectedClientAreLogged() throws Exception {
    LocalEngine.Client waiter = local.client();
    assertThat(waiter.send("Q.GET q")).isEqualTo(LocalEngine.Client.WAITS);
    LocalEngine.Client once = local.client();
    assertThat(once.send("Q.GET q LEASE 0")).isEqualTo(LocalEngine.Client.WAITS);
    logged("Q.MPUT q VALUES 2 a b");
    int before = commands().size();
    waiter.goes();
    once.goes();
    assertThat(later(before))
        .containsExactly("Q.APPLY q RELEASE 1", "Q.APPLY q UNTAKE 2 b 1700000000000 0 0 ");
    assertThat(jobs(local.client().send("Q.GET q COUNT 2"))).isEqualTo("[[q 2 b :1] [q 1 a :1]]");
  }

  @Test
  void controlCommandsAreLoggedUnchanged() throws Exception {
    List<String> commands =
        List.of(
            "Q.CREATE q MAXDELIVERIES 1",
            "Q.ALTER q LEASE 5",
            "Q.SHUTDOWN q",
            "Q.SHUTDOWN q IMMEDIATE");
    assertThat(logged(commands.toArray(String[]::new))).contains(commands.toArray(String[]::new));
  }

  @Test
  void pausesAreLoggedAsOperations() throws Exception {
    logged("Q.CREATE q");
    assertThat(logged("Q.PAUSE q", "Q.RESUME q"))
        .containsExactly("Q.APPLY q PAUSE 0", "Q.APPLY q RESUME 1700000000000");
  }

  @Test
  void deadAndRetriedJobsAreLogged() throws Exception {
    logged(
        "Q.CREATE q MAXDELIVERIES 1 ORDER PRIORITY",
        "Q.PUT q a PRIORITY 3",
        "Q.PUT q b PRIORITY 1");
    assertThat(logged("Q.GET q", "Q.FAIL q 2", "Q.RETRY q ALL", "Q.GET q", "Q.FAIL q 2 RELEASE"))
        .containsExactly(
            "Q.APPLY q DELIVERTO client-1 1700000000000 1700000030000 1700000000000000 2",
            "MULTI",
            "Q.APPLY q ATTEMPT 2 1700000000000 ",
            "Q.APPLY q DIE 2 FAIL",
            "EXEC",
            "Q.RETRY q 2",
            "Q.APPLY q DELIVERTO client-1 1700000000000 1700000030000 1700000000000001 2",
            "Q.APPLY q RELEASE 2");
  }

  @Test
  void aDeadLetterWithANewIdIsLoggedWithIt() throws Exception {
    logged("Q.CREATE q DEADLETTER d", "Q.PUT q a", "Q.PUT d b", "Q.GET q");
    assertThat(logged("Q.FAIL q 1 DEAD"))
        .containsExactly(
            "MULTI",
            "Q.APPLY q ATTEMPT 1 1700000000000 ",
            "Q.APPLY d PUT 2 a 1700000000000 0 0",
            "Q.APPLY d ATTRIBUTE 2 ORIGIN 1 0:31 0 q",
            "Q.APPLY q FINISH 1 1700000000000 MOVED",
            "Q.APPLY q MOVE 1 FAIL",
            "EXEC");
  }

  @Test
  void groupsAndRetriedLettersAreReplayed() throws Exception {
    logged("Q.CREATE q MAXDELIVERIES 1 DEADLETTER d", "Q.PUT q a GROUP g", "Q.GET q", "Q.FAIL q 1");
    assertThat(logged("Q.RETRY d ALL", "Q.PUT q b GROUP g"))
        .containsExactly(
            "Q.RETRY d 1",
            "MULTI",
            "Q.APPLY q PUT 2 b 1700000000000 0 0",
            "Q.APPLY q ATTRIBUTE 2 GROUP g",
            "EXEC");
  }

  @Test
  void repeatingJobsAreLoggedWithTheirNextTime() throws Exception {
    assertThat(logged("Q.REPEAT q n EVERY 100 p"))
        .contains("Q.APPLY q REPEAT n p 100  1  0 1700000000100");
    int before = commands().size();
    local.advance(Duration.ofMillis(100));
    assertThat(later(before))
        .containsExactly(
            "MULTI",
            "Q.APPLY q PUT 1 p 1700000000100 0 0",
            "Q.APPLY q NEXT n 1700000000200 1",
            "EXEC");
    int idle = commands().size();
    local.advance(Duration.ofMillis(100));
    assertThat(later(idle))
        .containsExactly("MULTI", "Q.APPLY q SKIP n 1", "Q.APPLY q NEXT n 1700000000300 1", "EXEC");
    assertThat(logged("Q.REPEAT q n EVERY 100 MISSED SKIP p"))
        .containsExactly("Q.APPLY q REPEAT n p 100  0  0 1700000000300 1");
    assertThat(logged("Q.REPEAT q n EVERY 100 p")).isEmpty();
    assertThat(logged("Q.UNREPEAT q n")).containsExactly("Q.UNREPEAT q n");
  }

  private List<String> later(int from) throws Exception {
    return commands().subList(from, commands().size());
  }

  @Test
  void repeatedCommandsLogNothing() throws Exception {
    String[] commands = {"Q.CREATE q NX", "Q.REPEAT q n EVERY 9000 NX p", "Q.PUT q a TOKEN t"};
    assertThat(logged(commands)).isNotEmpty();
    assertThat(logged(commands)).isEmpty();
  }

  @Test
  void theExpiryOfTokensIsLoggedSinceReplicasHaveNoTimers() throws Exception {
    logged("Q.PUT q a TOKEN t");
    int before = commands().size();
    local.advance(Duration.ofMinutes(3));
    assertThat(later(before)).containsExactly("Q.APPLY q SWEEP 1700000180000");
  }
}

package io.miniredis.server.queue.command;

import static io.miniredis.testkit.ReplyText.delivery;
import static io.miniredis.testkit.ReplyText.jobs;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.testkit.TestClient;
import org.junit.jupiter.api.Test;

/** Q.PUT, Q.MPUT and Q.GET. */
class QueuePutGetTest extends QueueTestBase {
  @Test
  void theFirstPutMakesAQueueAndIdsAreNumbersThatGrow() {
    assertThat(send("Q.PUT q a")).isEqualTo("1");
    assertThat(send("Q.MPUT q VALUES 2 b c")).isEqualTo("[2 3]");
    assertThat(send("TYPE q")).isEqualTo("+queue");
    assertThat(jobs(send("Q.GET q COUNT 2"))).isEqualTo("[[q 1 a :1] [q 2 b :1]]");
    assertThat(jobs(send("Q.GET q COUNT 2"))).isEqualTo("[[q 3 c :1]]");
    assertThat(send("Q.DONE q 3 1 2")).isEqualTo(":3");
    assertThat(send("Q.LEN q")).isEqualTo(":0");
  }

  @Test
  void blockedClientsGetJobsInTheirOrder() {
    TestClient first = waiter("Q.GET q");
    TestClient second = waiter("Q.GET other q TIMEOUT 1000");
    send("Q.PUT q a");
    assertThat(jobs(first.read())).isEqualTo("[[q 1 a :1]]");
    assertThat(second.hasInput()).isFalse();
    send("Q.PUT q b");
    assertThat(jobs(second.read())).isEqualTo("[[q 2 b :1]]");
  }

  @Test
  void aFullQueueHasPuttersWaitInTheirOrder() {
    send("Q.CREATE q MAXSIZE 2");
    send("Q.MPUT q VALUES 2 a b");
    assertThat(send("Q.PUT q x NOWAIT")).isEqualTo("-QUEUEFULL the queue is full");
    TestClient batch = waiter("Q.MPUT q VALUES 2 c d");
    TestClient single = waiter("Q.PUT q e");
    assertThat(jobs(send("Q.GET q"))).isEqualTo("[[q 1 a :1]]");
    assertThat(single.hasInput()).as("passes the batch in front of it").isFalse();
    assertThat(send("Q.PUT q x NOWAIT")).isEqualTo("-QUEUEFULL the queue is full");
    send("Q.GET q");
    assertThat(batch.read()).isEqualTo("[3 4]");
    send("Q.GET q");
    assertThat(single.read()).isEqualTo("5");
  }

  @Test
  void aPutterThatGivesUpPassesItsTurnOn() {
    send("Q.CREATE q MAXSIZE 2");
    send("Q.MPUT q VALUES 2 a b");
    TestClient batch = waiter("Q.MPUT q TIMEOUT 100 VALUES 2 c d");
    TestClient single = waiter("Q.PUT q e");
    send("Q.GET q");
    pass(100);
    assertThat(batch.read()).isEqualTo("nil");
    assertThat(single.read()).isEqualTo("3");
  }

  @Test
  void jobsOfNextMonthDoNotRefuseThoseOfToday() {
    send("Q.CREATE q MAXSIZE 1");
    send("Q.MPUT q DELAY 1000 VALUES 1 a");
    send("Q.PUT q b DELAY 1000");
    assertThat(send("Q.PUT q c NOWAIT")).isEqualTo("3");
    assertThat(send("Q.PUT q d NOWAIT")).startsWith("-QUEUEFULL");
    TestClient putter = waiter("Q.PUT q d");
    send("Q.UPDATE q 3 DELAY 2000");
    assertThat(putter.read()).as("there is room again").isEqualTo("4");
    send("Q.CANCEL q 4");
    pass(1000);
    assertThat(send("Q.PUT q e NOWAIT")).as("the delay is over").startsWith("-QUEUEFULL");
  }

  @Test
  void jobsThatFailAgainAndAgainHoldTheProducersBack() {
    send("Q.CREATE q MAXSIZE 1");
    send("Q.PUT q a");
    send("Q.GET q");
    send("Q.FAIL q 1 DELAY 1000");
    assertThat(send("Q.PUT q b NOWAIT")).startsWith("-QUEUEFULL");
  }

  @Test
  void leasesEndAtTheirMillisecond() {
    send("Q.CREATE q LEASE 100 MAXDELIVERIES 2");
    send("Q.PUT q a");
    String first = delivery(send("Q.GET q"));
    pass(99);
    assertThat(send("Q.GET q NOWAIT")).isEqualTo("nil");
    TestClient next = waiter("Q.GET q");
    pass(1);
    String reply = next.read();
    assertThat(jobs(reply)).isEqualTo("[[q 1 a :2]]");
    assertThat(send("Q.DONE q 1 DELIVERY " + first)).startsWith("-NOTLEASED");
    assertThat(send("Q.EXTEND q 1 500 DELIVERY " + delivery(reply))).isEqualTo(":500");
    pass(499);
    assertThat(send("Q.DONE q 1 DELIVERY " + delivery(reply))).isEqualTo(":1");
  }

  @Test
  void delayedJobsComeWhenTheirTimeComes() {
    send("Q.PUT q a DELAY 5000");
    assertThat(send("Q.LEN q")).isEqualTo(":1");
    TestClient waiter = waiter("Q.GET q");
    pass(4999);
    assertThat(waiter.hasInput()).isFalse();
    pass(1);
    assertThat(jobs(waiter.read())).isEqualTo("[[q 1 a :1]]");
  }

  @Test
  void deadJobsGoToTheirOwnQueue() {
    send("Q.CREATE q MAXDELIVERIES 1 DEADLETTER letters LEASE 10");
    send("Q.MPUT q VALUES 2 a b");
    TestClient waiter = waiter("Q.GET letters");
    send("Q.GET q COUNT 2");
    assertThat(send("Q.FAIL q 1 ERROR no")).isEqualTo("+dead");
    assertThat(jobs(waiter.read())).isEqualTo("[[letters 1 a :1]]");
    pass(10);
    assertThat(jobs(send("Q.GET letters"))).isEqualTo("[[letters 2 b :1]]");
    assertThat(send("Q.JOIN q")).isEqualTo("+OK");
  }

  @Test
  void deadJobsFindTheirQueueFromTransactionsAndScriptsWhereverItIs() {
    for (int i = 0; i < 20; i++) {
      send("Q.CREATE q" + i + " MAXDELIVERIES 1 DEADLETTER letters" + i);
      send("Q.MPUT q" + i + " VALUES 3 a b c");
      send("Q.GET q" + i + " COUNT 3");
      send("MULTI");
      send("Q.FAIL q" + i + " 1");
      assertThat(send("EXEC")).isEqualTo("[+dead]");
      String script = "return redis.call('Q.FAIL', KEYS[1], ARGV[1]).ok";
      assertThat(client.send("EVAL", script, "1", "q" + i, "2")).isEqualTo("dead");
      assertThat(send("Q.FAIL q" + i + " 3 DEAD")).isEqualTo("+dead");
      assertThat(send("Q.LEN letters" + i)).isEqualTo(":3");
    }
  }

  @Test
  void aDeadJobStaysWhereNoQueueTakesIt() {
    send("Q.CREATE q MAXDELIVERIES 1 DEADLETTER d");
    send("Q.MPUT q VALUES 3 a b c");
    send("Q.GET q COUNT 3");
    send("SET d v");
    assertThat(send("Q.FAIL q 1 ERROR no")).isEqualTo("+dead");
    send("DEL d");
    send("Q.CREATE d");
    send("Q.SHUTDOWN d");
    assertThat(send("Q.FAIL q 2")).isEqualTo("+dead");
    assertThat(send("Q.PEEK q STATE DEAD")).contains("id 1 ").contains("id 2 ");
    send("DEL d");
    send("Q.MPUT d VALUES 3 x y other");
    send("Q.CANCEL d 1 2");
    assertThat(send("Q.FAIL q 3 ERROR why")).isEqualTo("+dead");
    assertThat(send("Q.PEEK d")).contains("id 3 state ready payload other").contains("id 4 ");
    assertThat(send("Q.PEEK d 1 1")).contains("payload c").contains("error why");
  }

  @Test
  void aQueueThatWasRenamedToItsDeadLettersKeepsItsDead() {
    send("Q.CREATE q MAXDELIVERIES 1 DEADLETTER d");
    send("RENAME q d");
    send("Q.PUT d a");
    send("Q.GET d");
    assertThat(send("Q.FAIL d 1")).isEqualTo("+dead");
    assertThat(send("Q.GET d NOWAIT")).isEqualTo("nil");
    assertThat(send("Q.PEEK d STATE DEAD")).contains("id 1 ");
  }

  @Test
  void noJobWaitsLongerThanTheMost() {
    send("Q.CREATE q BACKOFF 5000 MAX 1000");
    send("Q.PUT q a");
    send("Q.GET q");
    send("Q.FAIL q 1");
    pass(1000);
    assertThat(jobs(send("Q.GET q NOWAIT"))).isEqualTo("[[q 1 a :2]]");
  }

  @Test
  void failedJobsComeBackLaterAndLater() {
    send("Q.CREATE q BACKOFF 100 FACTOR 3 MAX 500 JITTER 0");
    send("Q.PUT q a");
    for (int wait : new int[] {100, 300, 500, 500}) {
      assertThat(send("Q.GET q NOWAIT")).isNotEqualTo("nil");
      assertThat(send("Q.FAIL q 1")).isEqualTo("+delayed");
      pass(wait - 1);
      assertThat(send("Q.GET q NOWAIT")).isEqualTo("nil");
      pass(1);
    }
    send("Q.GET q");
    assertThat(send("Q.FAIL q 1 DELAY 0")).isEqualTo("+ready");
  }

  @Test
  void prioritiesGoBeforeTheOrderOfArrival() {
    send("Q.CREATE q ORDER PRIORITY");
    for (String job : new String[] {"c 5", "a -1", "d 5", "b 0", "e 9223372036854775807"}) {
      send("Q.PUT q " + job.replace(" ", " PRIORITY "));
    }
    assertThat(jobs(send("Q.GET q COUNT 3"))).isEqualTo("[[q 2 a :1] [q 4 b :1] [q 1 c :1]]");
    send("Q.FAIL q 1 DELAY 0");
    assertThat(send("Q.FAIL q 2 DELAY 0")).isEqualTo("+ready");
    assertThat(jobs(send("Q.GET q COUNT 9")))
        .isEqualTo("[[q 2 a :2] [q 3 d :1] [q 1 c :2] [q 5 e :1]]");
  }

  @Test
  void joinWaitsUntilAllIsDone() {
    send("Q.MPUT q VALUES 2 a b");
    TestClient joiner = waiter("Q.JOIN q");
    send("Q.GET q COUNT 2");
    send("Q.DONE q 1");
    assertThat(joiner.hasInput()).isFalse();
    send("Q.DONE q 2");
    assertThat(joiner.read()).isEqualTo("+OK");
  }

  @Test
  void deletingAQueueWakesItsWaiters() {
    send("Q.CREATE q MAXSIZE 1");
    TestClient getter = waiter("Q.GET absent q");
    send("DEL q");
    assertThat(getter.read()).startsWith("-NOQUEUE");
    send("Q.CREATE q MAXSIZE 1");
    send("Q.PUT q a");
    TestClient putter = waiter("Q.PUT q b");
    TestClient joiner = waiter("Q.JOIN q");
    send("RENAME q p");
    assertThat(putter.read()).startsWith("-NOQUEUE");
    assertThat(joiner.read()).startsWith("-NOQUEUE");
  }

  @Test
  void aQueueThatIsShutDownIsDrained() {
    send("Q.CREATE q MAXSIZE 1");
    send("Q.PUT q a");
    TestClient putter = waiter("Q.PUT q b");
    assertThat(send("Q.SHUTDOWN q")).isEqualTo("+OK");
    assertThat(putter.read()).isEqualTo("-QUEUESHUTDOWN the queue is shut down");
    assertThat(send("Q.PUT q b")).isEqualTo("-QUEUESHUTDOWN the queue is shut down");
    assertThat(jobs(send("Q.GET q"))).isEqualTo("[[q 1 a :1]]");
    assertThat(send("Q.GET q")).isEqualTo("-QUEUESHUTDOWN the queue is shut down");
    assertThat(send("Q.DONE q 1")).isEqualTo(":1");
  }

  @Test
  void aKeyOfAnotherTypeLosesNoJobOfTheKeysBeforeIt() {
    send("Q.PUT first a");
    send("SET second text");
    assertThat(send("Q.GET first second COUNT 2 LEASE 0")).startsWith("-WRONGTYPE");
    assertThat(send("Q.LEN first")).isEqualTo(":1");
  }

  @Test
  void jobsThatFailTogetherComeBackApartAndNoLaterThanTheirBackoff() {
    send("Q.MPUT q VALUES 100" + " p".repeat(100));
    send("Q.GET q COUNT 100");
    for (int id = 1; id <= 100; id++) {
      send("Q.FAIL q " + id);
    }
    pass(499);
    assertThat(send("Q.INFO q")).contains("ready :0 ");
    pass(251);
    assertThat(send("Q.INFO q")).doesNotContain("ready :0 ", "delayed :0 ");
    pass(250);
    assertThat(send("Q.INFO q")).contains("ready :100 ");
  }

  @Test
  void aJobThatIsPutOffKeepsItsAttemptsAndItsTurn() {
    send("Q.CREATE q MAXDELIVERIES 1");
    send("Q.MPUT q GROUP g VALUES 2 a b");
    send("Q.GET q");
    assertThat(send("Q.FAIL q 1 RELEASE DELAY 100")).isEqualTo("+delayed");
    pass(99);
    assertThat(send("Q.GET q NOWAIT")).isEqualTo("nil");
    pass(1);
    assertThat(jobs(send("Q.GET q NOWAIT"))).isEqualTo("[[q 1 a :1]]");
    assertThat(send("Q.INFO q")).contains("total-failed :0 ");
  }

  @Test
  void aTimeoutAsBrpopTakesItIsRefusedUnlessItNamesAQueue() {
    send("Q.MPUT q VALUES 2 a b");
    for (String timeout : new String[] {"0", "1", "0.5"}) {
      assertThat(send("Q.GET q " + timeout))
          .isEqualTo(
              "-ERR there is no queue named "
                  + timeout
                  + ": for a timeout, write TIMEOUT and the milliseconds");
    }
    assertThat(send("Q.GET 1 2 CONSUMER worker NOWAIT")).isEqualTo("nil");
    assertThat(send("Q.GET 1 NOWAIT")).isEqualTo("nil");
    assertThat(jobs(send("Q.GET 1 q"))).isEqualTo("[[q 1 a :1]]");
    send("Q.CREATE 1");
    assertThat(jobs(send("Q.GET q 1"))).isEqualTo("[[q 2 b :1]]");
  }
}

package io.miniredis.server.queue.command;

import static io.miniredis.testkit.ReplyText.jobs;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.testkit.TestClient;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Q.PAUSE, Q.RESUME, Q.INFO, Q.PEEK, Q.JOB, Q.RETRY, Q.PURGE and Q.RESULT. */
class QueueOperationsTest extends QueueTestBase {
  @Test
  void aQueueThatIsPausedGivesNothingAway() {
    send("Q.PUT q a");
    assertThat(send("Q.PAUSE q")).isEqualTo("+OK");
    assertThat(send("Q.GET q NOWAIT")).isEqualTo("nil");
    TestClient waiter = waiter("Q.GET q");
    send("Q.PUT q b");
    assertThat(waiter.hasInput()).isFalse();
    assertThat(send("Q.RESUME q")).isEqualTo("+OK");
    assertThat(jobs(waiter.read())).isEqualTo("[[q 1 a :1]]");
  }

  @Test
  void infoCountsAllThatThereIs() {
    send("Q.CREATE q MAXSIZE 9 LEASE 100 DEADLETTER d BACKOFF 5 FACTOR 3 MAX 50");
    send("Q.MPUT q VALUES 3 a b c");
    send("Q.PUT q later DELAY 1000");
    send("Q.GET q COUNT 2");
    send("Q.DONE q 1");
    pass(7);
    waiter("Q.JOIN q");
    assertThat(send("Q.INFO q"))
        .contains(
            "ready :1 delayed :1 leased :1 dead :0 suspended :0 unfinished :3 paused :0 shutdown :0")
        .contains("next-age :7 total-put :4 total-delivered :2 total-done :1 total-failed :0")
        .contains("waiting-gets :0 waiting-puts :0 waiting-joins :1");
    send("Q.GET q");
    waiter("Q.GET other q");
    assertThat(send("Q.INFO q"))
        .contains("maxsize :9 order fifo lease :100 maxdeliveries :20 deadletter d dedup :0")
        .contains("backoff :5 backoff-factor 3 backoff-max :50 results :3600000")
        .contains(
            "ready :0 delayed :1 leased :2 dead :0 suspended :0 unfinished :3 paused :0 shutdown :0")
        .contains("next-age :-1 total-put :4 total-delivered :3 total-done :1 total-failed :0")
        .contains(
            "total-stale :0 total-discarded :0 total-skipped :0 waiting-gets :1 waiting-puts :0");
  }

  @Test
  void jobsAreShownInTheOrderOfTheirState() {
    send("Q.CREATE q MAXDELIVERIES 1 LEASE 500");
    send("Q.MPUT q VALUES 5 a b c d e");
    send("Q.PUT q late DELAY 9000 ID l");
    send("Q.PUT q soon DELAY 30 ID s");
    send("Q.GET q");
    send("Q.FAIL q 1 ERROR because");
    pass(10);
    send("Q.GET q LEASE 700");
    send("Q.GET q");
    assertThat(send("Q.PEEK q STATE DEAD"))
        .isEqualTo(
            "[[id 1 state dead payload a deliveries :1 priority :0 put :1700000000000 due-in :-1"
                + " error because attempts [[started :1700000000000 duration :0 error because]]]]");
    assertThat(send("Q.PEEK q 1 1"))
        .isEqualTo(
            "[[id 5 state ready payload e deliveries :0 priority :0 put :1700000000000 due-in :-1"
                + " error nil]]");
    assertThat(send("Q.PEEK q STATE LEASED"))
        .matches(".*id 3 .*due-in :500 .*id 2 .*due-in :700.*");
    assertThat(send("Q.PEEK q STATE DELAYED"))
        .matches(".*id s .*due-in :20 .*id l .*due-in :8990.*");
    assertThat(send("Q.PEEK q STATE DELAYED 1 9")).startsWith("[[id l ");
    assertThat(send("Q.JOB q l")).startsWith("[id l state delayed");
    assertThat(send("Q.JOB q nope")).isEqualTo("nil");
    assertThat(send("Q.PEEK nope")).isEqualTo("[]");
  }

  @Test
  void deadJobsAreTriedAgain() {
    send("Q.CREATE q MAXDELIVERIES 1");
    send("Q.MPUT q VALUES 3 a b c");
    send("Q.GET q COUNT 3");
    for (int id = 1; id <= 3; id++) {
      send("Q.FAIL q " + id);
    }
    assertThat(send("Q.JOIN q")).isEqualTo("+OK");
    TestClient waiter = waiter("Q.GET q");
    assertThat(send("Q.RETRY q 2")).isEqualTo(":1");
    assertThat(jobs(waiter.read())).isEqualTo("[[q 2 b :1]]");
    assertThat(send("Q.RETRY q 2")).isEqualTo(":0");
    assertThat(send("Q.RETRY q ALL")).isEqualTo(":2");
    assertThat(jobs(send("Q.GET q COUNT 9"))).isEqualTo("[[q 1 a :1] [q 3 c :1]]");
  }

  @Test
  void nothingIsTriedAgainWhereNothingIsGivenAway() {
    send("Q.PUT q a");
    send("Q.GET q");
    send("Q.FAIL q 1 DEAD");
    send("Q.SHUTDOWN q IMMEDIATE");
    assertThat(send("Q.RETRY q ALL")).startsWith("-QUEUESHUTDOWN");
    assertThat(send("Q.GET q")).startsWith("-QUEUESHUTDOWN");
    assertThat(send("Q.PEEK q STATE DEAD")).contains("id 1 ");
  }

  @Test
  void purgingRemovesTheJobsThatAreNotLeased() {
    send("Q.CREATE q MAXDELIVERIES 1");
    send("Q.MPUT q VALUES 4 a b c d");
    send("Q.PUT q e DELAY 50");
    send("Q.GET q COUNT 2");
    send("Q.FAIL q 1");
    assertThat(send("Q.PURGE q STATE DELAYED")).isEqualTo(":1");
    assertThat(send("Q.PURGE q")).isEqualTo(":3");
    assertThat(send("Q.PURGE q")).isEqualTo(":0");
    TestClient joiner = waiter("Q.JOIN q");
    assertThat(send("Q.PURGE q STATE LEASED")).isEqualTo(":1");
    assertThat(joiner.read()).isEqualTo("+OK");
    assertThat(send("Q.DONE q 2")).isEqualTo("-NOTLEASED there is no such lease: 2");
    assertThat(send("Q.PURGE nope")).isEqualTo(":0");
  }

  @Test
  void resultsAreWaitedForEachByItself() {
    send("Q.MPUT q VALUES 3 a b c");
    TestClient first = waiter("Q.RESULT q 1");
    TestClient second = waiter("Q.RESULT q 2");
    TestClient alsoSecond = waiter("Q.RESULT q 2 TIMEOUT 60000");
    TestClient third = waiter("Q.RESULT q 3 TIMEOUT 10");
    send("Q.GET q COUNT 3");
    send("Q.DONE q 2 RESULT r2");
    assertThat(second.read()).isEqualTo("r2");
    assertThat(alsoSecond.read()).isEqualTo("r2");
    assertThat(first.hasInput()).isFalse();
    send("Q.DONE q 1");
    String none = "-NORESULT there is no such job, and no result of one is kept";
    assertThat(first.read()).as("done without a result").startsWith("-JOBDONE");
    pass(10);
    assertThat(third.read()).as("not yet").isEqualTo("nil");
    assertThat(send("Q.RESULT q 2")).isEqualTo("r2");
    pass(3_600_000);
    assertThat(send("Q.RESULT q 2")).as("no longer").isEqualTo(none);
    assertThat(send("Q.RESULT q 99 NOWAIT")).as("unknown").isEqualTo(none);
  }

  @ParameterizedTest
  @CsvSource({
    "DEADLETTER d, Q.FAIL q 1 DEAD ERROR oops, -JOBDEAD the job is dead: oops",
    "DEADLETTER d RESULTS 0, Q.FAIL q 1 DEAD ERROR oops, -JOBDEAD the job is dead: oops",
    "DEADAGE 1, Q.FAIL q 1 DEAD ERROR oops, -JOBDEAD the job is dead: oops",
    "DEADLETTER d, Q.CANCEL q 1, -JOBCANCELLED the job was cancelled",
    "DEADLETTER d, Q.FAIL q 1 RELEASE DELAY 99, '-JOBCANCELLED the job was dropped, since it was not delivered within its TTL'",
    "DEADLETTER d, Q.DONE q 1, '-JOBDONE the job is done, and has no result'",
  })
  void aJobWithoutAResultTellsItsFate(String options, String end, String reply) {
    send("Q.CREATE q " + options);
    send("Q.PUT q a TTL 10");
    send("Q.GET q");
    TestClient waiter = waiter("Q.RESULT q 1");
    send(end);
    pass(10);
    assertThat(waiter.read()).isEqualTo(reply);
    assertThat(send("Q.RESULT q 1")).isEqualTo(reply);
    assertThat(send("Q.RESULT q 2")).startsWith("-NORESULT");
  }

  @Test
  void aFewJobsArePurgedFromAmongMany() {
    send("Q.MPUT q GROUP g VALUES 20" + " p".repeat(20));
    send("Q.GET q");
    send("Q.FAIL q 1 DEAD");
    send("Q.GET q");
    assertThat(send("Q.PURGE q STATE DEAD")).isEqualTo(":1");
    assertThat(send("Q.PURGE q STATE LEASED")).isEqualTo(":1");
    assertThat(send("Q.INFO q")).contains("ready :18 delayed :0 leased :0 dead :0 ");
    assertThat(jobs(send("Q.GET q NOWAIT"))).isEqualTo("[[q 3 p :1]]");
  }

  @Test
  void aResultIsThatOfTheLastJobOfItsId() {
    send("Q.PUT q a ID x");
    send("Q.GET q");
    send("Q.DONE q x RESULT old");
    assertThat(send("Q.RESULT q x")).isEqualTo("old");
    send("Q.PUT q b ID x");
    assertThat(send("Q.RESULT q x NOWAIT")).isEqualTo("nil");
    TestClient waiter = waiter("Q.RESULT q x");
    send("Q.GET q");
    send("Q.DONE q x RESULT new");
    assertThat(waiter.read()).isEqualTo("new");
  }

  @Test
  void theResultOfReplacedDataIsNotThatOfTheLatest() {
    send("Q.PUT q a ID x");
    send("Q.GET q");
    send("Q.PUT q b ID x REPLACE");
    TestClient waiter = waiter("Q.RESULT q x");
    send("Q.DONE q x RESULT old");
    assertThat(send("Q.RESULT q x NOWAIT")).isEqualTo("nil");
    send("Q.GET q");
    send("Q.DONE q x RESULT new");
    assertThat(waiter.read()).isEqualTo("new");
  }

  @Test
  void anOperatorFreesTheMemoryOfResults() {
    send("Q.MPUT q VALUES 2 a b");
    send("Q.GET q COUNT 2");
    send("Q.DONE q 1 2 RESULT " + "r".repeat(1000));

    assertThat(send("Q.RESULT q 2")).startsWith("rrr");
    send("Q.ALTER q RESULTS 0");
    assertThat(send("Q.RESULT q 2")).startsWith("-NORESULT");
  }

  @Test
  void aWaitForAResultEndsWithTheJobOrTheQueue() {
    send("Q.CREATE q MAXDELIVERIES 1");
    send("Q.MPUT q VALUES 3 a b c");
    TestClient first = waiter("Q.RESULT q 1");
    TestClient second = waiter("Q.RESULT q 2");
    TestClient third = waiter("Q.RESULT q 3");
    send("Q.GET q");
    send("Q.FAIL q 1 ERROR oops");
    assertThat(first.read()).isEqualTo("-JOBDEAD the job is dead: oops");
    send("Q.GET q LEASE 0");
    assertThat(second.read()).startsWith("-JOBDONE");
    send("DEL q");
    assertThat(third.read()).startsWith("-NOQUEUE");
  }

  @ParameterizedTest
  @CsvSource({
    "Q.PAUSE nope, -NOQUEUE no such queue",
    "Q.RESUME nope, -NOQUEUE no such queue",
    "Q.INFO nope, -NOQUEUE no such queue",
    "Q.RETRY nope ALL, -NOQUEUE no such queue",
    "Q.RESULT nope 1, -NOQUEUE no such queue",
    "Q.PEEK nope STATE WRONG, '-ERR STATE must be READY, DELAYED, LEASED, SUSPENDED or DEAD'",
    "Q.PEEK nope STATE, '-ERR STATE must be READY, DELAYED, LEASED, SUSPENDED or DEAD'",
    "Q.PEEK nope 1, -ERR syntax error",
    "Q.PEEK nope -1 1, -ERR value is out of range",
    "Q.PEEK nope 0 x, -ERR value is not an integer or out of range",
    "Q.PURGE nope NOW, -ERR syntax error at NOW",
    "Q.RESULT nope 1 TIMEOUT, -ERR syntax error",
    "Q.RESULT nope 1 TIMEOUT x, -ERR timeout is not an integer or out of range",
  })
  void repliesWithErrors(String command, String error) {
    assertThat(send(command)).isEqualTo(error);
  }

  @ParameterizedTest
  @CsvSource({"Q.PAUSE q", "Q.RESUME q", "Q.CREATE q", "Q.CREATE q MAXSIZE 5"})
  void aQueueThatWillNeverDeliverAgainDoesNotSeemToReopen(String command) {
    send("Q.PUT q a");
    send("Q.PAUSE q");
    send("Q.SHUTDOWN q IMMEDIATE");
    assertThat(send(command)).startsWith("-QUEUESHUTDOWN").contains("delete it");

    send("DEL q");
    send("Q.PUT q a");
    send("Q.PAUSE q");
    send("Q.SHUTDOWN q");
    assertThat(send(command)).as("while it has a job to deliver").isEqualTo("+OK");
    send("Q.PURGE q");
    assertThat(send(command)).startsWith("-QUEUESHUTDOWN").contains("delete it");
  }
}

package io.miniredis.server.queue.command;

import static io.miniredis.testkit.ReplyText.jobs;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.testkit.TestClient;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The reply of a put distinguishes a new job from a duplicate; REPLACE puts the latest data. */
class QueueIdTest extends QueueTestBase {
  private static final String TAKEN = ":0";

  @Test
  void anOrderNumberIsNoIdSinceItCouldMeetAnAutomaticOne() {
    send("Q.PUT q a");
    String error = "-ERR ID must not be a number, since generated ids are numbers: add a prefix";
    assertThat(send("Q.PUT q order ID 1")).isEqualTo(error);
    assertThat(send("Q.PUT q order ID 77")).as("also while it is free").isEqualTo(error);
    assertThat(send("Q.PUT q order ID o1")).isEqualTo("o1");
    assertThat(jobs(send("Q.GET q COUNT 9"))).isEqualTo("[[q 1 a :1] [q o1 order :1]]");
  }

  @ParameterizedTest
  @ValueSource(strings = {"DEL q", "UNLINK q", "SET q x", "RENAME other q", "PEXPIRE q 0"})
  void aLateWorkerOfADeletedQueueDoesNotEndANewJob(String deletion) {
    send("Q.CREATE other");
    send("Q.PUT q old");
    send("Q.GET q");
    send(deletion);
    send("DEL q");
    assertThat(send("Q.PUT q new")).isEqualTo("2");
    send("Q.GET q");
    assertThat(send("Q.DONE q 1")).startsWith("-NOTLEASED");
  }

  @Test
  void theReplySaysWhetherAJobWasPut() {
    assertThat(send("Q.PUT q a ID x")).isEqualTo("x");
    assertThat(send("Q.PUT q b ID x")).as("ready").isEqualTo(TAKEN);
    send("Q.GET q");
    assertThat(send("Q.PUT q b ID x")).as("leased").isEqualTo(TAKEN);
    send("Q.FAIL q x DELAY 100");
    assertThat(send("Q.PUT q b ID x")).as("delayed").isEqualTo(TAKEN);
    pass(100);
    assertThat(jobs(send("Q.GET q"))).isEqualTo("[[q x a :2]]");
    send("Q.DONE q x");
    assertThat(send("Q.PUT q b ID x")).as("done").isEqualTo("x");
  }

  @Test
  void anIdIsADuplicateForAsLongAsTheQueueSays() {
    send("Q.CREATE q DEDUP 1000");
    send("Q.PUT q a ID x");
    send("Q.GET q LEASE 0");
    pass(999);
    assertThat(send("Q.PUT q b ID x")).isEqualTo(TAKEN);
    pass(1);
    assertThat(send("Q.PUT q c ID x")).isEqualTo("x");
    pass(5000);
    assertThat(send("Q.PUT q d ID x")).as("it is still there").isEqualTo(TAKEN);
  }

  private void givenDead(String options, String put) {
    send("Q.CREATE q " + options);
    send("Q.PUT q old ID x" + put);
    send("Q.GET q");
    send("Q.FAIL q x DEAD ERROR refused");
  }

  @ParameterizedTest
  @ValueSource(strings = {"DEDUP 1000", "DEDUP 1000 DEADLETTER d"})
  void aDeadJobKeepsItsIdUntilTheWindowEnds(String options) {
    givenDead(options, "");
    reload();
    assertThat(send("Q.PUT q again ID x")).isEqualTo(TAKEN);
    pass(1000);
    assertThat(send("Q.PUT q new ID x")).isEqualTo("x");
  }

  @Test
  void aDeadJobStaysUnderAGeneratedIdIfAPutTakesItsOwn() {
    givenDead("GROUPDEAD HOLD", " GROUP held");
    assertThat(send("Q.PUT q new ID x GROUP other")).isEqualTo("x");
    reload();

    assertThat(send("Q.JOB q 1")).contains("payload old", "state dead", "error refused");
    assertThat(send("Q.INFO q GROUP held")).contains("waits-for dead blocked-by 1");
    assertThat(send("Q.RETRY q ALL")).isEqualTo(":1");
    assertThat(jobs(send("Q.GET q COUNT 9"))).isEqualTo("[[q x new :1] [q 1 old :1]]");
  }

  @Test
  void aBatchKeepsTheDeadJobsOfItsIdsToo() {
    send("Q.MPUT q IDPREFIX p VALUES 2 a b");
    send("Q.GET q COUNT 2");
    send("Q.FAIL q p0 DEAD");
    send("Q.FAIL q p1 DEAD");

    assertThat(send("Q.MPUT q IDPREFIX p VALUES 2 c d")).isEqualTo("[p0 p1]");
    assertThat(send("Q.INFO q")).contains("ready :2 delayed :0 leased :0 dead :2");
  }

  @Test
  void aLetterThatLosesItsIdReturnsUnderIt() {
    givenDead("DEADLETTER d", "");
    send("Q.GET d");
    send("Q.FAIL d x DEAD");
    send("Q.PUT d own ID x");

    assertThat(send("Q.RETRY d 1")).isEqualTo(":1");
    assertThat(jobs(send("Q.GET q"))).isEqualTo("[[q x old :1]]");
  }

  @ParameterizedTest
  @CsvSource({"SKIP, GROUP g REPLACE", "HOLD, GROUP g", "HOLD, NOWAIT"})
  void aPutThatIsMeantToTakeItsPlaceDeletesADeadJob(String policy, String put) {
    givenDead("DEDUP 60000 GROUPDEAD " + policy, " GROUP g");
    assertThat(send("Q.PUT q new ID x " + put)).isEqualTo("x");
    assertThat(jobs(send("Q.GET q"))).isEqualTo("[[q x new :1]]");
    assertThat(send("Q.PEEK q STATE DEAD")).isEqualTo("[]");
  }

  @ParameterizedTest
  @ValueSource(strings = {"Q.PURGE q", "Q.CANCEL q x"})
  void theIdOfARemovedJobIsFreeDespiteDeduplication(String command) {
    send("Q.CREATE q DEDUP 60000");
    send("Q.PUT q wrong ID x");
    send(command);
    assertThat(send("Q.PUT q right ID x")).isEqualTo("x");
    assertThat(jobs(send("Q.GET q"))).isEqualTo("[[q x right :1]]");
  }

  @Test
  void theLatestDataWinsAndKeepsThePlace() {
    send("Q.PUT q old ID x");
    send("Q.PUT q b");
    assertThat(send("Q.PUT q new ID x REPLACE")).isEqualTo("x");
    assertThat(jobs(send("Q.GET q COUNT 9"))).isEqualTo("[[q x new :1] [q 1 b :1]]");
  }

  @Test
  void aDelayedJobWaitsAnewForTheLatestData() {
    send("Q.PUT q old ID x DELAY 100");
    pass(60);
    send("Q.PUT q new ID x DELAY 100 REPLACE");
    pass(60);
    assertThat(send("Q.GET q NOWAIT")).isEqualTo("nil");
    pass(40);
    assertThat(jobs(send("Q.GET q"))).isEqualTo("[[q x new :1]]");
  }

  @ParameterizedTest
  @CsvSource({
    "Q.DONE q x, 1",
    "Q.FAIL q x, 2",
    "Q.FAIL q x DEAD, 1",
    "Q.FAIL q x RELEASE, 1",
    "Q.PURGE q STATE LEASED, 1",
    "lease, 2"
  })
  void theLatestDataFollowsALeasedJobHoweverItEnds(String end, int deliveries) {
    send("Q.CREATE q LEASE 50 BACKOFF 0");
    send("Q.PUT q old ID x");
    send("Q.GET q");
    send("Q.PUT q newer ID x REPLACE");
    assertThat(send("Q.PUT q newest ID x REPLACE")).isEqualTo("x");
    TestClient worker = waiter("Q.GET q");
    if (end.equals("lease")) {
      pass(50);
    } else {
      send(end);
    }
    assertThat(jobs(worker.read())).isEqualTo("[[q x newest :" + deliveries + "]]");
    worker.send("Q.DONE", "q", "x");
    assertThat(send("Q.JOIN q")).isEqualTo("+OK");
    assertThat(send("Q.INFO q")).contains("ready :0 delayed :0 leased :0 dead :0");
  }

  @Test
  void aFullQueueTakesTheLatestDataOfAJobThatItHas() {
    send("Q.CREATE q MAXSIZE 1");
    send("Q.PUT q old ID x");
    assertThat(send("Q.PUT q new ID x REPLACE NOWAIT")).isEqualTo("x");
    assertThat(send("Q.PUT q new ID y REPLACE NOWAIT")).startsWith("-QUEUEFULL");
  }

  @Test
  void nothingFollowsWhereNothingIsGivenAway() {
    send("Q.PUT q old ID x");
    send("Q.GET q");
    send("Q.PUT q new ID x REPLACE");
    send("Q.SHUTDOWN q IMMEDIATE");
    assertThat(send("Q.DONE q x")).isEqualTo(":1");
    assertThat(send("Q.LEN q")).isEqualTo(":0");
  }

  @Test
  void aKeywordIsNoIdSinceItWouldSpoilTheAcknowledgementOfABatch() {
    for (String word : new String[] {"result", "Delivery", "ALL"}) {
      assertThat(send("Q.PUT q a ID " + word))
          .startsWith("-ERR ID must not be ALL, DELIVERY or RESULT");
    }
  }
}

package io.miniredis.server.queue.command;

import static io.miniredis.testkit.ReplyText.jobs;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Dead letters know where they come from, and go back there. */
class DeadLettersTest extends QueueTestBase {
  @BeforeEach
  void aJobDies() {
    send("Q.CREATE q MAXDELIVERIES 2 DEADLETTER letters BACKOFF 0 ORDER PRIORITY");
    send("Q.PUT q a PRIORITY 7 ID job");
    pass(1000);
    send("Q.GET q");
    send("Q.FAIL q job");
    send("Q.GET q");
    assertThat(send("Q.FAIL q job ERROR no")).isEqualTo("+dead");
  }

  @Test
  void aLetterHasTheHistoryOfItsJob() {
    assertThat(send("Q.JOB letters job"))
        .contains("put :1700000000000", "deliveries :0", "error no")
        .contains("origin q origin-deliveries :2");
  }

  @Test
  void lettersAreCountedAndScannedByTheQueueThatTheyComeFrom() {
    send("Q.CREATE p MAXDELIVERIES 1 DEADLETTER letters");
    send("Q.MPUT p IDPREFIX p VALUES 4 a b c d");
    send("Q.GET p COUNT 3");
    send("Q.FAIL p p0");
    send("Q.FAIL p p1");
    send("Q.DONE p p2");
    send("Q.CANCEL p p3");
    send("Q.PUT letters own");
    reload();
    assertThat(send("Q.INFO q")).contains("finished :1 finished-moved :1 dead-letters :1 ");
    assertThat(send("Q.INFO p"))
        .contains("finished :4 finished-cancelled :1 finished-moved :2 dead-letters :2 ");
    assertThat(send("Q.INFO letters")).contains(" letters :3 ").doesNotContain("dead-letters");
    assertThat(send("Q.PEEK letters CURSOR 0 ORIGIN q")).isEqualTo("[0 [job]]");

    send("Q.RETRY letters p0");
    send("Q.GET letters LEASE 0");
    assertThat(send("Q.INFO q")).doesNotContain("dead-letters");
    assertThat(send("Q.INFO p")).contains("dead-letters :1 ");
    send("Q.PURGE letters");
    pass(3_600_000);
    assertThat(send("Q.INFO p"))
        .contains("finished :0")
        .doesNotContain("finished-", "dead-letters");
    assertThat(send("Q.INFO letters")).doesNotContain(" letters :");
  }

  @Test
  void aLetterGoesBackWhereItCameFrom() {
    assertThat(send("Q.RETRY letters job")).isEqualTo(":1");
    assertThat(send("Q.LEN letters")).isEqualTo(":0");
    assertThat(send("Q.JOB q job"))
        .contains("state ready", "deliveries :0", "priority :7", "put :1700000000000")
        .doesNotContain("origin");
    assertThat(jobs(send("Q.GET q"))).isEqualTo("[[q job a :1]]");
  }

  @Test
  void allLettersGoBackEachToItsQueue() {
    send("Q.CREATE p MAXDELIVERIES 1 DEADLETTER letters");
    send("Q.PUT p b ID other");
    send("Q.GET p");
    send("Q.FAIL p other");
    send("Q.PUT letters own");
    assertThat(send("Q.RETRY letters ALL")).isEqualTo(":2");
    assertThat(jobs(send("Q.GET q p COUNT 2"))).isEqualTo("[[q job a :1] [p other b :1]]");
    assertThat(send("Q.LEN letters")).as("a job of its own").isEqualTo(":1");
  }

  @Test
  void aLetterStaysWhereItsQueueTakesNoJobs() {
    send("Q.SHUTDOWN q");
    assertThat(send("Q.RETRY letters ALL")).isEqualTo(":0");
    send("DEL q");
    send("SET q x");
    assertThat(send("Q.RETRY letters job")).isEqualTo(":0");
    assertThat(send("Q.LEN letters")).isEqualTo(":1");
  }

  @Test
  void aLetterThatAConsumerHasStaysWithIt() {
    send("Q.GET letters");
    assertThat(send("Q.RETRY letters job")).isEqualTo(":0");
    assertThat(send("Q.DONE letters job")).isEqualTo(":1");
  }

  @Test
  void aLetterGoesBackWithItsOwnIdThoughAnotherLetterHadIt() {
    send("Q.PUT letters own");
    send("Q.CREATE p MAXDELIVERIES 1 DEADLETTER letters");
    send("Q.MPUT p VALUES 2 first second");
    send("Q.GET p COUNT 2");
    send("Q.DONE p 2 RESULT kept");
    send("Q.FAIL p 1");
    send("COPY letters copy");
    assertThat(send("Q.JOB copy 2")).contains("payload first", "origin-id 1");
    assertThat(send("Q.RETRY copy 2")).isEqualTo(":1");
    assertThat(jobs(send("Q.GET p"))).isEqualTo("[[p 1 first :1]]");
    assertThat(send("Q.RESULT p 2 NOWAIT")).isEqualTo("kept");
  }
}

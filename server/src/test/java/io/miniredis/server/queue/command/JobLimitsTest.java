package io.miniredis.server.queue.command;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A put names an instant or limits of its own, and a schedule a group and a priority. */
class JobLimitsTest extends QueueTestBase {
  @Test
  void aJobBecomesReadyAtItsInstantOrAtOnceIfThatHasPassed() {
    send("Q.MPUT q AT 1700000000500 VALUES 1 later");
    send("Q.PUT q overdue AT 1600000000000");
    pass(499);
    assertThat(send("Q.GET q COUNT 2")).contains("overdue").doesNotContain("later");
    pass(1);
    assertThat(send("Q.GET q NOWAIT")).contains("later");
  }

  @ParameterizedTest
  @CsvSource({"1", "3"})
  void aJobHasMoreOrFewerDeliveriesThanItsQueueAllows(int own) {
    send("Q.CREATE q MAXDELIVERIES 2 BACKOFF 0");
    send("Q.PUT q p MAXDELIVERIES " + own);
    reload();
    for (int delivery = 1; delivery <= own; delivery++) {
      send("Q.GET q");
      assertThat(send("Q.FAIL q 1")).isEqualTo(delivery == own ? "+dead" : "+ready");
    }
  }

  @ParameterizedTest
  @CsvSource({"500", "2000"})
  void aJobHasMoreOrLessTimeThanItsQueueAllows(int own) {
    send("Q.CREATE q LEASE 100 TIMELIMIT 1000");
    send("Q.PUT q p TIMELIMIT " + own);
    reload();
    send("Q.GET q");
    assertThat(send("Q.EXTEND q 1 9000")).isEqualTo(":" + own);
    pass(own - 1);
    assertThat(send("Q.CHECK q 1 1700000000000000")).contains("held");
    pass(1);
    assertThat(send("Q.CHECK q 1 1700000000000000")).contains("overtime");
    assertThat(send("Q.JOB q 1")).contains("time limit exceeded", "timelimit :" + own);
  }

  @Test
  void limitsRestInTheDeadLetterQueueAndEndWithAReplacement() {
    send("Q.CREATE q DEADLETTER d");
    send("Q.PUT q p ID j MAXDELIVERIES 1");
    send("Q.GET q");
    assertThat(send("Q.FAIL q j")).isEqualTo("+dead");
    send("Q.GET d");
    assertThat(send("Q.FAIL d j")).isEqualTo("+delayed");

    send("Q.RETRY d j");
    assertThat(send("Q.JOB q j")).contains("maxdeliveries :1");
    send("Q.PUT q p ID j REPLACE");
    assertThat(send("Q.JOB q j")).doesNotContain("maxdeliveries");
  }

  @Test
  void theJobsOfAScheduleHaveItsGroupAndPriority() {
    send("Q.CREATE q ORDER PRIORITY");
    send("Q.REPEAT q n EVERY 100 GROUP acme PRIORITY -2 NX p");
    reload();
    pass(100);
    assertThat(send("Q.JOB q 1")).contains("priority :-2", "group acme");
    assertThat(send("Q.REPEATS q")).contains("group acme priority :-2");
  }

  @ParameterizedTest
  @CsvSource({
    "Q.PUT q p DELAY 5 AT 5, syntax error at AT",
    "Q.PUT q p AT 5 DELAY 5, syntax error at DELAY",
    "Q.PUT q p AT 1700000000000000, AT must be a Unix time in milliseconds",
    "Q.PUT q p AT 1700000000500 TTL 500, TTL must be longer than DELAY",
    "Q.PUT q p MAXDELIVERIES 0, MAXDELIVERIES must be from 1",
    "Q.PUT q p TIMELIMIT 0, TIMELIMIT must be from 1",
    "Q.REPEAT q n EVERY 100 PRIORITY 1 p, PRIORITY requires a queue with ORDER PRIORITY",
  })
  void anInvalidOptionCreatesNothing(String command, String error) {
    assertThat(send(command)).startsWith("-ERR " + error);
    assertThat(send("EXISTS q")).isEqualTo(":0");
  }
}

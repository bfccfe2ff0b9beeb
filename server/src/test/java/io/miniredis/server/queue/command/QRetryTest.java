package io.miniredis.server.queue.command;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Q.RETRY with PAYLOAD changes and retries a job in one step, or does nothing. */
class QRetryTest extends QueueTestBase {
  @ParameterizedTest
  @CsvSource({"LEASE 1000, DEAD, q", "LEASE 1000, DELAY 60000, q", "DEADLETTER d, DEAD, d"})
  void aFailedJobRunsOnceWithTheNewPayload(String option, String failure, String holder) {
    send("Q.CREATE q " + option);
    send("Q.PUT q old ID j HEADER trace t1");
    send("Q.GET q");
    send("Q.FAIL q j " + failure);

    assertThat(send("Q.RETRY " + holder + " j PAYLOAD new")).isEqualTo(":1");
    assertThat(send("Q.RETRY " + holder + " j PAYLOAD again")).isEqualTo(":0");

    assertThat(send("Q.LEN q")).isEqualTo(":1");
    assertThat(send("Q.LEN d")).isEqualTo(":0");
    assertThat(send("Q.GET q FULL NOWAIT")).startsWith("[[q j new ").contains("trace t1");
  }

  @Test
  void aLetterThatCannotGoBackKeepsItsPayload() {
    send("Q.CREATE q DEADLETTER d");
    send("Q.PUT q old ID j");
    send("Q.GET q");
    send("Q.FAIL q j DEAD");
    send("Q.SHUTDOWN q");

    assertThat(send("Q.RETRY d j PAYLOAD new")).isEqualTo(":0");
    assertThat(send("Q.JOB d j")).contains("payload old");
  }

  @Test
  void theLateWorkerOfTheOldPayloadCannotCompleteTheNewOne() {
    send("Q.CREATE q LEASE 10 MAXDELIVERIES 1");
    send("Q.PUT q old ID j");
    String delivery = send("Q.GET q").replaceAll(".*:(\\d+)]]", "$1");
    pass(20);
    assertThat(send("Q.RETRY q j PAYLOAD new")).isEqualTo(":1");

    assertThat(send("Q.DONE q j DELIVERY " + delivery)).startsWith("-NOTLEASED");
    assertThat(send("Q.JOB q j")).contains("state ready payload new");
  }

  @ParameterizedTest
  @ValueSource(strings = {"ALL PAYLOAD p", "j PAYLOAD", "j DELAY 0", "j PAYLOAD p x"})
  void refusesBadArguments(String arguments) {
    assertThat(send("Q.RETRY q " + arguments)).isEqualTo("-ERR syntax error");
  }
}

package io.miniredis.server.queue.command;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A change of a job keeps its failures and its turn, unless it asks for a fresh start. */
class QueueReplaceTest extends QueueTestBase {
  @BeforeEach
  void create() {
    send("Q.CREATE q BACKOFF 10000 JITTER 0 MAXDELIVERIES 3");
  }

  private void sendAll(String commands) {
    for (String command : commands.split("; ", -1)) {
      assertThat(send(command)).as(command).doesNotStartWith("-");
    }
  }

  /** Each command is followed by a round trip through the file format. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          FAIL; PUT                        | delayed | 1 | 10000 | down
          FAIL; PUT DELAY 400              | delayed | 1 | 10000 | down
          FAIL; PUT DELAY 20000            | delayed | 1 | 20000 | down
          FAIL; PUT RESET                  | ready   | 0 | -1    | nil
          FAIL; PUT RESET DELAY 400        | delayed | 0 | 400   | nil
          FAIL; UPDATE                     | delayed | 1 | 10000 | down
          FAIL; UPDATE DELAY 0             | ready   | 1 | -1    | down
          FAIL; UPDATE RESET               | ready   | 0 | -1    | nil
          FAIL DEAD; PUT                   | ready   | 0 | -1    | nil
          PUT; FAIL                        | delayed | 1 | 10000 | down
          PUT; FAIL DELAY 0                | ready   | 1 | -1    | down
          PUT DELAY 20000; FAIL            | delayed | 1 | 20000 | down
          PUT RESET; PUT; FAIL             | ready   | 0 | -1    | nil
          PUT; FAIL DEAD                   | ready   | 0 | -1    | nil
          PUT; DONE                        | ready   | 0 | -1    | nil
          PUT; RELEASE DELAY 700           | delayed | 0 | 700   | nil
          PUT DELAY 900; RELEASE DELAY 700 | delayed | 0 | 900   | nil
          RELEASE DELAY 700; PUT           | delayed | 0 | 700   | nil
          """)
  void aLeasedJobIsChangedBeforeOrAfterItsDeliveryEnds(
      String steps, String state, int deliveries, long dueIn, String error) {
    sendAll("Q.PUT q old ID j; Q.GET q");
    for (String step : steps.split("; ", -1)) {
      sendAll(
          step.replace("FAIL", "Q.FAIL q j ERROR down")
              .replace("RELEASE", "Q.FAIL q j RELEASE")
              .replace("DONE", "Q.DONE q j")
              .replace("PUT", "Q.PUT q new ID j REPLACE")
              .replace("UPDATE", "Q.UPDATE q j PAYLOAD new"));
      reload();
    }

    assertThat(send("Q.JOB q j"))
        .contains("state " + state + " payload new deliveries :" + deliveries + " ")
        .contains("due-in :" + dueIn + " error " + error);
  }

  @Test
  void aFailingJobThatIsReplacedAllTheTimeBacksOffAndDies() {
    int deliveries = 0;
    for (int second = 0; second <= 30; second++) {
      send("Q.PUT q p ID j REPLACE");
      if (!send("Q.GET q NOWAIT").equals("nil")) {
        deliveries++;
        sendAll("Q.PUT q p ID j REPLACE; Q.FAIL q j");
      }
      pass(1000);
    }

    assertThat(deliveries).isEqualTo(3);
    assertThat(send("Q.INFO q")).contains("total-dead :1 ");
  }

  @Test
  void aLostLeaseStillCountsAndItsLateWorkerCannotAcknowledgeTheNewPayload() {
    sendAll("Q.PUT q old ID j; Q.GET q LEASE 10; Q.PUT q new ID j REPLACE");
    pass(10);

    assertThat(send("Q.DONE q j DELIVERY 1700000000000000")).startsWith("-NOTLEASED");
    assertThat(send("Q.JOB q j")).contains("started :1700000000000 ", "lease expired");
    assertThat(send("Q.GET q FULL")).contains(" j new :2 ").endsWith(" :1 nil]]");
  }

  @ParameterizedTest
  @CsvSource({
    "Q.PUT q new ID j REPLACE DELAY 10000",
    "Q.UPDATE q j PAYLOAD new DELAY 10000",
    "Q.GET q; Q.FAIL q j; Q.PUT q new ID j REPLACE",
    "Q.GET q; Q.PUT q new ID j REPLACE; Q.FAIL q j",
    "Q.GET q; Q.PUT q new ID j REPLACE GROUP g DELAY 10000; Q.FAIL q j RELEASE",
  })
  void aJobKeepsTheTurnInItsGroup(String commands) {
    sendAll("Q.PUT q old ID j GROUP g; Q.PUT q next GROUP g; " + commands);
    assertThat(send("Q.GET q NOWAIT")).isEqualTo("nil");
    pass(10_000);
    assertThat(send("Q.GET q COUNT 2")).contains(" j new ").doesNotContain("next");
  }

  @ParameterizedTest
  @CsvSource({
    "PUT; Q.DONE q j, g",
    "PUT; PUT; Q.DONE q j, g",
    "PUT; Q.FAIL q j DEAD, g",
    "PUT; Q.PURGE q STATE LEASED, g",
    "PUT RESET; Q.FAIL q j, g",
    "PUT GROUP h; PUT; Q.DONE q j, h",
    "PUT GROUP h; PUT; Q.FAIL q j RELEASE, h",
  })
  void theJobThatFollowsALeasedOneStaysInTheGroupThatWasNamedLast(String steps, String group) {
    sendAll("Q.PUT q old ID j GROUP g; Q.GET q; Q.PAUSE q GROUP " + group);
    for (String step : steps.split("; ", -1)) {
      sendAll(step.replace("PUT", "Q.PUT q new ID j REPLACE"));
      reload();
    }

    assertThat(send("Q.GET q NOWAIT")).isEqualTo("nil");
    sendAll("Q.RESUME q GROUP " + group);
    assertThat(send("Q.GET q FULL NOWAIT")).contains(" j new ").endsWith(" " + group + "]]");
  }

  @ParameterizedTest
  @CsvSource({
    "'', Q.PURGE q, 1",
    "'', Q.PURGE q GROUP g, 1",
    "'', Q.PURGE q GROUP h, 0",
    "'', Q.PURGE q STATE DELAYED, 0",
    "' DELAY 500', Q.PURGE q STATE DELAYED, 1",
    "' GROUP h', Q.PURGE q GROUP g, 0",
    "' GROUP h', Q.PURGE q GROUP h, 1",
  })
  void aPurgeRemovesAJobThatWaitsToFollowALeasedOne(String options, String purge, int purged) {
    sendAll("Q.PUT q old ID j GROUP g; Q.GET q; Q.PUT q new ID j REPLACE" + options);
    reload();

    assertThat(send(purge)).isEqualTo(":" + purged);
    sendAll("Q.DONE q j");
    assertThat(send("Q.LEN q")).isEqualTo(":" + (1 - purged));
  }

  @Test
  void aFailedJobThatMovesToAnotherGroupDoesNotTakeItsTurnInACopy() {
    sendAll("Q.PUT q old ID j; Q.GET q; Q.FAIL q j; Q.PUT q first ID f GROUP g; Q.GET q");
    sendAll("Q.PUT q new ID j REPLACE GROUP g; COPY q copy");
    pass(10_000);
    assertThat(send("Q.GET copy NOWAIT")).isEqualTo("nil");
  }

  @ParameterizedTest
  @CsvSource({
    "Q.FAIL q j; Q.PUT q new ID j REPLACE TTL 500",
    "Q.PUT q new ID j REPLACE TTL 500; Q.FAIL q j"
  })
  void theTtlOfANewPayloadAppliesDuringTheBackoff(String commands) {
    sendAll("Q.PUT q old ID j; Q.GET q; " + commands);
    pass(500);
    assertThat(send("Q.JOB q j")).contains("state stale");
  }

  @ParameterizedTest
  @CsvSource({"false", "true"})
  void aDebouncedJobRunsAfterItsLongestWait(boolean followsALeasedJob) {
    if (followsALeasedJob) {
      sendAll("Q.PUT q running ID j; Q.GET q");
    }
    for (int event = 0; event < 10; event++) {
      sendAll("Q.PUT q e" + event + " ID j REPLACE DELAY 400 MAXDELAY 1000");
      assertThat(send("Q.GET q NOWAIT")).isEqualTo("nil");
      if (followsALeasedJob && event == 8) {
        sendAll("Q.DONE q j");
      }
      pass(100);
    }
    assertThat(send("Q.GET q NOWAIT")).contains(" j e9 :1 ");
  }

  @ParameterizedTest
  @CsvSource({
    "Q.PUT q p ID j RESET, RESET and MAXDELAY need REPLACE",
    "Q.PUT q p DELAY 1 MAXDELAY 5, RESET and MAXDELAY need REPLACE",
    "Q.PUT q p ID j REPLACE MAXDELAY 5, MAXDELAY needs a DELAY from 1 to MAXDELAY",
    "Q.PUT q p ID j REPLACE DELAY 6 MAXDELAY 5, MAXDELAY needs a DELAY from 1 to MAXDELAY",
    "Q.MPUT q RESET VALUES 1 p, syntax error at RESET",
  })
  void anOptionWithoutEffectIsRefused(String command, String error) {
    assertThat(send(command)).isEqualTo("-ERR " + error);
  }
}

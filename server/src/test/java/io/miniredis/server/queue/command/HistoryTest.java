package io.miniredis.server.queue.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The past of jobs gives way to data when the memory runs out. */
class HistoryTest extends QueueTestBase {
  private static final int JOBS = 5000;

  private void finishJobs(String queue) {
    send("Q.MPUT " + queue + " VALUES " + JOBS + " p".repeat(JOBS));
    send("Q.GET " + queue + " LEASE 0 COUNT " + JOBS);
  }

  private long usedMemory() {
    return Long.parseLong(send("INFO memory").replaceAll("(?s).*used_memory:(\\d+).*", "$1"));
  }

  @Test
  void theHistoriesOfIdleQueuesDoNotKeepNewJobsOut() {
    long empty = usedMemory();
    finishJobs("a");
    finishJobs("b");
    pass(1000);
    assertThat(send("Q.INFO a")).contains("finished :" + JOBS + " ");
    send("CONFIG SET maxmemory " + (empty + usedMemory()) / 2);
    assertThat(send("Q.PUT c p")).startsWith("-OOM");

    pass(1000);
    for (int step = 0; step < 2 * JOBS / 100; step++) {
      pass(1);
    }

    assertThat(send("Q.PUT c p")).doesNotStartWith("-");
    assertThat(send("Q.PEEK a STATE FINISHED 0 1")).contains("state done");
  }

  @ParameterizedTest
  @ValueSource(strings = {"Q.FAIL q 1 ERROR ", "Q.PROGRESS q 1 50 MESSAGE "})
  void aFullServerKeepsTheBeginningOfAText(String command) {
    send("Q.PUT q p");
    send("Q.GET q");
    send("CONFIG SET maxmemory 1");
    assertThat(send(command + "x".repeat(1000))).doesNotStartWith("-");
    assertThat(send("Q.JOB q 1")).contains("x".repeat(64)).doesNotContain("x".repeat(65));
  }

  @Test
  void aJobKeepsTheBeginningOfItsStackTrace() {
    send("Q.CREATE q DEADLETTER d");
    send("Q.PUT q p");
    send("Q.GET q");
    client.send("Q.FAIL", "q", "1", "DEAD", "ERROR", "oops\n" + "x".repeat(100_000));
    assertThat(send("Q.JOB d 1")).contains("x".repeat(8187)).doesNotContain("x".repeat(8188));
    assertThat(send("Q.RESULT q 1")).isEqualTo("-JOBDEAD the job is dead: oops");
  }

  @Test
  void resultsStayForTheirTimeUnlessTheMemoryRunsOut() {
    String result = "r".repeat(1 << 20);
    send("Q.MPUT q VALUES 8" + " p".repeat(8));
    send("Q.GET q COUNT 8");
    send("Q.DONE q 1 RESULT first");
    send("Q.DONE q 2 3 4 5 6 7 8 RESULT " + result);
    pass(3_590_000);
    assertThat(send("Q.RESULT q 1")).isEqualTo("first");

    send("CONFIG SET maxmemory " + usedMemory() * 9 / 10);
    pass(1000);
    for (int step = 0; step < 10; step++) {
      pass(1);
    }
    assertThat(send("Q.PUT q p")).isEqualTo("9");
    assertThat(send("Q.RESULT q 1")).as("not JOBDONE").startsWith("-NORESULT");
    assertThat(send("Q.RESULT q 8")).isEqualTo(result);
  }

  @Test
  void aServerThatIsNearlyFullKeepsTheNewestTokens() {
    send("CONFIG SET maxmemory 1gb");
    send("Q.CREATE q RESULTS 0 LEASE 0");
    client.send(
        "EVAL",
        "for i = 1, 12000 do redis.call('Q.PUT', KEYS[1], 'p', 'TOKEN', i) redis.call('Q.GET', KEYS[1]) end",
        "1",
        "q");
    pass(1000);
    assertThat(send("Q.PUT q p TOKEN 1")).isEqualTo("1");

    send("SETRANGE ballast " + (8 << 20) + " x");
    send("CONFIG SET maxmemory " + usedMemory());
    pass(1000);
    for (int step = 0; step < 10; step++) {
      pass(1);
    }
    send("CONFIG SET maxmemory 0");
    assertThat(send("Q.PUT q p TOKEN 2001")).isEqualTo("2001");
    assertThat(send("Q.PUT q p TOKEN 2000")).isEqualTo("12001");
  }

  @ParameterizedTest
  @ValueSource(strings = {"Q.PUT next p FOLLOWUP", "Q.MPUT next FOLLOWUP VALUES 1 p"})
  void runningJobsHaveAReserveForTheirPuts(String followUp) {
    send("SET ballast " + "x".repeat(4 << 20));
    send("CONFIG SET maxmemory " + usedMemory() * 97 / 100);
    assertThat(send("Q.PUT next FOLLOWUP")).as("a payload").startsWith("-OOM");
    assertThat(send(followUp)).contains("1");

    send("CONFIG SET maxmemory " + usedMemory() * 85 / 100);
    assertThat(send(followUp)).startsWith("-OOM");
  }

  @Test
  void aResultOutlastsTheAdvanceOfTheClockDuringWhichItsJobEnds() {
    long hour = TimeUnit.HOURS.toMillis(1);
    send("Q.PUT q a ID a");
    server.engine().monotonicMillis().beginAdvance(TimeUnit.HOURS.toNanos(3));
    pass(hour);
    send("Q.GET q");
    send("Q.DONE q a RESULT r");
    pass(2 * hour);

    assertThat(send("Q.RESULT q a")).isEqualTo("r");
  }

  @Test
  void infoSaysHowFarBackTheHistoryReaches() {
    send("Q.CREATE reach LEASE 0 RESULTS 1000");
    assertThat(send("Q.INFO reach")).contains("history-age :-1 ");
    for (int i = 0; i < 2; i++) {
      send("Q.PUT reach job");
      send("Q.GET reach");
      pass(400);
    }
    assertThat(send("Q.INFO reach")).contains("history-age :800 ");
    pass(300);
    assertThat(send("Q.INFO reach")).contains("history-age :700 ");
  }
}

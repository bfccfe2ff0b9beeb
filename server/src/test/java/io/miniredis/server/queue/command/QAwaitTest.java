package io.miniredis.server.queue.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.engine.LocalEngine;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A job waits for a value that Q.SEND sends it. */
class QAwaitTest extends FlowTestBase {
  private static final String AWAIT = "Q.AWAIT q p answer # TIMEOUT 1000";

  @BeforeEach
  void theJobRuns() {
    run("Q.PUT q order ID p; Q.GET q");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          Q.AWAIT q p answer #; pass 9000000000   | PING
          PING                                    | Q.AWAIT q p answer #
          Q.FAIL q p DELAY 5                      | pass 5; Q.GET q; Q.AWAIT q p answer #
          Q.SLEEP q p rest 5 #                    | pass 5; Q.GET q; Q.AWAIT q p answer #
          Q.AWAIT q p other #                     | Q.SEND q p other v; Q.GET q; Q.AWAIT q p answer #
          Q.GATHER q p s # INTO c VALUES 1 x      | Q.PURGE c; Q.GET q; Q.AWAIT q p answer #
          Q.FAIL q p DEAD                         | Q.RETRY q p; Q.GET q; Q.AWAIT q p answer #
          Q.ALTER q DEADLETTER d; Q.FAIL q p DEAD | Q.RETRY d p; Q.GET q; Q.AWAIT q p answer #
          Q.PUT d taken ID p; Q.ALTER q DEADLETTER d; Q.FAIL q p DEAD | Q.RETRY d 1; Q.GET q; Q.AWAIT q p answer #
          """)
  void theFirstValueCountsWheneverItArrives(String before, String after) {
    run(before);

    assertThat(send("Q.SEND q p answer yes")).isEqualTo(":1");
    reload("q");
    assertThat(send("Q.SEND q p answer no")).isEqualTo(":0");
    assertThat(send("Q.SEND q p answer yes")).as("a repetition").isEqualTo(":1");

    run(after + "; Q.GET q");
    assertThat(send(AWAIT)).isEqualTo("+leased");
    assertThat(send("Q.STEPS q p")).endsWith("value yes]]");
    run("Q.DONE q p");
    assertThat(send("Q.SEND q p answer yes")).as("a late repetition").isEqualTo(":0");
  }

  @Test
  void aWaitTimesOutAndARetryFromItWaitsAgain() {
    run(AWAIT + "; pass 999");
    reload("q");
    assertThat(send("Q.JOB q p")).contains("due-in :1 ", "waits-for value waits-in answer");
    assertThat(send("Q.RETRY q p")).as("it is no sleep").isEqualTo(":0");

    run("pass 1; Q.GET q");

    assertThat(send("Q.STEPS q p")).contains("outcome timeout", "value nil");
    assertThat(send("Q.SEND q p answer late")).startsWith("-TIMEDOUT");
    run("Q.FAIL q p DEAD STEP answer");
    assertThat(send("Q.RETRY q p")).endsWith("Q.RETRY q p FROM answer");
    run("Q.RETRY q p FROM answer; Q.GET q");
    assertThat(send(AWAIT)).isEqualTo("+suspended");
  }

  @ParameterizedTest
  @CsvSource({
    "Q.DONE q p, -NOJOB",
    AWAIT + "; Q.CANCEL q p, -NOJOB",
    "DEL q, -NOQUEUE",
    "Q.PUT q new ID p REPLACE, -TRYAGAIN",
    "Q.STEP q p answer v #, -ERR the step answer is a value",
    "ACL SETUSER u on nopass +@all %R~q; AUTH u x, -NOPERM",
    "ACL SETUSER u on nopass +@all -q.send ~q; AUTH u x, -NOPERM",
    "Q.ALTER q DEADLETTER d; Q.FAIL q p DEAD; ACL SETUSER u on nopass +@all ~q; AUTH u x, -NOPERM"
  })
  void aValueThatCannotReachTheJobIsRefused(String before, String error) {
    run(before);

    assertThat(send("Q.SEND q p answer yes")).startsWith(error);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "MULTI; Q.SEND q p answer yes; EXEC",
        "EVAL return(redis.call('Q.SEND','q','p','answer','yes')) 1 q",
        "ACL SETUSER u on nopass +q.send +debug %W~q; AUTH u x; Q.SEND q p answer yes"
      })
  void aValueWakesABlockedWorker(String commands) {
    run(AWAIT);
    LocalEngine.Client worker = local.client();
    worker.send("Q.GET q");

    run(commands);

    assertThat(worker.receive()).startsWith("[[q p order :1 ");
  }

  @Test
  void aFullServerLetsAJobWaitAndGetItsValue() {
    run("SETRANGE ballast 4000000 x");
    long used = Long.parseLong(send("INFO memory").replaceAll("(?s).*used_memory:(\\d+).*", "$1"));
    run("CONFIG SET maxmemory " + used * 97 / 100);
    assertThat(send("Q.PUT q other")).startsWith("-OOM");

    run(AWAIT + "; Q.SEND q p answer yes; Q.GET q; Q.DONE q p");
  }
}

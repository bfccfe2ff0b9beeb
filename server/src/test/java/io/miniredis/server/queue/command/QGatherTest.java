package io.miniredis.server.queue.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The order of started work, and gathers that wait, time out, span queues and are repaired. */
class QGatherTest extends FlowTestBase {
  private static final String PARENT = "Q.PUT q parent ID p; Q.GET q";
  private static final String GATHER = "Q.GATHER q p s # INTO ";

  /** The parent p has gathered a and b, and has died of b after a later step. */
  private static final String DIES_AFTER_AN_ALERT =
      PARENT
          + "; Q.STEP q p charge paid #; "
          + GATHER
          + "c VALUES 2 a b; Q.GET c COUNT 2;"
          + " Q.DONE c 1 RESULT A; Q.FAIL c 2 DEAD; Q.GET q; Q.STEP q p alert sent #;"
          + " Q.FAIL q p DEAD STEP s";

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ORDER FIFO                   | TTL 9      | a, b                            | c          | woken a b c
          ORDER LIFO                   | TTL 9      | a, b                            | c          | woken c b a
          ORDER PRIORITY               | PRIORITY 2 | a PRIORITY 2, b PRIORITY 1      | c          | c b woken a
          GROUPLEASED 1                | GROUP g    | a GROUP h, b GROUP g            | c          | woken a c b
          GROUPLEASED 0                | GROUP g    | a GROUP h, b GROUP g, c GROUP i | d GROUP h  | a woken c d b
          GROUPLEASED 0 ORDER LIFO     | GROUP g    | a GROUP g, b GROUP g            | c GROUP g  | woken c b a
          GROUPLEASED 2 ORDER PRIORITY | GROUP g    | a GROUP g, b GROUP g PRIORITY -1 | c GROUP g | b woken a c
          """)
  void aJobThatWakesGoesFirstWithinItsPriorityAndItsTenantsTurn(
      String options, String ofParent, String before, String after, String order) {
    Map<String, String> waits =
        Map.of(
            GATHER + "c VALUES 1 x",
            "Q.GET c LEASE 0",
            "Q.SLEEP q p s 5 #",
            "pass 5",
            "Q.AWAIT q p s #",
            "Q.SEND q p s yes");
    waits.forEach((wait, end) -> {
      run("FLUSHALL; Q.CREATE q " + options + "; Q.PUT q woken ID p " + ofParent + "; Q.GET q");
      run(
          wait
              + "; Q.PUT q "
              + before.replace(", ", "; Q.PUT q ")
              + "; "
              + end
              + "; Q.PUT q "
              + after);
      run("COPY q saved");
      reload("saved");

      assertThat(send("Q.PEEK q 0 1")).contains("payload " + order.replaceAll(" .*", ""));
      assertThat(drain("q")).as(wait).isEqualTo(order);
      assertThat(drain("saved")).as(wait).isEqualTo(order);
    });
  }

  @Test
  void childrenInTheirParentsFullQueueGoBeforeFlowsThatHaveNotBegun() {
    run(
        "Q.CREATE q MAXSIZE 2; "
            + PARENT
            + "; Q.MPUT q VALUES 2 a b; "
            + GATHER
            + "q VALUES 3 x y z");

    assertThat(drain("q")).isEqualTo("x y z parent a b");
  }

  @Test
  void aGatherWaitsForMaxsizeWithoutAnAttemptAndMayThenExceedIt() {
    run("Q.CREATE c MAXSIZE 1; Q.PUT c other; " + PARENT);

    assertThat(send(GATHER + "d VALUES 1 w INTO c VALUES 3 x y z")).isEqualTo("+suspended");
    reload("q");
    pass(10_000);

    assertThat(send("EXISTS d")).as("all or none").isEqualTo(":0");
    assertThat(send("Q.JOB q p"))
        .contains("deliveries :0", "waits-for maxsize waits-in s full-queue c no-worker c");
    assertThat(send("Q.INFO q")).contains("gathers-waiting :1 no-worker :1");
    run("Q.GET c LEASE 0; pass 300; Q.GET q; " + GATHER + "d VALUES 1 w INTO c VALUES 3 x y z");
    assertThat(drain("c") + " " + drain("d") + " " + drain("q")).isEqualTo("x y z w parent");
  }

  @Test
  void producersThatKeepTheQueueFullDoNotStarveAGather() {
    run("Q.CREATE c MAXSIZE 1; Q.PUT c a; " + PARENT + "; " + GATHER + "c VALUES 1 x");
    local.client().send("Q.PUT c b");

    run("Q.GET c LEASE 0; pass 300; Q.GET q; " + GATHER + "c VALUES 1 x");

    assertThat(drain("c")).isEqualTo("b x");
  }

  @Test
  void tenantsTakeTurnsInTheWaitForMaxsize() {
    run("Q.CREATE q GROUPLEASED 0; Q.CREATE c MAXSIZE 1; Q.PUT c other");
    for (String id : List.of("a1", "a2", "a3", "b1")) {
      run("Q.PUT q " + id + " ID " + id + " GROUP " + id.charAt(0));
      run("Q.GET q; Q.GATHER q " + id + " s # INTO c VALUES 1 x");
    }
    run("Q.PURGE c");

    for (String id : List.of("a1", "b1", "a2", "a3")) {
      pass(300);
      assertThat(drain("q")).isEqualTo(id);
    }
  }

  @Test
  void resultsFromSeveralQueuesKeepTheirOrderAndAreStoredOnlyWithTheParent() {
    run("Q.PUT q parent ID p HEADER trace t HEADER to all; Q.GET q");
    run(GATHER + "c VALUES 1 INTO INTO d HEADER to d VALUES 1 y INTO c VALUES 1 z");
    assertThat(send("Q.JOB d 1")).contains("headers [trace t to d]");

    run("Q.GET c d COUNT 3; Q.DONE c 2 RESULT Z; Q.DONE d 1 RESULT Y; Q.DONE c 1 RESULT X");

    assertThat(send("Q.STEPS q p s 0 9")).isEqualTo("[[1 done X c] [1 done Y d] [2 done Z c]]");
    assertThat(send("Q.RESULT c 1")).startsWith("-JOBDONE");
  }

  @ParameterizedTest
  @CsvSource({
    "SET d text, -WRONGTYPE",
    "Q.CREATE d; Q.SHUTDOWN d, -QUEUESHUTDOWN",
    "ACL SETUSER u on nopass +@all ~q ~c; AUTH u x, -NOPERM",
    "ACL SETUSER u on nopass +@all -q.put ~* (+q.put ~c); AUTH u x, -NOPERM"
  })
  void aQueueThatRefusesItsChildrenRefusesAll(String before, String error) {
    run(PARENT + "; " + before);

    assertThat(send(GATHER + "c VALUES 1 x INTO d VALUES 1 y")).startsWith(error);
    assertThat(send("EXISTS c")).isEqualTo(":0");
  }

  @Test
  void everyQueueOfTheChildrenIsAKeyAndNoPayloadIs() {
    assertThat(send("COMMAND GETKEYS " + GATHER + "c GROUP INTO VALUES 2 INTO x INTO d VALUES 1 y"))
        .isEqualTo("[q c d]");
  }

  @Test
  void aTimeoutCancelsTheUnfinishedChildrenAndARetryRepeatsThem() {
    String gather = GATHER + "c VALUES 2 a b INTO typo VALUES 1 c TIMEOUT 60000";
    run(
        "Q.CREATE c LEASE 90000; "
            + PARENT
            + "; "
            + gather
            + "; Q.GET c COUNT 2; Q.DONE c 1 RESULT A");
    reload("q");
    pass(59_999);
    assertThat(send("Q.JOB q p")).contains("due-in :1 ", "waits-for children", "no-worker typo");
    assertThat(send("INFO queues")).containsPattern("no_worker=1,.*,key=q");

    pass(1);

    assertThat(send("Q.STEPS q p s 0 9"))
        .isEqualTo("[[1 done A c] [2 timeout nil c] [1 timeout nil typo]]");
    assertThat(send("Q.DONE c 2")).startsWith("-NOTLEASED");
    assertThat(send("INFO queues")).containsPattern("no_worker=0,.*,key=q");
    run("Q.GET q; Q.FAIL q p DEAD STEP s; Q.RETRY q p; Q.GET q; " + gather);
    assertThat(drain("c") + drain("typo")).isEqualTo("bc");
  }

  @Test
  void aGatherTimesOutBehindABacklogThatStandsStill() {
    String gather = GATHER + "c VALUES 1 x TIMEOUT 50";
    run("Q.CREATE c MAXSIZE 1; Q.PUT c other; " + PARENT + "; " + gather + "; pass 50; Q.GET q");

    assertThat(send(gather)).isEqualTo("+ready");
    assertThat(send("Q.STEPS q p s 0 9")).isEqualTo("[[0 timeout nil c]]");
    assertThat(drain("c")).isEqualTo("other");
  }

  @ParameterizedTest
  @CsvSource({
    "c VALUES 2 de fr, +leased",
    "c GROUP g VALUES 1 de INTO c VALUES 1 fr TIMEOUT 5, +leased",
    "c VALUES 2 fr de, -ERR the step s has gathered 2 children",
    "c VALUES 2 DE FR, +leased",
    "c DIGESTS 2 959a45d44e6fcf58 501c26b2571a1f7f, +leased",
    "c DIGESTS 2 67ad8f41a7bb0a18 501c26b2571a1f7f, -ERR the step s has gathered 2 children",
    "c DIGESTS 2 de fr, -ERR a digest must have",
    "c VALUES 1 de INTO c DIGESTS 1 67ad8f41a7bb0a18, -ERR syntax",
    "c VALUES 3 es de fr, -ERR the step s has gathered 2 children",
    "d VALUES 2 de fr, -ERR the step s has gathered 2 children",
    "c VALUES 0, -ERR the step s has gathered 2 children"
  })
  void onlyProofOfAMixUpFailsAReplay(String children, String reply) {
    run(PARENT + "; " + GATHER + "c VALUES 2 de fr; Q.GET c COUNT 2 LEASE 0; Q.GET q");

    assertThat(send(GATHER + children)).startsWith(reply);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          q       | PING                                      | a b | b   | [[1 done A c] [2 done nil c]]
          letters | PING                                      | a b | b   | [[1 done A c] [2 done nil c]]
          q       | Q.RETRY c 2; Q.GET c; Q.DONE c 2 RESULT B | a b | ''  | [[1 done A c] [2 done B c]]
          q       | PING                                      | b a | b a | [[3 done nil c] [4 done nil c]]
          """)
  void aRetryFromAGatherRepeatsOnlyWhatIsMissing(
      String where, String meanwhile, String payloads, String repeated, String outcomes) {
    run(
        (where.equals("q") ? "" : "Q.CREATE q DEADLETTER letters; ")
            + DIES_AFTER_AN_ALERT
            + "; "
            + meanwhile);
    reload(where);
    String advice = "Q.RETRY " + where + " p FROM s";
    assertThat(send("Q.RETRY " + where + " p")).startsWith("-ERR").endsWith(advice);
    assertThat(send("Q.RETRY " + where + " ALL")).startsWith("-ERR").endsWith(advice);

    run(advice + "; Q.GET q; " + GATHER + "c VALUES 2 " + payloads);

    assertThat(drain("c")).isEqualTo(repeated);
    assertThat(send("Q.STEPS q p s 0 9")).isEqualTo(outcomes);
    assertThat(send("Q.STEPS q p")).contains("value paid").doesNotContain("alert");
  }

  @ParameterizedTest
  @ValueSource(strings = {"PING", "Q.CREATE c DEADLETTER d; Q.PUT d other"})
  void aNestedFlowIsRepairedFromItsRoot(String before) {
    String inner = "Q.GET c; Q.GATHER c 1 t # INTO g VALUES 1 leaf";
    run(
        before
            + "; "
            + PARENT
            + "; "
            + GATHER
            + "c VALUES 1 x; "
            + inner
            + "; Q.GET g; Q.FAIL g 1 DEAD");
    run(
        "Q.GET c; Q.STEP c 1 alert sent #; Q.FAIL c 1 DEAD STEP t; Q.GET q; Q.FAIL q p DEAD STEP s");
    assertThat(send("Q.RETRY q p")).endsWith("Q.RETRY q p FROM s");

    run("Q.RETRY q p FROM s; Q.GET q; " + GATHER + "c VALUES 1 x; " + inner);

    assertThat(drain("g")).isEqualTo("leaf");
  }

  @Test
  void aRetryFromAStepThatACursorHasPassedIsRefused() {
    run(
        PARENT
            + "; Q.STEP q p row 0 #; Q.STEP q p s0 v #; pass 1; Q.STEP q p row 1 #; Q.STEP q p s1 v #; Q.FAIL q p DEAD");

    assertThat(send("Q.RETRY q p FROM s0")).startsWith("-ERR the cursor row was saved after");
    assertThat(send("Q.RETRY q p FROM s1")).isEqualTo(":1");
  }

  @Test
  void aRetryFromALaterStepLeavesTheGatherAsItIs() {
    run(DIES_AFTER_AN_ALERT);
    assertThat(send("Q.RETRY q p FROM typo")).startsWith("-ERR the job has no step typo");

    run("Q.RETRY q p FROM alert; Q.GET q");

    assertThat(send(GATHER + "c VALUES 2 a b")).isEqualTo("+leased");
    assertThat(send("Q.RETRY q p FROM charge")).startsWith("-ERR FROM needs a dead job");
  }

  @ParameterizedTest
  @CsvSource({
    "GROUPLEASED 0 ORDER PRIORITY, true, 7",
    "GROUPLEASED 3, true, 0",
    "GROUPLEASED 1 ORDER PRIORITY, false, 7",
    "GROUPLEASED 1, false, 0"
  })
  void descendantsInheritTheTenantAndThePriorityButNoOrder(
      String options, boolean hasGroup, int priority) {
    run(
        "Q.CREATE q ORDER PRIORITY; Q.CREATE c "
            + options
            + "; Q.CREATE g ORDER PRIORITY GROUPLEASED 0");
    run("Q.PUT q parent ID p GROUP acme PRIORITY 7; Q.GET q; " + GATHER + "c VALUES 1 x");
    reload("c");
    run("Q.GET c; Q.GATHER c 1 s # INTO g VALUES 1 y");

    assertThat(send("Q.JOB c 1").contains("group acme")).isEqualTo(hasGroup);
    assertThat(send("Q.JOB c 1")).contains("priority :" + priority);
    assertThat(send("Q.JOB g 1")).contains("group acme", "priority :7");
  }

  @Test
  void theHistoryKeepsTheStepsOfAFinishedFlowWithoutTheirValues() {
    run(
        PARENT
            + "; pass 2; Q.STEP q p plan secret #; "
            + GATHER
            + "c VALUES 1 x; pass 3; Q.CANCEL c 1");
    run("Q.GET q; Q.AWAIT q p answer # TIMEOUT 4; pass 4; Q.GET q; Q.DONE q p");
    reload("q");

    assertThat(send("Q.STEPS q p").replace(":170000000000", ""))
        .isEqualTo(
            "[[name plan type value outcome done started 0 ended 2]"
                + " [name s type gather outcome failed started 2 ended 5 children :1 failed :1]"
                + " [name answer type await outcome timeout started 5 ended 9]]");
  }

  @Test
  void stepsStayWithinTheBudgetOfTheHistory() {
    run("Q.CREATE q HISTORYBYTES 400; " + PARENT);
    for (int i = 10; i < 99; i++) {
      run("Q.STEP q p " + i + " v #");
    }
    run("Q.DONE q p");

    assertThat(send("Q.JOB q p")).contains("steps :6 ");
  }

  @Test
  void digestsPutNoChildren() {
    run(PARENT);
    assertThat(send(GATHER + "c DIGESTS 1 0123456789abcdef")).contains("needs VALUES");
  }

  @Test
  void aTimeoutStartsWhenTheChildrenArePutBehindABacklogThatMoves() {
    String gather = GATHER + "c VALUES 1 x TIMEOUT 1000";
    holdBehindFourChildren(gather);
    for (int i = 1; i <= 4; i++) {
      pass(900);
      assertThat(send("Q.JOB q p")).contains("waits-for maxsize");
      run("Q.GET c; Q.DONE c " + i);
      reload("q");
      reload("c");
    }
    run("pass 5000; Q.GET q; " + gather + "; pass 999");
    assertThat(send("Q.STEPS q p s 0 9")).isEqualTo("[[5 unfinished nil c]]");
    pass(1);
    assertThat(send("Q.STEPS q p s 0 9")).isEqualTo("[[5 timeout nil c]]");
  }

  @Test
  void aHeldGatherTimesOutOneTimeoutAfterTheLastJobOfTheFullQueue() {
    String gather = GATHER + "c VALUES 1 x INTO busy VALUES 1 y TIMEOUT 1000";
    holdBehindFourChildren(gather);
    run("pass 100; Q.GET c; Q.DONE c 1; pass 999; Q.PUT busy z; Q.GET busy; Q.DONE busy 1");
    assertThat(send("Q.JOB q p")).contains("waits-for maxsize");
    run("pass 1; Q.GET q; " + gather);
    assertThat(send("Q.STEPS q p s 0 1")).isEqualTo("[[0 timeout nil c]]");
  }

  private void holdBehindFourChildren(String gather) {
    run("Q.CREATE c MAXSIZE 1; Q.PUT r first; Q.GET r; Q.GATHER r 1 s # INTO c VALUES 4 a b c d");
    run(PARENT + "; " + gather);
  }

  @Test
  void aSleepThatADeploymentAddsDoesNotUndoTheRetryOfAGather() {
    run(DIES_AFTER_AN_ALERT + "; Q.RETRY q p FROM s; Q.GET q; Q.SLEEP q p added 1 #; pass 1");
    reload("q");
    run("Q.GET q; " + GATHER + "c VALUES 2 a b");
    assertThat(drain("c")).isEqualTo("b");
    assertThat(send("Q.STEPS q p s 0 9")).isEqualTo("[[1 done A c] [2 done nil c]]");
  }
}

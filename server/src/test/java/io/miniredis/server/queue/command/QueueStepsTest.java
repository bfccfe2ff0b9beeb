package io.miniredis.server.queue.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.queue.value.jobs.JobFlow;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.TestClient;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A job keeps named steps, sleeps, and waits for its children. */
class QueueStepsTest extends QueueTestBase {
  private static final Pattern DELIVERY = Pattern.compile("\\[\\S+ (\\S+) \\S+ :\\d+ :(\\d+)]");

  /** The option for the delivery of the parent, which is the job p of the queue q. */
  private String held;

  @BeforeEach
  void theParentRuns() {
    send("Q.CREATE q BACKOFF 0");
    send("Q.PUT q report ID p HEADER trace t1");
    takeParent();
  }

  private void takeParent() {
    held = " DELIVERY " + take("q").get(0).group(2);
  }

  private List<MatchResult> take(String queue) {
    return DELIVERY.matcher(send("Q.GET " + queue + " COUNT 20000 NOWAIT")).results().toList();
  }

  private String gather(String children) {
    return send("Q.GATHER q p parts" + held + " INTO " + children);
  }

  private String children() {
    return send("Q.STEPS q p parts 0 100");
  }

  private String state(String queue, String id) {
    return send("Q.JOB " + queue + " " + id).replaceAll(".*? state (\\w+) .*", "$1");
  }

  /** The event loop may be running the queue's timer while the clock moves, and finish it later. */
  private void passUntilReady(long millis, String queue) {
    Await.until(
        "the parent is ready",
        () -> {
          pass(millis);
          return state(queue, "p").equals("ready");
        });
  }

  private void sendAll(String commands) {
    for (String command : commands.split("; ")) {
      assertThat(send(command)).as(command).doesNotStartWith("-");
    }
  }

  @Test
  void stepsOutliveFailuresLostLeasesAndReloads() {
    sendAll("Q.STEP q p cursor 1" + held + "; Q.STEP q p plan a" + held);
    sendAll("Q.STEP q p cursor 2" + held + "; Q.FAIL q p; Q.GET q");
    pass(30_001);
    reload();

    assertThat(send("Q.STEPS q p"))
        .matches(
            "\\[\\[name cursor type value [^]]* value 2] \\[name plan type value [^]]* value a]]");
    assertThat(send("Q.STEP q p plan late" + held)).startsWith("-NOTLEASED");
    assertThat(send("Q.STEPS q p" + held)).startsWith("-NOTLEASED");
    assertThat(send("Q.STEPS q other")).isEqualTo("nil");
  }

  @Test
  void aParentGetsTheResultsInTheOrderOfItsChildren() {
    assertThat(gather("c VALUES 3 a b c")).isEqualTo("+suspended");
    assertThat(send("Q.JOB c 2")).contains("headers [trace t1] parent-queue q parent-id p");
    TestClient worker = waiter("Q.GET q");
    take("c");
    sendAll("Q.DONE c 3 RESULT C; Q.DONE c 1 RESULT A");
    assertThat(send("Q.JOB q p"))
        .contains("state suspended", "deliveries :0", "due-in :-1", "last-step parts")
        .contains("children :3 children-unfinished :1 children-failed :0");
    assertThat(send("Q.INFO q")).contains("suspended :1 unfinished :1");

    send("Q.DONE c 2");

    held = " DELIVERY " + DELIVERY.matcher(worker.read()).results().toList().get(0).group(2);
    assertThat(children()).isEqualTo("[[1 done A c] [2 done nil c] [3 done C c]]");
    assertThat(gather("c VALUES 3 a b c")).as("a repetition").isEqualTo("+leased");
    assertThat(send("Q.LEN c")).isEqualTo(":0");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          Q.GET c; Q.DONE c 1                                 | 0     | done nil
          Q.GET c LEASE 0                                     | 0     | done nil
          Q.GET c; Q.FAIL c 1 DEAD ERROR no                   | 0     | dead no
          Q.ALTER c DEADLETTER d; Q.GET c; Q.FAIL c 1 DEAD    | 0     | dead nil
          Q.ALTER c MAXDELIVERIES 1; Q.GET c LEASE 5          | 10    | dead 'lease expired'
          Q.CANCEL c 1                                        | 0     | cancelled nil
          Q.PURGE c                                           | 0     | cancelled nil
          Q.GET c; Q.PURGE c STATE LEASED                     | 0     | cancelled nil
          Q.SHUTDOWN c IMMEDIATE                              | 0     | cancelled nil
          Q.GET c; Q.SHUTDOWN c IMMEDIATE; Q.FAIL c 1         | 0     | cancelled nil
          Q.GET c; Q.SHUTDOWN c IMMEDIATE; Q.FAIL c 1 RELEASE | 0     | cancelled nil
          Q.ALTER c ORDER LIFO; Q.CANCEL c 1                  | 0     | cancelled nil
          MULTI; Q.CANCEL c 1; EXEC                           | 0     | cancelled nil
          EVAL return(redis.call('Q.CANCEL','c',1)) 1 c       | 0     | cancelled nil
          DEL c                                               | 10000 | lost nil
          DEL c; Q.PUT c other                                | 10000 | lost nil
          RENAME c other; Q.GET other; Q.DONE other 1         | 10000 | lost nil
          MOVE c 1                                            | 10000 | lost nil
          PEXPIRE c 5                                         | 10000 | lost nil
          SET c text                                          | 10000 | lost nil
          Q.PUT other x; COPY other c REPLACE                 | 10000 | lost nil
          """)
  void aParentBecomesReadyWhateverEndsItsChild(String commands, long millis, String outcome) {
    gather("c VALUES 1 a");
    reload();

    sendAll(commands);
    if (millis > 0) {
      passUntilReady(millis, "q");
    }

    assertThat(state("q", "p")).isEqualTo("ready");
    assertThat(children()).isEqualTo("[[1 " + outcome + " c]]");
  }

  @Test
  void aSuspendedParentCountsAgainstNoLimitAndKeepsItsTurn() {
    sendAll("Q.DONE q p; Q.ALTER q MAXSIZE 1 MAXLEASED 1; Q.PUT q x ID p TTL 50 GROUP g");
    takeParent();
    sendAll("Q.CREATE c MAXSIZE 1");
    gather("c VALUES 2 a b");
    sendAll("Q.PUT q y GROUP g NOWAIT; Q.SHUTDOWN q");
    pass(7 * 86_400_000L);

    assertThat(send("Q.GET q NOWAIT")).as("it has the turn in its group").isEqualTo("nil");
    assertThat(send("Q.INFO q GROUP g")).contains("waits-for suspension blocked-by p");
    assertThat(send("Q.GROUPS q 0 WAITSFOR SUSPENSION")).contains("name g ");
    assertThat(send("Q.PUT q x ID p")).as("its id is taken").isEqualTo(":0");
    assertThat(send("Q.RETRY q p")).isEqualTo(":0");
    sendAll("Q.PURGE c");
    assertThat(send("Q.GET q")).startsWith("[[q p x :1 ");
  }

  @Test
  void aSuspendedParentWaitsForAChildThatIsRetried() {
    gather("c VALUES 2 a b");
    sendAll("Q.GET c COUNT 2; Q.FAIL c 1 DEAD; Q.RETRY c 1; Q.DONE c 2");
    assertThat(state("q", "p")).isEqualTo("suspended");
    sendAll("Q.ALTER c DEADLETTER d; Q.GET c; Q.FAIL c 1 DEAD");
    assertThat(state("q", "p")).isEqualTo("ready");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "letters"})
  void theRetryOfAParentRepeatsOnlyTheChildrenThatFailed(String letters) {
    client.send("Q.ALTER", "q", "DEADLETTER", letters);
    client.send("Q.CREATE", "c", "DEADLETTER", letters);
    sendAll("Q.PUT letters own ID p; Q.MPUT letters VALUES 3 x y z"); // the letters get other ids
    gather("c VALUES 4 a b c d");
    String second = take("c").get(1).group(2);
    sendAll("Q.STEP c 2 half kept DELIVERY " + second);
    sendAll("Q.DONE c 1 RESULT A; Q.FAIL c 2 DEAD; Q.CANCEL c 3; Q.FAIL c 4 DEAD");
    takeParent();
    assertThat(gather("c VALUES 4 a b c d")).as("an automatic retry").isEqualTo("+leased");
    sendAll("Q.FAIL q p DEAD");
    sendAll(letters.isEmpty() ? "Q.RETRY c 4" : "Q.RETRY letters 5");
    sendAll("Q.GET c; Q.DONE c 4 RESULT D");

    sendAll(letters.isEmpty() ? "Q.RETRY q p" : "Q.RETRY letters 6");
    takeParent();
    assertThat(send("Q.STEPS q p")).contains("failed :2 first-failed :1 retries :1");
    assertThat(gather("c VALUES 2 b c")).contains("has gathered 4 children in c");
    assertThat(gather("c VALUES 4 a b c d")).isEqualTo("+suspended");

    assertThat(children())
        .isEqualTo("[[1 done A c] [2 unfinished nil c] [5 unfinished nil c] [4 done D c]]");
    assertThat(send("Q.STEPS c 2")).contains("value kept");
    assertThat(send("Q.LEN letters")).isEqualTo(":4");
    assertThat(take("c")).hasSize(2);
    sendAll("Q.DONE c 2 5");
    assertThat(state("q", "p")).isEqualTo("ready");
  }

  private void retryAfterAFailedChild() {
    takeParent();
    sendAll("Q.FAIL q p DEAD; Q.RETRY q p");
    takeParent();
  }

  @Test
  void aDeadLetterThatWaitsForItsOwnChildrenStaysAndItsChildIsPutAgain() {
    sendAll("Q.CREATE c DEADLETTER letters");
    gather("c VALUES 1 a");
    sendAll("Q.GET c; Q.FAIL c 1 DEAD");
    String letter = take("letters").get(0).group(2);
    sendAll("Q.GATHER letters 1 alert DELIVERY " + letter + " INTO alerts VALUES 1 x");
    retryAfterAFailedChild();

    assertThat(gather("c VALUES 1 a")).isEqualTo("+suspended");
    assertThat(children()).isEqualTo("[[2 unfinished nil c]]");
    assertThat(take("c")).hasSize(1);
    assertThat(state("letters", "1")).isEqualTo("suspended");
  }

  @Test
  void aRetryRepeatsChildrenAlsoIfTheFixHasAddedAStepBeforeThem() {
    gather("c VALUES 1 a");
    sendAll("Q.GET c; Q.FAIL c 1 DEAD");
    retryAfterAFailedChild();
    sendAll("Q.STEP q p added v" + held);
    reload();

    assertThat(send("Q.STEPS q p")).startsWith("[[name added ").endsWith("retries :1]]");
    assertThat(gather("c VALUES 1 a")).isEqualTo("+suspended");
    sendAll("Q.GET c; Q.DONE c 1 RESULT A");
    assertThat(children()).isEqualTo("[[1 done A c]]");
  }

  /** Otherwise a worker would ask for the repetition at every delivery, without end. */
  @Test
  void aGatherSaysThatItIsRepeatedOnlyUntilItIs() {
    gather("c VALUES 1 a");
    sendAll("Q.GET c; Q.FAIL c 1 DEAD");
    retryAfterAFailedChild();
    sendAll("Q.GATHER q p added" + held + " INTO c VALUES 0");

    assertThat(send("Q.STEPS q p")).contains("retries :1");
    assertThat(gather("c VALUES 1 a")).isEqualTo("+suspended");
    assertThat(send("Q.STEPS q p")).doesNotContain("retries :1");
  }

  @Test
  void outcomesAreFinalOnceALaterStepHasReliedOnThem() {
    gather("c VALUES 1 a");
    sendAll("Q.GET c; Q.FAIL c 1 DEAD");
    takeParent();
    sendAll("Q.STEP q p refund ok" + held + "; Q.FAIL q p DEAD; Q.RETRY q p");
    sendAll("Q.RETRY c 1; Q.GET c; Q.DONE c 1");
    takeParent();

    assertThat(gather("c VALUES 1 a")).isEqualTo("+leased");
    assertThat(children()).isEqualTo("[[1 dead nil c]]");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Q.CANCEL q p",
        "Q.PURGE q",
        "Q.PURGE q STATE SUSPENDED",
        "Q.SHUTDOWN q IMMEDIATE",
        "Q.PUT q new ID p REPLACE"
      })
  void theEndOfAParentCancelsAllItsDescendants(String command) {
    gather("c VALUES 3000" + " a".repeat(3000));
    String child = DELIVERY.matcher(send("Q.GET c")).results().toList().get(0).group(2);
    sendAll("Q.GATHER c 1 more DELIVERY " + child + " INTO g VALUES 2 x y; Q.PUT c other");

    sendAll(command);
    reload();

    Await.until(
        "the timers have cancelled them",
        () -> {
          pass(1);
          return (send("Q.LEN c") + send("Q.LEN g")).equals(":1:0");
        });
    assertThat(state("g", "2")).isEqualTo("cancelled");
    assertThat(send("Q.STEPS q p")).matches("nil|\\[]|.* outcome cancelled .*");
  }

  @Test
  void aCopyOfAParentHasNoChildren() {
    gather("c VALUES 1 a");
    sendAll("COPY q one; COPY q two; Q.CANCEL one p");
    passUntilReady(10_000, "two");

    assertThat(state("c", "1")).isEqualTo("ready");
    assertThat(state("q", "p")).isEqualTo("suspended");
    assertThat(send("Q.STEPS two p parts 0 1")).isEqualTo("[[1 lost nil c]]");
  }

  @Test
  void aJobThatIsReplacedWhileItRunsStartsOver() {
    sendAll("Q.STEP q p plan old" + held + "; Q.PUT q new ID p REPLACE");

    assertThat(gather("c VALUES 1 a")).isEqualTo("+ready");

    assertThat(send("EXISTS c")).isEqualTo(":0");
    assertThat(send("Q.STEPS q p")).isEqualTo("[]");
    assertThat(send("Q.GET q")).startsWith("[[q p new ");
  }

  @Test
  void aJobSleepsOnceForEachName() {
    assertThat(send("Q.SLEEP q p rest 86400000" + held)).isEqualTo("+suspended");
    reload();
    pass(86_399_999);
    assertThat(send("Q.JOB q p")).contains("state suspended", "due-in :1 ");
    pass(1);
    passUntilReady(0, "q");
    takeParent();

    assertThat(send("Q.SLEEP q p rest 86400000" + held)).isEqualTo("+leased");
    assertThat(send("Q.STEPS q p"))
        .isEqualTo(
            "[[name rest type sleep outcome done started :1700000000000"
                + " ended :1700086400000 duration :86400000]]");
    sendAll("Q.SLEEP q p again 5000" + held);
    assertThat(send("Q.RETRY q p")).as("wakes it").isEqualTo(":1");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          Q.CREATE c LEASE 0       | c VALUES 1 a            | -ERR the queue of the children has LEASE 0
          Q.CREATE c; Q.SHUTDOWN c | c VALUES 1 a            | -QUEUESHUTDOWN
          SET c text               | c VALUES 1 a            | -WRONGTYPE
          PING                     | c PRIORITY 1 VALUES 1 a | -ERR PRIORITY requires
          PING                     | c VALUES 2 a            | -ERR VALUES must be followed
          PING                     | c DELAY 1 VALUES 1 a    | -ERR syntax error at DELAY
          PING                     | q GROUP g VALUES 1 a    | -ERR the children would wait for their parent
          PING                     | c VALUES 0              | +leased
          """)
  void aGatherThatCannotWorkPutsNothing(String before, String children, String reply) {
    sendAll("Q.DONE q p; Q.PUT q x ID p GROUP g; " + before);
    takeParent();

    assertThat(gather(children)).startsWith(reply);

    assertThat(state("q", "p")).isEqualTo("leased");
    assertThat(send("INFO queues")).doesNotContain("ready=1");
  }

  @Test
  @Tag("slow")
  void stepsHaveLimits() {
    String half = "x".repeat(JobFlow.MAX_SIZE / 2);
    assertThat(gather("c VALUES 10001" + " a".repeat(10_001))).contains("at most 10000 children");
    sendAll("Q.STEP q p one " + half + held + "; Q.STEP q p one " + half + held);
    assertThat(send("Q.STEP q p two " + half + held)).contains("would exceed 16777216 bytes");
    assertThat(send("Q.SLEEP q p one 1" + held)).contains("the step one is a value, not a sleep");

    gather("c VALUES 2 a b");
    sendAll("Q.GET c COUNT 2; Q.DONE c 1 RESULT " + half + "; Q.DONE c 2 RESULT B");

    assertThat(children()).contains("[1 dead 'with its result, the steps", "[2 done B c]");
  }

  @Test
  void aFullServerLetsFlowsEndWithinItsReserve() {
    send("SET ballast " + "x".repeat(4 << 20));
    long used = Long.parseLong(send("INFO memory").replaceAll("(?s).*used_memory:(\\d+).*", "$1"));
    send("CONFIG SET maxmemory " + used * 97 / 100);
    sendAll("Q.STEP q p plan a" + held);
    assertThat(gather("c VALUES 2 a b")).isEqualTo("+suspended");

    send("CONFIG SET maxmemory " + used * 85 / 100);
    sendAll("Q.GET c COUNT 2; Q.DONE c 1 RESULT small");
    assertThat(send("Q.DONE c 2 RESULT " + "x".repeat(5000))).startsWith("-OOM");
    assertThat(state("c", "2")).as("its worker can repeat the store").isEqualTo("leased");
    sendAll("Q.DONE c 2 RESULT small");
    takeParent();

    assertThat(gather("c VALUES 2 a b")).as("a replay needs no memory").isEqualTo("+leased");
    assertThat(send("Q.GATHER q p more" + held + " INTO c VALUES 1 a")).isEqualTo("+suspended");
    assertThat(send("Q.JOB q p")).contains("deliveries :0", "waits-for memory waits-in more");
    sendAll("DEL ballast");
    passUntilReady(100, "q");
  }

  @Test
  void keyPatternsCoverTheQueueOfTheChildrenWhoseWorkersNeedNoOther() {
    sendAll("ACL SETUSER parent on nopass +@all ~q ~copy; ACL SETUSER child on nopass +@all ~c");
    sendAll("AUTH parent x");
    assertThat(gather("c VALUES 1 a")).startsWith("-NOPERM");
    sendAll("AUTH default x");
    gather("c VALUES 1 a");

    sendAll("AUTH parent x");
    assertThat(send("COPY q copy")).startsWith("-NOPERM");
    sendAll("AUTH child x; Q.GET c; Q.DONE c 1 RESULT A; AUTH parent x");
    assertThat(children()).isEqualTo("[[1 done A c]]");
  }
}

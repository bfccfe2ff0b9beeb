package io.miniredis.server.queue;

import static io.miniredis.server.engine.LocalEngine.Client.HELD;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.engine.LocalEngine;
import io.miniredis.server.engine.client.OffloadedTask;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Q.RETRY ALL of more than a sixteenth of the memory, with the jobs in memory and on disk. */
@ParameterizedClass
@ValueSource(ints = {0, 1})
class SteppedRetryTest {
  private static final int JOBS = 60;
  private static final String PAYLOAD = "x".repeat(16 << 10); // 8 per step, and 32 are atomic
  private static final Pattern ID = Pattern.compile("\\[id (\\S+)");
  private static final Pattern DELIVERED = Pattern.compile("^\\[\\[q (\\S+)");
  private static final String NESTED = "ERR Q.RETRY ALL has too many jobs for a transaction";

  @Parameter int toDisk;
  @TempDir Path directory;
  private LocalEngine local;
  private LocalEngine.Client caller;
  private LocalEngine.Client other;

  @BeforeEach
  void start() {
    local = new LocalEngine("dir " + directory, "maxmemory 8mb");
    caller = local.client();
    other = local.client();
    send("DEBUG JOBS-TO-DISK " + toDisk);
  }

  @AfterEach
  void close() {
    local.close();
  }

  private String send(String command) {
    String reply = other.send(command);
    assertThat(reply).as(command).doesNotStartWith("-");
    return reply;
  }

  /** Lets the jobs 1 to {@link #JOBS} of the queue {@code q} fail, one in each millisecond. */
  private void fail(IntFunction<String> putOptions, String how) {
    for (int id = 1; id <= JOBS; id++) {
      send("Q.PUT q " + PAYLOAD + " ID j" + id + putOptions.apply(id));
      send("Q.GET q NOWAIT");
      send("Q.FAIL q j" + id + how);
      local.clock.advance(Duration.ofMillis(1));
    }
  }

  private void kill(String putOptions) {
    fail(_ -> putOptions, " DEAD");
  }

  /** Runs the remaining steps of a command, with an action before each, and returns its reply. */
  private String finish(String command, Runnable between) {
    String reply = HELD;
    for (int steps = 0; reply.equals(HELD); steps++) {
      assertThat(steps).isLessThan(100);
      OffloadedTask<?> pause = Objects.requireNonNull(caller.session.slowWork());
      between.run();
      while (!pause.isDone()) {
        Thread.yield();
      }
      reply = caller.send(command);
    }
    return reply;
  }

  private String inSteps(String command, Runnable between) {
    assertThat(caller.send(command)).isEqualTo(HELD);
    return finish(command, between);
  }

  private List<String> ids(String peek) {
    List<String> ids = new ArrayList<>();
    for (int start = 0; start == ids.size(); start += 10) {
      ID.matcher(send(peek + " " + start + " 10")).results().forEach(m -> ids.add(m.group(1)));
    }
    return ids;
  }

  private static List<String> jobs(int first, int step) {
    return IntStream.iterate(first, i -> i <= JOBS, i -> i + step).mapToObj(i -> "j" + i).toList();
  }

  private void failTheReadyOnes(String how) {
    for (var job = DELIVERED.matcher(send("Q.GET q NOWAIT")); job.find(); ) {
      send("Q.FAIL q " + job.group(1) + how);
      job = DELIVERED.matcher(send("Q.GET q NOWAIT"));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "q, ORDER FIFO,   ''",
    "d, DEADLETTER d, ''",
    "d, DEADLETTER d, ' ORIGIN q'",
    "d, DEADLETTER d, ' GROUP g'",
    "q, ORDER FIFO,   ' GROUP g'"
  })
  void jobsReturnInTheOrderOfTheirDeaths(String from, String options, String only) {
    send("Q.CREATE q " + options);
    kill(only.contains("GROUP") ? only : "");

    assertThat(inSteps("Q.RETRY " + from + " ALL" + only, () -> {})).isEqualTo(":" + JOBS);

    assertThat(ids("Q.PEEK q")).isEqualTo(jobs(1, 1));
  }

  @ParameterizedTest
  @CsvSource({"q, ORDER FIFO", "d, DEADLETTER d"})
  void otherGroupsStayDead(String from, String options) {
    send("Q.CREATE q " + options);
    fail(id -> id % 10 == 0 ? " GROUP other" : " GROUP g", " DEAD");

    assertThat(inSteps("Q.RETRY " + from + " ALL GROUP g", () -> {})).isEqualTo(":54");

    assertThat(ids("Q.PEEK " + (from.equals("q") ? "q STATE DEAD" : "d"))).isEqualTo(jobs(10, 10));
  }

  @Test
  void jobsThatHoldTheirGroupReturnToItsFrontInOrder() {
    send("Q.CREATE q");
    kill(" GROUP g");
    send("Q.ALTER q GROUPDEAD HOLD");
    send("Q.PUT q x GROUP g ID waiting");

    assertThat(inSteps("Q.RETRY q ALL", () -> {})).isEqualTo(":" + JOBS);

    assertThat(ids("Q.PEEK q GROUP g")).startsWith(jobs(1, 1).toArray(String[]::new));
  }

  @ParameterizedTest
  @CsvSource({"q, ORDER FIFO", "d, DEADLETTER d"})
  void jobsThatDieAgainAreNotRetriedTwice(String from, String options) {
    send("Q.CREATE q " + options);
    kill("");

    assertThat(inSteps("Q.RETRY " + from + " ALL", () -> failTheReadyOnes(" DEAD")))
        .isEqualTo(":" + JOBS);
  }

  @ParameterizedTest
  @CsvSource({"GROUP g WAKE", "WAKE"})
  void jobsThatFailAgainAreNotWokenTwice(String options) {
    send("Q.CREATE q GROUPLEASED 0 BACKOFF 60000 RESULTS 0");
    fail(_ -> " GROUP g", "");
    send("Q.PUT q x GROUP g ID scheduled DELAY 1000");

    assertThat(inSteps("Q.RETRY q ALL " + options, () -> failTheReadyOnes("")))
        .isEqualTo(":" + JOBS);

    failTheReadyOnes("");
    assertThat(send("Q.JOB q scheduled")).contains("state delayed", "deliveries :0");
    assertThat(jobs(1, 1)).allMatch(id -> send("Q.JOB q " + id).contains("deliveries :2 "));
  }

  @ParameterizedTest
  @CsvSource({
    "q ALL,              ORDER FIFO,                  ' DEAD'",
    "d ALL,              DEADLETTER d,                ' DEAD'",
    "q ALL GROUP g WAKE, GROUPLEASED 0 BACKOFF 60000, ''",
    "q ALL WAKE,         GROUPLEASED 0 BACKOFF 60000, ''"
  })
  void jobsMayMoveOrLeaveBetweenTwoSteps(String retry, String options, String how) {
    send("Q.CREATE q " + options);
    fail(_ -> " GROUP g", how);
    String from = retry.substring(0, 1);
    assertThat(caller.send("Q.RETRY " + retry)).isEqualTo(HELD);
    assertThat(send("Q.CANCEL " + from + " " + ids("Q.PEEK " + from + state(retry)).getLast()))
        .isEqualTo(":1");
    int[] step = {toDisk};

    String reply =
        finish(
            "Q.RETRY " + retry,
            () -> {
              send("DEBUG JOBS-TO-DISK " + ++step[0] % 2);
              jobs(step[0], 3).forEach(id -> send("Q.JOB " + from + " " + id));
            });

    assertThat(reply).isEqualTo(":" + (JOBS - 1));
  }

  private static String state(String retry) {
    return retry.startsWith("d") ? "" : retry.endsWith("WAKE") ? " STATE DELAYED" : " STATE DEAD";
  }

  @Test
  void aTransactionOrScriptIsRefusedBeforeAnyChange() {
    kill("");
    String digest = send("DEBUG DIGEST");

    send("MULTI");
    send("Q.RETRY q ALL");
    assertThat(send("EXEC")).startsWith("[-" + NESTED);
    assertThat(other.sendWords("EVAL", "return redis.call('Q.RETRY', 'q', 'ALL')", "1", "q"))
        .contains(NESTED);

    assertThat(send("DEBUG DIGEST")).isEqualTo(digest);
  }

  @Test
  void aFewDeadJobsAndLettersBesideALargeBacklogAreAtomic() {
    send("Q.CREATE p DEADLETTER q");
    for (String queue : List.of("q", "p")) {
      send("Q.PUT " + queue + " x ID " + queue);
      send("Q.GET " + queue);
      send("Q.FAIL " + queue + " " + queue + " DEAD");
    }
    send("Q.MPUT q VALUES 10001" + " x".repeat(10_001));

    send("MULTI");
    send("Q.RETRY q ALL");
    assertThat(send("EXEC")).isEqualTo("[:2]");
  }

  @ParameterizedTest
  @CsvSource({
    "DEL q,                        -ERR the queue was deleted",
    "RENAME q r,                   -ERR the queue was deleted",
    "COPY q r; RENAME r q,         -ERR the queue was deleted",
    "Q.ALTER q ORDER LIFO,         -ERR the queue was deleted",
    "Q.SHUTDOWN q IMMEDIATE,       -QUEUESHUTDOWN",
    "ACL SETUSER default -q.retry, -NOPERM",
    "Q.PURGE q,                    :8"
  })
  void itEndsEarlyAfter(String commands, String reply) {
    kill("");
    assertThat(caller.send("Q.RETRY q ALL")).isEqualTo(HELD);
    List.of(commands.split("; ")).forEach(this::send);

    assertThat(finish("Q.RETRY q ALL", () -> {})).startsWith(reply);

    assertThat(caller.send("PING")).isEqualTo("+PONG");
  }

  @Test
  void theRightsForAllOriginsAreCheckedBeforeAnyChange() {
    send("Q.CREATE q DEADLETTER d");
    send("Q.CREATE secret DEADLETTER d");
    kill("");
    List.of("Q.PUT secret x", "Q.GET secret", "Q.FAIL secret 1 DEAD").forEach(this::send);
    send("ACL SETUSER default resetkeys ~q ~d");

    assertThat(caller.send("Q.RETRY d ALL")).startsWith("-NOPERM");

    assertThat(inSteps("Q.RETRY d ALL ORIGIN q", () -> {})).isEqualTo(":" + JOBS);
  }

  @Test
  void anotherClientCanRetryWhatAKilledOneHasLeft() {
    kill("");
    assertThat(caller.send("Q.RETRY q ALL")).isEqualTo(HELD);
    caller.goes();

    assertThat(other.sendAndResume("Q.RETRY q ALL")).isEqualTo(":" + (JOBS - 8));
  }

  @Test
  void fromTakesOnlyTheJobsThatHaveDiedInItsStep() {
    fail(_ -> "", " DEAD STEP card");

    assertThat(caller.sendAndResume("Q.RETRY q ALL FROM mail")).isEqualTo(":0");
    assertThat(inSteps("Q.RETRY q ALL FROM card", () -> {})).isEqualTo(":" + JOBS);
  }
}

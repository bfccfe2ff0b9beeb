package io.miniredis.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.testkit.TestClient;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A test reaches each deadline of a queue exactly, and waits until the queue is idle. */
@Timeout(60)
class QueueTestClockTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private Deployment server = MiniRedis.builder().config("enable-test-commands", "yes").start();

  @AfterEach
  void stop() {
    server.close();
  }

  private Reply run(String line) {
    return server.execute(line.split(" "));
  }

  private boolean delivers() {
    return !run("Q.GET q NOWAIT").isNil();
  }

  /** Runs the commands on an empty queue, whose next job is then due in a minute. */
  private void assertDueInAMinute(String... lines) {
    run("DEL q");
    for (String line : lines) {
      run(line);
    }
    if (server.clock().isFrozen()) {
      server.clock().advance(MINUTE.minusMillis(1));
      assertThat(delivers()).as("early: %s", String.join(", ", lines)).isFalse();
      server.clock().advance(Duration.ofMillis(1));
    } else {
      server.clock().advance(MINUTE);
    }
    assertThat(delivers()).as(String.join(", ", lines)).isTrue();
  }

  private void assertExactDeadlines() {
    assertDueInAMinute("Q.PUT q a DELAY 60000");
    assertDueInAMinute("Q.PUT q a AT " + (server.clock().millis() + 60_000));
    assertDueInAMinute("Q.CREATE q LEASE 60000 BACKOFF 0", "Q.PUT q a", "Q.GET q");
    assertDueInAMinute(
        "Q.CREATE q BACKOFF 60000 JITTER 0", "Q.PUT q a ID a", "Q.GET q", "Q.FAIL q a");
    assertDueInAMinute("Q.PUT q a", "Q.PAUSE q FOR 60000");
    assertDueInAMinute("Q.REPEAT q r EVERY 60000 a");
    assertDueInAMinute(
        "Q.CREATE q RATE 1 RATEWINDOW 60000 LEASE 0", "Q.MPUT q VALUES 2 a b", "Q.GET q");

    run("DEL q");
    run("Q.PUT q a TTL 60000");
    server.clock().advance(MINUTE);
    assertThat(run("Q.LEN q").number()).isZero();

    Instant at = server.clock().instant().plus(MINUTE).truncatedTo(ChronoUnit.MILLIS);
    run("Q.PUT q a AT " + at.toEpochMilli());
    server.clock().advanceTo(at);
    assertThat(delivers()).as("AT").isTrue();

    run("DEL q");
    server.execute("Q.REPEAT", "q", "r", "CRON", "0 * * * *", "a");
    server
        .clock()
        .advanceTo(server.clock().instant().truncatedTo(ChronoUnit.HOURS).plusSeconds(3600));
    assertThat(delivers()).as("CRON").isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void advancingByExactlyTheTimeIsEnough(boolean frozen) {
    for (int round = 0; round < 10; round++) {
      server.reset();
      if (frozen) {
        server.clock().freeze();
        server.clock().advance(Duration.ofNanos(round * 123_000L));
      }
      assertExactDeadlines();
    }
  }

  @Test
  void alsoWithTheClockOfAnApplication() {
    server.close();
    Instant between = Instant.parse("2030-01-01T00:00:00.000400Z");
    server = MiniRedis.builder().clock(InstantSource.fixed(between)).start();
    server.clock().advance(Duration.ZERO);
    assertThat(server.clock().instant()).isEqualTo(between);
    assertExactDeadlines();
  }

  @Test
  @Tag("slow")
  void alsoInAReplicationGroup() {
    server.close();
    server = MiniRedis.replicationGroup(3).start();
    assertExactDeadlines();
    server.clock().freeze();
    assertExactDeadlines();
    assertThatThrownBy(() -> server.awaitIdle(Duration.ZERO)).hasMessageContaining("1 running");
    run("Q.PURGE q STATE LEASED");
    server.awaitIdle();
  }

  @Test
  void smallStepsAddUpToNoMoreThanTheirSum() {
    server.clock().freeze();
    run("Q.PUT q a DELAY 10");
    for (int i = 0; i < 80; i++) {
      server.clock().advance(Duration.ofNanos(100_000));
    }
    assertThat(delivers()).isFalse();
  }

  @Test
  void aQueueIsBusyWhileAJobRunsOrCouldRun() {
    server.awaitIdle(Duration.ZERO, "q");
    run("Q.PUT q later DELAY 60000");
    run("Q.PUT q a ID mail");
    assertThatThrownBy(() -> server.awaitIdle(Duration.ZERO))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("queue q has 1 ready, which no worker has taken");
    server.awaitIdle(Duration.ZERO, "other");
    run("Q.PAUSE q");
    server.awaitIdle(Duration.ZERO, "q");
    run("Q.RESUME q");
    run("Q.GET q");
    assertThatThrownBy(() -> server.awaitIdle(Duration.ofMillis(5), "q"))
        .hasMessage("not idle after 5 ms:\nqueue q has 1 running: job mail");
    CompletableFuture<Void> idle = CompletableFuture.runAsync(() -> server.awaitIdle("q"));
    run("Q.DONE q mail");
    idle.join();
  }

  @Test
  void anyClientCanAdvanceAndWait() {
    try (TestClient client = new TestClient("127.0.0.1", server.port())) {
      client.pipeline("SELECT 2", "TEST.CLOCK FREEZE", "Q.PUT q a DELAY 1000");
      assertThat(client.send("TEST.AWAITIDLE", "0", "q")).isEqualTo("+OK");
      client.pipeline("TEST.CLOCK ADVANCE 1000");
      assertThat(client.send("TEST.AWAITIDLE", "0"))
          .startsWith("-ASSERTION")
          .contains("queue q in db 2 has 1 ready");
      assertThat(client.send("TEST.AWAITIDLE", "-1")).startsWith("-ERR");
    }
  }
}

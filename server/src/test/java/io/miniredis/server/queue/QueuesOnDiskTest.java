package io.miniredis.server.queue;

import static io.miniredis.testkit.ReplyText.delivery;
import static io.miniredis.testkit.ReplyText.jobs;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.EngineAccess;
import io.miniredis.server.MiniRedis;
import io.miniredis.server.engine.clock.ManualClock;
import io.miniredis.server.testing.TestServer;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.TestClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Queues are unchanged after a restart; jobs that fell due meanwhile are due then. */
class QueuesOnDiskTest {
  private static final int STEPS = 600;

  @TempDir Path directory;
  private ManualClock clock = new ManualClock(TestServer.START);
  private final List<AutoCloseable> open = new ArrayList<>();

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable each : open) {
      each.close();
    }
  }

  private MiniRedis start(boolean appendOnly) {
    MiniRedis server =
        MiniRedis.builder()
            .port(0)
            .clock(clock)
            .config("dir", directory.toString())
            .config("appendonly", appendOnly ? "yes" : "no")
            .config("enable-debug-command", "yes")
            .config("save", "")
            .start();
    open.add(server);
    return server;
  }

  private TestClient client(MiniRedis server) {
    TestClient client = new TestClient("127.0.0.1", server.port());
    open.add(client);
    return client;
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void leasesAndDelaysEndThoughTheWallClockWasSetBack(boolean appendOnly) {
    MiniRedis server = start(appendOnly);
    TestClient client = client(server);
    send(client, "Q.PUT p b DELAY 10000");
    send(client, "Q.PUT q a");
    send(client, "Q.GET q");
    assertThat(appendOnly ? "+OK" : send(client, "SAVE")).isEqualTo("+OK");
    server.close();
    clock = new ManualClock(TestServer.START - Duration.ofHours(5).toMillis());
    TestClient again = client(start(appendOnly));
    clock.advance(Duration.ofSeconds(30));
    assertThat(send(again, "Q.GET q TIMEOUT 20000")).contains("q 1 a :2");
    clock.advance(Duration.ofSeconds(30));
    assertThat(send(again, "Q.GET p TIMEOUT 20000")).contains("p 1 b :1");
  }

  @Test
  void aDelayEndsThoughTheWallClockWasSetBackBeforeAnyDelivery() {
    MiniRedis server = start(true);
    send(client(server), "Q.PUT q a DELAY 1000");
    server.close();
    clock = new ManualClock(TestServer.START - Duration.ofHours(5).toMillis());
    TestClient again = client(start(true));
    clock.advance(Duration.ofSeconds(1));
    assertThat(send(again, "Q.GET q TIMEOUT 20000")).contains("q 1 a :1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"PING", "BGREWRITEAOF"})
  void tokensIsolationAndRemovedSchedulesSurviveARestart(String beforeTheEnd) {
    MiniRedis server = start(true);
    TestClient client = client(server);
    send(client, "Q.CREATE q MAXDELIVERIES 2");
    send(client, "Q.REPEAT q old EVERY 99999 p");
    send(client, "Q.UNREPEAT q old");
    send(client, "Q.MPUT q TOKEN t VALUES 2 a b");
    send(client, "Q.GET q COUNT 2");
    server.clock().advance(Duration.ofSeconds(30));
    assertThat(jobs(send(client, "Q.GET q COUNT 2"))).isEqualTo("[[q 1 a :2]]");
    assertThat(send(client, beforeTheEnd)).startsWith("+");
    Await.until(
        "the file is rewritten",
        () -> send(client, "INFO persistence").contains("aof_rewrite_in_progress:0"));
    server.close();
    clock.advance(Duration.ofSeconds(30));

    TestClient again = client(start(true));
    assertThat(send(again, "Q.MPUT q TOKEN t VALUES 2 a b")).isEqualTo("[1 2]");
    assertThat(send(again, "Q.REPEAT q old EVERY 99999 NX p")).isEqualTo("nil");
    assertThat(send(again, "Q.GET q NOWAIT")).isEqualTo("nil");
    send(again, "Q.DONE q 1");
    assertThat(jobs(send(again, "Q.GET q NOWAIT"))).isEqualTo("[[q 2 b :2]]");
  }

  private static String send(TestClient client, String line) {
    return client.send(line.split(" "));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void queuesSurviveARestart(boolean appendOnly) {
    long seed = Long.getLong("seed", 1);
    Random random = new Random(seed);
    MiniRedis server = start(appendOnly);
    TestClient client = client(server);
    send(client, "Q.CREATE q MAXDELIVERIES 3 DEADLETTER d LEASE 60 BACKOFF 7");
    send(client, "Q.CREATE p ORDER PRIORITY MAXDELIVERIES 2 DEDUP 500 MAXDEAD 3 DEADAGE 200");
    send(client, "Q.REPEAT q r EVERY 100 again");
    for (int i = 0; i < STEPS; i++) {
      step(server, client, random);
      if (i % 70 == 0) {
        clock.adjust(Duration.ofHours(i % 140 == 0 ? 3 : -2));
        EngineAccess.of(server).serverCron().tick();
      }
    }
    String digest = send(client, "DEBUG DIGEST");
    String info = send(client, "Q.INFO q") + send(client, "Q.REPEATS q") + send(client, "Q.INFO p");
    if (!appendOnly) {
      assertThat(send(client, "SAVE")).isEqualTo("+OK");
    }
    server.close();
    MiniRedis second = start(appendOnly);
    TestClient again = client(second);
    assertThat(send(again, "DEBUG DIGEST")).as("seed %s", seed).isEqualTo(digest);
    assertThat(send(again, "Q.INFO q") + send(again, "Q.REPEATS q") + send(again, "Q.INFO p"))
        .as("seed %s", seed)
        .isEqualTo(info);
    second.close();
    clock.advance(Duration.ofDays(1));
    MiniRedis third = start(appendOnly);
    EngineAccess.of(third).serverCron().tick();
    TestClient late = client(third);
    Await.until(
        "all leases and delays are over",
        () -> {
          clock.advance(Duration.ofMillis(100));
          EngineAccess.of(third).serverCron().tick();
          String now = send(late, "Q.INFO q") + send(late, "Q.INFO p");
          return now.split(" leased :0", -1).length == 3
              && now.split(" delayed :0", -1).length == 3;
        });
  }

  @Test
  void aWorkerFinishesItsJobAfterARestartThatTookLongerThanTheLease() {
    MiniRedis server = start(true);
    TestClient client = client(server);
    send(client, "Q.CREATE q LEASE 1000");
    send(client, "Q.MPUT q VALUES 2 a b");
    String first = delivery(send(client, "Q.GET q"));
    send(client, "Q.GET q");
    server.close();
    clock.advance(Duration.ofMinutes(1));
    MiniRedis again = start(true);
    EngineAccess.of(again).serverCron().tick();
    TestClient worker = client(again);
    assertThat(send(worker, "Q.GET q NOWAIT")).as("too early").isEqualTo("nil");
    assertThat(send(worker, "Q.DONE q 1 DELIVERY " + first)).isEqualTo(":1");
    clock.advance(Duration.ofMillis(1000));
    EngineAccess.of(again).serverCron().tick();
    assertThat(jobs(send(worker, "Q.GET q COUNT 2 NOWAIT"))).isEqualTo("[[q 2 b :2]]");
  }

  private void step(MiniRedis server, TestClient client, Random random) {
    String queue = random.nextBoolean() ? "q" : "p";
    int id = 1 + random.nextInt(60);
    String command =
        switch (random.nextInt(16)) {
          case 0 -> "Q.PUT " + queue + " x" + random.nextInt(999);
          case 1 -> "Q.PUT " + queue + " y ID name" + id + " DELAY " + random.nextInt(50);
          case 2 -> "Q.MPUT p PRIORITY " + random.nextInt(3) + " VALUES 2 a b";
          case 3, 4 -> "Q.GET q p COUNT 2 NOWAIT";
          case 5 -> "Q.GET p LEASE " + random.nextInt(2) * 40 + " NOWAIT";
          case 6 -> "Q.DONE " + queue + " " + id + " RESULT r";
          case 7 -> "Q.FAIL " + queue + " " + id + " ERROR e" + (id % 2 == 0 ? " DELAY 9" : "");
          case 8 -> "Q.FAIL " + queue + " name" + id + " RELEASE";
          case 9 -> "Q.EXTEND " + queue + " " + id + " 100";
          case 10 -> "Q.PUT " + queue + " z ID name" + id + " REPLACE" + later(random);
          case 11 -> "Q.PUT " + queue + " z ID name" + id + " TTL " + (40 + id) + later(random);
          case 12 -> "Q.CANCEL " + queue + " name" + id + " " + id;
          case 13 -> "Q.UPDATE " + queue + " name" + id + " PAYLOAD u" + later(random);
          case 14 -> random.nextInt(9) == 0 ? "Q.PURGE p" : "Q.RETRY p ALL";
          default -> {
            clock.advance(Duration.ofMillis(random.nextInt(20)));
            EngineAccess.of(server).serverCron().tick();
            yield "PING";
          }
        };
    send(client, command);
  }

  private static String later(Random random) {
    return random.nextBoolean() ? "" : " DELAY " + random.nextInt(40);
  }
}

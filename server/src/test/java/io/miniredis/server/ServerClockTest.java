package io.miniredis.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.server.engine.EngineInvariants;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.ReplyText;
import io.miniredis.testkit.TestClient;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Advancing the clock runs everything that falls due, in order and each at its own time, with any
 * number of event loops.
 */
class ServerClockTest {
  private static final Duration SECOND = Duration.ofSeconds(1);

  private final List<TestClient> clients = new ArrayList<>();
  private MiniRedis server = MiniRedis.builder().config("io-threads", "1").start();

  /** Replaces the server by one whose time passes only when the test says so. */
  private void start(int loops, String... setting) {
    server.close();
    MiniRedis.Builder builder = MiniRedis.builder().config("io-threads", Integer.toString(loops));
    if (setting.length > 0) {
      builder.config(setting[0], setting[1]);
    }
    server = builder.start();
    server.clock().freeze();
  }

  private TestClient client() {
    TestClient client = new TestClient("127.0.0.1", server.port());
    clients.add(client);
    return client;
  }

  private void awaitBlocked(int count) {
    Await.until(count + " clients wait", () -> server.blockedClients() == count);
  }

  @AfterEach
  void end() {
    clients.forEach(TestClient::close);
    server.close();
    EngineInvariants.check(EngineAccess.of(server));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 4})
  void keysAndFieldsExpireInTheOrderOfTheirTimes(int loops) {
    start(loops, "notify-keyspace-events", "Exh");
    TestClient listener = client();
    listener.send("SUBSCRIBE", "__keyevent@0__:expired", "__keyevent@0__:hexpired");
    listener.read();
    TestClient client = client();
    for (int i = 50; i > 0; i--) {
      client.send("SET", "k" + i, "v", "PX", Integer.toString(10 * i));
    }
    client.send("HSET", "h", "f", "v", "g", "v");
    client.send("HPEXPIRE", "h", "255", "FIELDS", "1", "f");
    server.clock().advance(Duration.ofMillis(500));
    for (int i = 1; i <= 50; i++) {
      assertThat(listener.read()).contains("__keyevent@0__:expired", "k" + i);
      if (i == 25) {
        assertThat(listener.read()).contains("__keyevent@0__:hexpired", "h");
      }
    }
    assertThat(client.send("DBSIZE")).isEqualTo(":1");
    assertThat(client.send("INFO", "stats")).contains("expired_keys:50\r", "expired_subkeys:1\r");
  }

  @Test
  @Tag("slow")
  void largeNumbersOfKeysExpire() {
    start(2);
    TestClient client = client();
    for (int i = 0; i < 100; i++) {
      StringBuilder some = new StringBuilder();
      for (int k = 0; k < 1000; k++) {
        some.append(TestClient.encode("SET", i + ":" + k, "v", "PX", "" + (1000 + i * 10 + k)));
      }
      client.writeRaw(some.toString());
      client.readMany(1000);
    }
    server.clock().advance(Duration.ofSeconds(60));
    assertThat(client.send("DBSIZE")).isEqualTo(":0");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 4})
  void timeoutsEndInOrderAndLaterCommandsRunAtTheirTime(int loops) {
    start(loops);
    List<TestClient> waiting = List.of(client(), client(), client());
    int[] seconds = {3, 1, 2};
    for (int i = 0; i < seconds.length; i++) {
      waiting
          .get(i)
          .writeRaw(
              TestClient.encode("BLPOP", "nothing", "" + seconds[i])
                  + TestClient.encode("RPUSH", "order", "after " + seconds[i])
                  + TestClient.encode("SET", "k" + seconds[i], "v", "EX", "10"));
      awaitBlocked(i + 1);
    }
    server.clock().advance(Duration.ofSeconds(4));
    assertThat(server.blockedClients()).isZero();
    TestClient client = client();
    assertThat(client.send("LRANGE", "order", "0", "-1"))
        .isEqualTo("['after 1' 'after 2' 'after 3']");
    for (int i = 1; i <= 3; i++) {
      assertThat(client.send("TTL", "k" + i)).isEqualTo(":" + (6 + i));
    }
    waiting.forEach(one -> assertThat(one.read()).isEqualTo("nil"));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 4})
  void blockedClientsAreServedTransitively(int loops) {
    start(loops);
    List<TestClient> chain = new ArrayList<>();
    for (int i = 0; i < 12; i++) {
      TestClient client = client();
      client.writeRaw(
          TestClient.encode("BLPOP", "link" + i, i == 0 ? "1" : "0")
              + TestClient.encode("RPUSH", "link" + (i + 1), "x"));
      awaitBlocked(i + 1);
      chain.add(client);
    }
    server.clock().advance(SECOND);
    assertThat(server.blockedClients()).isZero();
    assertThat(client().send("LLEN", "link12")).isEqualTo(":1");
    assertThat(chain.getLast().readMany(2)).containsExactly("[link11 x]", ":1");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 4})
  void delayedJobsAndLeasesAreDueInOrder(int loops) {
    start(loops);
    TestClient client = client();
    client.send("Q.PUT", "q", "late", "DELAY", "5000", "ID", "a");
    TestClient first = client();
    first.write("Q.GET", "q", "LEASE", "2000");
    awaitBlocked(1);
    TestClient second = client();
    second.write("Q.GET", "q", "LEASE", "60000");
    awaitBlocked(2);
    server.clock().advance(Duration.ofSeconds(6));
    assertThat(first.read()).contains("late");
    assertThat(server.blockedClients()).isOne();
    server.clock().advance(Duration.ofMillis(2001)); // from the end of the first advance
    assertThat(server.blockedClients()).isZero();
    assertThat(second.read()).contains("late");
    assertThat(client.send("Q.EXTEND", "q", "a", "1")).isEqualTo(":1");
  }

  @Test
  void repeatingJobsRunAtEachScheduledTime() {
    start(1);
    TestClient client = client();
    client.send("Q.CREATE", "q", "LEASE", "0");
    client.send("Q.REPEAT", "q", "tick", "EVERY", "1000", "payload");
    for (int i = 0; i < 5; i++) {
      TestClient worker = client();
      worker.write("Q.GET", "q");
      awaitBlocked(i + 1);
    }
    server.clock().advance(Duration.ofSeconds(10));
    assertThat(server.blockedClients()).isZero();
    assertThat(client.send("Q.INFO", "q")).contains("total-done :5 ");
  }

  @Test
  void aJobRunsOnceHoweverFarTheClockAdvances() {
    TestClient client = client();
    client.send("Q.PUT", "q", "late", "DELAY", "3600000");
    TestClient worker = client();
    worker.write("Q.GET", "q");
    awaitBlocked(1);
    client().write("Q.GET", "q");
    awaitBlocked(2);

    server.clock().advance(Duration.ofDays(2));
    server.clock().advance(SECOND);

    assertThat(server.blockedClients()).isOne();
    String delivery = ReplyText.delivery(worker.read());
    assertThat(client.send("Q.CHECK", "q", "1", delivery)).as("TIMELIMIT").isEqualTo("[+held]");
    assertThat(client.send("Q.EXTEND", "q", "1", "5000")).isEqualTo(":5000");
  }

  @Test
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void anAdvanceDoesNotStopAtEachOfItsMinutes() {
    TestClient client = client();
    Duration far = Duration.ofDays(50 * 365);
    client.send("Q.PUT", "q", "late", "DELAY", Long.toString(far.toMillis()));
    client.send("Q.REPEAT", "q", "new-year", "CRON", "@yearly", "payload");

    server.clock().advance(far.minusMinutes(1));
    assertThat(client.send("Q.INFO", "q")).contains("ready :1 ");
    server.clock().advance(Duration.ofMinutes(2));
    assertThat(client.send("Q.INFO", "q")).contains("ready :2 ");
  }

  @Test
  @Tag("slow")
  void aWorkerGetsAMomentToAcknowledgeItsJobBeforeTheClockAdvances() throws Exception {
    TestClient worker = client();
    worker.send("Q.PUT", "q", "job");
    worker.send("Q.GET", "q", "FULL", "CONSUMER", "worker");
    Thread test = new Thread(() -> server.clock().advance(Duration.ofHours(1)));

    test.start();
    Await.until("it waits for the worker", () -> waitsForWorkers(test));

    assertThat(worker.send("Q.DONE", "q", "1")).isEqualTo(":1");
    test.join();
  }

  private static boolean waitsForWorkers(Thread thread) {
    return Arrays.stream(thread.getStackTrace())
        .anyMatch(frame -> frame.getMethodName().equals("awaitWorkers"));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 4})
  void pausedCommandsRunWhenThePauseEnds(int loops) {
    start(loops);
    TestClient client = client();
    TestClient held = client();
    held.send("PING");
    client.send("CLIENT", "PAUSE", "1000");
    held.write("SET", "k", "v", "PX", "500");
    Await.until("a command is held", () -> EngineAccess.of(server).pausedCommands().held() == 1);
    server.clock().advance(Duration.ofMillis(1400));
    assertThat(held.read()).isEqualTo("+OK");
    assertThat(client.send("EXISTS", "k")).isEqualTo(":1");
    server.clock().advance(Duration.ofMillis(200));
    assertThat(client.send("DBSIZE")).isEqualTo(":0");
  }

  @Test
  void idleClientsAreDisconnected() {
    start(2, "timeout", "10");
    TestClient idle = client();
    idle.send("PING");
    TestClient subscriber = client();
    subscriber.send("SUBSCRIBE", "c");
    server.clock().advance(Duration.ofSeconds(9));
    assertThat(idle.send("PING")).isEqualTo("+PONG");
    server.clock().advance(Duration.ofSeconds(11));
    assertThat(idle.read()).isEqualTo("closed");
    assertThat(client().send("PUBLISH", "c", "m")).isEqualTo(":1");
  }

  @Test
  void aFrozenClockCanBeAdvanced() {
    ServerClock clock = server.clock();
    clock.freeze();
    Instant before = clock.instant();
    TestClient client = client();
    String time = client.send("TIME");
    client.send("SET", "k", "v", "PX", "1");
    assertThat(client.send("TIME")).isEqualTo(time);
    assertThat(client.send("EXISTS", "k")).isEqualTo(":1");
    clock.advance(Duration.ofNanos(1_500));
    clock.advance(Duration.ofNanos(1_500));
    assertThat(clock.instant()).isEqualTo(before.plusNanos(3_000));
    clock.advanceTo(before.plusSeconds(5));
    assertThat(clock.instant()).isEqualTo(before.plusSeconds(5));
    assertThat(client.send("DBSIZE")).isEqualTo(":0");
    assertThat(clock.isFrozen()).isTrue();
    clock.unfreeze();
    assertThat(clock.isFrozen()).isFalse();
    Await.until("time runs", () -> clock.instant().isAfter(before.plusSeconds(5)));
  }

  @Test
  void aRunningClockKeepsItsAdvance() {
    server.clock().advance(Duration.ofDays(400));
    Duration ahead = Duration.between(Instant.now(), server.clock().instant());
    assertThat(ahead).isBetween(Duration.ofDays(400).minusSeconds(5), Duration.ofDays(401));
    TestClient client = client(); // clients that block from now on wait in real time
    client.write("BLPOP", "nothing", "0.05");
    assertThat(client.read()).isEqualTo("nil");
  }

  @Test
  void timeDoesNotGoBack() {
    ServerClock clock = server.clock();
    assertThatThrownBy(() -> clock.advance(Duration.ofSeconds(-1)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("time cannot go back, was PT-1S");
    assertThatThrownBy(() -> clock.advanceTo(clock.instant().minusSeconds(1)))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> clock.advance(Duration.ofDays(40_000)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith("time can be advanced by 100 years at a time");
  }

  @Test
  void aProgramsOwnClockCanBeTheSource() {
    AtomicReference<Instant> now = new AtomicReference<>(Instant.parse("2030-01-01T00:00:00Z"));
    InstantSource own = now::get;
    try (MiniRedis redis = MiniRedis.builder().clock(own).start();
        TestClient client = new TestClient("127.0.0.1", redis.port())) {
      assertThat(client.send("TIME")).startsWith("[1893456000 ");
      client.send("SET", "k", "v", "EX", "10");
      now.set(now.get().plusSeconds(11));
      redis.clock().advance(Duration.ZERO);
      assertThat(client.send("DBSIZE")).isEqualTo(":0");
    }
  }

  @Test
  void theProgramCanShareTheServersTime() {
    Clock shared = server.clock().withZone(ZoneOffset.UTC);
    server.clock().freeze();
    Instant before = shared.instant();
    server.clock().advance(Duration.ofHours(1));
    assertThat(shared.instant()).isEqualTo(before.plusSeconds(3600));
  }
}

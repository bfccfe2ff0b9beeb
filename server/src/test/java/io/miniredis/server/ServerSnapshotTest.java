package io.miniredis.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.server.engine.EngineInvariants;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.TestClient;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A restored server is as it was, and the clients of the application continue working. */
class ServerSnapshotTest {
  private static final String RETURN_1 = "e0e1f9fabfc9d4800c877a703b823ac0578ff8db";
  private static final String LIBRARY =
      "#!lua name=l\nredis.register_function('f', function() return 7 end)";

  private final List<TestClient> clients = new ArrayList<>();
  private final AtomicReference<Instant> now =
      new AtomicReference<>(Instant.parse("2030-01-01T00:00:00Z"));
  private MiniRedis server = builder().start();

  private MiniRedis.Builder builder() {
    return MiniRedis.builder().config("io-threads", "2").clock(now::get);
  }

  private TestClient client() {
    TestClient client = new TestClient("127.0.0.1", server.port());
    clients.add(client);
    return client;
  }

  private void restart(MiniRedis.Builder builder) {
    server.close();
    server = builder.start();
  }

  @AfterEach
  void end() {
    clients.forEach(TestClient::close);
    server.close();
    EngineInvariants.check(EngineAccess.of(server));
  }

  private void run(String commands) {
    assertThat(client().pipeline(commands.split("; "))).noneMatch(reply -> reply.startsWith("-"));
  }

  private String send(String command) {
    return client().pipeline(command).get(0);
  }

  private void pass(Duration duration) {
    now.updateAndGet(before -> before.plus(duration));
    server.clock().advance(Duration.ZERO);
  }

  private TestClient blocked(String command) {
    int before = server.blockedClients();
    TestClient client = client();
    client.write(command.split(" "));
    Await.until("the client is blocked", () -> server.blockedClients() == before + 1);
    return client;
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          SET k v PX 5000                                        | PTTL k
          RPUSH k a b; PEXPIRE k 5000                            | PTTL k
          ZADD k 1 a 2 b                                         | ZRANGE k 0 -1 WITHSCORES
          SADD k 1 2                                             | SMEMBERS k
          ARSET k 1000 a                                         | ARGET k 1000
          SET k v; BLESS SET k NO-EVICT                          | BLESS GET k
          SET k v; MOVE k 7                                      | INFO keyspace
          HSET k a 1 b 2 c 3; HPEXPIRE k 900 FIELDS 1 c; HPEXPIRE k 5000 FIELDS 1 a | HPTTL k FIELDS 3 a b c
          CONFIG SET hash-max-listpack-entries 1; HSET k a 1 b 2; HPEXPIRE k 900 FIELDS 1 b | HPTTL k FIELDS 2 a b
          XGROUP CREATE k g 0 MKSTREAM                           | XINFO GROUPS k
          XADD k 1 f v; XGROUP CREATE k g 0; XREADGROUP GROUP g c STREAMS k > | XPENDING k g - + 9
          XADD k 1 f v; XGROUP CREATE k g 0; XREADGROUP GROUP g c STREAMS k > | XINFO CONSUMERS k g
          XADD k IDMP p m * f v                                  | XADD k IDMP p m * f v
          Q.CREATE k MAXDELIVERIES 2 DEADLETTER d                | Q.INFO k
          Q.PUT k a; Q.PUT k b DELAY 5000; Q.PUT k c; Q.GET k    | Q.INFO k
          Q.PUT k a TTL 5000                                     | Q.INFO k
          Q.CREATE k DEADAGE 5000; Q.PUT k a; Q.GET k; Q.FAIL k 1 DEAD | Q.INFO k
          Q.CREATE k RESULTS 5000; Q.PUT k a; Q.GET k; Q.DONE k 1 RESULT r | Q.RESULT k 1
          Q.CREATE k DEDUP 5000; Q.PUT k a ID x; Q.GET k LEASE 0 | Q.PUT k a ID x
          Q.PUT k a ID x GROUP g; Q.GET k; Q.PUT k b ID x REPLACE | Q.INFO k
          CONFIG SET notify-keyspace-events Egx                  | CONFIG GET notify-keyspace-events
          ACL SETUSER app on >secret ~app:* +get                 | ACL LIST
          """)
  void aReplyIsTheSameAnHourLater(String setUp, String query) {
    ServerSnapshot empty = server.snapshot();
    run(setUp);
    pass(Duration.ofMillis(100));
    ServerSnapshot snapshot = server.snapshot();
    String before = send(query);
    for (int i = 0; i < 2; i++) {
      server.restore(empty);
      assertThat(send(query)).isNotEqualTo(before);
      pass(Duration.ofHours(1));
      server.restore(snapshot);
      server.clock().advance(Duration.ZERO);
      assertThat(send(query)).isEqualTo(before);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Q.PUT k a DELAY 5000",
        "Q.PUT k a; Q.GET k LEASE 5000",
        "Q.REPEAT k r EVERY 5000 a",
      })
  @Tag("slow")
  void aJobFallsDueAfterItsRemainingTime(String setUp) {
    run("Q.CREATE k BACKOFF 0; " + setUp);
    server.clock().advance(Duration.ofSeconds(2));
    ServerSnapshot snapshot = server.snapshot();
    for (int i = 0; i < 2; i++) {
      server.restore(snapshot);
      server.clock().advance(Duration.ofMillis(2999));
      assertThat(send("Q.GET k NOWAIT")).isEqualTo("nil");
      server.clock().advance(Duration.ofMillis(1));
      assertThat(send("Q.GET k NOWAIT")).startsWith("[[k 1 a ");
      server.clock().advance(Duration.ofHours(1));
    }
  }

  @Test
  @Tag("slow")
  void schedulesShowTheirNextTimeOnTheCalendar() {
    run("Q.REPEAT hourly r CRON @hourly a; Q.REPEAT every r EVERY 5000 a");
    ServerSnapshot snapshot = server.snapshot();
    server.clock().advance(Duration.ofDays(1));
    run("Q.GET every");
    pass(Duration.ofMinutes(65));
    server.restore(snapshot);
    server.clock().advance(Duration.ZERO);
    assertThat(send("Q.REPEATS hourly"))
        .contains(" next :" + Instant.parse("2030-01-01T02:00:00Z").toEpochMilli(), "pending nil");
    assertThat(send("Q.REPEATS every")).contains(" next :" + (server.clock().millis() + 5000));
  }

  @ParameterizedTest
  @CsvSource({"0, true", "0, false", "60, true", "60, false"})
  void aJobOfTheTestBeforeCannotAcknowledgeOneOfTheNext(int seconds, boolean hasBaseline) {
    if (hasBaseline) {
      server.setBaseline(server.snapshot());
    }
    List<String> earlier = new ArrayList<>();
    for (int test = 0; test < 3; test++) {
      server.clock().advance(Duration.ofSeconds(seconds));
      run("Q.PUT k a");
      long delivery = server.execute("Q.GET", "k").list().get(0).list().get(4).number();
      assertThat(earlier).allMatch(done -> send(done).startsWith("-NOTLEASED"));
      earlier.add("Q.DONE k 1 DELIVERY " + delivery);
      run("DEL k");
      server.reset();
    }
  }

  @Test
  void theConsumerOfAJobInTheSnapshotCannotAcknowledgeItsCopy() {
    run("Q.PUT k a");
    long delivery = server.execute("Q.GET", "k").list().get(0).list().get(4).number();
    server.clock().advance(Duration.ofMillis(1));
    server.restore(server.snapshot());
    assertThat(send("Q.DONE k 1 DELIVERY " + delivery)).startsWith("-NOTLEASED");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          PING                         | BLPOP k 0                               | RPUSH k job
          XGROUP CREATE k g $ MKSTREAM | XREADGROUP GROUP g c BLOCK 0 STREAMS k > | XADD k * f job
          Q.CREATE k                   | Q.GET k                                 | Q.PUT k job
          PING                         | Q.GET k                                 | Q.PUT k job
          """)
  void aListenerWithoutATimeoutStaysBlocked(String setUp, String listen, String produce) {
    run(setUp);
    TestClient listener = blocked(listen);
    ServerSnapshot snapshot = server.snapshot();
    TestClient leftOver = blocked("BLPOP other 0");
    TestClient withTimeout = blocked("BLPOP k2 1000");
    server.restore(snapshot);
    server.restore(snapshot);
    assertThat(List.of(leftOver.read(), withTimeout.read())).containsOnly("nil");
    run(produce);
    assertThat(listener.read()).contains("job");
  }

  @Test
  void aListenerIsServedByRestoredData() {
    run("Q.PUT k job DELAY 5000");
    TestClient listener = blocked("Q.GET k");
    ServerSnapshot snapshot = server.snapshot();
    server.restore(snapshot);
    server.clock().advance(Duration.ofSeconds(5));
    assertThat(listener.read()).contains("job");
  }

  @Test
  void clientsNeverSeeHalfOfARestore() throws Exception {
    run("XGROUP CREATE k g $ MKSTREAM");
    ServerSnapshot snapshot = server.snapshot();
    TestClient reader = client();
    Future<?> restores =
        CompletableFuture.runAsync(
            () -> IntStream.range(0, 50).forEach(i -> server.restore(snapshot)));
    while (!restores.isDone()) {
      assertThat(reader.pipeline("XREADGROUP GROUP g c STREAMS k >")).containsExactly("nil");
    }
    restores.get();
  }

  @Test
  void theConnectionsOfTheApplicationGoOn() {
    run("ACL SETUSER app on >secret ~* &* +@all; SET cached 1");
    server.execute("FUNCTION", "LOAD", LIBRARY);
    TestClient app = client().resp3();
    app.pipeline("AUTH app secret", "CLIENT TRACKING ON", "SUBSCRIBE news");
    app.send("SCRIPT", "LOAD", "return 1");
    server.setBaseline(server.snapshot());
    run("SCRIPT FLUSH; FUNCTION FLUSH; SET cached 2; ACL SETUSER app -fcall");
    String lazy = app.send("SCRIPT", "LOAD", "return 2");
    assertThat(app.send("GET", "cached")).isEqualTo("2");

    server.reset();

    assertThat(app.read()).isEqualTo(">[invalidate nil]");
    assertThat(
            app.pipeline(
                "ACL WHOAMI",
                "GET cached",
                "FCALL f 0",
                "EVALSHA " + RETURN_1 + " 0",
                "EVALSHA " + lazy + " 0"))
        .containsExactly("app", "1", ":7", ":1", ":2");
    run("PUBLISH news m; SET cached 3");
    assertThat(app.readMany(2))
        .containsExactlyInAnyOrder(">[message news m]", ">[invalidate [cached]]");
  }

  @Test
  void theAppendOnlyFileFollows(@TempDir Path directory) {
    MiniRedis.Builder builder =
        builder().config("dir", directory.toString()).config("appendonly", "yes");
    restart(builder);
    run("SET kept 1; Q.PUT q job");
    ServerSnapshot snapshot = server.snapshot();
    run("SET lost 1");
    server.restore(snapshot);
    run("INCR kept; Q.GET q");
    restart(builder);
    assertThat(client().pipeline("MGET kept lost", "Q.DONE q 1")).containsExactly("[2 nil]", ":1");
  }

  @Test
  void aRestoreThatTurnsTheAppendOnlyFileOnWaitsForIt(@TempDir Path directory) {
    restart(builder().config("dir", directory.toString()).config("appendonly", "yes"));
    ServerSnapshot snapshot = server.snapshot();
    run("CONFIG SET appendonly no; SET lost 1");
    server.restore(snapshot);
    assertThat(EngineAccess.parts(server).persistence().log().isDurable()).isTrue();
  }

  @Test
  void aCommandWithoutAClientIsAsDurableAsAnyOther(@TempDir Path directory) {
    restart(
        builder()
            .config("dir", directory.toString())
            .config("appendonly", "yes")
            .config("appendfsync", "always"));
    for (int i = 0; i < 10; i++) {
      server.execute("INCR", "k");
      assertThat(EngineAccess.parts(server).persistence().log().isDurable()).isTrue();
    }
  }

  @Test
  void aRestoreAbortsARunningBackup(@TempDir Path directory) {
    restart(builder().config("dir", directory.toString()));
    ServerSnapshot snapshot = server.snapshot();
    run("BACKUP START");
    server.restore(snapshot);
    assertThat(send("BACKUP STATUS")).contains("failed");
  }

  @Test
  void anotherServerTakesTheSnapshotAndKeepsItsPort() {
    run("SET k v; CONFIG SET maxmemory 1gb; ACL SETUSER app on nopass");
    ServerSnapshot snapshot = server.snapshot();
    restart(builder().config("io-threads", "1"));
    int port = server.port();
    server.restore(snapshot);
    assertThat(server.port()).isEqualTo(port);
    assertThat(
            client()
                .pipeline("GET k", "CONFIG GET maxmemory", "CONFIG GET io-threads", "ACL USERS"))
        .containsExactly("v", "[maxmemory 1073741824]", "[io-threads 1]", "[app default]");
  }

  @Test
  void aSnapshotThatDoesNotFitChangesNothing() {
    run("SETRANGE large 8000000 x");
    ServerSnapshot large = server.snapshot();
    restart(builder().config("databases", "2"));
    ServerSnapshot small = server.snapshot();
    restart(builder().config("rename-command", "KEYS", "K"));
    ServerSnapshot renamed = server.snapshot();
    restart(builder().heapLimit(4 << 20));
    run("SET k v");
    try (EmbeddedCluster cluster = MiniRedis.cluster(1).start()) {
      Map.of(
              large,
              "bytes of heap",
              small,
              "with 2 databases, but this one has 16",
              renamed,
              "rename-command",
              cluster.snapshot(),
              "masters=1 and replicas=0 cannot be restored on a single server")
          .forEach((snapshot, reason) -> {
            assertThatIllegalArgumentException()
                .isThrownBy(() -> server.restore(snapshot))
                .withMessageContaining(reason);
            assertThatIllegalArgumentException().isThrownBy(() -> server.setBaseline(snapshot));
          });
      assertThatIllegalArgumentException().isThrownBy(() -> cluster.restore(small));
    }
    assertThat(send("GET k")).isEqualTo("v");
    assertThat(server.baseline()).isEmpty();
  }

  @Test
  void aClosedServerRefuses() {
    ServerSnapshot snapshot = server.snapshot();
    server.close();
    assertThatThrownBy(() -> server.restore(snapshot)).hasMessage("the server is closed");
    assertThatThrownBy(server::snapshot).hasMessage("the server is closed");
  }

  @Test
  void aResetUndoesWhatScriptsHaveChangedInTheLibraries() {
    String probe = "return cjson.encode({1.23456, math.random(1000000)})";
    client()
        .send(
            "FUNCTION",
            "LOAD",
            "#!lua name=l\nredis.register_function('f', function() local text = cjson.encode(1.23456) cjson.encode_number_precision(2) return text end)");
    server.setBaseline(server.snapshot());
    String first = client().send("EVAL", probe, "0");
    run("EVAL cjson.encode_number_precision(2) 0; FCALL f 0");
    server.reset();
    assertThat(client().send("EVAL", probe, "0")).isEqualTo(first);
    assertThat(send("FCALL f 0")).isEqualTo("1.23456");
  }

  @Test
  void anEndlessScriptFailsASnapshotAndIsKilledByARestore() {
    ServerSnapshot snapshot = server.snapshot();
    restart(MiniRedis.builder().config("busy-reply-threshold", "1"));
    client().write("EVAL", "redis.call('SET', 'k', 'v') while true do end", "0");
    Await.until("the script is busy", () -> EngineAccess.of(server).busy().isOn());
    assertThatThrownBy(server::snapshot).hasMessageContaining("a script is running");
    server.restore(snapshot);
    assertThat(send("DBSIZE")).isEqualTo(":0");
  }
}

package io.miniredis.server.scripting;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.EmbeddedReplicationGroup;
import io.miniredis.server.EngineAccess;
import io.miniredis.server.MiniRedis;
import io.miniredis.server.cluster.ReplicationGroupFixture;
import io.miniredis.server.testing.TestServer;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.TestClient;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An endless script, with one event loop: other clients get BUSY, and can kill it. */
class BusyScriptTest {
  private static final String BUSY =
      "-BUSY Redis is busy running a script. You can only call SCRIPT KILL or SHUTDOWN NOSAVE.";
  private static final String WAIT_FOR_TIME =
      "redis.call('SET', 'new', 1, 'PX', 100) local start = redis.call('TIME')[1]"
          + " while redis.call('TIME')[1] - start < tonumber(ARGV[1]) do end"
          + " return {redis.call('PTTL', 'old'), redis.call('PTTL', 'new')}";
  // The key "brief" is past its TTL when the script changes and keeps it.
  private static final String WRITE_AFTER_WAIT =
      """
      local function now() local t = redis.call('TIME') return t[1] * 1000 + t[2] / 1000 end
      local start = now()
      redis.call('SET', 'brief', 1, 'PX', 5)
      while now() - start < 20 do end
      redis.call('APPEND', 'brief', 1)
      redis.call('PERSIST', 'brief')
      redis.call('SET', 'later', now(), 'EX', 1000)
      redis.call('XADD', 'events', '*', 'at', now())
      """;
  private static final String READ_ALL =
      "return cjson.encode({redis.call('MGET', 'brief', 'later'),"
          + " redis.call('PEXPIRETIME', 'later'), redis.call('XRANGE', 'events', '-', '+')})";

  @RegisterExtension final ReplicationGroupFixture groups = new ReplicationGroupFixture();
  @RegisterExtension final TestServer server = new TestServer("busy-reply-threshold 100");
  private TestClient client;
  private TestClient other;

  @BeforeEach
  void connect() {
    client = server.client();
    other = server.client();
  }

  private void spin(String script) {
    client.write("EVAL", script, "0");
    Await.until("the script runs", () -> server.engine().busy().isRunning());
    Await.until("the server is busy", this::isBusyInAWhile);
  }

  /** Retries, since the watchdog reads the clock only at its first check. */
  private boolean isBusyInAWhile() {
    server.advance(Duration.ofMillis(200));
    return server.engine().busy().isOn();
  }

  @Test
  void otherClientsGetBusyAndCanKillTheScript() {
    spin("while true do end");
    assertThat(other.send("PING")).isEqualTo(BUSY);
    assertThat(other.send("GET", "k")).isEqualTo(BUSY);
    assertThat(other.pipeline("MULTI", "GET k", "EXEC"))
        .containsExactly(
            "+OK", BUSY, "-EXECABORT Transaction discarded because of: " + BUSY.substring(1));
    assertThat(other.send("SHUTDOWN", "SAVE")).isEqualTo(BUSY);
    assertThat(other.send("SCRIPT", "KILL")).isEqualTo("+OK");
    assertThat(client.read()).startsWith("-ERR Script killed by user with SCRIPT KILL... script: ");
    assertThat(other.send("PING")).isEqualTo("+PONG");
    assertThat(client.send("PING")).isEqualTo("+PONG");
  }

  @ParameterizedTest
  @ValueSource(strings = {"100", "0"})
  void aScriptThatWaitsForTimeEndsAndNoKeyExpiresInsideIt(String threshold) {
    client.pipeline("CONFIG SET busy-reply-threshold " + threshold, "SET old 1 PX 50");

    client.write("EVAL", WAIT_FOR_TIME, "0", "6");
    Await.until("the script has written", () -> server.engine().busy().hasWritten());
    Await.until(
        "it has ended",
        () -> {
          server.advance(Duration.ofSeconds(1));
          return client.hasInput();
        });

    assertThat(client.read()).isEqualTo("[:50 :100]");
    assertThat(client.send("EXISTS", "old", "new")).isEqualTo(":0");
  }

  @Test
  void timeStandsStillUntilTheThreshold() {
    try (MiniRedis running = MiniRedis.start()) {
      String script =
          "local first = table.concat(redis.call('TIME')) for i = 1, 100000 do end"
              + " return first == table.concat(redis.call('TIME'))";
      assertThat(running.execute("EVAL", script, "0").number()).isOne();
    }
  }

  @Test
  @Tag("slow")
  void aFrozenClockCanBeAdvancedWhileAScriptWaitsForIt() {
    try (MiniRedis frozen = MiniRedis.start();
        TestClient waiting = new TestClient(frozen.port())) {
      frozen.clock().freeze();
      waiting.write("EVAL", WAIT_FOR_TIME, "0", "60");
      Await.until(
          "the script has written", () -> EngineAccess.parts(frozen).engine().busy().hasWritten());

      frozen.clock().advance(Duration.ofMinutes(1));

      assertThat(waiting.read()).isEqualTo("[:-2 :100]");
    }
  }

  @Test
  void aReplicaAgreesWithAScriptThatHasWaitedForTime() {
    try (MiniRedis master = MiniRedis.builder().config("busy-reply-threshold", "1").start();
        MiniRedis replica = MiniRedis.builder().replicaOf(master).start()) {
      master.execute(
          "EVAL",
          "local function now() return table.concat(redis.call('TIME'), '.') end"
              + " local first = now() redis.call('SET', 'lease', first, 'EX', 100)"
              + " while now() == first do end redis.call('SET', 'later', now(), 'EX', 100)",
          "0");
      replica.lag().catchUp();

      assertThat(replica.execute("GET", "later").text())
          .isEqualTo(master.execute("GET", "later").text());
      assertThat(replica.execute("PEXPIRETIME", "later").number())
          .isEqualTo(master.execute("PEXPIRETIME", "lease").number());
    }
  }

  @Test
  void theAppendOnlyFileAgreesWithAScriptThatHasWaitedForTime(@TempDir Path dir) {
    MiniRedis.Builder builder =
        MiniRedis.builder()
            .config("dir", dir.toString())
            .config("appendonly", "yes")
            .config("busy-reply-threshold", "1");
    String written;
    try (MiniRedis first = builder.start()) {
      first.execute("EVAL", WRITE_AFTER_WAIT, "0");
      written = first.execute("EVAL_RO", READ_ALL, "0").text();
    }

    try (MiniRedis restarted = builder.start()) {
      assertThat(restarted.execute("EVAL_RO", READ_ALL, "0").text()).isEqualTo(written);
      assertThat(restarted.execute("GET", "brief").text()).isEqualTo("11");
    }
  }

  @Test
  void theMembersOfAGroupAgreeWithAScriptThatHasWaitedForTime() {
    EmbeddedReplicationGroup group = groups.start("busy-reply-threshold 1");
    group.leader().clock().unfreeze();

    group.leader().execute("EVAL", WRITE_AFTER_WAIT, "0");

    String written = group.leader().execute("EVAL_RO", READ_ALL, "0").text();
    for (MiniRedis follower : group.replicas()) {
      assertThat(follower.execute("EVAL_RO", READ_ALL, "0").text()).isEqualTo(written);
      assertThat(follower.execute("GET", "brief").text()).isEqualTo("11");
    }
  }

  /** Clients wait for the end of LOADING, but give up on BUSY. */
  @Test
  void aLongScriptOfTheAppendOnlyFileIsReportedAsLoading() {
    spin("while true do end");
    server.engine().loading().begin(TestServer.START);
    assertThat(other.send("PING")).startsWith("-LOADING");
    server.engine().loading().end();
    assertThat(other.send("SCRIPT", "KILL")).isEqualTo("+OK");
    assertThat(client.read()).startsWith("-ERR Script killed");
  }

  @Test
  void aClientThatDisconnectsDuringItsScriptDoesNotLeak() {
    String script = TestClient.encode("EVAL", "while true do end", "0");
    client.writeRaw(
        TestClient.encode("MULTI")
            + script
            + TestClient.encode("SUBSCRIBE", "of the transaction")
            + TestClient.encode("EXEC")
            + TestClient.encode("SUBSCRIBE", "behind it")
            + TestClient.encode("MONITOR"));
    Await.until("the script runs", () -> server.engine().busy().isRunning());
    Await.until("the server is busy", this::isBusyInAWhile);
    client.reset();
    // Reads are paused during the script, and NIO notices a reset only by reading or writing.
    if (server.network().transport().equals("epoll")) {
      awaitDisconnect();
    }
    assertThat(other.send("SCRIPT", "KILL")).isEqualTo("+OK");
    Await.until("the script has ended", () -> other.send("PING").equals("+PONG"));
    awaitDisconnect();
    server.network().awaitQuiescence();
    assertThat(server.engine().pubsub().subscribers()).isZero();
    assertThat(server.engine().monitorClients().isOn()).isFalse();
  }

  private void awaitDisconnect() {
    Await.until(
        "the client has gone",
        () -> {
          other.send("PING");
          return server.engine().sessionRegistry().count() == 1;
        });
  }

  @Test
  void aScriptThatCatchesErrorsCanBeKilled() {
    spin("while true do pcall(function() while true do end end) end");
    assertThat(other.send("SCRIPT", "KILL")).isEqualTo("+OK");
    assertThat(client.read()).startsWith("-ERR Script killed");
  }

  @Test
  void aScriptWithWritesCannotBeKilled() {
    spin("redis.call('SET', 'k', 'v') while redis.call('GET', 'go') ~= 'x' do end");
    assertThat(other.send("SCRIPT", "KILL")).startsWith("-UNKILLABLE ");
    assertThat(other.send("PING")).isEqualTo(BUSY);
  }

  @Test
  void laterCommandsOfItsClientRunAfterwards() {
    client.writeRaw(TestClient.encode("SET", "k", "v"));
    spin("while true do end");
    client.write("GET", "k");
    assertThat(other.send("SCRIPT", "KILL")).isEqualTo("+OK");
    assertThat(client.read()).isEqualTo("+OK");
    assertThat(client.read()).startsWith("-ERR Script killed");
    assertThat(client.read()).isEqualTo("v");
  }

  @Test
  void inATransactionToo() {
    client.pipeline("MULTI", "SET k v");
    client.send("EVAL", "while true do end", "0");
    client.write("EXEC");
    Await.until("the script runs", () -> server.engine().busy().isRunning());
    Await.until("the server is busy", this::isBusyInAWhile);
    assertThat(other.send("SCRIPT", "KILL")).isEqualTo("+OK");
    assertThat(client.read()).startsWith("[+OK -ERR Script killed");
  }

  @Test
  void aNewClientIsServedMeanwhile() {
    spin("while true do end");
    assertThat(server.client().send("PING")).isEqualTo(BUSY);
    assertThat(server.client().send("SCRIPT", "KILL")).isEqualTo("+OK");
    assertThat(client.read()).startsWith("-ERR Script killed");
  }

  @Test
  void killWithoutAScriptIsAnError() {
    assertThat(other.send("SCRIPT", "KILL"))
        .isEqualTo("-NOTBUSY No scripts in execution right now.");
  }

  @Test
  void noKeyIsEvictedWhileItRuns() {
    client.pipeline("CONFIG SET maxmemory-policy allkeys-lru", "CONFIG SET maxmemory 4mb");
    client.write(
        "EVAL",
        "for i = 1, 100 do redis.call('SET', i, ('x'):rep(100000)) end while true do end",
        "0");
    Await.until("it fills the memory", () -> server.engine().memory().used() > 8 << 20);
    Await.until("the server is busy", this::isBusyInAWhile);
    assertThat(other.send("SCRIPT", "KILL")).startsWith("-UNKILLABLE ");
    server.tick();
    assertThat(server.engine().stats().evictedKeys.sum()).isZero();
  }

  @Test
  void aScriptIsAtomicForOtherClients() {
    TestClient waits = server.client();
    waits.write("BLPOP", "l", "0");
    Await.until("it waits", () -> server.engine().blockedClients().waiting() == 1);
    spin("redis.call('RPUSH', 'l', 'a') while true do end");
    for (int i = 0; i < 30; i++) { // keys of all shards
      assertThat(other.send("WATCH", "k" + i)).isEqualTo(BUSY);
    }
    assertThat(server.engine().blockedClients().waiting()).isOne();
  }
}

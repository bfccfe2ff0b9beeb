package io.miniredis.server.scripting;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.testing.TestServer;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.TestClient;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** An endless script, with one event loop: other clients get BUSY, and can kill it. */
class BusyScriptTest {
  private static final String BUSY =
      "-BUSY Redis is busy running a script. You can only call SCRIPT KILL or SHUTDOWN NOSAVE.";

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

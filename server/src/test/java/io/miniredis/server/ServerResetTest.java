package io.miniredis.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.MiniRedis.Connections;
import io.miniredis.server.engine.EngineInvariants;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.TestClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A reset server is in its initial state, without the unfinished work of its clients. */
class ServerResetTest {
  private final List<TestClient> clients = new ArrayList<>();
  private MiniRedis server = MiniRedis.builder().config("io-threads", "3").start();

  private void restart(MiniRedis.Builder builder) {
    server.close();
    server = builder.start();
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

  @Test
  void everysecWorksAfterTheClockWentBack(@TempDir Path directory) {
    restart(MiniRedis.builder().config("dir", directory.toString()).config("appendonly", "yes"));
    TestClient client = client();
    client.send("SET", "k", "v");
    server.clock().advance(Duration.ofDays(1));
    assertThat(client.send("WAITAOF", "1", "0", "5000")).isEqualTo("[:1 :0]");
    server.reset(Connections.KEEP);
    client.send("SET", "k", "v");
    assertThat(client.send("WAITAOF", "1", "0", "5000")).isEqualTo("[:1 :0]");
  }

  @ParameterizedTest
  @EnumSource
  void keysFunctionsAndStatisticsAreClearedAndScriptsStayWithTheirClients(Connections connections) {
    TestClient client = client();
    client.send("SET", "k", "v");
    client.send("SELECT", "9");
    client.send("Q.PUT", "q", "job", "DELAY", "1000");
    client.send("SCRIPT", "LOAD", "return 1");
    client.send(
        "FUNCTION", "LOAD", "#!lua name=l\nredis.register_function('f', function() return 1 end)");
    client.send("CONFIG", "SET", "slowlog-log-slower-than", "0", "latency-tracking", "yes");
    client.send("GET", "k");
    client.send("NOSUCH");
    client.send("AUTH", "nobody", "wrong");
    server.reset(connections);
    TestClient next = client();
    // first, since later commands may be slow here
    assertThat(next.send("SLOWLOG", "LEN")).isEqualTo(":0");
    assertThat(next.send("INFO", "keyspace")).doesNotContain("db0", "db9");
    assertThat(next.send("DBSIZE")).isEqualTo(":0");
    assertThat(next.send("SCRIPT", "EXISTS", "e0e1f9fabfc9d4800c877a703b823ac0578ff8db"))
        .isEqualTo(connections == Connections.KEEP ? "[:1]" : "[:0]");
    assertThat(next.send("FUNCTION", "LIST")).isEqualTo("[]");
    assertThat(next.send("ACL", "LOG")).isEqualTo("[]");
    assertThat(next.send("INFO", "errorstats")).doesNotContain("errorstat_");
    assertThat(next.send("INFO", "commandstats")).doesNotContain("cmdstat_set:");
    assertThat(next.send("LASTSAVE")).startsWith(":");
  }

  @ParameterizedTest
  @EnumSource
  void settingsAndUsersAreRestored(Connections connections) {
    restart(
        MiniRedis.builder()
            .config("maxmemory-policy", "allkeys-lru")
            .config("user", "alice", "on", ">secret", "~a*", "+@all"));
    int port = server.port();
    TestClient client = client();
    client.send("CONFIG", "SET", "maxmemory-policy", "noeviction", "hz", "50", "timeout", "7");
    client.send("CONFIG", "SET", "requirepass", "pass");
    client.send("ACL", "SETUSER", "alice", "~b*", "resetpass");
    client.send("ACL", "SETUSER", "bob", "on", "nopass", "+@all", "~*");
    client.send("ACL", "SETUSER", "default", "-get");
    TestClient bob = client();
    bob.send("AUTH", "bob", "any");
    server.reset(connections);
    assertThat(bob.read()).isEqualTo("closed");
    assertThat(server.port()).isEqualTo(port);
    TestClient next = client();
    assertThat(next.send("CONFIG", "GET", "maxmemory-policy")).contains("allkeys-lru");
    assertThat(next.send("CONFIG", "GET", "hz")).contains("10");
    assertThat(next.send("CONFIG", "GET", "requirepass")).isEqualTo("[requirepass '']");
    assertThat(next.send("ACL", "USERS")).isEqualTo("[alice default]");
    assertThat(next.send("GET", "k")).isEqualTo("nil");
    assertThat(next.send("AUTH", "alice", "secret")).isEqualTo("+OK");
    assertThat(next.send("GET", "b")).startsWith("-NOPERM");
  }

  @Test
  void thePortIsRestored() {
    int port = server.port();
    TestClient client = client();
    assertThat(client.send("CONFIG", "GET", "port")).isEqualTo("[port " + port + "]");
    assertThat(client.send("CONFIG", "SET", "port", "0")).isEqualTo("+OK");
    server.reset();
    assertThat(server.port()).isEqualTo(port);
    assertThat(client().send("PING")).isEqualTo("+PONG");
  }

  @Test
  void timeIsRealAgain() {
    server.clock().freeze();
    server.clock().advance(Duration.ofDays(100));
    TestClient client = client();
    client.send("CONFIG", "SET", "timeout", "1000");
    server.reset();
    assertThat(server.clock().isFrozen()).isFalse();
    Instant before = Instant.now();
    assertThat(server.clock().instant())
        .isBetween(before.minusSeconds(5), Instant.now().plusSeconds(5));
    assertThat(client.send("CLIENT", "INFO")).contains(" idle=0 ");
    client.write("BLPOP", "nothing", "0.01");
    assertThat(client.read()).isEqualTo("nil");
    client.send("SET", "k", "v", "PX", "5");
    Await.until("the key expires", () -> client.send("DBSIZE").equals(":0"));
  }

  @Test
  void connectionsKeepTheirState() {
    restart(MiniRedis.builder().password("secret"));
    TestClient client = client();
    client.send("AUTH", "secret");
    client.send("HELLO", "3", "SETNAME", "me");
    client.send("SELECT", "3");
    TestClient subscriber = client();
    subscriber.send("AUTH", "secret");
    subscriber.send("SUBSCRIBE", "c");
    server.reset();
    assertThat(client.send("CLIENT", "INFO")).contains(" name=me ", " db=3 ", " resp=3 ");
    assertThat(client.send("PUBLISH", "c", "m")).isEqualTo(":1");
    assertThat(subscriber.read()).isEqualTo("[message c m]");
  }

  @Test
  void connectionsCanBeReset() {
    TestClient client = client();
    client.send("HELLO", "3", "SETNAME", "me");
    client.send("CLIENT", "TRACKING", "ON", "BCAST");
    client.send("SELECT", "3");
    TestClient subscriber = client();
    subscriber.send("SUBSCRIBE", "c");
    TestClient monitor = client();
    monitor.send("MONITOR");
    server.reset(Connections.RESET);
    assertThat(client.read()).isEqualTo(">[invalidate nil]"); // the last one
    assertThat(client.send("CLIENT", "INFO")).contains(" name= ", " db=0 ", " resp=2 ", "flags=N");
    assertThat(client.send("PUBLISH", "c", "m")).isEqualTo(":0");
    assertThat(subscriber.send("PING")).isEqualTo("+PONG");
    assertThat(monitor.send("PING")).isEqualTo("+PONG");
  }

  @Test
  void connectionsCanBeClosed() {
    TestClient client = client();
    client.send("PING");
    TestClient waiting = client();
    waiting.write("BLPOP", "k", "0");
    awaitBlocked(1);
    server.reset(Connections.CLOSE);
    assertThat(client.read()).isEqualTo("closed");
    assertThat(waiting.read()).isEqualTo("closed");
    assertThat(client().send("CLIENT", "LIST")).containsOnlyOnce(" addr=");
  }

  @ParameterizedTest
  @EnumSource(names = {"KEEP", "RESET"})
  void transactionsAreDiscarded(Connections connections) {
    TestClient inMulti = client();
    inMulti.send("MULTI");
    inMulti.send("SET", "k", "v");
    TestClient watching = client();
    watching.send("WATCH", "k");
    server.reset(connections);
    assertThat(inMulti.send("EXEC")).isEqualTo("-ERR EXEC without MULTI");
    assertThat(inMulti.send("SET", "k", "v")).isEqualTo("+OK");
    watching.send("MULTI");
    watching.send("PING");
    assertThat(watching.send("EXEC")).isEqualTo("[+PONG]");
  }

  @ParameterizedTest
  @EnumSource(names = {"KEEP", "RESET"})
  void blockedClientsGetTheReplyOfATimeout(Connections connections) {
    TestClient forever = client();
    forever.write("BLPOP", "a", "b", "0");
    TestClient reader = client();
    reader.write("XREAD", "BLOCK", "0", "STREAMS", "s", "$");
    TestClient worker = client();
    worker.write("Q.GET", "q");
    awaitBlocked(3);
    server.reset(connections);
    assertThat(server.blockedClients()).isZero();
    assertThat(forever.read()).isEqualTo("nil");
    assertThat(reader.read()).isEqualTo("nil");
    assertThat(worker.read()).isEqualTo("nil");
    assertThat(forever.send("RPUSH", "a", "x")).isEqualTo(":1"); // the blocked client is gone
    assertThat(reader.send("LLEN", "a")).isEqualTo(":1");
  }

  @Test
  void pendingCommandsNeverRun() {
    TestClient piped = client();
    piped.writeRaw(TestClient.encode("BLPOP", "k", "0") + TestClient.encode("SET", "late", "v"));
    awaitBlocked(1);
    TestClient client = client();
    client.send("CLIENT", "PAUSE", "1000000");
    TestClient held = client();
    held.write("SET", "late", "v");
    Await.until("a command is held", () -> EngineAccess.of(server).pausedCommands().held() == 1);
    server.reset();
    assertThat(piped.read()).isEqualTo("closed");
    assertThat(held.read()).isEqualTo("closed");
    assertThat(client.send("DBSIZE")).isEqualTo(":0");
  }

  @ParameterizedTest
  @EnumSource
  void aPauseEnds(Connections connections) {
    client().send("CLIENT", "PAUSE", "1000000");
    server.reset(connections);
    assertThat(server.execute("SET", "k", "v").text()).isEqualTo("OK");
  }

  @Test
  void anEndlessScriptIsKilled() {
    TestClient client = client();
    client.send("CONFIG", "SET", "busy-reply-threshold", "1");
    client.write("EVAL", "redis.call('SET', 'k', 'v') while true do end", "0");
    Await.until("the script is busy", () -> EngineAccess.of(server).busy().isOn());
    server.reset();
    assertThat(client().send("DBSIZE")).isEqualTo(":0");
  }

  @Test
  void initialDataIsLoadedAgain(@TempDir Path directory) throws Exception {
    Path file = Files.writeString(directory.resolve("seed"), "SET a 1\nRPUSH l x y\n");
    restart(MiniRedis.builder().load(file));
    TestClient client = client();
    client.send("DEL", "a");
    client.send("SET", "b", "2");
    server.reset();
    assertThat(client.send("GET", "a")).isEqualTo("1");
    assertThat(client.send("DBSIZE")).isEqualTo(":2");
  }

  @ParameterizedTest
  @ValueSource(strings = {"WIPE", ""})
  void filesAreCleared(String nameOfFlushall, @TempDir Path directory) {
    MiniRedis.Builder builder =
        MiniRedis.builder()
            .config("dir", directory.toString())
            .config("appendonly", "yes")
            .config("rename-command", "FLUSHALL", nameOfFlushall);
    restart(builder);
    client().send("SET", "k", "v");
    client().send("SELECT", "2");
    server.reset();
    client().send("SET", "new", "v");
    restart(builder);
    assertThat(client().send("KEYS", "*")).isEqualTo("[new]");
  }

  @Test
  void serversOfOneBuilderAreIndependent() {
    MiniRedis.Builder builder = MiniRedis.builder();
    restart(builder);
    try (MiniRedis other = builder.start();
        TestClient client = new TestClient("127.0.0.1", other.port())) {
      assertThat(other.port()).isNotEqualTo(server.port());
      client.send("CONFIG", "SET", "hz", "77");
      client.send("SET", "k", "v");
      assertThat(client().send("CONFIG", "GET", "hz")).isEqualTo("[hz 10]");
      assertThat(client().send("DBSIZE")).isEqualTo(":0");
    }
  }

  @Test
  @Tag("slow")
  void aThousandResetsDoNotLeak() {
    TestClient client = client();
    for (int i = 0; i < 1000; i++) {
      client.send("SET", "k", "v", "PX", "1000");
      server.reset();
      assertThat(client.send("DBSIZE")).isEqualTo(":0");
    }
  }
}

package io.miniredis.server.shutdown;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.server.EngineAccess;
import io.miniredis.server.MiniRedis;
import io.miniredis.server.engine.keyspace.ServerConditions;
import io.miniredis.server.testing.SlowScript;
import io.miniredis.server.testing.TestLogs;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Running commands finish before the server ends, and nothing can prevent its end. */
@Timeout(60)
class ShutdownSequenceTest {
  @TempDir Path directory;

  private MiniRedis server(String... settings) {
    MiniRedis.Builder builder =
        MiniRedis.builder().config("dir", directory.toString()).config("save", "3600", "1");
    for (int i = 0; i < settings.length; i += 2) {
      builder.config(settings[i], settings[i + 1]);
    }
    return builder.start();
  }

  private static TestClient client(MiniRedis server) {
    return new TestClient("127.0.0.1", server.port());
  }

  private static void awaitScript(MiniRedis server) {
    Await.until("a script runs", () -> EngineAccess.of(server).busy().isRunning());
  }

  @ParameterizedTest
  @ValueSource(ints = {10, 64})
  void noWaitingWriteRunsOnceTheStopHasBegun(int loops) {
    try (MiniRedis server = server("io-threads", Integer.toString(loops));
        TestClient slow = client(server)) {
      List<TestClient> writers = Stream.generate(() -> client(server)).limit(loops - 1).toList();
      writers.forEach(writer -> writer.send("PING"));
      CompletableFuture<Boolean> stopped;
      try (SlowScript script = new SlowScript(EngineAccess.of(server), slow, "INCR k")) {
        script.sendBehind(writers, "INCR k");
        ServerConditions conditions = EngineAccess.of(server).conditions();
        int epoch = conditions.admissionEpoch();
        stopped = CompletableFuture.supplyAsync(() -> EngineAccess.shutDown(server, Set.of()));
        Await.until("writes are paused", () -> conditions.admissionEpoch() != epoch);
      }
      assertThat(stopped.join()).isTrue();
      assertThat(slow.read()).isEqualTo("[:0 :1]");
      assertThat(writers).extracting(TestClient::read).containsOnly("closed");
      writers.forEach(TestClient::close);
    }
    try (MiniRedis again = server();
        TestClient client = client(again)) {
      assertThat(client.send("GET", "k")).isEqualTo("1");
    }
  }

  @Test
  void aWritingScriptMayFinishAndReply() {
    String script =
        "redis.call('set', 'a', '1') for i = 1, 5000000 do end return redis.call('set', 'b', '2')";
    MiniRedis server = server();
    try (TestClient client = client(server)) {
      client.write("EVAL", script, "0");
      Await.until(
          "it has begun", () -> EngineAccess.of(server).busy().isRunning() || client.hasInput());
      server.close();

      assertThat(client.read()).isEqualTo("+OK");
      assertThat(client.read()).isEqualTo("closed");
    }
    try (MiniRedis again = server();
        TestClient client = client(again)) {
      assertThat(client.send("MGET", "a", "b")).isEqualTo("[1 2]");
    }
  }

  @Test
  @Tag("slow")
  void changesOfAnEndlessScriptAreNotSaved() {
    for (String append : List.of("no", "yes")) {
      boolean[] failed = {false};
      MiniRedis server =
          MiniRedis.builder()
              .config("dir", directory.toString())
              .config("save", "3600", "1")
              .config("appendonly", append)
              .config("shutdown-timeout", "1")
              .onFailure(() -> failed[0] = true)
              .start();
      try (TestClient client = client(server);
          TestClient other = client(server)) {
        other.send("SET", "before", "1");
        client.write("EVAL", "redis.call('set', 'half', '1') while true do end", "0");
        awaitScript(server);
        Await.until("it has written", () -> EngineAccess.of(server).busy().hasWritten());
        assertThat(EngineAccess.shutDown(server, Set.of())).isTrue();
      }
      assertThat(failed[0]).isTrue();
      assertThat(TestLogs.takeErrors()).anyMatch(line -> line.contains("did not finish"));
      try (MiniRedis again = server("appendonly", append);
          TestClient client = client(again)) {
        assertThat(client.send("EXISTS", "half")).isEqualTo(":0");
        assertThat(client.send("EXISTS", "before")).isEqualTo(append.equals("yes") ? ":1" : ":0");
      }
    }
  }

  @Test
  void anEndlessReadOnlyScriptIsKilledAndTheDataSaved() {
    MiniRedis server = server("shutdown-timeout", "1");
    try (TestClient client = client(server);
        TestClient other = client(server)) {
      other.send("SET", "before", "1");
      client.write("EVAL", "while true do end", "0");
      awaitScript(server);
      assertThat(EngineAccess.shutDown(server, Set.of())).isTrue();
    }
    try (MiniRedis again = server();
        TestClient client = client(again)) {
      assertThat(client.send("EXISTS", "before")).isEqualTo(":1");
    }
  }

  @ParameterizedTest(name = "appendonly {0}")
  @CsvSource({"yes, :1", "no, :0"})
  void shutdownNosaveKillsAnyScript(String appendonly, String keepsEarlierWrite) {
    MiniRedis server = server("busy-reply-threshold", "10", "appendonly", appendonly);
    try (TestClient client = client(server);
        TestClient other = client(server)) {
      client.send("SET", "before", "1");
      client.write("EVAL", "redis.call('set', 'half', '1') while true do end", "0");
      Await.until("it runs long", () -> EngineAccess.of(server).busy().isOn());
      assertThat(other.send("SHUTDOWN")).startsWith("-BUSY");
      other.write("SHUTDOWN", "NOSAVE");
      assertThat(other.read()).isEqualTo("closed");
    }
    server.close();
    try (MiniRedis again = server();
        TestClient client = client(again)) {
      assertThat(client.send("EXISTS", "half")).isEqualTo(":0");
      assertThat(client.send("EXISTS", "before")).isEqualTo(keepsEarlierWrite);
    }
  }

  @Test
  void blockedClientsGetNoReplyAndTakeNothing() {
    MiniRedis server = server();
    try (TestClient waiting = client(server)) {
      waiting.write("BLPOP", "q", "0");
      Await.until("it waits", () -> server.blockedClients() == 1);
      assertThat(EngineAccess.shutDown(server, Set.of("now"))).isTrue();

      assertThat(waiting.read()).isEqualTo("closed");
    }
  }

  @Test
  void theServerContinuesIfTheSaveFailsUnlessForced() throws IOException {
    Path gone = Files.createDirectory(directory.resolve("gone"));
    try (MiniRedis server = server("dir", gone.toString(), "appendonly", "no");
        TestClient client = client(server)) {
      client.send("SET", "a", "1");
      Await.until("nothing of it is in use", () -> isEmptied(gone));

      assertThat(EngineAccess.shutDown(server, Set.of())).isFalse();
      assertThat(TestLogs.takeErrors()).isNotEmpty();
      assertThat(client.send("SET", "b", "2")).isEqualTo("+OK");
      assertThat(client.send("GET", "a")).isEqualTo("1");

      assertThat(EngineAccess.shutDown(server, Set.of("nosave"))).isTrue();
      assertThat(client.read()).isEqualTo("closed");
    }
  }

  @Test
  void closeCompletesTheFirstAppendOnlyFile() {
    try (MiniRedis server = server("save", "", "rdb-key-save-delay", "200000")) {
      server.execute("SET", "a", "1");
      server.execute("CONFIG", "SET", "appendonly", "yes");
    }

    try (MiniRedis restarted = server("appendonly", "yes");
        TestClient client = client(restarted)) {
      assertThat(client.send("GET", "a")).isEqualTo("1");
      assertThat(client.send("INFO", "persistence")).contains("aof_enabled:1");
    }
  }

  @Test
  void theServerContinuesWhileItsFirstAppendOnlyFileIsWritten() {
    try (MiniRedis server = server("appendonly", "no", "rdb-key-save-delay", "10000000");
        TestClient client = client(server)) {
      client.send("SET", "a", "1");
      assertThat(client.send("CONFIG", "SET", "appendonly", "yes")).isEqualTo("+OK");
      Await.until(
          "it is being written",
          () -> client.send("INFO", "persistence").contains("aof_rewrite_in_progress:1"));

      assertThat(EngineAccess.shutDown(server, Set.of())).isFalse();
      assertThat(TestLogs.takeErrors()).singleElement().asString().contains("Writing initial AOF");
      assertThat(client.send("GET", "a")).isEqualTo("1");

      assertThat(EngineAccess.shutDown(server, Set.of("nosave"))).isTrue();
    }
  }

  @Test
  void closeThrowsIfDataIsNotSaved() throws IOException {
    Path gone = Files.createDirectory(directory.resolve("gone"));
    MiniRedis server = server("dir", gone.toString(), "appendonly", "no");
    try (TestClient client = client(server)) {
      client.send("SET", "a", "1");
      Await.until("nothing of it is in use", () -> isEmptied(gone));
    }
    assertThatThrownBy(server::close)
        .isInstanceOf(UncheckedIOException.class)
        .hasMessageContaining("could be saved");
    assertThat(TestLogs.takeErrors()).isNotEmpty();
    assertThat(server.isRunning()).isFalse();
  }

  private static boolean isEmptied(Path gone) {
    try (var files = Files.list(gone)) {
      for (Path file : files.toList()) {
        Files.delete(file);
      }
      Files.delete(gone);
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  @Test
  void repliesAreSentBeforeConnectionsAreClosed() {
    MiniRedis server = server();
    String value = "x".repeat(1 << 20);
    try (TestClient client = client(server)) {
      client.send("SET", "large", value);
      // In one write: closing a socket with unread input discards unsent data.
      client.writeRaw(TestClient.encode("GET", "large").repeat(20));
      CompletableFuture<Void> ended =
          CompletableFuture.runAsync(() -> {
            Await.until("it answers", () -> EngineAccess.of(server).stats().outputBytes.sum() > 9);
            server.close();
          });
      int whole = 0;
      while (client.read().equals(value)) {
        whole++;
      }
      ended.join();
      assertThat(whole).isPositive(); // no reply was truncated: read() would have failed
    }
  }
}

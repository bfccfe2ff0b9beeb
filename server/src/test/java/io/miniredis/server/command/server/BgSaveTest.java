package io.miniredis.server.command.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.EngineAccess;
import io.miniredis.server.MiniRedis;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.clock.ManualClock;
import io.miniredis.server.testing.TestServer;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** BGSAVE and BGREWRITEAOF: jobs that start, that are scheduled, and that settings start. */
class BgSaveTest {
  @TempDir Path directory;
  private final ManualClock clock = new ManualClock(TestServer.START);
  private MiniRedis server;
  private TestClient client;

  @BeforeEach
  void start() {
    server =
        MiniRedis.builder()
            .port(0)
            .clock(clock)
            .config("io-threads", "1")
            .config("dir", directory.toString())
            .config("save", "")
            .start();
    client = new TestClient("127.0.0.1", server.port());
  }

  @AfterEach
  void close() {
    client.close();
    server.close();
  }

  private Engine engine() {
    return EngineAccess.of(server);
  }

  private void awaitQuiet() {
    Await.until(
        "nothing is written",
        () -> {
          engine().serverCron().tick();
          var info = EngineAccess.parts(server).persistence().info();
          return !info.isSaving() && !info.isRewriting() && !info.isRewriteScheduled();
        });
  }

  @Test
  void aSnapshotIsWrittenInTheBackground() {
    client.send("SET", "a", "1");
    assertThat(client.send("BGSAVE")).isEqualTo("+Background saving started");
    awaitQuiet();
    assertThat(Files.exists(directory.resolve("dump.rdb"))).isTrue();
    assertThat(client.send("INFO", "persistence"))
        .contains("rdb_saves:1", "rdb_changes_since_last_save:0", "rdb_last_bgsave_status:ok");
  }

  @Test
  void theReplyWaitsForTheSnapshotToBeginWhileOthersAreServed() throws IOException {
    client.send("SET", "k", "BEFORE");
    try (TestClient other = new TestClient(server.port())) {
      other.send("PING");
      engine()
          .shards()
          .exclusively(() -> {
            client.writeRaw(TestClient.encode("BGSAVE") + TestClient.encode("SET", "k", "AFTER"));
            Await.until(
                "the job has started",
                () -> EngineAccess.parts(server).persistence().info().isSaving());
            assertThat(other.send("PING")).isEqualTo("+PONG");
            assertThat(client.hasInput()).isFalse();
          });
    }
    assertThat(client.readMany(2)).containsExactly("+Background saving started", "+OK");
    awaitQuiet();
    assertThat(Files.readString(directory.resolve("dump.rdb"), ISO_8859_1))
        .contains("BEFORE")
        .doesNotContain("AFTER");
  }

  @Test
  void inATransactionItIsDoneLater() {
    assertThat(client.pipeline("MULTI", "BGSAVE", "BGREWRITEAOF", "EXEC").getLast())
        .isEqualTo(
            "[+Background saving scheduled +Background append only file rewriting scheduled]");
    awaitQuiet();
    Await.until(
        "it is saved",
        () -> {
          engine().serverCron().tick();
          return EngineAccess.parts(server).persistence().info().saves() == 1;
        });
  }

  @Test
  void aRunningJobIsNotStartedAgain() {
    client.pipeline("SET k v", "CONFIG SET rdb-key-save-delay 100000000");
    assertThat(client.pipeline("BGSAVE", "BGSAVE", "BGSAVE SCHEDULE").subList(1, 3))
        .containsOnly("-ERR Background save already in progress");
    assertThat(client.send("BGREWRITEAOF"))
        .isEqualTo("+Background append only file rewriting scheduled");
  }

  @ParameterizedTest
  @CsvSource({"CONFIG SET appendonly yes, CONFIG SET appendonly no", "BGSAVE, FLUSHALL"})
  void aJobThatACommandHasStoppedIsNotInTheWay(String start, String stop) {
    client.pipeline("SET k v", "CONFIG SET rdb-key-save-delay 100000000");
    assertThat(client.pipeline(start, stop, "BGSAVE").getLast())
        .isEqualTo("+Background saving started");
  }

  @Test
  void aSavePointHasOneWrittenWhenThereAreEnoughChanges() {
    client.send("CONFIG", "SET", "save", "10 2");
    client.send("SET", "a", "1");
    clock.advance(Duration.ofSeconds(11));
    engine().serverCron().tick();
    awaitQuiet();
    assertThat(EngineAccess.parts(server).persistence().info().saves())
        .as("one change is too few")
        .isZero();
    client.send("SET", "b", "1");
    Await.until(
        "it is saved",
        () -> {
          engine().serverCron().tick();
          return EngineAccess.parts(server).persistence().info().saves() == 1;
        });
  }
}

package io.miniredis.server.persistence;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.MiniRedis;
import io.miniredis.server.testing.TestLogs;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A snapshot that cannot be written stops writes and shutdowns only where it is the only copy. */
class FailedSnapshotTest {
  @TempDir Path directory;
  private MiniRedis server;
  private TestClient client;

  @BeforeEach
  void failToSave() throws IOException {
    server = MiniRedis.builder().config("dir", directory.toString()).start();
    client = new TestClient("127.0.0.1", server.port());
    client.send("SET", "k", "1");
    Files.createDirectory(directory.resolve("dump.rdb"));
    client.send("BGSAVE");
    Await.until(
        "it has failed",
        () -> client.send("INFO", "persistence").contains("rdb_last_bgsave_status:err"));
  }

  @AfterEach
  void close() throws IOException {
    Files.deleteIfExists(directory.resolve("dump.rdb"));
    client.close();
    server.close();
    TestLogs.takeErrors();
    TestLogs.takeWarnings();
  }

  @Test
  void withTheLogWritesGoOnAndTheServerStops() throws IOException {
    assertThat(client.send("INCR", "k")).isEqualTo(":2");
    assertThat(client.send("SAVE")).startsWith("-ERR");
    assertThat(client.send("SHUTDOWN", "SAVE")).startsWith("-ERR");
    client.write("SHUTDOWN");
    Await.until("it has stopped", () -> !server.isRunning());
    server.close(); // waits for its files

    Files.delete(directory.resolve("dump.rdb"));
    try (MiniRedis again = MiniRedis.builder().config("dir", directory.toString()).start();
        TestClient other = new TestClient("127.0.0.1", again.port())) {
      assertThat(other.send("GET", "k")).isEqualTo("2");
    }
  }

  @Test
  void withoutTheLogBothAreRefused() {
    client.send("CONFIG", "SET", "appendonly", "no");
    assertThat(client.send("INCR", "k")).startsWith("-MISCONF");
    assertThat(client.send("SHUTDOWN")).startsWith("-ERR");
  }
}

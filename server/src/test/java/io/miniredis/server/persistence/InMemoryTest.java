package io.miniredis.server.persistence;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.EngineAccess;
import io.miniredis.server.MiniRedis;
import io.miniredis.server.testing.TestLogs;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.TestClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A server that keeps its data in memory rejects settings that need files. */
class InMemoryTest {
  private static final String REFUSED = "this server keeps its data in memory only";

  private final MiniRedis server =
      MiniRedis.builder()
          .config("enable-debug-command", "yes")
          .config("enable-protected-configs", "yes")
          .start();
  private final TestClient client = new TestClient("127.0.0.1", server.port());

  @AfterEach
  void close() {
    client.close();
    server.close();
  }

  @Test
  void settingsThatNeedFilesAreRejected() {
    assertThat(client.send("CONFIG", "GET", "save")).isEqualTo("[save '']");
    assertThat(client.send("CONFIG", "SET", "appendonly", "yes")).startsWith("-").endsWith(REFUSED);
    assertThat(client.send("CONFIG", "SET", "save", "900 1")).startsWith("-").endsWith(REFUSED);
    assertThat(client.send("CONFIG", "SET", "appendonly", "no", "save", "")).isEqualTo("+OK");
    assertThat(client.send("BGREWRITEAOF")).isEqualTo("-ERR " + REFUSED);
    server.reset();
  }

  @Test
  void aSnapshotNeedsAConfiguredPath() {
    Path file = Path.of("dump.rdb");
    assertThat(file).doesNotExist();
    for (String command : List.of("SAVE", "BGSAVE", "DEBUG RELOAD")) {
      assertThat(client.send(command.split(" "))).startsWith("-ERR " + REFUSED);
    }
    assertThat(EngineAccess.shutDown(server, List.of("save"))).isFalse();
    assertThat(TestLogs.takeErrors()).hasSize(1);
    assertThat(file).doesNotExist();
  }

  @Test
  void aTransactionCanSaveToAConfiguredPath(@TempDir Path directory) {
    client.send("CONFIG", "SET", "dir", directory.toString());
    assertThat(client.pipeline("MULTI", "BGSAVE", "EXEC").getLast())
        .isEqualTo("[+Background saving scheduled]");
    Await.until("it is written", () -> Files.exists(directory.resolve("dump.rdb")));
  }
}

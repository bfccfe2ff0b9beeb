package io.miniredis.server.persistence;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.EmbeddedCluster;
import io.miniredis.server.EngineAccess;
import io.miniredis.server.MiniRedis;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A server without {@code dir} writes its files to a temporary directory, if it needs any. */
class InMemoryTest {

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

  private static Path directoryOf(MiniRedis server) {
    return Path.of(server.execute("CONFIG", "GET", "dir").list().get(1).text());
  }

  @Test
  void aTestThatNeedsNoFileWritesNone() {
    assertThat(client.send("CONFIG", "GET", "save")).isEqualTo("[save '']");
    assertThat(client.send("CONFIG", "SET", "appendonly", "no", "save", "")).isEqualTo("+OK");
    client.pipeline("SET k v", "FLUSHALL", "INFO", "LASTSAVE");
    server.reset();
    assertThat(directoryOf(server)).doesNotExist();
  }

  @ParameterizedTest
  @CsvSource({
    "SAVE, dump.rdb",
    "BGSAVE, dump.rdb",
    "DEBUG RELOAD, dump.rdb",
    "BGREWRITEAOF, appendonlydir/appendonly.aof.manifest",
    "CONFIG SET appendonly yes, appendonlydir/appendonly.aof.manifest",
    "BACKUP START, backupdir"
  })
  void filesLastUntilTheStop(String command, String file) {
    Path directory = directoryOf(server);
    client.send("SET", "k", "v");
    assertThat(client.send(command.split(" "))).startsWith("+");
    Await.until("it is written", () -> Files.exists(directory.resolve(file)));

    server.reset();
    assertThat(client.pipeline("CONFIG GET appendonly", "DBSIZE", "SAVE"))
        .containsExactly("[appendonly no]", ":0", "+OK");
    server.close();
    assertThat(directory).doesNotExist();
    assertThat(Path.of(file)).doesNotExist();
  }

  @Test
  void savePointsWork() {
    assertThat(client.send("CONFIG", "SET", "save", "900 1")).isEqualTo("+OK");
    client.send("SET", "k", "v");
    server.clock().advance(Duration.ofSeconds(901));
    Await.until("it is written", () -> Files.exists(directoryOf(server).resolve("dump.rdb")));
  }

  @Test
  void theSettingsWorkFromTheStartAndSurviveAReset() {
    MiniRedis.Builder builder =
        MiniRedis.builder()
            .config("appendonly yes")
            .config("appendfsync always")
            .config("save 60 1")
            .config("enable-debug-command yes");
    try (MiniRedis one = builder.start();
        MiniRedis other = builder.start();
        TestClient writer = new TestClient(one.port())) {
      for (int i = 0; i < 2; i++) {
        assertThat(writer.pipeline("INCR n", "WAITAOF 1 0 0", "DEBUG LOADAOF", "INCR n"))
            .containsExactly(":1", "[:1 :0]", "+OK", ":2");
        one.reset();
      }
      assertThat(directoryOf(other)).exists().isNotEqualTo(directoryOf(one));
    }
  }

  @Test
  void aShutdownThatSavesLeavesNothing() {
    Path directory = directoryOf(server);
    assertThat(EngineAccess.shutDown(server, List.of("save"))).isTrue();
    assertThat(directory).doesNotExist();
  }

  @Test
  void aDirectoryOfSomeoneElseIsNeitherUsedNorDeleted() throws IOException {
    Path foreign = Files.createDirectory(directoryOf(server));
    assertThat(client.pipeline("SAVE", "CONFIG SET appendonly yes"))
        .allMatch(reply -> reply.contains("a temporary directory cannot be created"));
    server.close();
    Files.delete(foreign);
  }

  @Test
  void theNodeOfAClusterSavesToo() {
    Path directory;
    try (EmbeddedCluster cluster = MiniRedis.cluster(1).start();
        TestClient ofNode = new TestClient(cluster.port())) {
      cluster.reset();
      directory = directoryOf(cluster.node(0));
      assertThat(ofNode.send("SAVE")).isEqualTo("+OK");
      assertThat(directory.resolve("dump.rdb")).exists();
    }
    assertThat(directory).doesNotExist();
  }

  @Test
  void aTransactionCanSaveToAConfiguredPath(@TempDir Path directory) {
    client.send("CONFIG", "SET", "dir", directory.toString());
    assertThat(client.pipeline("MULTI", "BGSAVE", "EXEC").getLast())
        .isEqualTo("[+Background saving scheduled]");
    Await.until("it is written", () -> Files.exists(directory.resolve("dump.rdb")));
  }
}

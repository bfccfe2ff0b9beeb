package io.miniredis.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.server.settings.ConfigException;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.InstantSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A server loads initial data from any supported kind of file. */
class DataImportTest {
  @TempDir Path directory;

  private Path file(String text) throws IOException {
    return Files.writeString(directory.resolve("seed"), text);
  }

  private static MiniRedis load(Path path) {
    return MiniRedis.builder().clock(InstantSource.fixed(Instant.now())).load(path).start();
  }

  private static TestClient client(MiniRedis server) {
    return new TestClient("127.0.0.1", server.port());
  }

  /** Runs commands on a server that keeps its data in the directory. */
  private void keep(boolean appendOnly, String... commands) {
    try (MiniRedis server =
            MiniRedis.builder()
                .config("dir", directory.toString())
                .config("appendonly", appendOnly ? "yes" : "no")
                .start();
        TestClient client = client(server)) {
      client.pipeline(commands);
      if (!appendOnly) {
        client.send("SAVE");
      }
    }
  }

  @Test
  void linesOfText() throws Exception {
    Path seed =
        file(
            """
            # users of the shop
            SET user:1 "Anna \\x41\\n"

              HSET cart:1   apples 3 'pears and more' 4\r
            SELECT 2
            MULTI
            SET transferred 1
            EXEC
            EVAL "return redis.call('SET', KEYS[1], 'by a script')" 1 scripted
            SET soon v EX 100
            Q.PUT jobs first\
            """);
    try (MiniRedis server = load(seed);
        TestClient client = client(server)) {
      assertThat(client.send("GET", "user:1")).isEqualTo("'Anna A\n'");
      assertThat(client.send("HGET", "cart:1", "pears and more")).isEqualTo("4");
      client.send("SELECT", "2");
      assertThat(client.send("GET", "scripted")).isEqualTo("'by a script'");
      assertThat(client.send("GET", "transferred")).isEqualTo("1");
      assertThat(client.send("TTL", "soon")).isEqualTo(":100");
      assertThat(client.send("Q.LEN", "jobs")).isEqualTo(":1");
      assertThat(client.send("CLIENT", "LIST")).containsOnlyOnce(" addr=");
    }
  }

  @Test
  void aSnapshot() {
    keep(false, "SET k v", "RPUSH l a b", "SET old v PX 1");
    try (MiniRedis server = load(directory.resolve("dump.rdb"));
        TestClient client = client(server)) {
      assertThat(client.send("GET", "k")).isEqualTo("v");
      assertThat(client.send("LRANGE", "l", "0", "-1")).isEqualTo("[a b]");
      assertThat(client.send("EXISTS", "old")).isEqualTo(":0");
    }
  }

  @Test
  void anAppendOnlyFileByItsDirectoryItsManifestOrOneOfItsFiles() throws Exception {
    keep(true, "SET k v", "INCR n", "INCR n");
    Path files = directory.resolve("appendonlydir");
    Path changes = files.resolve("appendonly.aof.1.incr.aof");
    byte[] before = Files.readAllBytes(changes);
    for (Path path :
        new Path[] {directory, files, files.resolve("appendonly.aof.manifest"), changes}) {
      try (MiniRedis server = load(path);
          TestClient client = client(server)) {
        assertThat(client.send("GET", "n")).as("from %s", path).isEqualTo("2");
        client.send("INCR", "n");
      }
    }
    assertThat(Files.readAllBytes(changes)).isEqualTo(before);
  }

  @Test
  void severalFilesOneAfterTheOther() throws Exception {
    keep(false, "SET k old", "SET other v");
    Path snapshot = directory.resolve("dump.rdb");
    Path text = file("SET k v\nSET third v");
    try (MiniRedis server = MiniRedis.builder().load(text).load(snapshot).start();
        TestClient client = client(server)) {
      assertThat(client.send("GET", "k")).isEqualTo("old");
      assertThat(client.send("DBSIZE")).isEqualTo(":3");
    }
  }

  @Test
  void anInvalidCommandIsReportedWithItsLine() throws Exception {
    assertRefused(file("SET a 1\nSET b"), ":2: ERR wrong number of arguments for 'set' command");
    assertRefused(file("SET a 1\n\nGTE a"), ":3: ERR unknown command 'GTE'");
    assertRefused(file("SET a \"1"), ":1: unbalanced quotes");
    assertRefused(file("LPUSH a 1\nMULTI\nGET a\nEXEC"), ":4: WRONGTYPE");
    assertRefused(file("MULTI\nGET a\n"), ":2: MULTI without EXEC");
    assertRefused(file("BLPOP a 0"), ":1: ERR the command would block");
    assertRefused(directory.resolve("nothing"), ": there is no such file");
    assertRefused(
        Files.createDirectory(directory.resolve("empty")), ": there is no append-only file in");
  }

  @Test
  void damageIsReportedWithItsByte() throws Exception {
    keep(false, "SET k v");
    Path snapshot = directory.resolve("dump.rdb");
    byte[] bytes = Files.readAllBytes(snapshot);
    bytes[bytes.length - 3] ^= 1; // corrupts the checksum
    Files.write(snapshot, bytes);
    assertRefused(snapshot, "dump.rdb, byte ");
    Files.delete(snapshot);
    keep(true, "SET k v");
    Path changes = directory.resolve("appendonlydir/appendonly.aof.1.incr.aof");
    Files.writeString(changes, "*1\r\n$x\r\n", StandardOpenOption.APPEND);
    assertRefused(directory, "appendonly.aof.1.incr.aof, byte ");
  }

  @Test
  @Timeout(60)
  void aFileWithShutdownIsRejected() throws IOException {
    assertRefused(file("SET k v\nSHUTDOWN\n"), ":2: ERR the command would block");
  }

  private static void assertRefused(Path path, String message) {
    assertThatThrownBy(() -> load(path))
        .isInstanceOf(UncheckedIOException.class)
        .hasMessageContaining(path.getFileName().toString())
        .hasMessageContaining(message);
  }

  @Test
  void aServerWithPersistenceLoadsItsOwnFiles() throws Exception {
    Path seed = file("SET a 1");
    assertThatThrownBy(
            () -> MiniRedis.builder().config("dir", directory.toString()).load(seed).start())
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("load(...)");
  }

  /** A second server in the same directory would fail if the first one had locked it. */
  @Test
  void aServerWithoutPersistenceCreatesNoFiles() throws Exception {
    Path seed = file("SET k v");
    MiniRedis.Builder builder =
        MiniRedis.builder().config("appendonly", "no").config("save", "").load(seed);
    try (MiniRedis server = builder.start();
        MiniRedis another = builder.start();
        TestClient client = client(server)) {
      assertThat(another.port()).isPositive();
      assertThat(client.send("GET", "k")).isEqualTo("v");
    }
  }

  @Test
  void settingNamesAreCaseInsensitive() {
    MiniRedis.Builder builder =
        MiniRedis.builder().config("DIR", directory.toString()).config("AppendOnly", "yes");
    try (MiniRedis server = builder.start();
        TestClient client = client(server)) {
      client.send("SET", "k", "v");
    }
    try (MiniRedis server = builder.start();
        TestClient client = client(server)) {
      assertThat(client.send("GET", "k")).isEqualTo("v");
    }
  }
}

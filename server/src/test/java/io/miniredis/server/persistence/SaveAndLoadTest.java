package io.miniredis.server.persistence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.server.EngineAccess;
import io.miniredis.server.MiniRedis;
import io.miniredis.server.engine.clock.ManualClock;
import io.miniredis.server.persistence.snapshot.RdbCheck;
import io.miniredis.server.testing.TestLogs;
import io.miniredis.server.testing.TestServer;
import io.miniredis.testkit.FreePorts;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SaveAndLoadTest {
  @TempDir Path directory;
  private final ManualClock clock = new ManualClock(TestServer.START);
  private final List<AutoCloseable> open = new ArrayList<>();

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable each : open) {
      each.close();
    }
  }

  /** Restarts as after a kill, without a final save. */
  private MiniRedis startAgain(MiniRedis before) {
    EngineAccess.parts(before).persistence().disableSaveAtEnd();
    before.close();
    return start();
  }

  private MiniRedis start(String... settings) {
    MiniRedis.Builder builder =
        MiniRedis.builder()
            .port(0)
            .clock(clock)
            .config("dir", directory.toString())
            .config("appendonly", "no");
    for (int i = 0; i < settings.length; i += 2) {
      builder.config(settings[i], settings[i + 1]);
    }
    MiniRedis server = builder.start();
    open.add(server);
    return server;
  }

  private TestClient client(MiniRedis server) {
    TestClient client = new TestClient("127.0.0.1", server.port());
    open.add(client);
    return client;
  }

  private List<String> files() throws IOException {
    try (Stream<Path> all = Files.list(directory)) {
      return all.map(file -> file.getFileName().toString())
          .filter(name -> !name.endsWith(".lock"))
          .sorted()
          .toList();
    }
  }

  @Test
  void unfinishedSnapshotsAreDeletedAtTheStart() throws IOException {
    Files.writeString(directory.resolve("temp-47110000.rdb"), "the server was killed");
    String living = "temp-" + ProcessHandle.current().parent().orElseThrow().pid() + ".rdb";
    Files.writeString(directory.resolve(living), "of a running Redis");
    Files.writeString(directory.resolve("temp-4712.other.rdb"), "of another server");
    start();
    assertThat(files()).containsExactlyInAnyOrder(living, "temp-4712.other.rdb");
  }

  @Test
  void savedDataSurvivesARestart() throws IOException {
    MiniRedis server = start();
    TestClient client = client(server);
    client.pipeline("SET k v", "RPUSH l a b", "SELECT 5", "SET x y PX 5000");
    assertThat(client.send("SAVE")).isEqualTo("+OK");
    assertThat(files()).containsExactly("dump.rdb");
    TestClient again = client(startAgain(server));
    assertThat(again.send("GET", "k")).isEqualTo("v");
    assertThat(again.send("LRANGE", "l", "0", "-1")).isEqualTo("[a b]");
    again.send("SELECT", "5");
    assertThat(again.send("PTTL", "x")).isEqualTo(":5000");
  }

  @Test
  void expiredKeysAreSkipped() {
    MiniRedis server = start();
    client(server).pipeline("SET a 1 PX 100", "SET b 2", "SAVE");
    clock.advance(Duration.ofSeconds(1));
    TestClient again = client(startAgain(server));
    assertThat(again.send("DBSIZE")).isEqualTo(":1");
    assertThat(again.send("INFO", "persistence"))
        .contains("rdb_last_load_keys_expired:1", "rdb_last_load_keys_loaded:1");
  }

  @Test
  void infoDescribesSaves() {
    TestClient client = client(start());
    client.pipeline("SET a 1", "SET b 2");
    assertThat(client.send("INFO", "persistence"))
        .contains("rdb_changes_since_last_save:2", "rdb_saves:0");
    clock.advance(Duration.ofSeconds(60));
    client.send("SAVE");
    long saved = TestServer.START / 1000 + 60;
    assertThat(client.send("INFO", "persistence"))
        .contains("rdb_changes_since_last_save:0", "rdb_saves:1", "rdb_last_save_time:" + saved);
    assertThat(client.send("LASTSAVE")).isEqualTo(":" + saved);
  }

  @Test
  void aServerWithSavePointsSavesWhenItEnds() throws IOException {
    MiniRedis server = start();
    client(server).send("SET", "k", "v");
    server.close();
    assertThat(files()).containsExactly("dump.rdb");
    assertThat(client(start()).send("GET", "k")).isEqualTo("v");
  }

  @Test
  void aServerWithoutSavePointsDoesNot() throws IOException {
    MiniRedis server = start("save", "");
    client(server).send("SET", "k", "v");
    server.close();
    assertThat(files()).isEmpty();
  }

  @Test
  void optionsOfShutdownDecideWhetherToSave() throws Exception {
    shutDown("SHUTDOWN", "NOSAVE");
    assertThat(files()).isEmpty();
    shutDown("SHUTDOWN");
    assertThat(files()).containsExactly("dump.rdb");
    assertThat(client(start()).send("GET", "k")).isEqualTo("v");
  }

  private void shutDown(String... words) throws InterruptedException {
    CountDownLatch ended = new CountDownLatch(1);
    MiniRedis server =
        MiniRedis.builder()
            .port(0)
            .config("dir", directory.toString())
            .config("appendonly", "no")
            .onShutdown(ended::countDown)
            .start();
    TestClient client = client(server);
    client.send("SET", "k", "v");
    client.write(words);
    assertThat(client.read()).isEqualTo("closed");
    ended.await();
  }

  @Test
  void anEmbeddedServerTouchesNoFilesByDefault() throws IOException {
    Path here = Path.of("dump.rdb").toAbsolutePath();
    assertThat(here).doesNotExist();
    try (MiniRedis server = MiniRedis.builder().port(0).start()) {
      client(server).send("SET", "k", "v");
    }
    assertThat(here).doesNotExist();
  }

  @Test
  void aFailedSaveKeepsOnlyTheOldFile() throws IOException {
    TestClient client = client(start("enable-protected-configs", "yes", "save", ""));
    client.pipeline("SET k v", "SAVE");
    byte[] before = Files.readAllBytes(directory.resolve("dump.rdb"));
    Files.createDirectory(directory.resolve("other"));
    client.send("CONFIG", "SET", "dbfilename", "other");
    assertThat(client.send("SAVE")).isEqualTo("-ERR");
    assertThat(TestLogs.takeErrors()).hasSize(1).first().asString().contains("is a directory");
    assertThat(files()).containsExactly("dump.rdb", "other");
    assertThat(Files.readAllBytes(directory.resolve("dump.rdb"))).isEqualTo(before);
  }

  @ParameterizedTest
  @ValueSource(strings = {"no", "yes"})
  void onlyCommandsWithoutDataRunWhileItLoads(String appendOnly) throws Exception {
    MiniRedis before = start("appendonly", appendOnly);
    TestClient filler = client(before);
    for (int i = 0; i < 1500; i++) {
      filler.send("SET", "key" + i, "v");
    }
    before.close();
    int port = FreePorts.next();
    Thread loading =
        Thread.ofPlatform()
            .start(() ->
                start(
                    "port",
                    Integer.toString(port),
                    "appendonly",
                    appendOnly,
                    "key-load-delay",
                    "20000",
                    "enable-protected-configs",
                    "yes"));
    try (TestClient client = connect(port)) {
      assertThat(client.send("GET", "key1"))
          .isEqualTo("-LOADING Redis is loading the dataset in memory");
      assertThat(client.send("INFO", "persistence")).contains("loading:1", "loading_total_bytes:");
      assertThat(client.send("CONFIG", "SET", "dir", "other")).startsWith("-LOADING");
      assertThat(client.send("CONFIG", "SET", "key-load-delay", "0")).isEqualTo("+OK");
      loading.join();
      assertThat(client.send("GET", "key1")).isEqualTo("v");
      assertThat(client.send("INFO", "persistence")).contains("loading:0");
    }
  }

  private static TestClient connect(int port) {
    while (true) {
      try {
        return new TestClient("127.0.0.1", port);
      } catch (UncheckedIOException e) {
        LockSupport.parkNanos(100_000); // not listening yet
      }
    }
  }

  @Test
  void anInvalidFileIsRejectedWithOneLineAndNotChanged() throws IOException {
    refuse("What is this?", ", byte 0: not an RDB file: it does not begin with REDIS");
    refuse("REDIS", ", byte 0: not an RDB file: it is too short for a header");
    refuse("REDIS00x1", ", byte 5: an invalid version number");
    refuse("REDIS0099", ", byte 5: the version 99 of the format, where 1 to 17 are known");
    refuse("REDIS0009\376\020\000\001k\001v", "keys of database 16, but there are only 16");
    refuse("REDIS0009\010\001k\001v", "a value of the unknown type 8 (of the key \"k\")");
    refuse(
        "REDIS0009\000\001k\201\177\377\377\377\377\377\377\377",
        "a string of 9223372036854775807 bytes");
    refuse("REDIS0003\000\001k\001v\000\001k\001v\377", "the key \"k\" is in the file twice");
    refuse("REDIS0003\377more", ", byte 10: there are 4 bytes after the end of the data");
    refuse(
        "REDIS0009\377\001\000\000\000\000\000\000\000",
        ", byte 10: RDB CRC error: the checksum is 1 but");
  }

  private void refuse(String bytes, String problem) throws IOException {
    Path file = directory.resolve("dump.rdb");
    byte[] content = bytes.getBytes(StandardCharsets.ISO_8859_1);
    Files.write(file, content);
    assertThatThrownBy(this::start)
        .isInstanceOf(UncheckedIOException.class)
        .cause()
        .hasMessageStartingWith(file.toString())
        .hasMessageContaining(problem)
        .hasMessageContaining("restore a backup")
        .hasMessageNotContaining("\n");
    assertThat(Files.readAllBytes(file)).isEqualTo(content);
  }

  @Test
  void aDirectoryInPlaceOfTheFileIsRejected() throws IOException {
    Files.createDirectory(directory.resolve("dump.rdb"));
    assertThatThrownBy(this::start)
        .hasMessageContaining("is a directory where a data file should be");
  }

  @Test
  void aFileIsCheckedWithoutAServer() throws IOException {
    client(start()).pipeline("SET k v EX 10", "SADD s a", "SAVE");
    List<String> lines = new ArrayList<>();
    assertThat(RdbCheck.check(directory.resolve("dump.rdb"), lines::add)).isTrue();
    assertThat(lines).contains("RDB version 10", "2 keys, 1 of them expire", "  set: 1");
    byte[] damaged = Files.readAllBytes(directory.resolve("dump.rdb"));
    damaged[damaged.length - 1] ^= 1;
    Files.write(directory.resolve("damaged"), damaged);
    assertThat(RdbCheck.check(directory.resolve("damaged"), lines::add)).isFalse();
    assertThat(lines).anyMatch(line -> line.startsWith("DAMAGED: ") && line.contains("checksum"));
    assertThat(RdbCheck.check(directory.resolve("none"), lines::add)).isFalse();
  }

  @Test
  void aReloadWithoutFlushReplacesLibrariesOnlyWithMerge() {
    TestClient client = client(start("enable-debug-command", "yes"));
    client.send(
        "FUNCTION", "LOAD", "#!lua name=l\nredis.register_function('f', function() return 1 end)");
    assertThat(client.send("DEBUG", "RELOAD", "NOFLUSH")).startsWith("-ERR Error trying to load");
    assertThat(client.pipeline("DEBUG RELOAD NOFLUSH MERGE", "DEBUG RELOAD", "FCALL f 0"))
        .containsExactly("+OK", "+OK", ":1");
  }

  @Test
  void aShutdownBeforeTheLoadKeepsTheFile() {
    MiniRedis first = start();
    client(first).send("SET", "k", "v");
    first.close();
    MiniRedis ended =
        EngineAccess.onListening(
                MiniRedis.builder().config("dir", directory.toString()),
                server -> server.shutDown(List.of("save")))
            .start();
    assertThat(ended.isRunning()).isFalse();
    assertThat(client(start()).send("GET", "k")).isEqualTo("v");
  }
}

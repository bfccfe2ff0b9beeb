package io.miniredis.server.persistence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.server.EngineAccess;
import io.miniredis.server.MiniRedis;
import io.miniredis.server.engine.clock.ManualClock;
import io.miniredis.server.engine.memory.MemoryBudget;
import io.miniredis.server.engine.memory.MemoryPurpose;
import io.miniredis.server.testing.TestServer;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** All changes are there after a restart. */
class AppendOnlyFileTest {
  @TempDir Path directory;
  private final ManualClock clock = new ManualClock(TestServer.START);
  private final List<AutoCloseable> open = new ArrayList<>();

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable each : open) {
      each.close();
    }
  }

  private MiniRedis start(String... settings) {
    MiniRedis.Builder builder =
        MiniRedis.builder()
            .port(0)
            .clock(clock)
            .config("dir", directory.toString())
            .config("appendonly", "yes")
            .config("enable-debug-command", "yes")
            .config("save", "");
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
    try (Stream<Path> all = Files.list(directory.resolve("appendonlydir"))) {
      return all.map(file -> file.getFileName().toString())
          .filter(name -> !name.endsWith(".reserve"))
          .sorted()
          .toList();
    }
  }

  private Path file(String name) {
    return directory.resolve("appendonlydir").resolve(name);
  }

  private String digest(TestClient client) {
    return client.send("DEBUG", "DIGEST");
  }

  /** Waits for the end of background jobs. */
  private static void awaitQuiet(MiniRedis server) {
    Await.until(
        "nothing is written in the background",
        () -> {
          EngineAccess.of(server).serverCron().tick();
          PersistenceInfo info = EngineAccess.parts(server).persistence().info();
          return !info.isSaving() && !info.isRewriting() && !info.isRewriteScheduled();
        });
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SET k v",
        "SORT l STORE k",
        "SUNIONSTORE k s",
        "GEOSEARCHSTORE k g FROMLONLAT 1 1 BYRADIUS 1 km",
        "HIMPORT SET k fields v",
        "GETEX k EX 100"
      })
  void protectionFromEvictionSurvivesNewValuesAndARestart(String command) throws Exception {
    MiniRedis server = start();
    TestClient client = client(server);
    client.pipeline("RPUSH l 1", "SADD s a", "GEOADD g 1 1 a", "HIMPORT PREPARE fields f");
    client.pipeline(command.startsWith("HIMPORT") ? "HSET k f 1" : "SET k 1");
    client.pipeline("BLESS SET k NO-EVICT", command);
    assertThat(client.send("BLESS", "GET", "k")).isEqualTo("[NO-EVICT]");
    server.close();
    assertThat(client(start()).send("BLESS", "GET", "k")).isEqualTo("[NO-EVICT]");
  }

  @Test
  void changesSurviveARestart() throws Exception {
    MiniRedis server = start();
    TestClient client = client(server);
    client.pipeline(
        "SET k v",
        "RPUSH l a b c",
        "LPOP l",
        "SET t x PX 5000",
        "SELECT 5",
        "HSET h f v",
        "MULTI",
        "SET a 1",
        "INCR a",
        "EXEC",
        "SPOP none",
        "SADD s 1 2 3 4",
        "SPOP s 2");
    String digest = digest(client);
    server.close();
    assertThat(files())
        .containsExactly(
            "appendonly.aof.1.base.rdb", "appendonly.aof.1.incr.aof", "appendonly.aof.manifest");
    TestClient again = client(start());
    assertThat(digest(again)).isEqualTo(digest);
    assertThat(again.send("PTTL", "t")).isEqualTo(":5000");
  }

  @Test
  void keysThatHaveExpiredMeanwhileAreGone() {
    MiniRedis server = start();
    client(server).pipeline("SET a 1 PX 100", "SET b 2", "INCR b");
    server.close();
    clock.advance(Duration.ofSeconds(1));
    TestClient again = client(start());
    assertThat(again.send("GET", "a")).isEqualTo("nil");
    assertThat(again.send("GET", "b")).isEqualTo("3");
  }

  @Test
  void commandsForbiddenToClientsAreReplayed() {
    for (int i = 0; i < 2; i++) {
      MiniRedis.Builder builder =
          MiniRedis.builder()
              .port(0)
              .clock(clock)
              .config("dir", directory.toString())
              .config("appendonly", "yes")
              .config("save", "")
              .config("rename-command", "DEL", "")
              .config("rename-command", "HDEL", "gone")
              .config("rename-command", "XGROUP", "");
      MiniRedis server = builder.start();
      open.add(server);
      TestClient client = client(server);
      assertThat(client.send("EXISTS", "a", "h")).isEqualTo(":0");
      assertThat(client.send("DEL", "a")).startsWith("-ERR unknown command");
      client.pipeline("SET a 1 PX 100", "HSET h f 1", "HPEXPIRE h 100 FIELDS 1 f");
      clock.advance(Duration.ofSeconds(1));
      Await.until(
          "they have gone by themselves",
          () -> {
            EngineAccess.of(server).serverCron().tick();
            return client.send("EXISTS", "a", "h").equals(":0");
          });
      server.close();
    }
  }

  @Test
  void countersInExpiredKeysAreReplayedCorrectly() {
    MiniRedis server = start();
    client(server).pipeline("SET a 5 PX 100");
    server.close();
    server = start();
    client(server).pipeline("INCR a", "PERSIST a");
    server.close();
    clock.advance(Duration.ofDays(1));
    assertThat(client(start()).send("GET", "a")).isEqualTo("6");
  }

  @Test
  void aRewriteKeepsAllDataAndDeletesTheOldFiles() throws Exception {
    MiniRedis server = start();
    TestClient client = client(server);
    client.pipeline("SET a 1 PX 100000", "SELECT 2", "RPUSH l a b c", "INCR n");
    assertThat(client.send("BGREWRITEAOF"))
        .isEqualTo("+Background append only file rewriting started");
    awaitQuiet(server);
    client.pipeline("INCR n", "SELECT 0", "SET b 2");
    String digest = digest(client);
    server.close();
    assertThat(files())
        .containsExactly(
            "appendonly.aof.2.base.rdb", "appendonly.aof.2.incr.aof", "appendonly.aof.manifest");
    assertThat(digest(client(start()))).isEqualTo(digest);
  }

  @Test
  void aRewriteWhileItIsOffWritesTheCurrentData() {
    MiniRedis server = start("appendonly", "no");
    TestClient client = client(server);
    client.pipeline("SET a 1", "BGREWRITEAOF");
    awaitQuiet(server);
    client.pipeline("SET b 1");
    server.close();
    assertThat(client(start()).send("MGET", "a", "b")).isEqualTo("[1 nil]");
  }

  @Test
  void itIsRewrittenAutomaticallyWhenItHasGrown() throws Exception {
    MiniRedis server = start("auto-aof-rewrite-min-size", "10kb");
    TestClient client = client(server);
    for (int i = 0; i < 100; i++) {
      client.send("SET", "k", "x".repeat(1000));
    }
    Await.until(
        "it is rewritten",
        () -> {
          clock.advance(Duration.ofSeconds(2));
          EngineAccess.of(server).serverCron().tick();
          PersistenceInfo info = EngineAccess.parts(server).persistence().info();
          // there may have been other rewrites in between
          return info.rewrites() > 0 && info.appendedBytes() < 10_000;
        });
    assertThat(client.send("STRLEN", "k")).isEqualTo(":1000");
  }

  @Test
  void itCanBeTurnedOnAndOff() throws Exception {
    MiniRedis server = start("appendonly", "no");
    TestClient client = client(server);
    client.pipeline("SET before 1");
    assertThat(client.send("CONFIG", "SET", "appendonly", "yes")).isEqualTo("+OK");
    awaitQuiet(server);
    client.pipeline("SET on 1");
    client.send("CONFIG", "SET", "appendonly", "no");
    Await.until("it is off", () -> !EngineAccess.parts(server).persistence().info().isAppending());
    client.pipeline("SET off 1");
    client.send("CONFIG", "SET", "appendonly", "yes");
    awaitQuiet(server);
    client.pipeline("SET again 1");
    server.close();
    assertThat(client(start()).send("DBSIZE")).isEqualTo(":4");
  }

  /** Each command reserves memory before it allocates, and releases it. */
  @Test
  @Tag("slow")
  void loadingLeavesNoMemoryReserved() throws Exception {
    MiniRedis server = start();
    TestClient client = client(server);
    client.pipeline("SETBIT bits 33554431 1");
    for (int i = 0; i < 20; i++) {
      assertThat(client.pipeline("BITOP NOT inverted bits")).containsExactly(":4194304");
    }
    server.close();
    server = start();
    assertThat(client(server).pipeline("BITCOUNT inverted")).containsExactly(":33554431");
    MemoryBudget memory = EngineAccess.of(server).memory();
    assertThat(memory.hardLimit() - memory.room(MemoryPurpose.WORKING)).isLessThan(32 << 20);
  }

  @Test
  void largeAndSmallChangesKeepTheirOrder() throws Exception {
    MiniRedis server = start();
    String large = "x".repeat(600_000);
    client(server)
        .pipeline(
            "APPEND k a",
            "APPEND k " + large,
            "APPEND k b",
            "APPEND k " + large,
            "APPEND k " + large,
            "APPEND k c");
    server.close();
    assertThat(client(start()).send("GET", "k")).isEqualTo("a" + large + "b" + large + large + "c");
  }

  @Test
  void theFirstAppendOnlyFileBeginsWithTheSnapshot() throws Exception {
    MiniRedis server = start("appendonly", "no");
    client(server).pipeline("SET a 1", "SAVE");
    server.close();
    server = start();
    assertThat(client(server).send("GET", "a")).isEqualTo("1");
    client(server).pipeline("INCR a");
    server.close();
    assertThat(client(start()).send("GET", "a")).isEqualTo("2");
  }

  @Test
  void withAlwaysRepliesWaitForFsync() throws Exception {
    MiniRedis server = start("appendfsync", "always");
    TestClient client = client(server);
    client.pipeline("SET a 1", "INCR a", "QUIT");
    TestClient waiting = client(server);
    waiting.write("BLPOP", "l", "0");
    client(server).pipeline("RPUSH l x");
    assertThat(waiting.read()).isEqualTo("[l x]");
    Path copy = directory.resolve("copy"); // the state after a crash at this moment
    Files.createDirectories(copy.resolve("appendonlydir"));
    for (String name : files()) {
      Files.copy(file(name), copy.resolve("appendonlydir").resolve(name));
    }
    MiniRedis crashed = start("dir", copy.toString());
    assertThat(client(crashed).send("GET", "a")).isEqualTo("2");
    assertThat(client(crashed).send("EXISTS", "l")).isEqualTo(":0");
  }

  @Test
  void itCanContainTimestamps() throws Exception {
    MiniRedis server = start("aof-timestamp-enabled", "yes");
    TestClient client = client(server);
    client.pipeline("SET a 1", "SET b 2");
    clock.advance(Duration.ofMillis(2500));
    client.pipeline("MULTI", "INCR a", "INCR b", "EXEC");
    client.pipeline("CONFIG SET aof-timestamp-enabled no");
    clock.advance(Duration.ofSeconds(10));
    client.pipeline("INCR a");
    String digest = digest(client);
    server.close();
    assertThat(Files.readAllLines(file("appendonly.aof.1.incr.aof")))
        .filteredOn(line -> line.startsWith("#TS"))
        .containsExactly("#TS:1700000000", "#TS:1700000002");
    assertThat(Files.readString(file("appendonly.aof.1.incr.aof")))
        .containsPattern("^#B\\w+\r\n#TS:1700000000");
    assertThat(digest(client(start()))).isEqualTo(digest);
  }

  @Test
  void anIncompleteEndIsTruncated() throws Exception {
    MiniRedis server = start();
    client(server).pipeline("SET a 1");
    server.close();
    Path changes = file("appendonly.aof.1.incr.aof");
    long whole = Files.size(changes);
    Files.writeString(changes, "*3\r\n$3\r\nSET\r\n$1\r\na", StandardOpenOption.APPEND);
    server = start();
    assertThat(client(server).send("GET", "a")).isEqualTo("1");
    server.close();
    assertThat(Files.size(changes)).isEqualTo(whole);
    server = start("rdb-key-save-delay", "100000000");
    client(server).pipeline("BGREWRITEAOF"); // begins another file, and is cancelled
    server.close();
    whole += "#E\r\n".length();
    server = start();
    client(server).pipeline("SET b 1");
    server.close();
    Files.writeString(changes, "*3\r\n$3\r\nSET", StandardOpenOption.APPEND);
    assertThatThrownBy(() -> start()) // another file follows it now
        .hasMessageContaining("appendonly.aof.1.incr.aof, byte " + whole)
        .hasMessageContaining("Unexpected end of file reading the append only file");
  }

  /** The state after a crash between a rewrite's manifest and its snapshot. */
  @Test
  void anEmptyLastFileIsReusedAndTheOneBeforeMarked() throws Exception {
    MiniRedis server = start();
    client(server).pipeline("SET a 1");
    server.close();
    Files.writeString(
        file("appendonly.aof.manifest"),
        "file appendonly.aof.1.base.rdb seq 1 type b\n"
            + "file appendonly.aof.1.incr.aof seq 1 type i end marked\n"
            + "file appendonly.aof.2.incr.aof seq 2 type i end marked\n");
    Files.createFile(file("appendonly.aof.2.incr.aof"));
    server = start();
    client(server).pipeline("INCR a");
    server.close();
    assertThat(files()).contains("appendonly.aof.2.incr.aof").hasSize(4);
    assertThat(client(start()).send("GET", "a")).isEqualTo("2");
  }

  @Test
  void anIncompleteEndIsRejectedIfConfigured() throws Exception {
    MiniRedis server = start();
    client(server).pipeline("SET a 1");
    server.close();
    Files.writeString(
        file("appendonly.aof.1.incr.aof"), "*3\r\n$3\r\nSET", StandardOpenOption.APPEND);
    assertThatThrownBy(() -> start("aof-load-truncated", "no"))
        .hasMessageContaining("Unexpected end of file reading the append only file");
  }

  @ParameterizedTest
  @ValueSource(strings = {"*1\r\n$7\r\nNOTHING\r\n", "*1\r\n$3\r\nSET\r\n", "hello"})
  void invalidCommandsAreRejected(String text) throws Exception {
    MiniRedis server = start();
    client(server).pipeline("SET a 1");
    server.close();
    Path changes = file("appendonly.aof.1.incr.aof");
    byte[] before = Files.readAllBytes(changes);
    Files.writeString(changes, text, StandardOpenOption.APPEND);
    byte[] damaged = Files.readAllBytes(changes);
    assertThatThrownBy(() -> start())
        .hasMessageContaining(changes + ", byte " + before.length)
        .hasMessageContaining("check-aof");
    assertThat(Files.readAllBytes(changes)).isEqualTo(damaged);
  }

  @Test
  void aManifestWithAMissingFileIsRejected() throws Exception {
    MiniRedis server = start();
    client(server).pipeline("SET a 1");
    server.close();
    Files.delete(file("appendonly.aof.1.base.rdb"));
    assertThatThrownBy(() -> start())
        .hasMessageContaining(
            "appendonly.aof.1.base.rdb is listed in the manifest: No such file or directory");
    Files.writeString(file("appendonly.aof.manifest"), "what is this\n");
    assertThatThrownBy(() -> start()).hasMessageContaining("appendonly.aof.manifest: line 1");
  }

  @Test
  void theSingleFileOfOldVersionsIsMigrated() throws Exception {
    Files.writeString(
        directory.resolve("appendonly.aof"),
        "*2\r\n$6\r\nSELECT\r\n$1\r\n0\r\n*3\r\n$3\r\nSET\r\n$1\r\na\r\n$1\r\n1\r\n");
    MiniRedis server = start();
    assertThat(client(server).send("INCR", "a")).isEqualTo(":2");
    server.close();
    assertThat(client(start()).send("GET", "a")).isEqualTo("2");
    assertThat(Files.exists(directory.resolve("appendonly.aof"))).isFalse();
  }

  @Test
  void debugLoadaofReloadsFunctions() {
    TestClient client = client(start());
    client.send(
        "FUNCTION", "LOAD", "#!lua name=l\nredis.register_function('f', function() return 1 end)");
    assertThat(client.send("DEBUG", "LOADAOF")).isEqualTo("+OK");
    assertThat(client.send("FCALL", "f", "0")).isEqualTo(":1");
  }

  @Test
  void aKeyThatIsExpiredAtDebugReloadIsDeletedInItToo() {
    TestClient client = client(start());
    client.pipeline("DEBUG SET-ACTIVE-EXPIRE 0", "SET k old PX 5");
    clock.advance(Duration.ofSeconds(1));
    client.pipeline("DEBUG RELOAD", "RPUSH k new");

    assertThat(client.send("DEBUG", "LOADAOF")).isEqualTo("+OK");
    assertThat(client.send("LPOP", "k")).isEqualTo("new");
  }

  @Test
  void debugLoadaofReloadsIt() {
    MiniRedis server = start();
    TestClient client = client(server);
    client.pipeline("SET a 1", "SELECT 1", "RPUSH l a b");
    String digest = digest(client);
    assertThat(client.send("DEBUG", "LOADAOF")).isEqualTo("+OK");
    assertThat(digest(client)).isEqualTo(digest);
    client.pipeline("RPOP l");
    String after = digest(client);
    server.close();
    assertThat(digest(client(start()))).isEqualTo(after);
    assertThat(new String(bytes(), StandardCharsets.ISO_8859_1)).containsOnlyOnce("RPUSH");
  }

  /** Clients may send that many, and the effects of one command may be as long. */
  @Test
  @Tag("slow")
  void aCommandWithMoreThanAMillionArgumentsIsReplayed() {
    TestClient client = client(start());
    String[] push = new String[2 + (1 << 20)];
    Arrays.fill(push, "e");
    push[0] = "RPUSH";
    assertThat(client.send(push)).isEqualTo(":" + (1 << 20));
    assertThat(client.send("DEBUG", "LOADAOF")).isEqualTo("+OK");
    assertThat(client.send("LLEN", "e")).isEqualTo(":" + (1 << 20));
  }

  private byte[] bytes() {
    try {
      return Files.readAllBytes(file("appendonly.aof.1.incr.aof"));
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void infoDescribesIt() {
    TestClient client = client(start());
    assertThat(client.send("INFO", "persistence"))
        .contains("aof_enabled:1", "aof_last_write_status:ok", "aof_base_size:");
  }

  @Test
  void aRestartContinuesTheLastFileAlsoAfterCommandsWithoutAChecksum() throws Exception {
    Path changes = file("appendonly.aof.1.incr.aof");
    for (int i = 0; i < 3; i++) {
      try (MiniRedis server = start()) {
        assertThat(client(server).send("INCR", "n")).isEqualTo(":" + (i + 1));
      }
      Files.writeString(
          changes,
          TestClient.encode("SELECT", "1") + TestClient.encode("SET", "k", "foreign"),
          StandardOpenOption.APPEND);
    }
    assertThat(files()).hasSize(3);
    Files.writeString(changes, Files.readString(changes).replaceFirst("INCR", "DECR"));
    assertThatThrownBy(() -> start()).hasMessageContaining("checksum");
  }

  @Test
  void filesOfDifferentNamesShareTheirDirectory() throws Exception {
    client(start("appendfilename", "appendonly.aof2")).send("SET", "k", "v");
    Path unfinished = Files.createFile(file("temp-appendonly.aof2-base"));
    assertThat(client(start()).send("DBSIZE")).isEqualTo(":0");
    assertThat(unfinished).exists();
    assertThatThrownBy(() -> start("appendfilename", "appendonly.aof2"))
        .hasMessageContaining("is used by another server");
  }

  @Test
  void aPayloadWithAnIgnoredChecksumSurvivesARestart() {
    String payload = "\0\1v\n\0" + "checksum";
    MiniRedis server = start();
    TestClient client = client(server);
    assertThat(client.send("RESTORE", "k", "0", payload)).contains("checksum are wrong");
    client.send("DEBUG", "SET-SKIP-CHECKSUM-VALIDATION", "1");
    assertThat(client.send("RESTORE", "k", "0", payload)).isEqualTo("+OK");
    server.close();
    assertThat(client(start()).send("GET", "k")).isEqualTo("v");
  }

  @Test
  void sanitizingRejectsUnsortedExpiriesOfClientsButNotOfTheFile() {
    String fields = "\1\1\1\1\0\1" + "\2\1\2\1\5\1"; // 1 without an expiry, then 2 with one
    String payload =
        "\31\5" + "\0".repeat(7) + "\23\23\0\0\0\6\0" + fields + "\377\14" + "\0".repeat(9);
    MiniRedis server = start();
    assertThat(client(server).send("RESTORE", "k", "0", payload)).isEqualTo("+OK");
    server.close();
    TestClient client = client(start("sanitize-dump-payload", "yes"));
    assertThat(client.send("HGET", "k", "1")).isEqualTo("1");
    assertThat(client.send("RESTORE", "other", "0", payload)).isEqualTo("-ERR Bad data format");
  }

  @Test
  void aDelayedWriteDelaysTheReplyWithAlways() {
    TestClient client = client(start("appendfsync", "always"));
    assertThat(client.send("DEBUG", "AOF-FLUSH-SLEEP", "50000")).isEqualTo("+OK");
    client.send("SET", "k", "v");
    assertThat(file("appendonly.aof.1.incr.aof")).isNotEmptyFile();
  }

  @Test
  void anEmptyPlainListNodeIsRejected() {
    TestClient client = client(start());
    String footer = "\n" + "\0".repeat(9);
    assertThat(client.send("RESTORE", "k", "0", "\22\1\1\0" + footer))
        .isEqualTo("-ERR Bad data format");
    assertThat(client.send("RESTORE", "k", "0", "\22\1\1\1x" + footer)).isEqualTo("+OK");
  }

  @Test
  void missingReplicasDoNotStopTheReplay() {
    MiniRedis server = start();
    client(server).send("SET", "k", "v");
    server.close();
    assertThat(client(start("min-replicas-to-write", "1")).send("GET", "k")).isEqualTo("v");
  }
}

package io.miniredis.server.persistence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.server.MiniRedis;
import io.miniredis.server.testing.TestLogs;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A server that keeps its files has an append-only file, unless its settings ask for none. */
class AppendOnlyDefaultTest {
  @TempDir Path directory;

  @AfterEach
  void forgetWarnings() {
    TestLogs.takeWarnings();
  }

  /** Settings are separated by semicolons; one without a value has the empty one. */
  private static MiniRedis.Builder with(MiniRedis.Builder builder, String settings) {
    for (String setting : settings.split(";", -1)) {
      String[] words = setting.strip().split(" ", 2);
      if (!words[0].isEmpty()) {
        builder.config(words[0], words.length == 1 ? "" : words[1]);
      }
    }
    return builder;
  }

  private MiniRedis.Builder inDirectory(String settings) {
    return with(MiniRedis.builder().config("dir", directory.toString()), settings);
  }

  private static String send(MiniRedis server, String... command) {
    try (TestClient client = new TestClient("127.0.0.1", server.port())) {
      return client.send(command);
    }
  }

  private static boolean appends(MiniRedis server) {
    boolean isOn = send(server, "INFO", "persistence").contains("aof_enabled:1");
    assertThat(send(server, "CONFIG", "GET", "appendonly")).contains(isOn ? " yes" : " no");
    return isOn;
  }

  private static void stopWithoutSnapshot(MiniRedis server) {
    try (TestClient client = new TestClient("127.0.0.1", server.port())) {
      client.write("SHUTDOWN", "NOSAVE");
      Await.until("it has stopped", () -> !server.isRunning());
    }
  }

  @ParameterizedTest(name = "settings: {0}")
  @CsvSource({
    "'',                                  true,  nothing",
    "save 60 1,                           true,  nothing",
    "appendfsync always,                  true,  nothing",
    "no-appendfsync-on-rewrite yes,       true,  nothing",
    "appendfsync no,                      true,  since-fsync",
    "appendonly no,                       false, since-snapshot",
    "save,                                false, everything",
    "save; appendonly yes,                true,  nothing",
  })
  void aServerWithADirectory(String settings, boolean appends, String crashLoses) {
    try (MiniRedis server = inDirectory(settings).start()) {
      send(server, "Q.PUT", "q", "job");

      assertThat(appends(server)).isEqualTo(appends);
      assertThat(Files.exists(directory.resolve("appendonlydir"))).isEqualTo(appends);
      assertThat(send(server, "Q.INFO", "q")).contains("crash-loses " + crashLoses);
      stopWithoutSnapshot(server);
    }
    try (MiniRedis server = inDirectory(settings).start()) {
      assertThat(send(server, "EXISTS", "q")).isEqualTo(appends ? ":1" : ":0");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "save 60 1", "appendonly yes", "appendonly yes; appendfsync always"})
  void aServerWithoutADirectorySaysThatNothingSurvives(String settings) {
    try (MiniRedis server = with(MiniRedis.builder(), settings).start()) {
      send(server, "Q.PUT", "q", "job");

      assertThat(appends(server)).isEqualTo(settings.contains("appendonly"));
      assertThat(send(server, "Q.INFO", "q")).contains("crash-loses everything");
    }
  }

  @Test
  void serversThatDifferInDbfilenameShareADirectory() {
    List<String> all = List.of("dbfilename a.rdb", "", "dbfilename b.rdb; appendonly yes");
    for (int start = 1; start <= 2; start++) {
      try (MiniRedis first = inDirectory(all.get(0)).start();
          MiniRedis second = inDirectory(all.get(1)).start();
          MiniRedis third = inDirectory(all.get(2)).start()) {
        int step = 1;
        for (MiniRedis server : List.of(first, second, third)) {
          assertThat(send(server, "INCRBY", "n", "" + step)).isEqualTo(":" + start * step);
          stopWithoutSnapshot(server);
          step *= 10;
        }
      }
    }
    assertThat(directory.toFile().list((parent, name) -> !name.startsWith(".")))
        .containsExactlyInAnyOrder("a.rdb.appendonlydir", "appendonlydir", "b.rdb.appendonlydir");
  }

  @Test
  void theDefaultLeavesAppendonlydirToAServerThatHadIt() {
    String earlier = "dbfilename b.rdb; appendonly yes";
    try (MiniRedis server = inDirectory(earlier).start()) {
      send(server, "SET", "k", "earlier");
      stopWithoutSnapshot(server);
    }

    try (MiniRedis byDefault = inDirectory("").start();
        MiniRedis server = inDirectory(earlier).start()) {
      assertThat(send(byDefault, "EXISTS", "k")).isEqualTo(":0");
      assertThat(appends(byDefault)).isTrue();
      assertThat(send(server, "GET", "k")).isEqualTo("earlier");
    }
  }

  /** The restart has the same arguments, but for those that the file has taken over. */
  @ParameterizedTest(name = "file: {0}, arguments: {1}, CONFIG SET {2}")
  @CsvSource({
    "'',             '',             '',                   true,  false",
    "'',             '',             maxmemory 100mb,      true,  false",
    "'',             '',             appendonly no,        false, true",
    "'',             '',             save,                 true,  true",
    "'',             '',             dbfilename other.rdb, true,  true",
    "'',             appendonly no,  '',                   false, true",
    "'',             appendonly yes, '',                   true,  true",
    "'',             save,           '',                   false, false",
    "'',             save,           appendonly yes,       true,  true",
    "save \"\",      '',             save 60 1,            false, true",
    "appendonly no,  '',             '',                   false, true",
    "appendonly no,  '',             appendonly yes,       true,  true",
    "appendonly yes, '',             appendonly no,        false, true",
  })
  void afterConfigRewriteARestartAppendsExactlyIfTheServerDid(
      String line, String arguments, String change, boolean appends, boolean hasLine)
      throws IOException {
    Path file = directory.resolve("redis.conf");
    Files.write(file, List.of("dir '" + directory + "'", "enable-protected-configs yes", line));
    try (MiniRedis server = with(MiniRedis.builder().configFile(file).port(0), arguments).start()) {
      if (!change.isEmpty()) {
        String[] words = (change + " ").split(" ", 2);
        assertThat(send(server, "CONFIG", "SET", words[0], words[1].strip())).isEqualTo("+OK");
      }
      Await.until(
          "the change is complete",
          () -> {
            String info = send(server, "INFO", "persistence");
            return info.contains("aof_rewrite_in_progress:0")
                && info.contains("aof_enabled:" + (appends ? 1 : 0));
          });
      send(server, "SET", "k", "v");
      assertThat(send(server, "CONFIG", "REWRITE")).isEqualTo("+OK");
      stopWithoutSnapshot(server);
    }

    assertThat(Files.readString(file).contains("appendonly ")).isEqualTo(hasLine);
    try (MiniRedis server = MiniRedis.builder().configFile(file).start()) {
      assertThat(appends(server)).isEqualTo(appends);
      assertThat(send(server, "EXISTS", "k")).isEqualTo(appends ? ":1" : ":0");
    }
  }

  @Test
  void aStartThatCannotWriteNamesTheWaysOut() throws IOException {
    Files.createFile(directory.resolve("appendonlydir")); // permissions would not stop root

    assertThatThrownBy(inDirectory("")::start)
        .hasMessageContainingAll("appendonlydir", "--dir", "--save \"\"");

    inDirectory("save").start().close();
  }

  @Test
  void aReplicaStopsDuringItsFirstBaseAndKeepsTheData() {
    try (MiniRedis master = MiniRedis.start()) {
      send(master, "MSET", "a", "1", "b", "2");
      try (MiniRedis replica = inDirectory("").start();
          TestClient client = new TestClient("127.0.0.1", replica.port())) {
        client.send("SET", "former", "1");
        client.send("CONFIG", "SET", "rdb-key-save-delay", "300000");
        client.send("REPLICAOF", "127.0.0.1", "" + master.port());
        Await.until("it has the data", () -> client.send("GET", "b").equals("2"));

        client.write("SHUTDOWN");

        Await.until("it has stopped", () -> !replica.isRunning());
      }
    }
    try (MiniRedis server = inDirectory("").start()) {
      assertThat(send(server, "MGET", "a", "b", "former")).isEqualTo("[1 2 nil]");
    }
  }
}

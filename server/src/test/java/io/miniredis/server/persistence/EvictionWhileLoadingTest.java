package io.miniredis.server.persistence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.server.engine.LocalEngine;
import io.miniredis.server.engine.memory.HeapLimits;
import io.miniredis.server.persistence.disk.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A cache starts on files with more data than its heap holds. Each key is right, or absent. */
@Tag("slow")
class EvictionWhileLoadingTest {
  private static final int KEYS = 300;
  private static final int LENGTH = 20_000; // together 6 MB
  private static final int SMALL = 4 << 20;
  private static final int LARGE = 64 << 20;
  private static final String FILL = "SET k# " + "x".repeat(LENGTH);
  private static final String EXPIRE = "PEXPIREAT k# 4102444800000";
  private static final String LRU = "maxmemory-policy allkeys-lru";

  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource({
    "allkeys-lru, no",
    "allkeys-random, no",
    "volatile-ttl, no",
    "allkeys-lfu, yes",
    "volatile-lru, yes"
  })
  void keepsQueuesAndWhatThePolicySpares(String policy, String appendonly) throws IOException {
    run(
        LARGE,
        List.of("appendonly " + appendonly),
        client -> {
          List.of(
                  "Q.PUT q job",
                  "SET blessed v EX 999",
                  "BLESS SET blessed NO-EVICT",
                  "SET lasting v")
              .forEach(client::send);
          forEachKey(FILL + ";" + EXPIRE).forEach(client::send);
        });

    run(
        SMALL,
        List.of("appendonly " + appendonly, "maxmemory-policy " + policy),
        client -> {
          assertThat(client.send("EXISTS q blessed")).isEqualTo(":2");
          if (policy.startsWith("volatile")) {
            assertThat(client.send("GET lasting")).isEqualTo("v");
          }
          assertThat(ask(client, "STRLEN k#")).containsOnly(":0", ":" + LENGTH);
        });
  }

  /** The commands follow the keys in the file. They run for each key, whose number is #. */
  @ParameterizedTest(name = "{0}: {1}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          allkeys-lru  | APPEND k# y                         | STRLEN k# | :0 :20001
          allkeys-lru  | SET k# y XX                         | STRLEN k# | :0 :1
          allkeys-lru  | SET k# y;APPEND k# y                | STRLEN k# | :2
          allkeys-lru  | DEL k#;INCR k#                      | STRLEN k# | :1
          allkeys-lru  | DEL k#;Q.PUT k# job                 | EXISTS k# | :1
          allkeys-lru  | SET d# old;RENAME k# d#;APPEND d# y | STRLEN d# | :0 :20001
          allkeys-lru  | BITOP OR d# k# none;DEL k#          | STRLEN d# | :0 :20000
          allkeys-lru  | MOVE k# 1;SELECT 1;APPEND k# y;MOVE k# 0;SELECT 0 | STRLEN k# | :0 :20001
          allkeys-lru  | COPY k# d# DB 1;DEL k#;SWAPDB 0 1;APPEND d# y;MOVE d# 1;SWAPDB 0 1 | STRLEN d# | :0 :20001
          allkeys-lru  | RPUSH l# #;SORT l# BY nosort GET k* STORE d# | LLEN d# | :0
          volatile-lru | APPEND k# y                         | STRLEN k# | :0 :20001
          volatile-lru | SET k# y                            | STRLEN k# | :1
          volatile-lru | PERSIST k#;PEXPIREAT k# 4102444800000 | STRLEN k# | :0 :20000
          """)
  void laterCommandsLeaveNoWrongValue(String policy, String commands, String query, String replies)
      throws IOException {
    writeCommands(commands);

    run(
        SMALL,
        List.of("appendonly yes", "maxmemory-policy " + policy),
        client -> assertThat(ask(client, query)).containsOnly(replies.split(" ", -1)));
  }

  @ParameterizedTest(name = "{0}: {1}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          volatile-lru | PERSIST k#               | a key without an expiry may depend on them
          volatile-lru | COPY k# d#;DEL k#        | a key without an expiry may depend on them
          allkeys-lru  | BLESS SET k# NO-EVICT    | needs one of them
          allkeys-lru  | EVAL return 0            | a script in the file may read them
          noeviction   | APPEND k# y              | that this server may use; raise
          """)
  void failsRatherThanLoseAKeyThatThePolicyKeeps(String policy, String commands, String problem)
      throws IOException {
    writeCommands(commands);

    assertThatThrownBy(
            () -> run(SMALL, List.of("appendonly yes", "maxmemory-policy " + policy), client -> {}))
        .hasMessageContainingAll("needs more than the 4 MiB", problem, "ignore-data-files");
  }

  @Test
  void anEvictedKeyDoesNotReturnUnderLaterWrites() throws IOException {
    writeCommands("APPEND k# y");
    List<String> lengths = new ArrayList<>();
    run(
        SMALL,
        List.of("appendonly yes", LRU),
        client -> {
          forEachKey("APPEND k# z").forEach(client::send);
          lengths.addAll(ask(client, "STRLEN k#"));
        });

    assertThat(lengths).contains(":1");
    run(
        LARGE,
        List.of("appendonly yes"),
        client -> assertThat(ask(client, "STRLEN k#")).isEqualTo(lengths));
  }

  @ParameterizedTest
  @ValueSource(strings = {"replicaof 127.0.0.1 1", "maxmemory-policy noeviction"})
  void aServerThatNeverEvictsDoesNotWhileItLoads(String setting) throws IOException {
    writeCommands("APPEND k# y");

    assertThatThrownBy(() -> run(SMALL, List.of("appendonly yes", LRU, setting), client -> {}))
        .hasMessageContaining("needs more than the 4 MiB");
  }

  /** An append-only file without a snapshot, as Redis 6 writes it. */
  private void writeCommands(String later) throws IOException {
    StringBuilder text = new StringBuilder();
    for (String commands : List.of(FILL + ";" + EXPIRE, later)) {
      for (String command : forEachKey(commands)) {
        String[] words = command.split(" ", -1);
        text.append('*').append(words.length).append("\r\n");
        for (String word : words) {
          text.append('$').append(word.length()).append("\r\n").append(word).append("\r\n");
        }
      }
    }
    Files.writeString(directory.resolve("appendonly.aof"), text);
  }

  private static List<String> forEachKey(String commands) {
    return IntStream.range(0, KEYS)
        .boxed()
        .flatMap(i -> List.of(commands.replace("#", i.toString()).split(";", -1)).stream())
        .toList();
  }

  private static List<String> ask(LocalEngine.Client client, String query) {
    return forEachKey(query).stream().map(client::send).toList();
  }

  private void run(int heap, List<String> settings, Consumer<LocalEngine.Client> work)
      throws IOException {
    List<String> all = new ArrayList<>(List.of("dir " + directory, "maxmemory 100mb"));
    all.addAll(settings);
    LocalEngine local = new LocalEngine(HeapLimits.ofEmbedded(heap), all.toArray(String[]::new));
    Persistence persistence = local.persistenceOn(Disk.real());
    try {
      persistence.prepare();
      persistence.start();
      work.accept(local.client());
    } finally {
      persistence.end();
      local.close();
    }
  }
}

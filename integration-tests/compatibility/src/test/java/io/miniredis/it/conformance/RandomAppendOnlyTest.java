package io.miniredis.it.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.MiniRedis;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.Launcher;
import io.miniredis.testkit.Sample;
import io.miniredis.testkit.TestRequirements;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs random commands and loads the resulting append-only file, in our server and in a real
 * redis-server: both must have the same data. {@code -Dappendonly.sequences=N} sets the number of
 * runs.
 */
class RandomAppendOnlyTest {
  private static final int SEQUENCES = Integer.getInteger("appendonly.sequences", Sample.count(4));
  private static final String NEWEST = "8.12.0";
  private static final int LENGTH = 150;
  private static final int DATABASES = 16;

  /** Makes scores of -0, which become 0 when a sorted set is loaded in its small form. */
  private static final Pattern WEIGHT_ZERO = Pattern.compile("WEIGHTS.* 0( |$)");

  @TempDir Path directory;

  static List<String> kinds() {
    return RandomCommands.kinds(NEWEST);
  }

  @ParameterizedTest
  @MethodSource("kinds")
  @Tag("slow")
  void loadedAgainItGivesTheSameData(String kind) throws Exception {
    checkSequences(kind, null);
  }

  static List<String> kindsForRedis() {
    return RandomCommands.KINDS;
  }

  @ParameterizedTest
  @MethodSource("kindsForRedis")
  @Tag("external")
  void loadedByRedisItGivesTheSameData(String kind) throws Exception {
    checkSequences(kind, RealRedis.program());
  }

  /** Also loads each file with {@code program}, unless that is null. */
  private void checkSequences(String kind, @Nullable Path program) throws Exception {
    long seed = Long.getLong("seed", 1);
    System.out.println("seed " + seed + ": " + kind);
    Random random = new Random(seed);
    for (int i = 0; i < SEQUENCES; i++) {
      Path dir = Files.createDirectory(directory.resolve(kind + i));
      check(kind, new Random(random.nextLong()), dir, program);
    }
  }

  private static void check(String kind, Random random, Path dir, @Nullable Path program)
      throws Exception {
    boolean newer = !RandomCommands.KINDS.contains(kind);
    RandomCommands commands = new RandomCommands(kind, newer ? NEWEST : "7.0.15", random);
    try (MiniRedis ours =
            MiniRedis.builder()
                .port(0)
                .config("save", "")
                .config("dir", dir.toString())
                .config("appendonly", "yes")
                .config("appendfsync", "no")
                .config("aof-timestamp-enabled", random.nextBoolean() ? "yes" : "no")
                .config("enable-debug-command", "yes")
                .start();
        RawConnection rawConnection = new RawConnection(ours.port())) {
      if (random.nextBoolean()) {
        rawConnection.call(
            "CONFIG", "SET", "list-max-listpack-size", "3", "set-max-intset-entries", "3");
        rawConnection.call(
            "CONFIG", "SET", "hash-max-listpack-entries", "3", "stream-node-max-entries", "3");
        rawConnection.call(
            "CONFIG", "SET", "zset-max-listpack-entries", "3", "set-max-listpack-entries", "3");
      }
      List<String> sent = new ArrayList<>();
      run(rawConnection, commands, random, sent);
      checkLoaded(rawConnection, sent);
      rawConnection.call("BGREWRITEAOF");
      run(rawConnection, commands, random, sent);
      awaitRewrite(ours);
      checkLoaded(rawConnection, sent);
      if (program != null) {
        checkReal(dir, program, values(rawConnection), sent);
      }
    }
  }

  private static void run(
      RawConnection rawConnection, RandomCommands commands, Random random, List<String> sent)
      throws IOException {
    List<List<String>> requests = new ArrayList<>();
    boolean open = false;
    for (int i = 0; i < LENGTH; i++) {
      if (random.nextInt(15) == 0) {
        requests.add(List.of(open ? "EXEC" : "MULTI"));
        open = !open;
      }
      String line = commands.next();
      while (WEIGHT_ZERO.matcher(line).find()) {
        line = commands.next();
      }
      sent.add(line);
      requests.add(CaseFile.command(line).words());
    }
    requests.add(List.of(open ? "EXEC" : "PING"));
    requests.add(List.of("SELECT", "0"));
    rawConnection.sendAll(requests);
    for (int i = 0; i < requests.size(); i++) {
      rawConnection.read();
    }
  }

  private static void checkLoaded(RawConnection rawConnection, List<String> sent)
      throws IOException {
    String before = digest(rawConnection);
    assertThat(rawConnection.call("DEBUG", "LOADAOF").raw()).as("%s", sent).isEqualTo("+OK\r\n");
    assertThat(digest(rawConnection)).as("%s", sent).isEqualTo(before);
  }

  private static void awaitRewrite(MiniRedis server) {
    Await.until(
        "the rewrite has ended",
        () -> server.execute("INFO", "persistence").text().contains("aof_rewrite_in_progress:0"));
  }

  private static String digest(RawConnection rawConnection) throws IOException {
    String digest = rawConnection.call("DEBUG", "DIGEST").reply().string();
    assertThat(digest).matches("[0-9a-f]{40}");
    return digest;
  }

  /**
   * Returns the DEBUG DIGEST-VALUE of each key. Sorted sets have no scores in it, because their
   * format changed in 7.2.
   */
  private static Map<String, String> values(RawConnection rawConnection) throws IOException {
    Map<String, String> values = new TreeMap<>();
    for (int database = 0; database < DATABASES; database++) {
      rawConnection.call("SELECT", Integer.toString(database));
      for (Reply key : rawConnection.call("KEYS", "*").reply().list()) {
        values.put(database + " " + key.string(), value(rawConnection, key.string()));
      }
    }
    rawConnection.call("SELECT", "0");
    return values;
  }

  private static String value(RawConnection rawConnection, String key) throws IOException {
    if (!rawConnection.call("TYPE", key).reply().string().equals("zset")) {
      return rawConnection.call("DEBUG", "DIGEST-VALUE", key).raw();
    }
    StringBuilder text = new StringBuilder("zset");
    List<Reply> members = rawConnection.call("ZRANGE", key, "0", "-1", "WITHSCORES").reply().list();
    for (int i = 0; i < members.size(); i += 2) {
      String score = members.get(i + 1).string().replace("inf", "Infinity");
      text.append(' ').append(members.get(i).string()).append('=').append(Double.valueOf(score));
    }
    boolean expires = !rawConnection.call("TTL", key).raw().startsWith(":-");
    return text + (expires ? " expires" : "");
  }

  private static void checkReal(
      Path dir, Path program, Map<String, String> values, List<String> sent) throws IOException {
    Path copy = Files.createDirectory(dir.resolve("copy"));
    copy(dir.resolve("appendonlydir"), Files.createDirectory(copy.resolve("appendonlydir")));
    checkAccepted(program, copy.resolve("appendonlydir"));
    try (RealRedis real =
            RealRedis.start(program, List.of("--appendonly", "yes", "--dir", copy.toString()));
        RawConnection rawConnection = new RawConnection(real.port())) {
      assertThat(values(rawConnection)).as("%s", sent).isEqualTo(values);
    }
  }

  /** Checks the files with redis-check-aof. */
  private static void checkAccepted(Path program, Path files) {
    Path checker = program.resolveSibling("redis-check-aof");
    TestRequirements.that(Files.isExecutable(checker), "no redis-check-aof beside " + program);
    String output =
        Launcher.of(checker, files.resolve("appendonly.aof.manifest")).tryRun().output();
    assertThat(output).contains("All AOF files and manifest are valid");
  }

  private static void copy(Path from, Path to) throws IOException {
    Files.walkFileTree(
        from,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
              throws IOException {
            Files.copy(file, to.resolve(file.getFileName()));
            return FileVisitResult.CONTINUE;
          }
        });
  }
}

package io.miniredis.server.persistence;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.EngineAccess;
import io.miniredis.server.MiniRedis;
import io.miniredis.server.engine.clock.ManualClock;
import io.miniredis.server.persistence.disk.DataException;
import io.miniredis.server.testing.TestServer;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.Sample;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Starts servers on files that are truncated at every byte, or have one flipped bit. A server
 * either has exactly the state of a moment that the remaining file contains; or it refuses to start
 * with a one-line message that contains the file, and changes no file. {@code -Ddamage.flips=10000}
 * runs longer, and {@code -Dsample=N} tries every Nth byte.
 */
@Tag("slow")
class DamagedStartTest {
  private static final int FLIPS = Integer.getInteger("damage.flips", 800);
  private static final String MANIFEST = "appendonly.aof.manifest";
  private static final String[] BEFORE = {
    "SET text some-text-of-some-length",
    "SET volatile v PX 100000000",
    "RPUSH list a b 3",
    "SADD numbers 1 2 3",
    "HSET hash f v g w",
    "SELECT 1",
    "ZADD zset 1.5 a 2 b",
    "XADD stream 1-1 f v",
    "Q.PUT queue job",
    "SELECT 0"
  };
  private static final String[][] CHANGES = {
    {"INCR n", "MULTI", "RPUSH list x", "INCR n", "EXEC", "DEL text", "SELECT 1", "ZPOPMIN zset"},
    {"SET text other", "SELECT 1", "XADD stream 2-1 f w", "LPUSH l 1 2", "LPOP l", "INCR n"}
  };

  @TempDir Path directory;
  private final long seed = Long.getLong("seed", 1);
  private final Random random = new Random(seed);
  private final ManualClock clock = new ManualClock(TestServer.START);
  private final List<String> digests = new ArrayList<>(); // state after each change since the base
  private final Map<String, byte[]> files = new TreeMap<>();
  private final TreeMap<Long, Integer> complete = new TreeMap<>(); // sizes of the last file
  private boolean appends = true;
  private int refused;
  private int loaded;

  private MiniRedis start() {
    return MiniRedis.builder()
        .port(0)
        .clock(clock)
        .config("io-threads", "1")
        .config("transport", "nio")
        .config("databases", "2")
        .config("dir", directory.toString())
        .config("appendonly", appends ? "yes" : "no")
        .config("appendfsync", "always")
        .config("enable-debug-command", "yes")
        .config("save", "")
        .start();
  }

  private static String digest(MiniRedis server) {
    try (TestClient client = new TestClient("127.0.0.1", server.port())) {
      return client.send("DEBUG", "DIGEST");
    }
  }

  private Path data() {
    return appends ? directory.resolve("appendonlydir") : directory;
  }

  @BeforeEach
  void printSeed() {
    System.out.println("seed " + seed);
  }

  /** Writes a base, a complete incremental file, and one that is still being written. */
  private void makeAppendOnlyFile() throws IOException {
    try (MiniRedis server = start();
        TestClient client = new TestClient("127.0.0.1", server.port())) {
      client.pipeline(BEFORE);
      client.send("BGREWRITEAOF");
      Await.until(
          "it is rewritten", () -> EngineAccess.parts(server).persistence().info().rewrites() == 1);
      change(client, CHANGES[0], false);
      // a rewrite that the end cancels leaves a further incremental file
      client.pipeline("CONFIG SET rdb-key-save-delay 100000000", "BGREWRITEAOF");
    }
    try (MiniRedis server = start();
        TestClient client = new TestClient("127.0.0.1", server.port())) {
      change(client, CHANGES[1], true);
    }
    keepFiles();
    assertThat(files).hasSize(4);
  }

  private void change(TestClient client, String[] commands, boolean isLastFile) throws IOException {
    note(client, isLastFile);
    for (String command : commands) {
      client.pipeline(command);
      note(client, isLastFile);
    }
  }

  private void note(TestClient client, boolean isLastFile) throws IOException {
    digests.add(client.send("DEBUG", "DIGEST"));
    if (isLastFile) {
      String file = Files.readString(data().resolve("appendonly.aof.3.incr.aof"));
      long size = file.replaceFirst("#F\\p{XDigit}+\r\n#C\\p{XDigit}+\r\n\\z", "").length();
      complete.put(size, digests.size() - 1); // without an fsync mark at its end
    }
  }

  private void keepFiles() throws IOException {
    try (Stream<Path> all = Files.list(data())) {
      for (Path file : all.filter(DamagedStartTest::holdsData).toList()) {
        files.put(file.getFileName().toString(), Files.readAllBytes(file));
      }
    }
  }

  /** Whether a file is not the server's lock file. */
  private static boolean holdsData(Path file) {
    return Files.isRegularFile(file)
        && !file.getFileName().toString().matches("[.].*|.*[.]reserve");
  }

  /** Restores the original files, except for a damaged one. */
  private void restore(String name, byte[] damaged) throws IOException {
    try (Stream<Path> all = Files.list(data())) {
      for (Path file : all.filter(DamagedStartTest::holdsData).toList()) {
        Files.delete(file);
      }
    }
    for (Map.Entry<String, byte[]> file : files.entrySet()) {
      Files.write(
          data().resolve(file.getKey()), file.getKey().equals(name) ? damaged : file.getValue());
    }
  }

  private static String describe(String name, byte[] damaged, byte[] whole) {
    return name
        + (damaged.length < whole.length
            ? " cut to " + damaged.length
            : ", byte " + Arrays.mismatch(damaged, whole));
  }

  /** Returns the state after a start on damaged files, or null if the start failed as it should. */
  private @Nullable String outcome(String name, byte[] damaged) throws IOException {
    restore(name, damaged);
    String damage = describe(name, damaged, files.getOrDefault(name, new byte[0]));
    try (MiniRedis server = start()) {
      loaded++;
      return digest(server);
    } catch (UncheckedIOException refusal) {
      refused++;
      assertThat(refusal.getCause()).as(damage).isInstanceOf(DataException.class);
      assertThat(refusal.getCause().getMessage())
          .as(damage)
          .startsWith(data().toString())
          .doesNotContain("\n")
          .containsPattern(name.equals(MANIFEST) ? "line [0-9]|not there" : "byte [0-9]+: ");
      Map<String, byte[]> now = new HashMap<>(files);
      now.put(name, damaged);
      for (Map.Entry<String, byte[]> file : now.entrySet()) {
        assertThat(data().resolve(file.getKey())).as(damage).hasBinaryContent(file.getValue());
      }
      return null;
    }
  }

  private static List<Integer> below(int end) {
    return Sample.of(IntStream.range(0, end).boxed()).toList();
  }

  private void report(String what) {
    System.out.printf(
        Locale.ROOT,
        "%s: %d starts, of which %d were rejected and %d have exactly the state of a moment;"
            + " silent corruption: 0%n",
        what,
        refused + loaded,
        refused,
        loaded);
  }

  @Test
  void anAppendOnlyFileTruncatedAtEveryByte() throws Exception {
    makeAppendOnlyFile();
    String all = digests.getLast();
    for (Map.Entry<String, byte[]> file : files.entrySet()) {
      String name = file.getKey();
      for (int length : below(file.getValue().length)) {
        String state = outcome(name, Arrays.copyOf(file.getValue(), length));
        if (name.endsWith(".3.incr.aof")) {
          int moment = complete.floorEntry((long) length).getValue();
          assertThat(state).as("%s cut to %d", name, length).isEqualTo(digests.get(moment));
        } else {
          assertThat(state).as("%s cut to %d", name, length).isIn(null, all);
        }
      }
    }
    report("an append-only file cut at every byte");
  }

  @Test
  void anAppendOnlyFileWithAFlippedBit() throws Exception {
    makeAppendOnlyFile();
    flipBits(digests.getLast());
    report("an append-only file with one bit changed");
  }

  private void flipBits(String whole) throws IOException {
    List<String> names = List.copyOf(files.keySet());
    for (int flips = below(FLIPS).size(); flips > 0; flips--) {
      String name = names.get(random.nextInt(names.size()));
      byte[] damaged = files.get(name).clone();
      damaged[random.nextInt(damaged.length)] ^= (byte) (1 << random.nextInt(8));
      assertThat(outcome(name, damaged))
          .as(() -> describe(name, damaged, files.get(name)))
          .isIn(null, whole);
    }
  }

  /** The format before Redis 7: a single file beside the snapshot, without checksums. */
  @Test
  void theSingleFileOfOldVersionsTruncatedAtEveryByte() throws Exception {
    makeAppendOnlyFile();
    StringBuilder commands = new StringBuilder();
    for (String line : CHANGES[0]) {
      commands.append(TestClient.encode(line.split(" ")));
    }
    byte[] snapshot = files.get("appendonly.aof.2.base.rdb");
    byte[] changes = commands.toString().getBytes(StandardCharsets.ISO_8859_1);
    byte[] file = Arrays.copyOf(snapshot, snapshot.length + changes.length);
    System.arraycopy(changes, 0, file, snapshot.length, changes.length);
    files.clear();
    int moments = 0;
    List<Integer> lengths = new ArrayList<>(below(file.length));
    lengths.add(file.length);
    for (int length : lengths) {
      restore("", file);
      Path old = directory.resolve("appendonly.aof");
      Files.deleteIfExists(data().resolve("appendonly.aof"));
      byte[] cut = Arrays.copyOf(file, length);
      Files.write(old, cut);
      try (MiniRedis server = start()) {
        int moment = digests.indexOf(digest(server));
        boolean isEmpty = length == 0;
        assertThat(moment >= moments || isEmpty).as("cut to %d", length).isTrue();
        moments = Math.max(moment, moments);
        loaded++;
      } catch (UncheckedIOException refusal) {
        refused++;
        assertThat(length).isLessThan(snapshot.length);
        assertThat(refusal.getCause().getMessage()).startsWith(old + ", byte ");
        assertThat(old).hasBinaryContent(cut);
      }
    }
    assertThat(moments).isEqualTo(CHANGES[0].length);
    report("the one file of older versions cut at every byte");
  }

  private String makeSnapshot() throws IOException {
    appends = false;
    try (MiniRedis server = start();
        TestClient client = new TestClient("127.0.0.1", server.port())) {
      client.pipeline(BEFORE);
      assertThat(client.send("SAVE")).isEqualTo("+OK");
      keepFiles();
      return client.send("DEBUG", "DIGEST");
    }
  }

  @Test
  void aSnapshotTruncatedAtEveryByte() throws Exception {
    makeSnapshot();
    byte[] file = files.get("dump.rdb");
    for (int length : below(file.length)) {
      assertThat(outcome("dump.rdb", Arrays.copyOf(file, length))).as("%d bytes", length).isNull();
    }
    report("a snapshot cut at every byte");
  }

  @Test
  void aSnapshotWithAFlippedBit() throws Exception {
    flipBits(makeSnapshot());
    report("a snapshot with one bit changed");
  }
}

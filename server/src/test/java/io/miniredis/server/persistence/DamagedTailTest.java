package io.miniredis.server.persistence;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.server.engine.LocalEngine;
import io.miniredis.server.persistence.aof.AofFileCheck;
import io.miniredis.server.persistence.aof.AppendOnlyFile;
import io.miniredis.server.persistence.disk.ByteBufferChannel;
import io.miniredis.server.persistence.disk.DataException;
import io.miniredis.server.persistence.disk.Disk;
import io.miniredis.server.persistence.snapshot.FunctionStore;
import io.miniredis.server.testing.TestLogs;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A start removes what a power failure leaves at the end of the file, and refuses other damage. */
class DamagedTailTest {
  private static final Path DIRECTORY = Path.of("data");
  private static final Path FILE = DIRECTORY.resolve("appendonlydir/appendonly.aof.1.incr.aof");
  private static final String PAGE = "x".repeat(600);
  private static final String ZEROS = "\0".repeat(300);
  private static final String OF_REDIS =
      TestClient.encode("SELECT", "0") + TestClient.encode("SET", "r", PAGE);

  private final CrashingDisk disk = new CrashingDisk();

  private AppendOnlyFile appendOnly(LocalEngine local) {
    var bases = new AofBaseSnapshots(local.engine, FunctionStore.NONE, s -> {}, outcome -> {});
    AppendOnlyFile.Owner owner =
        new AppendOnlyFile.Owner() {
          @Override
          public boolean isSaving() {
            return false;
          }

          @Override
          public void failed(IOException e, boolean always) {}
        };
    return new AppendOnlyFile(local.engine, disk, bases, owner, DIRECTORY);
  }

  /**
   * Starts a server, and writes each command as a batch without an fsync. Returns the file before
   * the server stops.
   */
  private String run(String... commands) throws IOException {
    LocalEngine local = new LocalEngine("appendfsync no");
    AppendOnlyFile aof = appendOnly(local);
    if (aof.exists()) {
      aof.load();
      aof.resume();
    } else {
      aof.startFromScratch();
    }
    for (String command : commands) {
      local.client().send(command);
      aof.flush();
    }
    String unsynced = read(FILE);
    aof.end();
    local.close();
    return unsynced;
  }

  /** Loads such a file, and returns the keys. */
  private String load(String file, String... settings) throws IOException {
    write(FILE, file);
    LocalEngine local = new LocalEngine(settings);
    try {
      appendOnly(local).load();
      return keys(local.client());
    } finally {
      local.close();
    }
  }

  private static String keys(LocalEngine.Client client) {
    StringBuilder keys = new StringBuilder();
    for (String key : "a b c r".split(" ")) {
      keys.append(client.send("EXISTS " + key).equals(":1") ? key : "");
    }
    return keys.toString();
  }

  private void assertRefused(String file, String message, String... settings) throws IOException {
    assertThatThrownBy(() -> load(file, settings))
        .isInstanceOf(DataException.class)
        .hasMessageContainingAll(FILE.toString(), message);
    assertThat(read(FILE)).isEqualTo(file);
  }

  private String read(Path file) throws IOException {
    var in = disk.read(file);
    ByteBuffer bytes = ByteBuffer.allocate((int) in.size());
    in.read(bytes);
    return new String(bytes.array(), ISO_8859_1);
  }

  private void write(Path file, String text) throws IOException {
    try (Disk.Appender out = disk.append(file)) {
      out.truncate(0);
      out.write(ByteBuffer.wrap(text.getBytes(ISO_8859_1)));
    }
  }

  private static Path aside(int number) {
    return Path.of(FILE + ".tail." + number);
  }

  private static String withHole(String file, int from, int length) {
    int to = Math.min(file.length(), from + length);
    return file.substring(0, from) + "\0".repeat(to - from) + file.substring(to);
  }

  private static String repaired(String file) throws IOException {
    var channel = new ByteBufferChannel(ByteBuffer.wrap(file.getBytes(ISO_8859_1)));
    long end =
        AofFileCheck.read(channel, AofFileCheck.Named.alone(FILE), name -> true, Long.MAX_VALUE)
            .end();
    return file.substring(0, (int) end);
  }

  @ParameterizedTest(name = "{0} zeros")
  @ValueSource(ints = {32, 512, 100_000})
  void aHoleAfterTheLastFsyncIsCutOffWithAllThatFollows(int length) throws IOException {
    int synced = run("SET a 1").length();
    String file = run("SET b " + PAGE, "SET c " + PAGE);
    int b = file.indexOf("#B", synced);
    int c = file.lastIndexOf("#B");
    int incidents = 0;
    for (int at = b; at < file.length(); at += 37) {
      String damaged = withHole(file, at, length);
      int intact = at < c ? b : c;

      assertThat(load(damaged)).as("at %d", at).isEqualTo(at < c ? "a" : "ab");
      assertThat(read(FILE)).isEqualTo(file.substring(0, intact)).isEqualTo(repaired(damaged));
      if (damaged.substring(intact).chars().allMatch(each -> each == 0)) {
        continue; // like prewritten zeros
      }
      Path aside = aside(++incidents);
      assertThat(read(aside)).isEqualTo(damaged.substring(intact));
      assertThat(TestLogs.takeWarnings()).singleElement().asString().contains(aside.toString());
    }
  }

  @Test
  void theFirstPageOfANewFileMayBeLost() throws IOException {
    assertThat(load(withHole(run("SET a " + PAGE), 0, 512))).isEmpty();
  }

  @Test
  void zerosInFsyncedBytesAreRefusedAlsoInTheLastBatchBeforeAStop() throws IOException {
    int end = run("SET a " + PAGE, "SET b " + PAGE).length();
    String stopped = read(FILE);
    for (int at = 0; at < end - 32; at += 61) {
      assertRefused(withHole(stopped, at, 32), "Bad file format");
    }
    assertThat(load(stopped + ZEROS)).isEqualTo("ab");
  }

  @Test
  void whatAStartHasLoadedCountsAsFsynced() throws IOException {
    write(FILE, run("SET a " + PAGE));
    assertRefused(withHole(run(), 100, 100), "checksum");
  }

  @Test
  @Tag("slow")
  void eachFlippedBitOfTheLastBatchIsRefusedAlthoughItsValueHasZeros() throws IOException {
    String file = run("SET a 1", "SETRANGE b 0 x@x" + "\0".repeat(40) + "x");
    assertThat(file).contains("\0".repeat(40));
    String intact = file.substring(0, file.lastIndexOf("#B"));
    LocalEngine local = new LocalEngine();
    for (int bit = 8 * intact.length(); bit < 8 * file.length(); bit++) {
      char[] bytes = file.toCharArray();
      bytes[bit / 8] = (char) (bytes[bit / 8] ^ (1 << (bit % 8)));
      String damaged = new String(bytes);
      write(FILE, damaged);

      assertThatThrownBy(appendOnly(local)::load, "bit %d", bit).hasMessageContaining("Bad file");
      assertThat(repaired(damaged)).as("bit %d", bit).isEqualTo(intact);
      local.client().send("FLUSHALL");
    }
    local.close();
  }

  @Test
  void aBatchWithoutItsChecksumIsNotLoaded() throws IOException {
    String file = run("SET a 1", "SET b " + PAGE);
    String unverified = withHole(file, file.length() - 300, 100);
    assertThat(load(unverified.substring(0, file.length() - 20))).isEqualTo("a");
  }

  @Test
  void redisMayContinueAFileAlsoInTheMiddleOfABatch() throws IOException {
    String file = run("SET a 1", "SET b 1");
    assertThat(load(file + OF_REDIS)).isEqualTo("abr");
    assertThat(load(file.substring(0, file.length() - 20) + OF_REDIS)).isEqualTo("abr");
    assertThat(load(run("SET c 1"))).isEqualTo("abcr");
  }

  @Test
  void withoutFsyncMarksOnlyZerosUpToTheEndAreCutOff() throws IOException {
    run();
    String file = TestClient.encode("SET", "a", PAGE) + OF_REDIS;
    assertThat(load(file + ZEROS)).isEqualTo("ar");
    assertThat(load(withHole(file, file.length() - 300, 300))).isEqualTo("a");
    assertRefused(withHole(file, 4, 100), "Bad file format");
    assertThat(load(file)).isEqualTo("ar");
    assertThat(load(run("SET b 1"))).as("continued").isEqualTo("abr");
  }

  @Test
  void withoutAofLoadTruncatedZerosInPlaceOfChangesAreRefused() throws IOException {
    String file = run("SET a " + PAGE);
    String advice = "set aof-load-truncated yes";
    assertRefused(withHole(file, 100, 1000), advice, "aof-load-truncated no");
    assertRefused(file + OF_REDIS + ZEROS, advice, "aof-load-truncated no");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "#E\r\n"})
  void prewrittenZerosAreNoDamage(String endMark) throws IOException {
    String file = run("SET a 1") + endMark;
    String prewritten = file + "\0".repeat(100_000);

    assertThat(load(prewritten, "aof-load-truncated no")).isEqualTo("a");

    assertThat(read(FILE)).isEqualTo(file);
    assertThat(disk.exists(aside(1))).isFalse();
    assertThat(TestLogs.takeWarnings()).isEmpty();
    write(FILE, prewritten);
    var named = AofFileCheck.Named.alone(FILE);
    assertThat(AofFileCheck.read(disk.read(FILE), named, name -> true, Long.MAX_VALUE).damage())
        .isNull();
  }

  /** As in Redis 8.8: the limit is exclusive, and does not cover a cut-off end. */
  @Test
  void aCorruptTailBelowTheConfiguredSizeIsCutOff() throws IOException {
    String file = run("SET a 1");
    String limit = "aof-load-corrupt-tail-max-size ";
    assertRefused(file + "garbage", limit + 8, limit + 7);
    assertRefused(file + "*3", "Unexpected end", limit + 8, "aof-load-truncated no");

    assertThat(load(file + "garbage", limit + 8, "aof-load-truncated no")).isEqualTo("a");
    assertThat(read(FILE)).isEqualTo(file);
    assertThat(read(aside(1))).isEqualTo("garbage");
  }

  @Test
  void onlyTheLastFileWithChangesMayBeCut() throws IOException {
    String file = run("SET a 1");
    Path next = FILE.resolveSibling("appendonly.aof.2.incr.aof");
    write(
        FILE.resolveSibling("appendonly.aof.manifest"),
        "file appendonly.aof.1.incr.aof seq 1 type i\nfile appendonly.aof.2.incr.aof seq 2 type i\n");
    write(next, OF_REDIS);
    assertRefused(file + ZEROS, "Bad file format", "aof-load-corrupt-tail-max-size 4096");
    write(next, "");
    assertThat(load(file + ZEROS)).isEqualTo("a");
  }

  @Test
  void aFileThatIsTruncatedAtATimestampEndsWithAWholeBatch() throws IOException {
    LocalEngine local = new LocalEngine("aof-timestamp-enabled yes", "appendfsync no");
    AppendOnlyFile aof = appendOnly(local);
    aof.startFromScratch();
    long second = local.clock.millis() / 1000;
    local.client().send("SET a 1");
    local.clock.advance(Duration.ofSeconds(1));
    local.client().send("SET b 1");
    aof.end();
    local.close();

    long end =
        AofFileCheck.read(
                disk.read(FILE),
                new AofFileCheck.Named(FILE, false, true, true),
                name -> true,
                second)
            .end();

    assertThat(load(read(FILE).substring(0, (int) end), "aof-load-truncated no")).isEqualTo("a");
  }
}

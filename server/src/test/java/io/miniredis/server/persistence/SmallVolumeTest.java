package io.miniredis.server.persistence;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.MiniRedis;
import io.miniredis.server.persistence.disk.DiskReserve;
import io.miniredis.server.testing.TestLogs;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.SmallDisk;
import io.miniredis.testkit.TestClient;
import io.miniredis.testkit.TestRequirements;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A server with the default settings on a real file system of 50 MiB. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs tmpfs")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("external")
class SmallVolumeTest {
  private static final int VOLUME_MIB = 50;
  private static final int JOB_BYTES = 10_240;
  private static final int JOBS_IN_VOLUME = (VOLUME_MIB << 20) / JOB_BYTES;
  private static final String NO_MORE_JOBS = "-OOM waiting jobs have used their share of the disk";
  private static final String FULL = "-OOM command not allowed when the disk is full";

  @TempDir Path parent;
  private final Random random = new Random(Long.getLong("seed", 1));
  private Path directory;
  private SmallDisk disk;
  private MiniRedis server;
  private TestClient client;

  @BeforeEach
  void mount() throws IOException {
    TestRequirements.that(
        SmallDisk.isSupported(parent.resolve("trial")),
        "a tmpfs cannot be mounted: run as root, or allow sudo without a password");
    directory = parent.resolve("data");
    disk = new SmallDisk(directory, VOLUME_MIB);
  }

  @AfterEach
  void close() {
    if (server != null) {
      client.close();
      server.close();
    }
    if (disk != null) {
      disk.close();
    }
    TestLogs.takeWarnings();
  }

  private void start(String... settings) {
    MiniRedis.Builder builder = MiniRedis.builder().config("dir", directory.toString());
    for (int i = 0; i < settings.length; i += 2) {
      builder.config(settings[i], settings[i + 1]);
    }
    server = builder.start();
    client = new TestClient("127.0.0.1", server.port()).timeout(Duration.ofSeconds(60));
  }

  private void shutDown(String... command) {
    client.write(command);
    Await.until("it has stopped", () -> !server.isRunning());
    client.close();
    server.close(); // waits for its files
  }

  /** Text that a snapshot cannot compress. */
  private String payload() {
    return random
        .ints(JOB_BYTES, '!', 256)
        .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
        .toString();
  }

  private void put(int jobs) {
    for (int i = 0; i < jobs; i++) {
      assertThat(client.send("Q.PUT", "q", payload())).doesNotStartWith("-");
    }
  }

  private int putUntilRefused() {
    return putUntil(FULL);
  }

  private int putUntil(String error) {
    for (int jobs = 0; ; jobs++) {
      String reply = client.send("Q.PUT", "q", payload());
      if (reply.startsWith("-")) {
        assertThat(reply).startsWith(error);
        return jobs;
      }
    }
  }

  private void finish(int jobs) {
    String script = "return redis.call('Q.GET', KEYS[1], 'NOWAIT')[1][2]";
    for (int i = 0; i < jobs; i++) {
      String id = client.send("EVAL", script, "1", "q");
      assertThat(client.send("Q.DONE", "q", id)).isEqualTo(":1");
    }
  }

  private void churn(int jobs) {
    for (int i = 0; i < jobs; i++) {
      put(1);
      finish(1);
    }
  }

  private boolean reports(String field) {
    return client.send("INFO", "persistence").contains(field);
  }

  private void awaitRoom() {
    Await.patiently("there is room", () -> client.send("SET", "k", "v").equals("+OK"));
  }

  @Test
  void aSmallBacklogKeepsItsSnapshotAndWorksForEver() {
    start();
    put(100);
    client.send("SAVE");
    churn(3 * JOBS_IN_VOLUME / 2);
    assertThat(reports("rdb_save_points_skipped:0")).isTrue();
    assertThat(directory.resolve("dump.rdb")).exists();
    shutDown("SHUTDOWN", "NOSAVE");
    start();
    finish(100);
  }

  @Test
  void twoFifthsOfTheVolumeAreRewrittenForEverAtTheExpenseOfTheSnapshot() {
    int jobs = JOBS_IN_VOLUME * 39 / 100; // a snapshot adds a little to each
    start("appendonly", "no");
    put(jobs);
    shutDown("SHUTDOWN");
    start("save", "1 1");
    churn(JOBS_IN_VOLUME / 4);
    assertThat(reports("rdb_save_points_skipped:1")).isTrue();
    assertThat(directory.resolve("dump.rdb")).doesNotExist();
    assertThat(TestLogs.takeWarnings())
        .anyMatch(line -> line.contains("Skipping save points"))
        .anyMatch(line -> line.contains("Removed " + directory.resolve("dump.rdb")));
    shutDown("SHUTDOWN");

    start("save", "1 1");
    finish(jobs);
    Await.patiently("it saves again", () -> Files.exists(directory.resolve("dump.rdb")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"drain", "DEL q", "FLUSHALL"})
  void beyondThatOnlyWritesThatAddDataAreRefusedAlsoAfterARestart(String remedy) {
    start("save", "1 1");
    int jobs = putUntilRefused();
    assertThat(jobs).isBetween(JOBS_IN_VOLUME * 39 / 100, JOBS_IN_VOLUME / 2);
    assertThat(reports("aof_disk_full:1")).isTrue();
    assertThat(
            client.pipeline(
                "PING", "MULTI", "SET k v", "DISCARD", "EVAL redis.call('set','k',1) 0"))
        .satisfiesExactly(
            reply -> assertThat(reply).isEqualTo("+PONG"),
            reply -> assertThat(reply).isEqualTo("+OK"),
            reply -> assertThat(reply).startsWith(FULL),
            reply -> assertThat(reply).isEqualTo("+OK"),
            reply -> assertThat(reply).startsWith(FULL));
    shutDown("SHUTDOWN");

    start();
    assertThat(client.send("SET", "k", "v")).startsWith(FULL);
    if (remedy.equals("drain")) {
      finish(jobs);
    } else {
      assertThat(client.send(remedy.split(" "))).doesNotStartWith("-");
    }
    awaitRoom();
    put(JOBS_IN_VOLUME / 3);
  }

  @Test
  void aQueueDrainsAfterAnotherProgramHasFilledTheDisk() throws IOException {
    start();
    put(1000);
    Path reserve = directory.resolve("appendonlydir/appendonly.aof.reserve");
    Await.patiently("it has its reserve", () -> reserve.toFile().length() == DiskReserve.BYTES);
    disk.fill();
    int jobs = 1000 + putUntilRefused();
    finish(jobs / 2);
    disk.fill();
    shutDown("SHUTDOWN");

    disk.fill();
    start();
    finish(jobs - jobs / 2);
    assertThat(client.send("Q.GET", "q", "NOWAIT")).isIn("[]", "nil");
    disk.free();
    awaitRoom();
  }

  @Test
  void aBacklogOnDiskLeavesRoomAndCanFailAndDrainAlsoAfterARestart() {
    start("maxmemory", "4mb", "save", "1 1");
    int jobs = putUntil(NO_MORE_JOBS);
    for (int i = 0; i < 10; i++) {
      assertThat(client.send("SET", "k" + i, payload())).isEqualTo("+OK");
    }
    assertThat(jobs).isBetween(JOBS_IN_VOLUME / 6, JOBS_IN_VOLUME / 4);
    // Each measurement of the disk moves the limit a little.
    assertThat(client.send("INFO", "persistence")).containsPattern("queue_disk_room:\\d{1,6}\\s");
    String fail =
        "local id = redis.call('Q.GET', KEYS[1], 'NOWAIT')[1][2]"
            + " return redis.call('Q.FAIL', KEYS[1], id, 'DELAY', 0)";
    for (int i = 0; i < jobs; i++) {
      assertThat(client.send("EVAL", fail, "1", "q")).doesNotStartWith("-");
    }
    shutDown("SHUTDOWN");

    start("maxmemory", "4mb");
    finish(jobs);
    awaitRoom();
  }

  @Test
  void aBacklogOnDiskDrainsAfterAnotherProgramHasFilledTheDisk() throws IOException {
    start("maxmemory", "4mb");
    put(600);
    Path reserve = directory.resolve("appendonlydir/appendonly.aof.reserve");
    Await.patiently("it has its reserve", () -> reserve.toFile().length() == DiskReserve.BYTES);
    disk.fill();
    finish(600 + putUntil("-OOM"));
    disk.free();
    awaitRoom();
  }

  @Test
  void aReplicaWaitsForItsRewritesInsteadOfFillingTheDisk() {
    try (MiniRedis master = MiniRedis.start();
        TestClient writer = new TestClient("127.0.0.1", master.port())) {
      start("replicaof", "127.0.0.1 " + master.port(), "rdb-key-save-delay", "1000");
      Await.patiently("it follows", () -> client.send("INFO").contains("master_link_status:up"));
      String value = payload();
      for (int i = 0; i < 2 * JOBS_IN_VOLUME; i++) {
        writer.send("SET", "k" + i % 1000, value);
      }
      writer.send("SET", "last", "1");
      Await.patiently("it has caught up", () -> client.send("GET", "last").equals("1"));
      client.send("REPLICAOF", "NO", "ONE");
      assertThat(client.send("SET", "k", "v")).isEqualTo("+OK");
      assertThat(reports("aof_rewrites_consecutive_failures:0")).isTrue();
    }
  }

  @Test
  void withoutRewritesTheLogLeavesRoomForOneOnRequest() {
    start("auto-aof-rewrite-percentage", "0");
    put(100);
    String reply;
    do {
      reply = client.send("SET", "k", payload());
    } while (reply.equals("+OK"));
    assertThat(reply).startsWith(FULL);
    finish(100);
    assertThat(reports("aof_rewrites:0")).isTrue();
    client.send("BGREWRITEAOF");
    awaitRoom();
  }

  @Test
  void withoutTheLogNothingIsRefusedForTheDisk() {
    start("appendonly", "no", "save", "");
    put(JOBS_IN_VOLUME + 100);
  }
}

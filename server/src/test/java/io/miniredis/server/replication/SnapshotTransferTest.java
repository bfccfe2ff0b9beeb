package io.miniredis.server.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.MiniRedis;
import io.miniredis.server.testing.TestLogs;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.ChildProcess;
import io.miniredis.testkit.Launcher;
import io.miniredis.testkit.Programs;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Full synchronizations from a master that cannot write a file, and those that keep failing. */
@Timeout(120)
@Tag("slow")
class SnapshotTransferTest extends ReplicationTestBase {
  private static final int MARK_LENGTH = 40;

  @TempDir Path directory;

  /** A master whose directory has no room, since it is gone. */
  private MiniRedis masterWithoutDisk(String... settings) throws IOException {
    Path gone = Files.createDirectory(directory.resolve("gone"));
    MiniRedis master =
        closing(
            builder(settings)
                .config("enable-protected-configs", "yes")
                .config("rdbcompression", "no")
                .start());
    master.execute("CONFIG", "SET", "dir", gone.toString());
    Files.delete(gone);
    return master;
  }

  private static String line(TestClient client) {
    StringBuilder line = new StringBuilder();
    while (line.indexOf("\r\n") < 0) {
      String next = client.readRaw(1);
      assertThat(next).as("the byte after '%s'", line).isNotEmpty();
      line.append(next);
    }
    return line.toString().strip();
  }

  /** Begins a backup as {@code redis-cli --rdb} does. */
  private TestClient beginBackup(MiniRedis master) {
    TestClient backup = closing(new TestClient("127.0.0.1", master.port(), 4096));
    backup.send("REPLCONF", "capa", "eof", "rdb-only", "1");
    backup.write("SYNC");
    return backup;
  }

  @Test
  void aReplicaGetsTheDataAndTheLaterWrites() throws IOException {
    MiniRedis master = masterWithoutDisk();
    run(master, "DEBUG POPULATE 2000", "SETRANGE large 3000000 x", "Q.PUT q job");

    MiniRedis replica = replicaOf(master);
    run(master, "SET later 1");

    awaitInStep(replica, master);
    assertThat(info(master, "sync_full")).isEqualTo("1");
  }

  @Test
  void aMasterThatRefusesWritesAndPingsStillGetsAReplica() throws IOException {
    Path gone = Files.createDirectory(directory.resolve("gone"));
    MiniRedis master = server("dir " + gone, "save 3600 1", "appendonly no");
    Files.move(gone, directory.resolve("elsewhere"));
    run(master, "SET k v", "BGSAVE");
    Await.until("the save has failed", () -> run(master, "PING").startsWith("-MISCONF"));

    assertThat(run(replicaOf(master), "GET k")).isEqualTo("v");

    master.execute("CONFIG", "SET", "save", "");
    assertThat(TestLogs.takeErrors()).isNotEmpty();
  }

  @Test
  void aSlowBackupHoldsNoClientUpAndHasTheDataOfItsMoment() throws IOException {
    MiniRedis master = masterWithoutDisk();
    run(master, "DEBUG POPULATE 200 key 50000");
    String digest = digest(master);
    TestClient backup = beginBackup(master);
    String header = line(backup);
    assertThat(header).startsWith("$EOF:");

    assertThat(run(master, "SET key:1 new", "DEL key:2", "SET added 1")).isEqualTo("+OK");
    assertThat(info(master, "rdb_bgsave_in_progress")).as("it is not buffered").isEqualTo("1");

    String bytes = backup.readToEnd();
    int end = bytes.length() - MARK_LENGTH;
    assertThat("$EOF:" + bytes.substring(end)).isEqualTo(header);
    Path file = directory.resolve("backup.rdb");
    Files.writeString(file, bytes.substring(0, end), StandardCharsets.ISO_8859_1);
    assertThat(digest(closing(builder().load(file).start()))).isEqualTo(digest);
  }

  @Test
  void aPeerThatDoesNotReadTimesOutAndTheNextOneIsServed() throws IOException {
    MiniRedis master = masterWithoutDisk("repl-timeout 1");
    run(master, "DEBUG POPULATE 200 key 50000");
    assertThat(line(beginBackup(master))).startsWith("$EOF:");

    awaitInStep(replicaOf(master), master);

    assertThat(TestLogs.takeWarnings()).anyMatch(line -> line.contains("timedout replica"));
  }

  /** A Redis would take the stream for a part of the snapshot. */
  @Test
  void theStreamFollowsOnlyAfterTheFirstAcknowledgement() throws IOException {
    MiniRedis master = masterWithoutDisk("repl-ping-replica-period 600");
    TestClient replica = client(master);
    replica.send("REPLCONF", "capa", "eof");
    replica.write("PSYNC", "?", "-1");
    assertThat(line(replica)).startsWith("+FULLRESYNC");
    String mark = line(replica).substring("$EOF:".length());
    StringBuilder snapshot = new StringBuilder();
    while (snapshot.indexOf(mark) < 0) {
      snapshot.append(replica.readRaw(1));
    }
    Await.until("it is online", () -> info(master, "slave0").contains("online"));
    String sent = info(master, "total_net_repl_output_bytes");

    run(master, "SET k v");
    master.clock().advance(Duration.ZERO); // the event loops have run

    assertThat(info(master, "total_net_repl_output_bytes")).isEqualTo(sent);
    replica.write("REPLCONF", "ACK", "0");
    String stream = TestClient.encode("SELECT", "0") + TestClient.encode("SET", "k", "v");
    assertThat(replica.readRaw(stream.length())).isEqualTo(stream);
  }

  @Test
  void aReplicaThatKeepsFailingIsSlowedDown() {
    MiniRedis master = server();
    for (int i = 0; i < 4; i++) {
      assertThat(TestLogs.takeWarnings()).isEmpty();
      try (TestClient replica = new TestClient(master.port())) {
        replica.write("PSYNC", "?", "-1");
        assertThat(line(replica)).startsWith("+FULLRESYNC");
      }
      awaitInfo(master, "connected_slaves", "0");
    }

    assertThat(TestLogs.takeWarnings()).singleElement().asString().contains("next one waits 1 s");
  }

  @Test
  @Tag("external")
  void aFileThatFailsHalfwayIsContinuedOnTheSocket() {
    ChildProcess master =
        closing(
            Launcher.of(Programs.require("sh"), "-c", "ulimit -f 1000 && exec \"$@\"", "sh")
                .arguments(Launcher.mainClass(Master.class).command().toArray())
                .separateErrors()
                .start());
    int port = Integer.parseInt(master.nextLine());
    TestClient client = closing(new TestClient(port));
    client.pipeline("CONFIG SET rdbcompression no", "DEBUG POPULATE 3000 key 1000");

    MiniRedis replica = server("replicaof 127.0.0.1 " + port);

    awaitInfo(replica, "master_link_status", "up");
    assertThat(run(replica, "DEBUG DIGEST")).isEqualTo(client.send("DEBUG", "DIGEST"));
    assertThat(client.send("INFO", "stats")).contains("sync_full:1");
    assertThat(run(replica, "DBSIZE")).isEqualTo(":3000");
  }

  /** A master in a process of its own, until its input ends. */
  static final class Master {
    public static void main(String[] arguments) throws IOException {
      try (MiniRedis server = builder().start()) {
        System.out.println(server.port());
        System.in.readAllBytes();
      }
    }
  }
}

package io.miniredis.cluster;

import static io.miniredis.testkit.Await.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.cluster.testing.Addresses;
import io.miniredis.server.MiniRedis;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The repair of diverged members that have files of their own. The first of five members leads. */
@Tag("slow")
class ConsistencyOnRaftTest {
  private static final String REFUSAL =
      "-MASTERDOWN This member serves no data because of the alarm diverged";

  @TempDir Path directory;
  private final List<NodeAddress> members = Stream.generate(Addresses::next).limit(5).toList();
  private final List<MiniRedis> running = new ArrayList<>();

  @AfterEach
  void stopAll() {
    running.forEach(MiniRedis::close);
  }

  @Test
  void divergedFollowersStayOutUntilTheyAreRepairedAndKeepTheirData() throws IOException {
    for (int i = 0; i < members.size(); i++) {
      running.add(start(i));
    }
    await(0, "SET k right", "+OK");
    await(0, "CLUSTER VERIFY", "+OK");

    aDifferingLeaderOverwritesNothing();
    aRepairThatCannotKeepTheDataChangesNothingAndTheAlarmSurvivesARestart();
    twoFollowersAreRepairedOneAfterTheOther();
  }

  private void aDifferingLeaderOverwritesNothing() throws IOException {
    send(0, "DEBUG SET-LOCAL k mine");

    assertThat(send(3, "CLUSTER VERIFY")).contains("nothing is overwritten");
    assertThat(send(3, "CLUSTER VERIFY")).contains("nothing is overwritten");

    assertThat(send(0, "GET k")).isEqualTo("mine");
    for (int i = 1; i < members.size(); i++) {
      assertThat(send(i, "GET k")).isEqualTo("right");
      assertThat(keptFiles(i)).isEmpty();
    }
    send(0, "SET k right");
    await(0, "CLUSTER VERIFY", "+OK"); // all members have applied it, not only a majority
  }

  private void aRepairThatCannotKeepTheDataChangesNothingAndTheAlarmSurvivesARestart()
      throws IOException {
    send(4, "DEBUG SET-LOCAL k wrong");
    saveRaftSnapshot(4);
    Path obstacle = Files.createDirectories(dir(4).resolve("diverged.tmp/occupied"));

    assertThat(send(0, "CLUSTER VERIFY")).contains("are repaired");
    assertThat(send(4, "GET k")).startsWith(REFUSAL);
    restart(4);
    assertThat(send(4, "GET k")).matches("(" + REFUSAL + "|-LOADING).*");
    await(0, "CLUSTER VERIFY", "are repaired");

    Files.delete(obstacle);
    await(0, "CLUSTER VERIFY", "+OK");
    await(4, "GET k", "right");
    assertThat(keptValue(4)).isEqualTo("wrong");

    restart(4);
    await(4, "DBSIZE", ":");
    assertThat(send(4, "GET k")).isEqualTo("right");
    await(0, "CLUSTER VERIFY", "+OK");
    assertThat(field(4, "cluster_digest_mismatches")).isZero();
  }

  private void twoFollowersAreRepairedOneAfterTheOther() throws IOException {
    send(0, "SETRANGE large 3000000 x");
    await(0, "CLUSTER VERIFY", "+OK");
    send(1, "DEBUG SET-LOCAL k one");
    send(2, "DEBUG SET-LOCAL k two");

    // an old heartbeat with the alarm of member 4 may have started a check that comes first
    assertThat(send(0, "CLUSTER VERIFY")).containsAnyOf("are repaired", "+OK");
    patiently(
        "both are repaired while the group writes",
        () -> {
          assertThat(send(0, "INCR counter")).startsWith(":");
          boolean bothHaveBegun = !keptFiles(1).isEmpty() && !keptFiles(2).isEmpty();
          long done = field(1, "cluster_digest_repairs") + field(2, "cluster_digest_repairs");
          assertThat(bothHaveBegun && done == 0).as("two repairs at once").isFalse();
          return done == 2;
        });

    assertThat(send(0, "CLUSTER VERIFY")).isEqualTo("+OK");
    assertThat(send(1, "GET counter")).isEqualTo(send(0, "GET counter"));
    assertThat(List.of(keptValue(1), keptValue(2))).containsExactly("one", "two");
  }

  private void saveRaftSnapshot(int node) {
    long before = field(node, "cluster_raft_snapshots_saved");
    send(0, "CONFIG SET cluster-snapshot-log-size 1");
    patiently(
        "the member has saved a snapshot",
        () -> {
          send(0, "SET filler " + "x".repeat(1000));
          return field(node, "cluster_raft_snapshots_saved") > before;
        });
    send(0, "CONFIG SET cluster-snapshot-log-size 64mb");
  }

  private String keptValue(int node) throws IOException {
    assertThat(keptFiles(node)).hasSize(1);
    Path copy = Files.createTempDirectory(directory, "copy");
    Files.copy(keptFiles(node).get(0), copy.resolve("dump.rdb"));
    try (MiniRedis single = MiniRedis.builder().config("dir", copy.toString()).start()) {
      return single.execute("GET", "k").text();
    }
  }

  private List<Path> keptFiles(int node) {
    try (Stream<Path> files = Files.list(dir(node))) {
      return files.filter(file -> file.toString().matches(".*diverged-.*\\.rdb")).toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void restart(int node) throws IOException {
    running.get(node).close();
    running.set(node, start(node));
  }

  private MiniRedis start(int node) throws IOException {
    String nodes = members.stream().map(NodeAddress::toString).collect(Collectors.joining(","));
    return MiniRedis.builder()
        .port(members.get(node).port())
        .config("dir", Files.createDirectories(dir(node)).toString())
        .config("cluster-nodes", nodes)
        .config("replica-priority", node == 0 ? "100" : "0")
        .config("enable-debug-command", "yes")
        .start();
  }

  private Path dir(int node) {
    return directory.resolve("member" + node);
  }

  private long field(int node, String name) {
    return Long.parseLong(
        send(node, "INFO cluster").replaceAll("(?s).*" + name + ":(\\d+).*", "$1"));
  }

  private void await(int node, String command, String part) {
    patiently(command + " replies " + part, () -> send(node, command).contains(part));
  }

  private String send(int node, String command) {
    try (TestClient client = new TestClient(members.get(node).port())) {
      return client.timeout(Duration.ofMinutes(1)).send(command.split(" "));
    }
  }
}

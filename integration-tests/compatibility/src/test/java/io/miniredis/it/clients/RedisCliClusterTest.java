package io.miniredis.it.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.EmbeddedCluster;
import io.miniredis.server.MiniRedis;
import io.miniredis.testkit.Launcher;
import io.miniredis.testkit.Programs;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code redis-cli --cluster} exits with 0. The short form of {@code scripts/resharding}. */
@Timeout(120)
@Tag("external")
class RedisCliClusterTest {
  private final EmbeddedCluster cluster = MiniRedis.cluster(3).start();

  @AfterEach
  void stop() {
    cluster.close();
  }

  /** A copy is what MIGRATE leaves when it is cut off. Each digit moves that key. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "importing",
        "migrating",
        "importing migrating",
        "importing migrating copy",
        "importing migrating 1",
        "importing migrating 1 2",
        "importing migrating 1 2 copy",
        "importing migrating 1 2 3",
        "importing migrating 1 2 3 node",
        "importing 1",
        "importing 1 2",
        "release",
        "importing migrating 1 release",
        "importing migrating 1 2 release"
      })
  void fixKeepsAllKeysOfAMoveThatHasStoppedAfter(String steps) {
    send(0, "MSET {b}1 1 {b}2 2 {b}3 3");
    String migrate = "MIGRATE 127.0.0.1 " + cluster.node(1).port() + " {b}";
    for (String step : steps.split(" ", -1)) {
      switch (step) {
        case "importing" -> send(1, "CLUSTER SETSLOT 3300 IMPORTING " + id(0));
        case "migrating" -> send(0, "CLUSTER SETSLOT 3300 MIGRATING " + id(1));
        case "node" -> send(1, "CLUSTER SETSLOT 3300 NODE " + id(1));
        case "release" -> send(0, "CLUSTER DELSLOTS 3300");
        case "copy" -> send(0, migrate + "3 0 20000 COPY");
        default -> send(0, migrate + step + " 0 20000");
      }
    }
    cluster.heal(); // returns when all nodes agree

    fix();

    cluster.heal();
    cli("check", "");
    assertThat(cluster.execute("EXISTS", "{b}1", "{b}2", "{b}3").number()).isEqualTo(3);
  }

  @Test
  void rebalanceEmptiesAShardAndDelNodeRemovesIt() {
    send(2, "SET a 1"); // in the slot 15495
    cluster.moveSlots(0, 8191, cluster.node(0));
    cluster.moveSlots(8192, 16383, cluster.node(1));
    cluster.moveSlots(15494, 15496, cluster.node(2));

    cli("rebalance", "--cluster-weight " + id(2) + "=0");
    cluster.heal();
    cli("del-node", id(2));

    assertThat(cli("check", "")).contains("1 keys in 2 masters");
  }

  @Test
  void backupWritesASnapshotOfEachShard(@TempDir Path directory) throws IOException {
    send(0, "SET b 1");
    send(2, "SET a 1");
    for (int node = 0; node < 3; node++) {
      send(node, "CONFIG SET repl-diskless-sync-delay 0");
    }

    cli("backup", "'" + directory + "'");

    assertThat(directory.resolve("nodes.json")).content().contains(id(0), id(1), id(2));
    try (Stream<Path> files = Files.list(directory)) {
      List<Path> snapshots = files.filter(file -> file.toString().endsWith(".rdb")).toList();
      assertThat(snapshots).hasSize(3);
      MiniRedis.Builder builder = MiniRedis.builder();
      snapshots.forEach(builder::load);
      try (MiniRedis restored = builder.start()) {
        assertThat(restored.execute("KEYS", "*").texts()).containsExactlyInAnyOrder("a", "b");
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"listening-port 7000", "capa eof"})
  void aReplicaThatFallsBackToSyncIsStillRefused(String handshake) {
    try (TestClient replica = new TestClient("127.0.0.1", cluster.node(0).port())) {
      String refusal = "-ERR A node of a cluster sends snapshots only: use redis-cli --rdb";
      assertThat(replica.pipeline("PSYNC ? -1", "REPLCONF " + handshake, "SYNC"))
          .containsExactly(refusal, "+OK", refusal);
    }
  }

  /**
   * redis-cli excuses a DELSLOTS of an unassigned slot only if its next command finds no owner
   * either. Gossip may bring the new owner in between, and the operator must then run it again.
   */
  private void fix() {
    try {
      cli("fix", "");
    } catch (AssertionError failure) {
      assertThat(failure).hasMessageContaining("Slot 3300 is already unassigned");
      cluster.heal();
      cli("fix", "");
    }
  }

  private String id(int node) {
    return send(node, "CLUSTER MYID");
  }

  private String send(int node, String command) {
    return cluster.node(node).execute(command.split(" ")).text();
  }

  private String cli(String action, String arguments) {
    String line =
        "--cluster-yes --cluster "
            + action
            + " "
            + cluster.addresses().getFirst()
            + " "
            + arguments;
    return Launcher.of(Programs.require("bash"), "-c", "echo yes | \"$0\" " + line)
        .arguments(Programs.require("redis-cli"))
        .run();
  }
}

package io.miniredis.it.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.SoftAssertions.assertSoftly;

import io.miniredis.server.EmbeddedCluster;
import io.miniredis.server.MiniRedis;
import io.miniredis.testkit.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares a cluster of one node with a real one, byte for byte except for ids, ports and offsets.
 */
@Timeout(120)
@Tag("external")
class ClusterRepliesTest {
  private static final List<String> COMMANDS =
      """
      FLUSHALL
      MSET b 1 {a}x 2
      SET b 1
      CLUSTER MYID
      CLUSTER MYSHARDID
      CLUSTER SLOTS
      CLUSTER SHARDS
      CLUSTER LINKS
      CLUSTER REPLICAS $id
      CLUSTER SLAVES x
      CLUSTER COUNT-FAILURE-REPORTS $id
      CLUSTER KEYSLOT {}{b}
      CLUSTER KEYSLOT x{{b}}
      CLUSTER COUNTKEYSINSLOT 3300
      CLUSTER COUNTKEYSINSLOT 16384
      CLUSTER COUNTKEYSINSLOT x
      CLUSTER GETKEYSINSLOT 3300 9
      CLUSTER GETKEYSINSLOT 3300 0
      CLUSTER GETKEYSINSLOT 1 -1
      CLUSTER SLOT-STATS SLOTSRANGE 3299 3300
      CLUSTER SLOT-STATS SLOTSRANGE 3 1
      CLUSTER SLOT-STATS ORDERBY key-count LIMIT 2
      CLUSTER SLOT-STATS ORDERBY key-count LIMIT 2 ASC
      CLUSTER SLOT-STATS ORDERBY key-count LIMIT 0
      CLUSTER SLOT-STATS ORDERBY cpu-usec
      CLUSTER ADDSLOTS 1
      CLUSTER ADDSLOTS -1
      CLUSTER ADDSLOTSRANGE 5 1
      CLUSTER ADDSLOTSRANGE 1 2 3
      CLUSTER DELSLOTS 1 1
      CLUSTER DELSLOTSRANGE 15000 15999
      CLUSTER DELSLOTS 15000
      CLUSTER SLOTS
      GET a
      CLUSTER MIGRATION IMPORT 15000 15000
      CLUSTER ADDSLOTSRANGE 15000 15999
      CLUSTER FLUSHSLOTS
      CLUSTER SETSLOT 1 STABLE
      CLUSTER SETSLOT 1 NODE $id
      CLUSTER SETSLOT 1 NODE x
      CLUSTER SETSLOT 1 IMPORTING x
      CLUSTER SETSLOT 1 MIGRATING x
      CLUSTER SETSLOT 1 x
      CLUSTER MIGRATION IMPORT 1 2
      CLUSTER MIGRATION IMPORT 2 1
      CLUSTER MIGRATION STATUS ALL
      CLUSTER MIGRATION STATUS ID x
      CLUSTER MIGRATION CANCEL ALL
      CLUSTER MIGRATION x y
      CLUSTER FAILOVER
      CLUSTER FAILOVER x
      CLUSTER FORGET $id
      CLUSTER FORGET x
      CLUSTER MEET a b
      CLUSTER SAVECONFIG
      CLUSTER x
      ASKING
      READONLY
      READWRITE
      SELECT 1
      MOVE b 1
      COPY b {b}x DB 1
      SWAPDB 0 1
      REPLICAOF NO ONE
      SORT a BY x*
      SORT a GET x*
      SSUBSCRIBE a b
      EVAL return 2 a b
      WATCH a b
      WAIT 0 0
      MULTI
      GET a
      GET b
      EXEC
      """
          .lines()
          .toList();

  @TempDir Path directory;

  @Test
  void repliesAreThoseOfRedis() throws IOException, InterruptedException {
    try (RealRedis real = startRedis();
        EmbeddedCluster ours =
            MiniRedis.cluster(1).config("cluster-require-full-coverage", "no").start()) {
      assignAllSlots(real);
      for (String protocol : List.of("2", "3")) {
        List<String> expected = replies(real.port(), protocol);
        List<String> actual = replies(ours.node(0).port(), protocol);
        assertSoftly(softly -> {
          for (int i = 0; i < COMMANDS.size(); i++) {
            softly
                .assertThat(actual.get(i))
                .as("RESP%s %s", protocol, COMMANDS.get(i))
                .isEqualTo(expected.get(i));
          }
        });
      }
    }
  }

  private RealRedis startRedis() {
    Path program = RealRedis.program();
    List<String> settings = new ArrayList<>(List.of("--dir", directory.toString()));
    settings.addAll(List.of("--cluster-enabled", "yes", "--cluster-announce-ip", "127.0.0.1"));
    settings.addAll(List.of("--cluster-port", Integer.toString(FreePorts.next())));
    settings.addAll(List.of("--cluster-require-full-coverage", "no"));
    return RealRedis.start(program, settings);
  }

  /** A new master of Redis waits two seconds before it serves. */
  private static void assignAllSlots(RealRedis real) throws IOException, InterruptedException {
    try (RawConnection connection = new RawConnection(real.port())) {
      assertThat(connection.call("CLUSTER", "ADDSLOTSRANGE", "0", "16383").reply())
          .hasToString("+OK");
      while (!connection.call("CLUSTER", "INFO").raw().contains("cluster_state:ok")) {
        Thread.sleep(20);
      }
    }
  }

  private static List<String> replies(int port, String protocol) throws IOException {
    try (RawConnection connection = new RawConnection(port)) {
      connection.call("HELLO", protocol);
      String id = connection.call("CLUSTER", "MYID").reply().string();
      List<String> replies = new ArrayList<>();
      for (String command : COMMANDS) {
        replies.add(
            connection
                .call(command.replace("$id", id).split(" "))
                .raw()
                .replaceAll("[0-9a-f]{40}", "ID")
                .replaceAll("(127\\.0\\.0\\.1|port|offset)\r\n:\\d+", "$1 N"));
      }
      return replies;
    }
  }
}

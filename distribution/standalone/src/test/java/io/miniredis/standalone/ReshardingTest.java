package io.miniredis.standalone;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.server.EmbeddedCluster;
import io.miniredis.server.MiniRedis;
import io.miniredis.server.cluster.topology.SlotSet;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The programs rebalance and drain. The key b has the slot 3300, c 7365 and a 15495. */
@Tag("slow")
class ReshardingTest {
  private final EmbeddedCluster cluster =
      MiniRedis.cluster(3).replicas(1).config("requirepass", "secret").start();
  private final List<String> lines = new ArrayList<>();

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void aShardIsDrainedAndFilledAgain() throws IOException {
    List.of("a", "b", "c").forEach(key -> cluster.execute("SET", key, key));

    run("drain $0 --dry-run");
    assertThat(lines).hasSize(3).startsWith("Plan:");
    assertThat(sizes()).containsExactly(5461L, 5462L, 5461L);

    run("drain $0");
    assertThat(lines).contains("Moved 1024 of 5461 slots", "Moved 5461 of 5461 slots");
    assertThat(lines.get(lines.size() - 1))
        .endsWith("CLUSTER FORGET " + send(0, "CLUSTER MYSHARDID"));
    assertThat(sizes()).containsExactly(0L, 8192L, 8192L);
    run("drain $1");
    assertThat(sizes()).containsExactly(0L, 0L, 16384L);

    run("rebalance $1");
    assertThat(sizes()).containsExactly(5461L, 5461L, 5462L);
    run("rebalance $1");
    assertThat(lines).doesNotContain("Plan:");
    cluster.heal();
    List.of("a", "b", "c")
        .forEach(key -> assertThat(cluster.execute("GET", key).text()).isEqualTo(key));
  }

  @Test
  void aDrainClosesOpenSlotsAndOutlastsTheNodeThatNamesItsShard() throws IOException {
    cluster.execute("MSET", "b", "1", "{b}x", "2");
    send(1, "CLUSTER SETSLOT 3300 IMPORTING " + send(0, "CLUSTER MYID"));
    send(0, "CLUSTER SETSLOT 3300 MIGRATING " + send(1, "CLUSTER MYID"));
    send(0, "MIGRATE 127.0.0.1 " + cluster.node(1).port() + " b 0 20000 AUTH secret");

    run(
        "drain $1",
        "secret",
        line -> {
          if (line.startsWith("Moved") && cluster.node(1).isRunning()) {
            cluster.node(1).takeDown();
          }
        });

    assertThat(lines)
        .contains("  close the open slots 3300-3300")
        .anyMatch(line -> line.endsWith(" has 0 slots"));
    cluster.heal();
    assertThat(cluster.execute("EXISTS", "b", "{b}x").number()).isEqualTo(2);
  }

  @Test
  void whatCannotWorkEndsWithItsReason() {
    for (String line :
        List.of(
            "drain",
            "drain $0 $1",
            "drain $0 --force",
            "drain $0 --cacert x",
            "drain $0 --timeout")) {
      assertThatThrownBy(() -> run(line)).hasMessageStartingWith("usage:");
    }
    assertThatThrownBy(() -> run("drain $0", "wrong", line -> {}))
        .hasMessageContaining("WRONGPASS");
    assertThatThrownBy(() -> SlotPlan.drain(Map.of("one", SlotSet.ALL), "one"))
        .hasMessageContaining("only shard");
    send(0, "CLUSTER DELSLOTS 5");
    cluster.heal();
    assertThatThrownBy(() -> run("rebalance $0 --timeout 0"))
        .hasMessageContaining("5-5 have no owner");
  }

  @Test
  void aPlanThatDoesNotFitMovesNothing() {
    cluster.execute("SETRANGE", "b", "6000000", "x");
    List.of(1, 2).forEach(node -> send(node, "CONFIG SET maxmemory 5mb"));

    for (String line : List.of("drain $0 --dry-run", "drain $0")) {
      assertThatThrownBy(() -> run(line)).hasMessageContainingAll("lacks", "'b' has");
    }
    assertThat(sizes()).containsExactly(5461L, 5462L, 5461L);
  }

  @Test
  void aMoveThatKeepsFailingShowsItsErrorAndEndsAtTheTimeout() {
    Consumer<String> cutOffTheSource =
        line -> {
          if (line.equals("Plan:")) {
            cluster.partition(cluster.node(0), cluster.node(3));
          }
        };

    assertThatThrownBy(() -> run("drain $0 --timeout 1", "secret", cutOffTheSource))
        .hasMessageContaining("makes no progress");
    assertThat(lines).anyMatch(line -> line.startsWith("Retrying: "));
    assertThat(List.of(1, 2))
        .allMatch(node -> send(node, "CLUSTER INFO").contains("active_tasks:0"));
  }

  private List<Long> sizes() {
    return Stream.of(0, 1, 2)
        .map(node ->
            (long)
                cluster
                    .node(node)
                    .execute("CLUSTER", "SLOT-STATS", "SLOTSRANGE", "0", "16383")
                    .list()
                    .size())
        .toList();
  }

  private String send(int node, String command) {
    return cluster.node(node).execute(command.split(" ")).text();
  }

  private void run(String line) throws IOException {
    run(line, "secret", printed -> {});
  }

  private void run(String line, String password, Consumer<String> onLine) throws IOException {
    lines.clear();
    String words =
        line.replace("$0", cluster.addresses().get(0)).replace("$1", cluster.addresses().get(1));
    Resharding.run(
        List.of(words.split(" ")), Map.of("REDISCLI_AUTH", password), onLine.andThen(lines::add));
  }
}

package io.miniredis.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.EmbeddedCluster;
import io.miniredis.server.EmbeddedReplicationGroup;
import io.miniredis.server.MiniRedis;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SharedSettingsTest {
  @RegisterExtension final ReplicationGroupFixture nodes = new ReplicationGroupFixture();
  @RegisterExtension final ClusterFixture shards = new ClusterFixture();

  @ParameterizedTest
  @CsvSource({
    "notify-keyspace-events,gE",
    "maxmemory-policy,allkeys-lru",
    "maxmemory,900000000",
    "hash-max-listpack-entries,3",
    "busy-reply-threshold,77"
  })
  void aSettingSurvivesAFailoverAndARestartButNoReset(String name, String value) {
    EmbeddedReplicationGroup group = nodes.start();
    String initial = get(group.leader(), name);
    assertThat(nodes.client(group.node(2)).send("CONFIG", "SET", name, value)).isEqualTo("+OK");
    group.node(0).takeDown();
    group.node(0).bringUp();
    assertThat(group.nodes()).allSatisfy(node -> assertThat(get(node, name)).isEqualTo(value));

    group.reset();
    assertThat(group.nodes()).allSatisfy(node -> assertThat(get(node, name)).isEqualTo(initial));
  }

  @Test
  void aResetUndoesWhatRestartedNodesHaveLearnedWhileTheyStarted() {
    EmbeddedReplicationGroup group = nodes.start();
    group.execute("CONFIG", "SET", "maxmemory-policy", "allkeys-lru");
    group.execute("ACL", "SETUSER", "later");
    for (MiniRedis node : group.nodes()) {
      node.takeDown();
      node.bringUp();
    }

    group.reset();

    for (MiniRedis node : group.nodes()) {
      assertThat(get(node, "maxmemory-policy")).isEqualTo("noeviction");
      assertThat(nodes.client(node).send("ACL", "USERS")).isEqualTo("[default]");
    }
  }

  @Test
  void settingsOfAMachineStayThere() {
    EmbeddedReplicationGroup group = nodes.start();
    group.execute("CONFIG", "SET", "maxclients", "77", "timeout", "500");
    group.failover();
    assertThat(get(group.leader(), "timeout")).isEqualTo("500");
    assertThat(get(group.leader(), "maxclients")).isNotEqualTo("77");
  }

  @Test
  void anotherShardKeepsItsSettings() {
    EmbeddedCluster cluster = shards.start(2, 1);
    shards.send(0, "CONFIG SET maxmemory-policy allkeys-lru");
    cluster.failover(cluster.node(1));
    assertThat(cluster.nodes().stream().map(node -> get(node, "maxmemory-policy")))
        .containsExactly("allkeys-lru", "noeviction", "allkeys-lru", "noeviction");
  }

  @Test
  void requirepassProtectsAllMembers() {
    EmbeddedReplicationGroup group = nodes.start();
    nodes.client(group.leader()).send("CONFIG", "SET", "requirepass", "secret");
    group.failover();
    assertThat(nodes.client(group.leader()).pipeline("PING", "AUTH secret"))
        .containsExactly("-NOAUTH Authentication required.", "+OK");
  }

  @Test
  void aChangeOfAUserOnOneMemberDoesNotUndoThatOnAnother() {
    EmbeddedReplicationGroup group = nodes.start();
    for (int round = 0; round < 20; round++) {
      group.execute("ACL", "SETUSER", "bob", "reset", "on", ">leaked", "+@all");

      CompletableFuture<?> revocation =
          CompletableFuture.runAsync(
              () -> group.node(1).execute("ACL", "SETUSER", "bob", "resetpass", ">fresh"));
      group.node(2).execute("ACL", "SETUSER", "bob", "-keys");
      revocation.join();

      assertThat(
              nodes.client(group.leader()).pipeline("AUTH bob leaked", "AUTH bob fresh", "KEYS *"))
          .extracting(reply -> reply.split(" ")[0])
          .containsExactly("-WRONGPASS", "+OK", "-NOPERM");
    }
  }

  @Test
  void aNodeWithoutAMajorityRefusesTheChangeAndIsNoMaster() {
    EmbeddedReplicationGroup group = nodes.start();
    MiniRedis lonely = group.leader();
    group.execute("ACL", "SETUSER", "bob");
    group.partition(lonely);
    assertThat(
            nodes
                .client(lonely)
                .pipeline("ACL DELUSER bob", "CONFIG SET timeout 5", "ACL SETUSER evil"))
        .allMatch(reply -> reply.startsWith("-MASTERDOWN"));
    assertThat(nodes.client(lonely).pipeline("ACL USERS")).containsExactly("[bob default]");
    assertThat(nodes.client(lonely).send("ROLE")).startsWith("[slave");
  }

  private static String get(MiniRedis node, String name) {
    return node.execute("CONFIG", "GET", name).texts().get(1);
  }
}

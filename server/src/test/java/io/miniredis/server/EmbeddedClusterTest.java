package io.miniredis.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.server.cluster.ClusterFixture;
import io.miniredis.server.config.table.Settings;
import io.miniredis.testkit.TestClient;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class EmbeddedClusterTest {
  private static final String DOWN = "-CLUSTERDOWN The cluster is down";

  @RegisterExtension final ClusterFixture nodes = new ClusterFixture();

  @Test
  void aReplicaTakesOverAndTheStoppedMasterCatchesUpFromASnapshot() {
    EmbeddedCluster cluster = nodes.start(2, 1, "cluster-snapshot-log-size 1");
    cluster.execute("SET", "b", "x".repeat(2_500_000));
    cluster.execute(
        "FUNCTION", "LOAD", "#!lua name=l\nredis.register_function('f', function() return 7 end)");
    MiniRedis first = cluster.masterOf("b");

    first.takeDown();
    assertThat(nodes.send(1, "GET b")).isEqualTo("-MOVED 3300 " + nodes.address(2));
    cluster.execute("APPEND", "b", "y");
    first.bringUp();
    cluster.failover(first);

    assertThat(nodes.client(0).pipeline("STRLEN b", "FCALL f 0")).containsExactly(":2500001", ":7");
  }

  @Test
  void withoutAReplicaTheClusterIsDownUntilTheMasterReturns() {
    EmbeddedCluster cluster = nodes.start(2, 0);
    cluster.execute("SET", "a", "1");
    cluster.node(1).takeDown();
    assertThat(nodes.send(0, "GET b")).isEqualTo(DOWN);
    assertThat(nodes.send(0, "CLUSTER NODES")).contains("master,fail", "disconnected");
    cluster.node(1).bringUp();
    assertThat(nodes.send(1, "GET a")).isEqualTo("1");
    assertThat(nodes.send(0, "GET b")).isEqualTo("nil");
  }

  @Test
  void aMasterThatIsCutOffServesNothing() {
    EmbeddedCluster cluster = nodes.start(1, 1);
    cluster.partition(cluster.node(0));
    assertThat(nodes.client(0).pipeline("SET b 1", "GET b")).containsOnly(DOWN);
    assertThat(nodes.send(1, "SET b 2")).isEqualTo("+OK");
    cluster.heal();
    assertThat(nodes.client(0).pipeline("GET b", "READONLY", "GET b"))
        .containsExactly("-MOVED 3300 " + nodes.address(1), "+OK", "2");
  }

  @Test
  void onlyMastersActOnTheSharedClock() {
    EmbeddedCluster cluster = nodes.start(1, 1);
    cluster.clock().freeze();
    nodes.client(0).pipeline("SET b 1 EX 60", "Q.PUT jobs x DELAY 90000");
    cluster.clock().advance(Duration.ofSeconds(61));
    nodes.awaitReply(1, "DBSIZE", ":1");
    cluster.failover(cluster.node(1));
    cluster.clock().advance(Duration.ofSeconds(30));

    assertThat(nodes.send(1, "Q.GET jobs")).contains(" x ");
    assertThat(nodes.send(0, "DEBUG DIGEST")).isEqualTo(nodes.send(1, "DEBUG DIGEST"));
    assertThat(List.of(nodes.send(0, "CLUSTER INFO"), nodes.send(1, "CLUSTER INFO")))
        .allMatch(info -> info.contains("cluster_reloads:0"));
  }

  @Test
  void readsDoNotChangeAReplica() {
    EmbeddedCluster cluster = nodes.start(1, 1);
    cluster.clock().freeze();
    nodes
        .client(0)
        .pipeline(
            "DEBUG SET-ACTIVE-EXPIRE 0", "PFADD a x", "SET b 1 EX 1", "HSETEX c EX 1 FIELDS 1 f v");
    cluster.clock().advance(Duration.ofSeconds(2));
    assertThat(
            nodes
                .client(1)
                .pipeline(
                    "READONLY",
                    "PFCOUNT a",
                    "GET b",
                    "WATCH b",
                    "HGET c f",
                    "HGETALL c",
                    "SCAN 0 MATCH b COUNT 999",
                    "DBSIZE"))
        .containsExactly("+OK", ":1", "nil", "+OK", "nil", "[]", "[0 []]", ":3");
  }

  @Test
  void aReplicaAppliesWritesBeyondItsOwnLimitForStrings() {
    EmbeddedCluster cluster = nodes.start(1, 1);
    EngineAccess.parts(cluster.node(1))
        .engine()
        .config()
        .put(Settings.PROTO_MAX_BULK_LEN, 1L << 20);
    nodes.client(0).pipeline("SETRANGE a 2000000 x", "APPEND a y", "SETBIT b 16000000 1");
    cluster.failover(cluster.node(1));
    assertThat(nodes.client(1).pipeline("STRLEN a", "STRLEN b"))
        .containsExactly(":2000002", ":2000001");
  }

  @Test
  void onlyMastersEvict() {
    EmbeddedCluster cluster = nodes.start(1, 1, "maxmemory-policy allkeys-random");
    cluster.execute("SET", "b", "1");
    EngineAccess.parts(cluster.node(1)).engine().config().put(Settings.MAXMEMORY, 1L);
    assertThat(nodes.client(1).pipeline("PING", "DBSIZE")).endsWith(":1");
    nodes.client(0).pipeline("CONFIG SET maxmemory 1", "DBSIZE");
    nodes.awaitReply(1, "DBSIZE", ":0");
  }

  @Test
  void messagesReachAllNodesInOrderAndShardChannelsEndWithTheirSlot() {
    EmbeddedCluster cluster = nodes.start(2, 1);
    TestClient far = nodes.client(3);
    TestClient replica = nodes.client(2);
    far.send("SUBSCRIBE", "news");
    replica.send("SSUBSCRIBE", "b");
    nodes.client(0).pipeline("PUBLISH news 1", "PUBLISH news 2", "SPUBLISH b 3");
    assertThat(far.readMany(2)).containsExactly("[message news 1]", "[message news 2]");
    assertThat(replica.read()).isEqualTo("[smessage b 3]");
    cluster.moveSlots(3300, 3300, cluster.node(1));
    assertThat(replica.read()).isEqualTo("[sunsubscribe b :0]");
  }

  @Test
  void cachesAreInvalidatedOnReplicasAndWhenSlotsLeave() {
    EmbeddedCluster cluster = nodes.start(2, 1);
    TestClient client = nodes.client(2).resp3();
    client.pipeline("READONLY", "CLIENT TRACKING ON", "GET b");
    cluster.execute("SET", "b", "1");
    assertThat(client.read()).isEqualTo(">[invalidate [b]]");
    client.send("GET", "{b}absent");
    cluster.moveSlots(3300, 3300, cluster.node(1));
    assertThat(client.read()).isEqualTo(">[invalidate nil]");
  }

  @Test
  void usersAreTheSameOnAllNodes() {
    EmbeddedCluster cluster = nodes.start(2, 1);
    cluster.node(3).takeDown();
    nodes.send(2, "ACL SETUSER ada on >secret ~cart:* +get (~b +set)");
    cluster.node(3).bringUp();
    nodes.awaitReply(3, "ACL LIST", nodes.send(2, "ACL LIST"));
    assertThat(nodes.send(3, "ACL DELUSER ada")).isEqualTo(":1");
    nodes.awaitReply(2, "ACL USERS", "[default]");
  }

  @Test
  void waitCountsTheReplicas() {
    nodes.start(1, 2);
    assertThat(nodes.client(0).pipeline("SET b 1", "WAIT 1 0", "WAIT 2 0", "WAITAOF 1 2 0"))
        .containsExactly("+OK", ":1", ":2", "[:1 :2]");
  }

  @Test
  void resetRestoresNodesRolesSlotsAndEmptiness() {
    EmbeddedCluster cluster = nodes.start(2, 1);
    String slots = nodes.send(0, "CLUSTER SLOTS");
    cluster.execute("SET", "b", "1");
    cluster.moveSlots(0, 4000, cluster.node(1));
    cluster.node(0).takeDown();
    cluster.partition(cluster.node(1));

    cluster.reset();

    assertThat(nodes.send(0, "CLUSTER SLOTS")).isEqualTo(slots);
    assertThat(IntStream.range(0, 4).mapToObj(node -> nodes.send(node, "DBSIZE")))
        .containsOnly(":0");
  }

  @Test
  void impossibleRequestsAreExplained() {
    EmbeddedCluster cluster = nodes.start(1, 0);
    MiniRedis node = cluster.node(0);
    assertThatThrownBy(() -> MiniRedis.cluster(0))
        .hasMessage("masters must be from 1 to 100, was 0");
    assertThatThrownBy(() -> cluster.failover(node)).hasMessageContaining("needs a replica");
    assertThatThrownBy(() -> cluster.moveSlots(0, 16384, node))
        .hasMessageContaining("within 0-16383");
    assertThatThrownBy(() -> node.bringUp()).hasMessage("the server is running");
    assertThatThrownBy(node::reset).hasMessageContaining("EmbeddedCluster.reset()");
  }
}

package io.miniredis.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.server.cluster.ClusterFixture;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.TestClient;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A restored cluster has the data, roles and slots of its snapshot. */
@Tag("slow")
class ClusterSnapshotTest {
  @RegisterExtension final ClusterFixture nodes = new ClusterFixture();

  @Test
  void dataUsersRolesAndSlotsReturn() {
    EmbeddedCluster cluster = nodes.start(2, 1);
    cluster.moveSlots(15_000, 16_000, cluster.failover(cluster.node(0))); // with the key a
    cluster.execute("SET", "a", "1", "EX", "600");
    cluster.execute("SET", "foo", "1");
    cluster.execute("ACL", "SETUSER", "app", "on", "nopass");
    cluster.setBaseline(cluster.snapshot());

    for (int test = 0; test < 2; test++) {
      cluster.clock().advance(Duration.ofHours(1));
      cluster.execute("SET", "b", "left over");
      cluster.execute("ACL", "DELUSER", "app");
      cluster.moveSlots(0, 16_383, cluster.masterOf("foo"));
      cluster.masterOf("a").takeDown();
      cluster.node(2).takeDown();

      cluster.reset();

      assertThat(cluster.masterOf("a")).isSameAs(cluster.node(2));
      assertThat(cluster.masterOf("foo")).isSameAs(cluster.node(1));
      assertThat(cluster.execute("TTL", "a").number()).isBetween(500L, 600L);
      assertThat(cluster.execute("INCR", "foo").number()).isEqualTo(2);
      for (MiniRedis node : cluster.nodes()) {
        assertThat(node.execute("DBSIZE").number()).isEqualTo(1);
        assertThat(node.execute("ACL", "USERS").texts()).containsExactly("app", "default");
      }
    }
  }

  @Test
  void replicasAndRestartedNodesHaveTheRestoredQueues() {
    EmbeddedCluster cluster = nodes.start(1, 1);
    cluster.execute("Q.PUT", "q", "job", "DELAY", "600000");
    ServerSnapshot snapshot = cluster.snapshot();
    cluster.clock().advance(Duration.ofDays(1));
    long delivery = cluster.execute("Q.GET", "q").list().get(0).list().get(4).number();

    cluster.restore(snapshot);
    cluster.node(0).takeDown();
    cluster.node(0).bringUp();
    cluster.failover(cluster.node(0));

    assertThat(cluster.execute("Q.GET", "q", "NOWAIT").isNil()).isTrue();
    cluster.clock().advance(Duration.ofMinutes(11));
    assertThat(cluster.execute("Q.GET", "q").list().get(0).list().get(4).number())
        .isGreaterThan(delivery);
  }

  @Test
  void listenersAndScriptsGoOn() {
    EmbeddedCluster cluster = nodes.start(1, 1);
    cluster.execute("XGROUP", "CREATE", "s", "g", "$", "MKSTREAM");
    TestClient listener = nodes.client(0);
    listener.write("XREADGROUP GROUP g c BLOCK 0 STREAMS s >".split(" "));
    Await.until("the client is blocked", () -> cluster.node(0).blockedClients() == 1);
    ServerSnapshot snapshot = cluster.snapshot();
    String sha = cluster.node(1).execute("SCRIPT", "LOAD", "return 1").text();

    cluster.restore(snapshot);

    cluster.execute("XADD", "s", "*", "f", "event");
    assertThat(listener.read()).contains("event");
    assertThat(cluster.failover(cluster.node(1)).execute("EVALSHA", sha, "0").number()).isOne();
  }

  @Test
  void wrongCallsAreRefused() {
    EmbeddedCluster cluster = nodes.start(2, 0);
    ServerSnapshot snapshot = cluster.snapshot();
    try (EmbeddedCluster other = MiniRedis.cluster(1).replicas(1).start()) {
      assertThatThrownBy(() -> other.restore(snapshot))
          .hasMessage(
              "a snapshot of a cluster with masters=2 and replicas=0 cannot be restored on a cluster"
                  + " with masters=1 and replicas=1");
    }
    assertThatThrownBy(cluster.node(0)::snapshot)
        .hasMessageContaining("EmbeddedCluster.snapshot()");
    assertThatThrownBy(() -> cluster.node(0).bringUp(MiniRedis.Data.DISCARD))
        .hasMessageContaining("a node gets the data of its shard");
    cluster.node(1).takeDown();
    assertThatThrownBy(cluster::snapshot).hasMessageContaining("needs a master");
    cluster.close();
    assertThatThrownBy(() -> cluster.restore(snapshot)).hasMessage("the cluster is closed");
    assertThat(cluster.nodes()).noneMatch(MiniRedis::isRunning);
  }
}

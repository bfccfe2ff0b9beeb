package io.miniredis.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A verb means the same on a server, a node, a cluster and a replication group. */
class LifeCycleTest {
  @Test
  void whatRunsCannotBeStartedAndABuilderOnlyStarts() {
    assertThat(MiniRedis.class).isInterface(); // server.start() cannot reach the static method
    for (Class<?> type :
        List.of(
            EmbeddedServer.class,
            EmbeddedNode.class,
            EmbeddedCluster.class,
            EmbeddedReplicationGroup.class)) {
      assertThat(type.getMethods())
          .extracting(Method::getName)
          .contains("stop", "close", "isRunning", "host", "port", "uri")
          .doesNotContain("start", "version");
    }
    for (Class<?> builder : ServerOptions.class.getPermittedSubclasses()) {
      assertThat(builder.getMethods())
          .extracting(Method::getName)
          .contains("start")
          .doesNotContain("build");
    }
  }

  @Test
  void oneHelperTakesAnyDeployment() {
    try (Deployment server = MiniRedis.start();
        Deployment group = MiniRedis.replicationGroup(3).start();
        Deployment cluster = MiniRedis.cluster(2).start()) {
      assertThat(List.of(server, group, cluster))
          .allSatisfy(LifeCycleTest::expiresAndResets)
          .extracting(redis -> redis.nodes().size())
          .containsExactly(1, 3, 2);
    }
  }

  private static void expiresAndResets(Deployment redis) {
    redis.execute("SET", "session", "anna", "EX", "60");
    ServerSnapshot snapshot = redis.snapshot();
    redis.setBaseline(snapshot);

    redis.clock().advance(Duration.ofSeconds(61));
    assertThat(redis.execute("GET", "session").isNil()).isTrue();
    redis.reset();

    assertThat(redis.execute("GET", "session").text()).isEqualTo("anna");
    assertThat(redis.baseline().orElseThrow()).isEqualTo(snapshot).isNotEqualTo(redis.snapshot());
    assertThatThrownBy(redis::assertUsed).hasMessageContaining("No client has ever connected");
  }

  @Test
  void stopIsFinal() {
    MiniRedis server = MiniRedis.builder().password("secret").start();
    String name = "Mini-Redis at 127.0.0.1:" + server.port();
    assertThat(server).hasToString(name);
    server.takeDown();
    assertThat(server).hasToString(name + " (down)");

    server.stop();
    server.stop();

    assertThat(server).hasToString(name + " (stopped)");
    assertThatThrownBy(server::bringUp).hasMessage("the server is closed");
  }

  @Test
  void aStoppedClusterHasNoOutages() {
    EmbeddedCluster cluster = MiniRedis.cluster(1).start();
    MiniRedis node = cluster.node(0);
    assertThat(cluster.isRunning()).isTrue();

    cluster.stop();
    cluster.stop();
    node.stop();

    assertThat(List.of(cluster.isRunning(), node.isRunning(), node.isDown())).containsOnly(false);
    assertThat(cluster)
        .hasToString("Mini-Redis cluster at 127.0.0.1:" + node.port() + " (stopped)");
    assertThatThrownBy(node::bringUp).hasMessage("the cluster is closed");
    assertThatThrownBy(node::takeDown).hasMessage("the cluster is closed");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aNodeIsTheSameObjectAfterAnOutage(boolean byTakeDown) {
    try (EmbeddedReplicationGroup group = MiniRedis.replicationGroup(3).start()) {
      MiniRedis node = group.leader();
      String uri = node.uri();
      if (byTakeDown) {
        node.takeDown();
        node.takeDown();
      } else {
        node.stop();
      }
      group.execute("SET".getBytes(UTF_8), "k".getBytes(UTF_8), "v".getBytes(UTF_8));
      assertThat(node.isDown()).isTrue();
      assertThat(node.uri()).isEqualTo(uri);
      assertThatThrownBy(() -> node.execute("PING")).hasMessageContaining("call bringUp()");
      assertThatThrownBy(node::faults).hasMessageContaining("call bringUp()");

      node.bringUp();

      assertThat(group.failover(node)).isSameAs(node);
      assertThat(node.uri()).isEqualTo(uri);
      assertThat(node.execute("GET", "k").text()).isEqualTo("v");
    }
  }

  @Test
  void aNodeStaysDownWhileItsPortIsTaken() throws IOException {
    try (EmbeddedCluster cluster = MiniRedis.cluster(1).replicas(1).start()) {
      MiniRedis node = cluster.node(0);
      node.takeDown();
      try (ServerSocket other =
          new ServerSocket(node.port(), 1, InetAddress.getByName(node.host()))) {
        assertThatThrownBy(node::bringUp)
            .isInstanceOf(UncheckedIOException.class)
            .hasMessageContaining("port " + other.getLocalPort());
      }
      assertThat(node.isDown()).isTrue();
      cluster.execute("SET", "k", "v");

      node.bringUp();

      assertThat(cluster.failover(node).execute("GET", "k").text()).isEqualTo("v");
    }
  }

  @Test
  void valuesCompareByContentAndDescribeThemselves() {
    try (MiniRedis server = MiniRedis.builder().journal().start();
        MiniRedis replica = MiniRedis.builder().replicaOf(server).start();
        TestClient client = new TestClient(server.host(), server.port())) {
      client.send("RPUSH", "list", "1");
      Reply list = server.execute("LRANGE", "list", "0", "-1");
      Reply same = server.execute("SORT", "list");
      assertThat(list).isEqualTo(same).hasSameHashCodeAs(same);
      assertThat(list.list().get(0)).isNotEqualTo(server.execute("LLEN", "list"));
      assertThat(server.execute("GET", "a"))
          .isEqualTo(server.execute("GET", "b"))
          .isNotEqualTo(list);
      assertThat(server.journal().entries("RPUSH"))
          .hasSize(1)
          .isEqualTo(server.journal().entries("RPUSH"));

      assertThat(server.faults()).hasToString("active faults: []");
      assertThat(server.faults().onConnect().once()).hasToString("connecting times 1");
      assertThat(replica.lag()).hasToString("replication lag: delay PT0S");
      assertThat(MiniRedis.builder().password("secret"))
          .hasToString("builder of a server with the settings [requirepass]");
    }
  }
}

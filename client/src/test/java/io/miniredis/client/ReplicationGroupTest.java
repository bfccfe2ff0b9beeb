package io.miniredis.client;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lettuce.core.RedisURI;
import io.miniredis.server.EmbeddedReplicationGroup;
import io.miniredis.server.MiniRedis;
import io.miniredis.testkit.TcpProxy;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The client in a group of three nodes without slots. */
@Timeout(120)
class ReplicationGroupTest {
  private final EmbeddedReplicationGroup group = MiniRedis.replicationGroup(3).start();

  @AfterEach
  void stop() {
    group.close();
  }

  private void jobsFlowThroughFailovers(String uri) throws InterruptedException {
    try (MiniRedisQueues queues = MiniRedisQueues.connect(uri);
        JobFlow flow = new JobFlow(queues.queue("emails", Codec.string()))) {
      flow.continuesAfter(group::failover);
      flow.continuesAfter(() -> group.leader().takeDown());
      flow.assertEachJobWasPutOnceAndDone();
    }
    assertThat(group.execute(2, "EXISTS", "emails").number()).isOne();
  }

  @Test
  void jobsFlowWithTheAddressesOfAllNodes() throws Exception {
    jobsFlowThroughFailovers(
        group.nodes().stream()
            .map(node -> "127.0.0.1:" + node.port())
            .collect(joining(",", "redis://", "/2")));
  }

  @Test
  void jobsFlowWithTheAddressesOfTheSentinels() throws Exception {
    jobsFlowThroughFailovers(group.sentinelUri().replace("#", "/2#"));
  }

  @Test
  @Tag("slow")
  void jobsFlowThroughSentinelsWhileSharedThreadsAreExhausted() throws Exception {
    try (ExhaustedThreads exhausted = new ExhaustedThreads()) {
      jobsFlowThroughFailovers(group.sentinelUri().replace("#", "/2#"));
    }
  }

  @Test
  void aWrongNameOfTheMasterIsReported() {
    assertThatThrownBy(() -> MiniRedisQueues.connect(group.sentinelUri() + "-typo"))
        .isInstanceOf(QueueConnectionException.class)
        .hasMessageEndingWith("does not know the master mymaster-typo");
  }

  @Test
  void aClientMayStartBeforeItsSentinels() throws Exception {
    RedisURI uri = RedisURI.create(group.sentinelUri());
    try (TcpProxy sentinel = new TcpProxy(1);
        MiniRedisQueues queues =
            MiniRedisQueues.builder("redis-sentinel://127.0.0.1:" + sentinel.port() + "#mymaster")
                .lazyConnect(true)
                .build()) {
      CompletableFuture<String> put = queues.queue("emails", Codec.string()).async().put("x");
      sentinel.target(uri.getSentinels().get(0).getPort());
      assertThat(put.get()).isEqualTo("1");
    }
  }

  @Test
  void jobsFlowThroughTheSingleEndpoint() throws Exception {
    try (MiniRedisQueues queues = MiniRedisQueues.connect(group.uri());
        JobFlow flow = new JobFlow(queues.queue("emails", Codec.string()))) {
      flow.continuesAfter(group::failover);
      flow.continuesAfter(group::failover);
      flow.assertEachJobWasPutOnceAndDone();
    }
  }

  @Test
  void jobsFlowWhenTheLeaderIsCutOff() throws Exception {
    try (MiniRedisQueues queues = MiniRedisQueues.connect(group.sentinelUri());
        JobFlow flow = new JobFlow(queues.queue("emails", Codec.string()))) {
      flow.continuesAfter(() -> group.partition(group.leader()));
      flow.assertEachJobWasPutOnceAndDone();
    }
  }

  @Test
  @Tag("slow")
  void jobsFlowWhenTheLeaderHangsWithOpenConnectionsAndSharedThreadsAreExhausted()
      throws Exception {
    MiniRedis replica = group.replicas().get(0);
    String other = ",127.0.0.1:" + replica.port();
    replica.takeDown(); // so that the client reaches the leader through the proxy
    try (ExhaustedThreads exhausted = new ExhaustedThreads();
        TcpProxy leader = new TcpProxy(group.leader().port());
        MiniRedisQueues queues = MiniRedisQueues.connect(leader.uri() + other + "?timeout=10m");
        JobFlow flow = new JobFlow(queues.queue("emails", Codec.string()))) {
      replica.bringUp();
      flow.continuesAfter(() -> {
        leader.hold();
        group.failover();
      });
      flow.assertEachJobWasPutOnceAndDone();
    }
  }

  @Test
  void aReplicaLeadsToItsLeader() throws Exception {
    try (MiniRedisQueues queues = MiniRedisQueues.connect(group.replicas().get(0).uri())) {
      queues.queue("emails", Codec.string()).put("x");
    }
    assertThat(group.execute("Q.LEN", "emails").number()).isOne();
  }

  @Test
  @Tag("slow")
  void aPutThatNoNodeAcceptsFailsWithTheLastRefusal() {
    try (MiniRedis server = MiniRedis.builder().port(0).start();
        MiniRedisQueues queues = MiniRedisQueues.connect(server.uri() + "?timeout=3s")) {
      server.faults().on("Q.PUT").error("READONLY for ever");

      assertThatThrownBy(() -> queues.queue("emails", Codec.string()).put("x"))
          .isInstanceOf(QueueConnectionException.class)
          .hasMessage("no node accepted Q.PUT in time: READONLY for ever");
    }
  }
}

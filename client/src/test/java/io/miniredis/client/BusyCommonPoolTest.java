package io.miniredis.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.EmbeddedCluster;
import io.miniredis.server.EmbeddedReplicationGroup;
import io.miniredis.server.MiniRedis;
import io.miniredis.testkit.BusyCommonPool;
import java.net.PasswordAuthentication;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * The handshake of a connection with credentials stays on its event loop. On a thread of the common
 * pool, it would wait for the application's tasks, and race with the activation of the channel.
 */
@Timeout(60)
class BusyCommonPoolTest {
  private static void assertAJobFlows(MiniRedisQueues.Builder builder) throws InterruptedException {
    try (BusyCommonPool busy = new BusyCommonPool();
        MiniRedisQueues client = builder.build()) {
      Queue<String> queue = client.queue("q", Codec.string());
      queue.put("a");
      assertThat(queue.get().payload()).isEqualTo("a");
    }
  }

  private static MiniRedis serverWithUsers() {
    MiniRedis server = MiniRedis.builder().config("requirepass secret").start();
    server.execute("ACL SETUSER app on >own ~* +@all".split(" "));
    return server;
  }

  @Test
  void credentialsInTheUri() throws Exception {
    try (MiniRedis server = serverWithUsers()) {
      assertAJobFlows(MiniRedisQueues.builder("redis://:secret@127.0.0.1:" + server.port()));
      assertAJobFlows(MiniRedisQueues.builder("redis://app:own@127.0.0.1:" + server.port()));
    }
  }

  @Test
  void credentialsOfTheBuilder() throws Exception {
    try (MiniRedis server = serverWithUsers()) {
      MiniRedisQueues.Builder builder =
          MiniRedisQueues.builder("redis://127.0.0.1:" + server.port());

      assertAJobFlows(builder.credentials(null, "secret"));
      assertAJobFlows(builder.credentials("app", "own"));
      assertAJobFlows(
          builder.credentials(() -> new PasswordAuthentication("app", "own".toCharArray())));
    }
  }

  @Test
  void credentialsOfSentinelsAndOfTheMasterThatTheyName() throws Exception {
    try (EmbeddedReplicationGroup group =
        MiniRedis.replicationGroup(1).config("requirepass secret").sentinelPassword("w").start()) {
      assertAJobFlows(MiniRedisQueues.builder(group.sentinelUri()).sentinelCredentials(null, "w"));
    }
  }

  @Test
  void credentialsForANodeOfAClusterThatTheUriDoesNotName() throws Exception {
    try (EmbeddedCluster cluster = MiniRedis.cluster(2).config("requirepass secret").start()) {
      MiniRedis owner = cluster.masterOf("q");
      MiniRedis seed =
          cluster.masters().stream().filter(node -> node != owner).findFirst().orElseThrow();

      assertAJobFlows(MiniRedisQueues.builder("redis://:secret@127.0.0.1:" + seed.port()));
    }
  }
}

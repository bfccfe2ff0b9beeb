package io.miniredis.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.EmbeddedCluster;
import io.miniredis.server.EmbeddedReplicationGroup;
import io.miniredis.server.MiniRedis;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.BusyCommonPool;
import java.net.PasswordAuthentication;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * The client works while the application occupies the common pool. With credentials, Lettuce would
 * send the handshake from there, and on Java 25 that pool also runs the timeouts of futures.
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
  void timeoutsEndAndWorkersRunAndStop() throws Exception {
    Duration brief = Duration.ofMillis(20);
    try (MiniRedis server = MiniRedis.builder().start();
        ExhaustedThreads exhausted = new ExhaustedThreads(/* carriers= */ 0);
        MiniRedisQueues client = MiniRedisQueues.builder(server.uri()).lazyConnect(true).build()) {
      Queue<String> queue = client.queue("q", Codec.string());
      String id = queue.put("a");

      assertThat(queue.join(brief)).isFalse();
      assertThat(queue.result(id, Codec.string(), brief).isDone()).isFalse();
      Handler<String> withoutEnd = job -> new CompletableFuture<Void>().get();
      Worker worker = Worker.builder(queue, withoutEnd).grace(brief).start();
      Await.until("the delivery", () -> queue.size() == 0);
      worker.stopAsync().get();
      Await.until("the release", () -> queue.size() == 1);
    }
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

package io.miniredis.it.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.lettuce.core.ReadFrom;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.XReadArgs;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.masterreplica.MasterReplica;
import io.miniredis.server.EmbeddedReplicationGroup;
import io.miniredis.server.MiniRedis;
import io.miniredis.testkit.Await;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.redisson.Redisson;
import org.redisson.api.RStream;
import org.redisson.api.RedissonClient;
import org.redisson.api.stream.StreamAddArgs;
import org.redisson.api.stream.StreamMessageId;
import org.redisson.api.stream.StreamReadArgs;
import org.redisson.config.Config;

/** Clients that find the replicas through the Sentinel send their blocking reads there. */
@Tag("slow")
class ReplicaReadClientsTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @AutoClose private final EmbeddedReplicationGroup group = MiniRedis.replicationGroup(3).start();
  private final RedisURI sentinels = RedisURI.create(group.sentinelUri().toString());

  @Test
  void redissonWithItsDefaults() throws Exception {
    Config config = new Config();
    var servers = config.useSentinelServers().setMasterName(sentinels.getSentinelMasterId());
    sentinels
        .getSentinels()
        .forEach(
            each -> servers.addSentinelAddress("redis://" + each.getHost() + ":" + each.getPort()));
    RedissonClient redisson = Redisson.create(config);
    try {
      RStream<String, String> stream = redisson.getStream("events");
      var read =
          stream.readAsync(StreamReadArgs.greaterThan(new StreamMessageId(0)).timeout(TIMEOUT));
      awaitReaderOnReplica();
      StreamMessageId id = stream.add(StreamAddArgs.entry("f", "v"));

      assertThat(read.get()).isEqualTo(Map.of(id, Map.of("f", "v")));
      assertThat(stream.size()).isEqualTo(1);
    } finally {
      redisson.shutdown();
    }
  }

  @Test
  @SuppressWarnings("unchecked") // Lettuce's generic varargs
  void lettuceWithReplicaReads() throws Exception {
    try (RedisClient client = RedisClient.create();
        var connection = MasterReplica.connect(client, StringCodec.UTF8, sentinels)) {
      connection.setReadFrom(ReadFrom.REPLICA);
      var read =
          connection
              .async()
              .xread(XReadArgs.Builder.block(TIMEOUT), XReadArgs.StreamOffset.latest("events"));
      awaitReaderOnReplica();
      String id = connection.sync().xadd("events", Map.of("f", "v"));

      assertThat(read.get().getFirst().getId()).isEqualTo(id);
      assertThat(connection.sync().xlen("events")).isEqualTo(1);
    }
  }

  private void awaitReaderOnReplica() {
    Await.until(
        "a reader is blocked on a replica",
        () ->
            group.replicas().stream()
                .anyMatch(replica ->
                    replica.execute("INFO", "clients").text().contains("blocked_clients:1")));
  }
}

package io.miniredis.it.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.lettuce.core.cluster.ClusterClientOptions;
import io.lettuce.core.cluster.ClusterTopologyRefreshOptions;
import io.lettuce.core.cluster.RedisClusterClient;
import io.miniredis.server.EmbeddedCluster;
import io.miniredis.server.MiniRedis;
import io.miniredis.testkit.ChildProcess;
import io.miniredis.testkit.Launcher;
import io.miniredis.testkit.NodeProject;
import io.miniredis.testkit.Programs;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.redisson.Redisson;
import org.redisson.api.RLock;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;

/** Cluster clients count without a gap or an error while masters change and slots move. */
@Timeout(120)
@Tag("slow")
class ClusterClientsTest {
  private static final int PATIENCE_MILLIS = 20_000;

  private final EmbeddedCluster cluster = MiniRedis.cluster(3).replicas(1).start();
  private long rounds;

  private interface Counter {
    long increment(String key) throws Exception;
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void lettuce() throws Exception {
    try (RedisClusterClient client = RedisClusterClient.create(cluster.uri())) {
      client.setOptions(
          ClusterClientOptions.builder()
              .topologyRefreshOptions(
                  ClusterTopologyRefreshOptions.builder()
                      .enablePeriodicRefresh(Duration.ofMillis(200))
                      .build())
              .build());
      var redis = client.connect().sync();
      countThroughChanges(redis::incr);
    }
  }

  /** No periodic refresh here: one that meets a dying node can stall until its timeout. */
  @Test
  void lettuceAfterACrash() throws Exception {
    try (RedisClusterClient client = RedisClusterClient.create(cluster.uri())) {
      var redis = client.connect().sync();
      count(redis::incr);
      cluster.masterOf("c").takeDown();
      client.refreshPartitions();
      count(redis::incr);
    }
  }

  @Test
  void jedis() throws Exception {
    try (var jedis =
        redis.clients.jedis.RedisClusterClient.builder()
            .nodes(Set.of(HostAndPort.from(cluster.addresses().getFirst())))
            .clientConfig(DefaultJedisClientConfig.builder().timeoutMillis(PATIENCE_MILLIS).build())
            .maxAttempts(50)
            .maxTotalRetriesDuration(Duration.ofMinutes(1))
            .build()) {
      countThroughChanges(jedis::incr);
      cluster.masterOf("c").takeDown();
      count(jedis::incr);
    }
  }

  @Test
  void redisson() throws Exception {
    Config config = new Config().setThreads(2).setNettyThreads(2);
    config
        .useClusterServers()
        .addNodeAddress(cluster.uri())
        .setScanInterval(100)
        .setMasterConnectionMinimumIdleSize(1)
        .setSlaveConnectionMinimumIdleSize(1)
        .setTimeout(PATIENCE_MILLIS);
    RedissonClient redisson = Redisson.create(config);
    try {
      RLock lock = redisson.getLock("{b}lock");
      lock.lock(1, TimeUnit.HOURS);
      countThrough(
          key -> redisson.getAtomicLong(key).incrementAndGet(),
          () -> cluster.moveSlots(0, 4000, cluster.masterOf("a")));
      assertThat(lock.isHeldByCurrentThread()).isTrue();
    } finally {
      redisson.shutdown();
    }
  }

  @Test
  @Tag("external")
  void ioredis() throws Exception {
    String port = Integer.toString(cluster.node(0).port());
    try (ChildProcess node = NodeProject.of("drivers").start("cluster.js", port)) {
      countThroughChanges(key -> Long.parseLong(node.write(key + "\n").nextLine()));
    }
  }

  @Test
  @Tag("external")
  void redisCliFollowsRedirectionsAndReshards() throws Exception {
    Counter counter = key -> Long.parseLong(cli("-c -u " + cluster.uri() + " INCR " + key));
    countThroughChanges(counter);
    cluster.moveSlots(0, 7363, cluster.masterOf("a")); // c has the slot 7365
    String seed = cluster.addresses().getFirst();

    cli(
        "--cluster reshard %s --cluster-from %s --cluster-to %s --cluster-slots 3 --cluster-yes"
            .formatted(seed, masterId("c"), masterId("a")));

    assertThat(masterId("c")).isEqualTo(masterId("a"));
    count(counter);
    cluster.heal(); // returns when all nodes agree
    assertThat(cli("--cluster check " + seed))
        .contains("All nodes agree", "All 16384 slots covered");
  }

  @Test
  void searchCoversAllShardsAlsoAfterAFailover() {
    cluster.execute("FT.CREATE books SCHEMA title TEXT".split(" "));
    cluster.execute("HSET", "a", "title", "Emma");
    cluster.execute("HSET", "b", "title", "Emma");
    MiniRedis successor = cluster.failover(cluster.node(0));
    assertThat(
            successor.execute("FT.SEARCH", "books", "emma", "TIMEOUT", "0").list().get(0).number())
        .isEqualTo(2);
  }

  private void countThroughChanges(Counter counter) throws Exception {
    countThrough(counter, () -> cluster.failover(cluster.masterOf("a")));
    countThrough(counter, () -> cluster.moveSlots(0, 4000, cluster.masterOf("a")));
  }

  private void countThrough(Counter counter, Runnable change) throws Exception {
    count(counter);
    CompletableFuture<Void> changed =
        CompletableFuture.runAsync(change, Thread.ofPlatform()::start);
    while (!changed.isDone()) {
      count(counter);
    }
    changed.join();
    count(counter);
  }

  private void count(Counter counter) throws Exception {
    rounds++;
    for (String key : List.of("a", "b", "c")) {
      assertThat(counter.increment(key)).as(key).isEqualTo(rounds);
    }
  }

  private String masterId(String key) {
    return cluster.masterOf(key).execute("CLUSTER", "MYID").text();
  }

  private static String cli(String arguments) {
    return Launcher.of(Programs.require("redis-cli"), arguments.split(" ")).run().strip();
  }
}

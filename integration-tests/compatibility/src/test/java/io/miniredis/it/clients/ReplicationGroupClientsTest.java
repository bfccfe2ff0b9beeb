package io.miniredis.it.clients;

import static io.miniredis.it.ReplicationGroupProcesses.MASTER_NAME;
import static org.assertj.core.api.Assertions.assertThat;

import io.lettuce.core.RedisClient;
import io.miniredis.client.Codec;
import io.miniredis.client.MiniRedisQueues;
import io.miniredis.client.Queue;
import io.miniredis.client.Worker;
import io.miniredis.it.ReplicationGroupProcesses;
import io.miniredis.it.ReplicationGroupProcesses.Node;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.ChildProcess;
import io.miniredis.testkit.NodeProject;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.redisson.Redisson;
import org.redisson.api.RedissonClient;
import org.redisson.client.codec.StringCodec;
import org.redisson.config.Config;
import org.springframework.data.redis.connection.RedisConfiguration;
import org.springframework.data.redis.connection.RedisSentinelConfiguration;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceClientConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.data.redis.core.StringRedisTemplate;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.RedisSentinelClient;
import redis.clients.jedis.UnifiedJedis;

/**
 * Clients without cluster mode go on through a handover and a {@code kill -9} of the leader, by
 * Sentinel and by the single endpoint. Each adds numbers to a set of its own, directly or by a job;
 * no acknowledged number may be missing at the end. All share one run, since processes start
 * slowly.
 */
@Timeout(600)
@Tag("external")
class ReplicationGroupClientsTest {
  private static final int DATABASE = 3;
  private static final int WRITES_PER_PHASE = 10;
  private static final int PATIENCE_MILLIS = 30_000;
  private static final Duration PACE = Duration.ofMillis(50);

  private final Deque<AutoCloseable> resources = new ArrayDeque<>();
  private final List<Writer> writers = new ArrayList<>();
  private ReplicationGroupProcesses group;
  private Node entry; // its leader-port is the single endpoint

  private enum Route {
    SENTINEL,
    ONE_ADDRESS
  }

  /** Adds a number to a set, or enqueues a job that does. It throws without an acknowledgement. */
  private interface Write {
    void add(String key, String number) throws Exception;
  }

  private interface Client {
    Write connect(Route route) throws Exception;
  }

  private static final class Writer implements Runnable {
    final String key;
    final Write write;
    final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
    final Thread thread = Thread.ofPlatform().daemon().unstarted(this);
    volatile @Nullable Throwable lastFailure;
    volatile boolean stopped;

    Writer(String key, Write write) {
      this.key = key;
      this.write = write;
    }

    @Override
    public void run() {
      for (int number = 0; !stopped; number++) {
        try {
          write.add(key, "" + number);
          acknowledged.add("" + number);
        } catch (Exception | AssertionError e) {
          lastFailure = e; // the outcome is unknown
        }
        LockSupport.parkNanos(PACE.toNanos());
      }
    }
  }

  @AfterEach
  void close() throws Exception {
    writers.forEach(writer -> writer.stopped = true);
    while (!resources.isEmpty()) {
      resources.pop().close();
    }
  }

  @Test
  void noAcknowledgedWriteOrJobIsLost() throws Exception {
    NodeProject node = NodeProject.of("bullmq");
    group = closeLater(ReplicationGroupProcesses.start());
    List<Node> followers = new ArrayList<>(group.nodes());
    followers.remove(group.leader());
    Node successor = followers.get(0);
    entry = followers.get(1);
    Map<String, Client> clients =
        Map.of(
            "lettuce", this::lettuce,
            "jedis", this::jedis,
            "redisson", this::redisson,
            "spring", this::spring,
            "worker", this::worker,
            "bullmq", route -> bullMq(node, route));
    for (var client : clients.entrySet()) {
      for (Route route : Route.values()) {
        writers.add(new Writer(client.getKey() + "-" + route, client.getValue().connect(route)));
      }
    }
    writers.forEach(writer -> writer.thread.start());
    awaitWrites("at first");

    assertThat(successor.send("CLUSTER", "FAILOVER")).isEqualTo("+OK");
    awaitWrites("after the handover");

    group.kill(successor);
    awaitWrites("after the kill");

    writers.forEach(writer -> writer.stopped = true);
    for (Writer writer : writers) {
      writer.thread.join();
      Await.patiently(
          writer.key + " has all its numbers",
          () -> stored(writer).containsAll(writer.acknowledged));
    }
    assertThat(group.logs()).doesNotContain("unexpected failure", "A cluster task failed");
  }

  private void awaitWrites(String phase) {
    for (Writer writer : writers) {
      int wanted = writer.acknowledged.size() + WRITES_PER_PHASE;
      try {
        Await.patiently(
            writer.key + " writes " + phase, () -> writer.acknowledged.size() >= wanted);
      } catch (AssertionError e) {
        throw new AssertionError(e.getMessage() + "\n" + group.logs(), writer.lastFailure);
      }
    }
  }

  private List<?> stored(Writer writer) {
    try (TestClient client = new TestClient(entry.leaderPort())) {
      client.call("SELECT", DATABASE);
      return (List<?>) client.call("SMEMBERS", writer.key);
    }
  }

  private String uri(Route route) {
    return route == Route.SENTINEL
        ? "redis-sentinel://%s/%s#%s"
            .formatted(String.join(",", group.sentinels()), DATABASE, MASTER_NAME)
        : "redis://127.0.0.1:%s/%s".formatted(entry.leaderPort(), DATABASE);
  }

  private Write lettuce(Route route) {
    var redis = closeLater(RedisClient.create(uri(route))).connect().sync();
    return redis::sadd;
  }

  /** Our own queue. A job whose delivery was not answered returns after its lease. */
  private Write worker(Route route) {
    Write sets = lettuce(route);
    Queue<String> jobs =
        closeLater(MiniRedisQueues.connect(uri(route))).queue("jobs-" + route, Codec.string());
    closeLater(
        Worker.builder(
                jobs,
                job -> {
                  String[] words = job.payload().split(" ");
                  sets.add(words[0], words[1]);
                })
            .lease(Duration.ofSeconds(4))
            .grace(Duration.ofSeconds(1))
            .start());
    return (key, number) -> jobs.put(key + " " + number);
  }

  private Write jedis(Route route) {
    var config =
        DefaultJedisClientConfig.builder()
            .database(DATABASE)
            .timeoutMillis(PATIENCE_MILLIS)
            .build();
    UnifiedJedis jedis =
        route == Route.SENTINEL
            ? RedisSentinelClient.builder()
                .masterName(MASTER_NAME)
                .sentinels(
                    group.sentinels().stream().map(HostAndPort::from).collect(Collectors.toSet()))
                .clientConfig(config)
                .build()
            : redis.clients.jedis.RedisClient.builder()
                .hostAndPort("127.0.0.1", entry.leaderPort())
                .clientConfig(config)
                .build();
    return closeLater(jedis)::sadd;
  }

  private Write redisson(Route route) {
    Config config = new Config().setThreads(2).setNettyThreads(2).setCodec(StringCodec.INSTANCE);
    if (route == Route.SENTINEL) {
      config
          .useSentinelServers()
          .setMasterName(MASTER_NAME)
          .addSentinelAddress(
              group.sentinels().stream().map(each -> "redis://" + each).toArray(String[]::new))
          .setDatabase(DATABASE)
          .setMasterConnectionMinimumIdleSize(1)
          .setSlaveConnectionMinimumIdleSize(1)
          .setTimeout(PATIENCE_MILLIS);
    } else {
      config
          .useSingleServer()
          .setAddress("redis://127.0.0.1:" + entry.leaderPort())
          .setDatabase(DATABASE)
          .setConnectionMinimumIdleSize(1)
          .setTimeout(PATIENCE_MILLIS);
    }
    RedissonClient redisson = Redisson.create(config);
    resources.push(redisson::shutdown);
    return (key, number) -> redisson.getSet(key).add(number);
  }

  private Write spring(Route route) {
    RedisConfiguration address =
        route == Route.SENTINEL
            ? new RedisSentinelConfiguration(MASTER_NAME, Set.copyOf(group.sentinels()))
            : new RedisStandaloneConfiguration("127.0.0.1", entry.leaderPort());
    ((RedisConfiguration.WithDatabaseIndex) address).setDatabase(DATABASE);
    var connections =
        new LettuceConnectionFactory(address, LettuceClientConfiguration.defaultConfiguration());
    connections.start();
    resources.push(connections::destroy);
    return new StringRedisTemplate(connections).opsForSet()::add;
  }

  private Write bullMq(NodeProject project, Route route) {
    String address =
        route == Route.SENTINEL ? String.join(",", group.sentinels()) : "" + entry.leaderPort();
    ChildProcess node =
        closeLater(project.start("failover.js", address, "" + DATABASE, route.name()));
    return (key, number) -> {
      String reply = node.write(key + " " + number + "\n").nextLine();
      if (!"ok".equals(reply)) {
        throw new IOException(reply);
      }
    };
  }

  private <T extends AutoCloseable> T closeLater(T resource) {
    resources.push(resource);
    return resource;
  }
}

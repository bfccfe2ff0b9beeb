package io.miniredis.junit.guide;

import static org.assertj.core.api.Assertions.assertThat;

import io.lettuce.core.RedisClient;
import io.miniredis.junit.MiniRedisExtension;
import io.miniredis.junit.MiniRedisTest;
import io.miniredis.server.EmbeddedCluster;
import io.miniredis.server.MiniRedis;
import io.miniredis.testkit.TestClient;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

/**
 * The recipes of docs/getting-started/switching.md. Those with fixed ports are compiled, but do not
 * run.
 */
class SwitchingTest {
  @RegisterExtension
  static final MiniRedisExtension redis = MiniRedisExtension.builder().version("7").build();

  @Test
  void connects() {
    try (RedisClient client = RedisClient.create(redis.uri())) {
      assertThat(client.connect().sync().ping()).isEqualTo("PONG");
    }
  }

  @Nested
  class FromJedisMock {
    MiniRedis server;

    @BeforeEach
    void startRedis() {
      server = MiniRedis.start();
    }

    @AfterEach
    void stopRedis() {
      server.stop();
    }

    @Test
    void aFaultCutsTheFourthCommand() {
      server.faults().onAny().after(3).cutBefore();
      try (TestClient client = new TestClient(server.host(), server.port())) {
        for (int i = 0; i < 3; i++) {
          assertThat(client.send("SET", "cart", "apples")).isEqualTo("+OK");
        }
        assertThat(client.send("SET", "cart", "apples")).isEqualTo("closed");
      }
    }
  }

  @Test
  void theSettingsOfTheTablesAreAccepted() {
    try (MiniRedis master =
            MiniRedis.builder()
                .version("6.2")
                .stack()
                .config("maxmemory 128M")
                .config("notify-keyspace-events KEA")
                .start();
        MiniRedis replica = MiniRedis.builder().replicaOf(master).start()) {
      assertThat(replica.execute("ROLE").list().get(0).text()).isEqualTo("slave");
    }
  }

  @Test
  void aClusterOfOneNodeRefusesKeysOfSeveralSlots() {
    try (EmbeddedCluster cluster = MiniRedis.cluster(1).start();
        TestClient client = new TestClient(cluster.host(), cluster.port())) {
      assertThat(client.send("MGET", "apples", "pears")).startsWith("-CROSSSLOT");
    }
  }

  abstract static class WithSpring {
    @RegisterExtension
    static final MiniRedisExtension redis = MiniRedisExtension.builder().shared().build();

    @DynamicPropertySource
    static void properties(DynamicPropertyRegistry registry) {
      registry.add("shop.redis.url", redis::uri);
    }
  }

  abstract static class FromEmbeddedRedis {
    static MiniRedis server;

    @BeforeAll
    static void startRedis() {
      server = MiniRedis.builder().port(6379).config("maxmemory 128M").start();
    }

    @AfterAll
    static void stopRedis() {
      server.stop();
    }
  }

  @MiniRedisTest(port = 6379, config = "maxmemory 128M")
  abstract static class FromEmbeddedRedisWithTheAnnotation {}
}

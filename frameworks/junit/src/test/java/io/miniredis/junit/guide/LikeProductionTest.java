package io.miniredis.junit.guide;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisClient;
import io.lettuce.core.SslOptions;
import io.lettuce.core.api.sync.RedisCommands;
import io.miniredis.junit.MiniRedisTest;
import io.miniredis.server.MiniRedis;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

class LikeProductionTest {
  @Nested
  @MiniRedisTest(version = "6.2")
  class OldRedisTest {
    @Test
    void fieldsCannotExpireYet(MiniRedis server) {
      try (RedisClient client = RedisClient.create(server.uri())) {
        RedisCommands<String, String> redis = client.connect().sync();
        assertThatThrownBy(() -> redis.hexpire("cart", 60, "apples"))
            .hasMessageContaining("unknown command");
      }
    }
  }

  @Nested
  @MiniRedisTest(seed = 42)
  class RaffleTest {
    @Test
    void theWinnerIsTheSameInEveryRun(MiniRedis server) {
      server.execute("SADD", "tickets", "anna", "ben", "carla");
      try (RedisClient client = RedisClient.create(server.uri())) {
        assertThat(client.connect().sync().spop("tickets")).isEqualTo("anna");
      }
    }
  }

  @Nested
  @MiniRedisTest(tls = true)
  class EncryptedTest {
    @Test
    void connects(MiniRedis server) {
      try (RedisClient client = RedisClient.create(server.tlsUri())) {
        SslOptions trust = SslOptions.builder().trustManager(server.trustManagerFactory()).build();
        client.setOptions(ClientOptions.builder().sslOptions(trust).build());
        assertThat(client.connect().sync().ping()).isEqualTo("PONG");
      }
    }
  }
}

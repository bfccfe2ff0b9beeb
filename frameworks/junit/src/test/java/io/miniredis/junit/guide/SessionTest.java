package io.miniredis.junit.guide;

import static org.assertj.core.api.Assertions.assertThat;

import io.lettuce.core.RedisClient;
import io.lettuce.core.SetArgs;
import io.lettuce.core.api.sync.RedisCommands;
import io.miniredis.junit.MiniRedisTest;
import io.miniredis.server.MiniRedis;
import java.time.Duration;
import org.junit.jupiter.api.Test;

@MiniRedisTest
class SessionTest {
  @Test
  void expiresAfterHalfAnHour(MiniRedis server) {
    try (RedisClient client = RedisClient.create(server.uri())) {
      RedisCommands<String, String> redis = client.connect().sync();
      redis.set("session", "anna", SetArgs.Builder.ex(1800));
      server.clock().advance(Duration.ofMinutes(30));
      assertThat(redis.get("session")).isNull();
    }
  }
}

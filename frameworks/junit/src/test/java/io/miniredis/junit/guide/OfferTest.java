package io.miniredis.junit.guide;

import static org.assertj.core.api.Assertions.assertThat;

import io.lettuce.core.RedisClient;
import io.lettuce.core.api.sync.RedisCommands;
import io.miniredis.junit.MiniRedisTest;
import io.miniredis.server.MiniRedis;
import java.time.Duration;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.RepeatedTest;

@MiniRedisTest
class OfferTest {
  @BeforeAll
  static void makeAnOffer(MiniRedis server) {
    server.execute("SET", "offer", "apples", "EX", "600");
  }

  @RepeatedTest(2)
  void theOfferExpires(MiniRedis server) {
    try (RedisClient client = RedisClient.create(server.uri())) {
      RedisCommands<String, String> redis = client.connect().sync();
      assertThat(redis.get("offer")).isEqualTo("apples");
      server.clock().advance(Duration.ofMinutes(10));
      assertThat(redis.get("offer")).isNull();
    }
  }
}

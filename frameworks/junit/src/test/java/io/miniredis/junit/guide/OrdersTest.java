package io.miniredis.junit.guide;

import static org.assertj.core.api.Assertions.assertThat;

import io.lettuce.core.RedisClient;
import io.miniredis.junit.MiniRedisTest;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;

@SpringJUnitConfig(ShopConfiguration.class)
@MiniRedisTest(springProperties = "shop.redis.url={uri}")
class OrdersTest {
  @Test
  void theShopHasItsAddress(@Value("${shop.redis.url}") String url) {
    try (RedisClient client = RedisClient.create(url)) {
      assertThat(client.connect().sync().ping()).isEqualTo("PONG");
    }
  }
}

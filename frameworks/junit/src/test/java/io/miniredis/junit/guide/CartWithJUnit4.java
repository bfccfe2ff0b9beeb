package io.miniredis.junit.guide;

import static org.junit.Assert.assertEquals;

import io.lettuce.core.RedisClient;
import io.miniredis.junit.MiniRedisRule;
import org.junit.ClassRule;
import org.junit.Rule;
import org.junit.Test;

public class CartWithJUnit4 {
  @ClassRule @Rule public static final MiniRedisRule redis = new MiniRedisRule();

  @Test
  public void anItemIsAdded() {
    try (RedisClient client = RedisClient.create(redis.uri())) {
      assertEquals(1, (long) client.connect().sync().rpush("cart", "apples"));
    }
    redis.server().journal().assertCount(1, "RPUSH cart");
  }
}

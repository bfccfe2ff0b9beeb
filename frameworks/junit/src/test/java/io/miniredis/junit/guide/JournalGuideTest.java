package io.miniredis.junit.guide;

import io.lettuce.core.RedisClient;
import io.lettuce.core.api.sync.RedisCommands;
import io.miniredis.junit.MiniRedisTest;
import io.miniredis.server.JournalEntry;
import io.miniredis.server.MiniRedis;
import org.junit.jupiter.api.Test;

@MiniRedisTest
class JournalGuideTest {
  /** A cache in front of a slow service. */
  private record Prices(RedisCommands<String, String> redis) {
    void of(String article) {
      if (redis.get("price:" + article) == null) {
        redis.set("price:" + article, "120");
      }
    }
  }

  @Test
  void theSecondCallComesFromTheCache(MiniRedis server) {
    try (RedisClient client = RedisClient.create(server.uri() + "?clientName=shop")) {
      Prices prices = new Prices(client.connect().sync());

      prices.of("apples");
      prices.of("apples");

      server.journal().assertCount(1, "SET price:apples");
      server.journal().assertNever("KEYS");
      server.journal().client("shop").assertOrder("GET price:*", "SET price:*", "GET price:*");
      server.journal().where(JournalEntry::isError).assertNever("*");
    }
  }
}

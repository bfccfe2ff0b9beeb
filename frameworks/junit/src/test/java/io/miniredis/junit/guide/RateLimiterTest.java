package io.miniredis.junit.guide;

import static io.miniredis.junit.guide.FaultSweep.sweep;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lettuce.core.RedisClient;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.api.sync.RedisCommands;
import io.miniredis.junit.MiniRedisTest;
import io.miniredis.server.MiniRedis;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@MiniRedisTest
@Timeout(60)
class RateLimiterTest {
  private final MiniRedis server;
  private final RedisClient client;
  private final RedisCommands<String, String> redis;

  RateLimiterTest(MiniRedis server) {
    this.server = server;
    client = RedisClient.create(server.uri());
    redis = client.connect().sync();
  }

  @AfterEach
  void disconnect() {
    client.close();
  }

  boolean allow(String key) {
    long requests = redis.incr(key);
    if (requests == 1) {
      redis.expire(key, 60);
    }
    return requests <= 10;
  }

  boolean allowAtomically(String key) {
    String script =
        """
        local requests = redis.call('INCR', KEYS[1])
        if requests == 1 then redis.call('EXPIRE', KEYS[1], 60) end
        return requests
        """;
    long requests = redis.eval(script, ScriptOutputType.INTEGER, key);
    return requests <= 10;
  }

  void assertTheCounterAlwaysExpires(Consumer<String> limiter) {
    sweep(
        server,
        () -> {}, // no setup
        () -> limiter.accept("rate:anna"),
        thrown -> assertThat(server.execute("TTL", "rate:anna").number()).as("TTL").isPositive());
  }

  @Test
  void theTextbookLimiterLocksAUserOutForever() {
    assertThatThrownBy(() -> assertTheCounterAlwaysExpires(this::allow))
        .hasMessageStartingWith("faults().on(\"INCR\").after(0).once().cutAfter(): [TTL]")
        .hasMessageNotContaining("EXPIRE");
  }

  @Test
  void theScriptSurvivesEveryLostReply() {
    assertTheCounterAlwaysExpires(this::allowAtomically);
  }

  @Test
  void anActionWithoutCommandsProvesNothing() {
    assertThatThrownBy(() -> sweep(server, () -> {}, () -> {}, thrown -> {}))
        .hasMessageStartingWith("No fault fired");
  }
}

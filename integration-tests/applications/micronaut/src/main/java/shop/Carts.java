package shop;

import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.api.sync.RedisCommands;
import io.micronaut.context.annotation.Context;
import io.micronaut.context.annotation.Requires;
import jakarta.annotation.PreDestroy;
import jakarta.inject.Named;
import java.time.Duration;

@Context
@Requires(missingProperty = "redis.uris")
public class Carts {
  private final RedisCommands<String, String> redis;

  Carts(
      StatefulRedisConnection<String, String> redis,
      @Named("sessions") StatefulRedisConnection<String, String> sessions,
      @Named("prices") StatefulRedisConnection<String, String> prices,
      @Named("locks") StatefulRedisConnection<String, String> locks) {
    this.redis = redis.sync();
    redis.sync().incr("starts");
    sessions.sync().incr("starts:sessions");
    prices.sync().incr("starts:prices");
    locks.sync().incr("starts:locks");
  }

  public void add(String cart, String item) {
    redis.sadd("cart:" + cart, item);
    redis.expire("cart:" + cart, Duration.ofMinutes(30));
  }

  public int size(String cart) {
    return redis.smembers("cart:" + cart).size();
  }

  @PreDestroy
  void stop() {
    System.out.println("stopped: " + redis.ping());
  }
}

package shop;

import io.quarkus.redis.client.RedisClientName;
import io.quarkus.redis.datasource.RedisDataSource;
import io.quarkus.runtime.Startup;
import jakarta.inject.Singleton;
import java.time.Duration;

@Singleton
@Startup
public class Carts {
  private final RedisDataSource redis;

  Carts(
      RedisDataSource redis,
      @RedisClientName("sessions") RedisDataSource sessions,
      @RedisClientName("prices") RedisDataSource prices,
      @RedisClientName("locks") RedisDataSource locks) {
    this.redis = redis;
    redis.execute("INCR", "starts");
    sessions.execute("INCR", "starts:sessions");
    prices.execute("INCR", "starts:prices");
    locks.execute("INCR", "starts:locks");
  }

  public void add(String cart, String item) {
    redis.set(String.class).sadd("cart:" + cart, item);
    redis.key().expire("cart:" + cart, Duration.ofMinutes(30));
  }

  public int size(String cart) {
    return redis.set(String.class).smembers("cart:" + cart).size();
  }
}

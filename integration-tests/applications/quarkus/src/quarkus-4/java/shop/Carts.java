package shop;

import io.quarkus.runtime.Startup;
import jakarta.annotation.PreDestroy;
import jakarta.inject.Singleton;
import java.net.URI;
import org.eclipse.microprofile.config.Config;
import redis.clients.jedis.RedisClient;

/** Builds its own clients from {@code quarkus.redis.*}. */
@Singleton
@Startup
public class Carts {
  private final RedisClient redis;

  Carts(Config config) {
    redis = connect(config, "hosts");
    redis.incr("starts");
    countStart(config, "sessions", "hosts[0]");
    countStart(config, "prices", "hosts");
    countStart(config, "locks", "hosts");
  }

  private static void countStart(Config config, String client, String hosts) {
    try (RedisClient named = connect(config, client + "." + hosts)) {
      named.incr("starts:" + client);
    }
  }

  private static RedisClient connect(Config config, String property) {
    return RedisClient.create(config.getValue("quarkus.redis." + property, URI.class));
  }

  public void add(String cart, String item) {
    redis.sadd("cart:" + cart, item);
    redis.expire("cart:" + cart, 30 * 60);
  }

  public int size(String cart) {
    return redis.smembers("cart:" + cart).size();
  }

  @PreDestroy
  void close() {
    redis.close();
  }
}

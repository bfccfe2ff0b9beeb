package io.miniredis.failover;

import java.net.URI;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.JedisClientConfig;
import redis.clients.jedis.JedisPubSub;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.RedisClusterClient;
import redis.clients.jedis.RedisSentinelClient;
import redis.clients.jedis.UnifiedJedis;

record JedisClient(UnifiedJedis jedis, boolean configured, ScheduledExecutorService timer)
    implements Client {

  static Client connect(Route route, boolean configured) {
    JedisClientConfig config = configured ? config() : DefaultJedisClientConfig.builder().build();
    UnifiedJedis jedis =
        switch (route) {
          case SENTINEL ->
              RedisSentinelClient.builder()
                  .masterName("mymaster")
                  .sentinels(nodes(26379))
                  .clientConfig(config)
                  .build();
          case CLUSTER ->
              RedisClusterClient.builder().nodes(nodes(6379)).clientConfig(config).build();
          case LOAD_BALANCER, DNS_NAME ->
              RedisClient.builder()
                  .hostAndPort(URI.create(route.uri).getHost(), 6380)
                  .clientConfig(config)
                  .build();
        };
    return new JedisClient(jedis, configured, Executors.newSingleThreadScheduledExecutor());
  }

  private static JedisClientConfig config() {
    JedisClientConfig config =
        DefaultJedisClientConfig.builder()
            .connectionTimeoutMillis(2000)
            .socketTimeoutMillis(5000)
            .blockingSocketTimeoutMillis(5000)
            .build();
    return config;
  }

  private static Set<HostAndPort> nodes(int port) {
    return Set.of(
        new HostAndPort("a", port), new HostAndPort("b", port), new HostAndPort("c", port));
  }

  @Override
  public void push(String key, String value) {
    jedis.rpush(key, value);
  }

  @Override
  public @Nullable String pop(String key) {
    List<String> element = jedis.blpop(BLOCK_SECONDS, key);
    return element == null ? null : element.get(1);
  }

  @Override
  public void subscribe(String channel, Consumer<String> listener) {
    JedisPubSub subscriber =
        new JedisPubSub() {
          @Override
          public void onMessage(String from, String message) {
            listener.accept(message);
          }
        };
    if (!configured) {
      jedis.subscribe(subscriber, channel);
      return;
    }
    Runnable ping =
        () -> {
          if (subscriber.isSubscribed()) {
            subscriber.ping();
          }
        };
    Future<?> pings = timer.scheduleAtFixedRate(ping, 2, 2, TimeUnit.SECONDS);
    try {
      jedis.subscribe(subscriber, channel); // throws when the connection is lost
    } finally {
      pings.cancel(false);
    }
  }
}

package io.miniredis.failover;

import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.redisson.Redisson;
import org.redisson.client.codec.StringCodec;
import org.redisson.config.BaseConfig;
import org.redisson.config.Config;

record RedissonClient(org.redisson.api.RedissonClient redisson) implements Client {

  static Client connect(Route route, boolean configured) {
    Config config = new Config().setThreads(2).setNettyThreads(2).setCodec(StringCodec.INSTANCE);
    BaseConfig<?> servers =
        switch (route) {
          case SENTINEL ->
              config
                  .useSentinelServers()
                  .setMasterName("mymaster")
                  .addSentinelAddress("redis://a:26379", "redis://b:26379", "redis://c:26379");
          case CLUSTER ->
              config
                  .useClusterServers()
                  .addNodeAddress("redis://a:6379", "redis://b:6379", "redis://c:6379");
          case LOAD_BALANCER, DNS_NAME -> config.useSingleServer().setAddress(route.uri);
        };
    if (configured) {
      servers.setConnectTimeout(2000).setTimeout(3000).setPingConnectionInterval(2000);
    }
    return new RedissonClient(Redisson.create(config));
  }

  @Override
  public void push(String key, String value) {
    redisson.getList(key).add(value);
  }

  @Override
  public @Nullable String pop(String key) throws InterruptedException {
    return redisson.<String>getBlockingQueue(key).poll(BLOCK_SECONDS, TimeUnit.SECONDS);
  }

  @Override
  public void subscribe(String channel, Consumer<String> listener) {
    redisson
        .getTopic(channel)
        .addListener(String.class, (from, message) -> listener.accept(message));
  }
}

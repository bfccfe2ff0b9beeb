package io.miniredis.failover;

import io.lettuce.core.ClientOptions;
import io.lettuce.core.KeyValue;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.SocketOptions;
import io.lettuce.core.SocketOptions.KeepAliveOptions;
import io.lettuce.core.SocketOptions.TcpUserTimeoutOptions;
import io.lettuce.core.api.sync.RedisListCommands;
import io.lettuce.core.cluster.ClusterClientOptions;
import io.lettuce.core.cluster.ClusterTopologyRefreshOptions;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.cluster.RedisClusterURIUtil;
import io.lettuce.core.pubsub.RedisPubSubAdapter;
import io.lettuce.core.pubsub.StatefulRedisPubSubConnection;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

record LettuceClient(
    RedisListCommands<String, String> commands,
    RedisListCommands<String, String> blocking,
    StatefulRedisPubSubConnection<String, String> subscriber)
    implements Client {

  static Client connect(Route route, boolean configured) {
    if (route == Route.CLUSTER) {
      RedisClusterClient client =
          configured
              ? cluster()
              : RedisClusterClient.create(RedisClusterURIUtil.toRedisURIs(URI.create(route.uri)));
      return new LettuceClient(
          client.connect().sync(), client.connect().sync(), client.connectPubSub());
    }
    RedisClient client = configured ? group(route.uri) : RedisClient.create(route.uri);
    return new LettuceClient(
        client.connect().sync(), client.connect().sync(), client.connectPubSub());
  }

  static SocketOptions socketOptions() {
    return SocketOptions.builder()
        .connectTimeout(Duration.ofSeconds(2))
        .tcpUserTimeout(
            TcpUserTimeoutOptions.builder().enable().tcpUserTimeout(Duration.ofSeconds(5)).build())
        .keepAlive(
            KeepAliveOptions.builder()
                .enable()
                .idle(Duration.ofSeconds(2))
                .interval(Duration.ofSeconds(1))
                .count(3)
                .build())
        .build();
  }

  private static RedisClient group(String address) {
    RedisURI uri = RedisURI.create(address);
    uri.setTimeout(Duration.ofSeconds(5));
    RedisClient client = RedisClient.create(uri);
    client.setOptions(ClientOptions.builder().socketOptions(socketOptions()).build());
    return client;
  }

  private static RedisClusterClient cluster() {
    List<RedisURI> nodes =
        RedisClusterURIUtil.toRedisURIs(URI.create("redis://a:6379,b:6379,c:6379?timeout=5s"));
    RedisClusterClient client = RedisClusterClient.create(nodes);
    client.setOptions(
        ClusterClientOptions.builder()
            .socketOptions(socketOptions())
            .topologyRefreshOptions(
                ClusterTopologyRefreshOptions.builder()
                    .enablePeriodicRefresh(Duration.ofSeconds(5))
                    .build())
            .build());
    return client;
  }

  @Override
  public void push(String key, String value) {
    commands.rpush(key, value);
  }

  @Override
  public @Nullable String pop(String key) {
    KeyValue<String, String> element = blocking.blpop(BLOCK_SECONDS, key);
    return element == null ? null : element.getValue();
  }

  @Override
  public void subscribe(String channel, Consumer<String> listener) {
    subscriber.addListener(
        new RedisPubSubAdapter<>() {
          @Override
          public void message(String from, String message) {
            listener.accept(message);
          }
        });
    subscriber.sync().subscribe(channel);
  }
}

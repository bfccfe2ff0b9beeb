package io.miniredis.client.internal;

import io.lettuce.core.RedisURI;
import io.lettuce.core.SslOptions;
import io.miniredis.client.JsonCodec;
import io.miniredis.client.MiniRedisQueues;
import io.miniredis.client.Put;
import io.miniredis.client.PutInterceptor;
import io.miniredis.client.Queue;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * All that the Spring Boot starter needs beyond the API. It joins a client as a put interceptor,
 * which follows all others, since it may send a put later or in another thread.
 */
public interface Framework extends PutInterceptor {
  /** Called before a step runs or is stored, in its thread. May throw to refuse it. */
  default void beforeStep(String name) {}

  /** The mapper of Jackson 2 or 3 for the client's {@link JsonCodec}s; null for the default. */
  default @Nullable Object jsonMapper() {
    return null;
  }

  /** Returns one URI for each node, or one for all Sentinels. */
  static List<RedisURI> parseUri(String uri) {
    return Seeds.parse(uri);
  }

  /** Returns a client that connects lazily. */
  static MiniRedisQueues open(List<RedisURI> nodes, SslOptions tls) {
    return DefaultMiniRedisQueues.open(new Seeds(nodes), tls);
  }

  /** Whether a server has answered the client of a queue so far. */
  static boolean hasConnected(Queue<?> queue) {
    return DefaultAsyncQueue.of(queue).pendingCalls().context().topology().hasConnected();
  }

  /** Returns the put with {@linkplain Put#ids IDs}: that of its options, or else generated ones. */
  static Put withIds(Put put) {
    return ((DefaultPut) put).withIds();
  }

  /** Returns the put with a limit of its wait for room, unless its caller has given one. */
  static Put withDefaultWait(Put put, Duration maxWait) {
    return ((DefaultPut) put).withDefaultWait(maxWait);
  }

  /** Whether the caller asks if the ID is taken, so that the put cannot be deferred. */
  static boolean needsReply(Put put) {
    return ((DefaultPut) put).needsReply();
  }
}

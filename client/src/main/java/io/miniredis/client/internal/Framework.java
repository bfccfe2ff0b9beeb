package io.miniredis.client.internal;

import io.lettuce.core.RedisURI;
import io.lettuce.core.SslOptions;
import io.miniredis.client.JsonCodec;
import io.miniredis.client.MiniRedisQueues;
import io.miniredis.client.Put;
import io.miniredis.client.PutInterceptor;
import io.miniredis.client.Queue;
import io.miniredis.client.Worker;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The internal hooks of the Spring Boot starter. The starter registers its implementation as a put
 * interceptor. That one always runs last, since it may defer a put or send it from another thread.
 */
public interface Framework extends PutInterceptor {
  /** Called before a step runs or is stored, in its thread. May throw to refuse it. */
  default void beforeStep(String name) {}

  /** The mapper of Jackson 2 or 3 for the client's {@link JsonCodec}s; null for the default. */
  default @Nullable Object jsonMapper() {
    return null;
  }

  /**
   * Parses a connection string into one URI for each host. A Sentinel string yields a single URI
   * with all Sentinels.
   */
  static List<RedisURI> parseUri(String uri) {
    return Seeds.parse(uri);
  }

  /** Returns a client that connects lazily. */
  static MiniRedisQueues open(List<RedisURI> nodes, SslOptions tls) {
    return DefaultMiniRedisQueues.open(new Seeds(nodes), tls);
  }

  /** Like {@link Worker#stopAsync}, and ends the grace period at once. */
  static CompletableFuture<Boolean> stopNow(Worker worker) {
    return ((DefaultWorker) worker).stopWithin(Duration.ZERO);
  }

  /** Whether a server has answered the client of a queue so far. */
  static boolean hasConnected(Queue<?> queue) {
    return DefaultAsyncQueue.of(queue).pendingCalls().context().topology().hasConnected();
  }

  /**
   * Returns a put whose {@linkplain Put#ids IDs} are known before it is sent, generating them if
   * needed.
   */
  static Put withIds(Put put) {
    return ((DefaultPut) put).withIds();
  }

  /** Limits how long a put waits while its queue is full, unless its caller has set a limit. */
  static Put withDefaultWait(Put put, Duration maxWait) {
    return ((DefaultPut) put).withDefaultWait(maxWait);
  }

  /** Returns a put that never waits for room, and may exceed the queue's {@code maxSize}. */
  static Put forced(Put put) {
    return ((DefaultPut) put).forced();
  }

  /** Whether the caller has said how long to wait for room, or not to wait. */
  static boolean hasOwnWait(Put put) {
    return ((DefaultPut) put).hasOwnWait();
  }

  /** Returns the command of a put, to be sent later and by any client. */
  static StoredCommand stored(Put put) {
    return ((DefaultPut) put).stored();
  }

  /** Whether a put is made with this client. */
  static boolean isOf(Put put, MiniRedisQueues client) {
    return ((DefaultPut) put).client() == StoredCommand.callsOf(client, put.queue());
  }

  /** Returns the check that the server would accept a put. */
  static PutProbes.Check check(Put put) {
    return ((DefaultPut) put).check();
  }

  /** Returns the check that the server of a queue accepts writes at all, as a sent value needs. */
  static PutProbes.Check check(Queue<?> queue) {
    return DefaultAsyncQueue.of(queue).pendingCalls().probes().ofWrites(queue.name());
  }

  /** Recreates the declared options of a queue if the server has lost them. Never fails. */
  static CompletableFuture<Void> restoreDeclarations(Queue<?> queue) {
    return DefaultAsyncQueue.of(queue).pendingCalls().declarations().restore(queue.name());
  }

  /** Whether the put cannot be deferred because its caller needs the reply, as putIfAbsent does. */
  static boolean needsReply(Put put) {
    return ((DefaultPut) put).needsReply();
  }
}

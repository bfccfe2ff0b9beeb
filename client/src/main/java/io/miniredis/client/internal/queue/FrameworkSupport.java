package io.miniredis.client.internal.queue;

import io.lettuce.core.RedisURI;
import io.lettuce.core.SslOptions;
import io.miniredis.client.MiniRedisQueues;
import io.miniredis.client.Put;
import io.miniredis.client.Queue;
import io.miniredis.client.Worker;
import io.miniredis.client.internal.connection.Seeds;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** What the Spring Boot starter needs from the client beyond its public API. */
public final class FrameworkSupport {
  private FrameworkSupport() {}

  /**
   * Parses a connection string into one URI for each host. A Sentinel string yields a single URI
   * with all Sentinels.
   */
  public static List<RedisURI> parseUri(String uri) {
    return Seeds.parse(uri);
  }

  /** Returns a client that connects lazily. */
  public static MiniRedisQueues open(List<RedisURI> nodes, SslOptions tls) {
    return DefaultMiniRedisQueues.open(new Seeds(nodes), tls, true);
  }

  /** Like {@link Worker#stopAsync}, and ends the grace period at once. */
  public static CompletableFuture<Boolean> stopNow(Worker worker) {
    return ((WorkerRegistry.Running) worker).stopWithin(Duration.ZERO);
  }

  /** Whether a server has answered the client of a queue so far. */
  public static boolean hasConnected(Queue<?> queue) {
    return DefaultAsyncQueue.of(queue).client().connections().hasConnected();
  }

  /**
   * Returns a put whose {@linkplain Put#ids IDs} are known before it is sent, generating them if
   * needed.
   */
  public static Put withIds(Put put) {
    return ((DefaultPut) put).withIds();
  }

  /** Limits how long a put waits while its queue is full, unless its caller has set a limit. */
  public static Put withDefaultWait(Put put, Duration maxWait) {
    return ((DefaultPut) put).withDefaultWait(maxWait);
  }

  /** Returns a put that never waits for room, and may exceed the queue's {@code maxSize}. */
  public static Put forced(Put put) {
    return ((DefaultPut) put).forced();
  }

  /** Whether the caller has said how long to wait for room, or not to wait. */
  public static boolean hasOwnWait(Put put) {
    return ((DefaultPut) put).hasOwnWait();
  }

  /** Returns the command of a put, to be sent later and by any client. */
  public static StoredCommand stored(Put put) {
    return ((DefaultPut) put).stored();
  }

  /** Whether a put is made with this client. */
  public static boolean isOf(Put put, MiniRedisQueues client) {
    return ((DefaultPut) put).client() == StoredCommand.stateOf(client, put.queue());
  }

  /** Returns the check that the server would accept a put. */
  public static PutProbes.Check check(Put put) {
    return ((DefaultPut) put).check();
  }

  /** Returns the check that the server of a queue accepts writes at all, as a sent value needs. */
  public static PutProbes.Check check(Queue<?> queue) {
    return DefaultAsyncQueue.of(queue).client().probes().ofWrites(queue.name());
  }

  /** Recreates the declared options of a queue if the server has lost them. Never fails. */
  public static CompletableFuture<Void> restoreDeclarations(Queue<?> queue) {
    return DefaultAsyncQueue.of(queue).client().declarations().restore(queue.name());
  }

  /** Whether the put cannot be deferred because its caller needs the reply, as putIfAbsent does. */
  public static boolean needsReply(Put put) {
    return ((DefaultPut) put).needsReply();
  }
}

package io.miniredis.client;

import io.miniredis.client.internal.queue.ClientBuilder;
import java.net.PasswordAuthentication;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/**
 * A client for the queues of a server, a replication group or a cluster. It is thread-safe; a
 * program needs only one.
 *
 * <pre>{@code
 * try (MiniRedisQueues queues = MiniRedisQueues.connect("redis://localhost")) {
 *   Queue<String> emails = queues.queue("emails", Codec.string());
 *   emails.put("to: you");
 *   Job<String> job = emails.get();
 *   emails.taskDone(job);
 * }
 * }</pre>
 *
 * <p>All non-blocking commands share one connection for each master. Blocking calls use further
 * connections, one for each queue and kind of call; cancelling or interrupting a call removes its
 * wait from the server. All connections reconnect automatically, and follow failovers and moving
 * slots.
 */
public interface MiniRedisQueues extends AutoCloseable {
  /**
   * Connects to a server, a replication group or a cluster. It is short for {@code
   * builder(uri).build()}.
   *
   * @param uri a URI as for Lettuce: {@code redis://user:password@host:port/database}, or {@code
   *     rediss://} for TLS. Its parameter {@code timeout} is the time limit for replies, as in
   *     {@code ?timeout=5s}; by default one minute, and none for 0. Commas separate several nodes:
   *     {@code redis://a:6379,b:6379,c:6379}. Sentinels are named as in {@code
   *     redis-sentinel://password@a:26379,b:26379/0#mymaster}
   * @throws IllegalArgumentException if the URI is invalid, or has an unknown parameter
   * @throws QueueConnectionException if connecting fails
   */
  static MiniRedisQueues connect(String uri) {
    return builder(uri).build();
  }

  /**
   * Returns a builder for a client with further settings.
   *
   * @param uri as for {@link #connect}
   * @throws IllegalArgumentException if the URI is invalid, or has an unknown parameter
   */
  static Builder builder(String uri) {
    return new ClientBuilder(uri);
  }

  /** The settings of a client beyond its URI. Each setter returns this builder. */
  interface Builder {
    /**
     * Sets the credentials, in place of those in the URI.
     *
     * @param user null for the default user
     */
    Builder credentials(@Nullable String user, String password);

    /**
     * Sets credentials that rotate, in place of any others. Open connections stay authenticated.
     *
     * @param current is called for each new connection, also concurrently, and may block. If it
     *     throws, that attempt to connect fails. A user name of null means the default user
     */
    Builder credentials(Supplier<PasswordAuthentication> current);

    /**
     * Like {@link #credentials(String, String)}, for the Sentinels themselves. They get neither
     * those nor the password of the URI.
     *
     * @throws IllegalStateException if the URI names none
     */
    Builder sentinelCredentials(@Nullable String user, String password);

    /**
     * Sets the trusted certificates, in place of the JVM's.
     *
     * @throws IllegalStateException if the URI does not ask for TLS
     */
    Builder trustManager(TrustManagerFactory trusted);

    /**
     * Sets the client's certificate and key, for mutual TLS.
     *
     * @throws IllegalStateException if the URI does not ask for TLS
     */
    Builder keyManager(KeyManagerFactory keys);

    /**
     * Sets whether the program may start before its server; default false. If none answers within
     * five seconds, the client then logs a warning and connects later. Until then, workers and
     * other blocking calls wait, and the rest fails after its timeout.
     */
    Builder lazyConnect(boolean lazy);

    /**
     * Connects.
     *
     * @throws QueueConnectionException if a server rejects the client, as for a wrong password, or
     *     TLS reports a bad certificate; without {@link #lazyConnect}, also if none answers
     */
    MiniRedisQueues build();
  }

  /**
   * Adds an interceptor to the chain for all puts of this client, unless it is in it already. It
   * runs after those that were added before.
   */
  void interceptPuts(PutInterceptor interceptor);

  /**
   * Adds an interceptor to the chain around the handlers of all workers of this client, unless it
   * is in it already. The one that was added first is the outermost.
   */
  void interceptJobs(JobInterceptor interceptor);

  /**
   * Returns a queue by its name. Sends no command: the first put or {@link Queue#create} creates
   * the queue.
   */
  <T> Queue<T> queue(String name, Codec<T> codec);

  /**
   * Returns a job of the first queue that has one, in the order of {@code queues}; waits while all
   * are empty.
   *
   * @throws IllegalArgumentException if the queues are of another client, or differ in {@link
   *     Queue#withLease}
   * @throws QueueShutDownException if all queues are shut down and empty
   * @throws InterruptedException if interrupted before a job arrived
   */
  <T> Job<T> getFrom(List<Queue<T>> queues) throws InterruptedException;

  /** Like {@link #getFrom}, with a future; {@link AsyncQueue} describes its cancellation. */
  <T> CompletableFuture<Job<T>> getFromAsync(List<Queue<T>> queues);

  /**
   * Stops all workers of this client, then closes its connections and ends its threads.
   *
   * <p>The workers stop together, as by {@link Worker#close}. No further handler starts, and
   * running ones may finish within the {@linkplain WorkerBuilder#grace grace period} of their
   * worker; they can use the client meanwhile. After that period, or at once if the calling thread
   * is interrupted, they are interrupted and their jobs released. The interrupt stays set.
   *
   * <p>Waiting calls then fail with a {@link QueueConnectionException}. A job that was on its way
   * to one of them is released, if the server answers within three seconds. A job that {@link
   * Queue#get()} has returned stays leased until its lease expires.
   *
   * <p>Called from the thread of a handler or a callback, this method stops the workers from
   * starting jobs and returns. The rest happens in the background.
   */
  @Override
  void close();
}

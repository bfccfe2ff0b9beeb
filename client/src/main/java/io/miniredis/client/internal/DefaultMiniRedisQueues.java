package io.miniredis.client.internal;

import io.lettuce.core.RedisURI;
import io.lettuce.core.SslOptions;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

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
public final class MiniRedisQueues implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MiniRedisQueues.class);
  private static final int OPEN_SECONDS = 5;

  private final Connector connector;
  private final Topology topology;
  private final SharedConnection link;
  private final BlockingConnectionPool pool;
  private final PendingCalls pendingCalls;

  private MiniRedisQueues(Seeds seeds, SslOptions tls) {
    connector = new Connector(seeds, tls);
    topology = new Topology(connector, seeds);
    link = new SharedConnection(connector, topology, this::closeSilent);
    pool = new BlockingConnectionPool(connector, link::to);
    pendingCalls =
        new PendingCalls(new ClientContext(link, pool, connector.delayedExecutor(), topology));
  }

  private void closeSilent(Node node) {
    pool.closeSilent(node);
  }

  /**
   * Connects to a server, a replication group or a cluster.
   *
   * @param uri a URI as for Lettuce: {@code redis://user:password@host:port/database}, or {@code
   *     rediss://} for TLS. Its parameter {@code timeout} is the time limit for replies, by default
   *     one minute. Commas separate several nodes: {@code redis://a:6379,b:6379,c:6379}. Sentinels
   *     are named as in {@code redis-sentinel://password@a:26379,b:26379/0#mymaster}
   * @throws IllegalArgumentException if the URI is invalid
   * @throws QueueConnectionException if connecting fails
   */
  public static MiniRedisQueues connect(String uri) {
    return connect(Seeds.parse(uri));
  }

  /**
   * Parses a URI as {@link #connect(String)} does, for the methods that take a list of nodes.
   *
   * @return one URI for each node, or one for all Sentinels
   * @throws IllegalArgumentException if the URI is invalid; unlike that of {@link
   *     RedisURI#create(String)}, it does not contain the password
   */
  public static List<RedisURI> parseUri(String uri) {
    return Seeds.parse(uri);
  }

  /**
   * Connects to a server, to a cluster by one of its nodes, or to the master that Sentinels name.
   *
   * @throws QueueConnectionException if connecting fails
   */
  public static MiniRedisQueues connect(RedisURI uri) {
    return connect(List.of(uri));
  }

  /**
   * Connects to a replication group or a cluster by several of its nodes, of which one must answer.
   * Nodes that are not listed get the credentials and settings of the first URI.
   *
   * @throws IllegalArgumentException if the list is empty, or has a Sentinel URI among others
   * @throws QueueConnectionException if no node answers
   */
  public static MiniRedisQueues connect(List<RedisURI> nodes) {
    return connect(nodes, SslOptions.create());
  }

  /**
   * Like {@link #connect(List)}, with keys and trusted certificates for the URIs that ask for TLS.
   */
  public static MiniRedisQueues connect(List<RedisURI> nodes, SslOptions tls) {
    MiniRedisQueues queues = new MiniRedisQueues(new Seeds(nodes), tls);
    try {
      queues.topology.open().join();
      return queues;
    } catch (RuntimeException e) {
      throw queues.closeAfter(Connector.cause(e));
    }
  }

  /**
   * Like {@link #connect(String)}, for a program that may start before its server. If none answers
   * within five seconds, the client logs a warning and connects later. Until then, workers and
   * other blocking calls wait, and the rest fails after its timeout.
   *
   * @throws QueueConnectionException if a server rejects the client, as for a wrong password
   */
  public static MiniRedisQueues open(String uri) {
    return open(Seeds.parse(uri), SslOptions.create());
  }

  /** Like {@link #open(String)}, with the arguments of {@link #connect(List, SslOptions)}. */
  public static MiniRedisQueues open(List<RedisURI> nodes, SslOptions tls) {
    Seeds seeds = new Seeds(nodes);
    MiniRedisQueues queues = new MiniRedisQueues(seeds, tls);
    try {
      queues.topology.open().copy().orTimeout(OPEN_SECONDS, TimeUnit.SECONDS).join();
    } catch (CompletionException e) {
      Throwable cause = Connector.cause(e);
      if (Connector.isRejection(cause)) {
        throw queues.closeAfter(cause);
      }
      LOG.warn(
          "cannot connect to {} yet, retrying: {}",
          seeds.nodes(),
          cause instanceof TimeoutException ? "no answer" : Connector.describe(cause));
    }
    return queues;
  }

  private QueueConnectionException closeAfter(Throwable problem) {
    close();
    return new QueueConnectionException("cannot connect: " + Connector.describe(problem), problem);
  }

  /** Whether a server has answered this client so far; always true after {@code connect}. */
  public boolean hasConnected() {
    return topology.isKnown() || connector.hasConnected();
  }

  /**
   * Adds an interceptor to the chain for all puts of this client, unless it is in it already. It
   * runs after those that were added before, but before any that {@linkplain
   * PutInterceptor#defersPuts defers puts}.
   */
  public void interceptPuts(PutInterceptor interceptor) {
    pendingCalls.interceptors().addForPuts(interceptor);
  }

  /**
   * Adds an interceptor to the chain around the handlers of all workers of this client, unless it
   * is in it already. The one that was added first is the outermost.
   */
  public void interceptJobs(JobInterceptor interceptor) {
    pendingCalls.interceptors().addForJobs(interceptor);
  }

  /**
   * Returns a queue by its name. Sends no command: the first put or {@link Queue#create} creates
   * the queue.
   */
  public <T> Queue<T> queue(String name, Codec<T> codec) {
    return new Queue<>(new AsyncQueue<>(pendingCalls, name, codec, AsyncQueue.LEASE_OF_QUEUE));
  }

  /**
   * Returns a job of the first queue that has one, in the order of {@code queues}; waits while all
   * are empty.
   *
   * @throws IllegalArgumentException if the queues are of another client, or differ in {@link
   *     Queue#withLease}
   * @throws QueueShutDownException if all queues are shut down and empty
   * @throws InterruptedException if interrupted before a job arrived
   */
  public <T> Job<T> getFrom(List<Queue<T>> queues) throws InterruptedException {
    return Queue.awaitInterruptibly(getFromAsync(queues));
  }

  /** Like {@link #getFrom}, with a future; {@link AsyncQueue} describes its cancellation. */
  public <T> CompletableFuture<Job<T>> getFromAsync(List<Queue<T>> queues) {
    if (queues.isEmpty()) {
      throw new IllegalArgumentException("at least one queue is needed");
    }
    AsyncQueue<T> first = queues.get(0).async();
    if (first.pendingCalls() != pendingCalls) {
      throw new IllegalArgumentException(first + " belongs to another client");
    }
    return first.getFrom(List.copyOf(queues));
  }

  /**
   * Closes all connections. Waiting calls fail with a {@link QueueConnectionException}. Leased jobs
   * are delivered again after their leases have expired; close workers first to avoid that.
   */
  @Override
  public void close() {
    pendingCalls.durabilityWarning().awaitAnswer();
    connector.closing();
    pool.close();
    link.close();
    pendingCalls.workers().close();
    connector.close();
  }
}

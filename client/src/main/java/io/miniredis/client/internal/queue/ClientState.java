package io.miniredis.client.internal.queue;

import io.miniredis.client.MiniRedisQueues;
import io.miniredis.client.QueueConnectionException;
import io.miniredis.client.internal.Codecs;
import io.miniredis.client.internal.Futures;
import io.miniredis.client.internal.PendingFutures;
import io.miniredis.client.internal.RawJob;
import io.miniredis.client.internal.Utf8;
import io.miniredis.client.internal.connection.Connections;
import io.miniredis.client.internal.connection.Request;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * The state that all queues of a client share: connections, waiting puts and gets, interceptors,
 * codecs, declarations and workers. Callers that wait for one queue share a blocking command.
 */
public final class ClientState {
  private static final int TOKEN_PREFIX_BYTES = 9;

  private final Connections connections;
  private final Declarations declarations;
  private final WorkerRegistry workers;
  private final PutProbes probes;
  private final Codecs codecs = new Codecs();
  private final String tokenPrefix = randomText();
  private final AtomicLong tokens = new AtomicLong();
  private final Interceptors interceptors = new Interceptors();
  final SharedByKey<String, PendingPuts> puts;
  final SharedByKey<GroupPuts.Key, GroupPuts> groupPuts;
  final GroupPuts.Waits groupWaits = new GroupPuts.Waits();
  final GroupLimits groupLimits;
  final SharedByKey<GetKey, PendingGets> gets;

  private final DurabilityWarning durabilityWarning =
      new DurabilityWarning(LoggerFactory.getLogger(MiniRedisQueues.class));

  private final PendingFutures nowaitGets = new PendingFutures();
  private volatile boolean getsClosed;

  ClientState(Connections connections) {
    this.connections = connections;
    this.declarations = new Declarations(connections);
    this.workers = new WorkerRegistry(connections.timer());
    this.probes = new PutProbes(connections, declarations);
    this.puts =
        new SharedByKey<>(
            (queue, mayBeIdle) -> new PendingPuts(connections, mayBeIdle), PendingPuts::isIdle);
    this.groupLimits = new GroupLimits(connections.router());
    this.groupPuts =
        new SharedByKey<>(
            (key, mayBeIdle) -> new GroupPuts(this, key.queue(), mayBeIdle), GroupPuts::isIdle);
    this.gets =
        new SharedByKey<>(
            (key, mayBeIdle) -> newGet(key.queues, key.leaseMillis, null, mayBeIdle),
            PendingGets::isIdle);
  }

  private static String randomText() {
    byte[] random = new byte[TOKEN_PREFIX_BYTES];
    new SecureRandom().nextBytes(random);
    return Base64.getEncoder().encodeToString(random);
  }

  /** Returns a globally unique idempotency token for a put. */
  String nextToken() {
    return tokenPrefix + Long.toString(tokens.incrementAndGet(), Character.MAX_RADIX);
  }

  public Interceptors interceptors() {
    return interceptors;
  }

  public Declarations declarations() {
    return declarations;
  }

  PutProbes probes() {
    return probes;
  }

  public Codecs codecs() {
    return codecs;
  }

  public WorkerRegistry workers() {
    return workers;
  }

  public Connections connections() {
    return connections;
  }

  DurabilityWarning durabilityWarning() {
    return durabilityWarning;
  }

  CompletableFuture<List<RawJob>> take(List<String> queues, long leaseMillis, int maxJobs) {
    return gets.use(
        new GetKey(queues, leaseMillis),
        pending -> {
          if (getsClosed) {
            pending.close();
          }
          return pending.take(maxJobs);
        });
  }

  /**
   * Sends a Q.GET that does not block. Its jobs go back if the future was cancelled or the client
   * is closing, as with {@link PendingGets}.
   */
  CompletableFuture<List<RawJob>> takeNowait(Request<List<RawJob>> get) {
    CompletableFuture<Void> over = new CompletableFuture<>();
    nowaitGets.add(over); // first, so that closeGets() either sees this get or prevents it
    CompletableFuture<List<RawJob>> taken = new CompletableFuture<>();
    (getsClosed
            ? CompletableFuture.<List<RawJob>>failedFuture(closed())
            : connections.router().send(get))
        .thenCompose(jobs -> {
          if (getsClosed && !jobs.stream().allMatch(RawJob::isAtMostOnce)) {
            taken.completeExceptionally(closed());
          }
          return taken.complete(jobs)
              ? CompletableFuture.<Void>completedFuture(null)
              : PendingGets.release(connections.router(), jobs);
        })
        .whenComplete((nothing, problem) -> {
          if (problem != null) {
            taken.completeExceptionally(Futures.cause(problem));
          }
          over.complete(null);
        });
    return taken;
  }

  private static QueueConnectionException closed() {
    return new QueueConnectionException("the client is closed", null);
  }

  /** {@linkplain PendingGets#close Closes} the gets, apart from those of workers. */
  CompletableFuture<Void> closeGets() {
    getsClosed = true;
    return CompletableFuture.allOf(
        nowaitGets.whenDone(), Futures.allOf(gets.values().stream().map(PendingGets::close)));
  }

  /**
   * Creates a {@link PendingGets} through which the named worker fetches jobs from these queues. It
   * is not shared with other callers.
   */
  public PendingGets newGet(List<String> queues, long leaseMillis, String worker) {
    return newGet(queues, leaseMillis, worker, () -> {});
  }

  private PendingGets newGet(
      List<String> queues, long leaseMillis, @Nullable String worker, Runnable mayBeIdle) {
    return new PendingGets(
        connections,
        queues.stream().map(Utf8::bytes).toList(),
        leaseMillis,
        worker,
        () -> queues.forEach(declarations::restore),
        mayBeIdle);
  }

  private record GetKey(List<String> queues, long leaseMillis) {}
}

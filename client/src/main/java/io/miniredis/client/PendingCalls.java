package io.miniredis.client;

import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The waiting puts and gets of a client. Callers that wait for the same queue share one blocking
 * command. An entry is removed when it has no waiters and no running command. A call that uses it
 * at that very moment gets a connection of its own; the server still serves all callers in order.
 */
final class PendingCalls {
  private static final Logger LOG = LoggerFactory.getLogger(PendingCalls.class);

  private static final int TOKEN_PREFIX_BYTES = 9;

  private final ClientContext context;
  private final Declarations declarations;
  private final Workers workers;
  private final String tokenPrefix = randomText();
  private final AtomicLong tokens = new AtomicLong();
  private final Interceptors interceptors = new Interceptors();
  private final ConcurrentHashMap<String, PendingPuts> puts = new ConcurrentHashMap<>();
  private final ConcurrentHashMap<GetKey, PendingGets> gets = new ConcurrentHashMap<>();

  private final DurabilityWarning durabilityWarning =
      new DurabilityWarning(LoggerFactory.getLogger(MiniRedisQueues.class));

  PendingCalls(ClientContext clientContext) {
    this.context = clientContext;
    this.declarations = new Declarations(clientContext.timer());
    this.workers = new Workers(clientContext.timer());
  }

  private static String randomText() {
    byte[] random = new byte[TOKEN_PREFIX_BYTES];
    new SecureRandom().nextBytes(random);
    return Base64.getEncoder().encodeToString(random);
  }

  /** Returns a text that no other put of any client has. */
  String nextToken() {
    return tokenPrefix + Long.toString(tokens.incrementAndGet(), Character.MAX_RADIX);
  }

  Interceptors interceptors() {
    return interceptors;
  }

  Declarations declarations() {
    return declarations;
  }

  Workers workers() {
    return workers;
  }

  ClientContext context() {
    return context;
  }

  DurabilityWarning durabilityWarning() {
    return durabilityWarning;
  }

  PendingPuts put(String queue) {
    return puts.computeIfAbsent(
        queue, name -> new PendingPuts(context, empty -> puts.remove(name, empty)));
  }

  PendingGets get(List<String> queues, long leaseMillis) {
    return gets.computeIfAbsent(
        new GetKey(queues, leaseMillis),
        key -> newGet(queues, leaseMillis, null, empty -> gets.remove(key, empty)));
  }

  /** Returns a {@link PendingGets} for one worker. */
  PendingGets newGet(List<String> queues, long leaseMillis, String worker) {
    return newGet(queues, leaseMillis, worker, empty -> {});
  }

  private PendingGets newGet(
      List<String> queues, long leaseMillis, @Nullable String worker, Consumer<PendingGets> empty) {
    return new PendingGets(
        context,
        keys(queues),
        leaseMillis,
        worker,
        this::release,
        () -> queues.forEach(declarations::restore),
        empty);
  }

  static List<byte[]> keys(List<String> queues) {
    List<byte[]> keys = new ArrayList<>(queues.size());
    for (String queue : queues) {
      keys.add(key(queue));
    }
    return keys;
  }

  static byte[] key(String queue) {
    return queue.getBytes(StandardCharsets.UTF_8);
  }

  /**
   * Returns jobs to the head of their queues, in the original order. The delivery does not count.
   */
  CompletableFuture<Void> release(List<RawJob> jobs) {
    List<Request<String>> requests = new ArrayList<>(jobs.size());
    for (int i = jobs.size() - 1; i >= 0; i--) {
      RawJob job = jobs.get(i);
      Request<String> request = Acknowledgements.release(job.key(), job.id(), job.delivery());
      request.result.whenComplete(
          (where, problem) -> {
            if (problem != null) {
              LOG.debug("job {} could not be released: {}", job.id(), problem.toString());
            }
          });
      requests.add(request);
    }
    context.link().sendAll(requests);
    return CompletableFuture.allOf(
            requests.stream().map(request -> request.result).toArray(CompletableFuture<?>[]::new))
        .exceptionally(problem -> null);
  }

  private record GetKey(List<String> queues, long leaseMillis) {}
}

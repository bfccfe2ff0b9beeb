package io.miniredis.client.internal.queue;

import io.miniredis.client.PutOptions;
import io.miniredis.client.QueueConnectionException;
import io.miniredis.client.QueueException;
import io.miniredis.client.internal.Futures;
import io.miniredis.client.internal.Replies;
import io.miniredis.client.internal.Utf8;
import io.miniredis.client.internal.connection.Connections;
import io.miniredis.client.internal.connection.Node;
import io.miniredis.client.internal.connection.Request;
import io.miniredis.client.internal.connection.RetryableError;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether a server would accept a put, before a transaction relies on that.
 *
 * <p>A probe is a put with DRYRUN, so it passes the same checks as the real one, and writes
 * nothing. It is retried while the server is silent, or refuses it for a reason that can pass, such
 * as a failover or a full memory. Callers with similar puts share the probe that is in flight,
 * whose age is the length of the outage so far.
 */
public final class PutProbes {
  /** The least wait for a new probe, even if older ones show that its node has long been down. */
  private static final long MIN_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** A probe is not retried any more once no caller has asked for it for this long. */
  private static final long MAX_UNUSED_NANOS = TimeUnit.MINUTES.toNanos(1);

  /**
   * A nearly full server refuses large puts first. From this size on, a probe therefore has a
   * payload as long as that of its put.
   */
  private static final int LARGE_BYTES = 64 << 10;

  private final Connections connections;
  private final Declarations declarations;
  private final Map<Kind, Probe> probes = new ConcurrentHashMap<>();

  /**
   * The puts that share a probe.
   *
   * @param sizeClass the size of the payloads rounded down to a power of two; 0 if they are small
   */
  private record Kind(
      String queue,
      boolean isBatch,
      boolean isFollowUp,
      boolean hasPriority,
      boolean hasCost,
      int sizeClass) {}

  PutProbes(Connections connections, Declarations declarations) {
    this.connections = connections;
    this.declarations = declarations;
  }

  Check ofPut(
      String queue, boolean isBatch, boolean isFollowUp, PutOptions options, long payloadBytes) {
    int bytes = payloadBytes < LARGE_BYTES ? 0 : Math.toIntExact(payloadBytes);
    Kind kind =
        new Kind(
            queue,
            isBatch,
            isFollowUp,
            options.priority() != null,
            PutCommand.hasCost(options),
            Integer.highestOneBit(bytes));
    return new Check(this, kind, bytes, true);
  }

  Check ofWrites(String queue) {
    return new Check(this, new Kind(queue, false, true, false, false, 0), 0, false);
  }

  /**
   * A question to the server of a queue. Equal checks get the same answer.
   *
   * @param isForPut false if the probe stands in for another command, such as Q.SEND. An error that
   *     concerns only puts, such as NOPERM for Q.PUT, is then ignored
   */
  public record Check(PutProbes owner, Kind kind, int bytes, boolean isForPut) {
    /** Completes when the probe has ended, usually because the server accepts writes again. */
    public CompletableFuture<?> whenAnswered() {
      return owner.startOrJoin(this).outcome.copy();
    }

    /**
     * Waits until the server would accept the put. An interrupt does not end the wait.
     *
     * @throws QueueConnectionException if the server has been silent, or unable to write, for
     *     {@code tolerance}, which counts from the first caller that noticed it
     * @throws QueueException as the put would, if waiting cannot help: for a missing permission, a
     *     key of another type, a priority in a queue without priorities, or a queue that is shut
     *     down
     */
    public void require(Duration tolerance) {
      long limit = Request.nanos(tolerance);
      QueueException error = owner.await(owner.startOrJoin(this), kind.queue, limit);
      if (kind.hasPriority
          && error != null
          && owner.declarations.restoreForPriority(kind.queue, error).join()) {
        error = owner.await(owner.startOrJoin(this), kind.queue, limit);
      }
      if (error instanceof QueueConnectionException || (error != null && isForPut)) {
        throw Futures.copyOf(error);
      }
    }
  }

  private static final class Probe {
    final Request<Boolean> request;
    final Node node;
    final long start = System.nanoTime();

    /** Null if the put would be accepted. */
    final CompletableFuture<@Nullable QueueException> outcome = new CompletableFuture<>();

    volatile long lastUse = start;

    Probe(Request<Boolean> request, Node node) {
      this.request = request;
      this.node = node;
    }
  }

  /** Returns why the put would fail, or null. */
  private @Nullable QueueException await(Probe probe, String queue, long limit) {
    long now = System.nanoTime();
    long waited = now - probe.start;
    // A lack of memory is no outage of the node: it may still accept smaller puts and follow-ups.
    long outage =
        probes.values().stream()
            .filter(other -> other.node.equals(probe.node) && !other.request.waitsForMemory())
            .mapToLong(other -> now - other.start)
            .reduce(waited, Math::max);
    long left = Math.max(limit - outage, Math.min(limit, MIN_WAIT_NANOS) - waited);
    Futures.awaitUninterruptibly(probe.outcome, left);
    if (probe.outcome.isDone()) {
      return probe.outcome.join();
    }
    RetryableError error = probe.request.lastError();
    QueueException failure = connections.router().failure(Utf8.bytes(queue));
    QueueException reason =
        failure == null && error != null ? Replies.error(error.message()) : failure;
    return new QueueConnectionException(
        "the server of queue "
            + queue
            + (error == null ? " has been unreachable for " : " has accepted no such put for ")
            + TimeUnit.NANOSECONDS.toMillis(outage + System.nanoTime() - now)
            + " ms, so nothing was put"
            + (reason == null ? "" : ": " + reason.getMessage()),
        reason);
  }

  private Probe startOrJoin(Check check) {
    Probe probe = probes.get(check.kind);
    if (probe == null) {
      Request<Boolean> request = request(check.kind, check.bytes);
      Probe created = new Probe(request, connections.router().nodeOf(request));
      probe = probes.putIfAbsent(check.kind, created);
      if (probe == null) {
        send(check.kind, created);
        return created;
      }
    }
    probe.lastUse = System.nanoTime();
    return probe;
  }

  private static Request<Boolean> request(Kind kind, int bytes) {
    int parts = kind.isBatch ? 1 + bytes / LARGE_BYTES : 1; // one might exceed proto-max-bulk-len
    List<byte[]> payloads = Collections.nCopies(parts, new byte[bytes / parts]);
    PutOptions costed = PutOptions.defaults().withCost(kind.hasCost ? 2 : 1);
    PutOptions options = kind.hasPriority ? costed.withPriority(1) : costed;
    List<String> words =
        PutCommand.encodeOptions(options, kind.isBatch, null, kind.isFollowUp, false, null);
    byte[] key = Utf8.bytes(kind.queue);
    return PutCommand.request(
            key, kind.isBatch, payloads, words, PutCommand.Mode.DRYRUN, (reply, mayHaveRun) -> true)
        .within(Request.FOREVER)
        .retryUntilAnswered();
  }

  private void send(Kind kind, Probe probe) {
    probe.request.onRetry(() -> {
      probe.request.forgetLostAttempts();
      if (System.nanoTime() - probe.lastUse > MAX_UNUSED_NANOS) {
        probe.request.abandon(Replies.timedOut("the server has accepted no put for a minute"));
      }
    });
    connections
        .router()
        .send(probe.request)
        .whenComplete((accepted, problem) -> {
          probes.remove(kind);
          probe.outcome.complete(problem == null ? null : Replies.asQueueException(problem));
        });
  }
}

package io.miniredis.client.internal.connection;

import io.lettuce.core.RedisChannelHandler;
import io.lettuce.core.RedisConnectionStateListener;
import io.lettuce.core.RedisException;
import io.lettuce.core.api.StatefulRedisConnection;
import io.miniredis.client.QueueCommandException;
import io.miniredis.client.QueueConnectionException;
import io.miniredis.client.QueueException;
import io.miniredis.client.internal.Futures;
import io.miniredis.client.internal.Replies;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connection to one node that all non-blocking commands share. It connects on demand, and new
 * commands wait for that. Commands that were running on a lost connection are routed again if they
 * may run twice, and fail otherwise.
 *
 * <p>A connection can also fall silent: a load balancer keeps it open although its server is
 * frozen. After two seconds without a reply a spare connection is opened. It takes over if it is
 * accepted while the silence goes on. So a server that merely pauses loses no connection, until the
 * timeout of the URI. Silence is counted in {@linkplain Ticks ticks}.
 */
final class NodeConnection implements Request.Sender {
  private static final Logger LOG = LoggerFactory.getLogger(NodeConnection.class);

  private static final int TICKS_UNTIL_SPARE = Ticks.of(2000);
  private static final int TICKS_UNTIL_TAKEOVER = Ticks.of(750);
  private static final int TICKS_OF_LAST_ERROR = Ticks.of(1000);
  private static final int MAX_DOUBLINGS = 3;

  private final Connector connector;
  private final Topology topology;
  private final Node node;
  private final Consumer<List<Request<?>>> route;
  private final Consumer<Node> onSilence;
  private final boolean isForSlowCommands;
  private final long replyTimeoutNanos;
  private final AtomicInteger inFlight = new AtomicInteger();
  private final AtomicLong uploadBytes = new AtomicLong();
  private final ReentrantLock lock = new ReentrantLock();
  private final ArrayDeque<Request<?>> waiting = new ArrayDeque<>();
  private volatile @Nullable StatefulRedisConnection<byte[], byte[]> connection;
  private volatile boolean heard; // since the last tick
  private volatile int takeovers; // since the last reply; a slow command gets more time after each
  private volatile int epoch;
  private volatile @Nullable RetryableError lastError;
  private volatile @Nullable QueueException lastKnownFailure;
  private int errorTicks;
  private int silentTicks;
  private int spareTicks;
  private @Nullable CompletableFuture<StatefulRedisConnection<byte[], byte[]>> spare;
  private @Nullable Throwable connectFailure;
  private boolean connecting;
  private int failures;
  private boolean warned;
  private volatile boolean closed;

  /**
   * Creates the shared connection to a node, without connecting yet.
   *
   * @param route resends requests to whichever node serves their keys now
   * @param onSilence called after an unresponsive connection was closed
   * @param isForSlowCommands whether only the timeout of the URI ends a silence
   */
  NodeConnection(
      Connector connector,
      Topology topology,
      Node node,
      Consumer<List<Request<?>>> route,
      Consumer<Node> onSilence,
      boolean isForSlowCommands) {
    this.connector = connector;
    this.topology = topology;
    this.node = node;
    this.route = route;
    this.onSilence = onSilence;
    this.isForSlowCommands = isForSlowCommands;
    this.replyTimeoutNanos = connector.replyTimeoutNanos();
  }

  /** Sends several commands in this order, with one write. */
  void dispatch(List<? extends Request<?>> requests) {
    StatefulRedisConnection<byte[], byte[]> current = connection;
    if (current == null) {
      lock.lock();
      try {
        current = connection;
        if (current == null) {
          if (closed) {
            requests.forEach(NodeConnection::failClosed);
          } else {
            waiting.addAll(requests);
            connect();
          }
          return;
        }
      } finally {
        lock.unlock();
      }
    }
    dispatch(current, requests);
  }

  private void dispatch(
      StatefulRedisConnection<byte[], byte[]> to, List<? extends Request<?>> requests) {
    if (inFlight.getAndAdd(requests.size()) == 0) {
      heard = true;
    }
    List<Request<?>.Attempt> attempts = new ArrayList<>(requests.size());
    for (Request<?> request : requests) {
      Request<?>.Attempt asking = request.takeAsking();
      if (asking != null) {
        attempts.add(asking);
      }
      attempts.add(request.attempt(this));
    }
    try {
      if (attempts.size() == 1) {
        to.dispatch(attempts.get(0));
      } else {
        to.dispatch(attempts);
      }
    } catch (RedisException refused) {
      lose(to);
      for (Request<?>.Attempt attempt : attempts) {
        attempt.notSent();
      }
    }
  }

  @Override
  public void onAnswered(Request<?> request) {
    inFlight.decrementAndGet();
    onReceiving();
    if (takeovers > 0 || lastError != null) {
      takeovers = 0;
      lastError = null;
    }
  }

  @Override
  public void onReceiving() {
    if (!heard) {
      heard = true;
    }
  }

  @Override
  public void onUploading(int bytes) {
    uploadBytes.addAndGet(bytes);
  }

  @Override
  public void onRetryableError(Request<?> request, RetryableError reply) {
    onReceiving();
    if (reply.isForMemory()) { // the node is the right one, and serves other commands
      onLost(request, false);
      return;
    }
    if (!reply.isRedirection()) {
      lastError = reply;
    }
    topology.onRetryableError(node, request, reply);
    StatefulRedisConnection<byte[], byte[]> current = connection;
    if (current != null && reply.suggestsAnotherServer() && inFlight.get() == 1) {
      lose(current); // the address may lead to the new leader by now
    }
    onLost(request, reply.mayHaveRun());
  }

  @Override
  public void onLost(Request<?> request, boolean mayHaveRun) {
    inFlight.decrementAndGet();
    request.uncertain |= mayHaveRun;
    if (closed) {
      failClosed(request);
      return;
    }
    if (request.singleAttempt || (mayHaveRun && !request.idempotent)) {
      request.result.completeExceptionally(Request.unknown(request.command, null));
    } else if (System.nanoTime() - request.deadline >= 0) {
      request.expire(null);
    }
    if (request.onRetry != null && !request.isAbandoned()) {
      request.onRetry.run();
    }
    if (!request.isAbandoned()) {
      // Delayed, because the caller may be the thread that is closing the connection.
      connector
          .delayedExecutor()
          .after(
              DelayedExecutor.backoff(request.losses++),
              () -> route.accept(List.of(request)),
              () -> failClosed(request));
    }
  }

  /**
   * Returns a number that changes with each lost connection. While it stays the same, commands
   * reach the same server.
   */
  int epoch() {
    return epoch;
  }

  /**
   * Sends a command once, on the open connection of a {@linkplain #epoch epoch}. Returns false if
   * there is none. The command fails if it is lost or refused.
   */
  boolean dispatchInEpoch(int expected, Request<?> request) {
    StatefulRedisConnection<byte[], byte[]> current;
    lock.lock();
    try {
      current = epoch == expected ? connection : null;
    } finally {
      lock.unlock();
    }
    if (current != null) {
      request.singleAttempt = true;
      dispatch(current, List.of(request));
    }
    return current != null;
  }

  /** Returns why commands get no answer at present, or null. For health checks: never blocks. */
  @Nullable QueueException failure() {
    if (lock.tryLock()) {
      try {
        lastKnownFailure = currentFailure();
      } finally {
        lock.unlock();
      }
    }
    return lastKnownFailure;
  }

  private @Nullable QueueException currentFailure() {
    RetryableError error = lastError;
    if (connection == null && !waiting.isEmpty() && connectFailure != null) {
      return new QueueConnectionException(whyNotConnected(), connectFailure);
    } else if (silentTicks >= TICKS_UNTIL_SPARE + Ticks.forUpload(uploadBytes.get())) {
      return Replies.timedOut(node + " has not answered for " + Ticks.millis(silentTicks) + " ms");
    }
    return error == null ? null : new QueueCommandException(error.message());
  }

  private String whyNotConnected() {
    Throwable problem = connectFailure;
    return "cannot connect to "
        + node
        + (problem == null ? " in time" : ": " + Connector.describe(problem));
  }

  private void connect() {
    if (connecting || closed || waiting.isEmpty()) {
      return;
    }
    connecting = true;
    connector
        .connect(node)
        .whenComplete((established, problem) -> {
          if (problem == null) {
            onConnected(established);
          } else {
            onConnectFailed(Futures.cause(problem));
          }
        });
  }

  private void onConnected(StatefulRedisConnection<byte[], byte[]> established) {
    lock.lock();
    try {
      connecting = false;
      if (closed) {
        connector.close(established);
        return;
      }
      established.addListener(
          new RedisConnectionStateListener() {
            @Override
            public void onRedisDisconnected(RedisChannelHandler<?, ?> lost) {
              lose(established);
            }
          });
      if (warned) {
        LOG.info("connected to {} after {} failed attempts", node, failures);
      }
      failures = 0;
      warned = false;
      connectFailure = null;
      waiting.removeIf(Request::isAbandoned);
      List<Request<?>> all = new ArrayList<>(waiting);
      waiting.clear();
      if (!all.isEmpty()) {
        dispatch(established, all);
      }
      if (established.isOpen()) {
        connection = established;
      } else {
        epoch++;
        connect();
      }
    } finally {
      lock.unlock();
    }
  }

  private void onConnectFailed(Throwable problem) {
    long pause;
    lock.lock();
    try {
      epoch++;
      connectFailure = problem;
      failures++;
      if (!warned && !connector.isClosing() && !waiting.isEmpty()) {
        warned = true;
        LOG.warn("cannot connect to {}, retrying: {}", node, Connector.describe(problem));
      }
      pause = DelayedExecutor.backoff(failures);
    } finally {
      lock.unlock();
    }
    topology.onUnreachable(node);
    connector.delayedExecutor().after(pause, this::connectAgain);
  }

  private void connectAgain() {
    rerouteWaiting();
    lock.lock();
    try {
      connecting = false;
      connect();
    } finally {
      lock.unlock();
    }
  }

  /** Routes the waiting commands whose keys have another master by now. */
  private void rerouteWaiting() {
    List<Request<?>> moved = new ArrayList<>();
    lock.lock();
    try {
      if (failures > 0) {
        waiting.forEach(Request::forgetAsk);
      }
      waiting.removeIf(request -> !topology.nodeOf(request).equals(node) && moved.add(request));
    } finally {
      lock.unlock();
    }
    route.accept(moved);
  }

  private void lose(StatefulRedisConnection<byte[], byte[]> old) {
    lock.lock();
    try {
      if (connection == old) {
        connection = null;
        epoch++;
      }
    } finally {
      lock.unlock();
    }
    connector.close(old);
    topology.lookUpIfReplicated();
  }

  /** Fails commands that have waited too long, and replaces a silent connection. */
  void tick() {
    rerouteWaiting();
    long now = System.nanoTime();
    List<Request<?>> expired = new ArrayList<>();
    String reason;
    boolean hasFailed;
    StatefulRedisConnection<byte[], byte[]> silent;
    lock.lock();
    try {
      waiting.removeIf(request ->
          now - request.deadline >= 0 && expired.add(request) && !request.retryUntilAnswered);
      reason = expired.isEmpty() ? "" : whyNotConnected();
      hasFailed = connectFailure != null;
      forgetOldError();
      silent = watchSilence();
    } finally {
      lock.unlock();
    }
    for (Request<?> request : expired) {
      request.deadline = now + Request.FOREVER; // if it is retried until it is answered
      request.expire(hasFailed || request.lastError() == null ? reason : null);
    }
    if (silent != null) {
      connector.close(silent);
      topology.lookUpIfReplicated();
      onSilence.accept(node);
    }
  }

  private void forgetOldError() {
    if (heard || lastError == null) {
      errorTicks = 0;
    } else if (++errorTicks > TICKS_OF_LAST_ERROR) {
      lastError = null;
    }
  }

  /**
   * Counts the ticks without a reply, and abandons the connection once a spare one is ready or the
   * reply timeout has passed. Returns the abandoned connection, or null.
   */
  private @Nullable StatefulRedisConnection<byte[], byte[]> watchSilence() {
    StatefulRedisConnection<byte[], byte[]> current = connection;
    boolean isSilent = current == null ? !waiting.isEmpty() : inFlight.get() > 0 && !heard;
    heard = false;
    silentTicks = isSilent ? silentTicks + 1 : 0;
    if (inFlight.get() == 0) {
      uploadBytes.set(0);
    }
    if (current == null || !isSilent) {
      dropSpare();
      return null;
    }
    int maxSilentTicks =
        (TICKS_UNTIL_SPARE << Math.min(takeovers, MAX_DOUBLINGS))
            + Ticks.forUpload(uploadBytes.get());
    StatefulRedisConnection<byte[], byte[]> next =
        isForSlowCommands || silentTicks < maxSilentTicks ? null : pollSpare();
    if (next == null && silentTicks * Ticks.NANOS < replyTimeoutNanos) {
      return null;
    }
    LOG.warn("{} has not answered for {} ms, reconnecting", node, Ticks.millis(silentTicks));
    connection = null;
    epoch++;
    if (next != null) {
      takeovers++;
      spare = null;
      silentTicks = 0;
      onConnected(next);
    }
    return current;
  }

  /**
   * Prepares a replacement for a connection that has gone silent. The first call starts to connect;
   * a later one returns the new connection, after a grace period for the old one. Until then it
   * returns null.
   */
  private @Nullable StatefulRedisConnection<byte[], byte[]> pollSpare() {
    CompletableFuture<StatefulRedisConnection<byte[], byte[]>> opening = spare;
    if (opening == null) {
      connector.avoidAddress(node);
      topology.lookUpIfReplicated();
      spare = connector.connect(node);
      spareTicks = 0;
    } else if (opening.isDone() && ++spareTicks >= TICKS_UNTIL_TAKEOVER) {
      if (!opening.isCompletedExceptionally()) {
        return opening.join();
      }
      spare = null;
    }
    return null;
  }

  private void dropSpare() {
    CompletableFuture<StatefulRedisConnection<byte[], byte[]>> toCancel = spare;
    if (toCancel != null) {
      spare = null;
      toCancel.cancel(false);
      toCancel.thenAccept(connector::close);
    }
  }

  private static void failClosed(Request<?> request) {
    request.result.completeExceptionally(
        new QueueConnectionException("the client is closed", null));
  }

  void close() {
    List<Request<?>> unsent;
    StatefulRedisConnection<byte[], byte[]> old;
    lock.lock();
    try {
      closed = true;
      dropSpare();
      unsent = new ArrayList<>(waiting);
      waiting.clear();
      old = connection;
      connection = null;
    } finally {
      lock.unlock();
    }
    unsent.forEach(NodeConnection::failClosed);
    if (old != null) {
      connector.close(old);
    }
  }
}

package io.miniredis.client;

import io.lettuce.core.RedisChannelHandler;
import io.lettuce.core.RedisConnectionStateListener;
import io.lettuce.core.RedisException;
import io.lettuce.core.api.StatefulRedisConnection;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connection to one node that all non-blocking commands share. It connects on demand, and new
 * commands wait for that. Commands that were running on a lost connection are routed again if they
 * may run twice, and fail otherwise.
 */
final class NodeConnection implements Request.Sender {
  private static final Logger LOG = LoggerFactory.getLogger(NodeConnection.class);

  private final Connector connector;
  private final Topology topology;
  private final Node node;
  private final Consumer<List<Request<?>>> route;
  private final long replyTimeoutNanos;
  private final AtomicInteger underWay = new AtomicInteger();
  private final ReentrantLock lock = new ReentrantLock();
  private final ArrayDeque<Request<?>> waiting = new ArrayDeque<>();
  private volatile @Nullable StatefulRedisConnection<byte[], byte[]> connection;
  private volatile long lastReplyNanos = System.nanoTime();
  private boolean connecting;
  private int failures;
  private volatile boolean closed;

  /**
   * @param route sends requests to the node that serves them by then
   */
  NodeConnection(
      Connector connector, Topology topology, Node node, Consumer<List<Request<?>>> route) {
    this.connector = connector;
    this.topology = topology;
    this.node = node;
    this.route = route;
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
    if (underWay.getAndAdd(requests.size()) == 0) {
      lastReplyNanos = System.nanoTime();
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
  public void answered(Request<?> request) {
    underWay.decrementAndGet();
    lastReplyNanos = System.nanoTime();
  }

  @Override
  public void refused(Request<?> request, Refusal refusal) {
    lastReplyNanos = System.nanoTime();
    topology.refused(node, request, refusal);
    StatefulRedisConnection<byte[], byte[]> current = connection;
    if (current != null && refusal.code().equals("READONLY") && underWay.get() == 1) {
      lose(current); // the address may lead to the new leader by now
    }
    lost(request, refusal.mayHaveRun());
  }

  @Override
  public void lost(Request<?> request, boolean mayHaveRun) {
    underWay.decrementAndGet();
    request.uncertain |= mayHaveRun;
    if (request.result.isDone()) {
      return;
    }
    if (closed) {
      failClosed(request);
    } else if (mayHaveRun && !request.repeatable) {
      request.result.completeExceptionally(
          new QueueConnectionException(
              "connection lost; " + request.keyword + " may or may not have run", null));
    } else if (System.nanoTime() - request.deadline >= 0) {
      expire(request);
    } else {
      // Delayed, because the caller may be the thread that is closing the connection.
      connector
          .delayedExecutor()
          .after(DelayedExecutor.backoff(request.refusals), () -> route.accept(List.of(request)));
    }
  }

  private void connect() {
    if (connecting || closed || waiting.isEmpty()) {
      return;
    }
    connecting = true;
    connector
        .connect(node)
        .whenComplete(
            (made, problem) -> {
              if (problem == null) {
                connected(made);
              } else {
                notConnected(Connector.cause(problem));
              }
            });
  }

  private void connected(StatefulRedisConnection<byte[], byte[]> made) {
    lock.lock();
    try {
      connecting = false;
      if (closed) {
        connector.close(made);
        return;
      }
      made.addListener(
          new RedisConnectionStateListener() {
            @Override
            public void onRedisDisconnected(RedisChannelHandler<?, ?> lost) {
              lose(made);
            }
          });
      if (failures > 0) {
        LOG.info("connected to {} after {} failed attempts", node, failures);
      }
      failures = 0;
      List<Request<?>> all = new ArrayList<>(waiting);
      waiting.clear();
      if (!all.isEmpty()) {
        dispatch(made, all);
      }
      if (made.isOpen()) {
        connection = made;
      } else {
        connect();
      }
    } finally {
      lock.unlock();
    }
  }

  private void notConnected(Throwable problem) {
    long pause;
    lock.lock();
    try {
      if (failures++ == 0) {
        LOG.warn("cannot connect to {}, retrying: {}", node, problem.toString());
      }
      pause = DelayedExecutor.backoff(failures);
    } finally {
      lock.unlock();
    }
    topology.unreachable(node);
    connector.delayedExecutor().after(pause, this::connectAgain);
  }

  private void connectAgain() {
    passOn();
    lock.lock();
    try {
      connecting = false;
      connect();
    } finally {
      lock.unlock();
    }
  }

  /** Routes the waiting commands whose keys have another master by now. */
  private void passOn() {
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
      }
    } finally {
      lock.unlock();
    }
    connector.close(old);
    topology.lookUpIfReplicated();
  }

  /**
   * Fails commands that have waited too long, and replaces a connection without replies for too
   * long.
   */
  void tick() {
    passOn();
    long now = System.nanoTime();
    List<Request<?>> expired = new ArrayList<>();
    lock.lock();
    try {
      waiting.removeIf(request -> now - request.deadline >= 0 && expired.add(request));
    } finally {
      lock.unlock();
    }
    expired.forEach(NodeConnection::expire);
    StatefulRedisConnection<byte[], byte[]> current = connection;
    if (current != null && underWay.get() > 0 && now - lastReplyNanos >= replyTimeoutNanos) {
      LOG.warn(
          "no reply for {} ms, reconnecting", TimeUnit.NANOSECONDS.toMillis(replyTimeoutNanos));
      lose(current);
    }
  }

  private static void expire(Request<?> request) {
    Refusal last = request.lastRefusal;
    request.result.completeExceptionally(
        new QueueTimeoutException(
            last == null
                ? "timed out waiting for the reply; " + request.keyword + " may or may not have run"
                : "no node accepted " + request.keyword + " in time: " + last.message()));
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

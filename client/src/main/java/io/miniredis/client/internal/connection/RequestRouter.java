package io.miniredis.client.internal.connection;

import io.miniredis.client.QueueException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends the non-blocking commands of a client, on one {@link NodeConnection} for each master. After
 * a {@link RetryableError} such as MOVED, {@link Topology} learns the new master, and the request
 * is routed again.
 */
public final class RequestRouter {
  /**
   * Extra time added to a request's own timeout, so that its connection can fail it first. The
   * connection gives a better error, since it knows whether the request was ever sent.
   */
  private static final long DEADLINE_SLACK_NANOS = 2 * Ticks.NANOS;

  private final Connector connector;
  private final Topology topology;
  private final Consumer<Node> onSilence;
  private final long replyTimeoutNanos;
  private final Map<Node, NodeConnection> byNode = new ConcurrentHashMap<>();

  /**
   * Separate connections for commands that ASK has redirected, so that one thread's ASKING never
   * applies to another thread's command.
   */
  private final Map<Node, NodeConnection> askingByNode = new ConcurrentHashMap<>();

  /** Separate connections for {@linkplain Request#slow slow} commands, whose silence is normal. */
  private final Map<Node, NodeConnection> slowByNode = new ConcurrentHashMap<>();

  private volatile boolean closed;

  /**
   * Creates the router, and starts its periodic timer.
   *
   * @param onSilence called with a node whose connection was replaced because it stopped responding
   */
  RequestRouter(Connector connector, Topology topology, Consumer<Node> onSilence) {
    this.onSilence = onSilence;
    this.connector = connector;
    this.topology = topology;
    this.replyTimeoutNanos = connector.replyTimeoutNanos();
    connector.delayedExecutor().after(Ticks.NANOS, this::tick);
  }

  public <R> CompletableFuture<R> send(Request<R> request) {
    sendAll(List.of(request));
    return request.result;
  }

  /** Sends commands in order. Consecutive commands for the same node share one write. */
  public void sendAll(List<? extends Request<?>> requests) {
    long now = System.nanoTime();
    for (Request<?> request : requests) {
      long timeout = request.timeoutNanos == 0 ? replyTimeoutNanos : request.timeoutNanos;
      request.deadline = now + timeout;
      if (timeout < replyTimeoutNanos) {
        expireAfter(timeout + DEADLINE_SLACK_NANOS, request);
      }
    }
    route(requests);
  }

  /** Fails a request after its own timeout, which is shorter than that of the connection. */
  private void expireAfter(long nanos, Request<?> request) {
    Runnable stop =
        connector
            .delayedExecutor()
            .after(
                nanos,
                () -> {
                  request.uncertain = true;
                  request.expire(null);
                });
    request.result.whenComplete((answer, problem) -> stop.run());
  }

  /** The time limit for a reply, in nanoseconds. */
  public long replyTimeoutNanos() {
    return replyTimeoutNanos;
  }

  /** Returns the node that would get a request now. */
  public Node nodeOf(Request<?> request) {
    return topology.nodeOf(request);
  }

  /** Returns the connection to a node; it connects on demand. */
  NodeConnection to(Node node) {
    return connectionOf(byNode, node);
  }

  /** Returns why commands for a key get no answer at present; null if nothing is known. */
  public @Nullable QueueException failure(byte[] key) {
    return to(topology.nodeOf(Request.arguments().addKey(key))).failure();
  }

  private void route(List<? extends Request<?>> requests) {
    int start = 0;
    while (start < requests.size()) {
      NodeConnection connection = connectionOf(requests.get(start));
      int end = start + 1;
      while (end < requests.size() && connectionOf(requests.get(end)) == connection) {
        end++;
      }
      connection.dispatch(end - start == requests.size() ? requests : requests.subList(start, end));
      start = end;
    }
  }

  private NodeConnection connectionOf(Request<?> request) {
    Map<Node, NodeConnection> kind =
        request.asking ? askingByNode : request.isSlow ? slowByNode : byNode;
    return connectionOf(kind, topology.nodeOf(request));
  }

  private NodeConnection connectionOf(Map<Node, NodeConnection> kind, Node node) {
    NodeConnection connection = kind.get(node);
    if (connection == null) {
      boolean isSlow = kind == slowByNode;
      connection =
          kind.computeIfAbsent(
              node,
              to -> new NodeConnection(connector, topology, to, this::route, onSilence, isSlow));
      if (closed) {
        connection.close();
      }
    }
    return connection;
  }

  private void tick() {
    if (!closed) {
      connector.delayedExecutor().after(Ticks.NANOS, this::tick);
      byNode.values().forEach(NodeConnection::tick);
      askingByNode.values().forEach(NodeConnection::tick);
      slowByNode.values().forEach(NodeConnection::tick);
    }
  }

  void close() {
    closed = true;
    byNode.values().forEach(NodeConnection::close);
    askingByNode.values().forEach(NodeConnection::close);
    slowByNode.values().forEach(NodeConnection::close);
  }
}

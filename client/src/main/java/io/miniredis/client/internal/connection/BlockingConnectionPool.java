package io.miniredis.client.internal.connection;

import io.lettuce.core.api.StatefulRedisConnection;
import io.miniredis.client.QueueCommandException;
import io.miniredis.client.QueueConnectionException;
import io.miniredis.client.internal.Futures;
import io.miniredis.client.internal.Replies;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Connections for blocking commands, each of which occupies one. The pool grows as needed and keeps
 * a few idle connections. It opens only one connection at a time to a node that is not known to
 * accept them, so that a thousand workers do not hammer a server that is down.
 */
final class BlockingConnectionPool {
  private static final int IDLE_KEPT = 8;
  private static final int MAX_HANDSHAKES = 32;
  private static final long IDENTIFY_NANOS = TimeUnit.SECONDS.toNanos(5);

  private static final Pattern LOCAL_ADDRESS = Pattern.compile(" laddr=(\\S+)");

  private final Connector connector;
  private final RequestRouter router;
  private final ReentrantLock lock = new ReentrantLock();
  private final ArrayDeque<BlockingConnection> idle = new ArrayDeque<>();
  private final Map<Node, Handshakes> handshakes = new HashMap<>();
  private final Set<BlockingCommand<?>> commands = ConcurrentHashMap.newKeySet();
  private volatile boolean closed;

  /**
   * Tracks the callers that wait for a new connection to one node, and the connection attempts in
   * progress.
   */
  private static final class Handshakes {
    final ArrayDeque<CompletableFuture<BlockingConnection>> wanted = new ArrayDeque<>();
    int running;
    boolean lastSucceeded;
  }

  /** Creates an empty pool, and starts its periodic timer. */
  BlockingConnectionPool(Connector connector, RequestRouter router) {
    this.connector = connector;
    this.router = router;
    connector.delayedExecutor().after(Ticks.NANOS, this::tick);
  }

  /** Returns an idle connection to a node, or opens a new one. */
  CompletableFuture<BlockingConnection> acquire(Node node) {
    CompletableFuture<BlockingConnection> opened = new CompletableFuture<>();
    lock.lock();
    try {
      if (closed) {
        return CompletableFuture.failedFuture(
            new QueueConnectionException("the client is closed", null));
      }
      for (Iterator<BlockingConnection> each = idle.iterator(); each.hasNext(); ) {
        BlockingConnection kept = each.next();
        if (!isReusable(kept)) {
          each.remove();
          close(kept);
        } else if (kept.node().equals(node)) {
          each.remove();
          return CompletableFuture.completedFuture(kept);
        }
      }
      handshakes(node).wanted.add(opened);
    } finally {
      lock.unlock();
    }
    openWanted(node);
    return opened;
  }

  private Handshakes handshakes(Node node) {
    return handshakes.computeIfAbsent(node, first -> new Handshakes());
  }

  private void openWanted(Node node) {
    while (true) {
      CompletableFuture<BlockingConnection> wanted;
      lock.lock();
      try {
        Handshakes to = handshakes(node);
        wanted = to.running < (to.lastSucceeded ? MAX_HANDSHAKES : 1) ? to.wanted.poll() : null;
        if (wanted == null) {
          return;
        }
        to.running++;
      } finally {
        lock.unlock();
      }
      connector
          .connect(node)
          .thenCompose(connection -> identify(node, connection))
          .whenComplete((established, problem) -> onOpened(node, wanted, established, problem));
    }
  }

  private void onOpened(
      Node node,
      CompletableFuture<BlockingConnection> wanted,
      @Nullable BlockingConnection established,
      @Nullable Throwable problem) {
    List<CompletableFuture<BlockingConnection>> failed = new ArrayList<>();
    lock.lock();
    try {
      Handshakes to = handshakes(node);
      to.running--;
      to.lastSucceeded = problem == null;
      if (problem != null) {
        failed.add(wanted);
        failed.addAll(to.wanted);
        to.wanted.clear();
      }
    } finally {
      lock.unlock();
    }
    if (problem != null) {
      failed.forEach(each -> each.completeExceptionally(problem));
    } else if (established != null) {
      wanted.complete(established);
      openWanted(node);
    }
  }

  private CompletableFuture<BlockingConnection> identify(
      Node node, StatefulRedisConnection<byte[], byte[]> connection) {
    NodeConnection shared = router.to(node);
    int epoch = shared.epoch();
    CompletableFuture<Boolean> sameServer = compareServers(node, connection);
    Request<BlockingConnection> request =
        new Request<>(
            ConnectionCommand.CLIENT,
            Request.arguments().add("ID"),
            true,
            id ->
                new BlockingConnection(
                    connection, node, Replies.number(id), shared, epoch, sameServer));
    Runnable stopTimer =
        connector.delayedExecutor().after(IDENTIFY_NANOS, () -> connector.close(connection));
    request.sendOnceOn(connection);
    return request.result.whenComplete((established, problem) -> {
      stopTimer.run();
      if (problem != null) {
        connector.close(connection);
      }
    });
  }

  /**
   * Compares the server's own address on a new connection with that on the shared one, which this
   * also opens. If the user may not ask for it, they count as equal.
   */
  private CompletableFuture<Boolean> compareServers(
      Node node, StatefulRedisConnection<byte[], byte[]> connection) {
    Request<String> own = serverAddress();
    own.sendOnceOn(connection);
    return own.result
        .thenCombine(router.send(serverAddress().at(node)), String::equals)
        .exceptionally(problem -> Futures.cause(problem) instanceof QueueCommandException);
  }

  private static Request<String> serverAddress() {
    return new Request<>(
        ConnectionCommand.CLIENT,
        Request.arguments().add("INFO"),
        true,
        info -> {
          Matcher address = LOCAL_ADDRESS.matcher(Replies.text(info));
          return address.find() ? address.group(1) : "";
        });
  }

  private static boolean isReusable(BlockingConnection connection) {
    return connection.connection().isOpen() && !connection.isStale();
  }

  /** Returns a connection without a running command to the pool. */
  void release(BlockingConnection connection) {
    lock.lock();
    try {
      if (!closed && idle.size() < IDLE_KEPT && isReusable(connection)) {
        idle.push(connection);
        return;
      }
    } finally {
      lock.unlock();
    }
    close(connection);
  }

  void close(BlockingConnection connection) {
    connector.close(connection.connection());
  }

  /** Watches a command until it is done, and fails it when the pool is closed. */
  void register(BlockingCommand<?> command) {
    commands.add(command);
    command.result().whenComplete((answer, problem) -> commands.remove(command));
    if (closed) {
      fail(command);
    }
  }

  /** The number of blocking commands that are not done. */
  int commands() {
    return commands.size();
  }

  private void tick() {
    if (!closed) {
      connector.delayedExecutor().after(Ticks.NANOS, this::tick);
      commands.forEach(BlockingCommand::tick);
    }
  }

  /**
   * Closes the idle and the quiet connections to a node after its shared connection has timed out,
   * since they are probably dead too.
   */
  void closeSilent(Node node) {
    List<BlockingConnection> suspect = new ArrayList<>();
    lock.lock();
    try {
      idle.removeIf(kept -> kept.node().equals(node) && suspect.add(kept));
      handshakes(node).lastSucceeded = false;
    } finally {
      lock.unlock();
    }
    suspect.forEach(this::close);
    commands.forEach(command -> command.closeIfSilent(node));
  }

  boolean isClosed() {
    return closed;
  }

  void close() {
    lock.lock();
    try {
      closed = true;
      handshakes.values().forEach(to -> to.wanted.clear());
      for (BlockingConnection kept = idle.poll(); kept != null; kept = idle.poll()) {
        close(kept);
      }
    } finally {
      lock.unlock();
    }
    commands.forEach(BlockingConnectionPool::fail);
  }

  private static void fail(BlockingCommand<?> command) {
    command
        .result()
        .completeExceptionally(new QueueConnectionException("the client is closed", null));
  }
}

package io.miniredis.cluster.bus;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.miniredis.server.cluster.spi.NodeAddress;
import io.netty.channel.Channel;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A connection to one service of another node, with its open requests. For the bus thread only. */
final class OutboundLink extends Link {
  private static final int HANDSHAKE_SECONDS = 10;
  private static final long RECONNECT_NANOS = MILLISECONDS.toNanos(50);
  private static final long MAX_SILENCE_NANOS = SECONDS.toNanos(5);
  private static final long MAX_DETOUR_NANOS = SECONDS.toNanos(5);
  private static final long RENEWAL_RETRY_NANOS = SECONDS.toNanos(5);
  private static final long MAX_PENDING_BYTES = 32 << 20;

  private record Request(byte[] message, long deadline, CompletableFuture<byte[]> response) {}

  private final TcpBus bus;
  private final NodeAddress node;
  private final BusService service;
  private final Map<Long, Request> pending = new LinkedHashMap<>();
  private final long created = System.nanoTime();
  private @Nullable Channel channel;
  private @Nullable IOException closed;
  private String transcript;
  private boolean challenged;
  private boolean reachesOtherNode;
  private boolean outdated;
  private boolean renewed;
  private long nextRenewal = created;
  private long lastId;
  private long pendingBytes;
  private long lastEvent = System.nanoTime();

  OutboundLink(TcpBus bus, NodeAddress self, NodeAddress node, BusService service) {
    this.bus = bus;
    this.node = node;
    this.service = service;
    this.transcript = PROTOCOL + " " + service + " " + self + " " + UUID.randomUUID();
  }

  void connected(Channel connection) {
    channel = connection;
    connection.closeFuture().addListener(done -> closedByPeer());
    Runnable giveUp =
        () -> {
          if (!authenticated) {
            connection.close();
          }
        };
    var timeout = connection.eventLoop().schedule(giveUp, HANDSHAKE_SECONDS, SECONDS);
    connection.closeFuture().addListener(done -> timeout.cancel(false));
    if (closed == null) {
      send(connection, 0, transcript.getBytes(UTF_8));
    } else {
      connection.close();
    }
  }

  /** An acceptor tells a stranger nothing, so the moment of the end is the only hint. */
  private void closedByPeer() {
    if (closed == null && trust != null && !authenticated && !hasFailed()) {
      bus.warnings.warn(
          "The cluster bus of "
              + node
              + " has refused this node: compare cluster-secret on both, and see its log");
      close("it has refused this node: compare cluster-secret on both");
    }
    close("the connection was closed");
  }

  /** Whether a new connection is due. After a failed attempt, requests fail at once for a while. */
  boolean isSpent() {
    return closed != null && (authenticated || System.nanoTime() - lastEvent > RECONNECT_NANOS);
  }

  void request(byte[] message, long timeoutMillis, CompletableFuture<byte[]> response) {
    if (closed != null) {
      response.completeExceptionally(closed);
    } else if (pendingBytes > MAX_PENDING_BYTES) {
      response.completeExceptionally(failure("too many requests are waiting"));
    } else {
      pending.put(
          ++lastId,
          new Request(message, System.nanoTime() + MILLISECONDS.toNanos(timeoutMillis), response));
      pendingBytes += message.length;
      if (authenticated) {
        send(requireNonNull(channel), lastId, message);
      }
    }
  }

  @Override
  boolean handshake(Channel connection, byte[] payload) throws IOException {
    if (!challenged) {
      challenged = true;
      String challenge = new String(payload, UTF_8);
      checkAcceptor(challenge);
      transcript += challenge;
      trust = new PeerTrust(bus.security, connection, transcript, node.endpoint());
      trust.prove();
      return false;
    }
    requireNonNull(trust).receive(payload);
    bus.security.add(trust, connection);
    new LinkedHashMap<>(pending).forEach((id, request) -> send(connection, id, request.message));
    return true;
  }

  /**
   * A name may still resolve to an address that another node has taken over. Only the server's own
   * messages may go there, since CLUSTER MEET and {@code cluster-join} accept any name of a node.
   */
  private void checkAcceptor(String challenge) throws IOException {
    String[] words = challenge.split(" ", 2);
    reachesOtherNode = words.length > 1 && !words[1].equals(node.endpoint());
    if (reachesOtherNode && service != BusService.NODE) {
      throw new IOException("its address resolves to the node " + words[1]);
    }
  }

  @Override
  void receive(Channel connection, long id, byte[] payload) {
    lastEvent = System.nanoTime();
    if (id < 0) {
      remove(-id).completeExceptionally(failure(new String(payload, UTF_8)));
    } else {
      remove(id).complete(payload);
    }
    closeIfDrained();
  }

  @Override
  void renew(Channel connection) {
    outdated = true;
  }

  /** Whether an attempt to replace this link is due. If so, the next one is due later. */
  boolean takeRenewal(long now) {
    if (!outdated || now - nextRenewal < 0) {
      return false;
    }
    nextRenewal = now + RENEWAL_RETRY_NANOS;
    return true;
  }

  /** Closes the link after its open requests: another one has taken its place. */
  void drain() {
    renewed = true;
    closeIfDrained();
  }

  private void closeIfDrained() {
    if (renewed && pending.isEmpty()) {
      close("the certificates have changed");
    }
  }

  @Override
  void distrusted(String peer, String reason) {
    bus.warnings.warn("Closed the connection to the cluster bus of " + peer + ": " + reason);
    close(reason);
  }

  /** Fails overdue requests. A silent connection is closed: TCP would retry it ever more rarely. */
  void expire(long now) {
    List<Long> overdue =
        pending.entrySet().stream()
            .filter(entry -> now - entry.getValue().deadline > 0)
            .map(Map.Entry::getKey)
            .toList();
    overdue.forEach(id -> remove(id).completeExceptionally(failure("the request timed out")));
    closeIfDrained();
    if (!overdue.isEmpty() && now - lastEvent > MAX_SILENCE_NANOS) {
      close("the request timed out");
    } else if (reachesOtherNode && (pending.isEmpty() || now - created > MAX_DETOUR_NANOS)) {
      close("its address resolves to another node"); // the next request looks the name up again
    }
  }

  /** The response to an expired request goes nowhere. */
  private CompletableFuture<byte[]> remove(long id) {
    Request request = pending.remove(id);
    if (request == null) {
      return new CompletableFuture<>();
    }
    pendingBytes -= request.message.length;
    return request.response;
  }

  @Override
  void handshakeFailed(String reason) {
    bus.warnings.warn("Refused the cluster bus of " + node + ": " + reason);
  }

  void close(String reason) {
    if (closed != null) {
      return;
    }
    IOException error = failure(reason);
    closed = error;
    lastEvent = System.nanoTime();
    if (channel != null) {
      channel.close();
    }
    List.copyOf(pending.keySet()).forEach(id -> remove(id).completeExceptionally(error));
    if (authenticated && !reachesOtherNode && !renewed) {
      bus.disconnected(node);
    }
  }

  private IOException failure(String reason) {
    return new IOException(node.endpoint() + ": " + reason);
  }
}

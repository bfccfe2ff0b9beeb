package io.miniredis.client.internal.connection;

import static java.util.Objects.requireNonNull;

import io.lettuce.core.RedisConnectionException;
import io.lettuce.core.RedisCredentials;
import io.lettuce.core.RedisURI;
import io.lettuce.core.StaticCredentialsProvider;
import io.lettuce.core.resource.SocketAddressResolver;
import io.miniredis.client.internal.Threads;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;

/**
 * Finds all IP addresses of a node, and makes Lettuce connect to a chosen one. The URI keeps its
 * host name, which TLS verifies.
 */
final class Addresses extends SocketAddressResolver {
  private final ExecutorService lookups =
      Executors.newCachedThreadPool(Threads.platform("mini-redis-dns-"));
  private final Map<Node, InetAddress> lastReached = new ConcurrentHashMap<>();
  private final Map<Node, InetAddress> avoided = new ConcurrentHashMap<>();

  /**
   * Returns one URI for each address, in the order in which to try them, with current credentials.
   */
  CompletableFuture<List<RedisURI>> of(RedisURI uri, Seeds seeds) {
    try {
      return CompletableFuture.supplyAsync(
          () -> {
            List<RedisURI> all = uri.getSocket() != null ? List.of(uri) : lookUp(uri);
            setCredentials(all, seeds.loginFor(uri));
            return all;
          },
          lookups);
    } catch (RejectedExecutionException closed) {
      return CompletableFuture.failedFuture(new RedisConnectionException("the client is closed"));
    }
  }

  /**
   * Lettuce sends the handshake from the connection's event loop only if its provider has the
   * credentials at hand. With any other, also the one of a URI with a password, it continues in the
   * common {@code ForkJoinPool}. That may be busy, and may report the connection before it accepts
   * commands.
   */
  @SuppressWarnings("deprecation") // Lettuce 6 lacks the successors of these methods
  private static void setCredentials(List<RedisURI> addresses, RedisURI login) {
    RedisCredentials credentials =
        requireNonNull(login.getCredentialsProvider().resolveCredentials().block());
    for (RedisURI address : addresses) {
      address.setCredentialsProvider(new StaticCredentialsProvider(credentials));
    }
  }

  private List<RedisURI> lookUp(RedisURI uri) {
    List<InetAddress> all;
    try {
      all = new ArrayList<>(List.of(InetAddress.getAllByName(uri.getHost())));
    } catch (UnknownHostException e) {
      throw new RedisConnectionException("cannot resolve " + Node.of(uri), e);
    }
    Node node = Node.of(uri);
    InetAddress last = lastReached.get(node);
    if (last != null && all.contains(last)) {
      Collections.rotate(all, -all.indexOf(last) - (last.equals(avoided.get(node)) ? 1 : 0));
    }
    return all.stream().<RedisURI>map(address -> new PinnedUri(uri, address)).toList();
  }

  /** Records a successful connection, so that its address is tried first next time. */
  void onConnected(RedisURI uri) {
    if (uri instanceof PinnedUri pinned) {
      lastReached.put(Node.of(uri), pinned.address);
      avoided.remove(Node.of(uri));
    }
  }

  /**
   * Moves the address of the node's latest connection to the end of the order in which they are
   * tried.
   */
  void avoid(Node node) {
    InetAddress last = lastReached.get(node);
    if (last != null) {
      avoided.put(node, last);
    }
  }

  @Override
  public SocketAddress resolve(RedisURI uri) {
    return uri instanceof PinnedUri pinned
        ? new InetSocketAddress(pinned.address, uri.getPort())
        : super.resolve(uri);
  }

  void close() {
    lookups.shutdownNow(); // a supplier of credentials may block
  }

  /** Chooses addresses in turn, although each DNS answer may have other ones, or another order. */
  static final class Rotation {
    private final Map<Object, Integer> attempts = new HashMap<>();

    /** Returns the first of the addresses that have been tried least often. */
    synchronized RedisURI next(List<RedisURI> current) {
      RedisURI next =
          Collections.min(current, Comparator.comparing(uri -> attempts.getOrDefault(key(uri), 0)));
      attempts.merge(key(next), 1, Integer::sum);
      return next;
    }

    private static Object key(RedisURI uri) {
      return uri instanceof PinnedUri pinned ? pinned.address : Node.of(uri);
    }
  }

  private static final class PinnedUri extends RedisURI {
    private static final long serialVersionUID = 1;

    private final InetAddress address;

    PinnedUri(RedisURI uri, InetAddress address) {
      super(uri.getHost(), uri.getPort(), uri.getTimeout());
      this.address = address;
      applySsl(uri);
      setDatabase(uri.getDatabase());
      setClientName(uri.getClientName());
      setLibraryName(uri.getLibraryName());
      setLibraryVersion(uri.getLibraryVersion());
    }
  }
}

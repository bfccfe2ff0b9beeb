package io.miniredis.server.net;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.EventLoop;
import io.netty.channel.ServerChannel;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The listening TCP sockets of a server, which can change while it runs. Waits for the accepting
 * event loop. A task of that loop may call it only if {@link NettyTransport#isSynchronous}.
 */
final class TcpListener {
  private static final Logger LOG = LoggerFactory.getLogger(TcpListener.class);

  private static final Set<String> ALL_OF_IPV6 = Set.of("::", "::*");

  /**
   * The maximum number of attempts to find a port that is free on all bind addresses. The operating
   * system picks a port for the first address only.
   */
  private static final int MAX_TRIES = 10;

  private final ServerBootstrap bootstrap;
  private final NettyTransport transport;
  private final Map<InetSocketAddress, Channel> sockets = new LinkedHashMap<>();
  private List<String> names = List.of();
  private volatile BindAddresses served = BindAddresses.of(List.of());
  private volatile boolean beyondLoopback;

  /** Takes a bootstrap without a channel type, since each address family has its own. */
  TcpListener(ServerBootstrap bootstrap, NettyTransport transport) {
    this.bootstrap = bootstrap;
    this.transport = transport;
  }

  /**
   * Listens on exactly these addresses. A failure changes nothing.
   *
   * @param names addresses in the form of the setting {@code bind}: {@code *} and {@code ::*} are
   *     all addresses of IPv4 and of IPv6; one after a minus may be missing on this machine, but
   *     not in use by another program
   * @param port 0 for a free one, the same for all addresses
   * @return the port; 0 if there are no names
   * @throws IOException if an address is not available, or none is
   */
  int listen(List<String> names, int port) throws IOException {
    List<InetSocketAddress> before = List.copyOf(sockets.keySet());
    BindAddresses servedBefore = served;
    served = BindAddresses.of(names);
    List<InetSocketAddress> wanted = new ArrayList<>();
    served.all().forEach(address -> wanted.add(new InetSocketAddress(address, port)));
    if (transport.isDualStack() && wanted.contains(address("::", port))) {
      wanted.removeIf(address -> address.getAddress() instanceof Inet4Address);
    }
    close(before.stream().filter(address -> !wanted.contains(address)).toList());
    for (int tries = port == 0 ? MAX_TRIES : 1; ; tries--) {
      try {
        int bound = open(names, port);
        this.names = names;
        beyondLoopback = hasSocketBeyondLoopback();
        return bound;
      } catch (IOException e) {
        close(sockets.keySet().stream().filter(address -> !before.contains(address)).toList());
        if (tries == 1 || !isTaken(e.getCause())) {
          served = servedBefore;
          restore(before);
          throw e;
        }
      }
    }
  }

  private boolean hasSocketBeyondLoopback() {
    for (InetSocketAddress address : sockets.keySet()) {
      if (!address.getAddress().isLoopbackAddress()) {
        return true;
      }
    }
    return false;
  }

  /** Whether other machines can connect. Thread-safe. */
  boolean isBeyondLoopback() {
    return beyondLoopback;
  }

  /** The names of its addresses, as in {@code bind}. */
  List<String> names() {
    return names;
  }

  private int open(List<String> names, int port) throws IOException {
    int bound = port;
    IOException missing = null;
    for (String name : ordered(names)) {
      try {
        InetSocketAddress address = address(name, bound);
        if (sharesIpv6Socket(address)) {
          requireLocal(address);
        } else if (!sockets.containsKey(address)) {
          bound = bind(address);
        }
      } catch (IOException e) {
        String where = BindAddresses.host(name) + " port " + bound;
        missing = new IOException("cannot listen on " + where + ": " + reason(e), e);
        if (!name.startsWith("-") || isTaken(e) || isForbidden(e)) {
          throw missing;
        }
      }
    }
    if (sockets.isEmpty() && missing != null) {
      throw missing;
    }
    return names.isEmpty() ? 0 : bound;
  }

  /** Describes why binding a socket has failed, with advice for the operator on common causes. */
  private static String reason(IOException e) {
    String text = String.valueOf(e.getMessage());
    if (isTaken(e)) {
      return "another process is listening on it (Address already in use): stop it, or choose another port";
    }
    if (isForbidden(e)) {
      return "permission denied: choose a port of 1024 or higher, or grant the process CAP_NET_BIND_SERVICE";
    }
    if (text.contains("ssign requested address") || text.contains("family not supported")) {
      return "this machine has no such address: correct 'bind',"
          + " or prefix the address with '-' to make it optional";
    }
    return e instanceof UnknownHostException ? "no such address: correct 'bind'" : text;
  }

  private static boolean isTaken(@Nullable Throwable e) {
    return e != null && String.valueOf(e.getMessage()).contains("in use");
  }

  private static boolean isForbidden(IOException e) {
    return String.valueOf(e.getMessage()).contains("ermission denied");
  }

  /**
   * Returns a copy of the bind addresses with the IPv6 wildcard first, since its socket may also
   * serve those of IPv4.
   */
  private static List<String> ordered(List<String> names) {
    List<String> ordered = new ArrayList<>(names);
    ordered.sort(Comparator.comparing(name -> !ALL_OF_IPV6.contains(BindAddresses.host(name))));
    return ordered;
  }

  private boolean sharesIpv6Socket(InetSocketAddress address) throws IOException {
    return transport.isDualStack()
        && address.getAddress() instanceof Inet4Address
        && sockets.containsKey(address("::", address.getPort()));
  }

  /** Fails as a socket of its own would if this machine does not have the address. */
  private static void requireLocal(InetSocketAddress address) throws IOException {
    try (Socket probe = new Socket()) {
      probe.bind(new InetSocketAddress(address.getAddress(), 0));
    }
  }

  private ServerChannel newSocket(InetSocketAddress address) {
    if (address.getAddress() instanceof Inet4Address) {
      return transport.ipv4Socket().get();
    }
    ServerChannel socket = transport.ipv6Socket().get();
    if (transport.isDualStack() && address.getAddress().isAnyLocalAddress()) {
      socket.pipeline().addLast(BindAddresses.filter(() -> served));
    }
    return socket;
  }

  private int bind(InetSocketAddress address) throws IOException {
    ChannelFactory<ServerChannel> factory = () -> newSocket(address);
    ServerBootstrap own = bootstrap.clone().channelFactory(factory);
    boolean inLoop = own.config().group().next().inEventLoop();
    ChannelFuture bound =
        inLoop ? bindInLoop(own, address) : own.bind(address).awaitUninterruptibly();
    Throwable cause = bound.cause();
    if (cause != null) {
      throw cause instanceof IOException e ? e : new IOException(cause);
    }
    int port = ((InetSocketAddress) bound.channel().localAddress()).getPort();
    sockets.put(new InetSocketAddress(address.getAddress(), port), bound.channel());
    return port;
  }

  /**
   * Binds a socket from within its own event loop. It starts accepting only in a later task, when
   * Netty has installed its acceptor.
   */
  private static ChannelFuture bindInLoop(ServerBootstrap bootstrap, InetSocketAddress address) {
    ChannelFuture registered = bootstrap.register();
    if (!registered.isSuccess()) {
      return registered;
    }
    Channel socket = registered.channel();
    socket.config().setAutoRead(false);
    socket.eventLoop().execute(() -> socket.config().setAutoRead(true));
    return socket.bind(address).addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
  }

  private void restore(List<InetSocketAddress> before) {
    for (InetSocketAddress address : before) {
      if (!sockets.containsKey(address)) {
        try {
          bind(address);
        } catch (IOException e) {
          LOG.warn("cannot listen on {} again: {}", address, e.getMessage());
        }
      }
    }
  }

  private void close(List<InetSocketAddress> addresses) {
    for (InetSocketAddress address : addresses) {
      Channel socket = sockets.remove(address);
      if (socket != null) {
        socket.close().awaitUninterruptibly();
        awaitNextTurn(socket.eventLoop());
      }
    }
  }

  /**
   * Waits for the event loop's next iteration, in which NIO frees the address of a closed socket.
   * Does nothing if called on that loop.
   */
  private static void awaitNextTurn(EventLoop loop) {
    if (!loop.inEventLoop()) { // a timer that the loop sets itself fires after the next select
      loop.submit(() -> loop.schedule(() -> {}, 0, TimeUnit.NANOSECONDS))
          .syncUninterruptibly()
          .getNow()
          .awaitUninterruptibly();
    }
  }

  /** Closes the sockets. */
  void close() {
    close(List.copyOf(sockets.keySet()));
  }

  private static InetSocketAddress address(String name, int port) throws IOException {
    return new InetSocketAddress(BindAddresses.resolve(name), port);
  }
}

package io.miniredis.server.net;

import io.miniredis.server.config.type.Transport;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerDomainSocketChannel;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketProtocolFamily;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.channel.unix.IntegerUnixChannelOption;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.spi.SelectorProvider;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A transport of Netty: epoll or NIO.
 *
 * @param name as the setting {@code transport} names it
 * @param ipv4Socket creates a listening socket for an IPv4 address
 * @param ipv6Socket the same for IPv6: see {@link #isDualStack}
 * @param unixAddress creates the address of a Unix socket from its path
 */
record NettyTransport(
    String name,
    IoHandlerFactory handlers,
    Supplier<ServerChannel> ipv4Socket,
    Supplier<ServerChannel> ipv6Socket,
    Class<? extends ServerChannel> unixServerChannel,
    Function<String, SocketAddress> unixAddress) {

  /**
   * The wanted transport; {@code auto} is epoll if its native library loads, else NIO. The shaded
   * artifact has only NIO, so the classes of epoll may be missing.
   *
   * @throws IllegalArgumentException if the transport is not available on this machine
   */
  static NettyTransport of(Transport wanted) {
    try {
      return find(wanted);
    } catch (NoClassDefFoundError e) {
      require(wanted, false, () -> new IllegalStateException("it is not on the class path"));
      throw e;
    }
  }

  /**
   * Whether a task of an event loop can close a listening socket and bind its address again, as
   * CONFIG SET does. With NIO, a close completes in a later turn.
   */
  boolean isSynchronous() {
    return name.equals("epoll");
  }

  /** Whether a socket on {@code ::} also takes the port on all IPv4 addresses. */
  boolean isDualStack() {
    return name.equals("nio");
  }

  /** Whether replies can go from a {@link StagingBuffer} to the descriptor of a channel. */
  boolean canSendDirectly() {
    return name.equals("epoll");
  }

  private static NettyTransport find(Transport wanted) {
    return switch (wanted) {
      case NIO -> nio();
      case EPOLL -> {
        require(wanted, Epoll.isAvailable(), Epoll::unavailabilityCause);
        yield epoll();
      }
      case AUTO -> hasEpollLibrary() && Epoll.isAvailable() ? epoll() : nio();
    };
  }

  /**
   * Whether the class path has Netty's native library and its classes. Checked first, since Netty
   * would also search the system for the library, and the JVM warns of every attempt to load native
   * code. The shaded artifact has no such classes, and must not load the library of the
   * application's own Netty.
   */
  private static boolean hasEpollLibrary() {
    String machine = System.getProperty("os.arch").equals("aarch64") ? "aarch_64" : "x86_64";
    String library = "META-INF/native/libnetty_transport_native_epoll_" + machine + ".so";
    return isOnClassPath(library) && isOnClassPath("io/netty/channel/epoll/Epoll.class");
  }

  private static boolean isOnClassPath(String resource) {
    return NettyTransport.class.getClassLoader().getResource(resource) != null;
  }

  private static NettyTransport nio() {
    return new NettyTransport(
        "nio",
        NioIoHandler.newFactory(),
        () -> new NioServerSocketChannel(SelectorProvider.provider(), SocketProtocolFamily.INET),
        NioServerSocketChannel::new,
        NioServerDomainSocketChannel.class,
        UnixDomainSocketAddress::of);
  }

  private static NettyTransport epoll() {
    return new NettyTransport(
        "epoll",
        EpollIoHandler.newFactory(),
        EpollSockets::ipv4,
        EpollSockets::ipv6,
        EpollServerDomainSocketChannel.class,
        DomainSocketAddress::new);
  }

  /** A class of its own, so that the JVM verifies it only where epoll is on the class path. */
  private static final class EpollSockets {
    private static final int IPPROTO_IPV6 = 41;
    private static final int IPV6_V6ONLY = 26;
    private static final IntegerUnixChannelOption ONLY_IPV6 =
        new IntegerUnixChannelOption("IPV6_V6ONLY", IPPROTO_IPV6, IPV6_V6ONLY);

    private EpollSockets() {}

    static ServerChannel ipv4() {
      return new EpollServerSocketChannel(SocketProtocolFamily.INET);
    }

    static ServerChannel ipv6() {
      ServerChannel socket = new EpollServerSocketChannel(SocketProtocolFamily.INET6);
      socket.config().setOption(ONLY_IPV6, 1);
      return socket;
    }
  }

  private static void require(Transport wanted, boolean available, Supplier<Throwable> why) {
    if (!available) {
      Throwable cause = why.get();
      throw new IllegalArgumentException(
          "transport "
              + wanted.name().toLowerCase(java.util.Locale.ROOT)
              + " is not available on this machine: "
              + (cause == null ? "unknown cause" : cause.getMessage()));
    }
  }
}

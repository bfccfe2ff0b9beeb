package io.miniredis.server.net;

import io.miniredis.server.config.type.Transport;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerDomainSocketChannel;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.util.function.Function;

/**
 * A transport of Netty: epoll or NIO.
 *
 * @param name as the setting {@code transport} names it
 * @param unixAddress creates the address of a Unix socket from its path
 */
record NettyTransport(
    String name,
    IoHandlerFactory handlers,
    Class<? extends ServerChannel> serverChannel,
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
        NioServerSocketChannel.class,
        NioServerDomainSocketChannel.class,
        UnixDomainSocketAddress::of);
  }

  private static NettyTransport epoll() {
    return new NettyTransport(
        "epoll",
        EpollIoHandler.newFactory(),
        EpollServerSocketChannel.class,
        EpollServerDomainSocketChannel.class,
        DomainSocketAddress::new);
  }

  private static void require(
      Transport wanted, boolean available, java.util.function.Supplier<Throwable> why) {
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

package io.miniredis.server.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ServerChannel;
import io.netty.channel.socket.SocketProtocolFamily;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.channels.spi.SelectorProvider;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * The addresses of the setting {@code bind}. As in Redis, a wildcard stands for one address family,
 * so that a firewall for IPv4 cannot be bypassed over IPv6.
 *
 * <p>The JDK cannot set {@code IPV6_V6ONLY}, so its socket on {@code ::} also gets the connections
 * of IPv4. A {@linkplain #filter filter} closes those that {@code bind} does not ask for.
 */
public record BindAddresses(List<InetAddress> all) {
  /** Resolves the names. Unknown ones are left out: the attempt to open them reports the error. */
  public static BindAddresses of(List<String> names) {
    List<InetAddress> all = new ArrayList<>();
    for (String name : names) {
      try {
        all.add(resolve(name));
      } catch (UnknownHostException e) {
        continue;
      }
    }
    return new BindAddresses(List.copyOf(all));
  }

  static InetAddress resolve(String name) throws UnknownHostException {
    String host = host(name);
    return InetAddress.getByName(host.equals("*") ? "0.0.0.0" : host.equals("::*") ? "::" : host);
  }

  /** The name without the minus that makes it optional. */
  static String host(String name) {
    return name.startsWith("-") ? name.substring(1) : name;
  }

  /**
   * Creates an NIO socket that, when bound to one of these addresses or to a wildcard, serves only
   * these addresses.
   */
  public ServerChannel newSocket() {
    if (all.stream().allMatch(Inet4Address.class::isInstance)) {
      return new NioServerSocketChannel(SelectorProvider.provider(), SocketProtocolFamily.INET);
    }
    ServerChannel socket = new NioServerSocketChannel();
    socket.pipeline().addLast(filter(() -> this));
    return socket;
  }

  /** The first handler of a listening socket, which closes connections to other addresses. */
  static ChannelHandler filter(Supplier<BindAddresses> current) {
    return new ChannelInboundHandlerAdapter() {
      @Override
      public void channelRead(ChannelHandlerContext ctx, Object accepted) {
        Channel channel = (Channel) accepted;
        if (channel.localAddress() instanceof InetSocketAddress local
            && current.get().cover(local.getAddress())) {
          ctx.fireChannelRead(channel);
        } else {
          NettyInternals.closeForcibly(channel);
        }
      }
    };
  }

  private boolean cover(InetAddress local) {
    for (InetAddress address : all) {
      boolean isSameFamily = (address instanceof Inet4Address) == (local instanceof Inet4Address);
      if (address.equals(local) || (isSameFamily && address.isAnyLocalAddress())) {
        return true;
      }
    }
    return false;
  }
}

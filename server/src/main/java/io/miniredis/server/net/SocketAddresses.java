package io.miniredis.server.net;

import io.netty.channel.Channel;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.channel.unix.DomainSocketChannel;
import io.netty.util.NetUtil;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import org.jspecify.annotations.Nullable;

/** Socket addresses as CLIENT LIST prints them. */
public final class SocketAddresses {
  private SocketAddresses() {}

  /** The address of the peer; for a Unix socket that of the socket. */
  public static String peer(Channel channel) {
    return text(isUnix(channel) ? channel.localAddress() : channel.remoteAddress());
  }

  /** The server's own address of a connection. */
  public static String own(Channel channel) {
    return text(channel.localAddress());
  }

  static boolean isUnix(Channel channel) {
    return channel instanceof DomainSocketChannel || channel instanceof NioDomainSocketChannel;
  }

  static String text(@Nullable SocketAddress address) {
    if (address instanceof DomainSocketAddress unix) {
      return unix.path() + ":0";
    }
    if (address instanceof UnixDomainSocketAddress unix) {
      return unix.getPath() + ":0";
    }
    if (!(address instanceof InetSocketAddress inet)) {
      return "?:0";
    }
    InetAddress ip = inet.getAddress();
    String host = NetUtil.toAddressString(ip);
    return (ip instanceof Inet6Address ? "[" + host + "]" : host) + ":" + inet.getPort();
  }
}

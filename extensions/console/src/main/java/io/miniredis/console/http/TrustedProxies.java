package io.miniredis.console.http;

import io.miniredis.server.config.type.IpNetwork;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the address of a browser behind proxies. Each proxy appends its peer to {@code
 * X-Forwarded-For}, and the browser may have sent any beginning. So the list is read from its end,
 * up to the first address that is no trusted proxy.
 */
public final class TrustedProxies {
  private static final Pattern WITH_PORT = Pattern.compile("([\\d.]+):\\d+|\\[(.*)](?::\\d+)?");

  private final Predicate<InetAddress> isTrusted;

  public TrustedProxies(Predicate<InetAddress> isTrusted) {
    this.isTrusted = isTrusted;
  }

  /**
   * The browser's address, with the port of the peer.
   *
   * @param forwardedFor the values of all such headers
   */
  public InetSocketAddress browser(InetSocketAddress peer, List<String> forwardedFor) {
    InetAddress address = peer.getAddress();
    String[] hops = String.join(",", forwardedFor).split(",", -1);
    for (int i = hops.length - 1; i >= 0 && isTrusted.test(address); i--) {
      InetAddress before = IpNetwork.address(withoutPort(hops[i].strip()));
      // The loopback address of another machine must not pass protected mode.
      if (before == null || (before.isLoopbackAddress() && !address.isLoopbackAddress())) {
        break;
      }
      address = before;
    }
    return new InetSocketAddress(address, peer.getPort());
  }

  private static String withoutPort(String hop) {
    Matcher parts = WITH_PORT.matcher(hop);
    return parts.matches() ? parts.group(parts.group(1) == null ? 2 : 1) : hop;
  }
}

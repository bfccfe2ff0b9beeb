package io.miniredis.server.admin;

import io.miniredis.server.config.type.IpNetwork;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the address of a browser behind proxies. Each proxy appends its peer to {@code
 * X-Forwarded-For}, and the browser can forge the start of the list. So the list is read from its
 * end, up to the first address that is not a trusted proxy.
 */
final class TrustedProxies {
  private static final Pattern WITH_PORT = Pattern.compile("([\\d.]+):\\d+|\\[(.*)](?::\\d+)?");

  private final List<IpNetwork> networks;

  TrustedProxies(List<String> networks) {
    this.networks = networks.stream().map(IpNetwork::parse).toList();
  }

  /**
   * The browser's address, with the port of the peer.
   *
   * @param forwardedFor the values of all such headers
   */
  InetSocketAddress browser(InetSocketAddress peer, List<String> forwardedFor) {
    InetAddress address = peer.getAddress();
    String[] hops = String.join(",", forwardedFor).split(",", -1);
    for (int i = hops.length - 1; i >= 0 && isTrusted(address); i--) {
      InetAddress before = IpNetwork.address(withoutPort(hops[i].strip()));
      // The loopback address of another machine must not pass protected mode.
      if (before == null || (before.isLoopbackAddress() && !address.isLoopbackAddress())) {
        break;
      }
      address = before;
    }
    return new InetSocketAddress(address, peer.getPort());
  }

  private boolean isTrusted(InetAddress address) {
    return networks.stream().anyMatch(network -> network.contains(address));
  }

  private static String withoutPort(String hop) {
    Matcher parts = WITH_PORT.matcher(hop);
    return parts.matches() ? parts.group(parts.group(1) == null ? 2 : 1) : hop;
  }
}

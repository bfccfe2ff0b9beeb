package io.miniredis.server.net;

import io.miniredis.server.config.type.IpNetwork;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.List;
import java.util.stream.Stream;

/** The networks from which the container image accepts clients without a password. */
final class PrivateNetworks {
  private static final List<IpNetwork> RANGES =
      Stream.of(
              "10.0.0.0/8",
              "172.16.0.0/12",
              "192.168.0.0/16",
              "100.64.0.0/10", // RFC 6598, which Kubernetes clusters and VPNs use
              "169.254.0.0/16",
              "fc00::/7",
              "fe80::/10",
              "fec0::/10",
              "0.0.0.0") // stands for a browser on the machine of another node's console
          .map(IpNetwork::parse)
          .toList();

  private PrivateNetworks() {}

  /** Whether an address is private, or in a network to which this machine is attached. */
  static boolean contain(InetAddress peer) {
    return RANGES.stream().anyMatch(range -> range.contains(peer)) || isAttached(peer);
  }

  /** Asks the system each time, since a running container can join and leave networks. */
  private static boolean isAttached(InetAddress peer) {
    try {
      return NetworkInterface.networkInterfaces()
          .flatMap(device -> device.getInterfaceAddresses().stream())
          .filter(own -> own.getNetworkPrefixLength() > 0)
          .anyMatch(
              own -> new IpNetwork(own.getAddress(), own.getNetworkPrefixLength()).contains(peer));
    } catch (SocketException e) {
      return false;
    }
  }
}

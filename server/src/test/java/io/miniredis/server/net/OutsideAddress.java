package io.miniredis.server.net;

import static org.assertj.core.api.Assumptions.assumeThat;

import io.miniredis.testkit.TestRequirements;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.util.List;

/** Finds an address of this machine that a server takes for another machine's. */
public final class OutsideAddress {
  private OutsideAddress() {}

  /**
   * Without one the test is skipped. With CI=true it fails instead, unless only IPv6 is missing.
   */
  public static InetAddress of(Class<?> kind) throws IOException {
    List<InetAddress> found =
        NetworkInterface.networkInterfaces()
            .flatMap(NetworkInterface::inetAddresses)
            .filter(kind::isInstance)
            .filter(address -> !address.isLoopbackAddress() && !address.isLinkLocalAddress())
            .toList();
    if (kind == Inet4Address.class) {
      TestRequirements.that(!found.isEmpty(), "this machine has no IPv4 address but loopback");
    }
    assumeThat(found).as("addresses of this machine").isNotEmpty();
    return found.getFirst();
  }
}

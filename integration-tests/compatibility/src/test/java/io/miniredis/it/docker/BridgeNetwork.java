package io.miniredis.it.docker;

import io.miniredis.testkit.ChildProcess;
import io.miniredis.testkit.Launcher;
import io.miniredis.testkit.TestRequirements;

/**
 * Two network namespaces, linked as a container is to its host. Neither has a link to this machine.
 * The host plays peers of any address, as it does when it forwards a published port.
 */
final class BridgeNetwork implements AutoCloseable {
  private static final String HOLD = "echo ready; exec cat";

  private final ChildProcess host;
  private final ChildProcess container;

  BridgeNetwork() {
    TestRequirements.networkNamespaces();
    TestRequirements.ipv6();
    host = Launcher.of("unshare", "-rn", "sh", "-c", HOLD).start().awaitOutput("ready");
    container = in(host).arguments("unshare", "-n", "sh", "-c", HOLD).start().awaitOutput("ready");
    ip(
        host,
        """
        link set lo up
        link add bridge0 type veth peer name eth0 netns %d
        link set bridge0 up
        address add 172.17.0.1/16 dev bridge0
        address add fd00:17::1/64 dev bridge0 nodad
        """
            .formatted(container.pid()));
    ip(
        container,
        """
        link set lo up
        link set eth0 up
        address add 172.17.0.2/16 dev eth0
        address add fd00:17::2/64 dev eth0 nodad
        route add default via 172.17.0.1
        route add ::/0 via fd00:17::1
        """);
  }

  /** Starts a command line that runs in the container's network. */
  Launcher inContainer() {
    return in(container);
  }

  /** Gives the container another address, such as {@code 198.51.100.2/24}. */
  void attach(String address) {
    ip(container, "address add " + address + " dev eth0" + flags(address) + "\n");
  }

  /** Sends a request from an address to a port of the container, and returns all of the answer. */
  String send(String peer, int port, String request) {
    String target = peer.contains(":") ? "fd00:17::2" : "172.17.0.2";
    ip(
        host,
        "address replace %s dev bridge0%s\nroute replace %s dev bridge0 src %s\n"
            .formatted(peer, flags(peer), target, peer));
    return talk(host, target, port, request);
  }

  /** The same from the container's loopback interface. */
  String sendLocally(int port, String request) {
    return talk(container, "127.0.0.1", port, request);
  }

  private static String talk(ChildProcess namespace, String target, int port, String request) {
    // A refused peer may be unable to write, and can still read the error.
    String script = "trap '' PIPE; exec 3<>/dev/tcp/$0/$1 && { cat >&3; cat <&3; }";
    return in(namespace)
        .arguments("bash", "-c", script, target, port)
        .input(request)
        .tryRun()
        .output();
  }

  /** An IPv6 address is usable at once only without duplicate address detection. */
  private static String flags(String address) {
    return address.contains(":") ? " nodad" : "";
  }

  private static void ip(ChildProcess namespace, String commands) {
    in(namespace).arguments("ip", "-batch", "-").input(commands).run();
  }

  private static Launcher in(ChildProcess namespace) {
    return Launcher.of(
        "nsenter", "--target", namespace.pid(), "-U", "-n", "--preserve-credentials");
  }

  @Override
  public void close() {
    container.close();
    host.close();
  }
}

package io.miniredis.server.cluster.spi;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.regex.Pattern;

/**
 * The address of a node, which is also its identity.
 *
 * @param host a name or an IP address. Brackets around an IPv6 address are removed, since Redis's
 *     replies have none
 * @param port the port for clients
 * @param busPort the port for other nodes
 */
public record NodeAddress(String host, int port, int busPort) {
  private static final int BUS_OFFSET = 10_000;
  private static final int MAX_PORT = 65_535;
  private static final Pattern IPV4 = Pattern.compile("[0-9.]+");

  public NodeAddress {
    host = withoutBrackets(host);
    if (host.isEmpty()
        || host.contains("[")
        || host.contains("]")
        || port < 1
        || port > MAX_PORT
        || busPort < 0
        || busPort > MAX_PORT) {
      throw new IllegalArgumentException(
          "Invalid node address specified: " + host + ":" + port + "@" + busPort);
    }
  }

  /** An address with the default bus port: {@code port + 10000}. */
  public NodeAddress(String host, int port) {
    this(host, port, port + BUS_OFFSET);
  }

  /** Returns the IPv6 address of {@code [::1]}, and any other host unchanged. */
  public static String withoutBrackets(String host) {
    return host.startsWith("[") && host.endsWith("]") && host.contains(":")
        ? host.substring(1, host.length() - 1)
        : host;
  }

  /**
   * Parses {@code host:port} or {@code host:port@busport}.
   *
   * @throws IllegalArgumentException if the text is neither
   */
  public static NodeAddress parse(String text) {
    int colon = text.lastIndexOf(':');
    String host = text.substring(0, Math.max(0, colon));
    int at = text.indexOf('@', colon + 1);
    try {
      int port = Integer.parseInt(text, colon + 1, at < 0 ? text.length() : at, 10);
      return at < 0
          ? new NodeAddress(host, port)
          : new NodeAddress(host, port, Integer.parseInt(text, at + 1, text.length(), 10));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("Invalid node address specified: " + text, e);
    }
  }

  /** The node id of CLUSTER MYID: 40 hexadecimal digits, derived from host and port. */
  public String id() {
    try {
      return HexFormat.of()
          .formatHex(MessageDigest.getInstance("SHA-1").digest(endpoint().getBytes(UTF_8)));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JVM has SHA-1", e);
    }
  }

  /**
   * Whether the host is a DNS name whose address may change, and not an IP address or localhost.
   */
  public boolean hasName() {
    return !host.equals("localhost") && !host.contains(":") && !IPV4.matcher(host).matches();
  }

  /** Returns the client address as {@code host:port}. */
  public String endpoint() {
    return host + ":" + port;
  }

  @Override
  public String toString() {
    return endpoint() + "@" + busPort;
  }
}

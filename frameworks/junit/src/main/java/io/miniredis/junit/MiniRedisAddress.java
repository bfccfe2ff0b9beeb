package io.miniredis.junit;

import io.miniredis.server.Deployment;
import io.miniredis.server.MiniRedis;
import java.net.InetSocketAddress;

/**
 * The address of a test's server, of the first running node of its cluster, or of the single
 * endpoint of its replication group. Tests, constructors and life-cycle methods can take it as a
 * parameter.
 *
 * @param host the IP address
 * @param port the TCP port
 * @param uri {@code redis://127.0.0.1:41234}, with the password if there is one
 */
public record MiniRedisAddress(String host, int port, String uri) {

  /** Returns the address in {@link Deployment#uri}: that for TLS, if a server has no other port. */
  public static MiniRedisAddress of(Deployment deployment) {
    String uri = deployment.uri();
    int port =
        deployment instanceof MiniRedis server && uri.startsWith("rediss:")
            ? server.tlsPort()
            : deployment.port();
    return new MiniRedisAddress(deployment.host(), port, uri);
  }

  /** Returns the host and port as a socket address. */
  public InetSocketAddress socketAddress() {
    return new InetSocketAddress(host, port);
  }

  /** Returns the URI. */
  @Override
  public String toString() {
    return uri;
  }
}

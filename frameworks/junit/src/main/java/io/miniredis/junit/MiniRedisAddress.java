package io.miniredis.junit;

import io.miniredis.server.EmbeddedCluster;
import io.miniredis.server.EmbeddedReplicationGroup;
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

  /** Returns the address of {@code server}: that for TLS, if it has no other port. */
  public static MiniRedisAddress of(MiniRedis server) {
    String uri = server.uri();
    return new MiniRedisAddress(
        server.host(), uri.startsWith("rediss:") ? server.tlsPort() : server.port(), uri);
  }

  /** Returns the address of the first running node, from which a client discovers the others. */
  public static MiniRedisAddress of(EmbeddedCluster cluster) {
    return new MiniRedisAddress(cluster.host(), cluster.port(), cluster.uri());
  }

  /** Returns the address of the single endpoint. */
  public static MiniRedisAddress of(EmbeddedReplicationGroup group) {
    return new MiniRedisAddress(group.host(), group.port(), group.uri());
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

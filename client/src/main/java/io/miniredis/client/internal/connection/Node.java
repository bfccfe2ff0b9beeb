package io.miniredis.client.internal.connection;

import io.lettuce.core.RedisURI;

/**
 * The address of a server.
 *
 * @param host a name or an IP address; with port 0, the path of a Unix socket
 */
public record Node(String host, int port) {
  /** A placeholder for the master's address until a Sentinel has reported the real one. */
  static final Node UNKNOWN = new Node("the master", 0);

  static Node of(RedisURI uri) {
    return uri.getSocket() == null
        ? new Node(uri.getHost(), uri.getPort())
        : new Node(uri.getSocket(), 0);
  }

  /**
   * Returns the node for a host and port that this node has sent in a reply. An empty host stands
   * for this node's host.
   */
  Node named(String otherHost, long otherPort) {
    return new Node(otherHost.isEmpty() ? host : otherHost, (int) otherPort);
  }

  @Override
  public String toString() {
    return port == 0 ? host : host + ":" + port;
  }
}

package io.miniredis.server.cluster.gossip;

import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.cluster.topology.ClusterLayout;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;

/**
 * The addresses that this node gives to clients, by {@code cluster-preferred-endpoint-type} and the
 * host names that the nodes announce. Thread-safe.
 */
public final class ClientEndpoints {
  private final NodeAddress self;
  private final Heartbeats heartbeats;
  private final Config config;

  public ClientEndpoints(NodeAddress self, Heartbeats heartbeats, Config config) {
    this.self = self;
    this.heartbeats = heartbeats;
    this.config = config;
  }

  /** The {@code cluster-announce-hostname} of a node; empty if it has none, or has not answered. */
  public String hostname(NodeAddress node) {
    Announcement announced = heartbeats.announcement(node);
    return announced == null ? "" : announced.hostname();
  }

  /**
   * The host at which clients should reach a node; empty for the host that they have connected to.
   * A node without a known host name keeps its address.
   */
  public String host(NodeAddress node) {
    return switch (config.get(Settings.CLUSTER_PREFERRED_ENDPOINT_TYPE)) {
      case "hostname" -> {
        String name = hostname(node);
        yield name.isEmpty() ? node.host() : name;
      }
      case "unknown-endpoint" -> "";
      default -> node.host();
    };
  }

  /** The target of MOVED and ASK. */
  public String endpoint(NodeAddress node) {
    return host(node) + ":" + node.port();
  }

  /** Whether the ports in the addresses of the nodes speak TLS. */
  public boolean usesTls() {
    return ClusterLayout.prefersTls(config) || self.port() == config.integer(Settings.TLS_PORT);
  }
}

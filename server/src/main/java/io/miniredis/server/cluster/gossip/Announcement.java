package io.miniredis.server.cluster.gossip;

import io.miniredis.server.cluster.rpc.WireReader;
import io.miniredis.server.cluster.rpc.WireWriter;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;

/**
 * The settings that a node announces to the other nodes. {@code host} and {@code port} are for the
 * clients of a replication group; behind NAT they differ from the node's own address.
 *
 * @param sentinelPort 0 if the node has none
 * @param listed whether Sentinel reports the node while it is a replica
 * @param hostname empty if the node has none
 * @param priority its {@code replica-priority}, or 0 if any setting forbids an automatic promotion
 */
public record Announcement(
    String host, int port, int sentinelPort, boolean listed, String hostname, int priority) {
  /** The announcement of this node according to its current settings. */
  static Announcement of(NodeAddress self, Config config) {
    String host = config.get(Settings.REPLICA_ANNOUNCE_IP);
    int port = config.integer(Settings.REPLICA_ANNOUNCE_PORT);
    int sentinelPort = config.integer(Settings.SENTINEL_ANNOUNCE_PORT);
    String hostname = config.get(Settings.CLUSTER_ANNOUNCE_HOSTNAME);
    if (host.isEmpty() && config.get(Settings.CLUSTER_PREFERRED_ENDPOINT_TYPE).equals("hostname")) {
      host = hostname;
    }
    return new Announcement(
        host.isEmpty() ? self.host() : host,
        port == 0 ? self.port() : port,
        sentinelPort == 0 ? config.integer(Settings.SENTINEL_PORT) : sentinelPort,
        config.isOn(Settings.REPLICA_ANNOUNCED),
        hostname,
        priority(config));
  }

  /** Returns the defaults that are assumed for a node that has not announced its settings yet. */
  public static Announcement presumed(NodeAddress node) {
    return new Announcement(
        node.host(), node.port(), 0, true, "", Settings.REPLICA_PRIORITY.defaultValue());
  }

  /** {@code replica-priority} is a Sentinel setting, so a cluster ignores it, as Redis does. */
  private static int priority(Config config) {
    if (config.isOn(Settings.CLUSTER_REPLICA_NO_FAILOVER)) {
      return 0;
    }
    return config.isOn(Settings.CLUSTER_ENABLED)
        ? Settings.REPLICA_PRIORITY.defaultValue()
        : config.integer(Settings.REPLICA_PRIORITY);
  }

  /** Whether the node may become the master without an operator's command. */
  public boolean promotable() {
    return priority != 0;
  }

  void write(WireWriter out) {
    out.text(host).number(port).number(sentinelPort).flag(listed).text(hostname).number(priority);
  }

  static Announcement read(WireReader in) {
    return new Announcement(
        in.text(), (int) in.number(), (int) in.number(), in.flag(), in.text(), (int) in.number());
  }

  /** Returns the announced address as {@code host:port}. */
  public String endpoint() {
    return host + ":" + port;
  }
}

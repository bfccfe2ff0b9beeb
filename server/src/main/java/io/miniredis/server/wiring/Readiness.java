package io.miniredis.server.wiring;

import io.miniredis.server.cluster.ClusterNode;
import io.miniredis.server.cluster.MemberMode;
import io.miniredis.server.command.shared.ServerParts;
import io.miniredis.server.net.NetworkServer;
import io.miniredis.server.replication.MasterLink;
import io.miniredis.server.shutdown.ShutdownSequence;
import org.jspecify.annotations.Nullable;

/** Decides whether a server is ready for clients, as {@code /ready} reports it. Thread-safe. */
final class Readiness {
  private final ServerParts parts;
  private final NetworkServer network;
  private final ShutdownSequence shutdown;
  private volatile boolean hasStarted;

  Readiness(ServerParts parts, NetworkServer network, ShutdownSequence shutdown) {
    this.parts = parts;
    this.network = network;
    this.shutdown = shutdown;
  }

  void markStarted() {
    hasStarted = true;
  }

  boolean hasStarted() {
    return hasStarted;
  }

  /** The reason why the server is not ready; null if it is. */
  @Nullable String whyNotReady() {
    if (shutdown.isUnderWay()) {
      return "shutting down";
    }
    if (network.isSuspended()) {
      return "stopped";
    }
    ClusterNode node = MemberMode.node(parts);
    String alarm = alarm();
    if (alarm != null) {
      return alarm;
    }
    if (!hasStarted) {
      return "starting";
    }
    return node == null ? ofSingleServer() : ofMember(node);
  }

  /**
   * The reason why the image's health check fails; null if it passes. A server that is loading, or
   * has no free client slot, is healthy: a restart would not help it.
   */
  @Nullable String whyUnhealthy() {
    return network.isAccepting() ? alarm() : "the server does not accept connections";
  }

  private @Nullable String alarm() {
    ClusterNode node = MemberMode.node(parts);
    return node == null ? null : node.alarms().describe();
  }

  private @Nullable String ofSingleServer() {
    MasterLink link = parts.replication().link();
    return link != null && (!link.hasBeenUp() || parts.engine().loading().isOn())
        ? "catching up"
        : null;
  }

  private static @Nullable String ofMember(ClusterNode node) {
    String stall = node.health().whyNotReady();
    if (stall != null) {
      return stall;
    }
    if (node.electedLeader() == null) {
      return "no master";
    }
    return node.whyNotCurrent();
  }
}

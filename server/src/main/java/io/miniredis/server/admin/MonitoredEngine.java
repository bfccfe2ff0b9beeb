package io.miniredis.server.admin;

import io.miniredis.server.cluster.ClusterNode;
import io.miniredis.server.cluster.MemberMode;
import io.miniredis.server.command.server.UnlockedInfo;
import io.miniredis.server.command.shared.ServerParts;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.metrics.EndpointProvider;
import io.miniredis.server.metrics.LossyLog;
import io.miniredis.server.metrics.MonitoredServer;
import io.miniredis.server.net.NetworkServer;
import io.miniredis.server.settings.ConfigException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * The server as its HTTP endpoint sees it.
 *
 * @param unavailability the reason why clients should not come; null if they may
 */
public record MonitoredEngine(
    ServerParts server, NetworkServer network, Supplier<@Nullable String> unavailability)
    implements MonitoredServer {

  /**
   * Starts the endpoint where the settings say.
   *
   * @return ends it
   * @throws IOException if it cannot listen there
   */
  public Runnable serve() throws IOException {
    String address = server.engine().config().get(Settings.METRICS_BIND);
    // Any wildcard is both address families: the cluster decides which one its probes use.
    String bind = address.equals("0.0.0.0") || address.equals("::") ? "*" : address;
    return ServiceLoader.load(EndpointProvider.class, EndpointProvider.class.getClassLoader())
        .findFirst()
        .orElseThrow(() ->
            new ConfigException(
                "metrics-port needs io.miniredis:mini-redis-monitoring on the class path"))
        .start(
            this,
            network.httpPorts(false),
            bind,
            server.engine().config().integer(Settings.METRICS_PORT));
  }

  @Override
  public String info() {
    String info =
        UnlockedInfo.of(server) + "network_direct_memory:" + NetworkServer.directMemory() + "\r\n";
    return LoggerFactory.getILoggerFactory() instanceof LossyLog log
        ? info + "log_lines_lost:" + log.lost()
        : info;
  }

  @Override
  public boolean showsJobGroupNames() {
    return server.engine().config().isOn(Settings.METRICS_JOB_GROUP_NAMES);
  }

  @Override
  public List<Executor> eventLoops() {
    return network.eventLoops();
  }

  @Override
  public @Nullable String unavailable() {
    return unavailability.get();
  }

  @Override
  public Map<String, String> alarms() {
    ClusterNode node = MemberMode.node(server);
    return node == null ? Map.of() : node.health().alarms();
  }

  @Override
  public @Nullable String writeRefusal() {
    return server.engine().writeRefusal().line();
  }
}

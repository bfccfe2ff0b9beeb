package io.miniredis.server.wiring;

import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Setting;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.settings.ConfigException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The options of the nodes of an embedded cluster or replication group, as they were at its start.
 * Refuses the settings that these nodes would ignore, or that several of them cannot share.
 */
public final class NodeOptions {
  private static final int MAX_PORT = 65_535;
  private static final String NO_BUS = "its nodes talk within this JVM, without a cluster bus";

  /**
   * The ports of one kind: one for each node, or none if all are free ones.
   *
   * @param option the name of the builder's method
   */
  public record Ports(String option, List<Integer> numbers) {
    public static Ports of(String option, int... numbers) {
      for (int number : numbers) {
        within(option, number, 0, MAX_PORT);
      }
      return new Ports(option, IntStream.of(numbers).boxed().toList());
    }
  }

  final int masters;
  final int size; // the number of nodes
  final boolean hasSlots; // false for a replication group
  private final Map<Setting<Integer>, Ports> ports;
  final StartOptions common; // of all nodes

  /**
   * @throws ConfigException for a setting that the nodes would not honor, or for invalid ports
   */
  public NodeOptions(
      StartOptions options,
      int masters,
      int size,
      boolean hasSlots,
      Map<Setting<Integer>, Ports> ports) {
    this.masters = masters;
    this.size = size;
    this.hasSlots = hasSlots;
    this.ports = ports;
    checkSettings(options);
    checkPorts();
    common = options.copyForEmbedding();
    if (!common.isSet(Settings.CLUSTER_SNAPSHOT_LOG_SIZE)) {
      common.set("cluster-snapshot-log-size", "4mb");
    }
    common.set("cluster-enabled", hasSlots ? "yes" : "no");
  }

  public static int within(String name, int value, int min, int max) {
    if (value < min || value > max) {
      throw new IllegalArgumentException(
          name + " must be from " + min + " to " + max + ", was " + value);
    }
    return value;
  }

  String kind() {
    return hasSlots ? "cluster" : "replication group";
  }

  /** The port that was asked for; 0 for a free one. */
  int port(Setting<Integer> setting, int node) {
    Ports given = ports.get(setting);
    return given == null || given.numbers().isEmpty() ? 0 : given.numbers().get(node);
  }

  /** The options of a node with these ports; 0 is a free one. */
  StartOptions node(LocalCluster cluster, int port, int sentinelPort, int leaderPort) {
    StartOptions node = common.copyForEmbedding();
    node.cluster = cluster;
    return node.heapLimits(common.heapLimits().dividedBy(size))
        .port(port)
        .set("sentinel-port", Integer.toString(sentinelPort))
        .set("leader-port", Integer.toString(leaderPort));
  }

  private void checkPorts() {
    Map<String, List<Integer>> byOption = new TreeMap<>();
    ports.values().forEach(each -> byOption.put(each.option(), each.numbers()));
    Set<Integer> taken = new HashSet<>();
    byOption.forEach((option, numbers) -> {
      if (!numbers.isEmpty() && numbers.size() != size) {
        throw new ConfigException(
            option
                + " needs one port for each of the "
                + size
                + " nodes, was "
                + numbers
                + "; 0 stands for a free port");
      }
      for (int port : numbers) {
        if (port != 0 && !taken.add(port)) {
          throw new ConfigException(
              option + " names the port " + port + ", which is given twice: use each once");
        }
      }
    });
  }

  private void checkSettings(StartOptions options) {
    for (var directive : options.directives) {
      Setting<?> setting = Settings.find(directive.name());
      String reason = setting == null ? null : refusal(setting.name(), options.config);
      if (reason != null) {
        throw new ConfigException(
            "an embedded " + kind() + " does not take " + directive.name() + ": " + reason);
      }
    }
  }

  private @Nullable String refusal(String name, Config config) {
    if (name.startsWith("tls-")) {
      return "it does not support TLS";
    }
    if (hasSlots && (name.startsWith("sentinel-") || name.equals("leader-port"))) {
      return "that is a setting of MiniRedis.replicationGroup(n)";
    }
    return switch (name) {
      case "port" -> "call ports(...), with one for each node";
      case "sentinel-port" -> "call sentinelPorts(...), with one for each node";
      case "leader-port" -> "call leaderPorts(...), with one for each node";
      case "unixsocket", "metrics-port", "console-port" ->
          size == 1 ? null : "its " + size + " nodes cannot share one";
      case "cluster-enabled" ->
          config.isOn(Settings.CLUSTER_ENABLED) == hasSlots
              ? null
              : "MiniRedis.cluster(n) has slots, and MiniRedis.replicationGroup(n) has none";
      case "databases" ->
          hasSlots && config.integer(Settings.DATABASES) != 1 ? "it has only database 0" : null;
      case "appendonly" -> config.isOn(Settings.APPENDONLY) ? "its data is in memory only" : null;
      case "save" -> config.get(Settings.SAVE).isEmpty() ? null : "its data is in memory only";
      case "cluster-disk-timeout" -> "its data is in memory only";
      case "cluster-nodes", "cluster-join" -> "the builder chooses its nodes";
      case "cluster-announce-ip",
          "cluster-announce-port",
          "cluster-announce-tls-port",
          "sentinel-announce-port" ->
          "each node announces the address that it listens on";
      case "cluster-port",
          "cluster-announce-bus-port",
          "cluster-secret",
          "cluster-previous-secret",
          "cluster-election-timeout",
          "cluster-progress-timeout",
          "cluster-force-recovery" ->
          NO_BUS;
      default -> null;
    };
  }
}

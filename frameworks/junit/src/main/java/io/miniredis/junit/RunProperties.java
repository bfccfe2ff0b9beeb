package io.miniredis.junit;

import io.miniredis.server.Deployment;
import io.miniredis.server.EmbeddedCluster;
import io.miniredis.server.EmbeddedReplicationGroup;
import io.miniredis.server.MiniRedis;
import io.miniredis.server.ServerOptions;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The properties {@code mini-redis.run.*}, which ask for servers during a whole test run. They come
 * from the resource {@code mini-redis.properties}; system properties override these.
 */
final class RunProperties {
  private static final String RESOURCE = "mini-redis.properties";
  private static final String PREFIX = "mini-redis.run.";
  private static final String CONFIG = "config.";
  private static final String CLUSTER = "cluster.";
  private static final String GROUP = "replication-group.";

  private final Map<String, String> values = new TreeMap<>(); // without the prefix
  private final Set<String> unused = new TreeSet<>();

  RunProperties(Properties... sources) {
    for (Properties source : sources) {
      for (String name : source.stringPropertyNames()) {
        if (name.startsWith(PREFIX)) {
          values.put(name.substring(PREFIX.length()), source.getProperty(name, "").strip());
        }
      }
    }
  }

  static RunProperties ofThisJvm() {
    Properties file = new Properties();
    URL url = DataFiles.resource(RESOURCE);
    if (url != null) {
      try (InputStream in = url.openStream()) {
        String text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
        file.load(new StringReader(text.startsWith("\uFEFF") ? text.substring(1) : text));
      } catch (IOException e) {
        throw new UncheckedIOException("cannot read " + url, e);
      }
    }
    for (String name : file.stringPropertyNames()) {
      if (!name.startsWith(PREFIX)) {
        throw new IllegalArgumentException(
            "the property " + name + " in " + url + " is unknown: all begin with " + PREFIX);
      }
    }
    return new RunProperties(file, System.getProperties());
  }

  /**
   * Returns a starter for each deployment that the properties ask for.
   *
   * @throws IllegalArgumentException if one is invalid, or would be ignored
   */
  List<Supplier<Deployment>> starters(DataFiles files) {
    if (values.containsKey("enabled") && !flag("enabled")) {
      return List.of();
    }
    unused.addAll(values.keySet());
    unused.remove("enabled");
    List<Supplier<Deployment>> starters = new ArrayList<>();
    if (values.containsKey("port")) {
      starters.add(withCommonOptions(server(files))::start);
    }
    if (values.containsKey(CLUSTER + "ports")) {
      starters.add(withCommonOptions(cluster())::start);
    }
    Stream.of(GROUP + "ports", GROUP + "sentinel-ports", GROUP + "leader-ports")
        .filter(values::containsKey)
        .findFirst()
        .ifPresent(name -> starters.add(withCommonOptions(group(numbers(name).length))::start));
    if (!unused.isEmpty()) {
      throw new IllegalArgumentException(
          "the property "
              + PREFIX
              + unused.iterator().next()
              + " is unknown, or lacks the ports that it belongs to: "
              + PREFIX
              + "port, .cluster.ports or .replication-group.ports");
    }
    return starters;
  }

  private MiniRedis.Builder server(DataFiles files) {
    int port = number("port");
    if (port == 0) {
      throw invalid("port", "a fixed port, since no test could find a free one");
    }
    MiniRedis.Builder server = MiniRedis.builder().port(port);
    ifSet(
        "load",
        name -> Stream.of(text(name).split("\\s*,\\s*")).map(files::find).forEach(server::load));
    return server;
  }

  private EmbeddedCluster.Builder cluster() {
    int[] ports = numbers(CLUSTER + "ports");
    int replicas = numberOr(CLUSTER + "replicas", 0);
    if (ports.length % (1 + replicas) != 0) {
      throw invalid(CLUSTER + "ports", (1 + replicas) + " ports for each master with its replicas");
    }
    int masters = numberOr(CLUSTER + "masters", ports.length / (1 + replicas));
    return MiniRedis.cluster(masters).replicas(replicas).ports(ports);
  }

  private EmbeddedReplicationGroup.Builder group(int ports) {
    var group = MiniRedis.replicationGroup(numberOr(GROUP + "nodes", ports));
    ifSet(GROUP + "ports", name -> group.ports(numbers(name)));
    ifSet(GROUP + "sentinel-ports", name -> group.sentinelPorts(numbers(name)));
    ifSet(GROUP + "leader-ports", name -> group.leaderPorts(numbers(name)));
    ifSet(GROUP + "master-name", name -> group.masterName(text(name)));
    ifSet(GROUP + "sentinel-password", name -> group.sentinelPassword(text(name)));
    return group;
  }

  private <B extends ServerOptions<B>> B withCommonOptions(B options) {
    ifSet("password", name -> options.password(text(name)));
    ifSet("bind", name -> options.bind(text(name).split("[\\s,]+")));
    ifSet("version", name -> options.version(text(name)));
    ifSet("seed", name -> options.config("random-seed", text(name)));
    ifSet("heap-limit", name -> options.heapLimit(text(name)));
    if (values.containsKey("stack") && flag("stack")) {
      options.stack();
    }
    if (values.containsKey("console") && flag("console")) {
      options.console();
    }
    for (String name : values.keySet()) {
      if (name.startsWith(CONFIG)) {
        String setting = name.substring(CONFIG.length());
        String attribute = ExtensionOptions.OPTION_OF_SETTING.get(setting);
        if (attribute != null && values.containsKey(attribute)) {
          throw new IllegalArgumentException(
              PREFIX + name + " and " + PREFIX + attribute + " set the same option. Remove one");
        }
        options.config(setting + " " + (text(name).isEmpty() ? "\"\"" : text(name)));
      }
    }
    return options;
  }

  private void ifSet(String name, Consumer<String> option) {
    if (values.containsKey(name)) {
      option.accept(name);
    }
  }

  private String text(String name) {
    unused.remove(name);
    return values.getOrDefault(name, "");
  }

  private boolean flag(String name) {
    if (!text(name).matches("true|false")) {
      throw invalid(name, "true or false");
    }
    return text(name).equals("true");
  }

  private int numberOr(String name, int fallback) {
    return values.containsKey(name) ? number(name) : fallback;
  }

  private int number(String name) {
    if (!text(name).matches("\\d{1,5}")) {
      throw invalid(name, "a number");
    }
    return Integer.parseInt(text(name));
  }

  private int[] numbers(String name) {
    if (!text(name).matches("\\d{1,5}(\\s*,\\s*\\d{1,5})*")) {
      throw invalid(name, "ports with commas between them");
    }
    return Stream.of(text(name).split("\\s*,\\s*")).mapToInt(Integer::parseInt).toArray();
  }

  private IllegalArgumentException invalid(String name, String expected) {
    return new IllegalArgumentException(
        "the property " + PREFIX + name + " needs " + expected + ", was '" + text(name) + "'");
  }
}

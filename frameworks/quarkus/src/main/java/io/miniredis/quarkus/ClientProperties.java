package io.miniredis.quarkus;

import io.miniredis.junit.ApplicationServer;
import io.miniredis.server.EmbeddedCluster;
import io.miniredis.server.EmbeddedReplicationGroup;
import java.net.URI;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.eclipse.microprofile.config.Config;
import org.jspecify.annotations.Nullable;

/** The properties that connect the default Redis client and all named ones to a server. */
final class ClientProperties {
  static final String PREFIX = "quarkus.redis.";

  private static final List<String> ADDRESS =
      List.of("hosts", "client-type", "master-name", "password", "tls.enabled");

  /** The groups are the prefix of a client, the attribute, and the index in a list. */
  private static final Pattern PROPERTY =
      Pattern.compile(
          "(quarkus\\.redis\\.(?:(?:\"[^\"]*\"|[^.\"]+)\\.)??)"
              + "(hosts|hosts-provider-name|client-type|master-name|password|tls\\.enabled"
              + "|tls-configuration-name|flush-before-load|load-only-if-empty)(\\[\\d+])?");

  private static final Pattern DATABASE = Pattern.compile("//[^,]*?(/\\d+)(?=$|[?,])");

  private final ApplicationServer server;

  ClientProperties(ApplicationServer server) {
    this.server = server;
  }

  static boolean isEnabled(Function<String, @Nullable String> configured) {
    String value = Objects.requireNonNullElse(configured.apply("mini-redis.enabled"), "true");
    if (!value.strip().matches("(?i)true|false")) {
      throw new IllegalArgumentException(
          "mini-redis.enabled must be true or false, was '" + value + "'");
    }
    return Boolean.parseBoolean(value.strip());
  }

  /** The value of a property while the application is built; null to keep the configured one. */
  static @Nullable String atBuildTime(String name, Function<String, @Nullable String> configured) {
    Matcher property = PROPERTY.matcher(name);
    if (!property.matches() || property.group(3) != null) {
      return null;
    }
    String client = property.group(1);
    return switch (property.group(2)) {
      // Dev Services starts a container for each client without hosts.
      case "hosts" -> isEmpty(configured.apply(name)) ? "redis://mini-redis.invalid" : null;
      // The clients share a new server: none may delete the data of another, or skip its own
      // script. Only import.redis, the default script of every client, must not load twice.
      case "flush-before-load" -> "false";
      case "load-only-if-empty" ->
          Boolean.toString(
              !client.equals(PREFIX) && isEmpty(configured.apply(client + "load-script")));
      default -> null;
    };
  }

  /** The value of a property while the server runs; null to keep the configured one. */
  @Nullable String atRunTime(String name, Function<String, @Nullable String> configured) {
    Matcher property = PROPERTY.matcher(name);
    if (!property.matches()) {
      return null;
    }
    String client = property.group(1);
    boolean isTls = server.address().uri().startsWith("rediss:");
    EmbeddedReplicationGroup sentinels =
        server.instance() instanceof EmbeddedReplicationGroup group
                && "sentinel".equalsIgnoreCase(configured.apply(client + "client-type"))
            ? group
            : null;
    return switch (property.group(2)) {
      case "hosts" -> {
        List<String> hosts = hosts(sentinels, database(client, configured));
        if (property.group(3) == null) {
          yield String.join(",", hosts);
        }
        yield isEmpty(configured.apply(name)) ? null : hosts.get(0);
      }
      case "client-type" -> {
        if (server.instance() instanceof EmbeddedCluster) {
          yield "cluster";
        }
        yield sentinels == null ? "standalone" : "sentinel";
      }
      case "master-name" -> sentinels == null ? null : sentinels.masterName();
      case "password" -> password();
      case "tls.enabled" -> Boolean.toString(isTls);
      case "tls-configuration-name" -> isTls ? null : "";
      default -> atBuildTime(name, configured);
    };
  }

  /** The address of each client that the configuration names, in any profile. */
  Map<String, String> all(Config config) {
    Set<String> names = new HashSet<>();
    ADDRESS.forEach(attribute -> names.add(PREFIX + attribute));
    for (String name : config.getPropertyNames()) {
      Matcher property = PROPERTY.matcher(name.replaceFirst("^%[^.]*\\.", ""));
      if (property.matches() && property.group(2).startsWith("hosts")) {
        names.add(property.group());
        ADDRESS.forEach(attribute -> names.add(property.group(1) + attribute));
      }
    }
    Function<String, @Nullable String> configured =
        name -> {
          String value = config.getConfigValue("%prod." + name).getValue();
          return value != null ? value : config.getConfigValue(name).getValue();
        };
    Map<String, String> values = new TreeMap<>();
    for (String name : names) {
      String value = atRunTime(name, configured);
      if (value != null) {
        values.put(name, value);
      }
    }
    return values;
  }

  private List<String> hosts(@Nullable EmbeddedReplicationGroup sentinels, String database) {
    if (server.instance() instanceof EmbeddedCluster) {
      return List.of(server.address().uri()); // the client discovers the other nodes
    }
    if (sentinels == null) {
      return List.of(server.address().uri() + database);
    }
    return sentinels.sentinels().stream().map(node -> "redis://" + node + database).toList();
  }

  /** The database of a client as a path; empty for the default one. */
  private static String database(String client, Function<String, @Nullable String> configured) {
    String first = configured.apply(client + "hosts[0]");
    String hosts = first != null ? first : configured.apply(client + "hosts");
    Matcher database = DATABASE.matcher(hosts == null ? "" : hosts.strip());
    return database.find() ? database.group(1) : "";
  }

  private String password() {
    String user = URI.create(server.address().uri()).getUserInfo();
    return user == null ? "" : user.substring(user.indexOf(':') + 1);
  }

  private static boolean isEmpty(@Nullable String value) {
    return value == null || value.isEmpty();
  }
}

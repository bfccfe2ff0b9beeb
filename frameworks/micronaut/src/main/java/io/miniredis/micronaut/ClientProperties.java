package io.miniredis.micronaut;

import io.micronaut.context.env.Environment;
import io.micronaut.context.env.MapPropertySource;
import io.micronaut.context.env.PropertySource;
import io.micronaut.context.exceptions.ConfigurationException;
import io.miniredis.junit.MiniRedisAddress;
import io.miniredis.server.EmbeddedCluster;
import io.miniredis.server.EmbeddedReplicationGroup;
import java.net.URI;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The properties that connect the default Redis client and all named ones to a server. A client
 * keeps its database and its timeout.
 */
final class ClientProperties {
  private static final String DEFAULT_CLIENT = "redis.";
  private static final Pattern DATABASE =
      Pattern.compile("(?://[^?#]*/|[?&](?:database|db)=)(\\d+)(?=$|[?#&])");
  private static final Pattern TIMEOUT = Pattern.compile("[?&](timeout=\\w+)");

  private final Environment environment;
  private final Object server;
  private final MiniRedisAddress address;
  private final Map<String, Object> values = new LinkedHashMap<>();

  ClientProperties(Environment environment, Object server, MiniRedisAddress address) {
    this.environment = environment;
    this.server = server;
    this.address = address;
    redirect(DEFAULT_CLIENT);
    for (String name : environment.getPropertyEntries("redis.servers")) {
      redirect("redis.servers." + name + ".");
    }
  }

  /** A source that hides all others, also after a refresh. */
  PropertySource source() {
    return new MapPropertySource("mini-redis", values) {
      @Override
      public int getOrder() {
        return Integer.MAX_VALUE;
      }
    };
  }

  private void redirect(String client) {
    values.put(client + "uri", uri(client));
    values.put(client + "host", address.host());
    values.put(client + "port", address.port());
    String user = URI.create(address.uri()).getUserInfo();
    replace(client + "password", user == null ? "" : user.substring(user.indexOf(':') + 1));
    replace(client + "ssl", address.uri().startsWith("rediss:"));
    replace(client + "replica-uris", List.of());
    // The mere presence of this list makes the default client a cluster client.
    replace(client + "uris", List.of(address.uri()));
    if (server instanceof EmbeddedCluster && client.equals(DEFAULT_CLIENT)) {
      values.put(client + "uris", List.of(address.uri()));
    }
  }

  private void replace(String name, Object value) {
    if (environment.containsProperty(name)) {
      values.put(name, value);
    }
  }

  private String uri(String client) {
    Optional<String> configured = read(client + "uri", String.class).map(String::strip);
    String database =
        configured.isPresent()
            ? find(DATABASE, configured.get())
            : read(client + "database", String.class).orElse("");
    String timeout =
        configured.isPresent()
            ? find(TIMEOUT, configured.get())
            : read(client + "timeout", Duration.class)
                .map(duration -> "timeout=" + duration.toMillis() + "ms")
                .orElse("");
    String options =
        (database.isEmpty() || server instanceof EmbeddedCluster ? "" : "/" + database)
            + (timeout.isEmpty() ? "" : "?" + timeout);
    if (server instanceof EmbeddedReplicationGroup group
        && configured.orElse("").contains("-sentinel://")) {
      return group.sentinelUri().replace("#", options + "#");
    }
    return address.uri() + options;
  }

  private static String find(Pattern pattern, String uri) {
    Matcher matcher = pattern.matcher(uri);
    return matcher.find() ? matcher.group(1) : "";
  }

  private <T> Optional<T> read(String name, Class<T> type) {
    // Micronaut Test Resources starts a container when its placeholder is resolved.
    if (environment.getPropertySources().stream()
        .anyMatch(source -> String.valueOf(source.get(name)).contains("${auto.test.resources."))) {
      return Optional.empty();
    }
    try {
      return environment.getProperty(name, type);
    } catch (ConfigurationException e) {
      return Optional.empty(); // it names a variable that only production has
    }
  }
}

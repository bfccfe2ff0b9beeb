package io.miniredis.junit;

import io.miniredis.server.Deployment;
import io.miniredis.server.EmbeddedCluster;
import io.miniredis.server.EmbeddedReplicationGroup;
import io.miniredis.server.MiniRedis;
import java.net.URI;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A property whose value may contain the address of a deployment.
 *
 * @param value the value, with placeholders such as {@code {uri}}
 */
record PropertyTemplate(String name, String value) {
  /** Spring's own placeholders and expressions are left to Spring. */
  private static final Pattern PLACEHOLDER = Pattern.compile("(?<![$#])\\{([a-zA-Z]+)}");

  /**
   * Parses templates.
   *
   * @param lines the templates as {@code name=value}
   * @throws IllegalArgumentException if one has no name, or two have the same
   */
  static List<PropertyTemplate> parse(String... lines) {
    List<PropertyTemplate> templates = Arrays.stream(lines).map(PropertyTemplate::parse).toList();
    Set<String> names = new HashSet<>();
    for (PropertyTemplate template : templates) {
      if (!names.add(template.name)) {
        throw new IllegalArgumentException("the property " + template.name + " is set twice");
      }
    }
    return templates;
  }

  private static PropertyTemplate parse(String line) {
    int equals = line.indexOf('=');
    if (equals <= 0) {
      throw new IllegalArgumentException(
          "a property must have the form name=value, was \"" + line + "\"");
    }
    return new PropertyTemplate(
        line.substring(0, equals).strip(), line.substring(equals + 1).strip());
  }

  /**
   * Returns the value with the addresses of {@code deployment}.
   *
   * @throws IllegalArgumentException if it has no such placeholder
   */
  String fill(Deployment deployment) {
    Map<String, Supplier<String>> values = placeholders(deployment);
    return PLACEHOLDER
        .matcher(value)
        .replaceAll(found -> {
          Supplier<String> text = values.get(found.group(1));
          if (text == null) {
            throw new IllegalArgumentException(
                "the property "
                    + name
                    + " has the unknown placeholder "
                    + found.group()
                    + ". Use one of {"
                    + String.join("}, {", values.keySet())
                    + "}");
          }
          return Matcher.quoteReplacement(text.get());
        });
  }

  private static Map<String, Supplier<String>> placeholders(Deployment deployment) {
    Map<String, Supplier<String>> values = new TreeMap<>();
    values.put("uri", deployment::uri);
    values.put("host", deployment::host);
    values.put("port", () -> Integer.toString(MiniRedisAddress.of(deployment).port()));
    if (deployment instanceof MiniRedis server) {
      values.put("tlsUri", server::tlsUri);
      values.put("tlsPort", () -> Integer.toString(URI.create(server.tlsUri()).getPort()));
    } else if (deployment instanceof EmbeddedCluster cluster) {
      values.put("nodes", () -> String.join(",", cluster.addresses()));
    } else if (deployment instanceof EmbeddedReplicationGroup group) {
      values.put("sentinelUri", group::sentinelUri);
      values.put("sentinels", () -> String.join(",", group.sentinels()));
      values.put("masterName", group::masterName);
    }
    return values;
  }
}

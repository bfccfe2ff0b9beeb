package io.miniredis.junit;

import io.miniredis.server.ServerOptions;
import io.miniredis.server.config.ConfigDirective;
import io.miniredis.server.config.ConfigFile;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The settings of a {@link MiniRedisTest} as values. Equal settings can share a server.
 *
 * @param config settings in the syntax of redis.conf, one for each string
 * @param tls whether the server also listens for TLS
 * @param password empty for none
 * @param load paths, or resources with the prefix {@code classpath:}
 * @param reset whether to reset the server before each test
 * @param systemProperties system properties while the server runs
 * @param springProperties properties of the server's Spring context
 */
record ServerSettings(
    List<String> config,
    boolean tls,
    String password,
    List<String> load,
    boolean reset,
    List<PropertyTemplate> systemProperties,
    List<PropertyTemplate> springProperties) {

  /** Returns the settings of an annotation. */
  static ServerSettings of(MiniRedisTest annotation) {
    return new ServerSettings(
        config(
            annotation.journal(),
            annotation.version(),
            annotation.stack(),
            annotation.seed(),
            annotation.config()),
        annotation.tls(),
        annotation.password(),
        List.of(annotation.load()),
        annotation.reset(),
        PropertyTemplate.parse(annotation.systemProperties()),
        PropertyTemplate.parse(annotation.springProperties()));
  }

  /** Returns the attributes of an annotation as lines of redis.conf; its own lines come last. */
  static List<String> config(
      int journal, String version, boolean stack, long[] seed, String[] ownLines) {
    if (seed.length > 1) {
      throw new IllegalArgumentException("a server has one seed, was " + Arrays.toString(seed));
    }
    List<String> lines = new ArrayList<>();
    lines.add("journal-max-len " + journal);
    if (!version.isEmpty()) {
      lines.add("emulated-version \"" + version + "\"");
    }
    if (stack) {
      lines.add("emulated-stack yes");
    }
    if (seed.length == 1) {
      lines.add("random-seed " + seed[0]);
    }
    lines.addAll(List.of(ownLines));
    return List.copyOf(lines);
  }

  /**
   * Starts a server with these settings, and sets the system properties.
   *
   * @throws RuntimeException if a setting is invalid, or a data file is missing or damaged
   */
  RunningServer start() {
    return factory().start();
  }

  ServerFactory factory() {
    ServerFactory serverFactory = new ServerFactory();
    serverFactory.load.addAll(load);
    serverFactory.reset = reset;
    serverFactory.prepare = builder -> configure(tls ? builder.tls() : builder, config, password);
    for (PropertyTemplate property : systemProperties) {
      serverFactory.systemProperties.put(property.name(), property::fill);
    }
    return serverFactory;
  }

  static void configure(ServerOptions<?> builder, List<String> config, String password) {
    byte[] lines = String.join("\n", config).getBytes(StandardCharsets.UTF_8);
    for (ConfigDirective line : ConfigFile.read("config", new ByteArrayInputStream(lines))) {
      builder.config(line.name(), line.args().toArray(String[]::new));
    }
    if (!password.isEmpty()) {
      builder.password(password);
    }
  }
}

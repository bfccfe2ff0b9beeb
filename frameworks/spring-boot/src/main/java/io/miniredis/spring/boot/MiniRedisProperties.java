package io.miniredis.spring.boot;

import io.miniredis.server.MiniRedis;
import io.miniredis.server.settings.ConfigException;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.util.ClassUtils;

/**
 * The properties {@code mini-redis.*}: the options of the server's builder. An empty text means the
 * default.
 *
 * @param dir a directory in which the data outlives the process; it is created if necessary
 * @param config any settings of redis.conf, by their names
 * @param load locations of initial data, for example {@code classpath:seed.redis}
 */
record MiniRedisProperties(
    @Nullable Integer port,
    @DefaultValue("") String password,
    @DefaultValue("") String version,
    boolean stack,
    @Nullable Long seed,
    int journal,
    @DefaultValue("") String heapLimit,
    @DefaultValue("") String dir,
    boolean console,
    boolean tls,
    @Nullable Integer tlsPort,
    @DefaultValue Map<String, String> config,
    @DefaultValue List<String> load) {
  private static final String PREFIX = "mini-redis";
  private static final List<String> OPTIONS =
      Stream.of(MiniRedisProperties.class.getRecordComponents())
          .map(RecordComponent::getName)
          .map(name -> name.replaceAll("(?=[A-Z])", "-").toLowerCase(Locale.ROOT))
          .toList();

  static MiniRedisProperties of(ConfigurableEnvironment environment) {
    if (ClassUtils.isPresent(
        "org.springframework.boot.context.properties.bind.Binder",
        MiniRedisProperties.class.getClassLoader())) {
      return Binder.get(environment).bindOrCreate(PREFIX, MiniRedisProperties.class);
    }
    refuse(given(environment), "needs Spring Boot. Define a MiniRedis bean instead");
    return new MiniRedisProperties(
        null, "", "", false, null, 0, "", "", false, false, null, Map.of(), List.of());
  }

  /** Returns a builder with all options but {@link #load}. */
  MiniRedis.Builder builder() {
    refuseBoth("port", port != null, "port");
    refuseBoth("password", !password.isEmpty(), "requirepass");
    refuseBoth("version", !version.isEmpty(), "emulated-version");
    refuseBoth("stack", stack, "emulated-stack");
    refuseBoth("seed", seed != null, "random-seed");
    refuseBoth("journal", journal != 0, "journal-max-len");
    refuseBoth("tls-port", tlsPort != null, "tls-port");
    refuseBoth("dir", !dir.isEmpty(), "dir");
    MiniRedis.Builder builder = MiniRedis.builder().port(0);
    if (!dir.isEmpty()) {
      set("dir", () -> keepData(builder));
    }
    config.forEach((name, value) ->
        set(
            "config." + name,
            () -> builder.config(name + " " + (value.isEmpty() ? "\"\"" : value))));
    if (port != null) {
      builder.port(port);
    }
    if (!password.isEmpty()) {
      builder.password(password);
    }
    if (!version.isEmpty()) {
      set("version", () -> builder.version(version));
    }
    if (stack) {
      builder.stack();
    }
    if (seed != null) {
      builder.seed(seed);
    }
    if (journal != 0) {
      set("journal", () -> builder.journal(journal));
    }
    if (!heapLimit.isEmpty()) {
      set("heap-limit", () -> builder.heapLimit(heapLimit));
    }
    if (console && !config.containsKey("console-port")) {
      builder.console();
    }
    if (tlsPort != null) {
      builder.tlsPort(tlsPort);
    }
    return tls ? builder.tls() : builder;
  }

  private void keepData(MiniRedis.Builder builder) {
    if (!load.isEmpty()) {
      throw new IllegalArgumentException(
          "a server with a data directory loads its own files. Remove " + PREFIX + ".load");
    }
    try {
      Files.createDirectories(Path.of(dir));
    } catch (IOException e) {
      throw new IllegalArgumentException("cannot create the directory " + dir + ": " + e, e);
    }
    builder.config("dir", dir);
  }

  /** For the log. */
  String dataLocation() {
    String directory = config.getOrDefault("dir", dir);
    return directory.isEmpty()
        ? "temporary; " + PREFIX + ".dir keeps it"
        : "in " + Path.of(directory).toAbsolutePath();
  }

  private void refuseBoth(String option, boolean isSet, String setting) {
    if (isSet && config.containsKey(setting)) {
      throw new IllegalArgumentException(
          PREFIX
              + ".config."
              + setting
              + " and "
              + PREFIX
              + "."
              + option
              + " set the same option. Remove one");
    }
  }

  private static void set(String option, Runnable call) {
    try {
      call.run();
    } catch (ConfigException | IllegalArgumentException e) {
      throw new IllegalArgumentException(PREFIX + "." + option + ": " + e.getMessage(), e);
    }
  }

  static void refuseUnknown(ConfigurableEnvironment environment) {
    List<String> known = OPTIONS.stream().map(MiniRedisProperties::optionOf).toList();
    refuse(
        given(environment).filter(name -> !known.contains(optionOf(name))),
        "is unknown. The options are enabled, " + String.join(", ", OPTIONS));
  }

  /** Refuses every option, because {@code owner} configures the context's server. */
  static void refuseAll(ConfigurableEnvironment environment, String owner) {
    refuse(
        given(environment),
        "would be ignored, because the server comes from " + owner + ". Set the option there");
  }

  private static void refuse(Stream<String> names, String problem) {
    names
        .findFirst()
        .ifPresent(name -> {
          throw new IllegalStateException("the property " + name + " " + problem);
        });
  }

  /** The options in the context's own sources. System properties serve other readers too. */
  private static Stream<String> given(ConfigurableEnvironment environment) {
    return environment.getPropertySources().stream()
        .filter(source ->
            !source.getName().equals(StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME))
        .flatMap(source ->
            source instanceof EnumerablePropertySource<?> names
                ? Stream.of(names.getPropertyNames())
                : Stream.empty())
        .filter(name -> name.startsWith(PREFIX + "."))
        .filter(name -> !List.of("enabled", "queue", "run").contains(optionOf(name)));
  }

  /** {@code heaplimit} for every spelling that Spring Boot binds, with or without the prefix. */
  private static String optionOf(String name) {
    return name.replaceAll("^" + PREFIX + "\\.|[-_]|[.\\[].*", "").toLowerCase(Locale.ROOT);
  }
}

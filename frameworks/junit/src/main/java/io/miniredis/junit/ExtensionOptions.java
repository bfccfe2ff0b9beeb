package io.miniredis.junit;

import io.miniredis.server.Deployment;
import io.miniredis.server.Journal;
import io.miniredis.server.ServerOptions;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The options that the builders of the three extensions have in common. They have the names and the
 * meanings of those in {@link ServerOptions} and in the annotations. A later call overrides an
 * earlier one. An invalid value fails the test class when the extension starts. Not thread-safe.
 *
 * @param <B> the builder
 */
public abstract sealed class ExtensionOptions<B extends ExtensionOptions<B>>
    permits MiniRedisExtension.Builder,
        MiniRedisClusterExtension.Builder,
        MiniRedisReplicationGroupExtension.Builder {
  /** Settings of redis.conf that have an option of their own. */
  static final Map<String, String> OPTION_OF_SETTING =
      Map.of(
          "requirepass", "password",
          "bind", "bind",
          "emulated-version", "version",
          "emulated-stack", "stack",
          "random-seed", "seed",
          "journal-max-len", "journal",
          "port", "port",
          "tls-port", "tlsPort",
          "sentinel-master-name", "masterName",
          "sentinel-password", "sentinelPassword");

  private final Map<String, Function<Deployment, String>> systemProperties = new LinkedHashMap<>();
  private Consumer<ServerOptions<?>> calls = options -> options.journal();
  private boolean reset = true;
  boolean shared;

  ExtensionOptions() {}

  abstract B self();

  /** Returns the options as they are now: later calls do not change the result. */
  abstract DeploymentFactory factory();

  /** Sets any setting by a line of redis.conf: {@code "maxmemory 64mb"}. */
  public B config(String line) {
    return option(options -> options.config(line));
  }

  /** Sets any setting by its name in redis.conf. Each value is one argument. */
  public B config(String name, String... values) {
    String[] copy = values.clone();
    return option(options -> options.config(name, copy));
  }

  /** Sets the password for clients; none if it is empty. */
  public B password(String password) {
    return option(options -> options.password(password));
  }

  /** Sets the addresses to listen on: see {@link ServerOptions#bind}. */
  public B bind(String... addresses) {
    String[] copy = addresses.clone();
    return option(options -> options.bind(copy));
  }

  /**
   * Emulates a version of Redis, such as {@code "7"} or {@code "6.2"}: see {@link
   * ServerOptions#version}.
   */
  public B version(String version) {
    return option(options -> options.version(version));
  }

  /** Keeps the commands of Redis Stack in a {@link #version} before 8.0. */
  public B stack() {
    return option(options -> options.stack());
  }

  /** Makes random choices and the order of unordered replies repeat. */
  public B seed(long seed) {
    return option(options -> options.seed(seed));
  }

  /** Keeps a {@link Journal} of the last 10,000 commands, which is the default here. */
  public B journal() {
    return option(options -> options.journal());
  }

  /** Keeps a {@link Journal} of up to this many commands; 0 turns it off. */
  public B journal(int maxCommands) {
    return option(options -> options.journal(maxCommands));
  }

  /** Serves the console for a browser: see {@link ServerOptions#console}. */
  public B console() {
    return option(options -> options.console());
  }

  /** Limits the heap, in bytes: see {@link ServerOptions#heapLimit(long)}. */
  public B heapLimit(long bytes) {
    return option(options -> options.heapLimit(bytes));
  }

  /** Limits the heap, with a unit of redis.conf: {@code "64mb"}. */
  public B heapLimit(String size) {
    return option(options -> options.heapLimit(size));
  }

  /** Takes the time from a clock of the program: see {@link ServerOptions#clock}. */
  public B clock(InstantSource clock) {
    return option(options -> options.clock(clock));
  }

  /**
   * Sets whether each test finds the state after {@code @BeforeAll}; default true. An instance
   * field that serves a single test refuses false.
   */
  public B reset(boolean beforeEachTest) {
    reset = beforeEachTest;
    return self();
  }

  /**
   * Adds system properties for the time that the extension runs: {@code "app.redis.url={uri}"}. The
   * placeholders are those of the corresponding annotation.
   *
   * @throws IllegalArgumentException if one is not of the form {@code name=value}
   */
  public B systemProperties(String... templates) {
    PropertyTemplate.parse(templates).forEach(each -> computedProperty(each.name(), each::fill));
    return self();
  }

  /**
   * Keeps running until the end of the whole test run, for all classes that share this static
   * field. Meant for a base class whose subclasses share a cached Spring context.
   */
  public B shared() {
    shared = true;
    return self();
  }

  B option(Consumer<ServerOptions<?>> call) {
    calls = calls.andThen(call);
    return self();
  }

  B computedProperty(String name, Function<Deployment, String> value) {
    systemProperties.put(name, value);
    return self();
  }

  /** All calls so far, for a new builder of this kind. */
  Consumer<ServerOptions<?>> calls() {
    return calls;
  }

  DeploymentFactory factoryOf(Class<?> type, Function<DataFiles, Supplier<Deployment>> starter) {
    return new DeploymentFactory(type, starter, reset, new LinkedHashMap<>(systemProperties));
  }
}

package io.miniredis.server.wiring;

import io.miniredis.server.config.Config;
import io.miniredis.server.config.ConfigDirective;
import io.miniredis.server.config.ConfigFile;
import io.miniredis.server.config.table.Setting;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.config.type.ProtectedActionPolicy;
import io.miniredis.server.engine.clock.Environment;
import io.miniredis.server.engine.memory.HeapLimits;
import io.miniredis.server.net.NettyWarmup;
import io.miniredis.server.settings.ConfigException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * All that {@link Server#start} needs: the settings, and the options that redis.conf lacks. Not
 * thread-safe.
 */
public final class StartOptions {
  private static final Consumer<Server> NO_LISTENER = server -> {};
  private static final Runnable NO_ACTION = () -> {};

  Config config;
  final List<ConfigDirective> directives = new ArrayList<>(); // of the calls, in their order
  final List<Path> seeds = new ArrayList<>();
  HeapLimits heapLimits = HeapLimits.ofHalfTheHeap();
  Environment environment = Environment.system();
  boolean hasWholeConfig;
  boolean isEmbedded;
  boolean freePort;
  boolean freeTlsPort;
  boolean freeConsolePort;
  @Nullable LocalCluster cluster; // of a node in this JVM
  @Nullable IntConsumer onHealthPort;
  Consumer<Server> onListening = NO_LISTENER;
  Consumer<Server> onLoaded = NO_LISTENER;
  Runnable onShutdown = NO_ACTION;
  Runnable onFailure = NO_ACTION;

  private StartOptions(Config config) {
    this.config = config;
  }

  /** The options of a server that behaves as redis-server does. It uses and changes this object. */
  public static StartOptions of(Config config) {
    StartOptions options = new StartOptions(config);
    options.hasWholeConfig = true;
    return options;
  }

  /** The defaults for tests: a free port, one event loop, and no data files. */
  public static StartOptions forTests() {
    NettyWarmup.begin();
    StartOptions options = new StartOptions(new Config());
    options.config.put(Settings.PORT, 0);
    options.freePort = true;
    useOneEventLoop(options.config);
    return options;
  }

  /** The default of an embedded server: tests rely on the order that Redis's one thread gives. */
  private static void useOneEventLoop(Config defaults) {
    defaults.put(Settings.IO_THREADS, 1);
  }

  /** A copy for one embedded server, since a server changes its settings. */
  public StartOptions copyForEmbedding() {
    StartOptions copy = new StartOptions(config.copy());
    copy.isEmbedded = true;
    copy.directives.addAll(directives);
    copy.seeds.addAll(seeds);
    copy.heapLimits = heapLimits;
    copy.environment = environment;
    copy.hasWholeConfig = hasWholeConfig;
    copy.freePort = freePort;
    copy.freeTlsPort = freeTlsPort;
    copy.freeConsolePort = freeConsolePort;
    copy.onHealthPort = onHealthPort;
    copy.onListening = onListening;
    copy.onLoaded = onLoaded;
    copy.onShutdown = onShutdown;
    copy.onFailure = onFailure;
    return copy;
  }

  public Config config() {
    return config;
  }

  /**
   * Changes a setting, by its name in redis.conf.
   *
   * @throws ConfigException if it is invalid, or only the standalone program could honor it
   */
  public StartOptions set(String name, String... values) {
    Setting<?> setting = Settings.find(name);
    if (setting != null && setting.has(Setting.Trait.STANDALONE)) {
      throw new ConfigException(
          setting
              + " would have no effect in an embedded server: your program owns the process, and"
              + " the log goes to SLF4J. Remove the setting");
    }
    ConfigDirective directive = new ConfigDirective("builder", name, List.of(values));
    config.load(List.of(directive));
    directives.add(directive);
    freePort &= !directive.name().equals("port");
    freeTlsPort &= !directive.name().equals("tls-port");
    return this;
  }

  /** Whether a call has named the setting. */
  boolean isSet(Setting<?> setting) {
    return directives.stream().anyMatch(each -> setting.equals(Settings.find(each.name())));
  }

  /** The names of the settings that calls have changed. */
  public List<String> changedSettings() {
    return directives.stream().map(ConfigDirective::name).distinct().toList();
  }

  /** Reads a redis.conf, which the calls of {@link #set} override. */
  public void readFile(Path file) {
    if (config.file() != null) {
      throw new ConfigException(
          "a server has one configFile, and this one has "
              + config.file()
              + ": include "
              + file
              + " there");
    }
    Config read = new Config(file.toAbsolutePath());
    useOneEventLoop(read);
    read.load(ConfigFile.read(file));
    directives.forEach(directive -> read.load(List.of(directive)));
    config = read;
    hasWholeConfig = true;
    freePort &= isSet(Settings.PORT);
  }

  /** Sets the port; 0 is a free one. */
  public StartOptions port(int port) {
    set("port", Integer.toString(port));
    freePort = port == 0;
    return this;
  }

  /** Sets the port for TLS; 0 is a free one. */
  public void tlsPort(int port) {
    set("tls-port", Integer.toString(port));
    freeTlsPort = port == 0;
  }

  public boolean hasPort() {
    return freePort || config.integer(Settings.PORT) != 0;
  }

  public boolean hasTlsPort() {
    return freeTlsPort || config.integer(Settings.TLS_PORT) != 0;
  }

  /** Serves the console, on a free port unless {@code console-port} names one. */
  public void enableConsole() {
    freeConsolePort = true;
  }

  /** Adds a file that is loaded at the start and after each reset. */
  public void addSeed(Path file) {
    seeds.add(file);
  }

  public HeapLimits heapLimits() {
    return heapLimits;
  }

  public StartOptions heapLimits(HeapLimits limits) {
    heapLimits = limits;
    return this;
  }

  /** Replaces a part of the environment, such as the clock. */
  public void changeEnvironment(UnaryOperator<Environment> change) {
    environment = change.apply(environment);
  }

  /** Opens a loopback port for a container's health check, and passes its number to an action. */
  public StartOptions healthChecks(IntConsumer onPort) {
    onHealthPort = onPort;
    return this;
  }

  /**
   * An action to run when the server listens, before it loads its files. Clients can write before
   * the start returns, so a signal handler needs the server now, to shut it down.
   */
  public StartOptions onListening(Consumer<Server> action) {
    onListening = action;
    return this;
  }

  /** An action to run when replication has started, before the server is ready. */
  public void onLoaded(Consumer<Server> action) {
    onLoaded = action;
  }

  /** An action to run after SHUTDOWN or a signal has stopped the server. */
  public StartOptions onShutdown(Runnable action) {
    onShutdown = action;
    return this;
  }

  /** An action to run after the server has stopped without writing all its data. */
  public StartOptions onFailure(Runnable action) {
    onFailure = action;
    return this;
  }

  /** Whether the server is a node of a replication group or a cluster. */
  boolean isMember() {
    return cluster != null || ClusterBootstrap.isWanted(config);
  }

  /** Whether the Java API or TEST.* commands can reset the server and inject faults. */
  boolean supportsTests() {
    return isEmbedded || config.get(Settings.ENABLE_TEST_COMMANDS) != ProtectedActionPolicy.NO;
  }

  /** Whether the data files outlive the server. */
  boolean keepsData() {
    return hasWholeConfig
        || isSet(Settings.DIR)
        || isSet(Settings.DBFILENAME)
        || (ClusterBootstrap.isWanted(config) && asksForFiles());
  }

  private boolean asksForFiles() {
    return config.get(Settings.APPENDONLY)
        || (isSet(Settings.SAVE) && !config.get(Settings.SAVE).isEmpty());
  }

  /** Throws a {@link ConfigException} if options contradict each other. */
  void validate() {
    if (keepsData() && !seeds.isEmpty()) {
      throw new ConfigException(
          "load(...) is for servers that keep their data in memory; with dir or dbfilename"
              + " a server loads its own files");
    }
    if (!seeds.isEmpty() && !config.get(Settings.REPLICAOF).isEmpty()) {
      throw new ConfigException(
          "a replica replaces its data by that of its master: call load(...) for the master");
    }
    if (isMember() && !seeds.isEmpty()) {
      throw new ConfigException(
          "load(...) is not supported for the nodes of a cluster or a replication group");
    }
    if (isMember() && !config.get(Settings.REPLICAOF).isEmpty()) {
      throw new ConfigException(
          "replicaof is not allowed for a node of a replication"
              + " group or a cluster: its role is decided by elections");
    }
    ClusterBootstrap.checkReplicationGroupPorts(config, isMember());
  }
}

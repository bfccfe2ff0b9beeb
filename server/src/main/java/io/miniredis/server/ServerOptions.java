package io.miniredis.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.miniredis.server.config.ConfigDirective;
import io.miniredis.server.config.ConfigFile;
import io.miniredis.server.config.type.SettingNumbers;
import io.miniredis.server.engine.clock.Clock;
import io.miniredis.server.engine.memory.HeapLimits;
import io.miniredis.server.settings.ConfigException;
import io.miniredis.server.wiring.StartOptions;
import java.io.ByteArrayInputStream;
import java.time.InstantSource;
import java.util.List;
import java.util.Locale;

/**
 * The options that the builders of a server, a cluster and a replication group have in common. The
 * annotations for JUnit have them under the same names. For a cluster or a replication group, an
 * option applies to all nodes.
 *
 * <p>A later call overrides an earlier one. An invalid value is refused at once. Not thread-safe.
 *
 * @param <B> the builder
 */
public abstract sealed class ServerOptions<B extends ServerOptions<B>>
    permits MiniRedis.Builder, EmbeddedCluster.Builder, EmbeddedReplicationGroup.Builder {
  final StartOptions options;

  ServerOptions(StartOptions options) {
    this.options = options;
  }

  abstract B self();

  /**
   * Sets any setting by a line of redis.conf: {@code "maxmemory 64mb"}.
   *
   * @throws ConfigException as {@link #config(String, String...)}, and if the line has no setting
   */
  public B config(String line) {
    List<ConfigDirective> read =
        ConfigFile.read("config", new ByteArrayInputStream(line.getBytes(UTF_8)));
    if (read.isEmpty()) {
      throw new ConfigException("config needs a line of redis.conf, such as 'maxmemory 64mb'");
    }
    read.forEach(each -> config(each.name(), each.args().toArray(String[]::new)));
    return self();
  }

  /**
   * Sets any setting by its name in redis.conf. Each value is one argument, and needs no quotes.
   *
   * @throws ConfigException if the name is unknown or the value invalid; also for a setting that
   *     this builder could not honor, such as {@code logfile}, or {@code port} for a cluster
   */
  public B config(String name, String... values) {
    options.set(name, values);
    return self();
  }

  /** The password that clients must authenticate with; none if it is empty. */
  public B password(String password) {
    return config("requirepass", password);
  }

  /**
   * The addresses to listen on, as {@code bind} in redis.conf: {@code *} is all of IPv4, {@code
   * ::*} all of IPv6; an address with a leading minus may be unavailable.
   */
  public B bind(String... addresses) {
    return config("bind", addresses);
  }

  /**
   * Reports this version of Redis, and refuses the commands, subcommands and options of later ones.
   * The commands of Redis Stack count as 8.0, unless {@link #stack} is called; the queue's commands
   * stay. Replies keep today's form.
   *
   * @param version from 5.0 on, as in an image tag: {@code 7} for the newest series of Redis 7, a
   *     series such as {@code 6.2}, or a release such as {@code 6.2.14}
   * @throws ConfigException if the version is unknown
   */
  public B version(String version) {
    return config("emulated-version", version);
  }

  /**
   * Emulates Redis Stack: keeps JSON, search, time series and probabilistic types in a {@link
   * #version} before 8.0. In any version, the errors for a missing or existing index have the texts
   * of Redis Stack, such as {@code Unknown Index name}.
   */
  public B stack() {
    return config("emulated-stack", "yes");
  }

  /**
   * Makes random choices (SPOP, RANDOMKEY) and the order of unordered replies (SMEMBERS, KEYS)
   * repeat from run to run, and after each reset. SCAN and its relatives are exempt. These commands
   * then read all elements, so a seed is for tests only.
   */
  public B seed(long seed) {
    return config("random-seed", Long.toString(seed));
  }

  /** Keeps a {@link Journal} of the last 10,000 commands, and at most 8 MiB; nodes share one. */
  public B journal() {
    return journal(Journal.DEFAULT_LENGTH);
  }

  /**
   * Keeps a {@link Journal} of up to this many commands; 0 for none, which is the default. The
   * setting {@code journal-max-bytes} bounds its size.
   */
  public B journal(int maxCommands) {
    return config("journal-max-len", Integer.toString(maxCommands));
  }

  /**
   * Serves the console for a browser, on a free port of the loopback address unless {@code
   * console-port} names one. {@link MiniRedis#consoleUri} has its address; each node has its own.
   * The console needs {@code io.miniredis:mini-redis-console} on the class path.
   */
  public B console() {
    options.enableConsole();
    return self();
  }

  /**
   * The maximum heap that the server takes, in bytes; by default half of the JVM's maximum heap.
   * Data may fill three quarters of it, the rest is for input, replies and persistence. At the
   * limit, commands get {@code -OOM}. The nodes of a cluster or a replication group share this
   * limit, in equal parts.
   *
   * @throws IllegalArgumentException if it is less than 4 MiB, or more than this JVM's heap and
   *     garbage collector can hold
   */
  public B heapLimit(long bytes) {
    long max = HeapLimits.largestEmbedded();
    if (bytes < HeapLimits.MIN_BYTES || bytes > max) {
      throw new IllegalArgumentException(
          String.format(
              Locale.ROOT,
              "heapLimit must be from %d to %d bytes with this JVM's -Xmx, was %d",
              HeapLimits.MIN_BYTES,
              max,
              bytes));
    }
    options.heapLimits(HeapLimits.ofEmbedded(bytes));
    return self();
  }

  /**
   * As {@link #heapLimit(long)}, with a unit of redis.conf: {@code "64mb"}, {@code "1gb"}.
   *
   * @throws IllegalArgumentException also if the text is not a valid size
   */
  public B heapLimit(String size) {
    long bytes = SettingNumbers.bytes(size);
    if (bytes < 0) {
      throw new IllegalArgumentException(
          "heapLimit must be a size such as 64mb, was '" + size + "'");
    }
    return heapLimit(bytes);
  }

  /**
   * A clock of the program as the source of time. The server reads it ten times a second. After
   * moving it by hand, call {@code server.clock().advance(Duration.ZERO)} to see the effects at
   * once.
   */
  public B clock(InstantSource clock) {
    options.changeEnvironment(environment -> environment.withClock(Clock.of(clock)));
    return self();
  }

  /** Names the settings of the calls. Their values may be secrets. */
  String describe(String what) {
    return "builder of " + what + " with the settings " + options.changedSettings();
  }
}

package io.miniredis.standalone;

import io.miniredis.server.config.CommandLine;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.ConfigDirective;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.config.type.FileErrors;
import io.miniredis.server.engine.stats.MiniRedisVersion;
import io.miniredis.server.engine.stats.RedisVersion;
import io.miniredis.server.settings.ConfigException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.Security;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The entry point of the standalone server. */
public final class Main {
  private static final int FAILURE = 1;

  /** Properties of the whole JVM that are read once; other values may be given with {@code -D}. */
  private static final Map<String, String> PROPERTIES =
      Map.of(
          "io.netty.jfr.enabled",
          "false", // their classes cost a tenth of a second
          "io.netty.leakDetection.level",
          "disabled", // its samples cost 2 % of the CPU time
          "io.netty.allocator.lowMemory",
          Boolean.toString(isLowOnMemory()),
          "jraft.available_processors",
          "2", // its pools are sized for many groups, and a node is a member of one
          "jraft.max_collector_size_per_thread",
          "0", // each thread that has sent entries would keep megabytes that nobody counts
          "sun.net.inetaddr.ttl",
          "1"); // a node may come back under its name, with another address

  private Main() {}

  /**
   * Whether the heap is too small for a pool of buffers in each event loop. Netty's own bound is
   * 512 MiB; below it, each large read or reply allocates and clears native memory.
   */
  private static boolean isLowOnMemory() {
    Runtime jvm = Runtime.getRuntime();
    return jvm.maxMemory() < (Math.min(512, 128L * jvm.availableProcessors()) << 20);
  }

  /** Starts the server that the arguments describe, and runs until it is shut down. */
  public static void main(String[] args) {
    Locale.setDefault(Locale.ROOT); // for the libraries, whose calls the build does not check
    PROPERTIES.forEach(System.getProperties()::putIfAbsent);
    Security.setProperty("networkaddress.cache.negative.ttl", "1"); // its name may appear late
    List<String> words = HiddenArguments.restore(List.of(args), System.getenv());
    if (args.length > 0 && FileChecks.isProgram(args[0])) {
      boolean succeeded = FileChecks.run(words, versionLine());
      System.out.flush();
      Runtime.getRuntime().halt(succeeded ? 0 : FAILURE);
    }
    try {
      runProgram(words);
      if (args.length > 0 && args[0].equals("test-server")) {
        TestServerProcess.serve(words.subList(1, args.length));
        return;
      }
      if (Daemon.isThisProcess()) {
        ServerProcess.serve(Daemon.receiveConfig(), Supervisor.NONE);
        return;
      }
      CommandLine line = CommandLine.parse(words);
      switch (line.action()) {
        case HELP -> System.out.print(CommandLine.help());
        case VERSION -> System.out.println(versionLine());
        case SERVE -> serve(line, List.of(args));
      }
    } catch (ConfigException | IllegalArgumentException e) {
      fail(String.valueOf(e.getMessage()));
    } catch (UncheckedIOException e) {
      fail(FileErrors.describe(e));
    }
  }

  /**
   * As in Redis, a service manager takes precedence over {@code daemonize}.
   *
   * @param shown the arguments as the process list has them
   */
  private static void serve(CommandLine line, List<String> shown) {
    List<ConfigDirective> directives = line.directives(System.in, System.getenv());
    Config config = line.configure(directives);
    Supervisor supervisor = Supervisor.of(config, System.getenv());
    if (config.isOn(Settings.DAEMONIZE)
        && !supervisor.isPresent()
        && Daemon.canOutliveThisProcess()) {
      Runtime.getRuntime().halt(Daemon.start(shown, config.file(), directives));
    }
    ServerProcess.serve(config, supervisor);
  }

  /** Runs a program for backups, files or slots and exits, if the first word names one. */
  private static void runProgram(List<String> words) {
    if (words.isEmpty()
        || !words.get(0).matches("restore|check-backup|used-files|rebalance|drain")) {
      return;
    }
    List<String> args = words.subList(1, words.size());
    try {
      if (words.get(0).equals("restore")) {
        BackupRestore.run(args, System.getenv(), System.out::println);
      } else if (words.get(0).equals("check-backup")) {
        BackupCheck.run(args, System.out::println);
      } else if (words.get(0).equals("used-files")) {
        UsedFiles.in(Path.of(""), args, System.getenv())
            .forEach(file -> System.out.print(file + "\0"));
      } else {
        Resharding.run(words, System.getenv(), System.out::println);
      }
    } catch (IOException e) {
      fail(FileErrors.describe(e));
    } catch (OutOfMemoryError e) {
      fail("the heap is too small for this data: give it as much memory as the server has");
    }
    ServerProcess.flushLogs();
    System.out.flush();
    Runtime.getRuntime().halt(0);
  }

  /** The line of redis-server, since test tools compare its version. */
  private static String versionLine() {
    return String.format(
        Locale.ROOT,
        "Redis server v=%s sha=00000000:0 malloc=jvm bits=64 build=mini-redis-%s",
        RedisVersion.TEXT,
        MiniRedisVersion.own());
  }

  private static void fail(String why) {
    ServerProcess.flushLogs();
    System.err.println("mini-redis: " + why);
    Runtime.getRuntime().halt(FAILURE); // a shutdown hook would change the status to success
  }
}

package io.miniredis.standalone;

import io.miniredis.server.MiniRedis;
import io.miniredis.server.command.Commands;
import io.miniredis.server.config.CommandLine;
import io.miniredis.server.config.FileErrors;
import io.miniredis.server.engine.stats.RedisVersion;
import io.miniredis.server.persistence.AofCheck;
import io.miniredis.server.persistence.RdbCheck;
import io.miniredis.server.settings.ConfigException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.Security;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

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
          "jdk.httpserver.maxConnections",
          "16", // to the endpoint of metrics-port
          "sun.net.httpserver.idleInterval",
          "10",
          "sun.net.inetaddr.ttl",
          "1", // a node may come back under its name, with another address
          "sun.net.httpserver.maxReqHeaderSize",
          "8192");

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
    if (args.length > 0 && args[0].equals("check-rdb")) {
      checkRdb(args);
      return;
    }
    if (args.length > 0 && args[0].equals("check-aof")) {
      checkAof(args);
      return;
    }
    try {
      CommandLine line = CommandLine.parse(List.of(args));
      switch (line.action()) {
        case HELP -> System.out.print(CommandLine.help());
        case VERSION -> System.out.println(versionLine());
        case SERVE -> ServerProcess.serve(line.configure(System.in, System.getenv()));
      }
    } catch (ConfigException | IllegalArgumentException e) {
      fail(String.valueOf(e.getMessage()));
    } catch (UncheckedIOException e) {
      fail(FileErrors.describe(e));
    }
  }

  /** The line of redis-server, since test tools compare its version. */
  private static String versionLine() {
    return String.format(
        Locale.ROOT,
        "Redis server v=%s sha=00000000:0 malloc=jvm bits=64 build=mini-redis-%s",
        RedisVersion.TEXT,
        MiniRedis.version());
  }

  /** Runs {@code check-rdb}. The exit status is 0 if the file is intact, else 1. */
  private static void checkRdb(String[] args) {
    if (args.length != 2) {
      System.err.println("usage: mini-redis check-rdb FILE");
      Runtime.getRuntime().halt(FAILURE);
    }
    if (!RdbCheck.check(Path.of(args[1]), System.out::println)) {
      System.out.flush();
      Runtime.getRuntime().halt(FAILURE);
    }
  }

  /** Runs {@code check-aof}. The exit status is 0 if all files are intact, else 1. */
  private static void checkAof(String[] args) {
    AofCheck.Task task = aofTask(args);
    if (task == null) {
      System.err.println(
          "usage: mini-redis check-aof [--fix | --truncate-to-timestamp SECONDS] FILE");
      Runtime.getRuntime().halt(FAILURE);
      return;
    }
    Path file = Path.of(args[args.length - 1]);
    if (!AofCheck.check(file, Commands.table(), task, System.out::println)) {
      System.out.flush();
      Runtime.getRuntime().halt(FAILURE);
    }
  }

  private static AofCheck.@Nullable Task aofTask(String[] args) {
    if (args.length == 2) {
      return AofCheck.Task.check();
    }
    if (args.length == 3 && args[1].equals("--fix")) {
      return AofCheck.Task.fix();
    }
    boolean truncates = args.length == 4 && args[1].equals("--truncate-to-timestamp");
    return truncates && args[2].matches("[0-9]{1,18}")
        ? AofCheck.Task.truncate(Long.parseLong(args[2]))
        : null;
  }

  private static void fail(String why) {
    ServerProcess.flushLogs();
    System.err.println("mini-redis: " + why);
    Runtime.getRuntime().halt(FAILURE); // a shutdown hook would change the status to success
  }
}

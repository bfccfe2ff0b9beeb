package io.miniredis.it.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.it.MiniRedisProcess;
import io.miniredis.testkit.ChildProcess;
import io.miniredis.testkit.FreePorts;
import io.miniredis.testkit.Launcher;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import redis.clients.jedis.Jedis;

/** A server that {@code bin/mini-redis} starts with the JVM flags that it chooses, or the jar. */
public final class LaunchedServer implements AutoCloseable {
  private static final Path ROOT = Path.of(System.getProperty("mini-redis.root", "."));
  private static final int PATIENCE_MILLIS = 120_000;

  final String javaOptions;
  final boolean byScript;
  private final Path home;
  private final Path directory;
  private final int port = FreePorts.next();

  @SuppressWarnings("NullAway.Init") // set by start
  private ChildProcess process;

  /** Installs the script and the jar, with an empty start-up cache that the JVM ignores. */
  public static void install(Path home) throws IOException {
    Path bin = Files.createDirectories(home.resolve("bin"));
    for (String script : List.of("mini-redis", "java-home")) {
      Files.copy(
          ROOT.resolve("bin").resolve(script),
          bin.resolve(script),
          StandardCopyOption.COPY_ATTRIBUTES);
    }
    Path jar = Files.copy(MiniRedisProcess.jar(), home.resolve("mini-redis.jar"));
    Files.setLastModifiedTime(jar, FileTime.fromMillis(0));
    Files.createFile(home.resolve("mini-redis-" + Runtime.version() + ".cache"));
  }

  LaunchedServer(Path home, Path directory, String javaOptions) {
    this(home, directory, javaOptions, true);
  }

  LaunchedServer(Path home, Path directory, String javaOptions, boolean byScript) {
    this.byScript = byScript;
    this.home = home;
    this.directory = directory;
    this.javaOptions = javaOptions;
  }

  /**
   * Starts a process with an append-only file. It loads the snapshot if there is none yet.
   *
   * @param settings further arguments, which override the usual ones
   */
  LaunchedServer start(Object... settings) {
    Launcher launcher =
        byScript
            ? Launcher.of(home.resolve("bin/mini-redis"))
            : Launcher.of(Launcher.JDK.resolve("bin/java"), javaOptions.split(" ", -1))
                .arguments("-jar", home.resolve("mini-redis.jar"));
    process =
        launcher
            .arguments("--bind", "127.0.0.1", "--port", port)
            .arguments("--dir", directory, "--save", "", "--appendonly", "yes")
            .arguments("--enable-debug-command", "yes", "--auto-aof-rewrite-percentage", 0)
            .arguments(settings)
            .environment(
                Map.of("JAVA_HOME", Launcher.JDK.toString(), "MINI_REDIS_JAVA_OPTS", javaOptions))
            .start();
    return this;
  }

  void removeAppendOnlyFiles() throws IOException {
    Path files = directory.resolve("appendonlydir");
    if (Files.exists(files)) {
      try (Stream<Path> all = Files.list(files)) {
        for (Path file : all.toList()) {
          Files.delete(file);
        }
      }
    }
  }

  /** Waits until the data is loaded. */
  Jedis connect() {
    process.awaitOutput("Ready to accept connections");
    return new Jedis("127.0.0.1", port, PATIENCE_MILLIS);
  }

  /** Waits until the data is loaded. */
  TestClient client() {
    process.awaitOutput("Ready to accept connections");
    return new TestClient(port);
  }

  String log() {
    return process.output();
  }

  int awaitExit() {
    return process.awaitExit();
  }

  /** Sends SIGTERM, and checks that the server was healthy to its end. */
  void stop() {
    process.terminate().awaitExit(0);
    assertHealthy();
  }

  /** The limits must refuse a command before an allocation fails. */
  void assertHealthy() {
    assertThat(log()).doesNotContain("OutOfMemoryError", "Exception", "heap is exhausted");
  }

  @Override
  public void close() {
    process.close();
  }
}

package io.miniredis.it;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.contentOf;

import io.miniredis.testkit.Await;
import io.miniredis.testkit.ChildProcess;
import io.miniredis.testkit.Directories;
import io.miniredis.testkit.FreePorts;
import io.miniredis.testkit.Launcher;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The standalone server as a child process, on a free port of the loopback address with its own
 * directory. {@code -Dmini-redis.jar=FILE} names the jar; the build sets it.
 */
public final class MiniRedisProcess implements AutoCloseable {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  /**
   * A background job of a script ignores SIGINT, its children inherit that, and a JVM cannot undo
   * it. GNU's env can; macOS has Perl for it. Both replace themselves with the program.
   */
  private static final List<String> WITH_DEFAULT_SIGINT =
      Stream.of(
              List.of("env", "--default-signal=INT"),
              List.of("perl", "-e", "$SIG{INT} = 'DEFAULT'; exec @ARGV"))
          .filter(MiniRedisProcess::canRun)
          .findFirst()
          .orElse(List.of());

  private final Launcher launcher;
  private ChildProcess process;
  private final int port;
  private final Path directory;

  private MiniRedisProcess(Launcher launcher, int port, Path directory, String... arguments) {
    this.directory = directory;
    this.port = port;
    this.launcher = launcher.arguments("--port", port, "--dir", directory, arguments);
    process = this.launcher.start();
  }

  /**
   * Starts the server again after its end, with the same port and files; returns when it answers.
   */
  public void restart() {
    process.close();
    process = launcher.start();
    answering();
  }

  /**
   * Starts a server; returns when it answers PING.
   *
   * @param arguments further command-line arguments: {@code "--requirepass", "secret"}
   */
  public static MiniRedisProcess start(String... arguments) {
    return launch(arguments).answering();
  }

  /** Like {@link #start}, for the short run: too few starts to pay for an archive of classes. */
  public static MiniRedisProcess startCold(String... arguments) {
    return launch(Launcher.of(java()), arguments).answering();
  }

  /** Like {@link #start}, with a configuration file before the other arguments. */
  public static MiniRedisProcess startWithFile(Path file, String... arguments) {
    return launchWithFile(file, arguments).answering();
  }

  /** Starts a server without waiting for it. */
  public static MiniRedisProcess launch(String... arguments) {
    return launch(Map.of(), List.of(), List.of(), arguments);
  }

  /** Like {@link #launch}, with environment variables and JVM flags. */
  public static MiniRedisProcess launch(
      Map<String, String> environment, List<String> flags, String... arguments) {
    return launch(environment, flags, List.of(), arguments);
  }

  /** Like {@link #launch}, with a configuration file before the other arguments. */
  public static MiniRedisProcess launchWithFile(Path file, String... arguments) {
    return launch(Map.of(), List.of(), List.of(file.toString()), arguments);
  }

  private static MiniRedisProcess launch(
      Map<String, String> environment,
      List<String> flags,
      List<String> first,
      String... arguments) {
    return launch(
        Launcher.of(WITH_DEFAULT_SIGINT, quickJava(flags), first).environment(environment),
        arguments);
  }

  private static MiniRedisProcess launch(Launcher launcher, String... arguments) {
    try {
      return new MiniRedisProcess(
          launcher, FreePorts.next(), Files.createTempDirectory("mini-redis-it"), arguments);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * The classes of a member's start, which halve the time of further starts, also of a single
   * server. Creates them once for a jar.
   */
  private static synchronized Path classArchive() throws IOException {
    Path archive = jar().resolveSibling("tests-" + Runtime.version() + ".jsa");
    if (archive.toFile().lastModified() > jar().toFile().lastModified()) {
      return archive;
    }
    Path directory = Files.createTempDirectory(jar().getParent(), "archive");
    Launcher launcher =
        Launcher.of(java("-XX:ArchiveClassesAtExit=" + directory.resolve("classes")));
    int port = FreePorts.next();
    try (MiniRedisProcess server =
        new MiniRedisProcess(launcher, port, directory, "--cluster-nodes", "127.0.0.1:" + port)
            .answering()) {
      Await.patiently("the member leads", () -> runsCommonCommands(port));
      server.terminate();
      return Files.move(directory.resolve("classes"), archive, StandardCopyOption.ATOMIC_MOVE);
    }
  }

  /** A member closes the connections of writers when its role changes. */
  private static boolean runsCommonCommands(int port) {
    try (TestClient client = new TestClient(port).timeout(PATIENCE)) {
      return client.send("EVAL", "return redis.call('SET', 'key', 'value')", "0").equals("+OK")
          && client.send("SET", "key", "value").equals("+OK")
          && client.send("INFO", "everything").contains("# Server");
    } catch (UncheckedIOException closed) {
      return false;
    }
  }

  private static boolean canRun(List<String> prefix) {
    try {
      return Launcher.of(prefix, "true").tryRun().status() == 0;
    } catch (UncheckedIOException notInstalled) {
      return false;
    }
  }

  private static List<String> java(Object... flags) {
    return Launcher.java(flags, "-jar", jar()).command();
  }

  /**
   * The command line before the server's own arguments, with further flags for the JVM. It names an
   * archive of classes, which the JVM ignores if the flags do not fit.
   */
  public static List<String> quickJava(Object... flags) {
    try {
      return java("-Xlog:cds*=off", "-XX:SharedArchiveFile=" + classArchive(), flags);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The standalone jar. */
  public static Path jar() {
    Path jar =
        Path.of(
            System.getProperty("mini-redis.jar", "distribution/standalone/target/mini-redis.jar"));
    if (!Files.isRegularFile(jar)) {
      throw new IllegalStateException("no " + jar.toAbsolutePath() + ": run `mvn verify`");
    }
    return jar.toAbsolutePath();
  }

  public int port() {
    return port;
  }

  /** The data directory. */
  public Path directory() {
    return directory;
  }

  public ChildProcess process() {
    return process;
  }

  /** The output so far. */
  public String log() {
    return process.output();
  }

  /** Waits until the process exits, and returns its exit status. */
  public int awaitExit() {
    return process.awaitExit();
  }

  /** Sends SIGTERM, and returns the exit status. */
  public int terminate() {
    return process.terminate().awaitExit();
  }

  @Override
  public void close() {
    process.close();
    try {
      Directories.delete(directory);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Waits until the server answers and has loaded its data. */
  public MiniRedisProcess answering() {
    return answering(this::log);
  }

  /** Waits for the line of readiness in this file. A server replies to PING before it logs that. */
  public MiniRedisProcess answering(Path logFile) {
    return answering(() -> Files.exists(logFile) ? contentOf(logFile.toFile(), UTF_8) : "");
  }

  private MiniRedisProcess answering(Supplier<String> log) {
    try {
      process.await("accept connections", () -> log.get().contains("Ready to accept connections"));
      return this;
    } catch (AssertionError e) {
      close();
      throw e;
    }
  }
}

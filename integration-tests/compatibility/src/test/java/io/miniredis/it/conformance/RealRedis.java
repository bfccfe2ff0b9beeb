package io.miniredis.it.conformance;

import io.miniredis.testkit.FreePorts;
import io.miniredis.testkit.Programs;
import io.miniredis.testkit.TestRequirements;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A real redis-server as a child process, with its own directory and without persistence. {@code
 * -Dconformance.redis=FILE} names the program; by default it is {@code redis-server} on the PATH.
 */
final class RealRedis implements TestServer {
  /** The version that our replies are compared with. */
  static final String REFERENCE = "8.8";

  private static final long START_TIMEOUT_NANOS = 10_000_000_000L;
  private final Process process;
  private final int port;
  private final Path directory;

  private RealRedis(Process process, int port, Path directory) {
    this.process = process;
    this.port = port;
    this.directory = directory;
  }

  /** Returns the program. Skips the test if it is missing, or not of the reference version. */
  static Path program() {
    String chosen = System.getProperty("conformance.redis", "");
    if (!chosen.isEmpty() && !Files.isExecutable(Path.of(chosen))) {
      throw new IllegalArgumentException("-Dconformance.redis names no program: " + chosen);
    }
    Path program = chosen.isEmpty() ? Programs.require("redis-server") : Path.of(chosen);
    String version = Programs.version(program);
    TestRequirements.that(
        Programs.compareVersions(version, REFERENCE) == 0,
        program + " has version " + version + ": set -Dconformance.redis to Redis " + REFERENCE);
    return program;
  }

  /** Starts the reference version, or skips the test: see {@link #program}. */
  static RealRedis start() {
    return start(program(), List.of());
  }

  /**
   * Starts a server.
   *
   * @param settings further arguments of the command line: {@code --appendonly yes --dir ...}
   */
  static RealRedis start(Path program, List<String> settings) {
    try {
      for (int attempt = 1; ; attempt++) {
        RealRedis server = launch(program, settings);
        if (server.answers()) {
          return server;
        }
        String log = Files.readString(server.directory.resolve("log"));
        server.close();
        if (attempt == 3) {
          throw new IOException(program + " does not start: " + log);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static RealRedis launch(Path program, List<String> settings) throws IOException {
    int port = FreePorts.next();
    Path directory = Files.createTempDirectory("conformance-redis");
    List<String> words = new ArrayList<>(List.of(program.toString()));
    words.addAll(List.of("--port", Integer.toString(port), "--bind", "127.0.0.1", "--save", ""));
    words.addAll(List.of("--enable-debug-command", "yes", "--enable-module-command", "yes"));
    words.addAll(List.of("--dir", directory.toString()));
    words.addAll(settings);
    Process process =
        new ProcessBuilder(words)
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("log").toFile())
            .start();
    return new RealRedis(process, port, directory);
  }

  private boolean answers() {
    long deadline = System.nanoTime() + START_TIMEOUT_NANOS;
    while (!endsWithin(5) && System.nanoTime() < deadline) {
      try (RawConnection rawConnection = new RawConnection(port)) {
        if (rawConnection.call("PING").raw().equals("+PONG\r\n")) { // otherwise it is still loading
          return true;
        }
      } catch (IOException notYet) {
        continue;
      }
    }
    return false;
  }

  private boolean endsWithin(long millis) {
    try {
      return process.waitFor(millis, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return true;
    }
  }

  @Override
  public int port() {
    return port;
  }

  @Override
  public void close() {
    process.destroyForcibly();
    try {
      process.waitFor();
      for (String name : List.of("log", "dump.rdb")) {
        Files.deleteIfExists(directory.resolve(name));
      }
      Files.deleteIfExists(directory);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (IOException leftBehind) {
      throw new UncheckedIOException(leftBehind);
    }
  }
}

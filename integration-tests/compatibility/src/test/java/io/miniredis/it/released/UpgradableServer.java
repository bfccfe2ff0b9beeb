package io.miniredis.it.released;

import static java.util.Objects.requireNonNull;

import io.miniredis.testkit.Checkout;
import io.miniredis.testkit.ChildProcess;
import io.miniredis.testkit.FreePorts;
import io.miniredis.testkit.Launcher;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The port, the directory and the settings of a server, with which any version can start. */
final class UpgradableServer implements AutoCloseable {
  private final int port = FreePorts.next();
  private final int busPort = FreePorts.next();
  private final Path directory;
  private final List<Object> settings = new ArrayList<>();
  private @Nullable Checkout version;
  private @Nullable ChildProcess process;

  UpgradableServer(Path directory) throws IOException {
    this.directory = Files.createDirectories(directory);
    configure("--bind", "127.0.0.1", "--port", port, "--dir", directory);
    configure("--io-threads", 2, "--enable-debug-command", "local");
  }

  /** Adds arguments for all later starts. */
  UpgradableServer configure(Object... arguments) {
    settings.addAll(List.of(arguments));
    return this;
  }

  /** Starts a version, without waiting for it. */
  void launch(Checkout version) {
    close();
    this.version = version;
    process = Launcher.java("-Xmx512m", "-jar", version.jar(), settings).start();
  }

  /** Starts a version, and returns when it has loaded its data, and takes writes. */
  void start(Checkout version) {
    launch(version);
    process()
        .awaitOutput("Ready to accept connections")
        .await("take writes", () -> send("DEL", "absent").equals(":0"));
  }

  /** Sends SIGTERM, and waits for a clean exit. */
  void stop() {
    process().terminate().awaitExit(0);
  }

  ChildProcess process() {
    return requireNonNull(process, "the server was never started");
  }

  int port() {
    return port;
  }

  Path directory() {
    return directory;
  }

  /** Its entry in {@code cluster-nodes}. */
  String address() {
    return "127.0.0.1:" + port + "@" + busPort;
  }

  TestClient connect() {
    return new TestClient(port).timeout(Duration.ofSeconds(90));
  }

  /** Sends a command on a new connection. */
  String send(String... words) {
    try (TestClient client = connect()) {
      return client.send(words);
    }
  }

  /** A number of {@code INFO cluster}; -1 if the reply lacks it. */
  long clusterInfo(String field) {
    return send("INFO", "cluster")
        .lines()
        .filter(line -> line.startsWith(field + ":"))
        .mapToLong(line -> Long.parseLong(line.substring(field.length() + 1).strip()))
        .findFirst()
        .orElse(-1);
  }

  @Override
  public void close() {
    if (process != null) {
      process.close();
    }
  }

  @Override
  public String toString() {
    return "the server on port " + port + ", of " + version;
  }
}

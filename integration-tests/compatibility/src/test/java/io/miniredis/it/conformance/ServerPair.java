package io.miniredis.it.conformance;

import io.miniredis.server.MiniRedis;
import java.nio.file.Path;
import java.util.List;

/**
 * Our server and a real one, both empty.
 *
 * <p>{@code -Dconformance.ours} replaces our server: by the port of a running one, or by the file
 * of a redis-server, which checks the cases themselves.
 */
record ServerPair(TestServer ours, TestServer real) implements AutoCloseable {
  /** Starts both. Skips the test without {@linkplain RealRedis#program the reference}. */
  static ServerPair start() {
    RealRedis real = RealRedis.start();
    return new ServerPair(startOurs(), real);
  }

  /** Starts our server or its replacement. */
  static TestServer startOurs() {
    return startOurs(MiniRedis.builder());
  }

  static TestServer startOurs(MiniRedis.Builder builder) {
    String chosen = System.getProperty("conformance.ours", "");
    if (chosen.matches("\\d+")) {
      return new RunningServer(Integer.parseInt(chosen));
    }
    return chosen.isEmpty()
        ? OurServer.start(builder)
        : RealRedis.start(Path.of(chosen), List.of());
  }

  @Override
  public void close() {
    ours.close();
    real.close();
  }

  /** A running server that is not started or stopped here. */
  private record RunningServer(int port) implements TestServer {
    @Override
    public void close() {}
  }
}

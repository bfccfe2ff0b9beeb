package io.miniredis.junit;

import io.miniredis.server.MiniRedis;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionContext;

/** A server with its system properties, and the test that currently uses it. */
final class RunningServer implements AutoCloseable {
  private final MiniRedis.Builder builder;
  private final DataFiles dataFiles;
  private final @Nullable Baselines baselines;
  private final Map<String, @Nullable String> before = new LinkedHashMap<>();
  private final AtomicReference<@Nullable String> test = new AtomicReference<>();
  private volatile MiniRedis server;
  private volatile boolean closed;

  RunningServer(
      MiniRedis.Builder builder,
      DataFiles dataFiles,
      boolean reset,
      Map<String, Function<MiniRedis, String>> properties) {
    this.builder = builder;
    this.dataFiles = dataFiles;
    baselines = reset ? Baselines.of(this::startedServer) : null;
    server = builder.start();
    try {
      properties.forEach(this::set);
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  private void set(String name, Function<MiniRedis, String> value) {
    String text = value.apply(server);
    if (text == null) {
      throw new IllegalArgumentException("the system property " + name + " has no value");
    }
    before.put(name, System.setProperty(name, text));
  }

  /** The server. */
  MiniRedis server() {
    return server;
  }

  /** The baselines; null if the server is not reset. */
  @Nullable Baselines baselines() {
    return baselines;
  }

  /** Whether a test has closed the server, or sent SHUTDOWN. */
  boolean hasEnded() {
    return !server.isRunning() && !server.isDown();
  }

  /** The server, which starts again if a test has left it stopped. */
  MiniRedis startedServer() {
    if (server.isDown()) {
      server.bringUp();
    }
    return server;
  }

  /** Resets the server for a class, if configured. */
  void beginClass(ExtensionContext context) {
    if (baselines != null) {
      baselines.beginClass(context);
    }
  }

  /**
   * Resets the server for a test, if configured.
   *
   * @throws IllegalStateException if another test is using the server
   */
  void beginTest(ExtensionContext context) {
    if (baselines == null) {
      return;
    }
    String id = context.getUniqueId();
    String other = test.compareAndExchange(null, id);
    if (other != null) {
      throw new IllegalStateException(
          "two tests use one server at the same time, and it is reset before each: "
              + other
              + " and "
              + id
              + ". Give each test its own server (scope METHOD, or an instance field),"
              + " run them sequentially (@ResourceLock, @Execution), or disable the reset.");
    }
    baselines.beginTest(context);
  }

  /** Marks the server as unused. */
  void endTest(String id) {
    if (id.equals(test.get())) {
      test.set(null);
    }
  }

  /** Replaces the server by a new one at the same address if a test has closed it. */
  void replaceIfEnded() {
    if (closed || startedServer().isRunning()) {
      return;
    }
    MiniRedis old = server;
    if (old.port() != 0) {
      builder.port(old.port());
    }
    if (old.tlsPort() != 0) {
      builder.tlsPort(old.tlsPort());
    }
    try {
      old.close(); // returns when the server has stopped and its ports are free
    } finally {
      server = builder.start();
    }
  }

  /** Stops the server and restores the previous system properties. */
  @Override
  public void close() {
    closed = true;
    restore(before);
    try {
      server.close();
    } finally {
      dataFiles.close();
    }
  }

  /** Restores system properties; null stands for an absent one. */
  static void restore(Map<String, @Nullable String> before) {
    before.forEach(
        (name, value) -> {
          if (value == null) {
            System.clearProperty(name);
          } else {
            System.setProperty(name, value);
          }
        });
  }
}

package io.miniredis.spring.boot;

import io.miniredis.server.MiniRedis;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.io.DefaultResourceLoader;
import org.springframework.core.io.Resource;

/**
 * The server of a Spring context, and the temporary copies of its data files. It starts at its
 * first use.
 */
final class ContextServer {
  private static final Logger LOG = LoggerFactory.getLogger(ContextServer.class);

  private final ConfigurableEnvironment environment;
  private final List<Path> copies = new ArrayList<>();
  private @Nullable MiniRedis server;
  private boolean isStarting;
  private boolean isClosed;

  ContextServer(ConfigurableEnvironment environment) {
    this.environment = environment;
  }

  /**
   * Returns the server, after starting it if necessary.
   *
   * @return null during the start: its settings may refer to the application's values
   * @throws RuntimeException if a setting is invalid, or a data file is missing or damaged
   */
  synchronized @Nullable MiniRedis start() {
    if (server == null && !isStarting) {
      if (isClosed) {
        throw new IllegalStateException("Mini-Redis does not start for a closed Spring context");
      }
      isStarting = true;
      try {
        server = start(MiniRedisProperties.of(environment));
      } finally {
        isStarting = false;
      }
    }
    return server;
  }

  private MiniRedis start(MiniRedisProperties properties) {
    MiniRedis.Builder builder = properties.builder();
    for (String location : properties.load()) {
      builder.load(file(new DefaultResourceLoader().getResource(location)));
    }
    MiniRedis started = builder.start();
    LOG.info(
        "Mini-Redis listens on {}:{} until this Spring context is closed, in place of the Redis of"
            + " spring.data.redis.*; mini-redis.enabled=false turns that off. Its data is {}",
        started.host(),
        started.port(),
        properties.dataLocation());
    return started;
  }

  /** The server; null if it has not started. */
  synchronized @Nullable MiniRedis started() {
    return server;
  }

  synchronized void takeBaseline() {
    if (server != null && server.isRunning()) {
      server.setBaseline(server.snapshot());
    }
  }

  /** Returns the file of a resource; copies it first if it is in a jar. */
  private Path file(Resource resource) {
    try {
      if (resource.isFile()) {
        return resource.getFile().toPath();
      }
      Path copy = Files.createTempFile("mini-redis-seed", null);
      copies.add(copy);
      try (InputStream in = resource.getInputStream();
          var out = Files.newOutputStream(copy)) {
        in.transferTo(out);
      }
      return copy;
    } catch (IOException e) {
      throw new UncheckedIOException("mini-redis.load: " + e.getMessage(), e);
    }
  }

  private void deleteCopies() {
    for (Path copy : copies) {
      try {
        Files.deleteIfExists(copy);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  synchronized void close() {
    isClosed = true;
    if (server != null) {
      server.close();
    }
    deleteCopies();
  }
}

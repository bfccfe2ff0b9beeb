package io.miniredis.spring.boot;

import io.miniredis.junit.ApplicationServer;
import io.miniredis.server.MiniRedis;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.io.DefaultResourceLoader;
import org.springframework.core.io.Resource;
import org.springframework.util.ClassUtils;

/**
 * The server of a Spring context, and the temporary copies of its data files. It starts at its
 * first use. A context that an annotated test starts by hand uses the server of that test instead.
 */
final class ContextServer {
  private static final Logger LOG = LoggerFactory.getLogger(ContextServer.class);

  private final ConfigurableEnvironment environment;
  private final List<Path> copies = new ArrayList<>();
  private @Nullable MiniRedis server;
  private @Nullable Object ofAnnotation; // a server, a cluster or a group, which JUnit stops
  private boolean isStarting;
  private boolean isClosed;

  ContextServer(ConfigurableEnvironment environment) {
    this.environment = environment;
  }

  private static boolean hasJUnitIntegration() {
    ClassLoader loader = ContextServer.class.getClassLoader();
    return ClassUtils.isPresent("org.junit.jupiter.api.Test", loader)
        && ClassUtils.isPresent("io.miniredis.junit.ApplicationServer", loader);
  }

  /** Called on the thread that starts the context. A second server would fail no assertion. */
  synchronized void joinCallingTest() {
    if (hasJUnitIntegration()) {
      Optional<ApplicationServer> annotated = ApplicationServer.ofCallingTest();
      ofAnnotation = annotated.isPresent() ? annotated.get().instance() : null;
    }
  }

  /**
   * Returns the server, after starting it if necessary.
   *
   * @return null during the start: its settings may refer to the application's values
   * @throws RuntimeException if a setting is invalid, or a data file is missing or damaged
   */
  synchronized @Nullable MiniRedis start() {
    if (ofAnnotation instanceof MiniRedis joined) {
      MiniRedisProperties.refuseAll(environment, "the test's annotation");
      return joined;
    }
    if (ofAnnotation != null) {
      throw new IllegalStateException(
          "this Spring context would get a server of its own, not the cluster or replication group"
              + " of the test's annotation. Start it with @SpringBootTest, or pass it the address"
              + " and mini-redis.enabled=false");
    }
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
    if (hasJUnitIntegration()) {
      ApplicationServer.addToRun(started);
    }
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

package io.miniredis.server.cluster.simulation;

import io.miniredis.server.engine.memory.BacklogLimiter;
import io.miniredis.server.value.cache.DiskCache;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The place for the jobs on disk of one run of a server. Its files are real. */
final class SimulatedCache implements DiskCache.Host {
  private final DiskCache cache;
  private @Nullable Path directory;

  SimulatedCache(BacklogLimiter backlog) {
    cache = backlog.cache();
    cache.use(this);
  }

  @Override
  public Path directory() throws IOException {
    if (directory == null) {
      directory = Files.createTempDirectory("simulation");
    }
    return directory;
  }

  @Override
  public void inBackground(Runnable task) {
    task.run();
  }

  @Override
  public void damaged(String problem) {
    throw new AssertionError(problem);
  }

  void delete() {
    cache.retainOnly(Set.of());
    if (directory != null) {
      try (var files = Files.newDirectoryStream(directory)) {
        for (Path file : files) {
          Files.delete(file);
        }
        Files.delete(directory);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}

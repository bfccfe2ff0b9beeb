package io.miniredis.server.persistence;

import io.miniredis.server.config.type.FileErrors;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.persistence.disk.Disk;
import io.miniredis.server.value.cache.DiskCache;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The directory of a server's {@link DiskCache}: {@code queue-cache-ID} in {@code dir}, or a {@link
 * TemporaryDirectory} if the server has no files. It is created for the first file, and deleted
 * when the server stops. Thread-safe.
 *
 * <p>Servers may share {@code dir}, so each one draws an ID, and locks its directory before it
 * creates it. One that is not locked is the leftover of a crash.
 */
final class CacheDirectory implements DiskCache.Host {
  private static final Logger LOG = LoggerFactory.getLogger(CacheDirectory.class);
  private static final String PREFIX = "queue-cache-";

  private final Engine engine;
  private final Disk disk;
  private final PersistenceLifecycle lifecycle;
  private @Nullable Path parent;
  private @Nullable Path path;
  private @Nullable Closeable lock;
  private @Nullable TemporaryDirectory temporary;
  private volatile boolean isClosed;

  CacheDirectory(Engine engine, Disk disk, PersistenceLifecycle lifecycle) {
    this.engine = engine;
    this.disk = disk;
    this.lifecycle = lifecycle;
  }

  /** Chooses the server's {@code dir}, and deletes the leftovers there. Call it before a load. */
  synchronized void placeIn(Path directory) {
    parent = directory;
    try {
      for (String name : disk.list(directory)) {
        if (name.startsWith(PREFIX) && name.matches(PREFIX + "[0-9a-f-]{36}")) {
          deleteUnlessLocked(directory.resolve(name));
        }
      }
    } catch (IOException e) {
      LOG.debug("{} cannot be listed", directory, e); // the load reports that
    }
  }

  private void deleteUnlessLocked(Path leftover) {
    if (Files.isDirectory(leftover, LinkOption.NOFOLLOW_LINKS)) {
      try (Closeable _ = disk.lock(leftover)) {
        delete(leftover);
      } catch (IOException e) {
        LOG.debug("{} belongs to another server", leftover, e);
      }
    }
  }

  private void delete(Path directory) {
    try {
      for (String name : disk.list(directory)) {
        disk.delete(directory.resolve(name));
      }
      disk.delete(directory);
    } catch (IOException e) {
      LOG.warn(
          "The cache files in {} are no longer needed, but cannot be deleted: {}",
          directory,
          FileErrors.describe(e));
    }
  }

  @Override
  public synchronized Path directory() throws IOException {
    if (isClosed) {
      throw new IOException("the server has stopped");
    }
    if (parent == null) {
      if (temporary == null) {
        temporary = new TemporaryDirectory(PREFIX + UUID.randomUUID(), () -> {});
      }
      temporary.create();
      return temporary.path();
    }
    if (path == null) {
      Path own = parent.resolve(PREFIX + UUID.randomUUID());
      lock = disk.lock(own);
      path = own;
    }
    disk.ownerOnly().createDirectory(path);
    return path;
  }

  @Override
  public void inBackground(Runnable task) {
    engine.scheduler().background("mini-redis-cache").execute(task);
  }

  /** The data may lack jobs now, so it must not replace the files that have them. */
  @Override
  public void damaged(String problem) {
    if (!isClosed) {
      LOG.error(
          "{}. Exiting without a final snapshot; a restart rebuilds the cache from the data files."
              + " If this happens again, check the disk",
          problem);
      lifecycle.abandon();
      engine.serverControl().fail();
    }
  }

  /** Deletes the cache for good. No command runs any more. */
  void close() {
    isClosed = true;
    DiskCache cache = engine.memory().backlog().cache();
    if (cache.isInUse()) {
      cache.retainOnly(Set.of());
    }
    cache.deleteGarbage();
    deleteDirectory();
  }

  private synchronized void deleteDirectory() {
    if (temporary != null) {
      temporary.close();
    }
    if (path != null) {
      try (Closeable _ = lock) {
        delete(path);
      } catch (IOException e) {
        LOG.warn("A lock cannot be released: {}", FileErrors.describe(e));
      }
      path = null;
    }
  }
}

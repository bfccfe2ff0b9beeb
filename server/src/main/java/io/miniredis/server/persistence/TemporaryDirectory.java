package io.miniredis.server.persistence;

import io.miniredis.server.config.type.FileErrors;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Comparator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The data directory of a server that was given none. It is created on first need, and deleted when
 * the server stops. Thread-safe.
 */
final class TemporaryDirectory {
  private static final Logger LOG = LoggerFactory.getLogger(TemporaryDirectory.class);

  private final Path path;
  private final Runnable onCreation;
  private boolean exists;
  private boolean isClosed;

  /**
   * @param id random, so that no other server has it
   * @param onCreation runs once, before any call of {@link #create} returns
   */
  TemporaryDirectory(String id, Runnable onCreation) {
    this.path =
        Path.of(System.getProperty("java.io.tmpdir"), "mini-redis-" + id)
            .toAbsolutePath()
            .normalize();
    this.onCreation = onCreation;
  }

  Path path() {
    return path;
  }

  synchronized boolean exists() {
    return exists;
  }

  /** Creates it, unless that has happened. Returns why that has failed, or null. */
  @Nullable String tryToCreate() {
    try {
      create();
      return null;
    } catch (IOException e) {
      return "no 'dir' is set, and a temporary directory cannot be created: "
          + FileErrors.describe(e);
    }
  }

  /** Creates it for this user alone, unless that has happened. It never adopts an existing one. */
  synchronized void create() throws IOException {
    if (isClosed) {
      throw new IOException("the server has stopped");
    }
    if (exists) {
      return;
    }
    if (path.getFileSystem().supportedFileAttributeViews().contains("posix")) {
      Files.createDirectory(
          path, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    } else {
      Files.createDirectory(path);
    }
    exists = true;
    onCreation.run();
  }

  /** Deletes it with its files, for good. */
  synchronized void close() {
    isClosed = true;
    if (!exists) {
      return;
    }
    exists = false;
    try (Stream<Path> files = Files.walk(path)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(file);
      }
    } catch (IOException | UncheckedIOException e) {
      LOG.warn("The temporary directory {} cannot be deleted: {}", path, FileErrors.describe(e));
    }
  }
}

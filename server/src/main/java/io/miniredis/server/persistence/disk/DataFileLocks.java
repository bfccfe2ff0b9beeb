package io.miniredis.server.persistence.disk;

import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.config.type.FileErrors;
import io.miniredis.server.settings.ConfigException;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Locks the files that this server writes: the snapshot, whose path can change, and the append-only
 * file, which stays the same. Servers may share a directory, but no such file.
 */
public final class DataFileLocks {
  private static final Logger LOG = LoggerFactory.getLogger(DataFileLocks.class);

  private final Config config;
  private final Disk disk;
  private final Map<Path, Closeable> locks = new ConcurrentHashMap<>();
  private volatile @Nullable Path appendOnly;

  public DataFileLocks(Config config, Disk disk) {
    this.config = config;
    this.disk = disk;
  }

  /** The directory of the data files. */
  public Path directory() {
    return config.get(Settings.DIR).toAbsolutePath().normalize();
  }

  /** The path of the snapshot. */
  public Path snapshot() {
    return directory().resolve(config.get(Settings.DBFILENAME));
  }

  /**
   * Locks the files that the configuration lets the server write by itself, and follows its
   * changes.
   *
   * @throws IOException if another server uses a file; the one-line message contains it
   */
  public void begin() throws IOException {
    appendOnly =
        directory()
            .resolve(
                appendOnlyName(
                    config.get(Settings.APPENDDIRNAME), config.get(Settings.APPENDFILENAME)));
    lockConfiguredFiles();
    config.onChange(Settings.DIR, directory -> follow());
    config.onChange(Settings.DBFILENAME, name -> follow());
    config.onChange(Settings.SAVE, points -> follow());
    config.onChange(Settings.APPENDONLY, on -> follow());
  }

  /** The name of the lock. Append-only files of different names may share their directory. */
  public static String appendOnlyName(String directory, String file) {
    return directory + (file.equals(Settings.APPENDFILENAME.defaultValue()) ? "" : "-" + file);
  }

  private void lockConfiguredFiles() throws IOException {
    if (config.get(Settings.APPENDONLY)) {
      lockAppendOnly();
    }
    if (!config.get(Settings.SAVE).isEmpty()) {
      lockSnapshot(snapshot());
    }
  }

  private void follow() {
    try {
      lockConfiguredFiles();
    } catch (IOException e) {
      throw new ConfigException(FileErrors.describe(e));
    }
  }

  /** Locks the snapshot, and releases an earlier one. Must be called before it is written. */
  public void lockSnapshot(Path file) throws IOException {
    lock(file);
    releaseAllBut(file, appendOnly);
  }

  /** Locks the append-only file. Must be called before it is written. */
  public void lockAppendOnly() throws IOException {
    if (appendOnly != null) {
      lock(appendOnly);
    }
  }

  private void lock(Path file) throws IOException {
    try {
      locks.computeIfAbsent(file, this::acquire);
    } catch (UncheckedIOException e) {
      throw new IOException(FileErrors.describe(e), e);
    }
  }

  private Closeable acquire(Path file) {
    try {
      return disk.lock(file);
    } catch (IOException e) {
      throw new UncheckedIOException(FileErrors.describe(e), e);
    }
  }

  /** Whether another running server has locked a file. */
  public boolean isHeldByAnother(Path file) {
    try {
      if (!locks.containsKey(file)) {
        disk.lock(file).close();
      }
      return false;
    } catch (IOException e) {
      return true;
    }
  }

  /** Releases all locks. */
  public void release() {
    releaseAllBut(null, null);
  }

  private void releaseAllBut(@Nullable Path one, @Nullable Path other) {
    locks
        .entrySet()
        .removeIf(held -> {
          boolean goes = !held.getKey().equals(one) && !held.getKey().equals(other);
          if (goes) {
            release(held.getValue());
          }
          return goes;
        });
  }

  private static void release(Closeable lock) {
    try {
      lock.close();
    } catch (IOException e) {
      LOG.warn("A lock cannot be released: {}", FileErrors.describe(e));
    }
  }
}

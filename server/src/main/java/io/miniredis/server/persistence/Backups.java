package io.miniredis.server.persistence;

import static java.util.Objects.requireNonNull;

import io.miniredis.server.config.table.Settings;
import io.miniredis.server.config.type.FileErrors;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.persistence.aof.AofImport;
import io.miniredis.server.persistence.aof.AppendOnlyFile;
import io.miniredis.server.persistence.aof.BackupFiles;
import io.miniredis.server.persistence.disk.DataException;
import io.miniredis.server.persistence.disk.Disk;
import io.miniredis.server.persistence.disk.LoadLimit;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The online backups of a server, one at a time. Methods that change the state wait for the disk,
 * and throw a {@link CommandError} in the wrong state. Their callers must not hold locks of shards.
 */
public final class Backups {
  private static final Logger LOG = LoggerFactory.getLogger(Backups.class);

  private record Storage(Disk disk, PersistenceJobs jobs, AppendOnlyFile.Bases bases) {}

  private final Engine engine;
  private final Runnable prepare;
  private final AtomicBoolean busy = new AtomicBoolean(); // starting or cleaning up
  private volatile @Nullable Storage storage;
  private volatile @Nullable Backup backup;
  private @Nullable Backup expired; // confined to the cron

  /**
   * @param prepare {@linkplain #enable enables} backups on first need, or throws a {@link
   *     CommandError}
   */
  Backups(Engine engine, Runnable prepare) {
    this.prepare = prepare;
    this.engine = engine;
  }

  /** Allows backups, once the data is loaded. */
  void enable(Disk disk, PersistenceJobs jobs, AppendOnlyFile.Bases bases) {
    storage = new Storage(disk, jobs, bases);
    engine.serverCron().alsoAtEachTick(this::expire);
  }

  /** Aborts a running backup, because the server ends. */
  void end() {
    Backup current = backup;
    if (current != null) {
      current.abort("the server shut down");
      current.unlock();
    }
  }

  /** Makes a running backup fail. It does not wait, so the caller may hold locks of shards. */
  void invalidate(String reason) {
    Backup current = backup;
    if (current != null) {
      current.invalidate(reason);
    }
  }

  /** Waits until a backup that a replacement of the data has aborted has deleted its files. */
  public void awaitInvalidated() {
    Backup current = backup;
    if (current != null) {
      current.awaitIfInvalidated();
    }
  }

  public Backup.Status status() {
    Backup current = backup;
    return current == null ? Backup.Status.IDLE : current.status();
  }

  /** Starts a backup into the backup directory, which must be empty. */
  public void start() throws IOException {
    Storage to = reserve();
    try {
      if (status().state() == Backup.State.SEALED) {
        throw CommandError.of("ERR A sealed backup exists, use BACKUP CLEANUP first");
      }
      Path directory = directory();
      if (!to.disk.list(directory).isEmpty()) {
        throw CommandError.of("ERR The backup directory is not empty");
      }
      BackupFiles files = new BackupFiles(engine, to.disk, directory);
      Backup next = new Backup(engine.clock(), files, to.disk.lock(directory));
      inBackground(() -> next.run(to.jobs, to.bases));
      backup = next;
    } finally {
      busy.set(false);
    }
  }

  /** Completes the backup with all changes so far. */
  public void seal() throws IOException {
    Backup current = backup;
    if (current == null || current.status().state() != Backup.State.INCREMENTING) {
      throw CommandError.of("ERR No backup is ready to be sealed");
    }
    Backup.Status outcome = current.seal();
    if (outcome.state() != Backup.State.SEALED) {
      throw new IOException(outcome.error());
    }
  }

  /** Cancels the running backup, and deletes its files. */
  public void abort() {
    Backup current = backup;
    if (current == null || !current.status().isRunning()) {
      throw CommandError.of("ERR No backup is in progress");
    }
    current.abort("aborted by BACKUP ABORT");
  }

  /**
   * Deletes the files of the last backup, also of one before a restart. Fails while the backup
   * belongs to another running server.
   */
  public void cleanUp() throws IOException {
    Storage to = reserve();
    try {
      List<Path> sealed = status().files(); // `dir` may have changed since
      Path directory = sealed.isEmpty() ? directory() : sealed.get(0).resolveSibling("");
      Backup last = backup;
      if (last != null) {
        last.unlock();
      }
      Closeable lock = to.disk.lock(directory);
      try (lock) {
        new BackupFiles(engine, to.disk, directory).delete();
      }
      backup = null;
    } finally {
      busy.set(false);
    }
  }

  private Storage reserve() {
    prepare.run();
    Storage to = storage;
    if (to == null) {
      throw Persistence.NOT_STARTED;
    }
    if (busy.compareAndSet(false, true)) {
      if (!status().isRunning()) {
        return to;
      }
      busy.set(false);
    }
    throw CommandError.of("ERR A backup is in progress");
  }

  private Path directory() {
    String name = engine.config().get(Settings.BACKUPDIRNAME);
    if (name.equalsIgnoreCase(engine.config().get(Settings.APPENDDIRNAME))) {
      throw CommandError.of("ERR backupdirname and appenddirname must differ");
    }
    return engine.config().get(Settings.DIR).toAbsolutePath().normalize().resolve(name);
  }

  /** Cleans up a backup that was sealed {@code backup-sealed-ttl} ago. */
  private void expire() {
    Backup current = backup;
    if (current == null || current == expired || current.status().state() != Backup.State.SEALED) {
      return;
    }
    long ttl = TimeUnit.SECONDS.toMillis(engine.config().integer(Settings.BACKUP_SEALED_TTL));
    if (ttl > 0 && engine.clock().millis() - current.status().sealed() >= ttl) {
      expired = current;
      inBackground(() -> {
        try {
          cleanUp();
        } catch (IOException | CommandError e) {
          LOG.warn("The expired backup cannot be deleted: {}", FileErrors.describe(e));
        }
      });
    }
  }

  private void inBackground(Runnable work) {
    engine.scheduler().background("mini-redis-backup").execute(work);
  }

  /**
   * The file that {@code preload-file} names; null if the setting is empty.
   *
   * @throws DataException if it does not exist
   */
  @Nullable Path preloadFile() throws DataException {
    String source = engine.config().get(Settings.PRELOAD_FILE);
    if (source.isEmpty()) {
      return null;
    }
    Path file =
        engine.config().get(Settings.DIR).resolve(source.substring(source.indexOf(':') + 1));
    if (!Files.isRegularFile(file)) {
      throw new DataException(file, "No such file, but preload-file names it");
    }
    return file;
  }

  /** Loads the file of {@code preload-file}, without changing it. */
  void preload(AppendOnlyFile.Bases bases, LoadLimit limit) throws IOException {
    Path file = requireNonNull(preloadFile());
    LOG.info("Loading {} instead of the data files, because of preload-file", file);
    AofImport files = new AofImport(engine, bases, limit);
    if (!AofImport.isManifest(file.toString())) {
      files.load(file, true);
    } else if (!files.loadManifest(file)) {
      throw new DataException(
          file,
          "the backup is incomplete or not sealed. To load it anyway, use it as appenddirname");
    }
  }
}

package io.miniredis.server.persistence;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.MINUTES;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.miniredis.protocol.Docs;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.config.type.FileErrors;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.memory.MemoryPurpose;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.persistence.backup.BackupDirectory;
import io.miniredis.server.persistence.backup.BackupManifest;
import io.miniredis.server.persistence.backup.BackupWriter;
import io.miniredis.server.persistence.backup.SnapshotDecoding;
import io.miniredis.server.persistence.backup.StoredBackup;
import io.miniredis.server.persistence.disk.DataException;
import io.miniredis.server.persistence.disk.Disk;
import io.miniredis.server.settings.ConfigException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes a backup every {@code backup-interval}, verifies it, and only then deletes the oldest.
 *
 * <p>Each member of a group does this for itself, whatever its role. So the members agree on
 * nothing, a failover changes nothing, and every machine that survives has backups. The directory
 * is the only state: the next backup is due an interval after the newest intact one in it.
 *
 * <p>One thread at a time has the <em>turn</em>, and with it the directory.
 */
public final class BackupScheduler {
  private static final Logger LOG = LoggerFactory.getLogger(BackupScheduler.class);
  private static final String NO_DIRECTORY =
      "this server keeps its data in memory only: set dir or backup-dir for backups";
  private static final long SCAN_NANOS = MINUTES.toNanos(1);
  private static final long FIRST_RETRY_NANOS = SECONDS.toNanos(5);
  private static final int MAX_DOUBLINGS = 6;

  /** Loading, a restore or an election delays a backup. A longer delay counts as a failure. */
  private static final long MAX_DEFERRAL_NANOS = MINUTES.toNanos(10);

  /** The space that a backup leaves to the data files, beside that for one more snapshot. */
  private static final long RESERVED_BYTES = 128 << 20;

  /**
   * The figures for INFO.
   *
   * @param lastSuccessSeconds the time of the newest intact backup, since the epoch; 0 without one
   * @param ageSeconds of that backup; without one, the time since the start
   */
  public record Figures(
      int intervalSeconds,
      long lastSuccessSeconds,
      long ageSeconds,
      long bytes,
      int consecutiveFailures,
      long failures) {}

  private final Engine engine;
  private final Persistence persistence;
  private final Disk disk;
  private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
  private final AtomicReference<CompletableFuture<Boolean>> turn =
      new AtomicReference<>(CompletableFuture.completedFuture(true));
  private final AtomicInteger consecutiveFailures = new AtomicInteger();
  private final AtomicLong failures = new AtomicLong();
  private volatile @Nullable BackupSource source;
  private volatile @Nullable BackupManifest newest;
  private volatile boolean writing;
  private volatile long nextScanNanos;
  private volatile long nextAttemptNanos;
  private long undelayedNanos; // confined to the cron: when no backup was waiting for the data

  // confined to the turn
  private final Set<Path> verified = new HashSet<>();
  private final Set<Path> damaged = new HashSet<>();
  private final Set<Path> foreign = new HashSet<>();
  private @Nullable Closeable lock;
  private @Nullable BackupDirectory locked;

  BackupScheduler(Engine engine, Persistence persistence, Disk disk) {
    this.engine = engine;
    this.persistence = persistence;
    this.disk = disk;
  }

  /**
   * Begins to follow the schedule, until the engine ends.
   *
   * @throws ConfigException if there is a schedule, but no place for backups
   */
  public void start(BackupSource from) {
    engine
        .config()
        .follow(
            Settings.BACKUP_INTERVAL,
            seconds -> {
              if (seconds > 0 && !hasDirectory()) {
                throw new ConfigException(NO_DIRECTORY);
              }
            });
    long now = engine.clock().nanos();
    nextScanNanos = now;
    nextAttemptNanos = now;
    undelayedNanos = now;
    source = from;
    engine.atEnd(this::end);
    if (hasDirectory()) {
      engine.serverCron().alsoAtEachTick(this::tick);
    }
  }

  private boolean hasDirectory() {
    return persistence.directoryIfAny() != null
        || !engine.config().get(Settings.BACKUP_DIR).equals(Settings.BACKUP_DIR.defaultValue());
  }

  private BackupDirectory directory() {
    Path dir = engine.config().workingDirectory().toAbsolutePath();
    return new BackupDirectory(
        disk, dir.resolve(engine.config().get(Settings.BACKUP_DIR)).normalize());
  }

  public boolean isWriting() {
    return writing;
  }

  public Figures figures() {
    BackupManifest last = newest;
    long age =
        last == null ? engine.uptimeMillis() : engine.clock().millis() - last.time().toEpochMilli();
    return new Figures(
        engine.config().integer(Settings.BACKUP_INTERVAL),
        last == null ? 0 : last.time().getEpochSecond(),
        MILLISECONDS.toSeconds(Math.max(0, age)),
        last == null ? 0 : last.bytes(),
        consecutiveFailures.get(),
        failures.get());
  }

  // ---- the schedule

  private void tick() {
    long now = engine.clock().nanos();
    if (!turn.get().isDone()) {
      return;
    }
    if (now - nextScanNanos >= 0 && (isScheduled() || newest != null)) {
      inBackground(this::scanQuietly);
    } else if (!isDue()) {
      undelayedNanos = now;
    } else if (now - nextAttemptNanos >= 0
        && (refusal() == null || now - undelayedNanos >= MAX_DEFERRAL_NANOS)) {
      inBackground(this::attemptQuietly);
    }
  }

  private boolean isScheduled() {
    return engine.config().integer(Settings.BACKUP_INTERVAL) > 0;
  }

  /** A backup from the future, by a clock that was wrong, must not stop the schedule. */
  private boolean isDue() {
    BackupManifest last = newest;
    long interval = SECONDS.toMillis(engine.config().integer(Settings.BACKUP_INTERVAL));
    return interval > 0
        && (last == null
            || Math.abs(engine.clock().millis() - last.time().toEpochMilli()) >= interval);
  }

  private @Nullable String refusal() {
    String refusal = requireNonNull(source).refusal();
    return refusal == null ? engine.readGate().refusal() : refusal;
  }

  private void inBackground(Runnable work) {
    CompletableFuture<Boolean> own = tryTurn();
    if (own == null) {
      return;
    }
    try {
      engine
          .scheduler()
          .background("mini-redis-backup")
          .execute(() -> {
            try {
              work.run();
            } finally {
              own.complete(true);
            }
          });
    } catch (OutOfMemoryError e) { // no more threads
      failed(e);
      own.complete(true);
    }
  }

  private @Nullable CompletableFuture<Boolean> tryTurn() {
    CompletableFuture<Boolean> last = turn.get();
    CompletableFuture<Boolean> own = new CompletableFuture<>();
    return last.isDone() && !ended.isDone() && turn.compareAndSet(last, own) ? own : null;
  }

  // ---- one backup

  /**
   * Writes a backup now, after a running one, and returns its directory once it is verified. Must
   * not be called on an event loop, or with a shard locked.
   *
   * @throws CommandError if the server has no place for backups
   */
  public Path create() throws IOException {
    if (source == null || !hasDirectory()) {
      throw CommandError.of("ERR " + NO_DIRECTORY);
    }
    CompletableFuture<Boolean> own = tryTurn();
    for (; own == null; own = tryTurn()) {
      CompletableFuture.anyOf(ended, turn.get()).join();
      requireRunning();
    }
    try {
      return attempt();
    } finally {
      own.complete(true);
    }
  }

  private void requireRunning() throws IOException {
    if (ended.isDone()) {
      throw new IOException("the server is shutting down");
    }
  }

  private void attemptQuietly() {
    try {
      attempt();
    } catch (IOException e) {
      LOG.debug("The cause of the failed backup", e);
    }
  }

  private Path attempt() throws IOException {
    writing = true;
    try {
      requireFit();
      BackupDirectory directory = lockDirectory();
      StoredBackup backup = writeAndVerify(directory);
      verified.add(backup.directory());
      newest = backup.manifest();
      LOG.info(
          "The backup {} is written and verified: {} keys, {} bytes",
          backup.directory(),
          backup.manifest().keys(),
          backup.manifest().bytes());
      deleteOldest(directory, backup.manifest().origin().lineage());
      consecutiveFailures.set(0);
      return backup.directory();
    } catch (IOException | RuntimeException | OutOfMemoryError e) {
      failed(e);
      throw e instanceof IOException io ? io : new IOException(FileErrors.describe(e), e);
    } finally {
      writing = false;
    }
  }

  private void requireFit() throws IOException {
    String refusal = requireNonNull(source).refusal();
    if (refusal != null) {
      throw new IOException(refusal);
    }
  }

  private void failed(Throwable cause) {
    if (ended.isDone()) {
      return;
    }
    int doublings = Math.min(consecutiveFailures.get(), MAX_DOUBLINGS);
    nextAttemptNanos = engine.clock().nanos() + (FIRST_RETRY_NANOS << doublings);
    LOG.error(
        "The backup to {} has failed, and the older ones are kept: {}. See "
            + Docs.URL
            + "docs/guides/backup.md",
        directory().path(),
        FileErrors.describe(cause));
    failures.incrementAndGet();
    consecutiveFailures.incrementAndGet();
  }

  /** Two servers with one directory would delete each other's backups. */
  private BackupDirectory lockDirectory() throws IOException {
    BackupDirectory directory = directory();
    if (!disk.exists(directory.path())) {
      unlock();
      disk.makeDirectory(directory.path());
    }
    if (!directory.equals(locked)) {
      unlock();
      lock = disk.lock(directory.path().resolve("backup-dir"));
      locked = directory;
    }
    return directory;
  }

  private void unlock() throws IOException {
    locked = null;
    if (lock != null) {
      lock.close();
      lock = null;
    }
  }

  private StoredBackup writeAndVerify(BackupDirectory directory) throws IOException {
    try {
      BackupWriter files =
          new BackupWriter(disk, directory.temporary(), spaceCheck(directory.path()));
      StoredBackup backup =
          new BackupCapture(engine, persistence, requireNonNull(source)).write(files, ended);
      verify(backup);
      requireFit(); // an alarm may have found the data wrong meanwhile
      return directory.publish(backup);
    } finally {
      try {
        BackupWriter.delete(disk, directory.temporary());
      } catch (IOException e) {
        LOG.debug("The next backup deletes {}", directory.temporary(), e);
      }
    }
  }

  /** A full disk stops the writes of a server, and all members would fill theirs together. */
  private BackupWriter.SpaceCheck spaceCheck(Path directory) {
    Path data = persistence.directoryIfAny();
    if (data == null || !isOnSameDisk(data, directory)) {
      return written -> {};
    }
    return written -> {
      long usable = disk.usableBytes(directory);
      if (usable < RESERVED_BYTES + written + engine.memory().backlog().volume().reserve()) {
        throw new IOException(
            "the disk has only "
                + (usable >> 20)
                + " MiB left, which the data files need. Delete old backups and lower backup-keep,"
                + " or put backup-dir on another disk");
      }
    };
  }

  private static boolean isOnSameDisk(Path one, Path other) {
    try {
      return Files.getFileStore(one).name().equals(Files.getFileStore(other).name());
    } catch (IOException e) {
      return true; // the table of mounts is hidden
    }
  }

  private void verify(StoredBackup backup) throws IOException {
    backup.verifyChecksums();
    backup.settings();
    SnapshotDecoding decoding =
        new SnapshotDecoding(
            bytes -> bytes <= engine.memory().room(MemoryPurpose.WORKING) / 2, ended::isDone);
    if (!decoding.run(backup)) {
      LOG.warn(
          "The heap has no room to decode a large value of the new backup, so only the checksums"
              + " verify the rest. mini-redis check-backup decodes all of it");
    }
  }

  // ---- the directory

  /** A group that has lost its log and started over must not push out the backups of its data. */
  private void deleteOldest(BackupDirectory directory, String lineage) throws IOException {
    List<Path> intact = new ArrayList<>();
    for (Path path : scan(directory)) {
      if (StoredBackup.open(disk, path).manifest().origin().lineage().equals(lineage)) {
        intact.add(path);
      } else if (foreign.add(path)) {
        LOG.warn("The backup {} is of another group, and is kept until you delete it", path);
      }
    }
    int keep = engine.config().integer(Settings.BACKUP_KEEP);
    for (int i = intact.size() - 1; i >= keep; i--) {
      directory.delete(intact.get(i));
      LOG.info("Deleted the backup {}, since backup-keep is {}", intact.get(i), keep);
    }
  }

  private void scanQuietly() {
    try {
      scan(directory());
    } catch (IOException e) {
      newest = null; // so a backup is due, and reports the cause
    } finally {
      nextScanNanos = engine.clock().nanos() + SCAN_NANOS;
    }
  }

  /**
   * Finds the complete backups, the newest first. That one must pass its checksums, if this process
   * has not written it. Damaged ones neither count nor are deleted.
   */
  private List<Path> scan(BackupDirectory directory) throws IOException {
    List<Path> all = directory.list();
    verified.retainAll(all);
    damaged.retainAll(all);
    List<Path> intact = new ArrayList<>();
    BackupManifest first = null;
    for (Path path : all) {
      try {
        if (!damaged.contains(path)) {
          StoredBackup backup = StoredBackup.open(disk, path);
          if (first == null && !verified.contains(path)) {
            backup.verifyChecksums();
            verified.add(path);
          }
          first = first == null ? backup.manifest() : first;
          intact.add(path);
        }
      } catch (DataException e) {
        damaged.add(path);
        LOG.error(
            "{}. This backup is damaged and will be ignored: delete it", FileErrors.describe(e));
      } catch (IOException e) {
        LOG.warn("Ignoring the backup {}, which cannot be read: {}", path, FileErrors.describe(e));
      }
    }
    newest = first;
    return intact;
  }

  /** Cancels a running backup, which keeps the directory locked until it has ended. */
  private void end() {
    ended.complete(true);
    var unused = turn.get().thenRun(this::unlockQuietly);
  }

  private void unlockQuietly() {
    try {
      unlock();
    } catch (IOException e) {
      LOG.debug("The lock of backup-dir cannot be released", e);
    }
  }
}

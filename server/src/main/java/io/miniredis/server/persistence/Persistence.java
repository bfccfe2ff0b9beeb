package io.miniredis.server.persistence;

import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.ReadGate;
import io.miniredis.server.engine.clock.Timeouts;
import io.miniredis.server.engine.memory.BacklogLimiter;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.persistence.PersistenceLifecycle.State;
import io.miniredis.server.persistence.aof.AppendOnlyFile;
import io.miniredis.server.persistence.disk.DataFileLocks;
import io.miniredis.server.persistence.disk.Disk;
import io.miniredis.server.persistence.disk.LoadLimit;
import io.miniredis.server.persistence.snapshot.DataVersions;
import io.miniredis.server.persistence.snapshot.FunctionStore;
import io.miniredis.server.persistence.snapshot.RdbLoader;
import io.miniredis.server.persistence.start.AppendOnlyMode;
import io.miniredis.server.persistence.start.DataDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The persistence of one server: loads the data at the start, and writes snapshots and the
 * append-only file while the server runs and when it ends.
 *
 * <p>A server starts in one of three ways: {@link DirectoryStart} with its own files, {@link
 * TemporaryStart} without a directory, or {@link MemberStart} as a member of a group. The first two
 * open an {@link AppendOnlyLog}. {@link PersistenceLifecycle} has the states, and {@link
 * PersistenceCron} starts the jobs.
 */
public final class Persistence {
  private static final Logger LOG = LoggerFactory.getLogger(Persistence.class);

  static final CommandError NOT_STARTED =
      CommandError.of("ERR this server has not opened its data files yet");
  private static final String NO_COMMIT = "no majority has confirmed this leader";
  private static final long CONFIRMATION_SECONDS = 5;

  final Engine engine;
  final FunctionStore functionStore;
  final PersistenceJobs jobs;
  final PersistenceLifecycle lifecycle = new PersistenceLifecycle();
  final DataFileLocks locks;
  final SaveStatus saveStatus;
  final MisconfGuard misconfGuard;
  final DataVersions versions;
  final PersistenceCron cron;
  final CacheDirectory cacheDirectory;
  final AppendOnlyMode modeAtStart; // CONFIG SET must not change which file is loaded
  private final Disk disk;
  private final StallDetector stallDetector;
  private final SnapshotSaver snapshots;
  private final Backups backups;
  private final BackupScheduler backupScheduler;
  private final DataReplacer replacer;
  private volatile boolean hasFinalSnapshot;

  // Each is set at most once, by the way in which the server starts.
  private volatile ServerLog log = ServerLog.NONE;
  private volatile @Nullable TemporaryDirectory temporary;

  public Persistence(Engine engine, Disk disk, FunctionStore functionStore) {
    this.engine = engine;
    this.disk = disk;
    this.functionStore = functionStore;
    jobs = new PersistenceJobs(engine.scheduler());
    backups = new Backups(engine, () -> requireLog("BACKUP"));
    backupScheduler = new BackupScheduler(engine, this, disk);
    replacer = new DataReplacer(engine, functionStore, backups);
    modeAtStart = AppendOnlyMode.of(engine.config());
    locks = new DataFileLocks(engine.config(), disk);
    stallDetector = new StallDetector(disk, engine.tasks().detached());
    saveStatus = new SaveStatus(engine.clock());
    misconfGuard = new MisconfGuard(engine.config(), engine.writeRefusal(), saveStatus, this::log);
    versions = new DataVersions(engine.clock());
    snapshots = new SnapshotSaver(this);
    cron = new PersistenceCron(this);
    cacheDirectory = new CacheDirectory(engine, disk, lifecycle);
    engine.memory().backlog().cache().use(cacheDirectory);
  }

  /** The append-only file. */
  public ServerLog log() {
    return log;
  }

  /** The append-only file, for the jobs that write it; null if the server has none. */
  @Nullable AppendOnlyLog ownLog() {
    return log instanceof AppendOnlyLog own ? own : null;
  }

  /** The online backups. */
  public Backups backups() {
    return backups;
  }

  /** The verified backups in {@code backup-dir}. */
  public BackupScheduler backupScheduler() {
    return backupScheduler;
  }

  /** The waiting jobs on disk. */
  public BacklogLimiter backlog() {
    return engine.memory().backlog();
  }

  /** The operation that replaces all data. */
  public DataReplacer replacer() {
    return replacer;
  }

  /** The path of the snapshot. */
  public Path file() {
    return locks.snapshot();
  }

  // ---- the server starts

  /**
   * Rejects commands that need data until the server has {@linkplain #start started}, and locks its
   * data files until it has {@linkplain #end ended}.
   *
   * @throws IOException if another server uses a file; the one-line message contains it
   */
  public void prepare() throws IOException {
    new DirectoryStart(this).lockFiles();
  }

  /**
   * Loads the files that {@link DataDirectory} chooses, and starts to write files as configured. If
   * the server {@linkplain #end ends} meanwhile, nothing is written, and the files stay locked
   * until this returns. After a failure or such an end, clients get LOADING permanently.
   *
   * @throws IOException if a file cannot be loaded, or would be ignored; the one-line message
   *     contains it
   */
  public void start() throws IOException {
    new DirectoryStart(this).run();
  }

  /** See {@link TemporaryStart}, which replaces {@link #prepare} and {@link #start}. */
  public void startTemporary(boolean hasSavePoints) {
    TemporaryStart.run(this, hasSavePoints);
  }

  /** See {@link MemberStart}. */
  public void useGroupLog(boolean hasDirectory) {
    MemberStart.run(this, hasDirectory);
  }

  /**
   * Looks at the data files of a cluster node.
   *
   * @throws IOException if the node would ignore one; the one-line message contains it
   */
  public InitialData initialData() throws IOException {
    return MemberStart.findData(this);
  }

  TemporaryDirectory useTemporaryDirectory(Runnable onCreation) {
    TemporaryDirectory directory = new TemporaryDirectory(engine.identity().runId(), onCreation);
    engine.config().useTemporaryDirectory(directory.path());
    temporary = directory;
    return directory;
  }

  /**
   * Creates the temporary directory, if the server has one; returns why that has failed, or null.
   */
  private @Nullable String createDirectory() {
    TemporaryDirectory directory = temporary;
    return directory == null ? null : directory.tryToCreate();
  }

  AppendOnlyLog openLog() {
    AppendOnlyLog own = new AppendOnlyLog(this);
    log = own;
    return own;
  }

  void beginWriting(AppendOnlyLog own) {
    backups.enable(disk, jobs, own.bases());
    misconfGuard.followSettings();
    engine.serverCron().alsoAtEachTick(() -> cron.tick(own));
  }

  // ---- the server runs

  /**
   * Prepares for a command that writes append-only files.
   *
   * @throws CommandError on a server that can have none
   */
  private AppendOnlyLog requireLog(String command) {
    if (engine.cluster() != null) {
      throw CommandError.of(
          "ERR "
              + command
              + " is not supported on a node of a cluster or a replication group, which keeps its data in the Raft log. For a backup, use BACKUP CREATE, or set backup-interval");
    }
    requireSaveTarget();
    AppendOnlyLog own = ownLog();
    if (own == null) {
      throw NOT_STARTED;
    }
    return own;
  }

  /**
   * Prepares for a command that writes a snapshot.
   *
   * @throws CommandError if the temporary directory cannot be created
   */
  public void requireSaveTarget() {
    String failure = createDirectory();
    if (failure != null) {
      throw CommandError.of("ERR " + failure);
    }
  }

  /** The directory for temporary files; null if the server has none of its own. */
  public @Nullable Path directoryIfAny() {
    return engine.config().hasTemporaryDirectory() ? null : locks.directory();
  }

  /** The file system of the data. */
  public Disk disk() {
    return disk;
  }

  /** Notes a load of data that is in none of this server's files. */
  void loaded(RdbLoader.Outcome outcome) {
    saveStatus.loaded(outcome);
    versions.replaced();
  }

  /**
   * Replaces the data by the snapshot. The caller holds the locks of all shards.
   *
   * @param flushes whether the old data is removed first
   * @param merges whether the snapshot's keys replace existing ones; otherwise these are an error
   * @throws IOException if the file is missing, before anything is cleared; or if it cannot be
   *     loaded, possibly after a part of it. The one-line message contains the file
   */
  public void reloadSnapshot(boolean flushes, boolean merges) throws IOException {
    if (!disk.exists(file())) {
      throw new IOException(file() + " does not exist; the data is unchanged");
    }
    replacer.replace(
        flushes ? DataReplacer.Source.RELOAD : DataReplacer.Source.RELOAD_WITHOUT_FLUSH,
        () ->
            loadSnapshot(
                merges ? RdbLoader.Kind.MERGED : RdbLoader.Kind.WHOLE, LoadLimit.strict(engine)));
  }

  void loadSnapshot(RdbLoader.Kind kind, LoadLimit limit) throws IOException {
    long begin = engine.ticker().nanos();
    RdbLoader.Outcome outcome = RdbLoader.load(engine, functionStore, disk, file(), kind, limit);
    saveStatus.loaded(outcome);
    saveStatus.changesPersisted(engine.changes());
    LOG.info(
        "DB loaded from disk: {} seconds", SnapshotSaver.seconds(engine.ticker().nanos() - begin));
  }

  // ---- snapshots

  /**
   * Writes a snapshot. It is durable when this returns.
   *
   * @return false if it failed, which is logged, or another job is running; the previous snapshot
   *     is still there then
   */
  public boolean trySave() {
    return jobs.reserve(PersistenceJobs.Kind.SAVE) && snapshots.saveAndRelease();
  }

  /**
   * Waits until no other job is running, and then saves as {@link #trySave} does. The caller must
   * not hold locks of shards.
   */
  public boolean saveWhenIdle() {
    return jobs.await(PersistenceJobs.Kind.SAVE) && snapshots.saveAndRelease();
  }

  /**
   * Keeps the keys that FLUSHALL has deleted from returning after a crash, and removes them from
   * the disk: cancels a background save, rewrites an append-only file that {@linkplain
   * AppendOnlyLog#dropsHistory needs no history}, and replaces the snapshot if there are save
   * points.
   *
   * @param isNested whether a transaction or script is running, which must not be saved half done
   */
  public void datasetFlushed(boolean isNested) {
    jobs.cancel(PersistenceJobs.Kind.SAVE);
    if (!lifecycle.state().runsJobs() || engine.loading().isOn()) {
      return;
    }
    AppendOnlyLog own = ownLog();
    if (own != null && own.isAppending() && own.dropsHistory()) {
      runOrSchedule(PersistenceJobs.Kind.REWRITE, own::rewrite, isNested);
    }
    if (!engine.config().get(Settings.SAVE).isEmpty()) {
      runOrSchedule(PersistenceJobs.Kind.SAVE, snapshots::save, isNested);
    }
  }

  private void runOrSchedule(PersistenceJobs.Kind kind, Runnable job, boolean mustWait) {
    if (mustWait || !jobs.reserve(kind)) {
      jobs.schedule(kind);
      return;
    }
    try {
      job.run();
    } finally {
      jobs.release();
    }
  }

  /**
   * The end of a job that a command has already stopped, such as a save after FLUSHALL; null if
   * there is none.
   */
  public @Nullable CompletableFuture<?> cleanup() {
    return jobs.cleanup();
  }

  /**
   * Writes a snapshot in the background.
   *
   * @param schedules whether to do it later if another job is running
   */
  public JobStart saveInBackground(boolean schedules) {
    return saveInBackground(schedules, new CompletableFuture<>());
  }

  /**
   * As {@link #saveInBackground(boolean)}.
   *
   * @param begun if the job has started, completes as soon as later writes can no longer get into
   *     the snapshot, or when it has failed before that
   */
  public JobStart saveInBackground(boolean schedules, CompletableFuture<@Nullable Void> begun) {
    saveStatus.saveStarted();
    Runnable save =
        () -> {
          try {
            snapshots.saveInBackground(() -> begun.complete(null));
          } finally {
            begun.complete(null);
          }
        };
    return jobs.begin(PersistenceJobs.Kind.SAVE, save, schedules);
  }

  /**
   * Rewrites the append-only file in the background, or later if another job is running.
   *
   * @param mustWait whether to begin with the next tick at the earliest
   * @throws CommandError on a server that can have none
   */
  public JobStart rewriteInBackground(boolean mustWait) {
    AppendOnlyLog own = requireLog("BGREWRITEAOF");
    return mustWait ? jobs.later(PersistenceJobs.Kind.REWRITE) : own.rewriteInBackground();
  }

  /** Schedules a snapshot for the next tick. */
  public JobStart saveLater() {
    return jobs.later(PersistenceJobs.Kind.SAVE);
  }

  /**
   * Prepares the append-only file for a reset or restore: cancels a background job, and waits for
   * any other. The caller must not hold locks of shards.
   */
  public AofReplacement beginReplacement() {
    AofReplacement replacement = new AofReplacement(this);
    versions.replaced();
    return replacement;
  }

  // ---- the server ends

  /** Whether the server saves when it ends, unless SHUTDOWN has an option for it. */
  public boolean savesAtEnd() {
    return lifecycle.state().savesAtEnd()
        && !engine.config().get(Settings.SAVE).isEmpty()
        && !engine.config().hasTemporaryDirectory()
        && !(log.displacesSnapshots() && log.keepsAllWrites());
  }

  /**
   * Decides whether the final snapshot may be written. It may not if the server may not serve
   * reads, which is logged. In a group this waits for a few seconds.
   */
  public boolean admitFinalSave() {
    ReadGate gate = engine.readGate();
    String refusal = gate.awaitCurrent();
    if (refusal == null) {
      refusal =
          Timeouts.<@Nullable String>completeOnTimeout(
                  gate.confirm(), NO_COMMIT, CONFIRMATION_SECONDS, TimeUnit.SECONDS)
              .join();
    }
    if (refusal == null) {
      refusal = engine.writeRefusal().lineForReads();
    }
    if (refusal != null) {
      LOG.warn(
          "Exiting without a final snapshot, so {} is unchanged: this server may not serve reads ({})",
          file(),
          refusal);
    }
    return refusal == null;
  }

  /** Disables the final save: the caller has saved already, or must not. */
  public void disableSaveAtEnd() {
    lifecycle.skipFinalSave();
  }

  /**
   * Writes the final snapshot if configured, and ends the append-only file. No commands run any
   * more. While the server is still {@linkplain #start starting} this does nothing: {@code start}
   * then cleans up.
   *
   * @param timeoutMillis how long the disk may stall before the wait is abandoned
   * @return whether all data is written; failures are logged
   */
  public boolean end(long timeoutMillis) {
    State last = lifecycle.end();
    if (last == State.LOADING) {
      return true;
    }
    TemporaryDirectory directory = temporary;
    try {
      if (ownLog() == null && (directory == null || !directory.exists())) {
        jobs.cancelAny();
        cacheDirectory.close();
        locks.release();
        return true; // nothing to write, so no thread is needed
      }
      return stallDetector.runWithTimeout(
              () -> closeFiles(last), "The final save failed", timeoutMillis)
          == FinalSaveResult.DONE;
    } finally {
      if (directory != null) {
        directory.close();
      }
    }
  }

  /** Ends as {@link #end(long)} does, with a timeout of a minute. */
  boolean end() {
    return end(TimeUnit.MINUTES.toMillis(1));
  }

  /** Writes what is left to write after the given state. Returns whether all data is on disk. */
  boolean closeFiles(State last) {
    AppendOnlyLog own = ownLog();
    boolean whole = last != State.STUCK;
    if (last != State.STUCK && jobs.takeOver(PersistenceJobs.Kind.SAVE)) {
      try {
        whole = !lifecycle.state().savesAtEnd() || own == null || own.completeFirstBase();
        if (savesAtEnd()) {
          hasFinalSnapshot = snapshots.save();
          whole &= hasFinalSnapshot || log.keepsAllWrites();
        }
      } finally {
        lifecycle.finishEnding();
        jobs.end();
      }
    }
    whole &= own == null || own.close(last == State.STUCK, hasFinalSnapshot);
    backups.end();
    cacheDirectory.close();
    locks.release();
    return whole;
  }

  /**
   * Writes the final snapshot, and cancels a running background job.
   *
   * @param timeoutMillis how long the disk may stall, or a running command delay the snapshot,
   *     before the snapshot is aborted
   * @return the result; a failure is logged
   */
  public FinalSaveResult saveAtEnd(long timeoutMillis) {
    String failure = createDirectory();
    if (failure != null) {
      LOG.error("Cannot write the snapshot: {}", failure);
      return FinalSaveResult.FAILED;
    }
    LOG.info("Saving the final RDB snapshot before exiting.");
    lifecycle.beginFinalSave();
    FinalSaveResult saved =
        stallDetector.runWithTimeout(
            () -> jobs.takeOver(PersistenceJobs.Kind.SAVE) && snapshots.saveAndRelease(),
            "The final snapshot failed",
            timeoutMillis);
    hasFinalSnapshot = saved == FinalSaveResult.DONE;
    lifecycle.endFinalSave(saved);
    return saved;
  }

  /**
   * Ends the append-only file here, and disables the final save: for a script that cannot be
   * stopped, and whose changes must not be saved half done.
   */
  public void abandon(long timeoutMillis) {
    lifecycle.abandon();
    AppendOnlyFile aof = log.file();
    if (aof != null) {
      stallDetector.runWithTimeout(
          () -> {
            aof.close();
            return true;
          },
          "The end of the append-only file was not written",
          timeoutMillis);
    }
  }

  /** The figures for INFO. */
  public PersistenceInfo info() {
    AppendOnlyFile aof = log.file();
    // As in Redis, the file counts as on from the moment at which its first rewrite is scheduled.
    boolean isRewriteDue =
        jobs.isScheduled(PersistenceJobs.Kind.REWRITE)
            || jobs.current() == PersistenceJobs.Kind.REWRITE;
    boolean follows =
        aof != null && (aof.isOn() || aof.failure() != null || (isRewriteDue && aof.isWanted()));
    return saveStatus.info(
        jobs,
        engine.changes(),
        follows ? aof : null,
        engine.memory().disk().isFull(),
        log.displacesSnapshots());
  }

  /** The usable bytes in {@code dir}; empty unless the server writes data files by itself. */
  public OptionalLong freeDiskBytes() {
    return engine.config().get(Settings.APPENDONLY) || !engine.config().get(Settings.SAVE).isEmpty()
        ? OptionalLong.of(disk.usableBytes(locks.directory()))
        : OptionalLong.empty();
  }

  /** The time of the last snapshot, or of the start, in seconds since the epoch. */
  public long lastSaveSeconds() {
    return saveStatus.lastSaveSeconds();
  }
}

package io.miniredis.server.persistence;

import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Setting;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.config.type.FileErrors;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.ReadGate;
import io.miniredis.server.engine.clock.Timeouts;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.persistence.PersistenceLifecycle.State;
import io.miniredis.server.persistence.aof.AppendOnlyFile;
import io.miniredis.server.persistence.disk.DataException;
import io.miniredis.server.persistence.disk.DataFileLocks;
import io.miniredis.server.persistence.disk.Disk;
import io.miniredis.server.persistence.disk.LoadLimit;
import io.miniredis.server.persistence.snapshot.FileOwner;
import io.miniredis.server.persistence.snapshot.FunctionStore;
import io.miniredis.server.persistence.snapshot.RdbLoader;
import io.miniredis.server.persistence.snapshot.TemporarySnapshots;
import io.miniredis.server.persistence.start.AofLocation;
import io.miniredis.server.persistence.start.AppendOnlyMode;
import io.miniredis.server.persistence.start.DataDirectory;
import io.miniredis.server.persistence.start.DataVersions;
import io.miniredis.server.persistence.start.KnownSnapshot;
import io.miniredis.server.settings.ConfigException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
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
 * <p>A server starts in one of three ways: {@link #prepare} and {@link #start} with its own files,
 * {@link #startTemporary} without a directory, or {@link #useGroupLog} as a member of a group.
 * {@link PersistenceLifecycle} has the states, and {@link PersistenceCron} starts the jobs.
 */
public final class Persistence {
  private static final Logger LOG = LoggerFactory.getLogger(Persistence.class);

  static final CommandError NOT_STARTED =
      CommandError.of("ERR this server has not opened its data files yet");
  private static final String NO_COMMIT = "no majority has confirmed this leader";
  private static final long CONFIRMATION_SECONDS = 5;

  private final Engine engine;
  private final Disk disk;
  private final DataFileLocks locks;
  private final StallDetector stallDetector;
  private final SaveStatus saveStatus;
  private final MisconfGuard misconfGuard;
  private final SnapshotJobs snapshots;
  private final DataVersions versions;
  private final KnownSnapshot known;
  private final Backups backups;
  private final BackupScheduler backupScheduler;
  private final DataReplacer replacer;
  final FunctionStore functionStore;
  final PersistenceJobs jobs;
  private final PersistenceLifecycle lifecycle = new PersistenceLifecycle();
  private final PersistenceCron cron;
  private final AppendOnlyMode modeAtStart; // CONFIG SET must not change which file is loaded
  private volatile CompletableFuture<@Nullable Void> baseBegun = new CompletableFuture<>();

  // Each is set at most once, by the way in which the server starts.
  private volatile @Nullable AppendOnlyFile appendOnly;
  private volatile @Nullable TemporaryDirectory temporary;

  public Persistence(Engine engine, Disk disk, FunctionStore functionStore) {
    this.functionStore = functionStore;
    jobs = new PersistenceJobs(engine.scheduler());
    backups = new Backups(engine, () -> requireAppendOnlyFile("BACKUP"));
    backupScheduler = new BackupScheduler(engine, this, disk);
    replacer = new DataReplacer(engine, functionStore, backups);
    this.engine = engine;
    this.disk = disk;
    modeAtStart = AppendOnlyMode.of(engine.config());
    locks = new DataFileLocks(engine.config(), disk);
    stallDetector = new StallDetector(disk, engine.tasks().detached());
    saveStatus = new SaveStatus(engine.clock());
    misconfGuard =
        new MisconfGuard(engine.config(), engine.writeRefusal(), saveStatus, () -> appendOnly);
    versions = new DataVersions(engine.clock(), this::hasIntactAppendOnlyFile, this::syncedBytes);
    known = new KnownSnapshot(disk);
    snapshots =
        new SnapshotJobs(
            engine, functionStore, locks, disk, saveStatus, jobs, misconfGuard, versions, known);
    cron = new PersistenceCron(engine, this, lifecycle, saveStatus, versions);
  }

  /** The online backups. */
  public Backups backups() {
    return backups;
  }

  /** The verified backups in {@code backup-dir}. */
  public BackupScheduler backupScheduler() {
    return backupScheduler;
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
    engine.loading().begin(engine.clock().millis());
    locateAppendOnlyFile();
    locks.begin();
    if (!engine.config().get(Settings.SAVE).isEmpty()) {
      TemporarySnapshots.deleteUnfinished(disk, file());
    }
  }

  private void locateAppendOnlyFile() throws IOException {
    engine.config().put(Settings.APPENDDIRNAME, AofLocation.directoryName(engine.config(), disk));
  }

  /**
   * Starts a server that was given no directory, instead of {@link #prepare} and {@link #start}. It
   * loads nothing. Commands and settings that need files get a {@link TemporaryDirectory}: the
   * working directory belongs to the embedding program.
   *
   * @param hasSavePoints whether the user has set {@code save}; its default does not apply
   */
  public void startTemporary(boolean hasSavePoints) {
    Config config = engine.config();
    useTemporaryDirectory(() -> {
      openAppendOnlyFile();
      beginWriting();
      lifecycle.runWithoutLoading();
    });
    if (!hasSavePoints) {
      config.put(Settings.SAVE, List.of());
    }
    config.follow(Settings.SAVE, points -> createDirectoryIf(!points.isEmpty()));
    config.follow(Settings.APPENDONLY, this::createDirectoryIf);
    if (appendOnly != null) {
      LOG.warn(
          "No 'dir' is set, so the data files are temporary, and deleted when the server stops."
              + " To keep the data, set dir");
    }
    if (modeAtStart.appends() && jobs.await(PersistenceJobs.Kind.REWRITE)) {
      try {
        rewriteNow();
      } finally {
        jobs.release();
      }
    }
    cron.followAppendOnly();
  }

  private void useTemporaryDirectory(Runnable onCreation) {
    TemporaryDirectory directory = new TemporaryDirectory(engine.identity().runId(), onCreation);
    engine.config().useTemporaryDirectory(directory.path());
    temporary = directory;
  }

  private void createDirectoryIf(boolean isNeeded) {
    String failure = isNeeded ? createDirectory() : null;
    if (failure != null) {
      throw new ConfigException(failure);
    }
  }

  /**
   * Creates the temporary directory, if the server has one; returns why that has failed, or null.
   */
  private @Nullable String createDirectory() {
    TemporaryDirectory directory = temporary;
    try {
      if (directory != null) {
        directory.create();
      }
      return null;
    } catch (IOException e) {
      return "no 'dir' is set, and a temporary directory cannot be created: "
          + FileErrors.describe(e);
    }
  }

  /** Starts a cluster node, whose group's log replaces the files. It saves only on request. */
  public void useGroupLog(boolean hasDirectory) {
    reportUnusedSettings(hasDirectory);
    if (!hasDirectory) {
      useTemporaryDirectory(() -> {});
    }
    engine.serverCron().alsoAtEachTick(cron::saveIfScheduled);
    engine.config().put(Settings.APPENDONLY, false);
    engine.config().put(Settings.SAVE, List.of());
    engine.config().onChange(Settings.SAVE, points -> refuseFiles(!points.isEmpty()));
    engine.config().onChange(Settings.APPENDONLY, Persistence::refuseFiles);
  }

  private void reportUnusedSettings(boolean hasDirectory) {
    if (modeAtStart.appends()) {
      LOG.warn(
          "appendonly yes writes no append-only file on a member of a replication group or a"
              + " cluster: the Raft log has every write. Remove the setting once the data is"
              + " imported");
    }
    if (hasDirectory && !engine.config().get(Settings.SAVE).isEmpty()) {
      String message =
          "save {} writes no snapshots on a member of a replication group or a cluster: the"
              + " Raft log has every write. For backups, set backup-interval";
      if (isDefault(Settings.SAVE)) { // not atLevel: the program may bring SLF4J 1.7
        LOG.info(message, engine.config().text(Settings.SAVE));
      } else {
        LOG.warn(message, engine.config().text(Settings.SAVE));
      }
    }
  }

  /**
   * Looks at the data files of a cluster node.
   *
   * @throws IOException if the node would ignore one; the one-line message contains it
   */
  public InitialData initialData() throws IOException {
    locateAppendOnlyFile();
    return new InitialData(
        engine, this, disk, DataDirectory.ofMember(engine.config(), disk, locks, modeAtStart));
  }

  /**
   * Prepares for a command that writes append-only files.
   *
   * @throws CommandError on a server that can have none
   */
  public void requireAppendOnlyFile(String command) {
    if (engine.cluster() != null) {
      throw CommandError.of(
          "ERR "
              + command
              + " is not supported on a node of a cluster or a replication group, which keeps its data in the Raft log. For a backup, use BACKUP CREATE, or set backup-interval");
    }
    requireSaveTarget();
    if (appendOnly == null) {
      throw NOT_STARTED;
    }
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
    dataReplaced();
  }

  private void dataReplaced() {
    versions.replaced();
    known.dataReplaced();
  }

  private boolean isDefault(Setting<?> setting) {
    return engine.config().get(setting).equals(setting.defaultValue());
  }

  private static void refuseFiles(boolean wanted) {
    if (wanted) {
      throw new ConfigException(
          "a node of a cluster or a replication group keeps its data in the Raft log");
    }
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
    if (!lifecycle.beginLoading()) {
      return; // the server has ended
    }
    boolean succeeded = false;
    try {
      engine.loading().begin(engine.clock().millis());
      loadFiles(openAppendOnlyFile());
      cron.followAppendOnly();
      beginWriting();
      succeeded = true;
    } finally {
      if (!lifecycle.endLoading(succeeded)) {
        closeFiles(State.LOADING);
      }
    }
    if (lifecycle.state().runsJobs()) {
      engine.loading().end();
    }
  }

  private void loadFiles(AppendOnlyFile aof) throws IOException {
    DataDirectory found = DataDirectory.ofServer(engine.config(), disk, locks, modeAtStart);
    DataDirectory.Source source = found.forServer();
    boolean hasEvicted;
    try {
      hasEvicted = load(found, source, aof);
    } catch (DataException e) {
      throw e.withAdvice(found.howToStartWithout(source));
    }
    if (source == DataDirectory.Source.APPEND_ONLY_FILE) {
      found.keepSnapshotWithOtherWrites();
    }
    found.initialize(versions, source, engine.changes());
    known.loaded(found, source, engine.changes());
    boolean continues = source == DataDirectory.Source.APPEND_ONLY_FILE;
    if (modeAtStart.appends() && lifecycle.state() == State.LOADING) {
      startAppending(aof, continues, found);
      if (hasEvicted && continues) {
        // A command on an evicted key, appended to these files, would be replayed on its old
        // value.
        aof.stopUntilNewBase(new IOException("the file must be rewritten without evicted keys"));
      }
    }
    if (!aof.isWanted()) { // the setting may have changed while loading
      aof.end();
    } else if ((!aof.isOn() || (continues && found.needsNewBase()))
        && lifecycle.state() == State.LOADING) {
      rewriteNow();
    }
  }

  private AppendOnlyFile openAppendOnlyFile() {
    AppendOnlyFile aof =
        new AppendOnlyFile(engine, disk, bases(), new AppendFailureHandler(), locks.directory());
    appendOnly = aof;
    return aof;
  }

  private void beginWriting() {
    backups.enable(disk, jobs, bases());
    misconfGuard.followSettings();
    engine.serverCron().alsoAtEachTick(cron::tick);
  }

  private long syncedBytes() {
    AppendOnlyFile aof = appendOnly;
    return aof == null ? 0 : aof.syncedBytes();
  }

  private AppendOnlyFile.Bases bases() {
    return new AofBaseSnapshots(
        engine,
        functionStore,
        snapshot -> {
          jobs.cancelBy(snapshot::cancel);
          snapshot.dataVersion(versions.next(snapshot.changes()));
          known.describe(snapshot, FileOwner.of(engine.config()));
          baseBegun.complete(null);
        },
        saveStatus::loaded);
  }

  /** Returns whether keys were evicted. */
  private boolean load(DataDirectory found, DataDirectory.Source source, AppendOnlyFile aof)
      throws IOException {
    long begin = engine.ticker().nanos();
    LoadLimit limit = LoadLimit.atStart(engine, source != DataDirectory.Source.SNAPSHOT);
    switch (source) {
      case NOTHING -> LOG.debug("There is no snapshot at {}", file());
      case SNAPSHOT -> load(RdbLoader.Kind.WHOLE, limit);
      case RESTORE -> throw new IllegalStateException("only a member has a pending restore");
      case PRELOAD_FILE -> backups.preload(bases(), limit);
      case APPEND_ONLY_FILE -> {
        aof.load(limit);
        LOG.info(
            "DB loaded from append only file: {} seconds",
            SnapshotSaver.seconds(engine.ticker().nanos() - begin));
      }
    }
    Path preloaded = backups.preloadFile();
    return limit.finish(preloaded == null ? found.pathOf(source) : preloaded);
  }

  private void startAppending(AppendOnlyFile aof, boolean isLoaded, DataDirectory found)
      throws IOException {
    try {
      if (isLoaded) {
        aof.resume();
      } else {
        aof.startFromScratch();
        versions.baseWritten();
      }
      if (disk.exists(found.cleanStopFile)) {
        disk.delete(found.cleanStopFile); // only now: a crash before must repeat a restore
      }
    } catch (IOException e) {
      if (modeAtStart != AppendOnlyMode.BY_DEFAULT) {
        throw e;
      }
      throw new IOException(
          "cannot write the append-only file: "
              + FileErrors.describe(e)
              + ". Fix that, choose another directory with --dir, or disable persistence with"
              + " --save \"\"",
          e);
    }
    saveStatus.changesPersisted(engine.changes());
  }

  void endAppending() {
    AppendOnlyFile aof = appendOnly;
    if (aof != null) {
      endAndRecord(aof);
      misconfGuard.update();
    }
  }

  /** Ends the append-only file between two jobs, when one that is on has its base. */
  private void endAndRecord(AppendOnlyFile aof) {
    boolean isWhole = aof.isOn() && aof.failure() == null;
    aof.end();
    if (isWhole) {
      known.recordCleanStop(engine.changes());
    }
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
            load(merges ? RdbLoader.Kind.MERGED : RdbLoader.Kind.WHOLE, LoadLimit.strict(engine)));
  }

  private void load(RdbLoader.Kind kind, LoadLimit limit) throws IOException {
    long begin = engine.ticker().nanos();
    RdbLoader.Outcome outcome = RdbLoader.load(engine, functionStore, disk, file(), kind, limit);
    saveStatus.loaded(outcome);
    saveStatus.changesPersisted(engine.changes());
    LOG.info(
        "DB loaded from disk: {} seconds", SnapshotSaver.seconds(engine.ticker().nanos() - begin));
  }

  /** The append-only file; null before the server has {@linkplain #start started}. */
  public @Nullable AppendOnlyFile appendOnly() {
    return appendOnly;
  }

  /** Whether all changes so far are durable in the append-only file. */
  public boolean isDurable() {
    AppendOnlyFile aof = appendOnly;
    return aof != null && aof.isDurable(aof.position());
  }

  /**
   * Keeps the changes that a failing disk does not take from filling the heap. For a replica, which
   * cannot refuse its master's writes: beyond a limit they are dropped, and the file is rewritten
   * once the disk recovers. The caller must not hold locks of shards.
   *
   * @return false if there are too many, and a running job keeps them from being dropped for now
   */
  public boolean limitAppendOnlyBacklog() {
    AppendOnlyFile aof = appendOnly;
    if (aof == null || !aof.isStalledAtLimit()) {
      return true;
    }
    if (!jobs.reserve(PersistenceJobs.Kind.END)) {
      return false;
    }
    try {
      IOException failure = aof.failure();
      if (failure != null && aof.isStalledAtLimit()) {
        LOG.warn(
            "The append-only file in {} lacks {} bytes of the master's writes: {}. This replica"
                + " goes on in memory, and rewrites the file when the disk works; free disk space",
            locks.directory(),
            aof.pending(),
            failure.getMessage());
        aof.stopUntilNewBase(failure);
      }
      return true;
    } finally {
      jobs.release();
    }
  }

  /** Whether the append-only file is being written. */
  public boolean isAppending() {
    AppendOnlyFile aof = appendOnly;
    return aof != null && aof.isOn();
  }

  /** Whether the append-only file has all data, and is not about to be turned off. */
  public boolean hasWholeAppendOnlyFile() {
    AppendOnlyFile aof = appendOnly;
    return aof != null && aof.isOn() && aof.isWanted() && !aof.lacksFirstBase();
  }

  private boolean hasIntactAppendOnlyFile() {
    AppendOnlyFile aof = appendOnly;
    return hasWholeAppendOnlyFile() && aof != null && aof.failure() == null;
  }

  /** Whether the append-only file is on, and useless until its first base is written. */
  public boolean isWritingFirstAppendOnlyFile() {
    AppendOnlyFile aof = appendOnly;
    return aof != null
        && lifecycle.state().runsJobs()
        && !engine.loading().isOn()
        && aof.lacksFirstBase();
  }

  /** Waits until all changes so far are written to the append-only file, if it is on. */
  void flushAppendOnly() {
    AppendOnlyFile aof = appendOnly;
    if (aof != null) {
      aof.flush();
    }
  }

  /**
   * Clears the dataset and reloads the append-only file with all changes so far. The caller holds
   * the locks of all shards.
   *
   * @throws IOException if the file cannot be loaded; or if it is missing, or a snapshot or rewrite
   *     is running, before anything is cleared
   */
  public void reloadAppendOnly() throws IOException {
    if (!jobs.reserve(PersistenceJobs.Kind.LOAD)) {
      throw new IOException("a snapshot or a rewrite is running");
    }
    try {
      flushAppendOnly();
      AppendOnlyFile aof = appendOnly;
      if (aof == null || !aof.exists()) {
        throw new IOException(
            "there is no append-only file in " + file().getParent() + "; the data is unchanged");
      }
      if (aof.failure() != null) {
        throw new IOException("the append-only file lacks changes that could not be written");
      }
      replacer.replace(DataReplacer.Source.RELOAD, aof::load);
    } finally {
      jobs.release();
    }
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
   * Keeps the keys that FLUSHALL has deleted from returning after a crash: cancels a background
   * save, and replaces the snapshot if there are save points.
   *
   * @param isNested whether a transaction or script is running, which must not be saved half done
   */
  public void datasetFlushed(boolean isNested) {
    jobs.cancel(PersistenceJobs.Kind.SAVE);
    if (!lifecycle.state().runsJobs()
        || engine.loading().isOn()
        || engine.config().get(Settings.SAVE).isEmpty()) {
      return;
    }
    if (!isNested && jobs.reserve(PersistenceJobs.Kind.SAVE)) {
      snapshots.saveAndRelease();
    } else {
      jobs.schedule(PersistenceJobs.Kind.SAVE);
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

  /** Rewrites the append-only file in the background, or later if another job is running. */
  public JobStart rewriteInBackground() {
    return jobs.begin(PersistenceJobs.Kind.REWRITE, this::rewriteNow, true);
  }

  /**
   * Rewrites the append-only file as {@link #rewriteInBackground} does, and waits until changes are
   * appended, but not for the new base. The caller must not hold locks of shards.
   */
  void resumeAppending() {
    CompletableFuture<@Nullable Void> begun = new CompletableFuture<>();
    baseBegun = begun;
    Runnable rewrite =
        () -> {
          try {
            rewriteNow();
          } finally {
            begun.complete(null);
          }
        };
    if (jobs.begin(PersistenceJobs.Kind.REWRITE, rewrite, true) == JobStart.STARTED) {
      begun.join();
    }
  }

  /** Schedules a snapshot for the next tick. */
  public JobStart saveLater() {
    return jobs.later(PersistenceJobs.Kind.SAVE);
  }

  /** Schedules a rewrite of the append-only file for the next tick. */
  public JobStart rewriteLater() {
    return jobs.later(PersistenceJobs.Kind.REWRITE);
  }

  /**
   * Prepares the append-only file for a reset or restore: cancels a background job, and waits for
   * any other. The caller must not hold locks of shards.
   */
  public AofReplacement beginReplacement() {
    AofReplacement replacement = new AofReplacement(snapshots, appendOnly);
    dataReplaced();
    return replacement;
  }

  void rewriteNow() {
    AppendOnlyFile aof = appendOnly;
    if (aof != null) {
      snapshots.rewrite(aof);
    }
  }

  /** Reacts to failures of the append-only file. */
  private final class AppendFailureHandler implements AppendOnlyFile.Owner {
    @Override
    public boolean isSaving() {
      return jobs.current() != PersistenceJobs.Kind.NONE;
    }

    @Override
    public void failed(IOException e, boolean always) {
      if (always) {
        LOG.error(
            "Can't recover from AOF write error when the AOF fsync policy is 'always'. Exiting...");
        engine.serverControl().fail();
      } else {
        misconfGuard.update();
      }
    }

    @Override
    public void recovered() {
      misconfGuard.update();
    }
  }

  // ---- the server ends

  /** Whether the server saves when it ends, unless SHUTDOWN has an option for it. */
  public boolean savesAtEnd() {
    return lifecycle.state().savesAtEnd()
        && !engine.config().get(Settings.SAVE).isEmpty()
        && !engine.config().hasTemporaryDirectory();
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
      if (appendOnly == null && (directory == null || !directory.exists())) {
        jobs.cancelAny();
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
  private boolean closeFiles(State last) {
    boolean whole = last != State.STUCK;
    if (last != State.STUCK && jobs.takeOver(PersistenceJobs.Kind.SAVE)) {
      try {
        whole = !lifecycle.state().savesAtEnd() || completeAppendOnlyFile();
        whole &= !savesAtEnd() || snapshots.save();
      } finally {
        lifecycle.finishEnding();
        jobs.end();
      }
    }
    AppendOnlyFile aof = appendOnly;
    if (aof != null) {
      aof.close(); // the last attempt at a failed write
      whole &= aof.failure() == null;
      if (last == State.STUCK) {
        aof.end();
      } else {
        endAndRecord(aof);
      }
    }
    backups.end();
    locks.release();
    return whole;
  }

  /** Without its first base, the next start would find an older file or none. */
  private boolean completeAppendOnlyFile() {
    AppendOnlyFile aof = appendOnly;
    return aof == null
        || !aof.lacksFirstBase()
        || engine.loading().isOn()
        || snapshots.rewrite(aof);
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
    lifecycle.endFinalSave(saved);
    return saved;
  }

  /**
   * Ends the append-only file here, and disables the final save: for a script that cannot be
   * stopped, and whose changes must not be saved half done.
   */
  public void abandon(long timeoutMillis) {
    lifecycle.abandon();
    AppendOnlyFile aof = appendOnly;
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
    AppendOnlyFile aof = appendOnly;
    // As in Redis, the file counts as on from the moment at which its first rewrite is scheduled.
    boolean isRewriteDue =
        jobs.isScheduled(PersistenceJobs.Kind.REWRITE)
            || jobs.current() == PersistenceJobs.Kind.REWRITE;
    boolean follows =
        aof != null && (aof.isOn() || aof.failure() != null || (isRewriteDue && aof.isWanted()));
    return saveStatus.info(jobs, engine.changes(), follows ? aof : null);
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

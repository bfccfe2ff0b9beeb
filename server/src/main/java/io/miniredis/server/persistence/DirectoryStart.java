package io.miniredis.server.persistence;

import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.config.type.FileErrors;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.persistence.PersistenceLifecycle.State;
import io.miniredis.server.persistence.aof.AppendOnlyFile;
import io.miniredis.server.persistence.disk.DataException;
import io.miniredis.server.persistence.disk.LoadLimit;
import io.miniredis.server.persistence.snapshot.RdbLoader;
import io.miniredis.server.persistence.snapshot.TemporarySnapshots;
import io.miniredis.server.persistence.start.AofLocation;
import io.miniredis.server.persistence.start.AppendOnlyMode;
import io.miniredis.server.persistence.start.DataDirectory;
import java.io.IOException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The start of a single server that keeps its files: it locks them, loads one, and goes on writing.
 */
final class DirectoryStart {
  private static final Logger LOG = LoggerFactory.getLogger(DirectoryStart.class);

  private final Persistence persistence;
  private final Engine engine;
  private final PersistenceLifecycle lifecycle;
  private final AppendOnlyMode mode;

  DirectoryStart(Persistence persistence) {
    this.persistence = persistence;
    engine = persistence.engine;
    lifecycle = persistence.lifecycle;
    mode = persistence.modeAtStart;
  }

  void lockFiles() throws IOException {
    engine.loading().begin(engine.clock().millis());
    AofLocation.apply(engine.config(), persistence.disk());
    persistence.locks.begin();
    if (!engine.config().get(Settings.SAVE).isEmpty()) {
      TemporarySnapshots.deleteUnfinished(persistence.disk(), persistence.file());
    }
  }

  void run() throws IOException {
    if (!lifecycle.beginLoading()) {
      return; // the server has ended
    }
    boolean succeeded = false;
    try {
      engine.loading().begin(engine.clock().millis());
      prepareCache();
      AppendOnlyLog log = persistence.openLog();
      loadFiles(log);
      persistence.cron.followAppendOnly();
      persistence.beginWriting(log);
      engine.serverCron().alsoAtEachTick(new JobLossWarning(engine)::tick);
      succeeded = true;
    } finally {
      if (!lifecycle.endLoading(succeeded)) {
        persistence.closeFiles(State.LOADING);
      }
    }
    if (lifecycle.state().runsJobs()) {
      engine.loading().end();
    }
  }

  private void prepareCache() {
    persistence.cacheDirectory.placeIn(persistence.locks.directory());
    engine.config().onChange(Settings.APPENDONLY, on -> allowBacklog());
    engine.config().follow(Settings.QUEUE_DISK_LIMIT, bytes -> allowBacklog());
  }

  private void allowBacklog() {
    Config config = engine.config();
    long bytes = config.isOn(Settings.APPENDONLY) ? config.get(Settings.QUEUE_DISK_LIMIT) : 0;
    engine.memory().backlog().allow(bytes);
  }

  private void loadFiles(AppendOnlyLog log) throws IOException {
    AppendOnlyFile aof = log.aof;
    DataDirectory found =
        DataDirectory.ofServer(engine.config(), persistence.disk(), persistence.locks, mode);
    DataDirectory.Source source = found.forServer();
    boolean hasEvicted;
    try {
      hasEvicted = load(found, source, log);
    } catch (DataException e) {
      throw e.withAdvice(found.howToStartWithout(source));
    }
    String latest = found.loaded(source, persistence.versions, engine.changes());
    if (latest != null) {
      log.known.found(latest);
    }
    if (source == DataDirectory.Source.PRELOAD_FILE) {
      log.space.keepSnapshot();
    }
    if (hasEvicted) {
      persistence.versions.replaced();
    }
    boolean continues = source == DataDirectory.Source.APPEND_ONLY_FILE;
    if (mode.appends() && lifecycle.state() == State.LOADING) {
      startAppending(log, continues, found);
      if (hasEvicted && continues) {
        // A command on an evicted key, appended to these files, would be replayed on its old value.
        aof.stopUntilNewBase(new IOException("the file must be rewritten without evicted keys"));
      }
    }
    if (!aof.isWanted()) { // the setting may have changed while loading
      log.turnOff();
    } else if ((!aof.isOn() || (continues && found.needsNewBase()))
        && lifecycle.state() == State.LOADING) {
      log.rewrite();
    }
  }

  /** Returns whether keys were evicted. */
  private boolean load(DataDirectory found, DataDirectory.Source source, AppendOnlyLog log)
      throws IOException {
    long begin = engine.ticker().nanos();
    LoadLimit limit = LoadLimit.atStart(engine, source != DataDirectory.Source.SNAPSHOT);
    switch (source) {
      case NOTHING -> LOG.debug("There is no snapshot at {}", persistence.file());
      case SNAPSHOT -> persistence.loadSnapshot(RdbLoader.Kind.WHOLE, limit);
      case RESTORE -> throw new IllegalStateException("only a member has a pending restore");
      case PRELOAD_FILE -> persistence.backups().preload(log.bases(), limit);
      case APPEND_ONLY_FILE -> {
        log.aof.load(limit);
        LOG.info(
            "DB loaded from append only file: {} seconds",
            SnapshotSaver.seconds(engine.ticker().nanos() - begin));
      }
    }
    Path preloaded = persistence.backups().preloadFile();
    return limit.finish(preloaded == null ? found.pathOf(source) : preloaded);
  }

  private void startAppending(AppendOnlyLog log, boolean isLoaded, DataDirectory found)
      throws IOException {
    try {
      if (isLoaded) {
        log.aof.resume();
        if (log.known.tryToRecord()) { // which no longer calls it ended
          found.converted();
        }
        log.space.resumed();
      } else {
        log.aof.startFromScratch();
        found.converted();
        log.space.baseWritten();
      }
    } catch (IOException e) {
      if (mode != AppendOnlyMode.BY_DEFAULT) {
        throw e;
      }
      throw new IOException(
          "cannot write the append-only file: "
              + FileErrors.describe(e)
              + ". Fix that, choose another directory with --dir, or disable persistence with"
              + " --save \"\"",
          e);
    }
    persistence.saveStatus.changesPersisted(engine.changes());
  }
}

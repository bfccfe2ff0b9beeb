package io.miniredis.server.persistence;

import io.miniredis.server.config.table.Settings;
import io.miniredis.server.config.type.SavePoint;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.persistence.aof.AppendOnlyFile;
import io.miniredis.server.settings.ConfigException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts the saves and rewrites that are due: by save points, growth, retries and CONFIG SET. */
final class PersistenceCron {
  private static final Logger LOG = LoggerFactory.getLogger(PersistenceCron.class);

  private static final long UPKEEP_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Engine engine;
  private final Persistence persistence;
  private final PersistenceLifecycle lifecycle;
  private final PersistenceJobs jobs;
  private final SaveStatus saveStatus;
  private volatile boolean appends; // as the setting, but only once its first rewrite has begun
  private long upkeepNanos;

  PersistenceCron(Persistence persistence) {
    this.persistence = persistence;
    engine = persistence.engine;
    lifecycle = persistence.lifecycle;
    saveStatus = persistence.saveStatus;
    jobs = persistence.jobs;
    upkeepNanos = engine.ticker().nanos() - UPKEEP_NANOS;
  }

  /** Follows the setting {@code appendonly}, whose current value the start has applied. */
  void followAppendOnly() {
    appends = engine.config().get(Settings.APPENDONLY);
    engine.config().onChange(Settings.APPENDONLY, this::setAppendOnly);
  }

  /** Applies a change of the setting {@code appendonly}. */
  private void setAppendOnly(boolean on) {
    AppendOnlyLog log = persistence.ownLog();
    if (log == null || !lifecycle.state().runsJobs()) {
      return;
    }
    if (on) {
      String refusal = log.isAppending() ? null : engine.writeRefusal().lineForReads();
      if (refusal != null) { // its first base would replace the old files
        throw new ConfigException("this replica may not serve reads (" + refusal + ")");
      }
      LOG.info("AOF was enabled: the AOF background was scheduled");
      jobs.unschedule(PersistenceJobs.Kind.END);
      if (!jobs.start(PersistenceJobs.Kind.REWRITE, log::rewrite)) {
        jobs.schedule(PersistenceJobs.Kind.REWRITE);
      }
      appends = true;
    } else {
      appends = false;
      jobs.unschedule(PersistenceJobs.Kind.REWRITE);
      jobs.cancel(PersistenceJobs.Kind.REWRITE);
      if (!jobs.start(PersistenceJobs.Kind.END, log::turnOff)) {
        jobs.schedule(PersistenceJobs.Kind.END);
      }
    }
  }

  /** The tick of a server with its own files. */
  void tick(AppendOnlyLog log) {
    if (!lifecycle.state().runsJobs()) {
      return;
    }
    AppendOnlyFile aof = log.aof;
    aof.tick();
    log.space.tick();
    boolean hasDrained = log.space.hasDrained();
    PersistenceJobs.Kind wanted = jobs.nextScheduled();
    if (wanted == PersistenceJobs.Kind.END || (aof.isOn() && !aof.isWanted())) {
      jobs.start(PersistenceJobs.Kind.END, log::turnOff);
    } else if (wanted == PersistenceJobs.Kind.SAVE && mayRead()) {
      persistence.saveInBackground(false);
    } else if (wanted == PersistenceJobs.Kind.REWRITE
        || isTimeToRewrite(aof, hasDrained)
        || isTimeToRetryRewriting()) {
      log.rewriteInBackground();
    } else if (engine.ticker().nanos() - upkeepNanos >= UPKEEP_NANOS
        && jobs.current() == PersistenceJobs.Kind.NONE
        && log.known.isDue()
        && jobs.start(PersistenceJobs.Kind.UPKEEP, log.known::tryToRecord)) {
      upkeepNanos = engine.ticker().nanos();
    } else if (mayRead()
        && !log.displacesSnapshots()
        && (isTimeToRetrySaving() || isTimeToSave())) {
      persistence.saveInBackground(false);
    }
  }

  /** The tick of a member of a group, which saves only on request. */
  void saveIfScheduled() {
    if ((jobs.nextScheduled() == PersistenceJobs.Kind.SAVE || isTimeToRetrySaving()) && mayRead()) {
      persistence.saveInBackground(false);
    }
  }

  /** A snapshot that is due waits until the server may serve reads again. */
  private boolean mayRead() {
    return engine.readGate().refusal() == null;
  }

  /**
   * Whether the append-only file has grown enough, has a backlog that is gone, or has failed and
   * can be rewritten.
   */
  private boolean isTimeToRewrite(AppendOnlyFile aof, boolean hasDrained) {
    boolean failed = aof.failure() != null || !aof.isOn();
    return appends
        && jobs.current() == PersistenceJobs.Kind.NONE
        && (failed
            ? saveStatus.shouldRetryAppending()
            : (aof.isToBeRewritten() || hasDrained) && saveStatus.shouldRewriteAgain());
  }

  private boolean isTimeToRetryRewriting() {
    return jobs.current() == PersistenceJobs.Kind.NONE && saveStatus.shouldRetryRewriting();
  }

  private boolean isTimeToRetrySaving() {
    return jobs.current() == PersistenceJobs.Kind.NONE && saveStatus.shouldRetrySaving();
  }

  private boolean isTimeToSave() {
    SavePoint point = saveStatus.reached(engine.config().get(Settings.SAVE), engine.changes());
    if (point == null
        || jobs.current() != PersistenceJobs.Kind.NONE
        || (engine.memory().backlog().cache().records() > 0 && !saveStatus.hasRested())) {
      return false;
    }
    LOG.info("{} changes in {} seconds. Saving...", point.changes(), point.seconds());
    return true;
  }
}

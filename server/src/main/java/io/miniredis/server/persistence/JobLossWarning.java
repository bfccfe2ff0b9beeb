package io.miniredis.server.persistence;

import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.keyspace.ServerConditions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns once that a crash loses jobs, if a master has a queue and only snapshots, as with the stock
 * redis.conf of Redis. A server without any persistence is not expected to keep jobs.
 */
final class JobLossWarning {
  private static final Logger LOG = LoggerFactory.getLogger(JobLossWarning.class);

  private final Engine engine;
  private boolean isLogged;

  JobLossWarning(Engine engine) {
    this.engine = engine;
  }

  /** Part of the periodic work, so that it also notices loaded queues and changed settings. */
  void tick() {
    if (!isLogged
        && engine.changeLog().hasSeenPinnedValue()
        && !engine.config().get(Settings.APPENDONLY)
        && !engine.conditions().has(ServerConditions.REPLICA)
        && engine.crashLoss().equals("since-snapshot")) {
      isLogged = true;
      LOG.warn(
          "This server has a job queue, but appendonly is off: a crash loses the jobs since the last"
              + " snapshot. Set 'appendonly yes' to keep them");
    }
  }
}

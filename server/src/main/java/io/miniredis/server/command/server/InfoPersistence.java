package io.miniredis.server.command.server;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.keyspace.LoadingState;
import io.miniredis.server.engine.keyspace.SnapshotProgress;
import io.miniredis.server.engine.memory.BacklogLimiter;
import io.miniredis.server.persistence.BackupScheduler;
import io.miniredis.server.persistence.Backups;
import io.miniredis.server.persistence.Persistence;
import io.miniredis.server.persistence.PersistenceInfo;
import io.miniredis.server.value.cache.DiskCache;

/** INFO persistence: loading progress and the state of saving. */
final class InfoPersistence {
  private static final int MILLIS = 1000;

  private InfoPersistence() {}

  static void write(
      InfoText text,
      Call call,
      LoadingState loading,
      SnapshotProgress snapshotProgress,
      Persistence persistence,
      Backups backups) {
    PersistenceInfo info = persistence.info();
    BackupScheduler scheduler = persistence.backupScheduler();
    writeFiles(text, loading, snapshotProgress, info)
        .put("backup_in_progress", backups.status().isRunning() || scheduler.isWriting() ? 1 : 0);
    writeBackups(text, scheduler).zeros("module_fork_in_progress", "module_fork_last_cow_size");
    writeBacklog(text, persistence.backlog());
    if (info.isAppending()) {
      text.put("aof_current_size", info.appendedBytes())
          .put("aof_base_size", info.baseBytes())
          .put("aof_pending_rewrite", 0)
          .put("aof_buffer_length", info.pendingBytes())
          .put("aof_pending_bio_fsync", info.isForcing() ? 1 : 0)
          .put("aof_delayed_fsync", info.timesLate());
    }
    if (loading.isOn()) {
      progress(text, loading, call);
    }
  }

  /** Begins the section with the fields that the metrics have too. They need no lock. */
  static InfoText writeFiles(
      InfoText text,
      LoadingState loading,
      SnapshotProgress snapshotProgress,
      PersistenceInfo info) {
    return text.section("Persistence")
        .put("loading", loading.isOn() ? 1 : 0)
        .zeros("async_loading")
        .put("current_cow_peak", snapshotProgress.peak())
        .put("current_cow_size", snapshotProgress.held())
        .zeros("current_cow_size_age")
        .put("current_fork_perc", snapshotProgress.percent(), 2)
        .put("current_save_keys_processed", snapshotProgress.processed())
        .put("current_save_keys_total", snapshotProgress.total())
        .put("rdb_changes_since_last_save", info.unsavedChanges())
        .put("rdb_bgsave_in_progress", info.isSaving() ? 1 : 0)
        .put("rdb_last_save_time", info.lastSaveSeconds())
        .put("rdb_last_bgsave_status", status(info.lastSaveFailed()))
        .put("rdb_last_bgsave_time_sec", info.lastSaveTook())
        .put("rdb_current_bgsave_time_sec", info.isSaving() ? info.working() : -1)
        .put("rdb_saves", info.saves())
        .put("rdb_saves_consecutive_failures", info.failedSaves())
        .put("rdb_last_cow_size", snapshotProgress.lastSavePeak())
        .put("rdb_last_load_keys_expired", info.keysExpired())
        .put("rdb_last_load_keys_loaded", info.keysLoaded())
        .put("aof_enabled", info.isAppending() ? 1 : 0)
        .put("aof_rewrite_in_progress", info.isRewriting() ? 1 : 0)
        .put("aof_rewrite_scheduled", info.isRewriteScheduled() ? 1 : 0)
        .put("aof_last_rewrite_time_sec", info.lastRewriteTook())
        .put("aof_current_rewrite_time_sec", info.isRewriting() ? info.working() : -1)
        .put("aof_last_bgrewrite_status", status(info.lastRewriteFailed()))
        .put("aof_rewrites", info.rewrites())
        .put("aof_rewrites_consecutive_failures", info.failedRewrites())
        .put("aof_last_write_status", status(info.appendingFailed()))
        .put("aof_last_cow_size", snapshotProgress.lastBasePeak())
        .put("aof_disk_full", info.isDiskFull() ? 1 : 0)
        .put("rdb_save_points_skipped", info.skipsSnapshots() ? 1 : 0);
  }

  /** The fields of the scheduled backups, which the metrics have too. They need no lock. */
  static InfoText writeBackups(InfoText text, BackupScheduler scheduler) {
    BackupScheduler.Figures scheduled = scheduler.figures();
    return text.put("backup_interval_sec", scheduled.intervalSeconds())
        .put("backup_last_success_time", scheduled.lastSuccessSeconds())
        .put("backup_age_sec", scheduled.ageSeconds())
        .put("backup_last_size", scheduled.bytes())
        .put("backup_consecutive_failures", scheduled.consecutiveFailures())
        .put("backup_failures", scheduled.failures());
  }

  /** The fields of the jobs on disk, which the metrics have too. They need no lock. */
  static void writeBacklog(InfoText text, BacklogLimiter backlog) {
    DiskCache cache = backlog.cache();
    text.put("queue_disk_jobs", cache.records())
        .put("queue_disk_bytes", cache.fileBytes())
        .put("queue_disk_limit", backlog.allowance())
        .put("queue_disk_room", backlog.room())
        .put("queue_disk_erasing", cache.filesToErase())
        .put("queue_disk_last_write_status", status(backlog.writeFailure() != null));
  }

  private static String status(boolean failed) {
    return failed ? "err" : "ok";
  }

  private static void progress(InfoText text, LoadingState loading, Call call) {
    long total = loading.totalBytes();
    long loaded = loading.loadedBytes();
    long seconds = (call.now() - loading.startedMillis()) / MILLIS;
    long eta = loaded == 0 ? 1 : seconds * (total - loaded) / loaded;
    text.put("loading_start_time", loading.startedMillis() / MILLIS)
        .put("loading_total_bytes", total)
        .put("loading_rdb_used_mem", 0)
        .put("loading_loaded_bytes", loaded)
        .put("loading_loaded_perc", total == 0 ? 0 : 100.0 * loaded / total, 2)
        .put("loading_eta_seconds", eta);
  }
}

package io.miniredis.server.admin;

import io.miniredis.server.cluster.ClusterNode;
import io.miniredis.server.cluster.MemberMode;
import io.miniredis.server.cluster.group.Alarm;
import io.miniredis.server.command.shared.ServerParts;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.config.type.MaxmemoryPolicy;
import io.miniredis.server.console.ConsoleNodes.NodeProblem;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.keyspace.BusyScript;
import io.miniredis.server.engine.keyspace.DatabaseStats;
import io.miniredis.server.engine.keyspace.LoadingState;
import io.miniredis.server.engine.keyspace.ReplicationRole;
import io.miniredis.server.engine.keyspace.WriteRefusal;
import io.miniredis.server.engine.memory.BacklogLimiter;
import io.miniredis.server.engine.memory.MemoryBudget;
import io.miniredis.server.engine.memory.MemoryPurpose;
import io.miniredis.server.persistence.BackupScheduler;
import io.miniredis.server.persistence.PersistenceInfo;
import io.miniredis.server.queue.QueueExtension;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/**
 * Finds what is wrong with this node, for the console's banners. It runs no command and waits for
 * no lock, so it also works while a script is busy. No text names a key.
 */
final class ConsoleDiagnosis {
  private static final int ALMOST_FULL_PERCENT = 95;

  /** A writer's own session and buffers count, so its write fails a little below the limit. */
  private static final long REQUEST_BYTES = 32 << 10;

  private static final long BACKUP_GRACE_SECONDS = 600; // as in the alert rule

  private final ServerParts server;
  private final Engine engine;
  private final String self;
  private final List<NodeProblem> found = new ArrayList<>();

  private ConsoleDiagnosis(ServerParts server, String self) {
    this.server = server;
    this.engine = server.engine();
    this.self = self;
  }

  static List<NodeProblem> of(ServerParts server, String self) {
    ConsoleDiagnosis diagnosis = new ConsoleDiagnosis(server, self);
    diagnosis.checkScript();
    if (server.engine().loading().isOn()) {
      diagnosis.reportLoading();
    } else {
      diagnosis.checkMemory();
      diagnosis.checkBacklogOnDisk();
      diagnosis.checkJobs();
    }
    diagnosis.checkDisk();
    diagnosis.checkReplication();
    diagnosis.checkAlarms();
    diagnosis.checkDrift();
    diagnosis.checkBackups();
    return diagnosis.found;
  }

  private void critical(String kind, String title, String advice) {
    found.add(new NodeProblem(self, kind, true, title, advice));
  }

  private void warning(String kind, String title, String advice) {
    found.add(new NodeProblem(self, kind, false, title, advice));
  }

  private void reportLoading() {
    LoadingState loading = engine.loading();
    long total = loading.totalBytes();
    critical(
        "loading",
        "Loading the data" + (total > 0 ? ": " + 100 * loading.loadedBytes() / total + " %" : ""),
        "Clients get LOADING errors until it is done. Wait: a restart would begin again.");
  }

  private void checkScript() {
    BusyScript busy = engine.busy();
    if (!busy.isOn()) {
      return;
    }
    BusyScript.Running function = busy.function();
    String kind = function == null ? "script" : "function";
    String title = "A " + kind + " is blocking the server";
    if (busy.hasWritten()) {
      critical(
          "unkillable-script",
          title,
          "Clients get BUSY errors. It has written data, so it cannot be killed. Wait for its end,"
              + " or send SHUTDOWN NOSAVE and start the server again.");
    } else {
      critical(
          "busy-" + kind,
          title,
          String.format(
              Locale.ROOT,
              "Clients get BUSY errors. It has written nothing, so %s KILL stops it safely.",
              kind.toUpperCase(Locale.ROOT)));
    }
  }

  /** A cache that evicts is meant to be full. */
  private void checkMemory() {
    MemoryBudget memory = engine.memory();
    boolean byMaxmemory = memory.isLimitedByMaxmemory();
    long limit = memory.currentLimit();
    String advice =
        "Delete keys or jobs, raise "
            + (byMaxmemory ? "maxmemory" : memory.setting())
            + ", or choose a maxmemory-policy that evicts keys. Queues are never evicted.";
    long excess = -memory.room(MemoryPurpose.DATA);
    boolean isFull = excess > -REQUEST_BYTES;
    if (!isFull
        && memory.waitingJobs() > limit / 64
        && memory.room(MemoryPurpose.JOBS) < REQUEST_BYTES) {
      critical(
          "memory",
          "Waiting jobs have used their share of the memory",
          "Puts to long queues get OOM errors, while other writes go on. Add workers, delete jobs, or raise "
              + (byMaxmemory ? "maxmemory" : memory.setting())
              + ".");
      return;
    }
    if ((!isFull && limit + excess <= limit / 100 * ALMOST_FULL_PERCENT) || canEvict()) {
      return;
    }
    if (isFull) {
      critical("memory", "Memory is full", "Writes get OOM errors. " + advice);
    } else {
      warning("memory", "Memory is almost full", "Large writes may get OOM errors. " + advice);
    }
  }

  /** A disk that is full has its own banner. */
  private void checkBacklogOnDisk() {
    BacklogLimiter backlog = engine.memory().backlog();
    long bytes = backlog.cache().fileBytes();
    String advice =
        "Add workers, delete jobs, or "
            + (backlog.isBoundByVolume() ? "add disk space." : "raise queue-disk-limit.");
    if (backlog.writeFailure() != null) {
      warning(
          "backlog",
          "Waiting jobs cannot move to disk",
          "Puts get OOM errors once the memory is full. Free space in dir, or check its disk and"
              + " permissions. The log has the cause.");
    } else if (bytes == 0 || engine.memory().disk().isFull()) {
      return;
    } else if (backlog.isFull()) {
      critical(
          "backlog",
          backlog.isBoundByVolume()
              ? "Waiting jobs have used their share of the disk"
              : "Waiting jobs have reached queue-disk-limit",
          "Puts to long queues get OOM errors, while other writes go on. " + advice);
    } else if (backlog.allowance() > 0 && backlog.room() < bytes / 4) { // as in the alert rule
      warning(
          "backlog",
          "Waiting jobs have used "
              + 100 * bytes / (bytes + backlog.room())
              + " % of their disk space",
          "At the limit, puts get OOM errors. " + advice);
    }
  }

  /** Queues are never evicted. */
  private boolean canEvict() {
    MaxmemoryPolicy policy = engine.config().get(Settings.MAXMEMORY_POLICY);
    List<DatabaseStats> databases = engine.keyCounts();
    if (policy.name().startsWith("ALLKEYS")) {
      return databases.stream().mapToLong(DatabaseStats::keys).sum()
          > engine.pinnedMetrics().size();
    }
    return policy != MaxmemoryPolicy.NOEVICTION
        && databases.stream().anyMatch(database -> database.expiring() > 0);
  }

  private void checkDisk() {
    PersistenceInfo info = server.persistence().info();
    String advice = "Free space in dir, or check its disk and permissions. The log has the cause.";
    String title =
        info.appendingFailed()
            ? "The append-only file cannot be written"
            : "The last snapshot could not be written";
    if (engine.memory().disk().isFull()) {
      critical(
          "disk",
          info.isDiskFull() ? "The disk is full" : "The disks of the group are full",
          "Writes that add data get OOM errors. Delete keys or jobs, or free or add disk space.");
    } else if (engine.writeRefusal().isDiskFailing()) {
      critical("disk", title, "Writes get MISCONF errors. " + advice);
    } else if (info.appendingFailed() || info.lastSaveFailed()) {
      boolean hasLog =
          server.cluster().get().hasLog() || (info.isAppending() && !info.appendingFailed());
      warning("disk", title, (hasLog ? "" : "A restart would lose recent changes. ") + advice);
    } else if (info.lastRewriteFailed()) {
      warning("disk", "The append-only file could not be rewritten", "It keeps growing. " + advice);
    } else if (info.skipsSnapshots()) {
      warning(
          "disk",
          "The disk has no room for snapshots",
          "The append-only file has all data, but the snapshot is out of date or removed. To keep"
              + " both, make the volume at least four times as large as the data.");
    }
  }

  private void checkReplication() {
    ReplicationRole.Master master =
        server.cluster().get().hasLog() ? null : server.cluster().get().role().master();
    if (master != null && master.state().equals("sync")) {
      critical(
          "link",
          "This replica is synchronizing with its master " + master.host() + ":" + master.port(),
          "Its data is out of date until that is done. If it begins again and again, see the log.");
    } else if (master != null && !master.connected()) {
      critical(
          "link",
          "This replica has no link to its master " + master.host() + ":" + master.port(),
          "Its data may be out of date. Check the master, the network and masterauth. If the master"
              + " is lost for good, promote a replica with REPLICAOF NO ONE.");
    }
    ClusterNode node = MemberMode.node(server);
    if (node != null && node.hasSlots() && node.leads() && !node.topology().hasAllSlots()) {
      critical(
          "slots",
          "Not all slots have a shard",
          "Their keys get CLUSTERDOWN errors. Start all shards, or assign the slots with CLUSTER"
              + " ADDSLOTS.");
    }
    if (WriteRefusal.NO_REPLICAS.equals(engine.writeRefusal().line())
        && (node == null || node.leads())) {
      critical(
          "replicas",
          "Too few replicas are connected",
          "Writes get NOREPLICAS errors. Start the replicas, or lower min-replicas-to-write.");
    }
  }

  private void checkAlarms() {
    ClusterNode node = MemberMode.node(server);
    if (node != null) {
      node.alarms()
          .active()
          .forEach((alarm, reason) ->
              warning(
                  alarm == Alarm.DISK_STALLED || alarm == Alarm.DISK_FULL ? "disk" : "alarm",
                  "A member has the alarm " + alarm,
                  Character.toUpperCase(reason.charAt(0)) + reason.substring(1) + "."));
    }
  }

  private void checkDrift() {
    ClusterNode node = MemberMode.node(server);
    if (node != null && node.configDrift().count() > 0) {
      warning(
          "config",
          "The files of a member differ from the users or settings in force",
          "CLUSTER CONFIG-DIFF on that member shows how. Change the files, or return to them with"
              + " CLUSTER CONFIG-REVERT.");
    }
  }

  private void checkBackups() {
    BackupScheduler.Figures backups = server.persistence().backupScheduler().figures();
    String advice =
        "Check the space and permissions of backup-dir, then run BACKUP CREATE. The log has the"
            + " cause.";
    if (backups.intervalSeconds() > 0
        && backups.ageSeconds() > 2L * backups.intervalSeconds() + BACKUP_GRACE_SECONDS) {
      long minutes = TimeUnit.SECONDS.toMinutes(backups.ageSeconds());
      String age = minutes < 120 ? minutes + " minutes" : minutes / 60 + " hours";
      warning("backup", "There has been no backup for " + age, advice);
    } else if (backups.consecutiveFailures() > 0) {
      warning("backup", "The last backup failed", advice);
    }
  }

  /** The master of a replica keeps the jobs. */
  private void checkJobs() {
    ClusterNode node = MemberMode.node(server);
    boolean keepsFiles = !engine.config().hasTemporaryDirectory();
    boolean isSafe =
        node == null
            ? (keepsFiles && server.persistence().log().isAppending())
                || engine.writeRefusal().followsMaster()
            : node.hasLogOnDisk();
    if (isSafe
        || QueueExtension.metrics(engine).stream()
            .allMatch(q -> q.ready() + q.delayed() + q.leased() + q.dead() == 0)) {
      return;
    }
    if (node == null && keepsFiles && !engine.config().get(Settings.SAVE).isEmpty()) {
      warning(
          "jobs",
          "A crash would lose jobs",
          "Jobs enqueued since the last snapshot are only in memory. Set appendonly yes.");
    } else {
      warning(
          "jobs",
          "A restart would lose all jobs",
          node == null
              ? "The queues are only in memory. To keep them, set "
                  + (keepsFiles ? "appendonly yes." : "dir.")
              : "These nodes keep their log in memory, which is meant for tests.");
    }
  }
}

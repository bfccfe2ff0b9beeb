package io.miniredis.server.command.server;

import io.miniredis.server.command.shared.ServerParts;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.metrics.LatencyMonitor;
import io.miniredis.server.persistence.Persistence;
import io.miniredis.server.persistence.PersistenceInfo;
import io.miniredis.server.replication.MasterLink;
import io.miniredis.server.replication.Replication;

/**
 * INFO for monitoring: the sections that need no lock of the keyspace, or not for long, so that it
 * answers while commands do not. Its figures may be a moment old.
 */
public final class UnlockedInfo {
  private UnlockedInfo() {}

  /** The text of INFO. Safe for use by any thread. */
  public static String of(ServerParts server) {
    Engine engine = server.engine();
    InfoText text = new InfoText();
    InfoServer.write(text, engine);
    InfoClients.write(text, engine);
    InfoStats.write(text, engine, server.outbound());
    InfoCommandStats.writeCommands(text, engine);
    InfoCommandStats.writeErrors(text, engine);
    InfoCommandStats.writeLatencies(text, engine);
    text.section("Memory")
        .put("used_memory", engine.memory().used())
        .put("used_memory_peak", engine.stats().peakMemory())
        .put("maxmemory", engine.config().number(Settings.MAXMEMORY))
        .put("jvm_heap_limit", engine.memory().currentHeapLimit())
        .put("jvm_heap_pacing_ms", engine.memory().pacedMillis())
        .put("waiting_jobs_bytes", engine.memory().waitingJobs())
        .put("waiting_jobs_room", engine.memory().roomForJobs())
        .put("mem_clients_normal", engine.memory().clients());
    writePersistence(text, engine, server.persistence());
    writeReplication(text, server.replication());
    if (engine.readGate().refusal() == null) {
      writeCounts(text, engine);
    }
    text.section("Stalls");
    for (LatencyMonitor.History history : engine.slowCommandRecorder().latencies().all()) {
      text.put(
          "stall_" + history.event(),
          "count=" + history.count() + ",seconds=" + history.totalMillis() / 1000.0);
    }
    if (server.cluster().get().hasLog()) {
      text.section("Cluster").putAll(server.cluster().get().metrics());
    }
    return text.toString();
  }

  private static void writePersistence(InfoText text, Engine engine, Persistence persistence) {
    PersistenceInfo info = persistence.info();
    InfoPersistence.writeFiles(text, engine.loading(), engine.snapshotProgress(), info)
        .put("aof_current_size", info.appendedBytes())
        .put("aof_delayed_fsync", info.timesLate());
    InfoPersistence.writeBackups(text, persistence.backupScheduler());
    InfoPersistence.writeBacklog(text, persistence.backlog());
    persistence.freeDiskBytes().ifPresent(bytes -> text.put("disk_free_bytes", bytes));
  }

  /** The replication of REPLICAOF. The members of a group have their figures under Cluster. */
  private static void writeReplication(InfoText text, Replication replication) {
    text.section("Replication")
        .put("connected_slaves", replication.replicas().size())
        .put("master_repl_offset", replication.offset());
    MasterLink link = replication.link();
    if (link != null) {
      text.put("master_link_status", link.isUp() ? "up" : "down");
      InfoReplication.writeLinkActivity(text, link);
    }
  }

  private static void writeCounts(InfoText text, Engine engine) {
    text.section("Keyspace");
    engine
        .keyCounts()
        .forEach(db ->
            text.put("db" + db.database(), "keys=" + db.keys() + ",expires=" + db.expiring()));
    InfoModules.writeSection(text, "Queues", engine, key -> true);
  }
}

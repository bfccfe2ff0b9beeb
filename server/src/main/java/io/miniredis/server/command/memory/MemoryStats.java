package io.miniredis.server.command.memory;

import io.miniredis.server.command.shared.MemoryBreakdown;
import io.miniredis.server.command.shared.ProcessSampler;
import io.miniredis.server.command.shared.ReplyMap;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.keyspace.Databases;
import io.miniredis.server.engine.memory.MemoryBudget;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.stats.ServerStats;
import io.miniredis.server.scripting.LazyScripting;
import io.miniredis.server.scripting.ScriptingUsage;

/**
 * Replies with the uses of memory: a map of names to bytes or shares, in the order of Redis. The
 * JVM's heap takes the place of Redis's allocator; a figure that this server lacks is 0.
 */
final class MemoryStats implements Command {
  private static final double PERCENT = 100;

  private final ServerStats serverStats;
  private final MemoryBudget memoryBudget;
  private final LazyScripting scripting;
  private final ProcessSampler process;

  MemoryStats(
      ServerStats serverStats,
      MemoryBudget memoryBudget,
      LazyScripting scripting,
      ProcessSampler process) {
    this.serverStats = serverStats;
    this.memoryBudget = memoryBudget;
    this.scripting = scripting;
    this.process = process;
  }

  static final CommandSpec MEMORY_STATS =
      CommandSpec.server("MEMORY STATS", 2, "")
          .usesData()
          .locksAll()
          .tips("nondeterministic_output", "request_policy:all_shards", "response_policy:special")
          .docs("4.0.0", "O(1)", "Returns statistics about the use of memory.");

  @Override
  public void execute(Call call) {
    MemoryBreakdown memory = MemoryBreakdown.of(call, serverStats, memoryBudget, process);
    Databases databases = call.databases();
    ScriptingUsage scripts = scripting.usage();
    ReplyMap stats = new ReplyMap(call.reply());
    long net = Math.max(0, memory.used() - memory.startup());
    stats.put("peak.allocated", memory.peak());
    stats.put("total.allocated", memory.used());
    stats.put("startup.allocated", memory.startup());
    stats.put("replication.backlog", 0);
    stats.put("replica.fullsync.buffer", 0);
    stats.put("clients.slaves", 0);
    stats.put("clients.normal", memory.clients());
    stats.put("clients.normal.shared", 0);
    stats.put("clients.normal.unshared", memory.clients());
    stats.put("cluster.links", 0);
    stats.put("aof.buffer", 0);
    stats.put("lua.caches", scripts.scriptBytes());
    stats.put("functions.caches", scripts.functionBytes());
    stats.put("script.VMs", scripts.valueBytes());
    long keys = 0;
    for (int i = 0; i < databases.count(); i++) {
      keys += databases.size(i);
      database(stats, databases, i);
    }
    stats.put("overhead.db.hashtable.lut", databases.heapBytes() - databases.entryBytes());
    stats.put("overhead.db.hashtable.rehashing", 0);
    stats.put("overhead.total", memory.overhead());
    stats.put("db.dict.rehashing.count", 0);
    stats.put("keys.count", keys);
    stats.put("keys.bytes-per-key", keys == 0 ? 0 : net / keys);
    stats.put("dataset.bytes", memory.dataset());
    stats.put("dataset.percentage", net == 0 ? 0 : PERCENT * memory.dataset() / net);
    stats.put("peak.percentage", PERCENT * memory.used() / memory.peak());
    stats.put("allocator.allocated", memory.used());
    stats.put("allocator.active", memory.heap());
    stats.put("allocator.resident", memory.committed());
    stats.put("allocator.muzzy", 0);
    compare(stats, "allocator-fragmentation", memory.heap(), memory.used());
    compare(stats, "allocator-rss", memory.committed(), memory.heap());
    compare(stats, "rss-overhead", memory.resident(), memory.committed());
    stats.put("fragmentation", memory.fragmentation());
    stats.put("fragmentation.bytes", memory.gaps());
    stats.end();
  }

  /** Writes the ratio and the difference of two figures. */
  private static void compare(ReplyMap stats, String name, long whole, long part) {
    stats.put(name + ".ratio", part == 0 ? 0 : (double) whole / part);
    stats.put(name + ".bytes", whole - part);
  }

  /** Writes the overhead of a database, if it has any key. */
  private static void database(ReplyMap stats, Databases databases, int number) {
    if (databases.size(number) > 0) {
      ReplyMap bytes = new ReplyMap(stats.key("db." + number));
      bytes.put("overhead.hashtable.main", databases.tableBytes(number));
      bytes.put("overhead.hashtable.expires", databases.expiryBytes(number));
      bytes.end();
    }
  }
}

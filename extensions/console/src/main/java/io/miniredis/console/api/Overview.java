package io.miniredis.console.api;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The figures of the overview. INFO and SLOWLOG ignore key patterns, so the reply has only listed
 * fields, and only the slow commands that the user may observe.
 */
final class Overview {
  private static final Pattern SERVER_FIELDS =
      Pattern.compile(
          "(mini_)?redis_version|run_id|uptime_in_seconds|server_time_usec|tcp_port"
              + "|(connected|blocked)_clients|used_memory|maxmemory(_policy)?|jvm_heap_limit"
              + "|loading|rdb_(last_save_time|last_bgsave_status|bgsave_in_progress|saves)"
              + "|aof_(enabled|last_write_status|rewrite_in_progress)"
              + "|total_commands_processed|instantaneous_ops_per_sec|keyspace_(hits|misses)"
              + "|evicted_keys|sample_\\d+|last_stall_.*"
              + "|role|slave\\d+|slave_repl_offset|master_(host|port|link_status|repl_offset)"
              + "|cluster_enabled|replication_group_state|cmdstat_.*|latency_percentiles_usec_.*");
  private static final Pattern KEY_COUNTS =
      Pattern.compile("db\\d+|rdb_changes_since_last_save|queue_disk_(jobs|bytes|limit|room)");
  private static final int MAX_SLOW_COMMANDS = 6;

  private Overview() {}

  /** Replies with those figures of {@code node} that the user may read. */
  static void reply(UserRequest request) throws IOException {
    Map<String, @Nullable Object> parts = new LinkedHashMap<>();
    parts.put("node", request.chooseNode());
    RespValue info =
        request.tryToRun(
            "INFO",
            "server",
            "clients",
            "memory",
            "persistence",
            "stats",
            "replication",
            "cluster",
            "keyspace",
            "commandstats",
            "latencystats",
            "history");
    Map<String, String> fields =
        info == null ? Map.of() : fields(info.text(), request.permissions().mayReadAllKeys());
    parts.put("info", info == null ? null : fields);
    // a server that may not serve reads leaves the section out
    boolean hasCounts = info != null && info.text().contains("# Keyspace");
    parts.put("countsKeys", hasCounts && request.permissions().mayReadAllKeys());
    // a starting member refuses administrative commands
    boolean isLoading = info != null && info.text().contains("\nloading:1");
    RespValue log = isLoading ? null : request.tryToRun("SLOWLOG", "GET", "128");
    parts.put(
        "slow",
        log == null
            ? null
            : SlowCommands.visible(request, log).stream().limit(MAX_SLOW_COMMANDS).toList());
    parts.put("settings", isLoading ? null : plain(request.tryToRun("CONFIG", "GET", "save")));
    request.exchange().reply(parts);
  }

  private static @Nullable Object plain(@Nullable RespValue reply) {
    return reply == null ? null : reply.plain();
  }

  private static Map<String, String> fields(String info, boolean withKeyCounts) {
    Map<String, String> fields = new LinkedHashMap<>();
    for (String line : info.split("\r\n")) {
      String[] field = line.split(":", 2);
      if (SERVER_FIELDS.matcher(field[0]).matches()
          || (withKeyCounts && KEY_COUNTS.matcher(field[0]).matches())) {
        fields.put(field[0], withKeyCounts ? field[1] : field[1].replaceFirst(",keys=\\d+", ""));
      }
    }
    return fields;
  }
}

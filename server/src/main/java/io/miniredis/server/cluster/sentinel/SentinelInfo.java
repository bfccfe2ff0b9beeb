package io.miniredis.server.cluster.sentinel;

import io.miniredis.server.cluster.sentinel.Sentinel.Node;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.clock.Clock;
import io.miniredis.server.engine.stats.MiniRedisVersion;
import io.miniredis.server.engine.stats.RedisVersion;
import io.miniredis.server.engine.stats.ServerIdentity;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * The INFO of the Sentinel port, and its counters. It has those fields of Redis Sentinel that
 * describe this port, and none of the data port, whose password it does not ask for. Thread-safe.
 */
final class SentinelInfo {
  final AtomicLong connections = new AtomicLong();
  final AtomicLong commands = new AtomicLong();
  final AtomicLong inputBytes = new AtomicLong();
  final AtomicLong outputBytes = new AtomicLong();
  final AtomicLong errors = new AtomicLong();

  private final Clock clock;

  SentinelInfo(Clock clock) {
    this.clock = clock;
  }

  /** Returns the text of the named sections, or of all if there are no names. */
  String text(Sentinel sentinel, List<String> names) {
    List<String> wanted = names.stream().map(name -> name.toLowerCase(Locale.ROOT)).toList();
    boolean wantsAll =
        wanted.isEmpty() || Stream.of("all", "default", "everything").anyMatch(wanted::contains);
    List<String> texts = new ArrayList<>();
    for (List<String> lines :
        List.of(server(sentinel), clients(sentinel), stats(), group(sentinel))) {
      if (wantsAll || wanted.contains(lines.get(0).toLowerCase(Locale.ROOT))) {
        texts.add("# " + String.join("\r\n", lines) + "\r\n");
      }
    }
    return String.join("\r\n", texts);
  }

  private List<String> server(Sentinel sentinel) {
    return List.of(
        "Server",
        "redis_version:" + RedisVersion.TEXT,
        "redis_mode:sentinel",
        "mini_redis_version:" + MiniRedisVersion.own(),
        "os:" + ServerIdentity.os(),
        "arch_bits:64",
        "process_id:" + ProcessHandle.current().pid(),
        "run_id:" + sentinel.self().id(),
        "tcp_port:" + sentinel.config().integer(Settings.SENTINEL_PORT),
        "server_time_usec:" + clock.micros(),
        "uptime_in_seconds:" + TimeUnit.MILLISECONDS.toSeconds(sentinel.uptimeMillis()),
        "uptime_in_days:" + TimeUnit.MILLISECONDS.toDays(sentinel.uptimeMillis()));
  }

  private static List<String> clients(Sentinel sentinel) {
    return List.of(
        "Clients",
        "connected_clients:" + sentinel.sessions().size(),
        "maxclients:" + sentinel.config().get(Settings.MAXCLIENTS),
        "blocked_clients:" + sentinel.sessions().stream().filter(SentinelSession::waits).count(),
        "pubsub_clients:"
            + sentinel.sessions().stream().filter(SentinelSession::isSubscriber).count());
  }

  private List<String> stats() {
    return List.of(
        "Stats",
        "total_connections_received:" + connections,
        "total_commands_processed:" + commands,
        "total_net_input_bytes:" + inputBytes,
        "total_net_output_bytes:" + outputBytes,
        "total_error_replies:" + errors);
  }

  /** During an election, the last master is shown as down, as in a failover of Redis Sentinel. */
  private static List<String> group(Sentinel sentinel) {
    Node current = sentinel.master();
    Node master = current == null ? sentinel.lastMaster() : current;
    return List.of(
        "Sentinel",
        "sentinel_masters:1",
        "sentinel_tilt:0",
        "sentinel_tilt_since_seconds:-1",
        "sentinel_total_tilt:0",
        "sentinel_running_scripts:0",
        "sentinel_scripts_queue_length:0",
        "sentinel_simulate_failure_flags:0",
        "master0:name="
            + sentinel.masterName()
            + (current == null ? ",status=odown" : ",status=ok")
            + (master == null ? "" : ",address=" + master.announced().endpoint())
            + (master == null ? "" : ",slaves=" + sentinel.replicasOf(master).size())
            + ",sentinels="
            + (sentinel.otherSentinels().size() + 1));
  }
}

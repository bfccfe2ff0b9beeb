package io.miniredis.server.command.server;

import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.clock.AdjustableClock;
import io.miniredis.server.engine.keyspace.ServerConditions;
import io.miniredis.server.engine.stats.MiniRedisVersion;
import io.miniredis.server.engine.stats.ServerIdentity;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** INFO server: version, process, address and uptime. */
final class InfoServer {
  private static final int DAY_SECONDS = 24 * 60 * 60;
  private static final int LRU_CLOCK_MASK = (1 << 24) - 1;
  private static final String EXECUTABLE = ProcessHandle.current().info().command().orElse("");
  private static final String JAVA_VERSION =
      System.getProperty("java.vm.name") + " " + Runtime.version();

  private InfoServer() {}

  static void write(InfoText text, Engine engine) {
    Config config = engine.config();
    long now = engine.clock().millis();
    ServerIdentity identity = engine.identity();
    long uptime = engine.uptimeMillis() / 1000;
    int port = engine.serverControl().port();
    int tlsPort = engine.serverControl().tlsPort();
    Path file = config.file();
    text.section("Server")
        .put("redis_version", engine.version().text())
        .put("redis_git_sha1", "00000000")
        .put("redis_git_dirty", 0)
        .put("redis_build_id", Integer.toHexString(MiniRedisVersion.own().hashCode()))
        .put(
            "redis_mode",
            engine.conditions().has(ServerConditions.SLOTS) ? "cluster" : "standalone")
        .put("mini_redis_version", MiniRedisVersion.own())
        .put("os", ServerIdentity.os())
        .put("arch_bits", 64)
        .put("monotonic_clock", "JVM System.nanoTime")
        .put("multiplexing_api", engine.serverControl().transport())
        .put("java_version", JAVA_VERSION)
        .put("process_id", ProcessHandle.current().pid())
        .put("process_supervised", identity.supervisor())
        .put("run_id", identity.runId())
        .put("tcp_port", port == 0 ? tlsPort : port)
        .put("server_time_usec", engine.clock().micros())
        .put("uptime_in_seconds", uptime)
        .put("uptime_in_days", uptime / DAY_SECONDS)
        .put("hz", config.integer(Settings.HZ))
        .put("configured_hz", config.integer(Settings.HZ))
        .put("lru_clock", engine.clock().uncorrected(now) / 1000 & LRU_CLOCK_MASK)
        .put("executable", EXECUTABLE)
        .put("config_file", file == null ? "" : file.toAbsolutePath().toString())
        .put("io_threads_active", engine.dispatchers().size() > 1 ? 1 : 0)
        .put("event_loops", engine.dispatchers().size());
    AdjustableClock clock = engine.serverControl().adjustableClock();
    String deviation = clock == null ? null : clock.deviation();
    if (clock != null && deviation != null) {
      text.put("test_clock", deviation).put("test_clock_offset_ms", clock.offsetMillis());
    }
    long shutdownInMillis = engine.serverControl().shutdownInMillis();
    if (shutdownInMillis >= 0) {
      text.put("shutdown_in_milliseconds", shutdownInMillis);
    }
    String zone = config.get(Settings.AVAILABILITY_ZONE);
    if (!zone.isEmpty()) {
      text.put("availability_zone", zone.replaceAll("\\p{Cntrl}", " "));
    }
    listeners(text, config, port, tlsPort);
  }

  private static void listeners(InfoText text, Config config, int port, int tlsPort) {
    List<String> lines = new ArrayList<>();
    if (port != 0) {
      lines.add(listener("tcp", config, port));
    }
    String path = config.get(Settings.UNIXSOCKET);
    if (!path.isEmpty()) {
      lines.add("name=unix,bind=" + path);
    }
    if (tlsPort != 0) {
      lines.add(listener("tls", config, tlsPort));
    }
    for (int i = 0; i < lines.size(); i++) {
      text.put("listener" + i, lines.get(i));
    }
  }

  private static String listener(String name, Config config, int port) {
    StringBuilder line = new StringBuilder("name=").append(name);
    config.get(Settings.BIND).forEach(address -> line.append(",bind=").append(address));
    return line.append(",port=").append(port).toString();
  }
}

package io.miniredis.server.engine;

import io.miniredis.server.engine.client.ClientType;
import io.miniredis.server.engine.keyspace.DatabaseStats;
import io.miniredis.server.engine.stats.CommandStats;
import io.miniredis.server.engine.stats.LoadHistory;
import java.util.List;
import java.util.stream.Stream;

/** Takes the samples of {@link LoadHistory}, without locks. */
final class EngineSampler {
  private EngineSampler() {}

  static LoadHistory.Sample sample(Engine engine, List<CommandStats> parts, long time) {
    long calls = 0;
    long micros = 0;
    for (CommandTable.Row row : engine.commands().builtRows()) {
      for (CommandStats part : parts) {
        if (part.calls(row.id()) > 0 && !isMonitoring(row.spec().fullName())) {
          calls += part.calls(row.id());
          micros += part.micros(row.id());
        }
      }
    }
    return new LoadHistory.Sample(
        time,
        calls,
        micros,
        parts.stream().mapToLong(CommandStats::keyspaceHits).sum(),
        parts.stream().mapToLong(CommandStats::keyspaceMisses).sum(),
        engine.stats().evictedKeys.sum(),
        engine.memory().used(),
        engine.sessionRegistry().all().stream()
            .filter(session -> session.type() != ClientType.REPLICA)
            .count(),
        engine.keyCounts().stream().mapToLong(DatabaseStats::keys).sum());
  }

  /** Whoever watches the load sends these all the time. They would hide that of a quiet server. */
  private static boolean isMonitoring(String command) {
    return Stream.of("hello", "info", "client|", "slowlog|", "latency|", "config|", "cluster|")
        .anyMatch(command::startsWith);
  }
}

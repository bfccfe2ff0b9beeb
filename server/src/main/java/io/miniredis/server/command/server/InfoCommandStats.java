package io.miniredis.server.command.server;

import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.CommandTable;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.stats.CommandTotals;
import io.miniredis.server.engine.stats.SlowCommandRecorder;
import io.miniredis.server.metrics.LatencyHistogram;
import java.util.List;
import java.util.StringJoiner;

/** INFO commandstats, errorstats and latencystats: calls, failures and latency of commands. */
final class InfoCommandStats {
  private static final double MICRO = 1000;
  private static final double MILLI = 1_000_000;

  private InfoCommandStats() {}

  static void writeCommands(InfoText text, Engine engine) {
    CommandTotals stats = engine.commandStats();
    text.section("Commandstats");
    for (CommandTable.Row row : engine.commands().builtRows()) {
      int id = row.id();
      if (stats.wasCalled(id)) {
        long calls = stats.sum(part -> part.calls(id));
        long micros = stats.sum(part -> part.micros(id));
        double each = calls == 0 ? 0 : (double) micros / calls;
        text.put(
            "cmdstat_" + row.spec().fullName(),
            "calls="
                + calls
                + ",usec="
                + micros
                + ",usec_per_call="
                + InfoText.fixed(each, 2)
                + ",rejected_calls="
                + stats.sum(part -> part.rejectedCalls(id))
                + ",failed_calls="
                + stats.sum(part -> part.failedCalls(id))
                + slowCalls(engine.slowCommandRecorder().logged(row.spec())));
      }
    }
  }

  private static String slowCalls(SlowCommandRecorder.Totals slow) {
    return slow.count() == 0
        ? ""
        : ",slowlog_count="
            + slow.count()
            + ",slowlog_time_ms_sum="
            + InfoText.fixed(slow.nanos() / MILLI, 2)
            + ",slowlog_time_ms_max="
            + InfoText.fixed(slow.maxNanos() / MILLI, 2);
  }

  static void writeErrors(InfoText text, Engine engine) {
    text.section("Errorstats");
    engine
        .errors()
        .byCode()
        .forEach((code, count) -> text.put("errorstat_" + plain(code), "count=" + count));
  }

  /** Replaces characters with a meaning in INFO: scripts can raise any error code. */
  private static String plain(String code) {
    return code.replaceAll("[#:\r\n]", "_");
  }

  static void writeLatencies(InfoText text, Engine engine) {
    List<String> percentiles = engine.config().get(Settings.LATENCY_TRACKING_INFO_PERCENTILES);
    double[] percents = percentiles.stream().mapToDouble(Double::parseDouble).toArray();
    CommandTotals stats = engine.commandStats();
    text.section("Latencystats");
    for (CommandTable.Row row : engine.commands().builtRows()) {
      if (!stats.wasCalled(row.id())) {
        continue;
      }
      LatencyHistogram[] parts = stats.latencies(row.id());
      if (parts.length > 0) {
        StringJoiner line = new StringJoiner(",");
        for (int i = 0; i < percents.length; i++) {
          long nanos = LatencyHistogram.percentile(parts, percents[i]);
          line.add("p" + percentiles.get(i) + "=" + micros(nanos));
        }
        text.put("latency_percentiles_usec_" + row.spec().fullName(), line.toString());
      }
    }
  }

  private static String micros(long nanos) {
    return InfoText.fixed(nanos / MICRO, 3);
  }
}

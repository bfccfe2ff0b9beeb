package io.miniredis.server.command.latency;

import io.miniredis.server.engine.stats.GcPauseSampler;
import io.miniredis.server.metrics.LatencyMonitor;
import io.miniredis.server.metrics.SlowLog;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The report of LATENCY DOCTOR: figures for every kind of slow event, and advice. */
final class LatencyReport {
  private static final String COMMANDS =
      "SLOWLOG GET lists slow commands, if slowlog-log-slower-than is"
          + " low enough. The usual causes are commands that iterate over"
          + " all keys or large values: use SCAN and its variants instead.";
  private static final String PAUSES =
      "Without a gc-pause in the same second, a command that is"
          + " usually fast was waiting for a CPU: off-cpu-tracking"
          + " yes confirms that. Check what else runs on the machine.";
  private static final String DISK =
      "The disk is slow or busy: give the append-only file a disk of its own, set"
          + " no-appendfsync-on-rewrite yes, or choose a weaker appendfsync.";
  private static final int SLOW_COMMANDS = 10;

  private static final Map<String, List<String>> ADVICE =
      Map.of(
          "command",
          List.of(COMMANDS, PAUSES),
          "fast-command",
          List.of(PAUSES, "Fast commands also wait for slow commands on the same keys."),
          GcPauseSampler.EVENT,
          List.of(
              "The garbage collector stopped all threads: give the JVM more heap, or a collector"
                  + " with short pauses (-XX:+UseZGC)."),
          "event-loop",
          List.of(
              "Many short commands or large replies filled one iteration of an event loop: send shorter"
                  + " pipelines, or raise io-threads."),
          "fork",
          List.of("The start of a snapshot waited for running commands.", COMMANDS),
          "command-unblocking",
          List.of(
              "Serving blocked clients is slow: push fewer elements at a time to the keys they block on."),
          "expire-cycle",
          List.of(
              "Many keys expire at once: spread their expiries, or lower active-expire-effort."),
          "eviction-cycle",
          List.of(
              "Many keys are evicted at once: raise maxmemory, write less at a time, or lower"
                  + " maxmemory-eviction-tenacity."));

  private LatencyReport() {}

  /**
   * Writes the report.
   *
   * @param threshold the shortest latency in milliseconds that is recorded; 0: none is
   */
  static String of(Collection<LatencyMonitor.History> events, SlowLog slowLog, long threshold) {
    if (events.isEmpty()) {
      return threshold == 0
          ? "Latency monitoring is disabled. Enable it with CONFIG"
              + " SET latency-monitor-threshold <milliseconds>.\n"
          : "No latency spike of " + threshold + " ms or longer was observed.\n";
    }
    StringBuilder text = new StringBuilder("Latency spikes were observed for these events:\n\n");
    int number = 1;
    for (LatencyMonitor.History history : events) {
      text.append(number++).append(". ");
      describe(text, history);
    }
    describeSlowCommands(text, slowLog, events);
    text.append("\nAdvice:\n\n");
    events.stream()
        .flatMap(history -> advice(history.event()).stream())
        .distinct()
        .forEach(advice -> text.append("- ").append(advice).append('\n'));
    return text.toString();
  }

  private static void describe(StringBuilder text, LatencyMonitor.History history) {
    List<LatencyMonitor.Sample> samples = history.samples();
    double mean = samples.stream().mapToLong(LatencyMonitor.Sample::millis).average().orElse(0);
    double deviation =
        samples.stream().mapToDouble(s -> Math.abs(s.millis() - mean)).average().orElse(0);
    long seconds = history.latest().second() - samples.get(0).second();
    double period = samples.size() < 2 ? 0 : (double) seconds / (samples.size() - 1);
    text.append(
        String.format(
            Locale.ROOT,
            "%s: in %d seconds (mean %.0f ms, mean deviation %.0f ms, every %.2f seconds)."
                + " Worst of all time: %d ms.\n",
            history.event(),
            samples.size(),
            mean,
            deviation,
            period,
            history.maxMillis()));
  }

  private static List<String> advice(String event) {
    return ADVICE.getOrDefault(event, List.of(event.startsWith("aof-") ? DISK : PAUSES));
  }

  private static void describeSlowCommands(
      StringBuilder text, SlowLog slowLog, Collection<LatencyMonitor.History> events) {
    List<LatencyMonitor.Sample> pauses =
        events.stream()
            .filter(history -> history.event().equals(GcPauseSampler.EVENT))
            .flatMap(history -> history.samples().stream())
            .toList();
    if (slowLog.size() > 0) {
      text.append("\nLikely causes of the latest entries of SLOWLOG:\n\n");
    }
    for (SlowLog.Entry entry : slowLog.latest(SLOW_COMMANDS)) {
      text.append("- id " + entry.id() + ", " + entry.amount() / 1000 + " ms: ");
      text.append(cause(entry, pauses)).append('\n');
    }
  }

  /** Names the cause of most of a command's time. A pause is recorded up to a tick after it. */
  private static String cause(SlowLog.Entry entry, List<LatencyMonitor.Sample> pauses) {
    long millis = entry.amount() / 1000;
    for (LatencyMonitor.Sample pause : pauses) {
      long later = pause.second() - entry.second();
      if (later >= 0 && later <= 1 && pause.millis() > millis / 2 && pause.millis() <= millis + 1) {
        return GcPauseSampler.EVENT;
      }
    }
    boolean offCpu = entry.cpuMicros() > 0 && entry.cpuMicros() < entry.amount() / 2;
    return offCpu ? "waiting for a CPU, a lock or the disk" : "the command itself";
  }
}

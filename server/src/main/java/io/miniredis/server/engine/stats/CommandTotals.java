package io.miniredis.server.engine.stats;

import io.miniredis.server.metrics.LatencyHistogram;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;

/** A view of the {@link CommandStats} of all event loops, which adds up only what is asked for. */
public final class CommandTotals {
  private final CommandStats[] parts;

  public CommandTotals(List<CommandStats> parts) {
    this.parts = parts.toArray(new CommandStats[0]);
  }

  /** The sum of a counter, such as {@code CommandStats::totalCalls}. */
  public long sum(ToLongFunction<CommandStats> counter) {
    long sum = 0;
    for (CommandStats part : parts) {
      sum += counter.applyAsLong(part);
    }
    return sum;
  }

  /** Whether a command has run, or has been refused. */
  public boolean wasCalled(int id) {
    for (CommandStats part : parts) {
      if (part.calls(id) > 0 || part.rejectedCalls(id) > 0) {
        return true;
      }
    }
    return false;
  }

  /** The latency histograms of a command, one for each loop that has run it. */
  public LatencyHistogram[] latencies(int id) {
    List<LatencyHistogram> histograms = new ArrayList<>(parts.length);
    for (CommandStats part : parts) {
      LatencyHistogram histogram = part.latencies(id);
      if (histogram != null) {
        histograms.add(histogram);
      }
    }
    return histograms.toArray(new LatencyHistogram[0]);
  }
}

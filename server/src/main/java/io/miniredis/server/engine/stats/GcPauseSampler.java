package io.miniredis.server.engine.stats;

import io.miniredis.server.engine.clock.Clock;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Reports pauses of the garbage collector to LATENCY as {@code gc-pause}. It reads the collectors'
 * counters at each tick, and nothing while LATENCY is off. Several pauses of one collector between
 * two ticks count with their mean. Used by one thread at a time.
 */
public final class GcPauseSampler {
  public static final String EVENT = "gc-pause";

  private record Totals(long pauses, long millis) {}

  private final Clock clock;
  private final SlowCommandRecorder recorder;
  private final Map<String, Totals> last = new HashMap<>();
  private long lastNanos;

  public GcPauseSampler(Clock clock, SlowCommandRecorder recorder) {
    this.clock = clock;
    this.recorder = recorder;
  }

  /** Reports the pauses since the last call. */
  public void sample() {
    if (!recorder.monitorsLatency()) {
      last.clear();
      return;
    }
    long now = clock.nanos();
    for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
      if (!collector.getName().endsWith("Cycles")) { // concurrent phases of ZGC and Shenandoah
        // A pause takes no time on a frozen clock.
        recorder.took(EVENT, Math.min(meanPauseNanos(collector), now - lastNanos));
      }
    }
    lastNanos = now;
  }

  private long meanPauseNanos(GarbageCollectorMXBean collector) {
    Totals now = new Totals(collector.getCollectionCount(), collector.getCollectionTime());
    Totals before = last.put(collector.getName(), now);
    return before == null
        ? 0
        : TimeUnit.MILLISECONDS.toNanos(now.millis - before.millis)
            / Math.max(1, now.pauses - before.pauses);
  }
}

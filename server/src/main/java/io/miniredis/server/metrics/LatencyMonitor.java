package io.miniredis.server.metrics;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The latency monitor (LATENCY): slow events by kind, such as {@code command} and {@code
 * expire-cycle}. Keeps the last {@value #SAMPLES} seconds with events of each kind. Thread-safe.
 */
public final class LatencyMonitor {
  static final int SAMPLES = 160;

  /**
   * The maximum latency within a second.
   *
   * @param second in seconds since the epoch
   */
  public record Sample(long second, long millis) {}

  /**
   * The history of one kind of event.
   *
   * @param samples the oldest first; at least one
   * @param maxMillis the all-time maximum
   * @param count the number of all events
   * @param totalMillis the sum of their durations
   */
  public record History(
      String event, List<Sample> samples, long maxMillis, long count, long totalMillis) {
    /** The latest sample. */
    public Sample latest() {
      return samples.getLast();
    }
  }

  private final Map<String, Ring> rings = new ConcurrentHashMap<>();

  /** Records a slow event. */
  public void add(String event, long second, long millis) {
    rings.compute(
        event,
        (name, old) -> {
          Ring ring = old == null ? new Ring() : old;
          ring.add(second, millis);
          return ring;
        });
  }

  /** The history of a kind of event; null if there is none. */
  public @Nullable History history(String event) {
    History[] found = {null};
    rings.computeIfPresent(
        event,
        (name, ring) -> {
          found[0] = ring.history(name);
          return ring;
        });
    return found[0];
  }

  /** All histories, sorted by name. */
  public Collection<History> all() {
    Map<String, History> all = new TreeMap<>();
    for (String event : rings.keySet()) {
      History history = history(event);
      if (history != null) {
        all.put(event, history);
      }
    }
    return all.values();
  }

  /** Removes a history. Returns false if there is none. */
  public boolean forget(String event) {
    return rings.remove(event) != null;
  }

  /** The last samples of one kind. The map synchronizes access. */
  private static final class Ring {
    private final long[] seconds = new long[SAMPLES];
    private final long[] millis = new long[SAMPLES];
    private int size;
    private int next;
    private long max;
    private long count;
    private long total;

    void add(long second, long took) {
      max = Math.max(max, took);
      count++;
      total += took;
      int last = (next + SAMPLES - 1) % SAMPLES;
      if (size > 0 && seconds[last] == second) {
        millis[last] = Math.max(millis[last], took);
        return;
      }
      seconds[next] = second;
      millis[next] = took;
      next = (next + 1) % SAMPLES;
      size = Math.min(size + 1, SAMPLES);
    }

    History history(String event) {
      Sample[] samples = new Sample[size];
      for (int i = 0; i < size; i++) {
        int at = (next + SAMPLES - size + i) % SAMPLES;
        samples[i] = new Sample(seconds[at], millis[at]);
      }
      return new History(event, List.of(samples), max, count, total);
    }
  }
}

package io.miniredis.server.queue.value;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/** The number of dead letters in a queue, by the key of the queue that they come from. */
final class LetterCounts {
  private static final long BYTES = 152;
  private static final long BYTES_PER_ORIGIN = 56; // its key is that of a job

  private final Map<String, Integer> byOrigin = new HashMap<>();
  private int total;

  /** Counts a letter that arrives (1) or leaves (-1). */
  void count(JobOrigin origin, int change) {
    byOrigin.merge(origin.queue(), change, (a, b) -> a + b == 0 ? null : a + b);
    total += change;
  }

  int total() {
    return total;
  }

  int from(String origin) {
    return byOrigin.getOrDefault(origin, 0);
  }

  Set<String> origins() {
    return byOrigin.keySet();
  }

  long bytes() {
    return BYTES + byOrigin.size() * BYTES_PER_ORIGIN;
  }
}

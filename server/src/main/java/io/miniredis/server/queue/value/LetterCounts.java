package io.miniredis.server.queue.value;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The number of dead letters in a queue, by the key of the queue that they come from. It also finds
 * those that got another id.
 */
final class LetterCounts {
  private static final long BYTES = 200;
  private static final long BYTES_PER_RENAMED = 200;
  private static final long BYTES_PER_ORIGIN = 56; // its key is that of a job

  private final Map<String, Integer> byOrigin = new HashMap<>();
  private final Map<List<String>, Set<QueueJob>> renamed = new HashMap<>(); // by queue and id
  private int total;

  /** Counts a letter that arrives (1) or leaves (-1). */
  void count(QueueJob letter, JobOrigin origin, int change) {
    if (!origin.id().isEmpty()) {
      List<String> name = List.of(origin.queue(), origin.id());
      Set<QueueJob> namesakes = renamed.computeIfAbsent(name, absent -> new LinkedHashSet<>(2));
      if (change > 0) {
        namesakes.add(letter);
      } else if (namesakes.remove(letter) && namesakes.isEmpty()) {
        renamed.remove(name);
      }
    }
    byOrigin.merge(origin.queue(), change, (a, b) -> a + b == 0 ? null : a + b);
    total += change;
  }

  @Nullable QueueJob renamed(String origin, String id) {
    Set<QueueJob> namesakes = renamed.get(List.of(origin, id));
    return namesakes == null ? null : namesakes.iterator().next();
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
    return BYTES + byOrigin.size() * BYTES_PER_ORIGIN + renamed.size() * BYTES_PER_RENAMED;
  }
}

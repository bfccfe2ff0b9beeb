package io.miniredis.server.queue.value;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Indexes the dead letters stored in a queue by their time of death and by their original queue.
 * Letters that had to take a new id can also be found by their original one.
 */
final class LetterIndex {
  private static final long BYTES = 400;
  private static final long BYTES_PER_LETTER = 152;
  private static final long BYTES_PER_RENAMED = 200;
  private static final long BYTES_PER_ORIGIN = 120; // its key is that of a job

  private static final Comparator<DeadLetter> BY_DEATH =
      Comparator.comparingLong(DeadLetter::diedAt).thenComparingLong(DeadLetter::serial);

  private final Map<String, Set<DeadLetter>> byOrigin = new HashMap<>();
  private final Map<QueueJob, DeadLetter> byJob = new HashMap<>();
  private final Set<DeadLetter> all = new TreeSet<>(BY_DEATH);
  private final Map<List<String>, Set<QueueJob>> renamed = new HashMap<>(); // by queue and id
  private long serial;

  /**
   * Adds a dead letter to the index if {@code change} is 1, or removes it if {@code change} is -1.
   */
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
    Set<DeadLetter> ofOrigin =
        byOrigin.computeIfAbsent(origin.queue(), absent -> new TreeSet<>(BY_DEATH));
    if (change > 0) {
      long diedAt = Math.clamp(letter.putAt() + origin.died(), 0, QueueJob.LATEST);
      DeadLetter entry = new DeadLetter(letter, diedAt, ++serial);
      byJob.put(letter, entry);
      all.add(entry);
      ofOrigin.add(entry);
    } else {
      DeadLetter entry = Objects.requireNonNull(byJob.remove(letter));
      all.remove(entry);
      ofOrigin.remove(entry);
      if (ofOrigin.isEmpty()) {
        byOrigin.remove(origin.queue());
      }
    }
  }

  @Nullable QueueJob renamed(String origin, String id) {
    Set<QueueJob> namesakes = renamed.get(List.of(origin, id));
    return namesakes == null ? null : namesakes.iterator().next();
  }

  int total() {
    return all.size();
  }

  Collection<DeadLetter> all() {
    return all;
  }

  Collection<DeadLetter> from(String origin) {
    return byOrigin.getOrDefault(origin, Set.of());
  }

  Set<String> origins() {
    return byOrigin.keySet();
  }

  long bytes() {
    return BYTES
        + total() * BYTES_PER_LETTER
        + byOrigin.size() * BYTES_PER_ORIGIN
        + renamed.size() * BYTES_PER_RENAMED;
  }
}

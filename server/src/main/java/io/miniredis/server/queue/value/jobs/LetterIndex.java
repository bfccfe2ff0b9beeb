package io.miniredis.server.queue.value.jobs;

import java.util.AbstractCollection;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Indexes the dead letters stored in a queue by their time of death and by their original queue.
 * Letters that had to take a new id can also be found by their original one. Those on disk are
 * counted here, and indexed by {@link ColdLetters}.
 */
public final class LetterIndex {
  private static final long BYTES = 400;
  private static final long BYTES_PER_LETTER = 152;
  private static final long BYTES_PER_RENAMED = 200;
  private static final long BYTES_PER_ORIGIN = 120; // its key is that of a job

  private static final Comparator<DeadLetter> BY_DEATH =
      Comparator.comparingLong(DeadLetter::diedAt).thenComparingLong(DeadLetter::serial);

  /** Some letters: their number, and those that are in memory. */
  private static final class Letters {
    final NavigableSet<DeadLetter> inMemory = new TreeSet<>(BY_DEATH);
    int count;
  }

  private final QueueJobs jobs;
  private final Map<String, Letters> byOrigin = new HashMap<>();
  private final Map<QueueJob, DeadLetter> byJob = new HashMap<>();
  private final Letters all = new Letters();
  private final Map<List<String>, Set<QueueJob>> renamed = new HashMap<>(); // by queue and id
  private long serial;

  LetterIndex(QueueJobs jobs) {
    this.jobs = jobs;
  }

  /**
   * Adds a dead letter to the index if {@code change} is 1, or removes it if {@code change} is -1.
   */
  void count(QueueJob letter, JobOrigin origin, int change) {
    if (change > 0) {
      count(origin.queue(), 1);
      link(letter, ++serial);
    } else {
      unlink(letter);
      count(origin.queue(), -1);
    }
  }

  void count(String origin, int change) {
    all.count += change;
    Letters ofOrigin = byOrigin.computeIfAbsent(origin, absent -> new Letters());
    ofOrigin.count += change;
    if (ofOrigin.count == 0) {
      byOrigin.remove(origin);
    }
  }

  /** Indexes a letter that is counted already. */
  void link(QueueJob letter, long itsSerial) {
    JobOrigin origin = Objects.requireNonNull(letter.origin());
    if (!origin.id().isEmpty()) {
      renamed.computeIfAbsent(nameOf(origin), absent -> new HashSet<>(2)).add(letter);
    }
    DeadLetter entry = new DeadLetter(letter, diedAt(letter, origin), itsSerial);
    byJob.put(letter, entry);
    all.inMemory.add(entry);
    of(origin).inMemory.add(entry);
  }

  /** Takes a letter out of the index, but not out of the counts. */
  void unlink(QueueJob letter) {
    JobOrigin origin = Objects.requireNonNull(letter.origin());
    Set<QueueJob> namesakes = origin.id().isEmpty() ? null : renamed.get(nameOf(origin));
    if (namesakes != null && namesakes.remove(letter) && namesakes.isEmpty()) {
      renamed.remove(nameOf(origin));
    }
    DeadLetter entry = Objects.requireNonNull(byJob.remove(letter));
    all.inMemory.remove(entry);
    of(origin).inMemory.remove(entry);
  }

  private Letters of(JobOrigin origin) {
    return Objects.requireNonNull(byOrigin.get(origin.queue()));
  }

  private static List<String> nameOf(JobOrigin origin) {
    return List.of(origin.queue(), origin.id());
  }

  static long diedAt(QueueJob letter, JobOrigin origin) {
    return Math.clamp(letter.putAt() + origin.died(), 0, QueueJob.LATEST);
  }

  long serialOf(QueueJob letter) {
    return Objects.requireNonNull(byJob.get(letter)).serial();
  }

  /** The first letter that had this id in its queue, and has another here; or null. */
  public @Nullable QueueJob renamed(String origin, String id) {
    if (jobs.cold != null) {
      jobs.cold.letters.thawRenamed(origin, id);
    }
    return renamed.getOrDefault(List.of(origin, id), Set.of()).stream()
        .min(Comparator.comparingLong(this::serialOf))
        .orElse(null);
  }

  public int total() {
    return all.count;
  }

  public int count(String origin) {
    Letters ofOrigin = byOrigin.get(origin);
    return ofOrigin == null ? 0 : ofOrigin.count;
  }

  /**
   * The letters, oldest first. An iteration brings each one into memory.
   *
   * @param origin null for all
   */
  public Collection<DeadLetter> byAge(@Nullable String origin) {
    Letters letters = origin == null ? all : byOrigin.getOrDefault(origin, new Letters());
    return new AbstractCollection<>() {
      @Override
      public int size() {
        return letters.count;
      }

      @Override
      public Iterator<DeadLetter> iterator() {
        return Stream.iterate(
                next(letters, origin, null), Objects::nonNull, last -> next(letters, origin, last))
            .map(Objects::requireNonNull)
            .iterator();
      }
    };
  }

  private @Nullable DeadLetter next(
      Letters letters, @Nullable String origin, @Nullable DeadLetter last) {
    if (jobs.cold != null) {
      jobs.cold.letters.thawBefore(origin, higher(letters.inMemory, last));
    }
    return higher(letters.inMemory, last);
  }

  private static @Nullable DeadLetter higher(
      NavigableSet<DeadLetter> set, @Nullable DeadLetter last) {
    return last != null ? set.higher(last) : set.isEmpty() ? null : set.first();
  }

  /** The serial number of the letter that was added last. */
  public long lastSerial() {
    return serial;
  }

  /**
   * The first letter after a time of death and a serial number, or null. One on disk is a copy.
   *
   * @param origin null for all
   */
  public @Nullable DeadLetter after(@Nullable String origin, long diedAt, long itsSerial) {
    Letters letters = origin == null ? all : byOrigin.get(origin);
    DeadLetter letter =
        letters == null || letters.inMemory.isEmpty()
            ? null
            : letters.inMemory.higher(
                new DeadLetter(letters.inMemory.first().job(), diedAt, itsSerial));
    DeadLetter copy =
        jobs.cold == null ? null : jobs.cold.letters.between(origin, diedAt, itsSerial, letter);
    return copy == null ? letter : copy;
  }

  public Set<String> origins() {
    return byOrigin.keySet();
  }

  long bytes() {
    return BYTES
        + byJob.size() * BYTES_PER_LETTER
        + byOrigin.size() * BYTES_PER_ORIGIN
        + renamed.size() * BYTES_PER_RENAMED;
  }
}

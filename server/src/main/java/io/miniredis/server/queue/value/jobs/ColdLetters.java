package io.miniredis.server.queue.value.jobs;

import io.miniredis.server.value.bytes.Hashing;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.cache.IndexKey;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The dead letters among the {@link ColdJobs}, in the orders of a {@link LetterIndex}. */
public final class ColdLetters {
  private final ColdJobs cold;
  private final ColdOrder all;
  private final ColdOrder renamed;
  private final Map<String, ColdOrder> byOrigin = new HashMap<>();

  ColdLetters(ColdJobs cold) {
    this.cold = cold;
    all = cold.newOrder();
    renamed = cold.newOrder();
  }

  void change(ColdRecord letter, JobOrigin origin, long location, int sign) {
    long diedAt = LetterIndex.diedAt(letter.job(), origin);
    all.change(diedAt, letter.serial(), location, sign);
    ColdOrder ofOrigin = byOrigin.computeIfAbsent(origin.queue(), absent -> cold.newOrder());
    ofOrigin.change(diedAt, letter.serial(), location, sign);
    if (ofOrigin.size() == 0) {
      byOrigin.remove(origin.queue());
    }
    if (!origin.id().isEmpty()) {
      renamed.change(hash(origin.queue()), hash(origin.id()), location, sign);
    }
  }

  private static long hash(String text) {
    return Hashing.hash(Slice.of(text));
  }

  /**
   * Brings back the oldest letter on disk, if it precedes one in memory.
   *
   * @param origin null for all
   * @param letter null to bring it back in any case
   */
  void thawBefore(@Nullable String origin, @Nullable DeadLetter letter) {
    ColdOrder order = origin == null ? all : byOrigin.get(origin);
    IndexKey key = order == null ? null : order.first();
    if (key != null && (letter == null || key.compareTo(letter.diedAt(), letter.serial()) < 0)) {
      cold.thaw(key);
    }
  }

  /**
   * A copy of the first letter on disk after a time of death and a serial number, or null.
   *
   * @param origin null for all
   * @param limit a letter that it must precede, if any
   */
  @Nullable DeadLetter between(
      @Nullable String origin, long diedAt, long serial, @Nullable DeadLetter limit) {
    ColdOrder order = origin == null ? all : byOrigin.get(origin);
    IndexKey key = order == null ? null : order.after(diedAt, serial);
    return key == null || (limit != null && key.compareTo(limit.diedAt(), limit.serial()) > 0)
        ? null
        : new DeadLetter(cold.peek(key), key.major(), key.minor());
  }

  /** Brings back the oldest letter that had this id in its queue, and has another here. */
  void thawRenamed(String origin, String id) {
    IndexKey oldest = null;
    long serial = Long.MAX_VALUE;
    IndexKey key = renamed.find(hash(origin), hash(id));
    for (; key != null; key = renamed.equalAfter(key)) {
      long its = cold.read(key).serial();
      oldest = its < serial ? key : oldest;
      serial = Math.min(its, serial);
    }
    if (oldest != null) {
      cold.arrived(cold.thaw(oldest));
    }
  }

  public Map<String, Integer> countsByOrigin() {
    Map<String, Integer> counts = new HashMap<>();
    byOrigin.forEach((origin, order) -> counts.put(origin, order.size()));
    return counts;
  }

  void clear() {
    byOrigin.clear();
    all.clear();
    renamed.clear();
  }
}

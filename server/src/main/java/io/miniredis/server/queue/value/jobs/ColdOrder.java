package io.miniredis.server.queue.value.jobs;

import io.miniredis.server.value.cache.IndexKey;
import io.miniredis.server.value.cache.SortedIndex;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Some of the {@link ColdJobs}, sorted by two numbers. Its size and both ends are in memory. */
public final class ColdOrder {
  private final Supplier<SortedIndex> index;
  private final long list;
  private int size;
  private int takenUntilReadAhead;

  // An end that is gone stays, since the search for the new one then needs only its page.
  private @Nullable IndexKey first;
  private @Nullable IndexKey last;
  private boolean isFirstGone;
  private boolean isLastGone;

  ColdOrder(Supplier<SortedIndex> index, long list) {
    this.index = index;
    this.list = list;
  }

  public int size() {
    return size;
  }

  /** Adds an entry, or with -1 removes it. */
  void change(long major, long minor, long location, int sign) {
    IndexKey key = new IndexKey(list, major, minor, location);
    if (sign > 0) {
      index.get().add(key);
      if (first == null || first.compareTo(major, minor) > 0) {
        first = key;
        isFirstGone = false;
      }
      if (last == null || last.compareTo(major, minor) <= 0) {
        last = key;
        isLastGone = false;
      }
    } else {
      index.get().remove(key);
      isFirstGone |= key.equals(first);
      isLastGone |= key.equals(last);
    }
    size += sign;
    if (size == 0) {
      clear();
    }
  }

  public @Nullable IndexKey first() {
    if (isFirstGone && first != null) {
      first = next(first, true);
      isFirstGone = false;
    }
    return first;
  }

  @Nullable IndexKey last() {
    if (isLastGone && last != null) {
      last = next(last, false);
      isLastGone = false;
    }
    return last;
  }

  /**
   * Notes that an entry at one end is being taken. Each time that a number of them have been, it
   * passes on the locations of as many others, which follow after that number again.
   */
  void lookAhead(IndexKey end, boolean forwards, int distance, LongConsumer locations) {
    if (--takenUntilReadAhead > 0) {
      return;
    }
    takenUntilReadAhead = distance;
    IndexKey key = end;
    for (int i = 1; i <= 2 * distance && (key = next(key, forwards)) != null; i++) {
      if (i > distance) {
        locations.accept(key.location());
      }
    }
  }

  /** The major number of the first entry; Long.MAX_VALUE if there is none. */
  long lowest() {
    IndexKey key = first();
    return key == null ? Long.MAX_VALUE : key.major();
  }

  @Nullable IndexKey next(IndexKey key, boolean forwards) {
    return forwards ? index.get().higher(key) : index.get().lower(key);
  }

  /** The first entry with this major number or one beyond it, in a direction. */
  public @Nullable IndexKey from(long major, boolean forwards) {
    return size == 0
        ? null
        : forwards
            ? next(IndexKey.before(list, major, Long.MIN_VALUE), true)
            : next(IndexKey.after(list, major, Long.MAX_VALUE), false);
  }

  /** The first entry with higher numbers than these. */
  @Nullable IndexKey after(long major, long minor) {
    return size == 0 ? null : next(IndexKey.after(list, major, minor), true);
  }

  /** The first entry after one that may be gone, or may be of an earlier order of the same jobs. */
  public @Nullable IndexKey after(IndexKey key) {
    return size == 0
        ? null
        : next(new IndexKey(list, key.major(), key.minor(), key.location()), true);
  }

  /** The first entry with these numbers. One beyond either end costs no search. */
  @Nullable IndexKey find(long major, long minor) {
    IndexKey low = first();
    IndexKey high = last();
    if (low == null || high == null || low.major() > major || high.major() < major) {
      return null;
    }
    return equalAfter(IndexKey.before(list, major, minor));
  }

  /** The next entry, if it has the same numbers. */
  @Nullable IndexKey equalAfter(IndexKey key) {
    IndexKey next = next(key, true);
    return next != null && next.compareTo(key.major(), key.minor()) == 0 ? next : null;
  }

  /** Forgets all entries, since their index is gone. */
  void clear() {
    size = 0;
    first = null;
    last = null;
  }
}

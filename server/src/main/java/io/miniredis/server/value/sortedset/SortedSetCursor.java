package io.miniredis.server.value.sortedset;

import io.miniredis.server.value.bytes.Slice;

/**
 * An iterator over a range of a sorted set's elements, forward or in reverse. It starts before the
 * first element, and is valid until the set changes.
 *
 * <pre>{@code
 * SortedSetCursor c = set.byRank(0, 10, false);
 * while (c.next()) {
 * reply(c.member(), c.score());
 * }
 * }</pre>
 */
public abstract class SortedSetCursor {
  /** Whether the order is from the highest rank to the lowest. */
  final boolean reverse;

  private final Slice member = new Slice();
  private int rank; // of the next element
  private int remaining;
  private boolean onElement;

  SortedSetCursor(int from, int to, boolean reverse) {
    this.reverse = reverse;
    rank = reverse ? to - 1 : from;
    remaining = Math.max(0, to - from);
  }

  /** The number of remaining elements. */
  public final int remaining() {
    return remaining;
  }

  /** The lowest rank of the remaining elements. Valid before the first {@link #next}. */
  public final int lowestRank() {
    return reverse ? rank - remaining + 1 : rank;
  }

  /**
   * Applies LIMIT: skips {@code offset} elements, and ends after {@code count} more. A negative
   * count means no limit; with a negative offset, nothing remains.
   */
  public final void limit(long offset, long count) {
    int skipped = offset < 0 ? remaining : (int) Math.min(offset, remaining);
    rank += reverse ? -skipped : skipped;
    remaining -= skipped;
    if (count >= 0) {
      remaining = (int) Math.min(count, remaining);
    }
  }

  /** Continues at the element with a rank, counted from 0 in the whole set. */
  public final void moveTo(int newRank) {
    rank = newRank;
    remaining = 1;
    onElement = false;
  }

  /** Advances to the next element. Returns false at the end. */
  public final boolean next() {
    if (remaining == 0) {
      return false;
    }
    if (onElement) {
      step();
    } else {
      seek(rank);
      onElement = true;
    }
    remaining--;
    return true;
  }

  /** The current member. The next call changes the slice. */
  public final Slice member() {
    read(member);
    return member;
  }

  /** The current score. */
  public abstract double score();

  abstract void seek(int rank);

  /** Advances by one element in the cursor's direction. It exists. */
  abstract void step();

  abstract void read(Slice into);
}

package io.miniredis.server.queue.value.jobs;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A hierarchical timing wheel (Varghese and Lauck, 1987): adding and removing a timer takes
 * constant time, and a waiting one costs nothing until it is due.
 *
 * <p>Level 0 has a slot for each of the next 64 ticks, level 1 one for each 64 ticks, and so on. A
 * node is at the level of the highest digit (of six bits) in which its time differs from the
 * wheel's. When the wheel's time reaches a slot of a higher level, its nodes move down, so each
 * node moves only a few times. Times are signed ticks with any origin.
 *
 * <p>Timers need no order within a slot, but pages of jobs do. The head of a slot records in its
 * {@link QueueNode#due} whether the slot is {@link #SORTED}, so that a page is a plain walk.
 * Sorting is stable, and so does not change the order in which timers fire.
 */
public final class TimerWheel {
  private static final int BITS = 6;
  private static final int SLOTS = 1 << BITS;
  private static final int LEVELS = 11;
  private static final long BYTES = 16 + 48 + 2L * (16 + 8 * LEVELS) + QueueNode.END_BYTES;
  private static final long LEVEL_BYTES = 16 + 4L * SLOTS;
  private static final int NONE = -1;

  /** No node is earlier than this, so the first one of a slot is in order. */
  private static final long SORTED = Long.MIN_VALUE;

  private static final long UNSORTED = Long.MAX_VALUE;

  /**
   * A slot is sorted if at most this part of it is misplaced, or if a page reaches beyond this
   * part. Otherwise it is far cheaper to select the first jobs.
   */
  private static final int SORTING_SHARE = 16;

  private final @Nullable QueueNode[] @Nullable [] slots = new QueueNode[LEVELS][];
  private final long[] filled = new long[LEVELS]; // a bit may stay set after its slot was emptied
  private int levels; // a bit for each level that may have filled slots
  private final QueueNode due = QueueNode.end();
  private long time;
  private int moving = NONE; // the level whose current slot is being moved down
  private long bytes = BYTES;

  public TimerWheel(long now) {
    time = now;
    due.due = UNSORTED;
  }

  long bytes() {
    return bytes;
  }

  /** Adds a node by its due time. */
  public void add(QueueNode node, long now) {
    if (now > time && next() > now) {
      time = now;
    }
    schedule(node);
  }

  /**
   * Returns the time at which the wheel next has work to do, or Long.MAX_VALUE if it is empty. That
   * is never later than the earliest timer, but may be earlier if nodes must move between levels.
   */
  long next() {
    if (moving != NONE || !due.isAlone()) {
      return time;
    }
    int level = lowest();
    return level == NONE ? Long.MAX_VALUE : start(level);
  }

  /**
   * Advances the wheel.
   *
   * @param max the maximum number of nodes to move between levels
   * @return the number moved; if it is less than {@code max}, the wheel has reached {@code now}
   */
  public int turn(long now, int max) {
    int n = 0;
    while (true) {
      while (moving != NONE) {
        QueueNode end = slot(moving, digit(time, moving));
        if (end.isAlone()) {
          moving = NONE;
        } else if (n == max) {
          return n;
        } else {
          n++;
          QueueNode node = end.after;
          node.leave();
          schedule(node);
        }
      }
      int level = lowest();
      long start = level == NONE ? Long.MAX_VALUE : start(level);
      if (start > now) {
        time = Math.max(time, now);
        return n;
      }
      time = start;
      int slot = digit(start, level);
      filled[level] &= ~(1L << slot);
      if (level == 0) {
        due.append(slot(0, slot));
      } else {
        moving = level;
      }
    }
  }

  /** Removes and returns the next node that was due at the last turn; null if there is none. */
  public @Nullable QueueNode poll() {
    QueueNode first = due.after;
    if (first == due) {
      return null;
    }
    first.leave();
    return first;
  }

  /** Adds a node that would have been here all along: if it is due, it fires in its turn. */
  void addLate(QueueNode node) {
    if (node.due > time) {
      schedule(node);
      return;
    }
    QueueNode front = due.after;
    QueueNode back = due;
    while (back.before != due && back.before.due > node.due && front.due <= node.due) {
      front = front.after;
      back = back.before;
    }
    (back.before == due || back.before.due <= node.due ? back : front).precededBy(node);
  }

  /** The time of the node that {@link #poll} would return; Long.MAX_VALUE if there is none. */
  long firstDue() {
    return due.isAlone() ? Long.MAX_VALUE : due.after.due;
  }

  /** Removes up to {@code max} delayed jobs. Of two with one time, the later arrival goes first. */
  void takeDelayed(long max, Consumer<QueueJob> taker) {
    long left = max;
    for (int level = LEVELS - 1; level >= 0; level--) {
      for (int slot = SLOTS - 1; slot >= 0 && slots[level] != null; slot--) {
        left = takeDelayed(Objects.requireNonNull(slots[level])[slot], left, taker);
      }
    }
    takeDelayed(due, left, taker);
  }

  private static long takeDelayed(@Nullable QueueNode end, long max, Consumer<QueueJob> taker) {
    long left = max;
    for (QueueNode node = end == null ? null : end.before;
        node != end && node != null && left > 0; ) {
      QueueNode earlier = node.before;
      if (node instanceof QueueJob job && job.state == JobState.DELAYED) {
        job.leave();
        taker.accept(job);
        left--;
      }
      node = earlier;
    }
    return left;
  }

  /** Feeds jobs to a pager, the earliest first. */
  public void forEach(JobPager page) {
    show(due, page);
    if (moving != NONE) {
      show(slot(moving, digit(time, moving)), page);
    }
    for (int level = 0; level < LEVELS; level++) {
      for (long rest = filled[level]; rest != 0; rest &= rest - 1) {
        show(slot(level, Long.numberOfTrailingZeros(rest)), page);
      }
    }
  }

  /** Feeds the jobs of a slot, or the due ones, to a pager. */
  private void show(QueueNode end, JobPager page) {
    if (end.due == SORTED) {
      page.walk(end, true);
    } else if (!page.isComplete()) {
      showUnsorted(end, page);
    }
  }

  private void showUnsorted(QueueNode end, JobPager page) {
    int nodes = 0;
    int jobs = 0;
    int misplaced = 0;
    long latest = Long.MIN_VALUE;
    for (QueueNode node = end.after; node != end; node = node.after) {
      misplaced += node.due < latest ? 1 : 0;
      latest = Math.max(latest, node.due);
      nodes++;
      jobs += page.wants(node) ? 1 : 0;
    }
    if (page.skips(jobs)) {
      return;
    }
    int needed = page.needed(jobs);
    int few = nodes / SORTING_SHARE;
    // The due nodes fire in the order of their list, which a page must not change.
    if (end != due && (misplaced <= few || needed > few)) {
      end.sort();
      end.due = SORTED;
      page.walk(end, true);
    } else {
      earliest(end, page, needed).forEach(page);
    }
  }

  /** The earliest jobs of a slot, which may have millions. */
  private static List<QueueJob> earliest(QueueNode end, JobPager page, int max) {
    List<QueueJob> jobs = new ArrayList<>();
    long latest = Long.MAX_VALUE; // of the jobs that can still be among the earliest
    for (QueueNode node = end.after; node != end; node = node.after) {
      if (page.wants(node) && node.due <= latest) {
        jobs.add((QueueJob) node);
        if (jobs.size() / 2 > max) {
          keepEarliest(jobs, max);
          latest = jobs.get(max - 1).due - 1;
        }
      }
    }
    keepEarliest(jobs, max);
    return jobs;
  }

  private static void keepEarliest(List<QueueJob> jobs, int max) {
    jobs.sort(Comparator.comparingLong(job -> job.due)); // stable: keeps the order of equal times
    jobs.subList(Math.min(max, jobs.size()), jobs.size()).clear();
  }

  private void schedule(QueueNode node) {
    if (node.due <= time) {
      due.precededBy(node);
      return;
    }
    int level = (Long.SIZE - 1 - Long.numberOfLeadingZeros(node.due ^ time)) / BITS;
    int slot = digit(node.due, level);
    filled[level] |= 1L << slot;
    levels |= 1 << level;
    QueueNode end = slot(level, slot);
    if (node.due < end.before.due) {
      end.due = end.isAlone() ? SORTED : UNSORTED;
    }
    end.precededBy(node);
  }

  private QueueNode slot(int level, int slot) {
    @Nullable QueueNode @Nullable [] ring = slots[level];
    if (ring == null) {
      ring = new QueueNode[SLOTS];
      slots[level] = ring;
      bytes += LEVEL_BYTES;
    }
    QueueNode end = ring[slot];
    if (end == null) {
      end = QueueNode.end();
      end.due = SORTED;
      ring[slot] = end;
      bytes += QueueNode.END_BYTES;
    }
    return end;
  }

  /** The lowest level that is not empty. */
  private int lowest() {
    for (; levels != 0; levels &= levels - 1) {
      int level = Integer.numberOfTrailingZeros(levels);
      while (filled[level] != 0) {
        int slot = Long.numberOfTrailingZeros(filled[level]);
        if (!slot(level, slot).isAlone()) {
          return level;
        }
        filled[level] &= filled[level] - 1;
      }
    }
    return NONE;
  }

  /** The start time of the first occupied slot of a level. The level must not be empty. */
  private long start(int level) {
    int slot = Long.numberOfTrailingZeros(filled[level]);
    int above = (level + 1) * BITS;
    long high = above >= Long.SIZE ? 0 : unsigned(time) >>> above << above;
    return unsigned(high | (long) slot << level * BITS);
  }

  private static int digit(long time, int level) {
    return (int) (unsigned(time) >>> level * BITS) & (SLOTS - 1);
  }

  /** Maps signed numbers to unsigned ones in the same order, and back. */
  private static long unsigned(long time) {
    return time ^ Long.MIN_VALUE;
  }
}

package io.miniredis.server.queue.value;

import io.miniredis.server.queue.value.jobs.QueueEntry;
import io.miniredis.server.queue.value.jobs.QueueVisitor;
import io.miniredis.server.value.bytes.Slice;
import java.util.ArrayDeque;

/** What a queue has delivered lately, by millisecond: a number of jobs, or their cost. */
final class SlidingWindow {
  private static final int OBJECT_BYTES = 72;

  /** The amount of one millisecond. */
  private static final class Burst {
    static final int BYTES = 24 + 8; // with its share of the array

    final long tick;
    long amount;

    Burst(long tick) {
      this.tick = tick;
    }
  }

  private final ArrayDeque<Burst> bursts = new ArrayDeque<>(0);
  private long total;

  long bytes() {
    return OBJECT_BYTES + (long) Burst.BYTES * bursts.size();
  }

  long total() {
    return total;
  }

  void add(long tick, long amount) {
    Burst last = bursts.peekLast();
    if (last == null || last.tick < tick) {
      last = new Burst(tick);
      bursts.add(last);
    }
    last.amount += amount;
    total += amount;
  }

  /** Forgets what has left a window of this length. */
  void slide(long length, long now) {
    while (nextSlide(length, true) <= now) {
      total -= bursts.remove().amount;
    }
  }

  /**
   * The tick at which to slide next; Long.MAX_VALUE if the window is empty.
   *
   * @param isAwaited whether a job may wait for room. If not, the window slides only once it can
   *     drop everything, which saves log writes.
   */
  long nextSlide(long length, boolean isAwaited) {
    Burst next = isAwaited ? bursts.peekFirst() : bursts.peekLast();
    return next == null ? Long.MAX_VALUE : next.tick + length;
  }

  /** The tick of the last delivery, or 0. */
  long lastTick() {
    Burst last = bursts.peekLast();
    return last == null ? 0 : last.tick - 1;
  }

  void show(QueueEntry kind, QueueVisitor image) {
    for (Burst burst : bursts) {
      image.entry(kind, new Slice(), new Slice().number(burst.amount), burst.tick);
    }
  }
}

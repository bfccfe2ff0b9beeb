package io.miniredis.server.queue.value.jobs;

import io.miniredis.server.value.cache.IndexKey;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ToIntBiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Passes the jobs of a {@link ColdOrder} to a page, each in its place among sorted jobs in memory.
 * They stay on disk: the page gets copies, and those before it are not even read.
 */
final class ColdMerge {
  private final ColdJobs cold;
  private final ColdOrder order;
  private final boolean forwards;
  private final ToIntBiFunction<IndexKey, QueueJob> comparison;
  private final JobPager page;
  private final List<QueueJob> tied = new ArrayList<>(); // read already, the next one last
  private @Nullable IndexKey tie;
  private @Nullable IndexKey next;

  /** Creates a merge whose {@code comparison} is for the ascending order. */
  ColdMerge(
      ColdJobs cold,
      ColdOrder order,
      boolean forwards,
      ToIntBiFunction<IndexKey, QueueJob> comparison,
      JobPager page) {
    this.cold = cold;
    this.order = order;
    this.forwards = forwards;
    this.comparison = comparison;
    this.page = page;
    next = forwards ? order.first() : order.last();
  }

  /** Runs the merge. {@code inMemory} passes the other jobs to its argument. */
  void with(Consumer<JobPager> inMemory) {
    if (!page.isComplete()) {
      inMemory.accept(
          page.feeding(job -> {
            passUpTo(job);
            page.accept(job);
          }));
      passUpTo(null);
    }
  }

  private void passUpTo(@Nullable QueueJob limit) {
    while (!page.isComplete()) {
      IndexKey key = tied.isEmpty() ? next : tie;
      int side = key == null || limit == null ? 0 : comparison.applyAsInt(key, limit);
      if (key == null || (forwards ? side > 0 : side < 0)) {
        return;
      }
      if (tied.isEmpty()) {
        next = order.next(key, forwards);
        if (isTied(key, next) || (limit != null && side == 0)) {
          readTied(key);
        } else if (!page.skips(1)) {
          page.accept(cold.peek(key));
        }
      } else if (limit != null
          && side == 0
          && DelayedJobs.BY_PUT.compare(tied.getLast(), limit) > 0) {
        return;
      } else {
        page.accept(tied.removeLast());
      }
    }
  }

  private static boolean isTied(IndexKey key, @Nullable IndexKey other) {
    return other != null && other.compareTo(key.major(), key.minor()) == 0;
  }

  /** Jobs with equal numbers were put in one millisecond, so they fit into memory. */
  private void readTied(IndexKey key) {
    tie = key;
    tied.add(cold.peek(key));
    for (IndexKey each = next; each != null && isTied(key, each); each = next) {
      tied.add(cold.peek(each));
      next = order.next(each, forwards);
    }
    tied.sort(DelayedJobs.BY_PUT.reversed());
  }
}

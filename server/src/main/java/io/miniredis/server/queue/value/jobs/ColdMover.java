package io.miniredis.server.queue.value.jobs;

import io.miniredis.server.value.cache.CacheArea;
import io.miniredis.server.value.cache.DiskCache;
import io.miniredis.server.value.cache.Overflow;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Decides which jobs of a queue become {@link ColdJobs}, and when.
 *
 * <p>While memory is short, the jobs that a command has made wait freeze right after it. So a
 * producer cannot outrun the disk, and the files have the jobs in the order in which a FIFO queue
 * needs them. Older jobs freeze in the background, in no order, if that was not enough.
 */
public final class ColdMover {
  /** The growth of a queue after which the server's memory is checked again. */
  private static final long UNCHECKED_BYTES = 16 << 10;

  /** A smaller surplus is left to the next arrivals, which keep their order on disk. */
  private static final long TOLERATED_BYTES = 256 << 10;

  /** What it costs to look at a job that cannot freeze, compared with writing bytes. */
  private static final long VISIT_BYTES = 64;

  private final QueueJobs jobs;
  private long checkedBytes;
  private long cursor;

  ColdMover(QueueJobs jobs) {
    this.jobs = jobs;
  }

  /**
   * Whether a job needs nothing in memory. A flow, a suspect, a guarded job and one that counts for
   * GROUPACTIVE are in indexes that only the memory has. A group keeps the job that it offers, and
   * one that holds it up.
   */
  public boolean canFreeze(QueueJob job) {
    if (job.ended
        || !(job.state == JobState.DELAYED ? DelayedJobs.has(job) : isListed(job))
        || job.hasFlow()
        || job.isSuspect()
        || job.active
        || job.successor() != null
        || jobs.guarded.contains(job)) {
      return false;
    }
    JobMembership member = job.member();
    return member == null
        || switch (member.place) {
          case IN_LINE, SCHEDULED -> true;
          case RETRYING -> !jobs.options().ordersGroups();
          case DEAD -> !jobs.options().holdsGroups() || member.group.count(JobState.DEAD) > 1;
          case NONE, HEIR, OFFERED, LEASED, SUSPENDED -> false;
        };
  }

  private static boolean isListed(QueueJob job) {
    return (job.state == JobState.READY || job.state == JobState.DEAD) && !job.isAlone();
  }

  /** Whether {@link #afterCommand} may have work. This is all that most commands pay. */
  public boolean isDue() {
    long movable = jobs.movableBytes();
    checkedBytes = Math.min(checkedBytes, movable);
    return jobs.cold != null || movable - checkedBytes > UNCHECKED_BYTES;
  }

  public void afterCommand(Overflow overflow) {
    checkedBytes = jobs.movableBytes();
    ColdJobs cold = jobs.cold;
    long surplus =
        cold != null && cold.arrivals.isEmpty() && !isEverything(overflow) ? 0 : surplus(overflow);
    if (cold == null) {
      if (surplus > 0) {
        begin(overflow);
        freezeAny(
            surplus == Overflow.EVERYTHING ? surplus : Math.min(surplus, 4 * TOLERATED_BYTES));
      }
      return;
    }
    QueueJob spared = surplus > 0 ? spareLast(cold.arrivals) : null;
    long moved = surplus > 0 ? freezeAll(cold, cold.arrivals) : 0;
    cold.arrivals.clear();
    if (spared != null) {
      cold.arrivals.add(spared);
    }
    if (surplus == Overflow.EVERYTHING) {
      freezeAny(surplus);
    }
    compact(cold, 2 * moved);
  }

  /**
   * Takes out the newest arrival, if it is small, and returns it. A log gives a job its group and
   * headers in further commands, each of which would bring it back and write it again.
   */
  private @Nullable QueueJob spareLast(List<QueueJob> arrivals) {
    QueueJob last = arrivals.isEmpty() ? null : arrivals.getLast();
    if (last == null || last.bytes() > UNCHECKED_BYTES || !canFreeze(last)) {
      return null;
    }
    arrivals.removeIf(job -> job == last);
    return last;
  }

  private static boolean isEverything(Overflow overflow) {
    return overflow.surplus(0, 0) == Overflow.EVERYTHING;
  }

  private long surplus(Overflow overflow) {
    return surplus(overflow, 0);
  }

  /**
   * As {@link Overflow#surplus}, but none for jobs that take less memory than their files would. So
   * a load can always get a queue as small as the server had it that saved it.
   */
  public long surplus(Overflow overflow, long uncounted) {
    long movable = jobs.movableBytes();
    boolean pays =
        movable > CacheArea.MIN_HEAP_BYTES || (jobs.cold != null && jobs.cold.areaIfAny() != null);
    return overflow.surplus(pays ? movable : 0, uncounted);
  }

  /** Prepares the queue for jobs on disk. */
  public ColdJobs begin(Overflow overflow) {
    if (jobs.cold == null) {
      DiskCache cache = Objects.requireNonNull(overflow.cache());
      jobs.cold = new ColdJobs(jobs, cache);
      jobs.nextColdLocation = Math.max(1, jobs.nextColdLocation);
    }
    return jobs.cold;
  }

  /** See {@link io.miniredis.server.value.PinnedValue#relieve}. */
  public long relieve(Overflow overflow, long maxBytes) {
    if (jobs.cold != null) {
      afterCommand(overflow); // one that has changed the queue without naming it
    }
    long surplus = surplus(overflow);
    long moved = 0;
    if (surplus > TOLERATED_BYTES && maxBytes > 0) {
      begin(overflow);
      moved = freezeAny(Math.min(surplus, maxBytes));
    }
    ColdJobs cold = jobs.cold;
    if (cold != null && cold.size() == 0) {
      cold.closeArea();
      jobs.cold = surplus > 0 || cold.delayed.size() > 0 ? cold : null;
    }
    return cold == null ? moved : moved + compact(cold, maxBytes - moved);
  }

  private static long compact(ColdJobs cold, long maxBytes) {
    CacheArea area = cold.areaIfAny();
    // An idle index also returns the pages beyond its share here.
    return area == null || !area.index().hasRoom()
        ? 0
        : area.records().compact(maxBytes, cold::relocate);
  }

  /** Freezes the next jobs of a scan, and returns their heap size. */
  private long freezeAny(long maxBytes) {
    ColdJobs cold = Objects.requireNonNull(jobs.cold);
    jobs.takeDelayedFromWheel(cold.delayed, maxBytes / VISIT_BYTES);
    List<QueueJob> found = new ArrayList<>();
    long[] left = {maxBytes};
    cursor = maxBytes == Overflow.EVERYTHING ? 0 : cursor;
    do {
      cursor =
          jobs.byId.scan(
              cursor,
              job -> {
                left[0] -= canFreeze(job) && found.add(job) ? job.bytes() : VISIT_BYTES;
              });
    } while (cursor != 0 && --left[0] > 0);
    found.sort(Comparator.comparingLong(QueueJob::rank));
    return freezeAll(cold, found);
  }

  private long freezeAll(ColdJobs cold, List<QueueJob> candidates) {
    long moved = 0;
    for (int i = 0; i < candidates.size(); i++) {
      QueueJob job = candidates.get(i);
      if (canFreeze(job)) {
        if (!cold.freeze(job)) {
          break;
        }
        moved += job.bytes();
      }
    }
    return moved;
  }
}

package io.miniredis.server.queue.value.jobs;

import io.miniredis.server.queue.value.GroupOrder;
import io.miniredis.server.queue.value.options.QueueOrder;
import io.miniredis.server.value.cache.IndexKey;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The {@link ColdJobs} of one group. The group counts them, but its rings lack them. */
public final class ColdGroup {
  static final long BYTES = 592;

  final ColdList line;
  public final ColdOrder delayed;
  public final ColdOrder dead;
  public int retrying; // of the delayed

  private final ColdJobs cold;

  ColdGroup(ColdJobs cold, JobGroup group) {
    this.cold = cold;
    line = new ColdList(cold, group.line);
    delayed = cold.newOrder();
    dead = cold.newOrder();
  }

  int size() {
    return line.byNumber.size() + delayed.size() + dead.size();
  }

  /** The jobs in a state, which is ready, delayed or dead. */
  public ColdOrder inState(JobState state) {
    return state == JobState.READY ? line.byNumber : state == JobState.DEAD ? dead : delayed;
  }

  void change(JobMembership member, long location, int sign) {
    QueueJob job = member.job;
    if (job.state == JobState.READY) {
      line.change(job, location, sign);
    } else {
      inState(job.state).change(job.due, job.putAt(), location, sign);
      retrying += member.place == JobMembership.Place.RETRYING ? sign : 0;
    }
  }

  /** Brings back the job that has died last, if that was after the one with this number. */
  void thawDeadAfter(long number) {
    IndexKey key = dead.last();
    if (key != null && key.major() > number) {
      cold.thaw(key);
    }
  }

  /** A copy of the job whose retry is due first, or null. */
  @Nullable QueueJob peekNextRetry() {
    QueueJob next = null;
    for (IndexKey key = retrying == 0 ? null : delayed.first();
        key != null && (next == null || key.major() == next.due);
        key = delayed.next(key, true)) {
      QueueJob job = cold.peek(key);
      JobMembership member = job.member();
      if (member != null && member.place == JobMembership.Place.RETRYING) {
        next = JobGroup.dueFirst(next, job);
      }
    }
    return next;
  }

  /**
   * Passes the jobs in a state to a page, in the order of {@link GroupOrder#inState}.
   *
   * @param inMemory the others, in that order
   */
  public void forEach(QueueOrder order, JobState state, List<QueueJob> inMemory, JobPager page) {
    int ahead = 0; // offers and suspects come first
    while (state == JobState.READY && ahead < inMemory.size() && !isInLine(inMemory.get(ahead))) {
      page.accept(inMemory.get(ahead++));
    }
    List<QueueJob> rest = inMemory.subList(ahead, inMemory.size());
    ColdMerge merge;
    if (state != JobState.READY) {
      merge =
          new ColdMerge(
              cold, inState(state), true, (key, job) -> key.compareTo(job.due, job.putAt()), page);
    } else if (order == QueueOrder.PRIORITY) {
      merge = line.mergeByPriority(page);
    } else {
      merge = line.mergeByNumber(order == QueueOrder.FIFO, page);
    }
    merge.with(rest::forEach);
  }

  private boolean isInLine(QueueJob job) {
    return job.waitsForGroup() && !(job.isSuspect() && cold.jobs.options().ordersGroups());
  }
}

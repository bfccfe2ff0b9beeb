package io.miniredis.server.queue.value.jobs;

import io.miniredis.server.queue.value.options.QueueOrder;
import io.miniredis.server.value.cache.IndexKey;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The jobs on disk of a linked list that is sorted by their numbers: the ready jobs, a group's line
 * or the dead jobs. They may lie anywhere between those in memory. So the owner of the list calls a
 * {@code thaw} method before it reads an end, which brings back the one job that belongs there.
 */
public final class ColdList {
  private static final int JOBS_PER_SIGNPOST = 64;

  public final ColdOrder byNumber;

  /** Empty unless the jobs are ready, and in a priority queue. */
  final ColdOrder byPriority;

  private final ColdJobs cold;
  private final QueueNode end;

  /** Jobs in memory by their numbers, from which the search for a place can start. */
  private final NavigableMap<Long, QueueNode> signposts = new TreeMap<>();

  ColdList(ColdJobs cold, QueueNode end) {
    this.cold = cold;
    this.end = end;
    byNumber = cold.newOrder();
    byPriority = cold.newOrder();
  }

  void change(QueueJob job, long location, int sign) {
    byNumber.change(job.due, 0, location, sign);
    if (job.state == JobState.READY && job instanceof QueueJob.Prioritized) {
      byPriority.change(job.priority(), job.due, location, sign);
    }
  }

  /** The lowest number of a list, whose part on disk may be null. It must have a job. */
  static long firstNumber(QueueNode end, @Nullable ColdList list) {
    IndexKey key = list == null ? null : list.byNumber.first();
    return key == null || (!end.isAlone() && end.after.due < key.major())
        ? end.after.due
        : key.major();
  }

  /** The highest number of a list, whose part on disk may be null; 0 if it has no job. */
  public static long lastNumber(QueueNode end, @Nullable ColdList list) {
    IndexKey key = list == null ? null : list.byNumber.last();
    return key == null || (!end.isAlone() && end.before.due > key.major())
        ? end.before.due
        : key.major();
  }

  void thawFirst() {
    thawBefore(end.after);
  }

  /** Brings back the first job on disk if it precedes a node, and returns it; else null. */
  @Nullable QueueJob thawBefore(QueueNode node) {
    IndexKey key = byNumber.first();
    return key != null && (node == end || key.major() < node.due)
        ? cold.thawEnd(byNumber, true)
        : null;
  }

  /** Makes sure that the job which an order takes next is in memory. */
  void thawNext(QueueOrder order, @Nullable QueueHeap heap) {
    if (order == QueueOrder.FIFO) {
      thawFirst();
    } else if (order == QueueOrder.LIFO) {
      IndexKey key = byNumber.last();
      if (key != null && (end.isAlone() || key.major() > end.before.due)) {
        cold.thawEnd(byNumber, false);
      }
    } else {
      IndexKey key = byPriority.first();
      QueueJob next = heap == null ? null : heap.first();
      if (key != null && (next == null || key.compareTo(next.priority(), next.due) < 0)) {
        cold.thawEnd(byPriority, true);
      }
    }
  }

  /** The node in memory before which a job that returns has its place. */
  QueueNode successorOf(QueueJob job) {
    if (end.isAlone() || end.before.due <= job.due) {
      return end;
    }
    Map.Entry<Long, QueueNode> signpost = signposts.floorEntry(job.due);
    QueueNode node = signpost == null ? end.after : signpost.getValue();
    for (int passed = 1; node.due <= job.due; passed++, node = node.after) {
      if (passed % JOBS_PER_SIGNPOST == 0) {
        signposts.put(node.due, node);
      }
    }
    return node;
  }

  /** Must be called before a job in memory leaves the list. */
  void leaving(QueueJob job) {
    if (!signposts.isEmpty()) {
      signposts.remove(job.due, job);
    }
  }

  /** Passes the jobs of a list to a page by their numbers. Its part on disk may be null. */
  static void walk(QueueNode end, @Nullable ColdList list, boolean forwards, JobPager page) {
    if (list == null) {
      page.walk(end, forwards);
    } else {
      list.mergeByNumber(forwards, page).with(hot -> hot.walk(end, forwards));
    }
  }

  ColdMerge mergeByNumber(boolean forwards, JobPager page) {
    return new ColdMerge(cold, byNumber, forwards, (key, job) -> key.compareTo(job.due, 0), page);
  }

  ColdMerge mergeByPriority(JobPager page) {
    return new ColdMerge(
        cold, byPriority, true, (key, job) -> key.compareTo(job.priority(), job.due), page);
  }

  void clear() {
    byNumber.clear();
    byPriority.clear();
  }
}

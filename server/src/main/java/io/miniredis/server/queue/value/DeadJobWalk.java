package io.miniredis.server.queue.value;

import io.miniredis.server.queue.value.jobs.ColdJobs;
import io.miniredis.server.queue.value.jobs.ColdList;
import io.miniredis.server.queue.value.jobs.JobState;
import io.miniredis.server.queue.value.jobs.QueueJob;
import io.miniredis.server.queue.value.jobs.QueueNode;
import io.miniredis.server.value.cache.IndexKey;
import org.jspecify.annotations.Nullable;

/** Walks the dead jobs by their numbers. A job that dies later gets a number beyond its range. */
public final class DeadJobWalk extends JobWalk {
  private final QueueNode end;
  private final boolean forwards;

  // The numbers that are left, both included.
  private long low = Long.MIN_VALUE;
  private long high;

  /** A node near the cursor, from which to search the list in memory. */
  private QueueNode near;

  /** Creates a walk in the order of the deaths, or in the reverse order. */
  public DeadJobWalk(QueueValue queue, boolean forwards) {
    super(queue);
    this.forwards = forwards;
    end = jobs.deadList();
    near = step(end, true);
    high = ColdList.lastNumber(end, jobs.cold == null ? null : jobs.cold.dead);
  }

  @Override
  public @Nullable QueueJob next() {
    QueueJob job = first();
    if (job == null) {
      low = Long.MAX_VALUE;
      high = Long.MIN_VALUE;
    } else if (forwards) {
      low = job.due + 1;
    } else {
      high = job.due - 1;
      QueueJob below = first(); // a new death may get any number above the last that is left
      high = below == null ? Long.MIN_VALUE : below.due;
    }
    return job;
  }

  private @Nullable QueueJob first() {
    QueueJob job = firstInMemory();
    ColdJobs cold = jobs.cold;
    IndexKey key = cold == null ? null : cold.dead.byNumber.from(forwards ? low : high, forwards);
    if (cold != null
        && key != null
        && (job == null || (forwards ? key.major() < job.due : key.major() > job.due))) {
      job = cold.peek(key);
    }
    return job != null && job.due >= low && job.due <= high ? job : null;
  }

  private @Nullable QueueJob firstInMemory() {
    boolean hasLeft = near instanceof QueueJob job && (job.ended || job.state != JobState.DEAD);
    QueueNode node = hasLeft ? step(end, true) : near;
    while (step(node, false) != end && !isPassed(step(node, false))) {
      node = step(node, false);
    }
    while (node != end && isPassed(node)) {
      node = step(node, true);
    }
    near = node == end ? end : step(node, true); // the caller may remove the job itself
    return node instanceof QueueJob job ? job : null;
  }

  private QueueNode step(QueueNode node, boolean ahead) {
    return ahead == forwards ? node.after : node.before;
  }

  private boolean isPassed(QueueNode node) {
    return forwards ? node.due < low : node.due > high;
  }
}

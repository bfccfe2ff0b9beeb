package io.miniredis.server.queue.value.jobs;

import java.util.function.Consumer;

/**
 * Paginates jobs: forwards those in a given state to a visitor, skipping an offset and stopping
 * after a count.
 */
public final class JobPager implements Consumer<QueueJob> {
  private final JobState state;
  private final Consumer<QueueJob> visitor;
  private long skip;
  private long left;

  public JobPager(JobState state, long start, long count, Consumer<QueueJob> visitor) {
    this.state = state;
    this.skip = start;
    this.left = count;
    this.visitor = visitor;
  }

  @Override
  public void accept(QueueJob job) {
    if (!wants(job) || left == 0) {
      return;
    }
    if (skip > 0) {
      skip--;
    } else {
      left--;
      visitor.accept(job);
    }
  }

  /** Whether a node is a job in this pager's state. */
  boolean wants(QueueNode node) {
    return node instanceof QueueJob job && job.state == state;
  }

  /** Skips this many jobs at once if they all come before the page; returns whether they do. */
  boolean skips(int jobs) {
    boolean isBefore = jobs <= skip;
    skip -= isBefore ? jobs : 0;
    return isBefore;
  }

  /** How many of the next jobs reach to the end of the page; at most {@code available}. */
  int needed(int available) {
    return (int) (Math.min(available - skip, left) + skip);
  }

  boolean isComplete() {
    return left == 0;
  }

  /** A pager that passes on as many jobs as this one may need, to a visitor that adds others. */
  JobPager feeding(Consumer<QueueJob> merge) {
    return new JobPager(state, 0, skip + Math.min(left, Long.MAX_VALUE - skip), merge);
  }

  /**
   * Feeds the jobs of a linked list to this pager, until the page is full or the list ends.
   *
   * @param end the list's sentinel node
   */
  void walk(QueueNode end, boolean forwards) {
    QueueNode node = forwards ? end.after : end.before;
    while (node != end && left > 0) {
      if (node instanceof QueueJob job) {
        accept(job);
      }
      node = forwards ? node.after : node.before;
    }
  }
}

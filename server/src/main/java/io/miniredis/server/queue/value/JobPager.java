package io.miniredis.server.queue.value;

import java.util.function.Consumer;

/** Passes on the jobs of one state within a range of positions, skipping others. */
final class JobPager implements Consumer<QueueJob> {
  private final JobState state;
  private final Consumer<QueueJob> visitor;
  private long skip;
  private long left;

  JobPager(JobState state, long start, long count, Consumer<QueueJob> visitor) {
    this.state = state;
    this.skip = start;
    this.left = count;
    this.visitor = visitor;
  }

  @Override
  public void accept(QueueJob job) {
    if (job.state != state || left == 0) {
      return;
    }
    if (skip > 0) {
      skip--;
    } else {
      left--;
      visitor.accept(job);
    }
  }

  boolean isComplete() {
    return left == 0;
  }

  /** Iterates over a list until the range is complete. */
  void walk(QueueNode end, boolean forwards) {
    QueueNode node = forwards ? end.after : end.before;
    while (node != end && left > 0) {
      accept((QueueJob) node);
      node = forwards ? node.after : node.before;
    }
  }
}

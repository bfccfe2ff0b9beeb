package io.miniredis.server.queue.value.format;

import io.miniredis.server.queue.value.jobs.JobAttribute;
import io.miniredis.server.queue.value.jobs.JobState;
import io.miniredis.server.queue.value.jobs.QueueEntry;
import io.miniredis.server.queue.value.jobs.QueueJob;
import io.miniredis.server.queue.value.jobs.QueueVisitor;
import io.miniredis.server.queue.value.jobs.RepeatSchedule;
import io.miniredis.server.queue.value.options.QueueOptions;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.module.Hasher;

/**
 * Computes a queue's digest by summing the hashes of everything that a {@link QueueVisitor}
 * receives, so new state is covered automatically. It reads no clock.
 *
 * <p>Order is captured by hashing sequence numbers, so items may be visited incrementally. Two
 * values that differ between servers are left out: the id inherited from deleted queues, and the
 * time at which a parent next checks its children.
 */
public final class QueueHasher implements QueueVisitor {
  private static final int QUEUE = 0;
  private static final int JOB = 1;
  private static final int REPEAT = 2;
  private static final int ENTRY = 3;

  private final Hasher out;
  private final long seed;
  private final Slice text = new Slice();
  private long lastJob;

  public QueueHasher(Hasher out, long seed) {
    this.out = out;
    this.seed = seed;
  }

  @Override
  public void queue(
      QueueOptions options, long lastId, long lastDelivery, int flags, long[] totals) {
    out.begin(seed).add(QUEUE).add(Slice.of(options.toString())).add(flags & ~UNORDERED);
    out.add(lastId).add(lastDelivery);
    for (long total : totals) {
      out.add(total);
    }
    out.end();
  }

  @Override
  public void job(QueueJob job) {
    out.begin(seed).add(JOB).add(job.id(text)).add(job.payload(text));
    out.add(job.state().ordinal()).add(job.priority()).add(job.putAt());
    out.add(job.deliveries()).add(job.delivery());
    if (job.state() != JobState.SUSPENDED) {
      out.add(job.due());
    }
    byte[] error = job.error();
    if (error != null) {
      out.add(Slice.of(error));
    }
    lastJob = out.end();
    text.clear();
  }

  @Override
  public void attribute(JobAttribute attribute, Slice value) {
    lastJob = out.begin(lastJob).add(attribute.ordinal()).add(value).end();
  }

  @Override
  public void repeat(Slice name, Slice payload, RepeatSchedule schedule, long at, Slice pending) {
    out.begin(seed).add(REPEAT).add(name).add(payload).add(at).add(pending);
    out.add(schedule.every()).add(Slice.of(schedule.cron())).add(schedule.runsMissed() ? 1 : 0);
    out.add(schedule.groupName()).add(schedule.priority()).end();
  }

  @Override
  public void entry(QueueEntry kind, Slice key, Slice value, long time) {
    if (kind != QueueEntry.INHERITED_ID) {
      out.begin(seed).add(ENTRY).add(kind.ordinal()).add(key).add(value).add(time).end();
    }
  }
}

package io.miniredis.server.queue.value;

import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.module.Hasher;

/**
 * Hashes the options, jobs, paused groups and repeating jobs of a queue. It leaves out what a
 * member keeps or drops by its own clock, and the counters for the next id and delivery, which a
 * replay only has to keep ahead of those in use.
 */
final class QueueHasher implements QueueVisitor {
  private static final int QUEUE = 0;
  private static final int JOB = 1;
  private static final int REPEAT = 2;
  private static final int GROUP_PAUSE = 3;

  private final Hasher out;
  private final long seed;
  private final Slice text = new Slice();
  private long lastJob;

  QueueHasher(Hasher out, long seed) {
    this.out = out;
    this.seed = seed;
  }

  /** The hash for DEBUG DIGEST, which adds the order of the ready and the dead jobs. */
  static long ofWhole(QueueValue queue) {
    Hasher out = new Hasher(false);
    queue.show(new QueueHasher(out, 0));
    Slice id = new Slice();
    out.begin(0);
    queue.forEach(JobState.READY, 0, Integer.MAX_VALUE, job -> out.add(job.id(id)));
    queue.forEach(JobState.DEAD, 0, Integer.MAX_VALUE, job -> out.add(job.id(id)));
    out.end();
    return out.takeSum();
  }

  @Override
  public void queue(
      QueueOptions options, long lastId, long lastDelivery, int flags, long[] totals) {
    out.begin(seed).add(QUEUE).add(Slice.of(options.toString())).add(flags & ~UNORDERED);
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
    if (job.isTimed() && !job.flow().awaitsChildren()) {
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
    out.begin(lastJob).add(attribute.ordinal()).add(value).end();
  }

  @Override
  public void repeat(Slice name, Slice payload, RepeatSchedule schedule, long at, Slice pending) {
    out.begin(seed).add(REPEAT).add(name).add(payload).add(at);
    out.add(schedule.every()).add(Slice.of(schedule.cron())).add(schedule.runsMissed() ? 1 : 0);
    out.add(schedule.groupName()).add(schedule.priority()).end();
  }

  @Override
  public void remembered(Slice id, long until) {}

  @Override
  public void result(Slice id, Slice result, long until) {}

  @Override
  public void entry(QueueEntry kind, Slice key, Slice value, long time) {
    if (kind == QueueEntry.GROUP_PAUSE) {
      out.begin(seed).add(GROUP_PAUSE).add(key).add(time).end();
    }
  }
}

package io.miniredis.server.queue.value;

import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.module.Hasher;

/**
 * The digest of a queue: a sum over all that a {@link QueueVisitor} receives, so new state counts
 * without a change here. It reads no clock.
 *
 * <p>It leaves out what each server keeps for itself, and a replay does not restore: the last
 * automatic id, the windows of rate limits, the times at which jobs became ready or died, and the
 * time at which a parent next checks its children.
 */
final class QueueHasher implements QueueVisitor {
  private static final int QUEUE = 0;
  private static final int JOB = 1;
  private static final int REPEAT = 2;
  private static final int ID = 3;
  private static final int RESULT = 4;
  private static final int ENTRY = 5;

  private final Hasher out;
  private final long seed;
  private final Slice text = new Slice();
  private final boolean hasHistory;
  private long lastJob;

  /**
   * Hashes for CLUSTER VERIFY, also in steps. That leaves out the history: a snapshot does not keep
   * the order of entries that expire together, so members may evict different ones.
   */
  QueueHasher(Hasher out, long seed) {
    this(out, seed, false);
  }

  private QueueHasher(Hasher out, long seed, boolean hasHistory) {
    this.out = out;
    this.seed = seed;
    this.hasHistory = hasHistory;
  }

  /** The hash for DEBUG DIGEST. It adds the history, and the order of ready and dead jobs. */
  static long ofWhole(QueueValue queue) {
    Hasher out = new Hasher(false);
    queue.show(new QueueHasher(out, 0, true));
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
    out.add(lastDelivery);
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
    lastJob = out.begin(lastJob).add(attribute.ordinal()).add(value).end();
  }

  @Override
  public void repeat(Slice name, Slice payload, RepeatSchedule schedule, long at, Slice pending) {
    out.begin(seed).add(REPEAT).add(name).add(payload).add(at).add(pending);
    out.add(schedule.every()).add(Slice.of(schedule.cron())).add(schedule.runsMissed() ? 1 : 0);
    out.add(schedule.groupName()).add(schedule.priority()).end();
  }

  @Override
  public void remembered(Slice id, long until) {
    if (hasHistory) {
      out.begin(seed).add(ID).add(id).add(until).end();
    }
  }

  @Override
  public void result(Slice id, Slice result, long until) {
    if (hasHistory) {
      out.begin(seed).add(RESULT).add(id).add(result).add(until).end();
    }
  }

  @Override
  public void entry(QueueEntry kind, Slice key, Slice value, long time) {
    boolean counts =
        switch (kind) {
          case RATE, GROUP_RATE -> false;
          case FINISHED, TOKEN -> hasHistory;
          default -> true;
        };
    if (counts) {
      out.begin(seed).add(ENTRY).add(kind.ordinal()).add(key).add(value).add(time).end();
    }
  }
}

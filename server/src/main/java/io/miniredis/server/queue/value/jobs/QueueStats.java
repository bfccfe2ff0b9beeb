package io.miniredis.server.queue.value.jobs;

/** Counters of a queue since its creation. */
public final class QueueStats {
  /** The number of counters. */
  public static final int SIZE = 9;

  public long put;
  public long delivered;
  public long done;
  long failed;
  public long expired;
  public long dead;
  public long stale;
  public long discarded;
  public long skipped;

  /** Jobs put; requeued ones are not counted again. */
  public long put() {
    return put;
  }

  /** Deliveries. */
  public long delivered() {
    return delivered;
  }

  /** Completed jobs. */
  public long done() {
    return done;
  }

  /** Deliveries that failed explicitly. */
  public long failed() {
    return failed;
  }

  /** Deliveries whose lease ended. */
  public long expired() {
    return expired;
  }

  /** Jobs that became dead. */
  public long dead() {
    return dead;
  }

  /** Jobs that were dropped, since they were not delivered within their TTL. */
  public long stale() {
    return stale;
  }

  /** Dead jobs that were deleted for their age or number. */
  public long discarded() {
    return discarded;
  }

  /** Runs of repeating jobs that were skipped. */
  public long skipped() {
    return skipped;
  }

  /** Jobs that were completed or became dead. */
  public long finished() {
    return done + dead;
  }

  public void countFailure(boolean leaseEnded) {
    failed += leaseEnded ? 0 : 1;
    expired += leaseEnded ? 1 : 0;
  }

  /**
   * A sum of counters that changes whenever a job is put, is delivered or ends. Comparing two
   * readings shows whether the queue was used in between.
   */
  public long activity() {
    return put + delivered + done + failed + expired + dead + stale + discarded;
  }

  /** All counters, in the order of this class. */
  public long[] all() {
    return new long[] {put, delivered, done, failed, expired, dead, stale, discarded, skipped};
  }

  public static QueueStats of(long[] all) {
    QueueStats totals = new QueueStats();
    totals.put = all[0];
    totals.delivered = all[1];
    totals.done = all[2];
    totals.failed = all[3];
    totals.expired = all[4];
    totals.dead = all[5];
    totals.stale = all[6];
    totals.discarded = all[7];
    totals.skipped = all[8];
    return totals;
  }
}

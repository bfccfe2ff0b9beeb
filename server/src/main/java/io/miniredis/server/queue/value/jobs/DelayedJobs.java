package io.miniredis.server.queue.value.jobs;

import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.cache.IndexKey;
import java.util.Comparator;
import java.util.Iterator;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The delayed jobs of a queue that has {@link ColdJobs}, in memory and on disk.
 *
 * <p>Jobs that are due at the same time become ready in the order of their arrival. The timer wheel
 * knows that order only as a place in a list, which a job would lose on disk. So here each job has
 * a number for its arrival. Those that are still in the wheel came earlier than all of them.
 */
public final class DelayedJobs {
  /** The order of jobs whose arrival is unknown, as after a load. */
  public static final Comparator<QueueJob> BY_PUT =
      Comparator.comparingLong(QueueJob::putAt)
          .thenComparingInt(job -> job.id(new Slice()).length())
          .thenComparing(job -> job.id(new Slice()), Slice::compare);

  private static final long ENTRY_BYTES = 48 + 40;
  private static final long IN_WHEEL = Long.MIN_VALUE;

  /** The place of a job in memory. The two form a list, so that the job leads to it. */
  private static final class Entry extends QueueNode {
    final QueueJob job;
    final long arrival;

    Entry(QueueJob job, long arrival) {
      super(NO_RECORD);
      this.job = job;
      this.arrival = arrival;
      due = job.due;
    }
  }

  public final ColdOrder onDisk;
  private final ColdJobs cold;
  private final NavigableSet<Entry> inMemory =
      new TreeSet<>(
          Comparator.<Entry>comparingLong(entry -> entry.due)
              .thenComparingLong(entry -> entry.arrival)
              .thenComparing(entry -> entry.job, BY_PUT));
  private long earliest; // of those from the wheel, counting down
  private long latest = QueueJob.LATEST; // above the put times, which stand in after a load

  DelayedJobs(ColdJobs cold) {
    this.cold = cold;
    onDisk = cold.newOrder();
  }

  int size() {
    return inMemory.size() + onDisk.size();
  }

  long bytes() {
    return inMemory.size() * ENTRY_BYTES;
  }

  /** The number of the job that was delayed last. */
  public long lastArrival() {
    return latest;
  }

  void addLatest(QueueJob job) {
    add(job, ++latest);
  }

  /** Adds a job from the wheel. The later of two must come first. */
  void addEarliest(QueueJob job) {
    add(job, --earliest);
  }

  public void add(QueueJob job, long arrival) {
    Entry entry = new Entry(job, arrival);
    entry.precededBy(job);
    inMemory.add(entry);
  }

  public static boolean has(QueueJob job) {
    return job.after instanceof Entry;
  }

  public static long arrivalOf(QueueJob job) {
    return job.after instanceof Entry entry ? entry.arrival : IN_WHEEL;
  }

  /** Must be called before a job in memory leaves its list. */
  void leaving(QueueJob job) {
    if (job.after instanceof Entry entry) {
      inMemory.remove(entry);
    }
  }

  /** The time of the first job; Long.MAX_VALUE if there is none. */
  long nextDue() {
    return Math.min(inMemory.isEmpty() ? Long.MAX_VALUE : inMemory.first().due, onDisk.lowest());
  }

  /** Removes the first job, which must exist. */
  QueueJob poll() {
    for (IndexKey key = onDisk.first(); key != null && isFirst(key); key = onDisk.first()) {
      cold.thawEnd(onDisk, true);
    }
    QueueJob job = inMemory.removeFirst().job;
    job.leave();
    return job;
  }

  private boolean isFirst(IndexKey key) {
    return inMemory.isEmpty() || key.compareTo(inMemory.first().due, inMemory.first().arrival) <= 0;
  }

  /** Passes all delayed jobs to a page, the earliest first. */
  void forEach(@Nullable TimerWheel wheel, JobPager page) {
    new ColdMerge(cold, onDisk, true, (key, job) -> key.compareTo(job.due, arrivalOf(job)), page)
        .with(hot -> forEachInMemory(wheel, hot));
  }

  private void forEachInMemory(@Nullable TimerWheel wheel, JobPager page) {
    Iterator<Entry> rest = inMemory.iterator();
    @Nullable Entry[] next = {rest.hasNext() ? rest.next() : null};
    LongConsumer passBefore =
        due -> {
          for (Entry e = next[0]; e != null && e.due < due && !page.isComplete(); e = next[0]) {
            page.accept(e.job);
            next[0] = rest.hasNext() ? rest.next() : null;
          }
        };
    if (wheel != null) {
      wheel.forEach(
          page.feeding(job -> {
            passBefore.accept(job.due);
            page.accept(job);
          }));
    }
    passBefore.accept(Long.MAX_VALUE);
  }
}

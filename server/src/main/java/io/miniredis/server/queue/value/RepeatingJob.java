package io.miniredis.server.queue.value;

import io.miniredis.server.queue.value.jobs.JobState;
import io.miniredis.server.queue.value.jobs.QueueJob;
import io.miniredis.server.queue.value.jobs.QueueJobs;
import io.miniredis.server.queue.value.jobs.QueueNode;
import io.miniredis.server.queue.value.jobs.RepeatSchedule;
import io.miniredis.server.value.HeapSize;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.table.PackedRecord;
import org.jspecify.annotations.Nullable;

/** A schedule that puts the same job periodically. Its record contains a name and the payload. */
public final class RepeatingJob extends QueueNode {
  private static final int OBJECT_BYTES = 168; // including the id of the last job

  private static final int SCHEDULE_BYTES = 104; // with its two strings

  private final QueueJobs jobs;
  private final RepeatSchedule schedule;
  long skipped;
  private long at;
  private long foundAt = Long.MAX_VALUE;
  private @Nullable Slice last; // only the id: a reference would keep the job itself in memory

  RepeatingJob(QueueJobs jobs, Slice name, Slice payload, RepeatSchedule schedule) {
    super(PackedRecord.of(name, payload));
    this.jobs = jobs;
    this.schedule = schedule;
  }

  /** Points {@code into} at the name. */
  public Slice name(Slice into) {
    return PackedRecord.key(record, into);
  }

  /** Points {@code into} at the payload. */
  public Slice payload(Slice into) {
    return PackedRecord.value(record, into);
  }

  public RepeatSchedule schedule() {
    return schedule;
  }

  /** The time of the next run, in milliseconds since the epoch. */
  public long at() {
    return at;
  }

  void at(long time) {
    at = time;
    foundAt = Long.MAX_VALUE;
  }

  /** The number of skipped runs. */
  public long skipped() {
    return skipped;
  }

  /**
   * The wall-clock time at which {@link #at} was computed; Long.MAX_VALUE if another process
   * computed it.
   */
  public long foundAt() {
    return foundAt;
  }

  public void foundAt(long millis) {
    foundAt = millis;
  }

  /**
   * Returns the job that this schedule put last, or null if there is none, or if it is done or
   * dead.
   */
  public @Nullable QueueJob pending() {
    Slice id = last;
    QueueJob job = id == null ? null : jobs.find(id);
    return job == null || job.state == JobState.DEAD ? null : job;
  }

  void last(@Nullable QueueJob job) {
    last = job == null ? null : Slice.of(job.id(new Slice()).toBytes());
  }

  /** The id of the last job, which may have ended; empty if there was none. */
  Slice lastId() {
    return last == null ? new Slice() : last;
  }

  void lastId(Slice id) {
    last = id.isEmpty() ? null : Slice.of(id.toBytes());
  }

  long bytes() {
    return OBJECT_BYTES
        + PackedRecord.heapBytes(record)
        + SCHEDULE_BYTES
        + HeapSize.ofContent(schedule.cron().length())
        + HeapSize.ofContent(schedule.group().length());
  }
}

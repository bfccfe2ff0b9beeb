package io.miniredis.server.queue.value;

import io.miniredis.server.queue.cron.CronExpression;
import io.miniredis.server.queue.value.jobs.JobAttribute;
import io.miniredis.server.queue.value.jobs.QueueEntry;
import io.miniredis.server.queue.value.jobs.QueueJob;
import io.miniredis.server.queue.value.jobs.QueueJobs;
import io.miniredis.server.queue.value.jobs.QueueVisitor;
import io.miniredis.server.queue.value.jobs.RepeatSchedule;
import io.miniredis.server.queue.value.options.QueueOptions;
import io.miniredis.server.value.TimeShift;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.cache.Overflow;

/**
 * Builds a copy of a queue with all timestamps moved by an offset. Delivery numbers encode a time
 * and so change too, which means that a job leased from the original cannot be acknowledged in the
 * copy.
 */
final class ShiftedQueueBuilder implements QueueVisitor {
  private final QueueBuilder builder;
  private final TimeShift shift;

  ShiftedQueueBuilder(TimeShift shift, Overflow overflow) {
    builder = new QueueBuilder(0, overflow);
    this.shift = shift;
  }

  QueueValue build() {
    return builder.build();
  }

  @Override
  public void queue(
      QueueOptions options, long lastId, long lastDelivery, int flags, long[] totals) {
    builder.queue(options, lastId, delivery(lastDelivery), flags, totals);
  }

  @Override
  public void job(QueueJob job) {
    builder.job(
        job.id(new Slice()),
        job.payload(new Slice()),
        job.state(),
        job.deliveries(),
        delivery(job.delivery()),
        job.priority(),
        job.isTimed() ? tick(job.due()) : number(job.due(), QueueJobs.NUMBERS_PER_MILLI),
        tick(job.putAt()),
        job.error());
  }

  @Override
  public void attribute(JobAttribute attribute, Slice value) {
    builder.attribute(
        attribute,
        attribute == JobAttribute.EXPIRY ? new Slice().number(tick(value.asLong())) : value);
  }

  @Override
  public void entry(QueueEntry kind, Slice key, Slice value, long time) {
    builder.entry(kind, key, value, tick(time));
  }

  /**
   * Copies a repeating job. With an interval it keeps the time remaining until its next run; with a
   * cron expression, the next run is recomputed if the wall clock is shifted too.
   */
  @Override
  public void repeat(Slice name, Slice payload, RepeatSchedule schedule, long at, Slice pending) {
    CronExpression cron = schedule.every() == 0 ? CronExpression.parse(schedule.cron()) : null;
    long next = cron == null ? tick(at) : shift.millis() == 0 ? at : cron.next(shift.now());
    builder.repeat(name, payload, schedule, next, pending);
  }

  private long tick(long tick) {
    return number(tick, 1);
  }

  private long delivery(long number) {
    return Math.min(number(number, QueueJob.DELIVERIES_PER_MILLI), QueueJob.MAX_DELIVERY);
  }

  /**
   * Shifts a sequence number that encodes a time, with {@code perTick} numbers for each
   * millisecond. 0 means none, and stays 0.
   */
  private long number(long number, long perTick) {
    long by = shift.ticks() * perTick;
    return number <= 0 || by > Long.MAX_VALUE - number ? number : Math.max(1, number + by);
  }
}

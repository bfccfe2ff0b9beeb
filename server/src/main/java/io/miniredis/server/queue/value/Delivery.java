package io.miniredis.server.queue.value;

import io.miniredis.server.engine.Call;
import io.miniredis.server.queue.value.jobs.JobOutcome;
import io.miniredis.server.queue.value.jobs.QueueConsumer;
import io.miniredis.server.queue.value.jobs.QueueJob;
import io.miniredis.server.value.bytes.Slice;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Delivers a batch of jobs to one consumer, and logs it as one {@link QueueOperations#DELIVERTO} or
 * {@link QueueOperations#TAKEBY}. Jobs are added one at a time, since each affects which is next.
 * No other operation may be applied before {@link #end}. All commands of a {@link Call} share one
 * instance.
 */
public final class Delivery {
  private final OperationWriter out = new OperationWriter();
  private @Nullable QueueValue queue;
  private @Nullable QueueConsumer consumer;
  private long at;
  private long until;
  private long number; // of the next lease; 0 without leases
  private long now;
  private boolean kept;

  private Delivery() {}

  /**
   * Starts delivering jobs to {@code consumer} at the tick {@code at}, and opens the change log
   * entry. Returns the call's reusable instance.
   *
   * @param key the argument index of the queue's key
   * @param operation DELIVERTO or TAKEBY
   */
  static Delivery begin(
      Call call, int key, QueueOperation operation, QueueValue queue, Slice consumer, long at) {
    Delivery delivery = call.reusable(Delivery.class, Delivery::new);
    delivery.queue = queue;
    delivery.consumer = queue.consumer(consumer, at);
    delivery.at = at;
    delivery.out.begin(call, key, operation).text(consumer).number(at);
    return delivery;
  }

  Delivery withLeases(long end, long firstNumber, long tick) {
    until = end;
    number = firstNumber;
    now = tick;
    out.number(end).number(firstNumber);
    return this;
  }

  Delivery withoutLeases(boolean keepsJobs) {
    number = 0;
    kept = keepsJobs;
    out.number(keepsJobs ? 1 : 0);
    return this;
  }

  /**
   * Marks the consumer as a worker that renews its leases automatically. This is not replicated.
   */
  public void consumerRenews() {
    Objects.requireNonNull(consumer).renews = true;
  }

  /** Delivers a ready job. */
  public void add(QueueJob job) {
    QueueValue from = Objects.requireNonNull(queue);
    out.id(job);
    from.deliver(job, Objects.requireNonNull(consumer), at);
    if (number != 0) {
      from.lease(job, number++, until, now);
      return;
    }
    if (kept) {
      from.finish(job, JobOutcome.DONE, at);
    }
    from.take(job);
  }

  /** Completes the log entry. At least one job must have been added. */
  public void end(Call call) {
    call.monotonicMillis().stamp(Objects.requireNonNull(queue).lastTick());
    queue = null;
    consumer = null;
    out.end();
  }
}

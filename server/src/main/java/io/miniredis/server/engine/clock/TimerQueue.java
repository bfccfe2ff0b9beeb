package io.miniredis.server.engine.clock;

import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tasks scheduled by the server's clock. Safe for use by several threads; a due task runs once, in
 * the thread that polls the queue.
 */
public final class TimerQueue {
  /** A scheduled task. */
  public static final class TimerHandle implements Comparable<TimerHandle> {
    private final long nanos;
    private final long order;
    private final Runnable task;

    private TimerHandle(long nanos, long order, Runnable task) {
      this.nanos = nanos;
      this.order = order;
      this.task = task;
    }

    @Override
    public int compareTo(TimerHandle other) {
      int byTime = Long.compare(nanos - other.nanos, 0); // the clock's origin is arbitrary
      return byTime != 0 ? byTime : Long.compare(order, other.order);
    }

    @Override
    public boolean equals(Object other) {
      return this == other;
    }

    @Override
    public int hashCode() {
      return Long.hashCode(order);
    }
  }

  private static final Logger LOG = LoggerFactory.getLogger(TimerQueue.class);

  /** The maximum number of due tasks that one call of {@link #runDue} runs. */
  static final int AT_ONCE = 500;

  private static final long RETRY_NANOS = 20_000_000;

  private final ConcurrentSkipListSet<TimerHandle> waiting = new ConcurrentSkipListSet<>();
  private final AtomicLong lastOrder = new AtomicLong();
  private final AtomicLong taken = new AtomicLong();
  private volatile Runnable earlier = () -> {};

  /** Sets the callback for a new earliest deadline. */
  public void onEarlier(Runnable listener) {
    earlier = listener;
  }

  /** Schedules a task at a time of the clock's nanoseconds. */
  public TimerHandle add(long nanos, Runnable task) {
    TimerHandle deadline = new TimerHandle(nanos, lastOrder.incrementAndGet(), task);
    waiting.add(deadline);
    if (waiting.lower(deadline) == null) { // another thread may have run it already
      earlier.run();
    }
    return deadline;
  }

  /** Cancels a task, unless it has run or is running. */
  public void remove(TimerHandle deadline) {
    waiting.remove(deadline);
  }

  /**
   * The time until the next task is due.
   *
   * @param now the clock's nanoseconds
   * @return nanoseconds, not less than 0; Long.MAX_VALUE if there is none
   */
  public long untilNext(long now) {
    for (TimerHandle first : waiting) {
      return Math.max(0, first.nanos - now);
    }
    return Long.MAX_VALUE;
  }

  /** The number of scheduled tasks. */
  public int size() {
    return waiting.size();
  }

  /**
   * A number that rises before a thread takes a due task. Such a task may schedule further ones.
   */
  public long taken() {
    return taken.get();
  }

  private void run(TimerHandle due) {
    try {
      due.task.run();
    } catch (RuntimeException e) {
      LOG.error("A timer task failed", e); // the other tasks are due all the same
    } catch (OutOfMemoryError | StackOverflowError e) {
      LOG.error("A timer task failed and will be retried", e); // else a client might wait forever
      add(due.nanos + RETRY_NANOS, due.task);
    }
  }

  /** Makes the event loop recompute its wake-up time, after the clock was moved. */
  public void rearm() {
    earlier.run();
  }

  /** Runs all due tasks, and those that become due by them; returns whether there were any. */
  public boolean runAllDue(LongSupplier clock) {
    boolean any = false;
    while (untilNext(clock.getAsLong()) == 0) {
      runDue(clock.getAsLong());
      any = true;
    }
    return any;
  }

  /**
   * Runs due tasks, but a limited number per call: thousands at once must not keep an event loop
   * from its clients. The next call runs the rest.
   */
  public void runDue(long now) {
    for (int i = 0; i < AT_ONCE && untilNext(now) == 0; i++) {
      taken.incrementAndGet();
      TimerHandle due = waiting.pollFirst();
      if (due != null && due.nanos - now > 0) {
        waiting.add(due); // another thread took the due task
      } else if (due != null) {
        run(due);
      }
    }
  }
}

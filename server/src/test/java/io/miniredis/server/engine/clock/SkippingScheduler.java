package io.miniredis.server.engine.clock;

import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * For tests of a server with real threads and sockets: real time, in which a test can {@link #skip}
 * the wait for a timeout. Thread-safe.
 */
public final class SkippingScheduler implements Scheduler {
  private final boolean ticksCron;
  private final AtomicLong skipped = new AtomicLong();
  private final Ticker ticker = () -> System.nanoTime() + skipped.get();
  private final Set<Task> pending = ConcurrentHashMap.newKeySet();

  public SkippingScheduler(boolean ticksCron) {
    this.ticksCron = ticksCron;
  }

  /** Advances the ticker, and submits the timers that are due then to their loops. */
  public void skip(Duration time) {
    skipped.addAndGet(time.toNanos());
    for (Task task : pending) {
      if (task.remainingNanos() <= 0) {
        task.loop.execute(task);
      } else {
        task.arm();
      }
    }
  }

  @Override
  public boolean ticksCron() {
    return ticksCron;
  }

  @Override
  public Ticker ticker() {
    return ticker;
  }

  @Override
  public Executor background(String threadName) {
    return Scheduler.system().background(threadName);
  }

  @Override
  public OwnedLoop newLoop(String threadName) {
    return new OwnedSkippingLoop(Scheduler.system().newLoop(threadName));
  }

  @Override
  public Loop adopt(Loop realTime) {
    return new SkippingLoop(realTime);
  }

  private class SkippingLoop implements Loop {
    private final Loop realTime;

    SkippingLoop(Loop realTime) {
      this.realTime = realTime;
    }

    @Override
    public Timer schedule(Runnable work, long delay, TimeUnit unit) {
      Task task = new Task(realTime, work, unit.toNanos(delay));
      pending.add(task);
      task.arm();
      return task;
    }

    @Override
    public void execute(Runnable task) {
      realTime.execute(task);
    }

    @Override
    public boolean inLoop() {
      return realTime.inLoop();
    }
  }

  private final class OwnedSkippingLoop extends SkippingLoop implements OwnedLoop {
    private final OwnedLoop owned;

    OwnedSkippingLoop(OwnedLoop owned) {
      super(owned);
      this.owned = owned;
    }

    @Override
    public void close() {
      owned.close();
    }

    @Override
    public Optional<Thread> thread() {
      return owned.thread();
    }
  }

  /** It may be submitted several times, and runs for whoever removes it from the pending ones. */
  private final class Task implements Runnable, Timer {
    final Loop loop;
    private final Runnable work;
    private final long due;
    private volatile Timer armed = () -> {};

    Task(Loop loop, Runnable work, long delayNanos) {
      this.loop = loop;
      this.work = work;
      this.due = ticker.nanos() + delayNanos;
    }

    long remainingNanos() {
      return due - ticker.nanos();
    }

    void arm() {
      armed = loop.schedule(this, Math.max(0, remainingNanos()), TimeUnit.NANOSECONDS);
    }

    @Override
    public void run() {
      if (pending.remove(this)) {
        work.run();
      }
    }

    @Override
    public void cancel() {
      pending.remove(this);
      armed.cancel();
    }
  }
}

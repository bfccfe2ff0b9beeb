package io.miniredis.server.engine.clock;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * The scheduler of one server, which owns its background jobs, loops and threads. At the end of the
 * server, each part only tells its tasks to stop, and {@link #close} waits once for all of them.
 * Thread-safe.
 */
public final class BackgroundTasks implements Scheduler {
  private static final long POLL_NANOS = 200_000;

  private final Scheduler scheduler;
  private final Set<Job> jobs = ConcurrentHashMap.newKeySet();
  private final Set<OwnedLoop> loops = ConcurrentHashMap.newKeySet();
  private final Set<Thread> threads = ConcurrentHashMap.newKeySet();
  private final CompletableFuture<Boolean> closed = new CompletableFuture<>();

  private final class Job implements Runnable {
    final String name;
    final Runnable work;
    volatile @Nullable Thread thread;

    Job(String name, Runnable work) {
      this.name = name;
      this.work = work;
    }

    @Override
    public void run() {
      thread = Thread.currentThread();
      try {
        work.run();
      } finally {
        jobs.remove(this);
      }
    }
  }

  public BackgroundTasks(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  @Override
  public Ticker ticker() {
    return scheduler.ticker();
  }

  @Override
  public Loop adopt(Loop realTime) {
    return scheduler.adopt(realTime);
  }

  @Override
  public boolean ticksCron() {
    return scheduler.ticksCron();
  }

  @Override
  public OwnedLoop newLoop(String threadName) {
    OwnedLoop loop = scheduler.newLoop(threadName);
    loops.add(loop);
    return loop;
  }

  @Override
  public Executor background(String threadName) {
    Executor executor = scheduler.background(threadName);
    return work -> {
      Job job = new Job(threadName, work);
      jobs.add(job);
      try {
        executor.execute(job);
      } catch (RuntimeException | Error e) { // no more threads
        jobs.remove(job);
        throw e;
      }
    };
  }

  /** Makes daemon threads for work that blocks on a socket or a queue, and needs its thread. */
  public ThreadFactory threads(String name) {
    return own(Thread.ofPlatform().daemon().name(name).factory());
  }

  /** Wraps the thread factory of a pool, so that {@link #close} waits for its threads. */
  public ThreadFactory own(ThreadFactory factory) {
    return work -> {
      threads.removeIf(thread -> thread.getState() == Thread.State.TERMINATED);
      Thread thread = factory.newThread(work);
      threads.add(thread);
      return thread;
    };
  }

  /**
   * Returns a scheduler for jobs that {@link #close} must not wait for: the final save, which has a
   * wait of its own, and DNS lookups, which cannot be cancelled and change nothing.
   */
  public Scheduler detached() {
    return scheduler;
  }

  /** Exempts the calling task from the wait, since it closes the server or waits for that. */
  public void detachCaller() {
    Thread caller = Thread.currentThread();
    threads.remove(caller);
    jobs.removeIf(job -> caller.equals(job.thread));
  }

  /** Whether the wait of {@link #close} is over, after which no task may change a directory. */
  public boolean isClosed() {
    return closed.isDone();
  }

  /** Runs an action after the wait of {@link #close}; at once if that is over. */
  public void afterClose(Runnable action) {
    var unused = closed.thenRun(action);
  }

  /**
   * Closes the loops, and waits for all tasks but the caller's, including those that start
   * meanwhile. Tasks that outlast the timeout are logged and interrupted.
   */
  public void close(long timeoutMillis) {
    for (OwnedLoop loop : loops) {
      loop.close();
      loop.thread().ifPresent(threads::add);
    }
    detachCaller();
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
    List<String> running = running();
    for (; !running.isEmpty() && System.nanoTime() - deadline < 0; running = running()) {
      LockSupport.parkNanos(POLL_NANOS);
    }
    closed.complete(true);
    if (!running.isEmpty()) {
      LoggerFactory.getLogger(BackgroundTasks.class)
          .warn(
              "Shutting down without waiting for {}, still running after {} ms. Check whether the"
                  + " disk or a peer hangs",
              String.join(", ", running),
              timeoutMillis);
      interruptAll();
    }
  }

  private List<String> running() {
    List<String> names = new ArrayList<>();
    for (Thread thread : threads) {
      if (thread.isAlive()) {
        names.add(thread.getName());
      }
    }
    for (Job job : jobs) {
      names.add(job.name);
    }
    return names;
  }

  /** An interrupt fails the next write to a channel, so the task does not get to its rename. */
  private void interruptAll() {
    threads.forEach(Thread::interrupt);
    for (Job job : jobs) {
      Thread thread = job.thread;
      if (thread != null) {
        thread.interrupt();
      }
    }
  }
}

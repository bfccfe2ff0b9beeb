package io.miniredis.server.engine.clock;

import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * The source of a server's timers and background threads. It is injected, so that a simulation can
 * run several servers on one thread, in virtual time. Thread-safe.
 */
public interface Scheduler {
  /** The clock by which delays are measured. */
  Ticker ticker();

  /** Creates a loop, whose thread starts with its first task. The caller must close it. */
  OwnedLoop newLoop(String threadName);

  /** Wraps an existing loop, such as Netty's, so that its timers use this scheduler's ticker. */
  default Loop adopt(Loop realTime) {
    return realTime;
  }

  /** Whether the cron runs by itself. If not, a test triggers each tick. */
  default boolean ticksCron() {
    return true;
  }

  /**
   * Runs slow or blocking jobs, such as disk access, concurrently and in no particular order. A job
   * must not wait for another task: in a simulation they share one thread.
   */
  Executor background(String threadName);

  /**
   * Returns an executor for slow or blocking jobs, like {@link #background(String)} with a default
   * thread name.
   */
  default Executor background() {
    return background("mini-redis-background");
  }

  /** The operating system's time, and daemon threads. */
  static Scheduler system() {
    return SystemScheduler.INSTANCE;
  }

  /**
   * One thread that runs tasks in the order of their submission. A task that throws is logged, and
   * the loop continues.
   */
  interface Loop extends Executor {
    /** Runs the task on this loop, once the delay has passed. */
    Timer schedule(Runnable task, long delay, TimeUnit unit);

    default Timer schedule(Runnable task, long delayMillis) {
      return schedule(task, delayMillis, TimeUnit.MILLISECONDS);
    }

    /** Whether the caller is a task of this loop. */
    boolean inLoop();
  }

  /** A loop that was created by {@link #newLoop}, and that its creator must close. */
  interface OwnedLoop extends Loop, AutoCloseable {
    /**
     * Stops the loop, and discards pending and future tasks. It neither interrupts a running task
     * nor waits for it; {@link BackgroundTasks} does.
     */
    @Override
    void close();

    /** The loop's own thread; empty before its first task, and in a simulation. */
    default Optional<Thread> thread() {
      return Optional.empty();
    }
  }

  /** A scheduled task. */
  @FunctionalInterface
  interface Timer {
    /** Drops the task, unless it has begun. */
    void cancel();
  }
}

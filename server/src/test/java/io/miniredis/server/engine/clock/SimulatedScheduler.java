package io.miniredis.server.engine.clock;

import io.miniredis.server.value.bytes.Hashing;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Runs the loops, timers and background jobs of several {@linkplain Host hosts} on the caller's
 * thread, in virtual time. A seed decides everything that a real machine leaves to chance:
 *
 * <ul>
 *   <li>which of the runnable loops runs next; each loop keeps the order of its tasks;
 *   <li>how late a background job starts;
 *   <li>where a slice of work ends: each reading of a clock's nanoseconds takes a little time;
 *   <li>IDs, random choices, and the key of the hash function.
 * </ul>
 *
 * <p>The hash key applies to the creating thread until {@link #close}, so create, use and drop the
 * engines in between. A task runs to its end, and must not wait for another one. What it throws
 * reaches the caller of {@link #runFor}.
 */
public final class SimulatedScheduler implements AutoCloseable {
  /** The initial time, in milliseconds since the epoch. */
  public static final long START = 1_700_000_000_000L;

  private static final int MAX_JOB_DELAY_NANOS = 5_000_000;
  private static final int MAX_READING_NANOS = 1_000;
  private static final int HICCUP_NANOS = 300_000;
  private static final int READINGS_PER_HICCUP = 500;
  private static final int MAX_TASKS_WITHOUT_PAUSE = 5_000_000;

  private final Random random; // its algorithm is the same in every JDK
  private final Hashing.SeededKey hashKey;
  private final PriorityQueue<Task> timers = new PriorityQueue<>();
  private final List<SimulatedLoop> runnable = new ArrayList<>();
  private final Scheduler.Loop kernel; // wakes the loops of overloaded hosts
  private @Nullable SimulatedLoop current;
  private long now;
  private long lastOrder;
  private long tasksRun;

  public SimulatedScheduler(long seed) {
    random = new Random(seed * 0x9e3779b97f4a7c15L); // Random starts alike for neighboring seeds
    hashKey = Hashing.useKey(random.nextLong(), random.nextLong());
    kernel = new Host().newLoop("kernel");
  }

  /** Creates a host. A server that restarts gets a new one. */
  public Host newHost() {
    return new Host();
  }

  /** Creates a generator that follows the seed, for the choices of a test. */
  public Random newRandom() {
    return new Random(random.nextLong());
  }

  /** The virtual time since the start, in milliseconds. */
  public long millis() {
    return TimeUnit.NANOSECONDS.toMillis(now);
  }

  /** The number of tasks that have run. */
  public long tasksRun() {
    return tasksRun;
  }

  /** Runs all tasks of this period of virtual time; for 0, those that are runnable now. */
  public void runFor(long millis) {
    runUntil(() -> false, millis);
  }

  /**
   * Runs tasks until the condition holds, which is checked before each of them.
   *
   * @return false if the time has passed first
   */
  public boolean runUntil(BooleanSupplier condition, long millis) {
    if (current != null) {
      throw new IllegalStateException("a task of " + current.name + " must not wait for others");
    }
    long end = now + TimeUnit.MILLISECONDS.toNanos(millis);
    int withoutPause = 0;
    while (!condition.getAsBoolean()) {
      for (Task due = timers.peek(); due != null && due.due <= Math.min(now, end); ) {
        timers.remove().loop.add(due);
        due = timers.peek();
      }
      if (!runnable.isEmpty()) {
        SimulatedLoop next =
            runnable.get(runnable.size() == 1 ? 0 : random.nextInt(runnable.size()));
        if (++withoutPause > MAX_TASKS_WITHOUT_PAUSE) {
          throw new IllegalStateException("livelock: " + next.name + " never lets time pass");
        }
        next.runNext();
      } else if (timers.isEmpty() || timers.element().due > end) {
        now = Math.max(now, end);
        return condition.getAsBoolean();
      } else {
        now = timers.element().due;
        withoutPause = 0;
      }
    }
    return true;
  }

  /** Gives the thread the process's hash key again. */
  @Override
  public void close() {
    hashKey.close();
  }

  /** One process: its scheduler, its clock and its random sources. */
  public final class Host implements Scheduler {
    private final List<SimulatedLoop> held = new ArrayList<>();
    private final List<String> frozen = new ArrayList<>();
    private final Random hiccups = newRandom();
    private final Environment environment =
        new Environment(new HostClock(), this, newRandom(), newRandom());
    private long clockOffsetMillis = START;
    private int maxWaitNanos;
    private boolean paused;
    private boolean crashed;

    private Host() {}

    /** What an engine on this host is created with. */
    public Environment environment() {
      return environment;
    }

    public Clock clock() {
      return environment.clock();
    }

    /** Sets the host's wall clock forward or back. Monotonic time is not affected. */
    public void adjustClock(long millis) {
      clockOffsetMillis += millis;
    }

    /** Drops the host's tasks, and all later ones. */
    public void crash() {
      pause();
      crashed = true;
      held.clear();
    }

    /** Holds the host's tasks until {@link #resume}, as SIGSTOP does. Its time goes on. */
    public void pause() {
      paused = true;
      pauseIf(loop -> true);
    }

    public void resume() {
      paused = false;
      wakeHeld();
    }

    /** Holds the tasks of the loops with these names, until the result runs. */
    public Runnable freeze(String... names) {
      frozen.addAll(List.of(names));
      pauseIf(loop -> frozen.contains(loop.name));
      return () -> {
        List.of(names).forEach(frozen::remove);
        wakeHeld();
      };
    }

    private void pauseIf(Predicate<SimulatedLoop> which) {
      runnable.stream().filter(loop -> loop.host == this).filter(which).forEach(held::add);
      runnable.removeAll(held);
    }

    private void wakeHeld() {
      List<SimulatedLoop> loops = List.copyOf(held);
      held.clear();
      loops.forEach(SimulatedLoop::wake);
    }

    /** Lets a loop that gets work wait for a CPU, now and then and up to this time; 0 ends that. */
    public void overload(int maxMillis) {
      maxWaitNanos = Math.toIntExact(TimeUnit.MILLISECONDS.toNanos(maxMillis));
    }

    /** Whether the running task is one of this host. */
    public boolean isCurrent() {
      return current != null && current.host == this;
    }

    public boolean isPaused() {
      return paused && !crashed;
    }

    public boolean hasCrashed() {
      return crashed;
    }

    @Override
    public Ticker ticker() {
      return () -> now;
    }

    @Override
    public OwnedLoop newLoop(String threadName) {
      return new SimulatedLoop(this, threadName);
    }

    @Override
    public Executor background(String threadName) {
      return job ->
          newLoop(threadName)
              .schedule(job, random.nextInt(MAX_JOB_DELAY_NANOS), TimeUnit.NANOSECONDS);
    }

    private final class HostClock implements Clock {
      @Override
      public long millis() {
        return clockOffsetMillis + SimulatedScheduler.this.millis();
      }

      @Override
      public long nanos() {
        now +=
            hiccups.nextInt(READINGS_PER_HICCUP) == 0
                ? HICCUP_NANOS
                : hiccups.nextInt(MAX_READING_NANOS);
        return now;
      }

      @Override
      public long threadCpuNanos() {
        return now;
      }
    }
  }

  private final class Task implements Scheduler.Timer, Comparable<Task> {
    final SimulatedLoop loop;
    final long due;
    final long order = ++lastOrder;
    @Nullable Runnable work;

    Task(SimulatedLoop loop, Runnable work, long due) {
      this.loop = loop;
      this.work = work;
      this.due = due;
    }

    @Override
    public void cancel() {
      work = null;
    }

    @Override
    public int compareTo(Task other) {
      return due != other.due ? Long.compare(due, other.due) : Long.compare(order, other.order);
    }
  }

  /** While it has tasks, it is runnable, or held by its host, or waits for a CPU. */
  private final class SimulatedLoop implements Scheduler.OwnedLoop {
    final Host host;
    final String name;
    private final Queue<Task> tasks = new ArrayDeque<>();
    private boolean closed;

    SimulatedLoop(Host host, String name) {
      this.host = host;
      this.name = name;
    }

    @Override
    public void execute(Runnable task) {
      add(new Task(this, task, now));
    }

    @Override
    public Scheduler.Timer schedule(Runnable task, long delay, TimeUnit unit) {
      long nanos = Math.clamp(unit.toNanos(delay), 0, Long.MAX_VALUE / 2);
      Task timer = new Task(this, task, now + nanos);
      timers.add(timer);
      return timer;
    }

    void add(Task task) {
      if (closed || host.crashed || task.work == null) {
        return;
      }
      tasks.add(task);
      if (tasks.size() > 1) {
        return;
      }
      if (host.maxWaitNanos > 0 && random.nextInt(4) == 0) {
        kernel.schedule(this::wake, random.nextInt(host.maxWaitNanos), TimeUnit.NANOSECONDS);
      } else {
        wake();
      }
    }

    private void wake() {
      if (!closed && !host.crashed) {
        (host.paused || host.frozen.contains(name) ? host.held : runnable).add(this);
      }
    }

    void runNext() {
      Runnable work = tasks.remove().work;
      if (tasks.isEmpty()) {
        runnable.remove(this);
      }
      if (work != null) {
        current = this;
        tasksRun++;
        try {
          work.run();
        } finally {
          current = null;
        }
      }
    }

    @Override
    public boolean inLoop() {
      return current == this;
    }

    @Override
    public void close() {
      closed = true;
      tasks.clear();
      runnable.remove(this);
      host.held.remove(this);
    }
  }
}

package io.miniredis.async;

import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Switches between the coroutines of a loop and runs its callbacks. Only the running thread of the
 * loop may call it, unless stated otherwise. The package documentation explains the design.
 */
final class CoroutineScheduler {
  /** Number of idle workers that are kept for the next coroutines. */
  private static final int IDLE_WORKERS = 256;

  /**
   * Number of awaits allowed while tasks are unwound: {@code finally} blocks may await, also
   * nested.
   */
  private static final int AWAITS_AT_EXIT = 1000;

  /** Number of steps after which a busy loop looks at the clock, to pause in time. */
  private static final int STEPS_BETWEEN_PAUSES = 16;

  final EventLoop loop;
  private final EventQueue events;
  private final ReadyQueue ready;

  /** The running task; null while callbacks run. */
  @Nullable Task<?> current;

  /** The context variables of the running task or callback. */
  Context context = new Context();

  /** The context variables of channel callbacks. */
  final Context ioContext = new Context();

  /**
   * Whether each coroutine gets a new thread, and so starts without values of {@code ThreadLocal}s.
   */
  private boolean freshThreads;

  /** Whether new workers get platform threads instead of virtual ones. */
  boolean platformThreads;

  /** Set by {@link EventLoop#stop}: the loop ends with this iteration. */
  boolean stopping;

  /** Generators that have started and not ended. */
  final Set<GeneratorFrame<?>> generators = new LinkedHashSet<>();

  private final ArrayDeque<Worker> idle = new ArrayDeque<>();
  private int batch;

  /** Counts tasks and callbacks. Other threads read it to see whether the loop makes progress. */
  private final AtomicInteger steps = new AtomicInteger();

  /** The thread that has control. Other threads read it to examine or interrupt it. */
  private final AtomicReference<@Nullable Thread> running = new AtomicReference<>();

  private int awaitsAtExit;
  private @Nullable ParkableThread caller;
  private @Nullable Throwable broken;
  private long stepBegan;

  CoroutineScheduler(EventLoop loop, EventQueue eventQueue) {
    this.loop = loop;
    this.events = eventQueue;
    this.ready = eventQueue.ready;
  }

  /** Runs the loop until it is stopped; the calling thread waits in {@code from}. */
  void run(ParkableThread from) {
    caller = from;
    batch = -1;
    startWorker(null);
    from.park();
    caller = null;
    Throwable problem = broken;
    if (problem != null) {
      broken = null;
      throw SneakyThrow.rethrow(problem);
    }
  }

  /**
   * Ends a started task of a closed loop: its {@code finally} blocks run. A task that awaits again
   * nevertheless stays suspended forever.
   */
  void unwind(ParkableThread from, Task<?> task) {
    Worker worker = task.worker;
    if (worker != null) {
      caller = from;
      stopping = true;
      batch = 0;
      task.exit = true;
      awaitsAtExit = 0;
      worker.unpark();
      from.park();
      caller = null;
      stopping = false;
    }
  }

  /** Closes all generators that have started and not ended. Runs in a coroutine. */
  void closeGenerators() {
    for (GeneratorFrame<?> generator : List.copyOf(generators)) {
      try {
        generator.close();
      } catch (Exception problem) { // the body may throw checked exceptions
        loop.errorReporter.report(
            new Problem("an asynchronous generator could not be closed", problem, null));
      }
    }
  }

  /**
   * Ends the generators that were not closed. Their {@code finally} blocks run and may not wait.
   */
  void unwindGenerators(ParkableThread from) {
    for (GeneratorFrame<?> generator : List.copyOf(generators)) {
      current = null;
      generator.unwind(from);
      from.park();
    }
  }

  /** Whether {@code from} waits for the current run. */
  boolean runsFor(ParkableThread from) {
    return caller == from;
  }

  /** The number of steps that have begun. From any thread. */
  int steps() {
    return steps.get();
  }

  /** The thread that runs the loop at this moment, null before the first. From any thread. */
  @Nullable Thread runningThread() {
    return running.get();
  }

  /** Interrupts the coroutine or callback that runs. From any thread. */
  void interruptRunning() {
    Thread thread = running.get();
    if (thread != null) {
      thread.interrupt();
    }
  }

  /** Called on a worker's thread when it has got control. */
  void running(Thread thread) {
    running.lazySet(thread);
  }

  /** Returns a copy of the current context, for a new task or callback. */
  Context copyOfContext() {
    return Context.current().copy();
  }

  /** Closes the loop's channels, if it has any. */
  void closeChannels(ParkableThread from) {
    NettyEventLoop channels = events.io;
    if (channels != null) {
      caller = from;
      stopping = true;
      batch = 0;
      startWorker((Runnable) channels::closeChannels);
      from.park();
      caller = null;
    }
  }

  /** Starts {@code body} on a worker; with null, the worker looks for the next ready task. */
  void startWorker(@Nullable Object body) {
    Worker worker = workerFor(body);
    worker.start();
  }

  /** Returns a worker that will run {@code body} when {@link Worker#start()} is called. */
  Worker workerFor(@Nullable Object body) {
    Worker worker = idle.pollLast();
    if (worker == null) {
      worker = new Worker(this);
    }
    worker.begin = body;
    return worker;
  }

  void useFreshThreads(boolean on) {
    freshThreads = on;
    stopIdleWorkers();
  }

  /** Ends the threads of the idle workers. */
  void stopIdleWorkers() {
    for (Worker worker = idle.pollLast(); worker != null; worker = idle.pollLast()) {
      worker.dismissed = true;
      worker.unpark();
    }
  }

  /**
   * Returns the running task.
   *
   * @throws RuntimeError in a callback; {@code what} names the refused operation
   */
  Task<?> currentTask(String what) {
    Task<?> task = current;
    if (task == null) {
      throw new RuntimeError(
          what + " in a callback: only a coroutine can wait; start one there with createTask");
    }
    return task;
  }

  /** Starts a sleep of the running task. Returns true if its thread must park. */
  boolean beginSleep(Worker me, long nanos) {
    Task<?> task = currentTask("sleep");
    if (nanos <= 0) {
      ready.add(task);
    } else {
      Sleep sleep = new Sleep(loop, Durations.after(events.clock.nanos(), nanos), task);
      events.timers.add(sleep);
      task.waitFor(sleep);
    }
    return suspend(me, task);
  }

  /**
   * Registers the running task as a waiter of {@code future}. Returns true if its thread must park.
   */
  boolean beginAwait(Worker me, Future<?> future) {
    Task<?> task = currentTask("await");
    if (future == task) {
      throw new RuntimeError("a task cannot await itself: " + task);
    }
    future.addWaiter(task);
    task.waitFor(future);
    return suspend(me, task);
  }

  /**
   * Switches to the next ready task; returns false if that is {@code task} itself. The caller parks
   * after this method has returned, because the frames of a parked thread stay on the heap.
   */
  private boolean suspend(Worker me, Task<?> task) {
    me.waiting = task;
    if (task.exit) {
      return ignoresExit(task);
    }
    me.interrupted = Thread.interrupted();
    task.worker = me;
    leave(task);
    Task<?> next = nextTask();
    if (next == task) {
      return false;
    }
    switchTo(next);
    return true;
  }

  /**
   * Returns true if an unwound task awaits again and again. The task is then abandoned and the
   * calling thread continues.
   */
  private boolean ignoresExit(Task<?> task) {
    awaitsAtExit++;
    if (awaitsAtExit <= AWAITS_AT_EXIT) {
      return false;
    }
    loop.errorReporter.report(new Problem("coroutine ignored CoroutineExit: " + task, null, task));
    leave(task);
    switchTo(null);
    return true;
  }

  /**
   * Continues the task that waited on this worker: returns normally, or throws its cancellation.
   */
  void endWait(Worker me) {
    Task<?> task = me.waiting;
    if (task == null) {
      throw new AssertionError("no task was waiting on this worker");
    }
    me.waiting = null;
    Waitable waited = task.waitingFor;
    task.waitingFor = null;
    enter(task);
    if (me.interrupted) {
      Thread.currentThread().interrupt();
    }
    if (waited instanceof Sleep sleep) {
      events.timers.remove(sleep);
    } else if (waited instanceof Future<?> future) {
      future.removeWaiter(task);
      if (task.mustCancel) {
        future.markRetrieved();
      }
    }
    task.resume(waited);
  }

  /**
   * Finds the worker's next coroutine after one has ended; returns false if its thread is to end.
   */
  boolean next(Worker me) {
    if (!findWork(me)) {
      boolean stays = !me.leaving;
      if (stays) {
        me.park();
      }
      return stays;
    }
    return true;
  }

  /**
   * Finds a new coroutine for the worker to start. If the next task has a thread already, switches
   * to that and returns false.
   */
  private boolean findWork(Worker me) {
    Thread.interrupted();
    ParkableThread back = me.returnTo;
    Task<?> next = back == null ? nextTask() : null;
    if (next != null && next.worker == null && !freshThreads) {
      me.begin = next;
      return true;
    }
    if (idle.size() < IDLE_WORKERS && !freshThreads && !loop.isClosed()) {
      idle.addLast(me);
    } else {
      me.leaving = true;
    }
    if (back == null) {
      switchTo(next);
    } else {
      me.returnTo = null;
      back.unpark();
    }
    return false;
  }

  /** Switches to {@code next}; null for the thread that called {@code run}. */
  private void switchTo(@Nullable Task<?> next) {
    if (next == null) {
      ParkableThread from = caller;
      if (from != null) {
        from.unpark();
      }
    } else if (next.worker != null) {
      next.worker.unpark();
    } else {
      startWorker(next);
    }
  }

  /**
   * Returns the next ready task, null when the loop stops. Runs the callbacks that come before it.
   */
  private @Nullable Task<?> nextTask() {
    for (; ; ) {
      while (batch > 0) {
        batch--;
        countStep();
        Object item = ready.poll();
        if (item instanceof Task<?> task) {
          return task;
        }
        if (item != null) {
          call((Handle) item);
        }
      }
      if (stopping && batch == 0) {
        return null;
      }
      events.poll(stopping);
      batch = ready.size();
    }
  }

  private void countStep() {
    int step = steps.getPlain() + 1;
    steps.lazySet(step);
    if (step % STEPS_BETWEEN_PAUSES == 0) {
      events.pauseIfBusy();
    }
  }

  private void call(Handle handle) {
    context = handle.context;
    current = null;
    beginStep();
    try {
      handle.run();
    } catch (Throwable problem) {
      loop.errorReporter.report(new Problem("exception in callback " + handle, problem, null));
    }
    endStep(handle);
  }

  /** Marks the following code as a channel callback, which belongs to no task. */
  void inCallback() {
    current = null;
    context = ioContext;
  }

  /** Runs all ready callbacks, also those that become ready meanwhile. */
  void runCallbacks() {
    events.drainInbox();
    for (Object item = ready.poll(); item != null; item = ready.poll()) {
      if (item instanceof Handle handle) {
        call(handle);
      }
      events.drainInbox();
    }
  }

  /** Makes {@code task} the running task, on the calling thread. */
  void enter(Task<?> task) {
    current = task;
    context = task.context;
    beginStep();
  }

  /** Called when {@code task} suspends or ends. */
  void leave(Task<?> task) {
    current = null;
    endStep(task);
  }

  /** Starts the clock of debug mode for the step that begins now. */
  void beginStep() {
    if (loop.debug) {
      stepBegan = System.nanoTime();
    }
  }

  private void endStep(Object what) {
    if (loop.debug) {
      loop.errorReporter.warnIfSlow(what, System.nanoTime() - stepBegan);
    }
  }

  /**
   * Called on a loop with a virtual clock when nothing is ready, no timer is set and no other
   * thread will wake it.
   */
  void reportDeadlock() {
    broken =
        new RuntimeError(
            "deadlock: every task waits for something that nothing will set:\n"
                + loop.formatTasks());
    stopping = true;
  }

  /** Stops the loop because of an internal error in a worker. */
  void broken(Throwable problem) {
    broken = problem;
    switchTo(null);
  }
}

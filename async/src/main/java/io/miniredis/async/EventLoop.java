package io.miniredis.async;

import io.netty.channel.IoEventLoop;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Runs coroutines, callbacks, timers and channels, one at a time. Most programs need only {@link
 * Async#run}; this class is for programs that manage a loop themselves.
 *
 * <p>One thread of a loop runs at a time, until it awaits. The documentation of {@link
 * io.miniredis.async the package} describes how control passes from one to the next.
 */
public final class EventLoop implements AutoCloseable {
  final EventQueue events;
  final CoroutineScheduler scheduler;
  final PendingTasks tasks = new PendingTasks();
  final ErrorReporter errorReporter = new ErrorReporter(this);
  boolean debug = Boolean.getBoolean("io.miniredis.async.debug");

  private final AtomicReference<@Nullable Thread> runner = new AtomicReference<>();
  private final LoopExecutors executors = new LoopExecutors();
  private volatile boolean closed;

  /** The results that other threads wait for. */
  private final Set<CompletableFuture<?>> awaitedOutside = ConcurrentHashMap.newKeySet();

  /** The task that the first interrupt cancels; null if an interrupt stops the loop. */
  @Nullable Task<?> interruptible;

  private @Nullable Future<?> completing;

  /** The number of interrupts that were passed to {@link #interruptible}. */
  private int interruptsDelivered;

  EventLoop(LoopClock clock) {
    this.events = new EventQueue(this, clock);
    this.scheduler = new CoroutineScheduler(this, events);
  }

  /** Receives the errors that no coroutine receives. */
  @FunctionalInterface
  public interface ExceptionHandler {
    /** Called in the loop, or on any thread if the loop is not running. */
    void handle(EventLoop loop, Problem problem);
  }

  /** Creates a loop. It must be closed after use. */
  public static EventLoop newEventLoop() {
    return new EventLoop(LoopClock.system());
  }

  /**
   * Creates a loop whose coroutines run on platform threads, so that virtual threads that calculate
   * cannot delay it. A switch between tasks is much slower, and each started task needs a thread of
   * the operating system.
   */
  public static EventLoop newPlatformEventLoop() {
    EventLoop loop = newEventLoop();
    loop.scheduler.platformThreads = true;
    return loop;
  }

  /**
   * Returns the loop that runs the calling coroutine or callback.
   *
   * @throws RuntimeError if there is none
   */
  public static EventLoop getRunningLoop() {
    Worker worker = Worker.current();
    if (worker == null) {
      throw noLoop("getRunningLoop()");
    }
    return worker.scheduler.loop;
  }

  /** Returns the loop that runs the calling coroutine or callback, or null. */
  public static @Nullable EventLoop runningLoopOrNull() {
    Worker worker = Worker.current();
    return worker == null ? null : worker.scheduler.loop;
  }

  private static RuntimeError noLoop(String what) {
    return new RuntimeError(
        "no running event loop for "
            + what
            + ": call it in a coroutine, which Async.run or EventLoop.runUntilComplete starts; from"
            + " another thread, use runCoroutineThreadsafe");
  }

  static Worker workerHere(String what) {
    Worker worker = Worker.current();
    if (worker == null) {
      throw noLoop(what);
    }
    return worker;
  }

  /** Returns the worker of the calling thread, after a check that it belongs to this loop. */
  Worker here(Object what) {
    Worker worker = Worker.current();
    if (worker == null) {
      throw noLoop(what.toString());
    }
    if (worker.scheduler != scheduler) {
      throw new RuntimeError(
          what
              + " belongs to a different loop than the coroutine that uses it: ask the other loop by"
              + " runCoroutineThreadsafe");
    }
    return worker;
  }

  /**
   * Runs the loop until {@code main} is done; a coroutine is wrapped in a task. Other tasks are
   * kept, and continue when the loop runs again.
   *
   * @return the result of {@code main}
   * @throws RuntimeError if the loop is running or closed, or was stopped before {@code main} was
   *     done. The exception of {@code main} is thrown unchanged, {@link CancelledError} included
   */
  public <T extends @Nullable Object> T runUntilComplete(Awaitable<T> main) {
    checkClosed();
    if (isRunning()) {
      throw alreadyRunning();
    }
    boolean isNew = !(main instanceof Future<?>);
    Future<T> future = ensureFuture(main);
    completing = future;
    DoneCallback<T> stop = future.whenDone(this::stopIfCompleting);
    try {
      runForever();
    } finally {
      completing = null;
      future.forget(stop);
      if (isNew && future.cancelled()) {
        future.markRetrieved();
      }
    }
    if (!future.done()) {
      throw new RuntimeError("the event loop was stopped before " + future + " was done");
    }
    return future.result();
  }

  /** A run that was stopped in the last step of its future leaves this callback to the next. */
  private void stopIfCompleting(Future<?> done) {
    if (done == completing) {
      stop();
    }
  }

  /** Like {@link #runUntilComplete(Awaitable)}, for a body without a result. */
  public void runUntilComplete(AsyncRunnable main) {
    runUntilComplete(Coroutine.of(main));
  }

  /**
   * Runs the loop until {@link #stop()} is called. Blocks the calling thread.
   *
   * <p>An interrupt of that thread stops the loop too; it clears the thread's interrupt flag. A
   * second one also interrupts a coroutine that blocks.
   *
   * @throws RuntimeError if the loop is running or closed, or if this is called in a coroutine
   * @throws CancelledError if the calling thread was interrupted (Python's {@code
   *     KeyboardInterrupt})
   */
  public void runForever() {
    checkClosed();
    begin();
    CallerThread callerThread = new CallerThread(this);
    interruptsDelivered = 0;
    try {
      scheduler.run(callerThread);
    } finally {
      scheduler.stopping = false;
      runner.set(null);
    }
    if (callerThread.interrupts() > interruptsDelivered) {
      throw new CancelledError("the thread that ran the event loop was interrupted");
    }
  }

  /** Called in the loop after an interrupt of the thread that runs it. */
  void interrupted() {
    if (debug) {
      errorReporter.warn("interrupted; these tasks were not done:\n" + formatTasks());
    }
    Task<?> task = interruptible;
    interruptible = null;
    if (task != null && task.cancel()) {
      interruptsDelivered++;
    } else {
      stop();
    }
  }

  static void refuseInLoop(String what) {
    if (runningLoopOrNull() != null) {
      throw new RuntimeError(
          what
              + " cannot run an event loop inside a coroutine: await the coroutine instead, or start"
              + " it with createTask");
    }
  }

  private void begin() {
    refuseInLoop("this");
    if (!runner.compareAndSet(null, Thread.currentThread())) {
      throw alreadyRunning();
    }
  }

  private static RuntimeError alreadyRunning() {
    return new RuntimeError(
        "this event loop is already running: in its coroutines use await or createTask, in other"
            + " threads runCoroutineThreadsafe");
  }

  void checkClosed() {
    if (closed) {
      throw new RuntimeError("the event loop is closed: make a new one with newEventLoop()");
    }
  }

  /** Ends {@link #runForever} after the current iteration. Call it in the loop. */
  public void stop() {
    scheduler.stopping = true;
  }

  /** Whether the loop is running. */
  public boolean isRunning() {
    return runner.get() != null;
  }

  /** Whether the loop is closed. */
  public boolean isClosed() {
    return closed;
  }

  /**
   * Closes the loop; a second call does nothing. Ready callbacks are dropped. Pending tasks are
   * destroyed and reported to the exception handler: a {@link CoroutineExit} at their awaits runs
   * their {@code finally} blocks. {@link Async#run} cancels and awaits them before that.
   *
   * @throws RuntimeError if the loop is running
   */
  @Override
  public void close() {
    if (closed) {
      return;
    }
    if (isRunning()) {
      throw new RuntimeError("cannot close a running event loop: stop() it first");
    }
    begin();
    try {
      events.ready.clear();
      CallerThread callerThread = new CallerThread(this);
      errorReporter.reportDestroyed(tasks);
      for (Task<?> task = tasks.newest(); task != null; task = tasks.newest()) {
        destroy(task, callerThread);
      }
      scheduler.unwindGenerators(callerThread);
      scheduler.closeChannels(callerThread);
      closed = true;
      events.ready.clear();
      scheduler.stopIdleWorkers();
      executors.close();
      awaitedOutside.forEach(future ->
          future.completeExceptionally(
              new CancellationException("the event loop was closed before the task was done")));
      errorReporter.reportUnretrieved();
      if (callerThread.interrupts() > 0) {
        Thread.currentThread().interrupt();
      }
    } finally {
      closed = true;
      runner.set(null);
    }
  }

  private void destroy(Task<?> task, CallerThread callerThread) {
    if (task.worker != null) {
      scheduler.unwind(callerThread, task);
    }
    if (!task.done()) {
      task.becomeCancelled("the event loop was closed");
      tasks.remove(task);
    }
  }

  /** Returns a coroutine that closes all generators that have started and not ended. */
  public Coroutine<@Nullable Void> shutdownAsyncgens() {
    return Coroutine.of(scheduler::closeGenerators);
  }

  /**
   * Returns a coroutine that shuts the loop's pools down and waits for their threads, at most five
   * minutes; new work is refused.
   */
  public Coroutine<@Nullable Void> shutdownDefaultExecutor() {
    return shutdownDefaultExecutor(LoopExecutors.MAX_SHUTDOWN_TIME);
  }

  /**
   * Like {@link #shutdownDefaultExecutor()}, with another limit. A thread that works longer is
   * logged and left alone; it does not keep the JVM from ending.
   */
  public Coroutine<@Nullable Void> shutdownDefaultExecutor(Duration limit) {
    return Coroutine.of(() -> executors.shutdown(this, limit));
  }

  /** The pool for calculations: one thread for each processor. */
  public Executor cpuPool() {
    checkClosed();
    return executors.forComputing();
  }

  /** Sets the pool that {@link #runInExecutor} uses for a null executor. */
  public void setDefaultExecutor(Executor pool) {
    executors.useForBlocking(pool);
  }

  /**
   * Runs {@code callback} in the next iteration, after the callbacks that were scheduled before.
   */
  public Handle callSoon(Runnable callback) {
    return callSoon(callback, scheduler.copyOfContext());
  }

  /** Like {@link #callSoon(Runnable)}, with the context variables of {@code context}. */
  public Handle callSoon(Runnable callback, Context context) {
    checkClosed();
    checkThread("callSoon");
    Handle handle = new Handle(this, Objects.requireNonNull(callback, "callback"), context);
    events.ready.add(handle);
    return handle;
  }

  /** Like {@link #callSoon(Runnable)}, from any thread. */
  public Handle callSoonThreadsafe(Runnable callback) {
    checkClosed();
    Context context = Context.current().copy();
    Handle handle = new Handle(this, Objects.requireNonNull(callback, "callback"), context);
    Worker worker = Worker.current();
    if (worker != null && worker.scheduler == scheduler) {
      events.ready.add(handle);
    } else {
      events.addThreadsafe(handle);
    }
    return handle;
  }

  /** Runs {@code callback} after {@code delay}; if that is not positive, in the next iteration. */
  public TimerHandle callLater(Duration delay, Runnable callback) {
    return callAt(Durations.after(time(), delay), callback);
  }

  /** Runs {@code callback} at {@code when}, in nanoseconds of {@link #time()}. */
  public TimerHandle callAt(long when, Runnable callback) {
    checkClosed();
    checkThread("callAt");
    Objects.requireNonNull(callback, "callback");
    TimerHandle timer = new TimerHandle(this, when, callback, scheduler.copyOfContext());
    events.timers.add(timer);
    return timer;
  }

  /** The loop's monotonic clock, in nanoseconds since an arbitrary moment. */
  public long time() {
    return events.clock.nanos();
  }

  /** Creates a future of this loop. */
  public <T extends @Nullable Object> Future<T> createFuture() {
    return new Future<>(this);
  }

  /** Returns a task that runs {@code coroutine} in this loop, from the next iteration on. */
  public <T extends @Nullable Object> Task<T> createTask(Awaitable<T> coroutine) {
    return createTask(coroutine, null, null);
  }

  /** Like {@link #createTask(Awaitable)}, for a coroutine without a result. */
  public Task<@Nullable Void> createTask(AsyncRunnable coroutine) {
    return createTask(coroutine, null, null);
  }

  /** Like {@link #createTask(Awaitable, String, Context)}, for a coroutine without a result. */
  public Task<@Nullable Void> createTask(
      AsyncRunnable coroutine, @Nullable String name, @Nullable Context context) {
    return newTask(coroutine, name, context);
  }

  /**
   * Returns a task that runs {@code coroutine} in this loop, from the next iteration on.
   *
   * @param name for logs and {@code toString}; null for a numbered one
   * @param context the task's context variables; null for a copy of the current ones
   * @throws IllegalArgumentException if {@code coroutine} is a {@link Future}
   * @throws RuntimeError if the loop is closed
   */
  public <T extends @Nullable Object> Task<T> createTask(
      Awaitable<T> coroutine, @Nullable String name, @Nullable Context context) {
    if (coroutine instanceof Future<?>) {
      throw new IllegalArgumentException(
          "a coroutine was expected, got " + coroutine + ", which is already running: await it");
    }
    return newTask(coroutine, name, context);
  }

  private <T extends @Nullable Object> Task<T> newTask(
      Object coroutine, @Nullable String name, @Nullable Context context) {
    checkClosed();
    Objects.requireNonNull(coroutine, "coroutine");
    checkThread("createTask");
    return new Task<>(this, coroutine, name, context == null ? scheduler.copyOfContext() : context);
  }

  /** Returns {@code awaitable} itself if it is a future, else a task that runs it. */
  public <T extends @Nullable Object> Future<T> ensureFuture(Awaitable<T> awaitable) {
    if (!(awaitable instanceof Future<?>)) {
      return createTask(awaitable);
    }
    Future<T> future = (Future<T>) awaitable;
    checkSameLoop(future);
    return future;
  }

  void checkSameLoop(Future<?> future) {
    if (future.loop != this) {
      throw new IllegalArgumentException(
          "the future belongs to a different loop than the one that is to await it: " + future);
    }
  }

  /**
   * Runs {@code work} in a thread of {@code executor}. The returned future gets its result or
   * exception. Cancelling the future prevents work that has not started, and interrupts the thread
   * of work that runs. The tasks that {@code shutdownNow()} returns are {@link
   * java.util.concurrent.Future}s, as with {@code submit}: cancel them to cancel their futures
   * here.
   *
   * @param executor null for the default pool, which is meant for blocking calls
   */
  public <T extends @Nullable Object> Future<T> runInExecutor(
      @Nullable Executor executor, Callable<T> work) {
    checkClosed();
    Executor where = executor == null ? executors.forBlocking() : executor;
    Future<T> future = createFuture();
    ExecutorTask<T> executorTask = new ExecutorTask<>(future, work);
    future.whenDone(done -> {
      if (done.cancelled()) {
        executorTask.cancel();
      }
    });
    events.pendingExternal.incrementAndGet();
    try {
      where.execute(executorTask.asCancellable());
    } catch (RejectedExecutionException refused) {
      events.pendingExternal.decrementAndGet();
      throw refused;
    }
    return future;
  }

  /**
   * Returns this loop as a Netty event loop: channels that are registered with it run their
   * handlers in this loop, as callbacks. Created on first use. Call it in the loop.
   *
   * <p>The streams use it. The jar has its own Netty under {@code io.miniredis.async.shaded}, so
   * the channels of a program's Netty do not fit.
   */
  public IoEventLoop netty() {
    checkClosed();
    here("netty()");
    NettyEventLoop io = events.io;
    if (io == null) {
      io = new NettyEventLoop(this);
      events.io = io;
    }
    return io;
  }

  /** The tasks of this loop that are not done, oldest first. */
  public List<Task<?>> allTasks() {
    return tasks.all();
  }

  /**
   * Describes all tasks that are not done, one in a line with the call in which it waits, below the
   * task that awaits it. Call it in the loop; debug mode logs it when the program is interrupted.
   */
  public String formatTasks() {
    return TaskTree.of(tasks.all());
  }

  /** The running task; null in a callback. */
  public @Nullable Task<?> currentTask() {
    return scheduler.current;
  }

  /** Sets the handler for errors that no coroutine receives; null to log them. */
  public void setExceptionHandler(@Nullable ExceptionHandler handler) {
    errorReporter.handler = handler;
  }

  /** The handler given to {@link #setExceptionHandler}. */
  public @Nullable ExceptionHandler getExceptionHandler() {
    return errorReporter.handler;
  }

  /** Passes {@code problem} to the exception handler. */
  public void callExceptionHandler(Problem problem) {
    errorReporter.report(problem);
  }

  /** Logs {@code problem}, as a loop without an exception handler does. */
  public void defaultExceptionHandler(Problem problem) {
    errorReporter.log(problem);
  }

  /** Cancels {@code future} when the loop is closed before it is done. From any thread. */
  @SuppressWarnings("CollectionUndefinedEquality") // identity is meant
  void cancelAtClose(CompletableFuture<?> future) {
    awaitedOutside.add(future);
    future.whenComplete((result, problem) -> awaitedOutside.remove(future));
  }

  /** Schedules {@code callback} from any thread, unless the loop is closed. */
  void callIfOpen(Runnable callback) {
    if (!closed) {
      events.addThreadsafe(new Handle(this, callback, new Context()));
    }
  }

  /** Whether debug mode is on. */
  public boolean getDebug() {
    return debug;
  }

  /**
   * Turns debug mode on or off; {@code -Dio.miniredis.async.debug=true} turns it on from the start.
   * Debug mode logs coroutines and callbacks that block the loop, logs coroutines that were never
   * awaited, and refuses calls from the wrong thread.
   */
  public void setDebug(boolean on) {
    debug = on;
    scheduler.beginStep();
  }

  /**
   * Sets whether each coroutine that starts from now on gets a new thread. It then finds no values
   * that an earlier one has left in {@code ThreadLocal}s, such as a logging context. Off by
   * default, as it makes short tasks slower.
   */
  public void setFreshThreads(boolean on) {
    scheduler.useFreshThreads(on);
  }

  /** How long a step may run before debug mode logs it; 100 ms by default. */
  public Duration getSlowCallbackDuration() {
    return Duration.ofNanos(errorReporter.slowNanos);
  }

  /** Sets how long a step may run before debug mode logs it. */
  public void setSlowCallbackDuration(Duration duration) {
    errorReporter.slowNanos = duration.toNanos();
  }

  /** In debug mode, refuses a call from outside the loop. Call it before anything changes. */
  void checkThread(String what) {
    if (debug
        && isRunning()
        && runningLoopOrNull() != this
        && runner.get() != Thread.currentThread()) {
      throw new RuntimeError(
          what
              + " is not thread-safe and was called outside the loop's thread: use"
              + " callSoonThreadsafe");
    }
  }

  /** Schedules a waiting task or a callback for the next iteration. */
  void makeReady(Object waiter) {
    if (!closed) {
      events.ready.add(waiter);
    }
  }
}

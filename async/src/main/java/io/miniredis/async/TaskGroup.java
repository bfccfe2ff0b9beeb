package io.miniredis.async;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Runs tasks and waits for all of them at its end. When one fails, the other tasks and the body are
 * cancelled, and the group throws an {@link ExceptionGroup} of all failures; a {@link
 * BaseExceptionGroup} if one of them is an {@link Error}.
 *
 * <pre>{@code
 * with(new TaskGroup(), group -> {
 *   group.createTask(() -> serve(left));
 *   group.createTask(() -> serve(right));
 * });
 * }</pre>
 *
 * <p>Failures take priority over a cancellation from outside, which the next await then throws.
 *
 * <p>A {@link VirtualMachineError} (out of memory, stack overflow) is thrown unchanged, as Python
 * does with {@code KeyboardInterrupt}.
 */
public final class TaskGroup implements AsyncContext<TaskGroup> {
  private final Set<Task<?>> tasks = new LinkedHashSet<>();
  private final List<Throwable> errors = new ArrayList<>();
  private @Nullable EventLoop loop;
  private @Nullable Task<?> parent;
  private @Nullable NonCancellable part;

  /** The requests to cancel the parent that it had received before the group. */
  private int cancelledBefore;

  private boolean exiting;
  private boolean aborting;
  private boolean parentCancelRequested;
  private @Nullable Throwable fatal;
  private @Nullable Future<@Nullable Void> allDone;

  /** Creates a group for {@link Async#with}. */
  public TaskGroup() {}

  @Override
  public TaskGroup aenter() {
    if (loop != null) {
      throw new RuntimeError("this task group has already been entered: create a new one");
    }
    EventLoop running = EventLoop.getRunningLoop();
    Task<?> current = running.scheduler.currentTask("TaskGroup");
    parent = current;
    cancelledBefore = current.receivedCancellations();
    part = current.nonCancellable;
    loop = running;
    return this;
  }

  /**
   * Starts a task in the group.
   *
   * @throws RuntimeError if the group was not entered, has ended, or is shutting down because a
   *     task failed
   */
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
    return createTask(Coroutine.of(coroutine), name, context);
  }

  /** Starts a task in the group; see {@link EventLoop#createTask(Awaitable, String, Context)}. */
  public <T extends @Nullable Object> Task<T> createTask(
      Awaitable<T> coroutine, @Nullable String name, @Nullable Context context) {
    EventLoop running = loop;
    String why = null;
    if (running == null) {
      why = "has not been entered: use it with Async.with";
    } else if (exiting && tasks.isEmpty()) {
      why = "is finished";
    } else if (aborting) {
      why = "is shutting down";
    }
    if (why != null || running == null) {
      if (coroutine instanceof Coroutine<?> unused) {
        unused.close();
      }
      throw new RuntimeError("this task group " + why);
    }
    Task<T> task = running.createTask(coroutine, name, context);
    tasks.add(task);
    task.whenDone(done -> taskDone(task));
    return task;
  }

  /**
   * Starts a task, and waits until it reports that it is ready, by setting the result of its
   * argument. If it fails before that, the group fails.
   *
   * <pre>{@code
   * int port = group.start(started -> {
   *   Server server = startServer(handler, "127.0.0.1", 0);
   *   started.setResult(server.port());
   *   server.serveForever();
   * });
   * }</pre>
   *
   * @throws RuntimeError if the task ends without having set the result
   */
  public <T extends @Nullable Object> T start(AsyncContext.VoidBody<Future<T>> coroutine) {
    Future<T> started = parent().loop.createFuture();
    createTask(() -> coroutine.run(started))
        .whenDone(task -> {
          if (!started.done()) {
            started.setException(new RuntimeError(task + " ended before it had started"));
            // The caller may be cancelled by now, and the group has the task's own failure.
            started.markRetrieved();
          }
        });
    return Async.shield(started).await();
  }

  private void taskDone(Task<?> task) {
    tasks.remove(task);
    Future<@Nullable Void> waiting = allDone;
    if (waiting != null && tasks.isEmpty() && !waiting.done()) {
      waiting.setResult(null);
    }
    if (task.cancelled()) {
      return;
    }
    Throwable problem = task.exception();
    if (problem == null) {
      return;
    }
    errors.add(problem);
    if (fatal == null && problem instanceof VirtualMachineError) {
      fatal = problem;
    }
    Task<?> owner = parent();
    if (owner.done()) {
      task.loop.errorReporter.report(
          new Problem(
              task + " failed after the task of its group, " + owner + ", had ended",
              problem,
              task));
      return;
    }
    cancelAll(owner);
  }

  /**
   * Ends the group without a failure: cancels its tasks and its body, and {@link Async#with}
   * returns. (In Python from version 3.15 on.) A cancellation from outside still propagates.
   */
  public void cancel() {
    Task<?> owner = parent();
    if (!exiting || !tasks.isEmpty()) {
      cancelAll(owner);
    }
  }

  /** Cancels the tasks, and the body of the group in {@code owner}. */
  private void cancelAll(Task<?> owner) {
    if (!aborting && !parentCancelRequested) {
      abort();
      parentCancelRequested = true;
      owner.cancelWithin(part, null);
    }
  }

  private void abort() {
    aborting = true;
    for (Task<?> task : List.copyOf(tasks)) {
      task.cancel();
    }
  }

  private Task<?> parent() {
    Task<?> owner = parent;
    if (owner == null) {
      throw new RuntimeError("this task group has not been entered: use it with Async.with");
    }
    return owner;
  }

  @Override
  public boolean aexit(@Nullable Throwable problem) {
    Task<?> owner = parent();
    exiting = true;
    if (fatal == null && problem instanceof VirtualMachineError) {
      fatal = problem;
    }
    CancelledError cancelled = problem instanceof CancelledError error ? error : null;
    if (problem != null && !aborting) {
      abort();
    }
    CancelledError whileWaiting = awaitTasks(owner);
    if (cancelled == null) {
      cancelled = whileWaiting;
    }
    if (fatal != null) {
      throw SneakyThrow.rethrow(fatal);
    }
    if (parentCancelRequested && owner.withdraw(cancelledBefore)) {
      // Only this group requested the cancellation.
      cancelled = null;
    }
    if (problem != null && !(problem instanceof CancelledError)) {
      errors.add(problem);
    }
    if (cancelled != null && errors.isEmpty()) {
      throw cancelled;
    }
    if (problem instanceof CancelledError) {
      owner.loop.errorReporter.reportSuppressed(problem, owner);
    }
    if (errors.isEmpty()) {
      return problem instanceof CancelledError;
    }
    owner.repeatCancellation();
    if (problem instanceof CoroutineExit && errors.size() == 1) {
      return false; // the generator around the group is being closed, and no task has failed
    }
    throw SneakyThrow.rethrow(BaseExceptionGroup.of("unhandled errors in a TaskGroup", errors));
  }

  /** Waits for all tasks; returns the first cancellation meanwhile, whoever requested it. */
  private @Nullable CancelledError awaitTasks(Task<?> owner) {
    CancelledError cancelled = null;
    while (!tasks.isEmpty()) {
      Future<@Nullable Void> done = new JoinFuture(owner.loop, tasks);
      allDone = done;
      try {
        done.await();
      } catch (CancelledError request) {
        cancelled = cancelled == null ? request : cancelled;
        if (!aborting) {
          abort();
        }
      }
      allDone = null;
    }
    return cancelled;
  }

  @Override
  public String toString() {
    return "<TaskGroup tasks="
        + tasks.size()
        + " errors="
        + errors.size()
        + (aborting ? " cancelling>" : ">");
  }
}

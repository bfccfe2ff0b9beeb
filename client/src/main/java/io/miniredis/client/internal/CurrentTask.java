package io.miniredis.client.internal;

import io.miniredis.client.Worker;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What a thread runs for a client: a callback, a handler or a step. Tasks nest, as a step does in
 * its handler. The end of a worker or a client may wait for any of them, so a stop or a close from
 * within a task does not wait.
 *
 * @param worker null for a callback
 * @param jobs none for a callback, and in a worker's thread between two calls of the handler
 * @param thread the one that runs it
 * @param outer the task within which this one runs
 */
public record CurrentTask(
    Kind kind,
    @Nullable Worker worker,
    List<RawJob> jobs,
    Thread thread,
    @Nullable CurrentTask outer) {
  private static final ScopedValue<CurrentTask> CURRENT = ScopedValue.newInstance();

  /** The kinds of tasks. */
  public enum Kind {
    /** Code that may call the application: a listener, or a network thread with its futures. */
    CALLBACK,
    /** The work of a worker's own thread, including its hooks. */
    HANDLER,
    /** A step, which may run in any thread. */
    STEP
  }

  public static void runCallback(Runnable callback) {
    scope(Kind.CALLBACK, null, List.of()).run(callback);
  }

  /** Returns the scope in which to run a handler. The calling thread must enter it at once. */
  public static ScopedValue.Carrier handler(Worker worker, List<RawJob> jobs) {
    return scope(Kind.HANDLER, worker, jobs);
  }

  /** Returns the scope in which to run a step. The calling thread must enter it at once. */
  public static ScopedValue.Carrier step(Worker worker, RawJob job) {
    return scope(Kind.STEP, worker, List.of(job));
  }

  private static ScopedValue.Carrier scope(Kind kind, @Nullable Worker worker, List<RawJob> jobs) {
    Thread thread = Thread.currentThread();
    return ScopedValue.where(CURRENT, new CurrentTask(kind, worker, jobs, thread, innermost()));
  }

  /**
   * A subtask of a {@code StructuredTaskScope} inherits the binding, but runs beside the task and
   * not within it: its steps have no order, for example.
   */
  private static @Nullable CurrentTask innermost() {
    CurrentTask task = CURRENT.isBound() ? CURRENT.get() : null;
    return task != null && task.thread.equals(Thread.currentThread()) ? task : null;
  }

  /** Whether the calling thread runs any task, of any client. */
  public static boolean exists() {
    return innermost() != null;
  }

  /** Whether the calling thread is one of a worker's own. */
  public static boolean isInHandlerThread() {
    return find(task -> task.kind == Kind.HANDLER) != null;
  }

  /** Whether the calling thread runs the handler of this job, or one of its steps. */
  public static boolean runs(Kind kind, RawJob job) {
    return find(task -> task.kind == kind && task.jobs.contains(job)) != null;
  }

  /** Returns the handler or step that the calling thread runs for a worker, or null. */
  public static @Nullable CurrentTask of(Worker worker) {
    return find(task -> worker.equals(task.worker));
  }

  /** Returns the jobs whose handler or step the calling thread runs. */
  public static List<RawJob> runningJobs() {
    CurrentTask task = find(each -> each.kind != Kind.CALLBACK);
    return task == null ? List.of() : task.jobs;
  }

  private static @Nullable CurrentTask find(Predicate<CurrentTask> condition) {
    CurrentTask task = innermost();
    while (task != null && !condition.test(task)) {
      task = task.outer;
    }
    return task;
  }
}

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
 * @param outer the task within which this one runs
 */
public record CurrentTask(
    Kind kind, @Nullable Worker worker, List<RawJob> jobs, @Nullable CurrentTask outer) {
  private static final ThreadLocal<@Nullable CurrentTask> OF_THREAD = new ThreadLocal<>();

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
    CurrentTask task = begin(Kind.CALLBACK, null, List.of());
    try {
      callback.run();
    } finally {
      task.end();
    }
  }

  public static CurrentTask beginHandler(Worker worker, List<RawJob> jobs) {
    return begin(Kind.HANDLER, worker, jobs);
  }

  public static CurrentTask beginStep(Worker worker, RawJob job) {
    return begin(Kind.STEP, worker, List.of(job));
  }

  private static CurrentTask begin(Kind kind, @Nullable Worker worker, List<RawJob> jobs) {
    CurrentTask task = new CurrentTask(kind, worker, jobs, OF_THREAD.get());
    OF_THREAD.set(task);
    return task;
  }

  /** Must be called by the thread that has begun this task. */
  public void end() {
    OF_THREAD.set(outer);
  }

  /** Whether the calling thread runs any task, of any client. */
  public static boolean exists() {
    return OF_THREAD.get() != null;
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
    CurrentTask task = OF_THREAD.get();
    while (task != null && !condition.test(task)) {
      task = task.outer;
    }
    return task;
  }
}

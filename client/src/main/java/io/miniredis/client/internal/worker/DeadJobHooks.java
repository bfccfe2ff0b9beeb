package io.miniredis.client.internal.worker;

import io.miniredis.client.Worker;
import io.miniredis.client.internal.CurrentTask;
import io.miniredis.client.internal.ErrorText;
import io.miniredis.client.internal.Futures;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs a worker's {@code onDead} hook, once the server has confirmed a death. It runs in the thread
 * of the job's handler, or in a new one if that has gone on to other jobs.
 */
final class DeadJobHooks {
  private static final CompletableFuture<Optional<JobRunner.Body>> NO_HOOK =
      CompletableFuture.completedFuture(Optional.empty());

  private final Worker worker;
  private final WorkerOptions options;
  private final @Nullable Function<Throwable, JobRunner.Body> onDead;
  private final JobInterceptorChain interceptors;

  /** For each job that has a thread, the hook that this thread must run. */
  private final Map<LeasedJob, CompletableFuture<Optional<JobRunner.Body>>> due =
      new ConcurrentHashMap<>();

  /** The threads that run a hook. Guarded by its own monitor. */
  private final Set<Thread> running = new HashSet<>();

  DeadJobHooks(Worker worker, WorkerOptions options, JobInterceptorChain interceptors) {
    this.worker = worker;
    this.options = options;
    this.onDead = options.onDead();
    this.interceptors = interceptors;
  }

  /** Promises that the calling thread will call {@link #runDue} for these jobs. */
  void expect(List<LeasedJob> batch) {
    if (onDead != null) {
      batch.forEach(job -> due.put(job, NO_HOOK));
    }
  }

  /** Waits for the replies to the failures of these jobs, and runs the hook for the dead ones. */
  void runDue(List<LeasedJob> batch) {
    if (onDead != null) {
      for (LeasedJob job : batch) {
        Objects.requireNonNull(due.remove(job)).join().ifPresent(hook -> run(job, hook));
      }
    }
  }

  /** Arranges the hook for a failed job. The future also waits for a hook in a new thread. */
  CompletableFuture<?> runIf(CompletableFuture<Boolean> died, LeasedJob job, Throwable failure) {
    Function<Throwable, JobRunner.Body> hookFor = onDead;
    if (hookFor == null) {
      return died;
    }
    CompletableFuture<Optional<JobRunner.Body>> hook =
        died.exceptionally(problem -> false)
            .thenApply(isDead -> isDead ? Optional.of(hookFor.apply(failure)) : Optional.empty());
    return due.replace(job, hook) != null
        ? died
        : hook.thenCompose(body ->
            body.isEmpty()
                ? CompletableFuture.completedFuture(null)
                : runInNewThread(job, body.get()));
  }

  private CompletableFuture<Void> runInNewThread(LeasedJob job, JobRunner.Body hook) {
    CompletableFuture<Void> ended = new CompletableFuture<>();
    return options
        .threads()
        .start(() -> Futures.complete(ended, () -> run(job, hook)))
        .thenCompose(started -> ended);
  }

  private void run(LeasedJob job, JobRunner.Body hook) {
    CurrentTask.handler(worker, List.of()).run(() -> runInterruptibly(job, hook));
  }

  private void runInterruptibly(LeasedJob job, JobRunner.Body hook) {
    synchronized (running) {
      running.add(Thread.currentThread());
    }
    try {
      interceptors.run(List.of(job), hook);
    } catch (Throwable thrown) {
      options
          .warnings()
          .alwaysWarn(
              "the hook for the dead " + job + " failed: " + ErrorText.summary(thrown), thrown);
    } finally {
      synchronized (running) {
        running.remove(Thread.currentThread());
      }
      Thread.interrupted(); // for the thread's next job
    }
  }

  void interruptAll() {
    synchronized (running) {
      running.forEach(Thread::interrupt);
    }
  }
}

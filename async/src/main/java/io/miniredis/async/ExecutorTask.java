package io.miniredis.async;

import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** Runs a job in an executor's thread and completes its future in the loop. */
final class ExecutorTask<T extends @Nullable Object> {
  private final Future<T> future;
  private final Callable<T> work;
  private final AtomicBoolean taken = new AtomicBoolean();

  /** The thread that runs the job; null before and after. Guarded by this object's monitor. */
  private @Nullable Thread worker;

  private boolean cancelled;

  ExecutorTask(Future<T> future, Callable<T> work) {
    this.future = future;
    this.work = work;
  }

  /** Prevents a job that has not started, and interrupts one that runs. */
  synchronized void cancel() {
    cancelled = true;
    if (worker != null) {
      worker.interrupt();
    }
  }

  private synchronized boolean begin() {
    worker = cancelled ? null : Thread.currentThread();
    return !cancelled;
  }

  /** Ends the time in which an interrupt of the thread means this job. */
  private synchronized void end() {
    worker = null;
    if (cancelled) {
      Thread.interrupted();
    }
  }

  /** Returns what the executor gets. It can be cancelled, as after {@code shutdownNow()}. */
  Runnable asCancellable() {
    return new FutureTask<@Nullable Void>(this::run, null) {
      @Override
      protected void done() {
        if (isCancelled() && !taken.getAndSet(true)) {
          finish(future::cancel);
        }
      }
    };
  }

  private void run() {
    if (taken.getAndSet(true)) {
      return;
    }
    Runnable result = () -> {};
    if (begin()) {
      try {
        T value = work.call();
        result = () -> future.setResult(value);
      } catch (Throwable problem) {
        result = () -> future.fail(problem);
      } finally {
        end();
      }
    }
    finish(result);
  }

  private void finish(Runnable result) {
    EventLoop loop = future.loop;
    loop.callIfOpen(() -> {
      loop.events.pendingExternal.decrementAndGet();
      if (!future.done()) {
        result.run();
      }
    });
  }
}

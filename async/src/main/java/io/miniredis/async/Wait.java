package io.miniredis.async;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Implements {@link Async#wait} and {@link Async#waitFor}. */
final class Wait {
  private Wait() {}

  static <F extends Future<?>> WaitResult<F> of(
      Collection<F> futures, ReturnWhen when, long timeoutNanos) {
    Set<F> all = new LinkedHashSet<>(futures);
    if (all.isEmpty()) {
      throw new IllegalArgumentException("the set of tasks and futures to wait for is empty");
    }
    EventLoop loop = EventLoop.getRunningLoop();
    for (F future : all) {
      loop.checkSameLoop(future);
    }
    await(loop, all, when, timeoutNanos);
    Set<F> done = new LinkedHashSet<>();
    Set<F> pending = new LinkedHashSet<>();
    for (F future : all) {
      (future.done() ? done : pending).add(future);
    }
    return new WaitResult<>(done, pending);
  }

  /** Returns the first result, and cancels the others; fails if all of them fail. */
  static <T extends @Nullable Object> T firstSuccessful(
      Collection<? extends Awaitable<? extends T>> awaitables) {
    if (awaitables.isEmpty()) {
      throw new IllegalArgumentException("firstSuccessful needs at least one awaitable");
    }
    EventLoop loop = EventLoop.getRunningLoop();
    List<Future<? extends T>> futures = new ArrayList<>();
    for (Awaitable<? extends T> awaitable : awaitables) {
      futures.add(loop.ensureFuture(awaitable));
    }
    List<Throwable> failures = new ArrayList<>();
    try {
      for (Future<? extends T> done : Async.<T>asCompleted(futures).futures()) {
        if (done.cancelled()) {
          continue;
        }
        Throwable problem = done.exception();
        if (problem == null) {
          return done.result();
        }
        failures.add(problem);
      }
    } finally {
      futures.forEach(Future::cancel);
      Async.await(Async.gather(true, futures));
    }
    if (failures.isEmpty()) {
      throw new CancelledError("all of " + futures.size() + " awaitables were cancelled");
    }
    throw SneakyThrow.rethrow(BaseExceptionGroup.of("no awaitable succeeded", failures));
  }

  private static boolean failed(Future<?> future) {
    return !future.cancelled() && future.exception() != null;
  }

  /** Counts completed futures until the condition of the wait holds. */
  private static final class Counter {
    private final Future<@Nullable Void> enough;
    private final ReturnWhen when;
    private int left;

    Counter(EventLoop loop, Set<? extends Future<?>> futures, ReturnWhen when) {
      this.enough = new JoinFuture(loop, futures);
      this.when = when;
    }

    <T extends @Nullable Object> Runnable watch(Future<T> future) {
      left++;
      DoneCallback<T> callback = future.whenDone(this::completed);
      return () -> future.forget(callback);
    }

    private void completed(Future<?> future) {
      left--;
      if ((left == 0
              || when == ReturnWhen.FIRST_COMPLETED
              || (when == ReturnWhen.FIRST_EXCEPTION && failed(future)))
          && !enough.done()) {
        enough.setResult(null);
      }
    }
  }

  private static void await(
      EventLoop loop, Set<? extends Future<?>> futures, ReturnWhen when, long timeoutNanos) {
    Counter counter = new Counter(loop, futures, when);
    Set<Runnable> undo = new LinkedHashSet<>();
    for (Future<?> future : futures) {
      // A future that is done counts in the next iteration only: as in asyncio, a wait always lets
      // other tasks run.
      undo.add(counter.watch(future));
    }
    Handle alarm = alarm(loop, counter.enough, timeoutNanos);
    try {
      counter.enough.await();
    } finally {
      if (alarm != null) {
        alarm.cancel();
      }
      undo.forEach(Runnable::run);
    }
  }

  private static @Nullable Handle alarm(
      EventLoop loop, Future<@Nullable Void> enough, long timeoutNanos) {
    if (timeoutNanos == Timeout.NEVER) {
      return null;
    }
    return loop.callAt(
        Durations.after(loop.time(), timeoutNanos),
        () -> {
          if (!enough.done()) {
            enough.setResult(null);
          }
        });
  }

  /**
   * Waits for {@code awaitable} at most {@code timeoutNanos}, then cancels it and throws {@link
   * TimeoutError}.
   */
  static <T extends @Nullable Object> T atMost(Awaitable<T> awaitable, long timeoutNanos) {
    EventLoop loop = EventLoop.getRunningLoop();
    if (timeoutNanos > 0) {
      return Async.with(
          new Timeout(Durations.after(loop.time(), timeoutNanos)),
          (AsyncContext.Body<Timeout, T>) timeout -> awaitable.await());
    }
    Future<T> future = loop.ensureFuture(awaitable);
    if (!future.done()) {
      cancelAndAwait(loop, future);
    }
    try {
      return future.result();
    } catch (CancelledError cancelled) {
      throw new TimeoutError("timed out before it started", cancelled);
    }
  }

  private static <T extends @Nullable Object> void cancelAndAwait(
      EventLoop loop, Future<T> future) {
    Future<@Nullable Void> released = new JoinFuture(loop, List.of(future));
    DoneCallback<T> callback =
        future.whenDone(done -> {
          if (!released.done()) {
            released.setResult(null);
          }
        });
    try {
      future.cancel();
      released.await();
    } finally {
      future.forget(callback);
    }
  }
}

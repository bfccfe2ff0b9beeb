package io.miniredis.async;

import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Connects a loop's futures with {@code CompletableFuture}s, which other threads use. */
final class CompletableFutureBridge {
  private CompletableFutureBridge() {}

  static <T extends @Nullable Object> CompletableFuture<T> run(
      Awaitable<T> coroutine, EventLoop loop) {
    CompletableFuture<T> outside = new CompletableFuture<>();
    loop.cancelAtClose(outside);
    loop.callSoonThreadsafe(() -> {
      try {
        connect(loop.ensureFuture(coroutine), outside);
      } catch (RuntimeException refused) {
        outside.completeExceptionally(refused);
      }
    });
    return outside;
  }

  private static <T extends @Nullable Object> void connect(
      Future<T> inside, CompletableFuture<T> outside) {
    inside.whenDone(done -> {
      if (done.cancelled()) {
        outside.cancel(false);
        return;
      }
      Throwable problem = done.exception();
      if (problem == null) {
        outside.complete(done.result());
      } else {
        outside.completeExceptionally(problem);
      }
    });
    outside.whenComplete((result, problem) -> {
      if (problem instanceof CancellationException && !inside.loop.isClosed()) {
        inside.loop.callSoonThreadsafe(inside::cancel);
      }
    });
  }

  static <T extends @Nullable Object> Future<T> wrap(CompletionStage<T> stage, EventLoop loop) {
    Future<T> inside = new Wrapped<>(stage, loop);
    loop.events.pendingExternal.incrementAndGet();
    stage.whenComplete((result, problem) ->
        loop.callIfOpen(() -> {
          loop.events.pendingExternal.decrementAndGet();
          finish(inside, result, problem);
        }));

    return inside;
  }

  private static <T extends @Nullable Object> void finish(
      Future<T> inside, T result, @Nullable Throwable problem) {
    if (inside.done()) {
      return;
    }
    if (problem == null) {
      inside.setResult(result);
    } else if (problem instanceof CancellationException) {
      inside.cancel();
    } else if (problem instanceof CompletionException && problem.getCause() != null) {
      inside.fail(problem.getCause());
    } else {
      inside.fail(problem);
    }
  }

  /** Lets the stage decide the race between its completion and a cancellation. */
  private static final class Wrapped<T extends @Nullable Object> extends Future<T> {
    private final CompletionStage<T> stage;

    Wrapped(CompletionStage<T> stage, EventLoop loop) {
      super(loop);
      this.stage = stage;
      external = true;
    }

    @Override
    public boolean cancel(@Nullable String message) {
      if (done()) {
        return false;
      }
      loop.checkThread("cancel");
      CompletableFuture<T> outside = stage.toCompletableFuture();
      outside.cancel(true);
      if (outside.isDone() && !outside.isCompletedExceptionally()) {
        setResult(outside.join());
      }
      return super.cancel(message);
    }
  }
}

package io.miniredis.server.cluster.control;

import static java.util.Objects.requireNonNullElse;

import io.miniredis.server.engine.spec.CommandError;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Helpers for control flow with futures. An expected failure, such as an unresponsive node or a
 * lost leadership, is a {@link CommandError}; any other exception is a bug, and is never recovered
 * from.
 */
public final class Futures {
  private static final Logger LOG = LoggerFactory.getLogger(Futures.class);

  private Futures() {}

  /** Returns a future that has already completed. */
  public static CompletableFuture<Void> done() {
    return CompletableFuture.allOf();
  }

  /** Returns a future that completes with {@code step}, but discards its result. */
  public static CompletableFuture<Void> withoutResult(CompletableFuture<?> step) {
    return CompletableFuture.allOf(step);
  }

  /** Starts a step, and turns an exception that it throws into a failed future. */
  public static <T> CompletableFuture<T> attempt(Supplier<CompletableFuture<T>> step) {
    try {
      return step.get();
    } catch (RuntimeException | Error e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /**
   * Runs a step, and replaces a {@link CommandError} with the result of {@code fallback}, like try
   * and catch.
   */
  public static <T> CompletableFuture<T> recover(
      Supplier<CompletableFuture<T>> step, Function<CommandError, T> fallback) {
    return recoverWith(step, error -> CompletableFuture.completedFuture(fallback.apply(error)));
  }

  /**
   * Runs a step, and if it fails with a {@link CommandError}, continues with the future that {@code
   * fallback} returns.
   */
  public static <T> CompletableFuture<T> recoverWith(
      Supplier<CompletableFuture<T>> step, Function<CommandError, CompletableFuture<T>> fallback) {
    return attempt(step)
        .exceptionallyCompose(failure ->
            causeOf(failure) instanceof CommandError error
                ? fallback.apply(error)
                : CompletableFuture.failedFuture(failure));
  }

  /**
   * Runs a step, and completes with whether it has succeeded. A {@link CommandError} from the step
   * is passed to {@code otherwise}.
   */
  public static CompletableFuture<Boolean> succeeds(
      Supplier<CompletableFuture<?>> step, Consumer<CommandError> otherwise) {
    return recover(
        () -> step.get().thenApply(result -> true),
        error -> {
          otherwise.accept(error);
          return false;
        });
  }

  /** Completes with the results of all steps, in order, once all have finished. */
  public static <T> CompletableFuture<List<T>> all(List<CompletableFuture<T>> steps) {
    return CompletableFuture.allOf(steps.toArray(CompletableFuture<?>[]::new))
        .thenApply(done -> steps.stream().map(CompletableFuture::join).toList());
  }

  /** Runs a step for each element, one after the other, until one fails. */
  public static <E> CompletableFuture<Void> forEach(
      List<E> elements, Function<E, CompletableFuture<?>> step) {
    CompletableFuture<Void> last = done();
    for (E element : elements) {
      last = last.thenCompose(done -> withoutResult(step.apply(element)));
    }
    return last;
  }

  /**
   * Repeats a step as long as it completes with true, in constant memory. The step must complete
   * asynchronously, or the stack would grow.
   */
  public static CompletableFuture<Boolean> repeat(Supplier<CompletableFuture<Boolean>> step) {
    CompletableFuture<Boolean> end = new CompletableFuture<>();
    repeat(step, end);
    return end;
  }

  private static void repeat(
      Supplier<CompletableFuture<Boolean>> step, CompletableFuture<Boolean> end) {
    CompletableFuture<Boolean> again = attempt(step);
    afterEnd(
        again,
        () -> {
          if (!again.isCompletedExceptionally() && again.join()) {
            repeat(step, end);
          } else {
            relay(again, end);
          }
        });
  }

  /** Starts an operation that nobody waits for, and logs its failure. */
  public static void start(Supplier<CompletableFuture<?>> operation) {
    var unused = logged(operation);
  }

  private static CompletableFuture<Void> logged(Supplier<CompletableFuture<?>> operation) {
    return attempt(() -> withoutResult(operation.get()))
        .exceptionally(failure -> {
          if (causeOf(failure) instanceof CommandError error) {
            LOG.debug("A cluster task was aborted: {}", error.getMessage());
          } else {
            LOG.error("A cluster task failed", causeOf(failure));
          }
          return null;
        });
  }

  /**
   * Returns a thread-safe trigger that starts an operation on an executor. Runs do not overlap, and
   * all triggers during a run cause one more run.
   */
  public static Runnable coalescing(Executor executor, Supplier<CompletableFuture<?>> operation) {
    return new Runnable() {
      private final AtomicInteger triggers = new AtomicInteger();

      @Override
      public void run() {
        if (triggers.getAndIncrement() == 0) {
          executor.execute(this::begin);
        }
      }

      private void begin() {
        int seen = triggers.get();
        afterEnd(
            logged(operation),
            () -> {
              if (triggers.addAndGet(-seen) > 0) {
                executor.execute(this::begin);
              }
            });
      }
    };
  }

  /** Runs an action when a future has succeeded or failed. */
  public static void afterEnd(CompletableFuture<?> future, Runnable action) {
    var unused = future.whenComplete((result, failure) -> action.run());
  }

  static <T> void relay(CompletableFuture<T> from, CompletableFuture<T> to) {
    var unused =
        from.handle((result, failure) ->
            failure == null ? to.complete(result) : to.completeExceptionally(failure));
  }

  static <T> void completeWith(Supplier<T> job, CompletableFuture<T> result) {
    relay(done().thenApply(nothing -> job.get()), result);
  }

  /** The exception that a step has thrown, without the wrapper that futures add. */
  public static Throwable causeOf(Throwable failure) {
    boolean isWrapper =
        failure instanceof CompletionException || failure instanceof ExecutionException;
    return isWrapper ? requireNonNullElse(failure.getCause(), failure) : failure;
  }

  /** Converts a failure of the bus or the log to an error reply. */
  public static CommandError asCommandError(Throwable failure) {
    Throwable cause = causeOf(failure);
    return cause instanceof CommandError error
        ? error
        : CommandError.of("ERR " + Objects.<Object>requireNonNullElse(cause.getMessage(), cause));
  }

  /** Returns the exception that a blocking call of the failed step would have thrown. */
  public static RuntimeException asException(Throwable failure) {
    return causeOf(failure) instanceof RuntimeException thrown ? thrown : asCommandError(failure);
  }

  /** Blocks until the future completes, and returns its result or throws its failure. */
  public static <T extends @Nullable Object> T await(Future<T> result) {
    try {
      return result.get();
    } catch (ExecutionException e) {
      throw asException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw CommandError.of("ERR Interrupted while waiting for other nodes");
    }
  }
}

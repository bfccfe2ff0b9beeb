package io.miniredis.client.internal.connection;

import io.miniredis.client.internal.Futures;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/**
 * Attempts to connect to one node, of which the first success wins, as in RFC 8305. The next
 * attempt goes to the next address, and starts when one has failed or has been silent for a second.
 * A single address gets further attempts too, since a load balancer may send each to another
 * server.
 *
 * @param <C> the type of the connection
 */
final class ConnectionRace<C> {
  private static final long STAGGER_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long SLOW_STAGGER_NANOS = TimeUnit.SECONDS.toNanos(3);
  private static final int QUICK_ATTEMPTS = 10;

  private final CompletableFuture<C> winner;
  private final DelayedExecutor timer;
  private final int addresses;
  private final int maxAttempts;
  private final IntFunction<CompletableFuture<C>> attempt;
  private final Consumer<C> close;
  private int started;
  private int failed;
  private Runnable cancelNext = () -> {};

  /**
   * Prepares the attempts to connect; {@link #startNext} starts the first.
   *
   * @param winner receives the first connection to open, or the failure; completing it from outside
   *     ends the race
   * @param attempt starts the attempt with the given number, from 0
   * @param close closes a connection that has lost the race
   */
  ConnectionRace(
      CompletableFuture<C> winner,
      DelayedExecutor timer,
      int addresses,
      int maxAttempts,
      IntFunction<CompletableFuture<C>> attempt,
      Consumer<C> close) {
    this.winner = winner;
    this.timer = timer;
    this.addresses = addresses;
    this.maxAttempts = maxAttempts;
    this.attempt = attempt;
    this.close = close;
  }

  /** Starts the next attempt. */
  void startNext() {
    int number;
    synchronized (this) {
      cancelNext.run();
      if (winner.isDone() || started == maxAttempts) {
        return;
      }
      number = started++;
      cancelNext =
          timer.after(
              number < QUICK_ATTEMPTS ? STAGGER_NANOS : SLOW_STAGGER_NANOS, this::startNext);
    }
    attempt
        .apply(number)
        .whenComplete((connection, problem) -> {
          if (problem != null) {
            onAttemptFailed(Futures.cause(problem));
          } else if (!winner.complete(connection)) {
            close.accept(connection);
          }
        });
  }

  private void onAttemptFailed(Throwable problem) {
    boolean untried;
    boolean allFailed;
    synchronized (this) {
      untried = started < addresses;
      allFailed = ++failed == started;
    }
    if (Connector.isRejection(problem) || (allFailed && !untried)) {
      winner.completeExceptionally(problem);
    } else if (untried) {
      startNext();
    }
  }
}

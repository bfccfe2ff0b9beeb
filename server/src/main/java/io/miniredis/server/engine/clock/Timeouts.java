package io.miniredis.server.engine.clock;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Timeouts of futures. The timer of {@link CompletableFuture} is a thread that never ends, and it
 * inherits the context class loader of its first user. This one ends when it is idle, so that the
 * class loader of a closed server can be collected.
 */
public final class Timeouts {
  private static final long IDLE_MILLIS = 200;
  private static final ScheduledThreadPoolExecutor TIMER = timer();

  private Timeouts() {}

  private static ScheduledThreadPoolExecutor timer() {
    var timer =
        new ScheduledThreadPoolExecutor(
            1, Thread.ofPlatform().daemon().name("mini-redis-timeout").factory());
    timer.setRemoveOnCancelPolicy(true);
    timer.setKeepAliveTime(IDLE_MILLIS, TimeUnit.MILLISECONDS);
    timer.allowCoreThreadTimeOut(true);
    return timer;
  }

  /**
   * Completes the future with {@code value} if it is not done within the timeout, and returns the
   * same future.
   */
  public static <T extends @Nullable Object> CompletableFuture<T> completeOnTimeout(
      CompletableFuture<T> future, T value, long timeout, TimeUnit unit) {
    if (!future.isDone()) {
      Future<?> expiry = TIMER.schedule(() -> future.complete(value), timeout, unit);
      var unused = future.whenComplete((result, failure) -> expiry.cancel(false));
    }
    return future;
  }
}

package io.miniredis.client;

import io.miniredis.client.internal.Background;
import io.miniredis.testkit.Await;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;

/**
 * Occupies the threads that a JVM shares, as handlers can: the common pool, the thread of {@link
 * CompletableFuture#orTimeout}, and the carriers of virtual threads.
 */
final class ExhaustedThreads implements AutoCloseable {
  private final CountDownLatch closed = new CountDownLatch(1);

  ExhaustedThreads() {
    this(Runtime.getRuntime().availableProcessors());
  }

  ExhaustedThreads(int carriers) {
    int pooled = ForkJoinPool.getCommonPoolParallelism();
    CountDownLatch occupied = new CountDownLatch(pooled + 1 + carriers);
    Runnable block =
        () -> {
          occupied.countDown();
          Await.latch(closed);
        };
    Runnable calculate =
        () -> {
          occupied.countDown();
          while (closed.getCount() > 0) {
            Thread.onSpinWait();
          }
        };
    CompletableFuture<Void> late = new CompletableFuture<>();
    late.thenRun(block);
    late.completeOnTimeout(null, 1, TimeUnit.MILLISECONDS);
    for (int i = 0; i < pooled; i++) {
      ForkJoinPool.commonPool().execute(block);
    }
    for (int i = 0; i < carriers; i++) {
      Background.THREADS.newThread(calculate).start();
    }
    Await.latch(occupied);
  }

  @Override
  public void close() {
    closed.countDown();
  }
}

package io.miniredis.testkit;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;

/**
 * Occupies every thread of the common {@link ForkJoinPool} until it is closed, as an application
 * does that blocks in a parallel stream.
 */
public final class BusyCommonPool implements AutoCloseable {
  private final CountDownLatch closed = new CountDownLatch(1);

  public BusyCommonPool() {
    int threads = ForkJoinPool.getCommonPoolParallelism();
    CountDownLatch occupied = new CountDownLatch(threads);
    for (int i = 0; i < threads; i++) {
      ForkJoinPool.commonPool()
          .execute(() -> {
            occupied.countDown();
            Await.latch(closed);
          });
    }
    Await.latch(occupied);
  }

  @Override
  public void close() {
    closed.countDown();
  }
}

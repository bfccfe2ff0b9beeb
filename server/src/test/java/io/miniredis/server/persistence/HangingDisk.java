package io.miniredis.server.persistence;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** An in-memory disk that can block threads until they are released. */
final class HangingDisk extends CrashingDisk {
  private static final long SECONDS = 20;

  private final CountDownLatch reached = new CountDownLatch(1);
  private final CountDownLatch released = new CountDownLatch(1);

  /** Blocks the operations of threads whose names have this prefix, until they are released. */
  void stickFor(String threads) {
    hook(() -> {
      if (Thread.currentThread().getName().startsWith(threads)) {
        reached.countDown();
        await(released);
      }
    });
  }

  /** Waits until a thread is blocked. */
  void awaitStuck() {
    await(reached);
  }

  void release() {
    released.countDown();
  }

  private static void await(CountDownLatch latch) {
    try {
      if (!latch.await(SECONDS, TimeUnit.SECONDS)) {
        throw new AssertionError("waited in vain");
      }
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }
}

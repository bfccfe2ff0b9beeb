package io.miniredis.server.net;

import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/**
 * Waits until all event loops are idle, including tasks that follow from others on any loop. Each
 * round submits one more task to every loop, after all others. If no other task was submitted
 * meanwhile, the loops are idle.
 *
 * <p>The number of rounds is limited, since busy clients can cause tasks forever; their commands
 * are concurrent with the caller anyway.
 */
final class QuiescenceBarrier {
  private static final int MAX_ROUNDS = 1000;
  private static final long TIMEOUT_SECONDS = 10; // a loop may be busy with a very slow command

  private final List<ReentrantEventLoop> loops;
  private final LongAdder given = new LongAdder();

  QuiescenceBarrier(List<ReentrantEventLoop> loops) {
    this.loops = loops;
  }

  /**
   * Waits until the loops are idle.
   *
   * @throws IllegalStateException if called on an event loop
   */
  void await() {
    if (loops.stream().anyMatch(ReentrantEventLoop::inEventLoop)) {
      throw new IllegalStateException("an event loop of the server cannot wait for it");
    }
    loops.forEach(loop -> loop.count(given));
    try {
      boolean quiet = round(); // from here on all submitted tasks count
      long before = -1;
      for (int i = 0; quiet && i < MAX_ROUNDS && given.sum() != before; i++) {
        before = given.sum() + loops.size();
        quiet = round();
      }
    } finally {
      loops.forEach(loop -> loop.count(null));
    }
  }

  /** Runs one task on each loop; false if a loop does not respond. */
  private boolean round() {
    CountDownLatch done = new CountDownLatch(loops.size());
    try {
      for (ReentrantEventLoop loop : loops) {
        loop.execute(done::countDown);
      }
      return done.await(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (RejectedExecutionException e) {
      return false; // the server is shutting down
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}

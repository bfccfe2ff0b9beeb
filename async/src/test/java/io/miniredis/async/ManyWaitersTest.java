package io.miniredis.async;

import static io.miniredis.async.Async.await;
import static io.miniredis.async.Async.createTask;
import static io.miniredis.async.Async.gather;
import static io.miniredis.async.Async.sleep;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Cancels many waiters in random order. The sizes are such that a linear search for each waiter
 * would take many minutes, where the tests take less than a second.
 */
@Tag("slow")
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ManyWaitersTest {
  private static final int WAITERS = 500_000;

  private static <T> List<T> shuffled(List<T> items) {
    List<T> copy = new ArrayList<>(items);
    Collections.shuffle(copy, new Random(Long.getLong("seed", 1)));
    return copy;
  }

  /** Every lock, queue and stream keeps its waiters in a {@link WaiterQueue}. */
  @Test
  void aQueueOfWaitersIsNeverSearched() {
    TestLoop.run(() -> {
      WaiterQueue queue = new WaiterQueue();
      List<WaiterQueue.Waiter> waiters = new ArrayList<>();
      for (int i = 0; i < WAITERS; i++) {
        waiters.add(queue.enqueue());
      }
      waiters.subList(0, WAITERS / 2).forEach(Future::cancel);
      for (int i = 0; i < WAITERS / 2; i++) {
        assertThat(queue.isAnyoneWaiting() && queue.wakeNext()).isTrue();
      }
      shuffled(waiters.subList(WAITERS / 2, WAITERS)).forEach(queue::await);
      assertThat(queue.isAnyoneWaiting()).isFalse();
      assertThat(queue.size()).isEqualTo(WAITERS / 2);
    });
  }

  @Test
  void theWaitersOfAFutureAreNeverSearched() {
    TestLoop.run(() -> {
      Future<String> shared = new Future<>();
      List<Future<String>> shields = new ArrayList<>();
      for (int i = 0; i < WAITERS; i++) {
        shields.add(Async.shield(shared));
      }
      shuffled(shields.subList(1, WAITERS)).forEach(Future::cancel);
      shared.setResult("done");
      assertThat(await(shields.getFirst())).isEqualTo("done");
    });
  }

  @Test
  void aSemaphoreKeepsItsPermitsWhenAllWaitersAreCancelled() {
    TestLoop.run(() -> {
      Semaphore semaphore = new Semaphore(10);
      List<Task<?>> tasks = new ArrayList<>();
      for (int i = 0; i < 2000; i++) {
        tasks.add(createTask(() -> Async.with(semaphore, () -> sleep(100))));
      }
      sleep(1);
      shuffled(tasks).forEach(Task::cancel);
      await(gather(true, tasks));
      assertThat(semaphore).hasToString("<Semaphore unlocked, value:10, waiters:0>");
    });
  }
}

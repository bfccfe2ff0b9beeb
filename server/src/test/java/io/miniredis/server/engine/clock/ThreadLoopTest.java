package io.miniredis.server.engine.clock;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ThreadLoopTest {
  private final Scheduler.OwnedLoop loop = Scheduler.system().newLoop("test-loop");
  private final List<String> ran = new CopyOnWriteArrayList<>();
  private final CompletableFuture<Thread> done = new CompletableFuture<>();

  @AfterEach
  void close() {
    loop.close();
  }

  @Test
  void runsTasksInOrderAndTimersUnlessCancelled() {
    loop.execute(() -> {
      loop.execute(() -> ran.add("first, in the loop: " + loop.inLoop()));
      loop.schedule(() -> ran.add("cancelled"), 0).cancel();
      loop.execute(() -> ran.add("second"));
      loop.schedule(() -> done.complete(Thread.currentThread()), 1);
    });

    assertThat(done.join().getName()).isEqualTo("test-loop");
    assertThat(ran).containsExactly("first, in the loop: true", "second");
    assertThat(loop.inLoop()).isFalse();
  }

  @Test
  void dropsWaitingAndLaterTasksWhenClosed() throws InterruptedException {
    loop.execute(() -> {
      loop.execute(() -> ran.add("waiting"));
      loop.schedule(() -> ran.add("timer"), 3_600_000);
      loop.close();
      loop.execute(() -> ran.add("later"));
      done.complete(Thread.currentThread());
    });

    done.join().join();
    assertThat(ran).isEmpty();
  }
}

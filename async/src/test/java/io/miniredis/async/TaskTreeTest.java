package io.miniredis.async;

import static io.miniredis.async.Async.createTask;
import static io.miniredis.async.Async.gather;
import static io.miniredis.async.Async.shield;
import static io.miniredis.async.Async.sleep;
import static io.miniredis.async.Async.with;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Where tasks wait, and for which others. */
class TaskTreeTest {
  private final Queue<Integer> queue = new Queue<>();

  private static List<String> names() {
    return EventLoop.getRunningLoop()
        .formatTasks()
        .lines()
        .map(line -> line.replaceFirst("(\\S) .*", "$1"))
        .toList();
  }

  @Test
  void aTaskStandsBelowTheOneThatAwaitsIt() {
    TestLoop.run(() -> {
      Task<?> inner = createTask("inner", () -> sleep(60));
      Task<?> other = createTask("other", () -> sleep(60));
      createTask("gathers", () -> gather(inner, shield(other)).await());
      createTask(
          "group",
          () ->
              with(
                  new TaskGroup(),
                  group -> {
                    group.createTask(() -> sleep(60), "member", null);
                  }));
      createTask("waits", () -> Async.wait(List.of(other)));
      sleep(1);
      assertThat(names())
          .containsExactly(
              "Task-1", "gathers", "  inner", "  other", "group", "  member", "waits", "  other");
    });
  }

  @Test
  void tasksThatAwaitEachOtherAreShownOnce() {
    TestLoop.run(() -> {
      Task<?>[] tasks = new Task<?>[2];
      tasks[0] = createTask("left", () -> tasks[1].await());
      tasks[1] = createTask("right", () -> tasks[0].await());
      sleep(1);
      assertThat(names()).containsExactly("Task-1", "left", "  right", "    left");
    });
  }

  @Test
  void theStackOfATaskShowsWhereItWaits() {
    TestLoop.run(() -> {
      Task<?> consumer = createTask("consumer", this::consume);
      assertThat(consumer.getStack()).isEmpty();
      sleep(1);
      assertThat(consumer.getStack())
          .extracting(StackTraceElement::getMethodName)
          .contains("get", "consume")
          .doesNotContain("park", "run");
      assertThat(EventLoop.getRunningLoop().formatTasks()).contains("consumer at ");
      queue.shutdown();
      sleep(1);
      assertThat(consumer.getStack()).isEmpty();
    });
  }

  private void consume() {
    assertThatThrownBy(queue::get).isInstanceOf(QueueShutDown.class);
  }

  @Test
  void threadsHaveTheNamesOfTheirTasks() {
    TestLoop.run(() -> {
      assertThat(Thread.currentThread().getName()).isEqualTo("async");
      assertThat(createTask("named", () -> Thread.currentThread().getName()).await())
          .isEqualTo("named");
      assertThat(createTask(() -> Thread.currentThread().getName()).await()).isEqualTo("async");
      EventLoop.getRunningLoop().setDebug(true);
      assertThat(createTask(() -> Thread.currentThread().getName()).await()).isEqualTo("Task-3");
    });
  }

  @Test
  void aThreadKeepsNoOldName() {
    TestLoop.run(() -> {
      Thread ended = createTask("ended", Thread::currentThread).await();
      assertThat(ended.getName()).isEqualTo("async");
      Async.currentTask().setName("renamed");
      assertThat(Thread.currentThread().getName()).isEqualTo("renamed");
      AsyncGenerator<String> generator =
          AsyncGenerator.of(out -> out.yield(Thread.currentThread().getName()));
      assertThat(generator.anext()).isEqualTo("renamed");
    });
  }

  @Test
  void inDebugModeAnExceptionShowsWhichTaskAwaitedIt() {
    TestLoop.run(() -> {
      EventLoop.getRunningLoop().setDebug(true);
      Task<?> failing =
          createTask(() -> {
            throw new IOException("failed");
          });
      Task<?> waiter = createTask("waiter", failing::await);
      assertThatThrownBy(waiter::await)
          .satisfies(failure ->
              assertThat(failure.getSuppressed())
                  .extracting(Throwable::getMessage)
                  .containsExactly("by waiter", "by Task-1"));
    });
  }

  @Test
  void freshThreadsHaveNoThreadLocalsOfEarlierTasks() {
    ThreadLocal<String> user = new ThreadLocal<>();
    TestLoop.run(() -> {
      createTask(() -> user.set("left over")).await();
      assertThat(createTask(user::get).await()).isEqualTo("left over");
      EventLoop.getRunningLoop().setFreshThreads(true);
      createTask(() -> user.set("left over")).await();
      assertThat(gather(user::get, user::get).await()).containsOnlyNulls();
    });
  }
}

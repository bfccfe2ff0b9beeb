package io.miniredis.server.engine.clock;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.testing.TestLogs;
import io.miniredis.testkit.Await;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class BackgroundTasksTest {
  private static final long FOREVER = 3_600_000;

  private final BackgroundTasks tasks = new BackgroundTasks(Scheduler.system());
  private final CompletableFuture<Boolean> mayEnd = new CompletableFuture<>();
  private final List<String> events = new CopyOnWriteArrayList<>();

  @AfterEach
  void endTasks() {
    mayEnd.complete(true);
  }

  @ParameterizedTest
  @ValueSource(strings = {"job", "loop", "thread"})
  void closeWaitsForATaskAndForTheJobThatItStarts(String kind) throws InterruptedException {
    tasks.afterClose(() -> events.add("closed"));
    start(
        kind,
        () -> {
          mayEnd.join();
          tasks.background().execute(() -> events.add("job"));
        });
    Thread closer = Thread.ofPlatform().daemon().name("closer").start(() -> tasks.close(FOREVER));
    Await.until("it waits", () -> closer.getState() == Thread.State.TIMED_WAITING);

    mayEnd.complete(true);
    closer.join();

    assertThat(events).containsExactly("job", "closed");
    assertThat(TestLogs.takeWarnings()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"job", "loop", "thread"})
  void aTaskThatClosesDoesNotWaitForItself(String kind) {
    start(kind, () -> tasks.close(FOREVER));

    Await.until("it has closed", tasks::isClosed);
  }

  @ParameterizedTest
  @ValueSource(strings = {"job", "loop", "thread"})
  void aTaskThatOutlastsTheWaitIsLoggedAndInterrupted(String kind) {
    CompletableFuture<Boolean> interrupted = new CompletableFuture<>();
    start(
        kind,
        () -> {
          try {
            new CountDownLatch(1).await();
          } catch (InterruptedException e) {
            interrupted.complete(tasks.isClosed());
          }
        });

    tasks.close(1);

    assertThat(interrupted.join()).isTrue();
    assertThat(TestLogs.takeWarnings()).singleElement().asString().contains("waiting for " + kind);
  }

  @Test
  void closeWaitsNeitherForDetachedJobsNorForThoseOfAnotherServer() {
    tasks.detached().background().execute(mayEnd::join);
    new BackgroundTasks(Scheduler.system()).background().execute(mayEnd::join);
    start(
        "job",
        () -> {
          tasks.detachCaller();
          mayEnd.join();
        });

    tasks.close(FOREVER);

    assertThat(TestLogs.takeWarnings()).isEmpty();
  }

  /** Returns once the task has begun. */
  private void start(String kind, Runnable work) {
    CompletableFuture<Boolean> begun = new CompletableFuture<>();
    Runnable task =
        () -> {
          begun.complete(true);
          work.run();
        };
    switch (kind) {
      case "job" -> tasks.background(kind).execute(task);
      case "loop" -> tasks.newLoop(kind).execute(task);
      default -> tasks.threads(kind).newThread(task).start();
    }
    begun.join();
  }
}

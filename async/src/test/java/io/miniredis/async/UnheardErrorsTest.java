package io.miniredis.async;

import static io.miniredis.async.Async.await;
import static io.miniredis.async.Async.createTask;
import static io.miniredis.async.Async.gather;
import static io.miniredis.async.Async.moveOnAfter;
import static io.miniredis.async.Async.sleep;
import static io.miniredis.async.Async.with;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The exception handler gets each failure that no coroutine receives, and nothing else. */
class UnheardErrorsTest {
  private final IOException diskFull = new IOException("disk full");

  private static List<Throwable> reportedDuring(AsyncRunnable main) {
    List<Throwable> reported = new ArrayList<>();
    TestLoop.run(() -> {
      EventLoop.getRunningLoop()
          .setExceptionHandler((loop, problem) -> reported.add(problem.exception()));
      main.run();
    });
    return reported;
  }

  private void sleepWithAFileThatCannotBeClosed() throws IOException {
    Closeable file =
        () -> {
          throw diskFull;
        };
    try (file) {
      sleep(60);
    }
  }

  @Test
  void aResourceThatFailsToCloseInACancelledTaskIsReported() {
    assertThat(
            reportedDuring(() -> {
              createTask(this::sleepWithAFileThatCannotBeClosed);
              sleep(1);
            }))
        .containsExactly(diskFull);
  }

  @Test
  void aResourceThatFailsToCloseInASilentTimeoutIsReported() {
    assertThat(
            reportedDuring(() ->
                with(moveOnAfter(Duration.ofSeconds(1)), this::sleepWithAFileThatCannotBeClosed)))
        .containsExactly(diskFull);
  }

  @Test
  void aResourceThatFailsToCloseInACancelledGroupIsReported() {
    assertThat(
            reportedDuring(() ->
                with(
                    new TaskGroup(),
                    group -> {
                      group.cancel();
                      sleepWithAFileThatCannotBeClosed();
                    })))
        .containsExactly(diskFull);
  }

  @Test
  void aPlainCancellationIsNotReportedInDebugMode() {
    assertThat(
            reportedDuring(() -> {
              EventLoop.getRunningLoop().setDebug(true);
              createTask(() -> await(gather(() -> sleep(60))));
              sleep(1);
            }))
        .isEmpty();
  }

  @Test
  void aTaskThatFailsBeforeItHasStartedFailsOnlyItsGroup() {
    AsyncContext.VoidBody<TaskGroup> body =
        group ->
            group.start(started -> {
              throw diskFull;
            });
    assertThat(
            reportedDuring(
                () -> assertThatThrownBy(() -> with(new TaskGroup(), body)).hasCause(diskFull)))
        .isEmpty();
  }
}

package io.miniredis.async;

import static io.miniredis.async.Async.createTask;
import static io.miniredis.async.Async.nonCancellable;
import static io.miniredis.async.Async.sleep;
import static io.miniredis.async.Async.waitFor;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Clean-up that a cancellation does not interrupt. */
class NonCancellableTest {
  private final List<Object> seen = new ArrayList<>();

  @Test
  void aCancellationWaitsForTheEndOfTheBody() {
    TestLoop.run(() -> {
      Task<?> task =
          createTask(() -> {
            nonCancellable(() -> {
              sleep(5);
              seen.add("saved");
            });
            sleep(60);
          });
      sleep(1);
      task.cancel("stop");
      assertThatThrownBy(task::await).isInstanceOf(CancelledError.class).hasMessage("stop");
      assertThat(TestLoop.elapsed()).hasSeconds(5);
    });
    assertThat(seen).containsExactly("saved");
  }

  @Test
  void cleanUpAfterACancellationIsNotCancelledAgain() {
    TestLoop.run(() -> {
      Task<?> task =
          createTask(() -> {
            try {
              sleep(60);
            } finally {
              nonCancellable(() -> {
                sleep(5);
                seen.add("closed");
              });
            }
          });
      sleep(1);
      task.cancel();
      sleep(1);
      task.cancel();
      assertThatThrownBy(task::await).isInstanceOf(CancelledError.class);
    });
    assertThat(seen).containsExactly("closed");
  }

  @Test
  void aTimeoutInTheBodyEndsItsOwnBodyAlthoughTheTaskWasCancelled() {
    TestLoop.run(() -> {
      Task<?> task =
          createTask(() -> {
            nonCancellable(() ->
                assertThatThrownBy(() -> waitFor(() -> sleep(60), Duration.ofSeconds(5)))
                    .isInstanceOf(TimeoutError.class));
            seen.add("clean-up ended");
            sleep(60);
          });
      sleep(1);
      task.cancel();
      assertThatThrownBy(task::await).isInstanceOf(CancelledError.class);
      assertThat(TestLoop.elapsed()).hasSeconds(5);
    });
    assertThat(seen).containsExactly("clean-up ended");
  }

  @Test
  void aTimeoutAroundANestedBodyActsWhenThatHasEnded() {
    TestLoop.run(() ->
        nonCancellable(() -> {
          assertThatThrownBy(() ->
                  waitFor(
                      () -> {
                        nonCancellable(() -> sleep(5));
                        seen.add("inner ended");
                        sleep(60);
                      },
                      Duration.ofSeconds(1)))
              .isInstanceOf(TimeoutError.class);
          assertThat(TestLoop.elapsed()).hasSeconds(5);
        }));
    assertThat(seen).containsExactly("inner ended");
  }

  @Test
  void aGroupInTheCleanUpEndsWithoutEndingTheCleanUp() {
    TestLoop.run(() -> {
      Task<?> task =
          createTask(() -> {
            try {
              sleep(60);
            } finally {
              nonCancellable(this::cleanUpInAGroup);
            }
          });
      sleep(1);
      task.cancel();
      assertThatThrownBy(task::await).isInstanceOf(CancelledError.class);
      assertThat(task.cancelling()).isOne();
    });
    assertThat(seen).containsExactly("clean-up ended");
  }

  private void cleanUpInAGroup() {
    Async.with(
        new TaskGroup(),
        group -> {
          group.cancel();
          sleep(60);
        });
    seen.add("clean-up ended");
  }
}

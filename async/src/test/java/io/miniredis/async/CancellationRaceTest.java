package io.miniredis.async;

import static io.miniredis.async.Async.await;
import static io.miniredis.async.Async.createTask;
import static io.miniredis.async.Async.sleep;
import static io.miniredis.async.Async.timeout;
import static io.miniredis.async.Async.with;
import static io.miniredis.async.Async.wrapFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A cancellation that meets another event loses neither itself nor a result. */
class CancellationRaceTest {
  private final List<String> seen = new ArrayList<>();

  private static void cancelledGroup(boolean bodyWaits) {
    with(
        new TaskGroup(),
        group -> {
          group.createTask(() -> {
            try {
              sleep(99);
            } finally {
              sleep(1);
            }
          });
          sleep(0.1);
          group.cancel();
          if (bodyWaits) {
            sleep(99);
          }
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aTimeoutPassesAGroupThatHasCancelledItself(boolean bodyWaits) {
    assertThatThrownBy(() ->
            TestLoop.run(
                () -> with(timeout(Duration.ofMillis(500)), () -> cancelledGroup(bodyWaits))))
        .isInstanceOf(TimeoutError.class);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aCancellationFromBeforeTheGroupDoesNotEndTheCleanup(boolean bodyWaits) {
    TestLoop.run(() -> {
      Task<?> task =
          createTask(() -> {
            try {
              sleep(99);
            } finally {
              cancelledGroup(bodyWaits);
              sleep(1);
              seen.add("clean");
            }
          });
      sleep(1);
      task.cancel();
      assertThatThrownBy(task::await).isInstanceOf(CancelledError.class);
    });
    assertThat(seen).containsExactly("clean");
  }

  /** A job that arrives just before the cancellation of its get. */
  private static Future<String> lastMoment(boolean inTask) {
    Future<String> job =
        wrapFuture(
            new CompletableFuture<String>() {
              @Override
              public boolean cancel(boolean interrupt) {
                return !complete("job");
              }
            });
    return inTask ? createTask(() -> await(job)) : job;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aTimeoutReturnsAResultThatHasArrived(boolean inTask) {
    Async.run(() -> {
      for (int i = 0; i < 2; i++) {
        Future<String> job = lastMoment(inTask);
        seen.add(Async.waitFor(job, Duration.ofMillis(1)));
      }
      sleep(0);
    });
    assertThat(seen).containsExactly("job", "job");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aCancelledTaskGetsTheResultAndEndsAtItsNextAwait(boolean inTask) {
    Async.run(() -> {
      Task<?> task =
          createTask(() -> {
            for (int i = 0; i < 3; i++) {
              seen.add(await(lastMoment(inTask)));
            }
          });
      sleep(0);
      sleep(0);
      task.cancel();
      assertThatThrownBy(task::await).isInstanceOf(CancelledError.class);
    });
    assertThat(seen).containsExactly("job");
  }

  @Test
  void workThatAnExecutorGivesBackCanBeCancelled() {
    Async.run(() -> {
      List<Runnable> queued = new ArrayList<>();
      Future<String> work = EventLoop.getRunningLoop().runInExecutor(queued::add, () -> "never");
      ((FutureTask<?>) queued.get(0)).cancel(false);
      assertThatThrownBy(work::await).isInstanceOf(CancelledError.class);
    });
  }
}

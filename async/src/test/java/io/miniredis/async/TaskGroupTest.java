package io.miniredis.async;

import static io.miniredis.async.Async.createTask;
import static io.miniredis.async.Async.sleep;
import static io.miniredis.async.Async.with;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class TaskGroupTest {
  private final List<Object> seen = new ArrayList<>();

  private AsyncRunnable noted(double seconds, String what) {
    return () -> {
      try {
        sleep(seconds);
        seen.add(what);
      } catch (CancelledError cancelled) {
        seen.add(what + " cancelled");
        throw cancelled;
      }
    };
  }

  private static AsyncRunnable failing(double seconds, String message) {
    return () -> {
      sleep(seconds);
      throw new IOException(message);
    };
  }

  @Test
  void leavingTheGroupWaitsForAllItsTasks() {
    TestLoop.run(() -> {
      String result =
          with(
              new TaskGroup(),
              group -> {
                group.createTask(noted(2, "a"));
                group.createTask(noted(1, "b"));
                return "body";
              });
      assertThat(result).isEqualTo("body");
      assertThat(TestLoop.elapsed()).hasSeconds(2);
    });
    assertThat(seen).containsExactly("b", "a");
  }

  @Test
  void aFailingTaskCancelsTheOthersAndTheBody() {
    TestLoop.run(() -> {
      ExceptionGroup problem =
          catchThrowableOfType(
              ExceptionGroup.class,
              () ->
                  with(
                      new TaskGroup(),
                      group -> {
                        group.createTask(failing(1, "one"));
                        group.createTask(noted(5, "other"));
                        noted(5, "body").run();
                      }));
      assertThat(problem.exceptions())
          .singleElement()
          .satisfies(e -> assertThat(e).hasMessage("one"));
      assertThat(problem).hasMessage("unhandled errors in a TaskGroup (1 sub-exception)");
      assertThat(Async.currentTask().cancelling()).isZero();
      sleep(1);
      seen.add("went on");
    });
    assertThat(seen).containsExactly("other cancelled", "body cancelled", "went on");
  }

  @Test
  void allExceptionsAreInTheGroup() {
    TestLoop.run(() -> {
      ExceptionGroup problem =
          catchThrowableOfType(
              ExceptionGroup.class,
              () ->
                  with(
                      new TaskGroup(),
                      group -> {
                        group.createTask(failing(1, "one"));
                        group.createTask(failing(1, "two"));
                      }));
      assertThat(problem.exceptions()).extracting(Throwable::getMessage).contains("one", "two");
    });
  }

  @Test
  void anExceptionOfTheBodyCancelsTheTasksAndIsInTheGroup() {
    TestLoop.run(() -> {
      ExceptionGroup problem =
          catchThrowableOfType(
              ExceptionGroup.class,
              () ->
                  with(
                      new TaskGroup(),
                      (TaskGroup group) -> {
                        group.createTask(noted(5, "task"));
                        sleep(1);
                        throw new IllegalStateException("body");
                      }));
      assertThat(problem.exceptions())
          .singleElement()
          .satisfies(e -> assertThat(e).hasMessage("body"));
    });
    assertThat(seen).containsExactly("task cancelled");
  }

  @Test
  void aCancelledTaskIsNoFailure() {
    TestLoop.run(() -> {
      with(
          new TaskGroup(),
          group -> {
            Task<?> cancelled = group.createTask(noted(5, "first"));
            group.createTask(noted(2, "second"));
            sleep(1);
            cancelled.cancel();
          });
    });
    assertThat(seen).containsExactly("first cancelled", "second");
  }

  @Test
  void cancellingTheParentCancelsTheTasksAndIsPassedOn() {
    TestLoop.run(() -> {
      Task<?> parent =
          createTask(() ->
              with(
                  new TaskGroup(),
                  group -> {
                    group.createTask(noted(5, "task"));
                    sleep(60);
                  }));
      sleep(1);
      parent.cancel();
      assertThatThrownBy(parent::await).isInstanceOf(CancelledError.class);
      assertThat(parent.cancelled()).isTrue();
    });
    assertThat(seen).containsExactly("task cancelled");
  }

  @Test
  void cancellingTheParentWhileItWaitsAtTheEndCancelsTheTasks() {
    TestLoop.run(() -> {
      Task<?> parent =
          createTask(() ->
              with(
                  new TaskGroup(),
                  group -> {
                    group.createTask(noted(5, "task"));
                  }));
      sleep(1);
      parent.cancel();
      assertThatThrownBy(parent::await).isInstanceOf(CancelledError.class);
    });
    assertThat(seen).containsExactly("task cancelled");
  }

  @Test
  void aFailureAndACancellationFromOutsideKeepTheCancellation() {
    TestLoop.run(() -> {
      Task<?> parent =
          createTask(() -> {
            try {
              with(
                  new TaskGroup(),
                  group -> {
                    group.createTask(() -> {
                      try {
                        sleep(60);
                      } catch (CancelledError cancelled) {
                        throw new IOException("in clean-up");
                      }
                    });
                    sleep(60);
                  });
            } catch (ExceptionGroup problem) {
              seen.add(problem.exceptions().get(0).getMessage());
            }
            sleep(0);
            seen.add("not reached");
          });
      sleep(1);
      parent.cancel();
      assertThatThrownBy(parent::await).isInstanceOf(CancelledError.class);
    });
    assertThat(seen).containsExactly("in clean-up");
  }

  @Test
  void aTaskOfTheGroupMayAddTasks() {
    TestLoop.run(() ->
        with(
            new TaskGroup(),
            group -> {
              group.createTask(() -> {
                sleep(1);
                group.createTask(noted(1, "grandchild"));
              });
            }));
    assertThat(seen).containsExactly("grandchild");
  }

  @Test
  void aGroupOutsideItsBodyRefusesTasks() {
    TestLoop.run(() -> {
      TaskGroup group = new TaskGroup();
      assertThatThrownBy(() -> group.createTask(() -> 1))
          .isInstanceOf(RuntimeError.class)
          .hasMessageContaining("has not been entered");
      with(group, () -> {});
      assertThatThrownBy(() -> group.createTask(() -> 1)).hasMessageContaining("is finished");
      assertThatThrownBy(() -> with(group, () -> {})).isInstanceOf(RuntimeError.class);
      assertThatThrownBy(() ->
              with(
                  new TaskGroup(),
                  failed -> {
                    failed.createTask(failing(0, "early"));
                    try {
                      sleep(60);
                    } finally {
                      failed.createTask(() -> 1);
                    }
                  }))
          .isInstanceOf(ExceptionGroup.class)
          .satisfies(e ->
              assertThat(((ExceptionGroup) e).exceptions())
                  .anySatisfy(x -> assertThat(x).hasMessageContaining("is shutting down")));
    });
  }

  @Test
  void nestedGroupsFailWithNestedExceptionGroups() {
    TestLoop.run(() -> {
      ExceptionGroup outer =
          catchThrowableOfType(
              ExceptionGroup.class,
              () ->
                  with(
                      new TaskGroup(),
                      group -> {
                        group.createTask(noted(5, "uncle"));
                        with(
                            new TaskGroup(),
                            inner -> {
                              inner.createTask(failing(1, "deep"));
                            });
                      }));
      assertThat(outer.exceptions()).singleElement().isInstanceOf(ExceptionGroup.class);
    });
    assertThat(seen).containsExactly("uncle cancelled");
  }

  @Test
  void aGroupWithAnErrorIsAnError() {
    TestLoop.run(() ->
        assertThatThrownBy(() ->
                with(
                    new TaskGroup(),
                    group -> {
                      group.createTask(() -> failWith(new IOException("one")));
                      group.createTask(() -> failWith(new AssertionError("two")));
                    }))
            .isInstanceOfSatisfying(
                BaseExceptionGroup.class, group -> assertThat(group.exceptions()).hasSize(2)));
  }

  private static void failWith(Throwable problem) {
    throw SneakyThrow.rethrow(problem);
  }

  @Test
  void theExceptionOfTheBodyIsPartOfTheGroupOnce() {
    TestLoop.run(() ->
        assertThatThrownBy(() ->
                with(
                    new TaskGroup(),
                    (TaskGroup group) -> {
                      group.createTask(() -> failWith(new IOException("task")));
                      try {
                        sleep(1);
                      } finally {
                        failWith(new IOException("body"));
                      }
                    }))
            .isInstanceOfSatisfying(
                ExceptionGroup.class,
                group -> {
                  assertThat(group).hasCause(group.exceptions().get(0));
                  assertThat(group.getSuppressed()).containsExactly(group.exceptions().get(1));
                }));
  }

  @Test
  void splitSeparatesTheExceptionsOfATypeAlsoInNestedGroups() {
    IOException first = new IOException("first");
    IOException second = new IOException("second");
    IllegalStateException other = new IllegalStateException("other");
    ExceptionGroup nested = new ExceptionGroup("nested", List.of(second, other));
    ExceptionGroup group = new ExceptionGroup("group", List.of(first, nested));

    ExceptionGroup.Split<IOException> split = group.split(IOException.class);
    assertThat(split.matching()).containsExactly(first, second);
    assertThatThrownBy(split::throwRest).hasRootCause(other);
    new ExceptionGroup("all", List.of(first)).split(IOException.class).throwRest();
  }

  @Test
  void cancelEndsTheGroupAndItsBodyWithoutAFailure() {
    TestLoop.run(() -> {
      with(
          new TaskGroup(),
          group -> {
            group.createTask(() -> sleep(60));
            group.createTask(() -> {
              sleep(1);
              group.cancel();
            });
            sleep(60);
          });
      assertThat(TestLoop.elapsed()).hasSeconds(1);
      assertThat(EventLoop.getRunningLoop().currentTask().cancelling()).isZero();
    });
  }

  @Test
  void startWaitsUntilTheTaskIsReady() {
    TestLoop.run(() ->
        with(
            new TaskGroup(),
            group -> {
              int port =
                  group.start(started -> {
                    sleep(1);
                    started.setResult(8080);
                    sleep(5);
                  });
              assertThat(port).isEqualTo(8080);
              assertThat(TestLoop.elapsed()).hasSeconds(1);
              assertThatThrownBy(() -> group.start(started -> {}))
                  .isInstanceOf(RuntimeError.class)
                  .hasMessageContaining("before it had started");
            }));
  }

  @Test
  void theFailureOfTheBodyWinsOverATimeoutDuringTheCleanupOfTheTasks() {
    RuntimeException failure = new IllegalStateException("disk full");
    AsyncRunnable slowToCleanUp =
        () -> {
          try {
            sleep(99);
          } finally {
            sleep(5);
          }
        };
    AsyncRunnable failing =
        () ->
            with(
                new TaskGroup(),
                (TaskGroup group) -> {
                  group.createTask(slowToCleanUp);
                  sleep(1);
                  throw failure;
                });
    assertThatThrownBy(
            () -> TestLoop.run(() -> with(Async.timeout(Duration.ofSeconds(3)), failing)))
        .isInstanceOfSatisfying(
            ExceptionGroup.class, group -> assertThat(group.exceptions()).containsExactly(failure));
  }

  @Test
  void closingAGeneratorThatYieldsInAGroupCancelsItsTasks() {
    TestLoop.run(() -> {
      AsyncGenerator<Task<?>> generator =
          AsyncGenerator.of(out ->
              with(
                  new TaskGroup(),
                  group -> {
                    out.yield(group.createTask(() -> sleep(99)));
                  }));
      Task<?> task = generator.anext();
      generator.aclose();
      assertThat(task.cancelled()).isTrue();
    });
  }
}

package io.miniredis.client.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class CurrentTaskTest {
  @Test
  void aTaskOutlastsANestedOneThatThrows() {
    CurrentTask.runCallback(() -> {
      assertThatThrownBy(() -> CurrentTask.runCallback(() -> Integer.parseInt("x")))
          .isInstanceOf(NumberFormatException.class);
      assertThat(CurrentTask.exists()).isTrue();
    });

    assertThat(CurrentTask.exists()).isFalse();
  }

  @Test
  void aSubtaskOfAStructuredTaskScopeDoesNotRunTheTaskOfItsOwner() {
    CompletableFuture<Boolean> inSubtask = new CompletableFuture<>();

    CurrentTask.runCallback(() -> forkAndJoin(() -> inSubtask.complete(CurrentTask.exists())));

    assertThat(inSubtask).isCompletedWithValue(false);
  }

  /** Uses reflection, since the class is a preview API. */
  private static void forkAndJoin(Runnable subtask) {
    try {
      Class<?> type = Class.forName("java.util.concurrent.StructuredTaskScope");
      try (AutoCloseable scope = (AutoCloseable) type.getMethod("open").invoke(null)) {
        type.getMethod("fork", Runnable.class).invoke(scope, subtask);
        type.getMethod("join").invoke(scope);
      }
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }
}

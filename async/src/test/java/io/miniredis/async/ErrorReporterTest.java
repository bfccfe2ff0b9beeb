package io.miniredis.async;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ErrorReporterTest {
  /** Leaves the exception of a task to nobody. */
  static final class UnheardException {
    private UnheardException() {}

    public static void main(String[] args) {
      Async.run(() -> {
        Async.createTask(() -> {
          throw new IllegalStateException("unheard");
        });
        Async.sleep(0);
      });
    }
  }

  @Test
  void writesToTheStandardErrorStreamIfNoLoggerIsInstalled() throws Exception {
    assertThat(ChildJvm.of(UnheardException.class).run())
        .contains("exception of task Task-2 was never retrieved")
        .contains("IllegalStateException: unheard");
  }
}

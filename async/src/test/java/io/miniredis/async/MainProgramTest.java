package io.miniredis.async;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.testkit.ChildProcess;
import io.miniredis.testkit.Launcher;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

/** Programs that a signal ends. */
class MainProgramTest {
  /** Waits for a signal. */
  static final class Waiting {
    private Waiting() {}

    public static void main(String[] args) {
      Async.runMain(() -> {
        try {
          System.out.println("ready");
          Async.sleep(60);
        } finally {
          Async.sleep(0.01);
          System.out.println("cleaned up");
        }
      });
    }
  }

  /** Fails in its clean-up. */
  static final class Failing {
    private Failing() {}

    public static void main(String[] args) {
      // The JVM does not wait for this handler after a signal.
      Thread.currentThread().setUncaughtExceptionHandler((thread, problem) -> {});
      Async.runMain(() -> {
        try {
          System.out.println("ready");
          Async.sleep(60);
        } catch (CancelledError signal) {
          throw new IllegalStateException("not saved", signal);
        }
      });
    }
  }

  /** Blocks its thread, where a cancellation does not reach it. */
  static final class Blocking {
    private Blocking() {}

    public static void main(String[] args) {
      new MainProgram(Duration.ofSeconds(1))
          .run(() -> {
            try {
              System.out.println("ready");
              new CountDownLatch(1).await();
            } finally {
              System.out.println("cleaned up");
            }
          });
    }
  }

  /** Exits in a coroutine. */
  static final class Exiting {
    private Exiting() {}

    public static void main(String[] args) {
      Async.runMain(() -> System.exit(3));
    }
  }

  /** Ends by itself. */
  static final class Ending {
    private Ending() {}

    public static void main(String[] args) {
      Async.runMain(() -> System.out.println("done"));
    }
  }

  private static List<String> outputAfterASignal(Class<?> main) {
    try (ChildProcess program = ChildJvm.of(main).start()) {
      assertThat(program.nextLine()).isEqualTo("ready");
      program.terminate().awaitExit(128 + 15);
      return program.remainingLines();
    }
  }

  @Test
  void aSignalLetsTheFinallyBlocksRun() throws Exception {
    assertThat(outputAfterASignal(Waiting.class)).containsExactly("cleaned up");
  }

  @Test
  void aFailureOfTheCleanUpIsLoggedBeforeTheJvmHalts() throws Exception {
    assertThat(outputAfterASignal(Failing.class))
        .contains("java.lang.IllegalStateException: not saved");
  }

  @Test
  void theFinallyBlocksOfACoroutineThatBlocksRunToo() throws Exception {
    assertThat(outputAfterASignal(Blocking.class)).contains("cleaned up");
  }

  @Test
  void exitInACoroutineEndsTheProgramAtOnce() throws Exception {
    Launcher.Result result = ChildJvm.of(Exiting.class).tryRun();
    // The shutdown hook would log this after a timeout.
    assertThat(result.output()).doesNotContain("has not exited yet");
    assertThat(result.status()).isEqualTo(3);
  }

  @Test
  void aProgramEndsWithItsMainCoroutine() throws Exception {
    assertThat(ChildJvm.of(Ending.class).run()).isEqualToIgnoringNewLines("done");
  }
}

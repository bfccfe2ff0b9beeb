package io.miniredis.async.streams;

import static io.miniredis.async.Async.await;
import static io.miniredis.async.Async.waitFor;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.async.Async;
import io.miniredis.async.CancelledError;
import io.miniredis.async.Task;
import io.miniredis.async.TimeoutError;
import io.miniredis.testkit.Await;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
@Tag("external")
class SubprocessTest {
  private static String line(StreamReader reader) throws IOException {
    return new String(reader.readLine(), StandardCharsets.UTF_8);
  }

  @Test
  void communicateReturnsBothOutputsAndTheExitCode() {
    Async.run(() -> {
      try (Subprocess program = Subprocess.shell("cat; echo problem >&2; exit 3")) {
        assertThat(program.communicate("some input"))
            .isEqualTo(new Subprocess.Output(3, "some input", "problem\n"));
        assertThat(program.returnCode()).isEqualTo(3);
      }
    });
  }

  @Test
  void theExitIsSeenWhileTheCommonPoolIsBlocked() {
    CountDownLatch end = new CountDownLatch(1);
    for (int i = 0; i < ForkJoinPool.getCommonPoolParallelism(); i++) {
      ForkJoinPool.commonPool().execute(() -> Await.latch(end));
    }
    try {
      Async.run(() -> {
        try (Subprocess program = Subprocess.shell("exit 3")) {
          assertThat(await(program)).isEqualTo(3);
        }
      });
    } finally {
      end.countDown();
    }
  }

  @Test
  void aDialogueNeedsNoEndOfTheInput() {
    Async.run(() -> {
      try (Subprocess cat = Subprocess.exec("cat")) {
        for (String text : new String[] {"one\n", "two\n"}) {
          cat.stdin().write(text);
          cat.stdin().drain();
          assertThat(line(cat.stdout())).isEqualTo(text);
        }
        cat.stdin().close();
        assertThat(await(cat)).isZero();
      }
    });
  }

  @Test
  void moreOutputThanTheBuffersHoldArrivesCompletely() {
    Async.run(() -> {
      try (Subprocess program = Subprocess.shell("head -c 3000000 /dev/zero")) {
        assertThat(program.stdout().readExactly(1)).hasSize(1);
        assertThat(program.stdout().read()).hasSize(2_999_999);
      }
    });
  }

  @Test
  void aTimeoutLeavesTheProcessRunningUntilItIsTerminated() {
    Async.run(() -> {
      try (Subprocess sleeper = Subprocess.exec("sleep", "60")) {
        assertThatThrownBy(() -> waitFor(sleeper, Duration.ofMillis(1)))
            .isInstanceOf(TimeoutError.class);
        assertThat(sleeper.returnCode()).isNull();
        sleeper.terminate();
        assertThat(await(sleeper)).isEqualTo(128 + 15);
      }
    });
  }

  @Test
  void afterATimeoutCommunicateReturnsAllOutputOfTheKilledProcess() {
    Async.run(() -> {
      try (Subprocess program = Subprocess.shell("printf ab; exec sleep 60")) {
        program.stdout().readExactly(1);
        assertThatThrownBy(() -> waitFor(() -> program.communicate(""), Duration.ofMillis(1)))
            .isInstanceOf(TimeoutError.class);
        program.kill();
        assertThat(program.communicate("")).isEqualTo(new Subprocess.Output(128 + 9, "b", ""));
      }
    });
  }

  @Test
  void cleanUpAtTheEndOfTheRunCanStillUseTheStreams() {
    List<String> output = new ArrayList<>();
    Async.run(() -> {
      Async.createTask(() -> {
        try (Subprocess cat = Subprocess.exec("cat")) {
          assertThatThrownBy(cat::await).isInstanceOf(CancelledError.class);
          output.add(cat.communicate("goodbye").stdout());
        }
      });
      Async.sleep(0);
    });
    assertThat(output).containsExactly("goodbye");
  }

  @Test
  void writingToAProcessThatHasEndedFails() {
    Async.run(() -> {
      try (Subprocess program = Subprocess.exec("true")) {
        await(program);
        program.stdin().write("nobody reads this");
        assertThatThrownBy(program.stdin()::drain).isInstanceOf(IOException.class);
      }
    });
  }

  @Test
  void anUnknownProgramIsAnError() {
    Async.run(() ->
        assertThatThrownBy(() -> Subprocess.exec("no-such-program"))
            .isInstanceOf(IOException.class)
            .hasMessageContaining("no-such-program"));
  }

  @Test
  void aProcessThatHasEndedLeavesNoTaskBehind() {
    Async.run(() -> {
      await(Subprocess.exec("true"));
      try (Subprocess unread = Subprocess.exec("yes")) {
        unread.stdout().readLine();
      }
      for (Task<?> task : Async.allTasks()) {
        if (task != Async.currentTask()) {
          await(task);
        }
      }
      assertThat(Async.allTasks()).hasSize(1);
    });
  }
}

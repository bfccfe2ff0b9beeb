package io.miniredis.client.internal.connection;

import static java.util.concurrent.TimeUnit.HOURS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class DelayedExecutorTest {
  private static final String THREAD_NAME = "timer under test";

  private final DelayedExecutor timer = new DelayedExecutor(task -> new Thread(task, THREAD_NAME));

  @AfterEach
  void pendingTimersDoNotDelayTheEnd() throws Exception {
    timer.shutDown().get(60, SECONDS);
  }

  @Test
  void theTimeoutOfACallThatIsAnsweredWakesNoThread() throws Exception {
    timer.after(HOURS.toNanos(1), () -> {}); // as the next tick
    for (int call = 0; call < 200; call++) {
      Runnable cancel = timer.after(HOURS.toNanos(2), () -> {});
      Thread.sleep(1); // a thread that has woken up waits again
      cancel.run();
    }

    assertThat(
            Arrays.stream(ManagementFactory.getThreadMXBean().dumpAllThreads(false, false, 0))
                .filter(thread -> thread.getThreadName().equals(THREAD_NAME))
                .map(ThreadInfo::getWaitedCount))
        .isNotEmpty()
        .allMatch(waits -> waits < 50);
  }

  @Test
  void aBlockedActionDoesNotHoldUpTheOthers() throws Exception {
    CompletableFuture<Void> last = new CompletableFuture<>();
    timer.after(0, last::join);
    timer.after(0, () -> timer.after(0, () -> last.complete(null)));

    assertThat(last).succeedsWithin(60, SECONDS);
  }
}

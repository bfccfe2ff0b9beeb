package io.miniredis.async;

import static io.miniredis.async.Async.await;
import static io.miniredis.async.Async.createTask;
import static io.miniredis.async.Async.sleep;
import static io.miniredis.async.Async.toThread;
import static io.miniredis.async.Async.waitFor;
import static io.miniredis.async.Async.wrapFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A run can always be ended: by an interrupt of the thread that called it, or by a timeout. */
@Timeout(60)
class InterruptTest {
  private final List<Object> seen = new CopyOnWriteArrayList<>();
  private final Thread caller = Thread.currentThread();

  private static void sleepForEver() {
    sleep(Duration.ofDays(1));
  }

  @Test
  void cancelsMainAndClearsTheFlag() {
    assertThatThrownBy(() ->
            Async.run(() -> {
              createTask(caller::interrupt);
              try {
                sleepForEver();
              } finally {
                sleep(0);
                seen.add("cleaned up");
              }
            }))
        .isInstanceOf(CancelledError.class);
    assertThat(seen).containsExactly("cleaned up");
    assertThat(caller.isInterrupted()).isFalse();
    assertThat(Async.run(() -> "runs again")).isEqualTo("runs again");
  }

  @Test
  void isHandledWhenMainCatchesTheCancellation() {
    Async.run(() -> {
      createTask(caller::interrupt);
      assertThatThrownBy(InterruptTest::sleepForEver).isInstanceOf(CancelledError.class);
    });
    assertThat(caller.isInterrupted()).isFalse();
  }

  @Test
  void stopsALoopWithoutARunner() {
    try (EventLoop loop = EventLoop.newEventLoop()) {
      loop.callSoon(caller::interrupt);
      assertThatThrownBy(loop::runForever).isInstanceOf(CancelledError.class);
      loop.callSoon(caller::interrupt);
      assertThatThrownBy(() -> loop.runUntilComplete(InterruptTest::sleepForEver))
          .isInstanceOf(CancelledError.class);
      loop.setExceptionHandler((l, pending) -> {});
    }
    assertThat(caller.isInterrupted()).isFalse();
  }

  @Test
  void endsABlockingCallTheSecondTime() {
    Thread interrupter = Thread.ofPlatform().unstarted(this::interruptUntilSeen);
    assertThatThrownBy(() ->
            Async.run(() -> {
              interrupter.start();
              try {
                new CountDownLatch(1).await();
              } finally {
                seen.add("ended");
              }
            }))
        .isInstanceOfAny(InterruptedException.class, CancelledError.class);
    while (interrupter.isAlive()) { // its last interrupt must not reach the next test
      Thread.onSpinWait();
    }
    Thread.interrupted();
  }

  @Test
  void inTheLastStepOfARunDoesNotStopTheNextRun() {
    try (EventLoop loop = EventLoop.newEventLoop()) {
      loop.callSoon(() -> {
        loop.stop();
        caller.interrupt();
        while (caller.isInterrupted()) {
          Thread.onSpinWait();
        }
      });
      assertThatThrownBy(loop::runForever).isInstanceOf(CancelledError.class);
      loop.runUntilComplete(() -> {
        sleep(0);
        seen.add("cleaned up");
      });
    }
    assertThat(seen).containsExactly("cleaned up");
  }

  @Test
  void aStopInTheLastStepOfMainDoesNotCutTheCleanUpShort() {
    Async.run(() -> {
      createTask(() -> {
        try {
          sleepForEver();
        } finally {
          sleep(0);
          seen.add("cleaned up");
        }
      });
      sleep(0);
      EventLoop.getRunningLoop().stop();
    });
    assertThat(seen).containsExactly("cleaned up");
  }

  private void interruptUntilSeen() {
    while (seen.isEmpty()) {
      caller.interrupt();
      Thread.onSpinWait();
    }
  }

  @Test
  void endsATaskThatSwallowsItsCancellation() {
    assertThatThrownBy(() ->
            Async.run(() -> {
              createTask(this::swallowCancellation);
              sleep(0);
            }))
        .isInstanceOf(CancelledError.class);
  }

  private void swallowCancellation() {
    try {
      sleepForEver();
    } catch (CancelledError atTheEndOfTheRun) {
      caller.interrupt();
      sleepForEver();
    }
  }

  @Test
  void cancellingToThreadInterruptsTheThread() {
    Async.run(() -> {
      CompletableFuture<Boolean> began = new CompletableFuture<>();
      Task<?> job = createTask(() -> toThread(() -> blockUntilInterrupted(began)));
      await(wrapFuture(began));
      assertThatThrownBy(() -> waitFor(job, Duration.ofMillis(1))).isInstanceOf(TimeoutError.class);
    });
    assertThat(seen).containsExactly("interrupted");
  }

  private Object blockUntilInterrupted(CompletableFuture<Boolean> began)
      throws InterruptedException {
    began.complete(true);
    try {
      new CountDownLatch(1).await();
      return 0;
    } catch (InterruptedException cancelled) {
      seen.add("interrupted");
      throw cancelled;
    }
  }

  @Test
  void theInterruptOfACancelledJobDoesNotReachTheNextJobOfTheThread() {
    Async.run(() -> {
      for (int i = 0; i < 100; i++) {
        Task<?> job = createTask(() -> toThread(() -> {}));
        sleep(0);
        job.cancel();
        toThread(() -> seen.add(Thread.currentThread().isInterrupted()));
      }
    });
    assertThat(seen).hasSize(100).containsOnly(false);
  }

  @Test
  void aThreadThatIgnoresItsInterruptIsLeftAlone() {
    CountDownLatch release = new CountDownLatch(1);
    EventLoop loop = EventLoop.newEventLoop();
    loop.runUntilComplete(() -> {
      Future<?> stubborn = loop.runInExecutor(null, () -> awaitIgnoringInterrupts(release));
      sleep(0);
      stubborn.cancel();
      await(loop.shutdownDefaultExecutor(Duration.ofMillis(1)));
    });
    loop.close();
    release.countDown();
  }

  private static int awaitIgnoringInterrupts(CountDownLatch release) {
    while (release.getCount() > 0) {
      try {
        release.await();
      } catch (InterruptedException ignored) {
        // The test's point: such a thread must not keep the loop.
      }
    }
    return 0;
  }
}

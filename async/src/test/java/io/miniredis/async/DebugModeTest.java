package io.miniredis.async;

import static io.miniredis.async.Async.await;
import static io.miniredis.async.Async.createTask;
import static io.miniredis.async.Async.sleep;
import static io.miniredis.async.Async.toThread;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.testkit.ChildProcess;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class DebugModeTest {
  private static EventLoop debugging() {
    EventLoop loop = EventLoop.getRunningLoop();
    loop.setDebug(true);
    return loop;
  }

  @Test
  void logsCoroutinesAndCallbacksThatBlockTheLoop() throws Exception {
    String log =
        LogCapture.during(() ->
            Async.run(() -> {
              EventLoop loop = debugging();
              loop.setSlowCallbackDuration(Duration.ofMillis(2));
              Task<?> hog = createTask("hog", () -> busy(5));
              loop.callSoon(() -> busy(5));
              await(hog);
              sleep(0);
            }));
    assertThat(log)
        .contains("name='hog'")
        .contains("<Handle")
        .contains("blocked its event loop for");
  }

  @Test
  void measuresFromTheMomentThatItIsTurnedOn() throws Exception {
    String log =
        LogCapture.during(() ->
            Async.run(() -> {
              debugging();
              sleep(0);
              EventLoop.getRunningLoop().setDebug(false);
              EventLoop.getRunningLoop().callSoon(DebugModeTest::debugging);
              sleep(0);
            }));
    assertThat(log).doesNotContainPattern("for \\d{5,} ms");
  }

  /** An await inside a lock of Java stops the loop as soon as another coroutine wants the lock. */
  @Test
  @Tag("slow")
  void logsTheStackOfACoroutineThatWaitsForALockWhileItDoes() {
    try (ChildProcess program = ChildJvm.of(Deadlock.class, "-XX:ActiveProcessorCount=2").start()) {
      program.awaitOutput("name='second'").awaitOutput("computeIfAbsent");
    }
  }

  /** Needs a JVM of its own: its loop never ends. */
  static final class Deadlock {
    private Deadlock() {}

    public static void main(String[] args) {
      EventLoop loop = EventLoop.newEventLoop();
      loop.setDebug(true);
      loop.setSlowCallbackDuration(Duration.ofMillis(500)); // longer than any step of a cold JVM
      Map<String, String> cache = new ConcurrentHashMap<>();
      for (String name : new String[] {"first", "second"}) {
        loop.createTask(() -> cache.computeIfAbsent("key", Deadlock::fetch), name, null);
      }
      loop.runForever();
    }

    private static String fetch(String key) {
      sleep(0);
      return key;
    }
  }

  @Test
  void refusesCallsFromAnotherThread() {
    Async.run(() -> {
      EventLoop loop = debugging();
      refused(() -> loop.callSoon(() -> {}));
      refused(() -> loop.createTask(() -> {}));
      refused(() -> loop.callLater(Duration.ZERO, () -> {}));
      Task<?> sleeper = createTask(() -> sleep(60));
      sleep(0);
      refused(sleeper::cancel);
      assertThat(sleeper.cancelling()).isZero();
      sleeper.cancel();
    });
  }

  @Test
  void aRefusedCallChangesNothing() {
    Async.run(() -> {
      debugging();
      Future<Integer> future = new Future<>();
      Task<Integer> waiter = createTask(future::await);
      Queue<Integer> queue = new Queue<>();
      Task<Integer> getter = createTask(queue::get);
      Lock lock = new Lock();
      lock.acquire();
      Task<?> locker = createTask(lock::acquire);
      Event event = new Event();
      Task<?> listener = createTask(event::await);
      sleep(0);
      refused(() -> future.setResult(1));
      refused(() -> queue.putNowait(1));
      refused(lock::release);
      refused(event::set);
      assertThat(future.done()).isFalse();
      assertThat(queue.empty()).isTrue();
      assertThat(lock.locked()).isTrue();
      assertThat(event.isSet()).isFalse();
      future.setResult(2);
      queue.putNowait(3);
      lock.release();
      event.set();
      assertThat(await(waiter)).isEqualTo(2);
      assertThat(await(getter)).isEqualTo(3);
      await(locker);
      await(listener);
    });
  }

  private static void refused(AsyncRunnable call) {
    assertThatThrownBy(() -> toThread(call))
        .isInstanceOf(RuntimeError.class)
        .hasMessageContaining("callSoonThreadsafe");
  }

  @Test
  void aLoopWithWaitingTasksCanBeClosed() {
    EventLoop loop = EventLoop.newEventLoop();
    loop.setDebug(true);
    loop.setExceptionHandler((l, pending) -> {});
    Task<?> neverStarted = loop.createTask(() -> {});
    loop.createTask(neverStarted::await);
    loop.close();
    assertThat(neverStarted.cancelled()).isTrue();
  }

  private static void busy(int milliseconds) {
    long end = System.nanoTime() + milliseconds * 1_000_000L;
    while (System.nanoTime() < end) {
      Thread.onSpinWait();
    }
  }
}

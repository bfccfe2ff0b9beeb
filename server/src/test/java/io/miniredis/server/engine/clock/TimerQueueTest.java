package io.miniredis.server.engine.clock;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.testing.TestLogs;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class TimerQueueTest {
  private final TimerQueue timerQueue = new TimerQueue();
  private final List<String> done = new ArrayList<>();

  private TimerQueue.TimerHandle at(long nanos, String name) {
    return timerQueue.add(nanos, () -> done.add(name));
  }

  @Test
  void timersRunInTheOrderOfTheirDeadlines() {
    at(30, "third");
    at(10, "first");
    at(10, "second");
    at(31, "fourth");
    timerQueue.runDue(9);
    assertThat(done).isEmpty();
    timerQueue.runDue(30);
    assertThat(done).containsExactly("first", "second", "third");
    timerQueue.runDue(1000);
    assertThat(done).hasSize(4);
    assertThat(timerQueue.size()).isZero();
  }

  @Test
  void cancelledTimersDoNotRun() {
    TimerQueue.TimerHandle forgotten = at(10, "forgotten");
    at(10, "kept");
    timerQueue.remove(forgotten);
    timerQueue.runDue(10);
    assertThat(done).containsExactly("kept");
    timerQueue.remove(forgotten);
  }

  @Test
  void theClocksOriginIsArbitrary() {
    at(Long.MIN_VALUE + 5, "late");
    at(Long.MAX_VALUE - 5, "early");
    assertThat(timerQueue.untilNext(Long.MAX_VALUE - 6)).isEqualTo(1);
    timerQueue.runDue(Long.MAX_VALUE);
    assertThat(done).containsExactly("early");
    assertThat(timerQueue.untilNext(Long.MAX_VALUE)).isEqualTo(6);
  }

  @Test
  @Tag("slow")
  void othersMayDoWhatIsDueWhileItIsAdded() throws Exception {
    AtomicInteger ran = new AtomicInteger();
    AtomicBoolean over = new AtomicBoolean();
    Thread other =
        new Thread(() -> {
          while (!over.get()) {
            timerQueue.runDue(10);
          }
        });
    other.start();
    for (int i = 0; i < 1_000_000; i++) {
      timerQueue.add(10, ran::incrementAndGet); // is due at once
    }
    over.set(true);
    other.join();
    while (timerQueue.size() > 0) {
      timerQueue.runDue(10);
    }
    assertThat(ran.get()).isEqualTo(1_000_000);
  }

  @Test
  void untilTheNextOneItIsNeverLessThanNothing() {
    assertThat(timerQueue.untilNext(0)).isEqualTo(Long.MAX_VALUE);
    at(10, "x");
    assertThat(timerQueue.untilNext(4)).isEqualTo(6);
    assertThat(timerQueue.untilNext(40)).isZero();
  }

  @Test
  void anEarlierDeadlineNotifiesTheListener() {
    AtomicInteger notified = new AtomicInteger();
    timerQueue.onEarlier(notified::incrementAndGet);
    at(20, "a");
    at(30, "b");
    assertThat(notified).hasValue(1);
    at(10, "c");
    assertThat(notified).hasValue(2);
  }

  @Test
  void thousandsAreDoneInSeveralGoes() {
    for (int i = 0; i < TimerQueue.AT_ONCE + 1; i++) {
      at(10, "x");
    }
    timerQueue.runDue(10);
    assertThat(done).hasSize(TimerQueue.AT_ONCE);
    assertThat(timerQueue.untilNext(10)).isZero();
    timerQueue.runDue(10);
    assertThat(done).hasSize(TimerQueue.AT_ONCE + 1);
  }

  @Test
  void oneThatFailsDoesNotKeepTheOthersFromBeingDone() {
    timerQueue.add(
        10,
        () -> {
          throw new IllegalStateException("on purpose");
        });
    at(10, "next");
    timerQueue.runDue(10);
    assertThat(done).containsExactly("next");
    assertThat(TestLogs.takeErrors()).hasSize(1);
  }
}

package io.miniredis.it.fuzzers;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.server.engine.client.PausedCommands;
import io.miniredis.server.engine.keyspace.ServerConditions;
import io.miniredis.server.pubsub.ChannelKind;
import io.miniredis.server.pubsub.Mailbox;
import io.miniredis.server.pubsub.PubSub;
import io.miniredis.server.pubsub.Subscriber;
import io.miniredis.server.value.bytes.Slice;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jetbrains.lincheck.Lincheck;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Explores the schedules of the classes that hand work from one thread to another. Lincheck assumes
 * sequential consistency, so it does not notice a missing {@code volatile}. {@code -Dschedules=500}
 * explores more.
 */
@Tag("slow")
class InterleavingsTest {
  /**
   * Lincheck draws schedules with a fixed seed, those with the fewest thread switches first. So a
   * shorter run is no sample: it always misses the same races.
   */
  private static final int SCHEDULES = Integer.getInteger("schedules", 40);

  static volatile @Nullable Object escaped;

  /** An event loop with one subscriber, which runs only when it is told to. */
  private static final class Loop implements Subscriber {
    final AtomicReference<@Nullable Runnable> wakeup = new AtomicReference<>();
    final List<Integer> heard = new ArrayList<>(); // the lengths of the frames

    Loop(PubSub pubsub, int index) {
      Mailbox mailbox = pubsub.mailbox(index);
      mailbox.bind(wakeup::set);
      pubsub.subscriptions(this, mailbox).add(ChannelKind.CHANNEL, Slice.of("c"));
    }

    void run() {
      Runnable task = wakeup.getAndSet(null);
      if (task != null) {
        task.run();
      }
    }

    @Override
    public int protocol() {
      return 3;
    }

    @Override
    public void push(byte[] frame) {
      heard.add(frame.length);
    }
  }

  /** On a JDK whose classes Lincheck cannot instrument, all other tests would pass unchecked. */
  @Test
  void controlFindsARaceInsideAClassOfTheServer() {
    Runnable race =
        () -> {
          Slice shared = share(Slice.of("a")); // not thread-safe
          together(() -> shared.wrap(new byte[1], 0, 1), () -> shared.wrap(new byte[2], 0, 2));
          check(shared.array().length == shared.length(), "torn slice");
        };
    assertThatThrownBy(() -> explore(race)).hasMessageContaining("torn slice");
  }

  @Test
  void aMailboxLosesNoWakeup() {
    explore(() -> {
      PubSub pubsub = share(new PubSub(1));
      Loop loop = new Loop(pubsub, 0);
      publish(pubsub, "a");
      together(loop::run, () -> publish(pubsub, "bb"));
      loop.run();
      check(loop.heard.size() == 2, "a message stays in the mailbox");
    });
  }

  @Test
  void allMailboxesHaveOneOrder() {
    explore(() -> {
      PubSub pubsub = share(new PubSub(2));
      Loop first = new Loop(pubsub, 0);
      Loop second = new Loop(pubsub, 1);
      together(() -> publish(pubsub, "a"), () -> publish(pubsub, "bb"));
      first.run();
      second.run();
      check(first.heard.size() == 2 && first.heard.equals(second.heard), "different orders");
    });
  }

  @Test
  void theEndOfAPauseRunsEachTaskOnce() {
    explore(() -> {
      PausedCommands pause = share(new PausedCommands(new ServerConditions()));
      AtomicInteger runs = new AtomicInteger();
      pause.begin(1, true);
      together(pause::end, () -> pause.onEnd(runs::incrementAndGet));
      check(runs.get() == 1, "the task has not run once");
    });
  }

  private static void explore(Runnable scenario) {
    Lincheck.runConcurrentTest(SCHEDULES, scenario);
  }

  /** Lincheck takes an object that only lambdas capture for thread-local, and skips its fields. */
  private static <T> T share(T object) {
    escaped = object;
    return object;
  }

  private static void publish(PubSub pubsub, String message) {
    pubsub.publish(Slice.of("c"), Slice.of(message));
  }

  private static void together(Runnable one, Runnable other) {
    Thread first = new Thread(one);
    Thread second = new Thread(other);
    first.start();
    second.start();
    try {
      first.join();
      second.join();
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  /** AssertJ would add its own steps to every schedule. */
  private static void check(boolean holds, String failure) {
    if (!holds) {
      throw new AssertionError(failure);
    }
  }
}

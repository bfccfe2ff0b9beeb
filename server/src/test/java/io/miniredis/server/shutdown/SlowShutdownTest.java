package io.miniredis.server.shutdown;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.EngineAccess;
import io.miniredis.server.MiniRedis;
import io.miniredis.server.testing.SlowSaveClock;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.TestClient;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Commands that arrive while the final snapshot is written do not affect it. */
@Timeout(60)
class SlowShutdownTest {
  @TempDir Path directory;
  private final CountDownLatch saving = new CountDownLatch(1);
  private final CountDownLatch released = new CountDownLatch(1);
  private final CountDownLatch ended = new CountDownLatch(1);

  private MiniRedis.Builder builder() {
    return MiniRedis.builder()
        .config("dir", directory.toString())
        .config("save", "3600", "1")
        .clock(new SlowSaveClock(saving, released))
        .onShutdown(ended::countDown);
  }

  private static TestClient client(MiniRedis server) {
    return new TestClient("127.0.0.1", server.port());
  }

  private void assertSaved() {
    try (MiniRedis again = MiniRedis.builder().config("dir", directory.toString()).start();
        TestClient client = client(again)) {
      assertThat(client.send("GET", "k")).isEqualTo("v");
      client.send("CONFIG", "SET", "save", "");
    }
  }

  @Test
  void shutdownContinuesWithoutItsClient() {
    MiniRedis server = builder().start();
    try (TestClient client = client(server)) {
      client.send("SET", "k", "v");
      client.write("SHUTDOWN");
      Await.latch(saving);
      client.reset(); // a client that only closes its side is kept for the reply
    }
    Await.until(
        "the client has gone", () -> EngineAccess.of(server).sessionRegistry().count() == 0);
    released.countDown();

    Await.latch(ended);
    assertSaved();
  }

  @Test
  void aSecondCloseWaitsForTheFirst() {
    MiniRedis server = builder().start();
    try (TestClient client = client(server)) {
      client.send("SET", "k", "v");
    }
    Thread first = Thread.ofPlatform().start(server::close);
    Await.latch(saving);
    Thread second = Thread.ofPlatform().start(server::close);
    Thread third = Thread.ofPlatform().start(() -> EngineAccess.shutDown(server, Set.of("nosave")));
    Await.until("they wait", () -> waits(second) && waits(third));
    released.countDown();

    join(first);
    join(second);
    join(third);
    assertThat(ended.getCount()).as("its owner has ended it").isOne();
    assertSaved();
  }

  private static boolean waits(Thread thread) {
    return thread.getState() != Thread.State.NEW && thread.getState() != Thread.State.RUNNABLE;
  }

  private static void join(Thread thread) {
    try {
      thread.join();
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  @Test
  void anInterruptedThreadStillWaitsForTheFinalSave() {
    MiniRedis server = builder().start();
    try (TestClient client = client(server)) {
      client.send("SET", "k", "v");
    }
    Thread closing = Thread.currentThread();
    Thread slow =
        Thread.ofPlatform()
            .start(() -> {
              Await.latch(saving);
              closing.interrupt();
              released.countDown();
            });
    closing.interrupt();
    server.close();

    assertThat(Thread.interrupted()).as("it knows it still").isTrue();
    join(slow);
    assertSaved();
  }
}

package io.miniredis.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.wiring.Server;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.TestClient;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A client that connects as soon as the port is open, before the data is loaded. */
class EarlyClientTest {
  @TempDir Path folder;

  private MiniRedis start(Consumer<Server> beforeLoading) {
    MiniRedis.Builder builder = MiniRedis.builder().config("dir", folder.toString());
    return EngineAccess.onListening(builder, beforeLoading).start();
  }

  @Test
  void waitsForAShortLoad() {
    AtomicReference<String> reply = new AtomicReference<>();
    Await.until("a load is short", () -> loadsInTime(reply));
    assertThat(reply).hasValue("+OK");
  }

  /** Returns false if the machine has stalled, so that the load was not short. */
  private boolean loadsInTime(AtomicReference<String> reply) {
    List<TestClient> early = new ArrayList<>();
    long begin = System.nanoTime();
    MiniRedis server =
        start(listening -> {
          early.add(new TestClient("127.0.0.1", listening.port()));
          early.getFirst().write("SET", "k", "v");
          LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100)); // a load of this length
        });
    boolean inTime = System.nanoTime() - begin < TimeUnit.MILLISECONDS.toNanos(500);
    try (server;
        TestClient client = early.getFirst()) {
      reply.set(client.read());
    }
    return inTime;
  }

  @Test
  @Tag("slow")
  void learnsOfALongLoad() {
    start(
            listening -> {
              try (TestClient client = new TestClient("127.0.0.1", listening.port())) {
                assertThat(client.send("SET", "k", "v")).startsWith("-LOADING");
              }
            })
        .close();
  }
}

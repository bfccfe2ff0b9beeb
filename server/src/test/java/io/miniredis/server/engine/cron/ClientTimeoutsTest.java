package io.miniredis.server.engine.cron;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.engine.client.Session;
import io.miniredis.server.engine.keyspace.Shards;
import io.miniredis.server.engine.memory.MemoryBudget;
import io.miniredis.server.engine.memory.MemoryPurpose;
import io.miniredis.server.testing.TestServer;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.TestClient;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A client is idle only while the server waits for it. See also {@code HeldCommandsTest}. */
class ClientTimeoutsTest {
  private static final int MB = 1 << 20;

  @RegisterExtension final TestServer server = new TestServer("timeout 10").heapLimit(256 * MB);

  private TestClient client;
  private Session session;

  @BeforeEach
  void connect() {
    client = server.clientWithSmallBuffer();
    long id = (Long) client.call("CLIENT", "ID");
    session = requireNonNull(server.engine().sessionRegistry().find(id));
    server.engine().serverCron().pause(true); // the tests look for idle clients themselves
    server.network().awaitQuiescence();
  }

  @Test
  void theWaitForACommitIsNotIdleTime() {
    CompletableFuture<Consumer<Boolean>> commit = new CompletableFuture<>();
    Runnable join = () -> session.cluster().barrier((batching, result) -> commit.complete(result));
    CompletableFuture.runAsync(join, session.clientConnection()::execute).join();
    client.write("INCR", "k");
    Await.until("the reply waits", commit::isDone);

    assertThat(isClosedAfter(60)).isFalse();
    commit.join().accept(true);

    assertThat(client.read()).isEqualTo(":1");
    assertTimeoutBeginsNow();
  }

  @Test
  void theTimeOfASlowCommandIsNotIdleTime() {
    Shards shards = server.engine().shards();
    shards.exclusively(() -> {
      send(TestClient.encode("INCR", "k"));
      assertThat(isClosedAfter(60)).isFalse();
    });

    assertThat(client.read()).isEqualTo(":1");
    assertTimeoutBeginsNow();
  }

  @Test
  void aClientThatReadsALargeReplyIsIdleOnlyWhenItStops() {
    client.call("SETRANGE", "k", 48 * MB, "x");
    client.write("GET", "k");

    for (int i = 0; i < 3; i++) {
      client.readRaw(10 * MB); // more than the sockets buffer
      assertThat(isClosedAfter(6)).isFalse();
    }

    Await.until("it is closed", () -> isClosedAfter(11));
  }

  @Test
  void aClientIsNotIdleWhileItsCommandWaitsForRoomOrIsSkipped() {
    MemoryBudget memory = server.engine().memory();
    long room = memory.room(MemoryPurpose.WORKING);
    memory.includeWorking(() -> room);
    client.writeRaw("*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$" + 8 * MB + "\r\n");
    CompletableFuture<Void> upload =
        CompletableFuture.runAsync(() -> client.writeRaw("x".repeat(4 * MB)));
    Await.until("it waits for room", memory.inputQueue()::hasWaiters);
    server.network().awaitQuiescence();

    assertThat(isClosedAfter(60)).isFalse();
    assertThat(memory.inputQueue().hasWaiters()).isTrue();

    server.skip(Duration.ofMinutes(1));
    upload.join();
    for (int i = 0; i < 3; i++) {
      send("x");
    }
    Await.until("it is closed", () -> isClosedAfter(11));
  }

  /** Sends bytes a second later, and waits until the server has counted them as activity. */
  private void send(String bytes) {
    server.advance(Duration.ofSeconds(1));
    client.writeRaw(bytes);
    Await.until("it is active", () -> session.lastMillis() == server.clock().millis());
  }

  private void assertTimeoutBeginsNow() {
    server.network().awaitQuiescence();
    assertThat(isClosedAfter(10)).isFalse();
    assertThat(isClosedAfter(1)).isTrue();
  }

  private boolean isClosedAfter(int seconds) {
    server.advance(Duration.ofSeconds(seconds));
    return server.engine().sessionRegistry().killIdle(server.clock().millis(), 10_000) > 0;
  }
}

package io.miniredis.server.engine.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.testing.TestServer;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.TestClient;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Large writes of many clients to a cache of 12 MiB, with 4 MiB of working memory. */
@Tag("slow")
class FullCacheTest {
  private static final int MB = 1 << 20;
  private static final String VALUE = "v".repeat(500_000);

  @RegisterExtension
  final TestServer server =
      new TestServer("maxmemory 12mb", "maxmemory-policy allkeys-lru").heapLimit(16 * MB);

  private TestClient client;

  @BeforeEach
  void fill() {
    client = server.client();
    for (int i = 0; i < 130; i++) {
      assertThat(client.send("SETRANGE", "old" + i, "100000", "x")).isEqualTo(":100001");
    }
  }

  @Test
  void everyPipelineIsServedAndNoClientIsEvicted() {
    List<CompletableFuture<List<String>>> writers =
        IntStream.range(0, 24).mapToObj(this::startPipeline).toList();

    assertThat(writers).flatMap(CompletableFuture::join).hasSize(24 * 4).containsOnly("+OK");
    assertThat(server.engine().memory().stored()).isGreaterThan(8L * MB);
    assertThat(server.engine().memory().inputQueue().hasWaiters()).isFalse();
  }

  private CompletableFuture<List<String>> startPipeline(int number) {
    TestClient writer = server.client();
    return CompletableFuture.supplyAsync(
        () -> {
          for (int i = 0; i < 4; i++) {
            writer.write("SET", number + ":" + i, VALUE);
          }
          return writer.readMany(4);
        },
        task -> new Thread(task).start());
  }

  @Test
  void stalledSendersLoseTheirBuffersAndKeepTheirConnections() {
    String command = TestClient.encode("SET", "stalled", VALUE);
    int sent = 100_000;
    List<TestClient> stalled = new ArrayList<>();
    for (int i = 0; i < 14; i++) {
      stalled.add(server.client());
      stalled.get(i).writeRaw(command.substring(0, sent));
    }
    MemoryBudget memory = server.engine().memory();
    Await.until("they take the memory", () -> memory.clients() > 5L * MB);

    assertThat(client.send("SET", "k", VALUE + VALUE)).isEqualTo("+OK");

    stalled.forEach(sender -> sender.writeRaw(command.substring(sent)));
    assertThat(stalled.stream().map(TestClient::read).toList())
        .allMatch(reply -> reply.matches("\\+OK|-OOM .*"))
        .anyMatch(reply -> reply.startsWith("-OOM"));
    assertThat(stalled).allMatch(sender -> sender.send("PING").equals("+PONG"));
  }
}

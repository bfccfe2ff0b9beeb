package io.miniredis.stack.timeseries;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.MiniRedis;
import io.miniredis.server.testing.SlowScript;
import io.miniredis.server.testing.TestServer;
import io.miniredis.testkit.TestClient;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Automatic timestamps, with clients on ten event loops. */
class ConcurrentSamplesTest {
  private static final int SAMPLES = 5000;

  @Test
  void aSampleGetsTheTimeAfterItsWaitForTheLock() {
    try (TestServer server = new TestServer("io-threads 10").start()) {
      List<TestClient> clients = Stream.generate(server::client).limit(9).toList();
      try (SlowScript script = new SlowScript(server.engine(), server.client())) {
        script.sendBehind(clients, "TS.INCRBY ts 1");
        server.clock().advance(Duration.ofSeconds(1));
      }
      assertThat(clients)
          .extracting(TestClient::read)
          .containsOnly(":" + (TestServer.START + 1000));
    }
  }

  @Tag("slow")
  @Test
  void theTimeOfAKeyNeverGoesBack() {
    try (MiniRedis server = MiniRedis.builder().config("io-threads", "10").start()) {
      List<TestClient> clients =
          Stream.generate(() -> new TestClient(server.port())).limit(10).toList();
      clients.forEach(client -> client.writeRaw("TS.INCRBY ts 1\r\n".repeat(SAMPLES)));
      for (TestClient client : clients) {
        try (client) {
          assertThat(client.readMany(SAMPLES))
              .filteredOn(reply -> !reply.startsWith(":"))
              .isEmpty();
        }
      }
    }
  }
}

package io.miniredis.server.engine.stats;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.testing.ConcurrentClients;
import io.miniredis.server.testing.TestServer;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.TestClient;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class MonitorClientsTest {
  @Test
  @Tag("slow")
  void aSlowOneIsCutAtTheLimitOfSubscribers() {
    try (TestServer server = new TestServer("client-output-buffer-limit pubsub 1mb 0 0").start()) {
      TestClient monitor = server.clientWithSmallBuffer();
      monitor.send("MONITOR");
      TestClient client = server.client();
      String large = "x".repeat(100_000);
      int sent = 0;
      while (server.engine().monitorClients().isOn() && sent < 1000) {
        client.send("ECHO", large);
        sent++;
      }
      assertThat(sent).isBetween(10, 999);
      assertThat(client.send("INFO", "stats"))
          .contains("client_output_buffer_limit_disconnections:1");
    }
  }

  @Test
  @Tag("slow")
  void alsoWhenATransactionShowsTooMuchAtOnce() {
    try (TestServer server = new TestServer("client-output-buffer-limit pubsub 1mb 0 0").start()) {
      TestClient monitor = server.clientWithSmallBuffer();
      monitor.send("MONITOR");
      TestClient client = server.client();
      client.send("MULTI");
      String large = "x".repeat(100_000);
      for (int i = 0; i < 200; i++) {
        client.send("ECHO", large);
      }
      assertThat(client.send("EXEC")).hasSizeGreaterThan(200 * large.length());
      assertThat(client.send("PING")).isEqualTo("+PONG");
      Await.until("it has gone", () -> !server.engine().monitorClients().isOn());
    }
  }

  @Test
  void withManyEventLoopsTheOrderIsThatOfTheEffects() {
    int each = 300;
    try (TestServer server = new TestServer("io-threads 4").start()) {
      TestClient monitor = server.client();
      monitor.send("MONITOR");
      AtomicInteger names = new AtomicInteger();
      new ConcurrentClients(server)
          .work(4, each, (client, random) -> client.send("SET", "k", "" + names.getAndIncrement()))
          .run();
      String last = "";
      for (int i = 0; i < 4 * each; i++) {
        last = monitor.read();
      }
      String value = server.client().send("GET", "k");
      assertThat(last).endsWith("\"SET\" \"k\" \"" + value + "\"");
    }
  }
}

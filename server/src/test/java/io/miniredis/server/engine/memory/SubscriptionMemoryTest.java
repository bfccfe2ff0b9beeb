package io.miniredis.server.engine.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.testing.TestServer;
import io.miniredis.testkit.TestClient;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SubscriptionMemoryTest {
  private static final int MAXMEMORY = 2 << 20;
  private static final int NAME_BYTES = 2048;

  @RegisterExtension final TestServer server = new TestServer("maxmemory " + MAXMEMORY);

  @ParameterizedTest
  @ValueSource(strings = {"", "P", "S"})
  @Tag("slow")
  void subscriptionsCountInFullForMaxmemoryUntilTheyEnd(String kind) {
    TestClient subscriber = server.client();
    TestClient writer = server.client();
    assertThat(subscriber.send(kind + "SUBSCRIBE", "x".repeat(MAXMEMORY))).startsWith("-OOM");
    int accepted = 0;
    String reply = "";
    for (; accepted < 2 * MAXMEMORY / NAME_BYTES && !reply.startsWith("-"); accepted++) {
      reply = subscriber.send(kind + "SUBSCRIBE", accepted + "x".repeat(NAME_BYTES));
    }
    assertThat(reply).isEqualTo("-OOM command not allowed when used memory > 'maxmemory'.");
    assertThat(accepted * NAME_BYTES).isBetween(MAXMEMORY / 2, MAXMEMORY);

    assertThat(subscriber.send("RESET")).isEqualTo("+RESET");
    assertThat(writer.send("SET", "k", "v")).isEqualTo("+OK");
  }
}

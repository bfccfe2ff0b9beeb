package io.miniredis.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.testkit.Await;
import io.miniredis.testkit.TestClient;
import java.time.Instant;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A client that follows a stream outlives a reset, which turns the clock back. */
class StreamListenerResetTest {
  private final MiniRedis server = MiniRedis.start();
  private final TestClient listener = new TestClient(server.port());

  @AfterEach
  void stop() {
    listener.close();
    server.close();
  }

  private void beginTestAt(long millis) {
    server.reset();
    server.clock().freeze();
    server.clock().set(Instant.ofEpochMilli(millis));
  }

  private String add(String key, String id) {
    return String.valueOf(server.execute("XADD", key, id, "field", "value").text());
  }

  private String poll(String position) {
    return listener.send("XREAD", "COUNT", "1", "STREAMS", "events", position);
  }

  private void block(String position) {
    listener.write("XREAD", "BLOCK", "0", "STREAMS", "events", position);
    Await.until("the listener waits", () -> server.blockedClients() == 1);
  }

  private void receiveAt9000(String id) {
    beginTestAt(9000);
    add("events", id);
    assertThat(poll("0")).contains("9000-0");
  }

  @ParameterizedTest
  @ValueSource(strings = {"*", "9000-0"})
  void onlyTheIdsOfItsStreamRise(String firstId) {
    receiveAt9000(firstId);
    block("9000-0");
    beginTestAt(1000);
    assertThat(listener.read()).startsWith("nil");
    block("9000-0");

    assertThat(add("others", "*")).isEqualTo("1000-0");
    assertThat(add("events", "*")).isEqualTo("9000-1");
    assertThat(listener.read()).contains("9000-1");
  }

  @Test
  void aListenerOfTheBaselineStaysBlockedAndIsServed() {
    block("$");
    server.setBaseline(server.snapshot());
    beginTestAt(9000);
    add("events", "*");
    assertThat(listener.read()).contains("9000-0");
    block("$");
    beginTestAt(1000);

    add("events", "*");

    assertThat(listener.read()).contains("9000-1");
  }

  @Test
  void aListenerThatWasBusyCatchesUpOnAnyConnection() {
    receiveAt9000("*");
    beginTestAt(1000);
    beginTestAt(1000);
    add("events", "*");
    add("events", "*");

    try (TestClient pooled = new TestClient(server.port())) {
      assertThat(pooled.send("XREAD", "COUNT", "1", "STREAMS", "events", "9000-0"))
          .contains("1000-0");
    }
    assertThat(poll("1000-0")).contains("1000-1");
    assertThat(poll("1000-1")).startsWith("nil");
  }

  @Test
  void explicitIdsAreAcceptedAndDelivered() {
    receiveAt9000("*");
    beginTestAt(1000);
    block("9000-0");

    assertThat(add("events", "1-1")).isEqualTo("1-1");
    assertThat(add("events", "2-*")).isEqualTo("2-0");
    assertThat(listener.read()).contains("1-1");
  }

  @Test
  void aConnectionThatReadsNoMoreIsNoListener() {
    receiveAt9000("*");
    block("9000-0");
    beginTestAt(1000);

    assertThat(add("events", "*")).isEqualTo("1000-0");
  }

  @Test
  void aTestThatRepeatsAnotherGetsTheSameReplies() {
    for (int run = 0; run < 2; run++) {
      receiveAt9000("*");
      assertThat(poll("9000-0")).startsWith("nil");
    }
  }

  @Test
  void anExplicitIdOfAnEarlierTestIsAnOrdinaryPosition() {
    receiveAt9000("9000-0");
    beginTestAt(1000);
    add("events", "*");

    assertThat(poll("9000-0")).startsWith("nil");
  }
}

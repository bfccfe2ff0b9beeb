package io.miniredis.server.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.engine.Engine;
import io.miniredis.server.testing.TestServer;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.TestClient;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * A few malicious clients: others get replies meanwhile, resource usage stays bounded, and nothing
 * is left afterwards. {@code benchmarks/run hostile-clients} uses large numbers, and compares with
 * redis-server.
 */
@Tag("slow")
class HostileClientsTest {
  private static final int MB = 1 << 20;
  private static final int SOME = 300;

  @RegisterExtension final TestServer server = new TestServer("io-threads 2");

  @SuppressWarnings("NullAway.Init") // set before each test
  private TestClient bystander;

  @BeforeEach
  void connect() {
    bystander = server.client();
    bystander.send("SET", "key", "value");
    bystander.send("SET", "large", "x".repeat(10_000));
  }

  private TestClient stranger() {
    return new TestClient("127.0.0.1", server.port());
  }

  private void assertOthersAreServed() {
    for (int i = 0; i < 20; i++) {
      assertThat(bystander.send("GET", "key")).isEqualTo("value");
    }
  }

  private long taken() {
    return engine().memory().clients();
  }

  private Engine engine() {
    return server.engine();
  }

  private void assertOnlyTheBystanderIsLeft() {
    Await.until("the others have gone", () -> engine().sessionRegistry().count() == 1);
    assertOthersAreServed();
  }

  @Test
  void idleConnectionsCostLittle() {
    List<TestClient> idle = new ArrayList<>();
    for (int i = 0; i < SOME; i++) {
      idle.add(stranger());
      assertThat(idle.getLast().send("PING")).isEqualTo("+PONG");
    }
    assertOthersAreServed();
    assertThat(taken()).isLessThan(SOME * 2000L);
    idle.forEach(TestClient::close);
    assertOnlyTheBystanderIsLeft();
  }

  @Test
  void aConnectionStormIsSurvived() {
    for (int i = 0; i < SOME; i++) {
      TestClient client = stranger();
      client.write("PING");
      if (i % 2 == 0) {
        client.reset();
      } else {
        client.close();
      }
    }
    Await.until("all are accepted", () -> engine().stats().connectionsReceived.sum() == SOME + 1L);
    assertOnlyTheBystanderIsLeft();
  }

  @Test
  void aHalfClosedClientGetsItsRepliesAndIsClosed() {
    List<TestClient> half = new ArrayList<>();
    for (int i = 0; i < SOME; i++) {
      half.add(stranger());
      half.getLast().write("PING");
      half.getLast().endOutput();
    }
    assertOnlyTheBystanderIsLeft();
    half.forEach(client -> assertThat(client.readToEnd()).isEqualTo("+PONG\r\n"));
    half.forEach(TestClient::close);
  }

  @Test
  void incompleteCommandsOnlyTakeMemoryForTheirReceivedBytes() {
    List<TestClient> slow = new ArrayList<>();
    for (int i = 0; i < SOME; i++) {
      slow.add(stranger());
    }
    for (char c : "*3\r\n$3\r\nSET\r\n$3\r\nkey\r\n$100000000\r\nxx".toCharArray()) {
      slow.forEach(client -> client.writeRaw(Character.toString(c)));
      assertThat(bystander.send("PING")).isEqualTo("+PONG");
    }
    assertThat(taken()).isLessThan(SOME * 4000L);
    slow.forEach(TestClient::close);
    assertOnlyTheBystanderIsLeft();
  }

  @Test
  void aClientThatReadsNoRepliesIsNotReadFromAnyMore() throws InterruptedException {
    TestClient greedy = server.clientWithSmallBuffer();
    String batch = TestClient.encode("GET", "large").repeat(1000);
    Thread sends =
        Thread.ofVirtual()
            .start(() -> {
              try {
                for (int i = 0; i < 200; i++) {
                  greedy.writeRaw(batch);
                }
              } catch (RuntimeException e) {
                // closed below
              }
            });
    for (int i = 0; i < 50; i++) {
      assertOthersAreServed();
      assertThat(taken()).isLessThan(16L * MB);
    }
    greedy.close();
    sends.join();
    assertOnlyTheBystanderIsLeft();
  }

  @Test
  void aSubscriberThatReadsNothingIsDisconnected() {
    TestClient slow = server.clientWithSmallBuffer();
    slow.send("SUBSCRIBE", "news");
    bystander.send("CONFIG", "SET", "client-output-buffer-limit", "pubsub 2mb 0 0");
    String message = "x".repeat(100_000);
    String receivers = ":1";
    for (int i = 0; i < 1000 && receivers.equals(":1"); i++) {
      receivers = bystander.send("PUBLISH", "news", message);
      assertThat(taken()).isLessThan(6L * MB);
    }
    assertThat(receivers).isEqualTo(":0");
    assertThat(engine().stats().outputLimitReached.sum()).isOne();
    assertOnlyTheBystanderIsLeft();
  }
}

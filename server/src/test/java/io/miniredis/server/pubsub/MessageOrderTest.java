package io.miniredis.server.pubsub;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.testing.SlowScript;
import io.miniredis.server.testing.TestServer;
import io.miniredis.testkit.TestClient;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Subscribers on different event loops hear what one loop would tell them. */
class MessageOrderTest {
  private static final int MESSAGES = 2000;

  @RegisterExtension
  final TestServer server = new TestServer("io-threads 10", "notify-keyspace-events E$");

  private List<TestClient> clients(int count, String command) {
    List<TestClient> all = Stream.generate(server::client).limit(count).toList();
    all.forEach(client -> client.pipeline(command));
    return all;
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({
    "SUBSCRIBE c, PUBLISH c #",
    "SSUBSCRIBE c, SPUBLISH c #",
    "PSUBSCRIBE c*, PUBLISH c# m",
    "SUBSCRIBE __keyevent@0__:set, SET k# v"
  })
  void allHearTheSameOrder(String subscribe, String publish) {
    List<TestClient> subscribers = clients(10, subscribe);
    List<TestClient> publishers = clients(4, "PING");
    for (TestClient publisher : publishers) {
      String command = publish.replace("#", Integer.toString(publisher.localPort()));
      publisher.writeRaw((command + "\r\n").repeat(MESSAGES));
    }
    long orders =
        subscribers.stream()
            .map(subscriber -> subscriber.readMany(publishers.size() * MESSAGES))
            .distinct()
            .count();
    assertThat(orders).isOne();
  }

  @Tag("slow")
  @Test
  void noAnswerPrecedesItsQuestion() {
    TestClient answering = server.client().resp3();
    answering.send("SUBSCRIBE", "question");
    List<TestClient> listeners = clients(8, "PSUBSCRIBE *");
    TestClient asking = server.client();
    for (int i = 0; i < MESSAGES / 4; i++) {
      asking.write("PUBLISH", "question", "m");
      answering.read();
      answering.send("PUBLISH", "answer", "m");
      asking.read();
      for (TestClient listener : listeners) {
        assertThat(listener.readMany(2).getFirst()).contains("question");
      }
    }
  }

  @Test
  void aSubscriptionDoesNotEndInTheMiddleOfATransaction() {
    List<TestClient> subscribers = clients(9, "SUBSCRIBE c");
    TestClient publisher = server.client();
    try (SlowScript script = new SlowScript(server.engine(), publisher, "PUBLISH c m")) {
      script.sendBehind(subscribers, "UNSUBSCRIBE");
    }
    assertThat(publisher.read()).isEqualTo("[:0 :9]");
    assertThat(subscribers).extracting(TestClient::read).containsOnly("[message c m]");
  }
}

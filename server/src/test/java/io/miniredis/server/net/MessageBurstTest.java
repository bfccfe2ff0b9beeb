package io.miniredis.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.testing.TestServer;
import io.miniredis.testkit.TestClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Messages keep their order, whether they are staged, shared, or queued for a slow subscriber. */
@Tag("slow")
class MessageBurstTest {
  private final Random random = new Random(Long.getLong("seed", 1));

  @Test
  void everySubscriberGetsEveryMessageInOrder() {
    try (TestServer server = new TestServer().start()) {
      List<TestClient> prompt = List.of(server.client(), server.client(), server.client());
      TestClient slow = server.clientWithSmallBuffer();
      prompt.forEach(subscriber -> subscriber.send("SUBSCRIBE", "a"));
      slow.send("SUBSCRIBE", "a");
      TestClient publisher = server.client();
      List<String> all = new ArrayList<>();

      for (int round = 0; round < 100; round++) {
        List<String> burst = burst(all.size());
        publisher.writeRaw(
            String.join(
                "", burst.stream().map(m -> TestClient.encode("PUBLISH", "a", m)).toList()));
        prompt.getFirst().write("PING"); // its reply falls among the messages
        assertThat(publisher.readMany(burst.size())).containsOnly(":4");

        List<String> expected = burst.stream().map(m -> "[message a " + m + "]").toList();
        List<String> withPong = new ArrayList<>(prompt.getFirst().readMany(burst.size() + 1));
        assertThat(withPong.removeIf(reply -> reply.startsWith("[pong"))).isTrue();
        assertThat(withPong).isEqualTo(expected);
        assertThat(prompt.get(1).readMany(burst.size())).isEqualTo(expected);
        assertThat(prompt.get(2).readMany(burst.size())).isEqualTo(expected);
        all.addAll(expected);
      }

      assertThat(slow.readMany(all.size())).isEqualTo(all);
    }
  }

  /** Short messages, at times more than the staging buffer holds, or with long ones among them. */
  private List<String> burst(int firstNumber) {
    int longest = random.nextBoolean() ? 900 : 1200;
    int count = 1 + random.nextInt(random.nextBoolean() ? 4 : 300);
    List<String> messages = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      messages.add(firstNumber + i + "x".repeat(random.nextInt(longest)));
    }
    return messages;
  }
}

package io.miniredis.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A value comes back as it went in: as a result, from a step, from a child, and when it is sent.
 */
@Timeout(120)
class TypedValuesTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private final TestServer server = new TestServer();
  private final MiniRedisQueues queues = server.connect();
  private final Queue<String> queue = queues.queue("q", Codec.string());

  @AfterEach
  void stop() {
    queues.close();
    server.close();
  }

  record Item(int count) {}

  record Typed<V>(Codec<V> codec, V value) {}

  static Stream<Typed<?>> values() {
    return Stream.of(
        new Typed<>(new JsonCodec<Map<String, List<Item>>>() {}, Map.of("a", List.of(new Item(1)))),
        new Typed<>(JsonCodec.of(Item.class), null),
        new Typed<>(Codec.string(), null),
        new Typed<>(Codec.string(), ""),
        new Typed<>(Codec.string(), "\0null"),
        new Typed<>(Codec.string(), "\0null\0"));
  }

  @ParameterizedTest(name = "{index}")
  @MethodSource("values")
  <V> void itSurvivesAFlow(Typed<V> typed) throws Exception {
    Codec<V> codec = typed.codec;
    Queue<String> children = queues.queue("children", Codec.string());
    List<V> seen = new CopyOnWriteArrayList<>();
    ResultHandler<String, V> flow =
        job -> {
          Steps steps = CompletableFuture.supplyAsync(job::steps).join();
          V stored = steps.run("step", codec, () -> typed.value);
          V sent = steps.await("sent", codec, MINUTE).orElseThrow();
          seen.addAll(steps.gather("child", children, List.of(""), codec));
          seen.add(sent);
          return stored;
        };
    String id = queue.put("");
    queue.send(id, "sent", typed.value, codec);
    try (Worker parent = Worker.builder(queue, codec, flow).start();
        Worker child = Worker.builder(children, codec, job -> typed.value).start()) {
      assertThat(queue.result(id, codec, MINUTE).orElseThrow()).isEqualTo(typed.value);
    }
    assertThat(seen).isEqualTo(Collections.nCopies(2, typed.value));
  }

  @Test
  void aNullPayloadNeedsJson() throws Exception {
    Queue<Item> items = queues.queue("items", JsonCodec.of(Item.class));
    items.put(null);
    assertThat(items.get().payload()).isNull();
    assertThatThrownBy(() -> queues.queue("bytes", Codec.bytes()).put(null))
        .isInstanceOf(QueueCodecException.class)
        .hasMessageContaining("needs a JsonCodec");
  }

  @Test
  void aResultOfAnotherTypeIsAnError() throws Exception {
    String id = queue.put("");
    queue.taskDone(queue.get(), "text", Codec.string());
    assertThatThrownBy(() -> queue.result(id, JsonCodec.of(Item.class), MINUTE))
        .isInstanceOf(QueueCodecException.class);
  }
}

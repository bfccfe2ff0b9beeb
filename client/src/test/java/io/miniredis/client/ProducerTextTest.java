package io.miniredis.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.miniredis.client.internal.Json;
import io.miniredis.testkit.Await;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The client's exceptions and descriptions quote no payload, and escape what a producer chose. */
@Timeout(120)
class ProducerTextTest {
  private static final String ID = "order-17\n\u001b[2Jforged";
  private static final String ESCAPED_ID = "order-17\\n\\u001b[2Jforged";
  private static final String PAYLOAD = "{\"amount\": \"4111-SECRET\"}";

  private final TestServer server = new TestServer();
  private final MiniRedisQueues queues = server.connect();
  private final Queue<String> raw = queues.queue("q", Codec.string());

  record Charge(int amount) {}

  /** A codec that quotes the data whenever it fails. */
  private record Quoting(boolean isFinal) implements Codec<Charge> {
    @Override
    public byte[] encode(Charge payload) {
      throw new IllegalArgumentException("4111-SECRET");
    }

    @Override
    public Charge decode(byte[] bytes) {
      RuntimeException failure = new IllegalStateException(new NumberFormatException(PAYLOAD));
      failure.addSuppressed(new Exception(PAYLOAD));
      throw isFinal ? new DoNotRetryException(PAYLOAD, failure) : failure;
    }
  }

  static Stream<Codec<Charge>> codecs() {
    return Stream.of(
        Json.codec(new ObjectMapper(), Charge.class),
        Json.codec(new tools.jackson.databind.ObjectMapper(), Charge.class),
        new Quoting(false),
        new Quoting(true));
  }

  @AfterEach
  void stop() {
    queues.close();
    server.close();
  }

  private static String trace(Throwable thrown) {
    StringWriter text = new StringWriter();
    thrown.printStackTrace(new PrintWriter(text));
    return text.toString();
  }

  private static void assertHarmless(String text) {
    assertThat(text).contains(ESCAPED_ID).doesNotContain("SECRET", "\u001b");
  }

  @ParameterizedTest
  @MethodSource("codecs")
  void aFailureToDecodeAPayloadOrAResultQuotesNeither(Codec<Charge> codec) throws Exception {
    Queue<Charge> charges = queues.queue("q", codec);
    raw.put(PAYLOAD, PutOptions.defaults().withId(ID));

    assertHarmless(
        trace(catchThrowable(charges.admin().peek(JobState.READY, 0, 1).get(0)::payload)));
    assertHarmless(trace(catchThrowable(charges::get)));
    Await.until("the failure", () -> raw.admin().info().totalFailed() == 1);
    server.clock.advance(Duration.ofHours(1));
    Job<String> job = raw.get();
    assertHarmless(job.toString());
    raw.taskDone(job, PAYLOAD, Codec.string());
    assertHarmless(trace(catchThrowable(() -> raw.result(ID, codec, Duration.ofSeconds(60)))));
  }

  @Test
  void aCodecCanStillRuleOutARetry() throws Exception {
    raw.put(PAYLOAD, PutOptions.defaults().withId(ID));

    try (Worker worker = Worker.builder(queues.queue("q", new Quoting(true)), job -> {}).start()) {
      Await.until("the death", () -> raw.admin().info().dead() == 1);
    }

    JobInfo<String> dead = raw.admin().peek(JobState.DEAD, 0, 1).get(0);
    assertThat(dead.deliveries()).isOne();
    assertHarmless(dead.error().orElseThrow());
  }

  @Test
  void aFailureToEncodeQuotesNoValueButExplainsAnUnsuitableClass() {
    Queue<Charge> charges = queues.queue("q", new Quoting(false));
    Queue<Object> objects = queues.queue("q", Json.codec(new ObjectMapper(), Object.class));

    assertThat(trace(catchThrowable(() -> charges.put(new Charge(1)))))
        .contains("IllegalArgumentException")
        .doesNotContain("SECRET");
    assertThat(catchThrowable(() -> objects.put(new Object())))
        .hasMessageContaining("No serializer found for class java.lang.Object");
  }

  @Test
  void aServerWithoutQueuesDoesNotQuoteThePayloadToTheCaller() {
    server
        .faults()
        .on("Q.PUT")
        .error("ERR unknown command 'Q.PUT', with args beginning with: 'q' '4111-SECRET'");

    assertThat(trace(catchThrowable(() -> raw.put(PAYLOAD))))
        .contains("unknown command 'Q.PUT'")
        .doesNotContain("SECRET");
  }

  @Test
  void errorsOfTheServerAndDescriptionsEscapeIdsGroupsAndHeaders() throws Exception {
    PutOptions options = PutOptions.defaults().withId(ID).withGroup(ID).withHeader(ID, ID);
    raw.put(PAYLOAD, options);
    Job<String> job = raw.get();
    raw.release(job);

    assertThat(trace(catchThrowable(() -> raw.taskDone(job))))
        .contains("NOTLEASED")
        .doesNotContain("\u001b");
    Stream.of(options, job, new Batch<>(List.of(job)), raw.admin().peek(JobState.READY, 0, 1))
        .forEach(each -> assertHarmless(each.toString()));
  }
}

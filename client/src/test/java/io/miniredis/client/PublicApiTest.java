package io.miniredis.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Values compare by their content, and no option is accepted and then ignored. */
@Timeout(60)
class PublicApiTest {
  private static final Duration HOUR = Duration.ofHours(1);

  private final TestServer server = new TestServer();
  private final MiniRedisQueues queues = server.connect();
  private final Queue<String> first = queues.queue("first", Codec.string());
  private final Queue<String> second = queues.queue("second", Codec.string());

  @AfterEach
  void stop() {
    queues.close();
    server.close();
  }

  @Test
  void optionsAreValues() {
    assertThat(PutOptions.defaults().id("a").header("b", "c"))
        .isEqualTo(PutOptions.defaults().header("b", "c").id("a"))
        .isNotEqualTo(PutOptions.defaults().replace("a").header("b", "c"));
    assertThat(FailOptions.defaults().delay(HOUR))
        .isEqualTo(FailOptions.defaults().delay(HOUR))
        .isNotEqualTo(FailOptions.defaults())
        .hasToString("FailOptions[delay=PT1H, error=null, dead=false]");
  }

  @Test
  void jobsAndSchedulesCompareTheContentOfTheirPayloads() {
    String id = first.putNowait("abc");
    first.admin().repeat("hourly", HOUR, "abc");
    QueueAdmin<String> again = queues.queue("first", Codec.string()).admin();

    assertThat(first.admin().job(id)).isEqualTo(again.job(id)).hasSameHashCodeAs(again.job(id));
    assertThat(first.admin().repeats()).isEqualTo(again.repeats());
    assertThat(again.job(id) + " " + again.repeats()).contains("bytes=3").doesNotContain("@");
    assertThat(new Job<>("q", id, new byte[] {1}, 1, 1))
        .isEqualTo(new Job<>("q", id, new byte[] {1}, 1, 1))
        .isNotEqualTo(new Job<>("q", id, new byte[] {2}, 1, 1));
  }

  @Test
  void eachOfSeveralQueuesHasItsOwnCodec() throws Exception {
    Queue<String> json = queues.queue("json", JsonCodec.of(String.class));
    json.put("abc");

    assertThat(queues.getFrom(List.of(first, json)).payload()).isEqualTo("abc");
  }

  @Test
  void severalQueuesNeedOneLease() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> queues.getFrom(List.of(first, second.atMostOnce())))
        .withMessageContaining("queue second has another lease than queue first");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Worker.builder(List.of(first, second.withLease(HOUR)), job -> {}));
  }

  @Test
  void severalQueuesNeedOneClient() {
    try (MiniRedisQueues other = server.connect()) {
      Queue<String> foreign = other.queue("foreign", Codec.string());

      assertThatIllegalArgumentException()
          .isThrownBy(() -> Worker.builder(List.of(first, foreign), job -> {}))
          .withMessageContaining("queue foreign belongs to another client");
      assertThatIllegalArgumentException().isThrownBy(() -> other.getFrom(List.of(first)));
    }
  }

  @Test
  void anIntervalTakesNoTimeZone() {
    RepeatOptions berlin = RepeatOptions.defaults().zone(ZoneId.of("Europe/Berlin"));

    assertThatIllegalArgumentException()
        .isThrownBy(() -> first.admin().repeat("hourly", HOUR, "abc", berlin))
        .withMessageContaining("needs a cron expression");
  }

  @Test
  void anUpdateTakesOnlyWhatItCanChange() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> first.update("1", "abc", PutOptions.defaults().id("other")))
        .withMessageContaining("can only have a delay, a priority and reset");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> first.update("1", null, PutOptions.defaults()))
        .withMessageContaining("changes nothing");
  }

  @Tag("slow")
  @Test
  void theTimeoutOfAPutAlsoHoldsWhileNoServerAcceptsIt() {
    server.faults().on("Q.PUT").loading();

    assertThat(first.async().put("abc", PutOptions.defaults(), Duration.ofMillis(1)))
        .failsWithin(Duration.ofSeconds(30))
        .withThrowableThat()
        .withCauseInstanceOf(QueueTimeoutException.class);
  }
}

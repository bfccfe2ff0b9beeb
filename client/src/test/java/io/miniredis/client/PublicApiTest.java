package io.miniredis.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.server.MiniRedis;
import io.miniredis.testkit.Await;
import java.io.File;
import java.lang.reflect.Executable;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.TrustManagerFactory;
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
    assertThat(PutOptions.defaults().withId("a").withHeader("b", "c"))
        .isEqualTo(PutOptions.defaults().withHeader("b", "c").withId("a"))
        .isNotEqualTo(PutOptions.defaults().withReplace("a").withHeader("b", "c"));
    assertThat(FailOptions.defaults().withDelay(HOUR))
        .isEqualTo(FailOptions.defaults().withDelay(HOUR))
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
    assertThat(again.job(id) + " " + again.repeats()).contains("payload=3").doesNotContain("@");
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
    RepeatOptions berlin = RepeatOptions.defaults().withZone(ZoneId.of("Europe/Berlin"));

    assertThatIllegalArgumentException()
        .isThrownBy(() -> first.admin().repeat("hourly", HOUR, "abc", berlin))
        .withMessageContaining("needs a cron expression");
  }

  @Test
  void anUpdateMustChangeSomething() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> first.update("1", job -> {}))
        .withMessageContaining("changes nothing");
  }

  @Tag("slow")
  @Test
  void theTimeoutOfAPutAlsoHoldsWhileNoServerAcceptsIt() {
    server.faults().on("Q.PUT").loading();

    assertThat(first.async().put("abc", PutOptions.defaults(), Duration.ofMillis(1)))
        .failsWithin(Duration.ofSeconds(30))
        .withThrowableThat()
        .withCauseInstanceOf(QueueConnectionException.class);
  }

  @Test
  void aTimeoutMayBeForever() throws Exception {
    Duration forever = ChronoUnit.FOREVER.getDuration();
    String id = first.put("a", PutOptions.defaults(), forever);
    first.release(first.get(forever));
    Worker worker =
        Worker.builder(
                first,
                Codec.string(),
                job -> job.steps().await("ok", Codec.string(), forever).orElseThrow())
            .timeLimit(forever)
            .grace(forever)
            .start();
    Await.until("the suspension", () -> first.admin().info().suspended() == 1);
    first.send(id, "ok", "yes", Codec.string());

    assertThat(first.result(id, Codec.string(), forever).orElseThrow()).isEqualTo("yes");
    assertThat(first.join(forever)).isTrue();
    assertThat(worker.stopAsync().get()).isTrue();
    assertThat(worker.stop(forever)).isTrue();
  }

  @Test
  void aWorkerWithoutItsCodecFailsBeforeItTakesAJob() {
    assertThatThrownBy(() -> Worker.builder(first, null, job -> "")).hasMessage("results");
  }

  @Test
  void aQueueNeedsNoOptions() {
    first.createOrAlter(QueueOptions.defaults());
    first.createOrAlter(QueueOptions.defaults());
    assertThat(first.admin().info().ready()).isZero();
  }

  @Test
  void theBuilderTakesCredentials() {
    server.call("ACL", "SETUSER", "ann", "on", ">a/b@c", "~first", "+@all");
    MiniRedisQueues.Builder builder = MiniRedisQueues.builder(server.uri());
    try (MiniRedisQueues ann = builder.credentials("ann", "a/b@c").build()) {
      assertThatThrownBy(builder.credentials("ann", "wrong")::build)
          .hasMessageContaining("WRONGPASS");
      assertThat(ann.queue("first", Codec.string()).size()).isZero();
      assertThatThrownBy(ann.queue("second", Codec.string())::size).hasMessageContaining("NOPERM");
    }
  }

  @Test
  void theBuilderRefusesWhatItsUriWouldIgnore() {
    MiniRedisQueues.Builder builder = MiniRedisQueues.builder(server.uri());
    assertThatThrownBy(() -> builder.trustManager(TrustManagerFactory.getInstance("PKIX")))
        .hasMessageContaining("rediss://");
    assertThatThrownBy(() -> builder.sentinelCredentials(null, "a"))
        .hasMessageContaining("redis-sentinel://");
  }

  @Test
  void noSignatureNamesAnInternalClassOrLettuceOrJackson() throws Exception {
    List<Class<?>> types = new ArrayList<>();
    for (String file : new File("src/main/java/io/miniredis/client").list()) {
      if (file.matches("\\w+\\.java")) {
        Class<?> type = Class.forName("io.miniredis.client." + file.replace(".java", ""));
        if (Modifier.isPublic(type.getModifiers())) {
          types.add(type);
          types.addAll(List.of(type.getClasses()));
        }
      }
    }
    assertThat(
            types.stream()
                .flatMap(type ->
                    Stream.<Executable>concat(
                        Stream.of(type.getMethods()), Stream.of(type.getConstructors())))
                .map(Executable::toGenericString))
        .isNotEmpty()
        .noneMatch(signature -> signature.matches(".*(internal|lettuce|jackson).*"));
  }

  @Test
  @Tag("slow")
  void theBuilderTakesTrustedCertificates() {
    try (MiniRedis secure = MiniRedis.builder().tls().start();
        MiniRedisQueues client =
            MiniRedisQueues.builder(secure.tlsUri())
                .trustManager(secure.trustManagerFactory())
                .build()) {
      assertThat(client.queue("q", Codec.string()).size()).isZero();
    }
  }
}

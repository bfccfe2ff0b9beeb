package io.miniredis.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.client.internal.queue.FrameworkPut;
import io.miniredis.testkit.TcpProxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A put or an acknowledgement whose reply is lost is repeated, and counts once. */
@Timeout(60)
class RepeatedPutTest {
  private static final PutOptions DEFAULTS = PutOptions.defaults();

  private final TestServer server = new TestServer();
  private final MiniRedisQueues queues = server.connect();
  private final Queue<String> queue = queues.queue("q", Codec.string());

  @AfterEach
  void stop() {
    queues.close();
    server.close();
  }

  interface Form {
    CompletableFuture<?> put(AsyncQueue<String> queue);
  }

  @Test
  void everyFormOfPutMakesOneJobAlsoIfItIsDoneBeforeTheSecondAttempt() throws Exception {
    Map<String, Form> forms =
        Map.of(
            "put", to -> to.put("a"),
            "nowait", to -> to.putNowait("a"),
            "id", to -> to.put("a", DEFAULTS.withId("mine")),
            "replace", to -> to.put("a", DEFAULTS.withReplace("mine")),
            "batch", to -> to.putAll(List.of("a")).thenApply(ids -> ids.get(0)));
    for (Map.Entry<String, Form> form : forms.entrySet()) {
      String name = form.getKey();
      try (TcpProxy network = new TcpProxy(server.port());
          MiniRedisQueues producer = MiniRedisQueues.connect(network.uri())) {
        Queue<String> remote = producer.queue(name, Codec.string());
        Queue<String> direct = queues.queue(name, Codec.string());
        remote.size();
        network.target(1);
        server.faults().on("Q.PUT", "Q.MPUT").once().cutAfter();

        CompletableFuture<?> put = form.getValue().put(remote.async());
        Job<String> job = direct.get();
        direct.taskDone(job);
        network.target(server.port());

        assertThat((Object) put.get()).as(name).isEqualTo(job.id());
        assertThat(direct.admin().info().totalPut()).as(name).isOne();
      }
    }
  }

  @Test
  void aTakenIdIsReportedAlsoAfterALostReply() throws Exception {
    queue.put("first", DEFAULTS.withId("mine"));
    server.faults().on("Q.PUT").once().cutAfter();
    assertThat(queue.putIfAbsent("mine", "second", DEFAULTS)).isFalse();
  }

  @Test
  void aPutIsRepeatedForABoundedTimeAndSaysThatItMayHaveRun() {
    queue.size(); // connects
    server.faults().on("Q.PUT").cutAfter();
    assertThatThrownBy(() -> queue.put("a", DEFAULTS.withRetryFor(Duration.ofMillis(100))))
        .isInstanceOf(QueueConnectionException.class)
        .hasMessageEndingWith("Q.PUT may or may not have run");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> DEFAULTS.withRetryFor(Duration.ofMinutes(2)));
  }

  @Test
  void aPutThatWaitsForRoomGivesUpWithoutAServerAndSoDoThoseAfterIt() throws Exception {
    queue.create(QueueOptions.defaults().withMaxSize(1));
    queue.put("a");
    CompletableFuture<?> first =
        queue.async().put("b", DEFAULTS.withRetryFor(Duration.ofMillis(500)));
    server.awaitWaiting(1);
    CompletableFuture<?> second = queue.async().put("c");
    server.faults().on("Q.PUT").cutBefore();
    server.faults().cutConnections();

    assertThatThrownBy(first::join).hasCauseInstanceOf(QueueConnectionException.class);
    assertThatThrownBy(second::join).hasCauseInstanceOf(QueueConnectionException.class);
  }

  @Test
  void anInterceptorDefersPutsWhoseIdsTheCallerGetsAtOnce() throws Exception {
    List<Put> deferred = new ArrayList<>();
    queues.interceptPuts(put -> {
      Put named = FrameworkPut.of(put).withOptions(put.options().withHeader("tenant", "a"));
      deferred.add(named);
      return CompletableFuture.completedFuture(named.ids());
    });

    List<String> ids = new ArrayList<>(queue.putAll(List.of("a", "b")));
    ids.add(queue.putNowait("c"));
    ids.add(queue.put("d", DEFAULTS.withId("mine")));
    assertThat(queue.size()).isZero();
    for (Put put : deferred) {
      assertThat(put.send().get()).isEqualTo(put.send().get()).isEqualTo(put.ids());
    }

    assertThat(queue.getBatchNowait(9))
        .allMatch(job -> job.headers().equals(Map.of("tenant", "a")))
        .extracting(Job::id)
        .isEqualTo(ids)
        .endsWith("mine");
    assertThat(ids.subList(0, 3))
        .isSorted()
        .allMatch(id -> UUID.fromString(id.substring(0, 36)).version() == 7);
  }

  @Test
  void anAcknowledgementWhoseReplyIsLostSucceeds() throws Exception {
    queue.put("a");
    server.faults().on("Q.DONE").once().cutAfter();
    queue.taskDone(queue.get());
    assertThat(queue.admin().info().totalDone()).isOne();
  }

  @ParameterizedTest
  @ValueSource(strings = {"BUSY a script runs", "MISCONF no disk", "NOREPLICAS too few"})
  void anAcknowledgementOutlastsAServerThatCannotWrite(String error) throws Exception {
    queue.put("a");
    server.faults().on("Q.DONE").times(2).error(error);
    queue.taskDone(queue.get());
    assertThat(queue.admin().info().totalDone()).isOne();
  }
}

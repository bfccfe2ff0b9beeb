package io.miniredis.client.internal.worker;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.client.Codec;
import io.miniredis.client.MiniRedisQueues;
import io.miniredis.client.PutOptions;
import io.miniredis.client.QueueOptions;
import io.miniredis.client.RetryPolicy;
import io.miniredis.client.TestServer;
import io.miniredis.client.Worker;
import io.miniredis.client.internal.Background;
import io.miniredis.client.internal.ErrorText;
import io.miniredis.client.internal.queue.DefaultAsyncQueue;
import io.miniredis.testkit.Await;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.event.Level;
import org.slf4j.event.SubstituteLoggingEvent;
import org.slf4j.helpers.SubstituteLogger;

/** Tests the log of a {@link Worker}: an operator learns of a failing job, and is not flooded. */
@Timeout(120)
class WorkerLogTest {
  private static final PutOptions TRACED =
      PutOptions.defaults().withHeader("traceparent", "00-abc-def-01");
  private static final String JOB = "job 1 of queue q (trace abc)";

  private final Queue<SubstituteLoggingEvent> events = new ConcurrentLinkedQueue<>();
  private final RateLimitedLog log = new RateLimitedLog(new SubstituteLogger("log", events, false));

  private List<String> warnings() {
    return events.stream()
        .filter(event -> event.getLevel() == Level.WARN)
        .map(event -> event.getMessage() + (event.getThrowable() == null ? "" : " [stack trace]"))
        .toList();
  }

  @Test
  void eachFailureOfAJobAndItsDeathAreWarningsWithItsTrace() throws Exception {
    try (TestServer server = new TestServer();
        MiniRedisQueues queues = server.connect()) {
      io.miniredis.client.Queue<String> queue = queues.queue("q", Codec.string());
      queue.create(QueueOptions.defaults().withMaxDeliveries(3));
      queue.put("a", TRACED);
      WorkerOptions options =
          new WorkerOptions(
              "worker",
              1,
              1,
              0,
              0,
              false,
              30_000,
              null,
              RetryPolicy.after(Duration.ZERO),
              null,
              Duration.ofSeconds(30),
              DefaultAsyncQueue.of(queue).client().workers().threads(Background.THREADS),
              new GuardedListener(null),
              log);
      try (DefaultWorker worker =
          new DefaultWorker(
              DefaultAsyncQueue.of(queue).client(),
              List.of("q"),
              options,
              jobs -> {
                throw new IllegalStateException("no " + jobs.get(0).raw.deliveries());
              })) {
        worker.start();
        Await.until("all warnings", () -> warnings().size() == 4);
      }
    }
    assertThat(warnings())
        .containsExactly(
            JOB + " failed in delivery 1: java.lang.IllegalStateException: no 1 [stack trace]",
            JOB + " failed in delivery 2: java.lang.IllegalStateException: no 2 [stack trace]",
            JOB + " failed in delivery 3: java.lang.IllegalStateException: no 3 [stack trace]",
            JOB + " is dead after delivery 3: java.lang.IllegalStateException: no 3");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aDeathByALostLeaseIsLoggedOnce(boolean withDeadLetters) throws Exception {
    try (TestServer server = new TestServer();
        MiniRedisQueues queues = server.connect()) {
      io.miniredis.client.Queue<String> queue = queues.queue("q", Codec.string());
      QueueOptions options = QueueOptions.defaults().withMaxDeliveries(1);
      queue.create(withDeadLetters ? options.withDeadLetter("dead") : options);
      queue.put("poison", TRACED);
      queue.put("failed in a worker, which has logged it");
      queue.get();
      queue.fail(queue.get());
      server.clock.advance(Duration.ofMinutes(1));
      queue.join();

      DeathWatch watch =
          new DeathWatch(DefaultAsyncQueue.of(queue).client().connections().router(), "q", log);
      for (int i = 0; i < 12; i++) {
        watch.run();
        queue.size(); // is answered after the watch's command
      }
    }

    assertThat(warnings())
        .containsExactly(
            JOB + " is dead after delivery 1: lease expired. Its worker may have crashed or hung");
  }

  @ParameterizedTest
  @CsvSource({"traceparent, 00-abc-def-01", "b3, abc-def-1", "X-B3-TraceId, abc"})
  void theTraceIsFoundInEachFormat(String header, String value) {
    assertThat(JobName.of("1", "q", Map.of(header, value))).isEqualTo(JOB);
  }

  @Test
  void aTraceThatIsNotHexadecimalIsLeftOut() {
    assertThat(JobName.of("1", "q", Map.of("traceparent", "00-x\nforged-def-01")))
        .isEqualTo("job 1 of queue q");
  }

  @Test
  void neitherAWarningNorItsExceptionCanStartALine() {
    log.warn("group x\nforged", new NumberFormatException("x\nforged"));
    log.alwaysWarn("job x\nforged", new NumberFormatException("x\nforged"));

    assertThat(events)
        .hasSize(2)
        .allSatisfy(event -> {
          assertThat(event.getMessage()).endsWith(" x\\nforged");
          assertThat(event.getThrowable()).hasMessageEndingWith("Exception: x\\nforged");
        });
  }

  @Test
  void everyFailureIsLoggedButOnlyTenWithTheirStackTraces() {
    for (int i = 0; i < 100; i++) {
      log.alwaysWarn("job " + i, new IllegalStateException());
    }

    assertThat(warnings()).hasSize(100).filteredOn(line -> line.endsWith("trace]")).hasSize(10);
  }

  @Test
  void noMoreThanTenWarningsAreLoggedAtOnce() {
    for (int i = 0; i < 1000; i++) {
      log.warn("job " + i, null);
    }
    assertThat(warnings()).hasSize(10);
    assertThat(events).hasSize(1000);
  }

  @Test
  void theStackTraceIsBoundedAndKeepsTheRootCause() {
    Throwable failure = new ArithmeticException("root\nof it");
    for (int i = 0; i < 50; i++) {
      failure = new IllegalStateException("x".repeat(10_000), failure);
    }
    String error = ErrorText.of(failure);
    assertThat(error)
        .hasSizeLessThan(4500)
        .contains("Caused by: java.lang.ArithmeticException\n\tat");
    assertThat(error.lines().findFirst().orElseThrow()).endsWith("root of it");
  }
}

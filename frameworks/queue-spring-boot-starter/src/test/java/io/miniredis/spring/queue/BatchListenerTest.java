package io.miniredis.spring.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.ReceiverContext;
import io.miniredis.client.Batch;
import io.miniredis.client.Codec;
import io.miniredis.client.DoNotRetryException;
import io.miniredis.client.Job;
import io.miniredis.client.JobInterceptor;
import io.miniredis.client.PutOptions;
import io.miniredis.client.Queue;
import io.miniredis.server.MiniRedis;
import io.miniredis.spring.queue.QueueListenerTest.Calls;
import io.miniredis.testkit.Await;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;

@Timeout(120)
class BatchListenerTest {
  private final MiniRedis server = MiniRedis.builder().port(0).start();
  private final ApplicationContextRunner application =
      new ApplicationContextRunner()
          .withConfiguration(AutoConfigurations.of(QueueAutoConfiguration.class))
          .withPropertyValues("spring.data.redis.url=" + server.uri());

  record Row(int number) {}

  private static final List<Row> ROWS = List.of(new Row(1), new Row(2));

  @AfterEach
  void stop() {
    server.close();
  }

  private static <T> Queue<T> queue(ApplicationContext context, String name, Class<T> type) {
    return context.getBean(QueueTemplate.class).queue(name, type);
  }

  static class Shapes extends Calls {
    @QueueListener(value = "rows", batchSize = "500", batchWait = "200ms")
    void insert(List<Row> rows) {
      calls.add(rows);
    }

    @QueueListener(value = "jobs", batchSize = "2", batchWait = "30m")
    List<Integer> numbers(List<Job<Row>> jobs) {
      return jobs.stream().map(job -> job.payload().number()).toList();
    }

    @QueueListener(
        value = "short",
        batchSize = "2",
        batchWait = "30m",
        maxDeliveries = "1",
        onDead = "lost")
    List<String> tooFewResults(List<Row> rows) {
      return List.of("one");
    }

    void lost(Row row, Throwable error) {
      calls.add(error.getMessage());
    }

    @QueueListener("lists")
    void list(List<Row> payload) {
      calls.add(payload);
    }
  }

  @Test
  void aListIsABatchOnlyWithABatchSize() {
    application
        .withBean(Shapes.class)
        .withPropertyValues(
            "mini-redis.queue.listeners.rows.batch-size=3",
            "mini-redis.queue.listeners.rows.batch-wait=30m")
        .run(context -> {
          queue(context, "rows", String.class).put("no json");
          queue(context, "rows", Row.class).putAll(ROWS);
          assertThat(Calls.next(context)).isEqualTo(ROWS);

          context.getBean(QueueTemplate.class).put("lists", ROWS);
          assertThat(Calls.next(context)).isEqualTo(ROWS);

          Queue<Row> jobs = queue(context, "jobs", Row.class);
          String second = jobs.putAll(ROWS).get(1);
          assertThat(jobs.result(second, Codec.bytes(), Duration.ofMinutes(1)).orElseThrow())
              .isEqualTo(new byte[] {'2'});

          queue(context, "short", Row.class).putAll(ROWS);
          assertThat(Calls.next(context)).asString().endsWith("returned 1 results for 2 jobs");
        });
  }

  static class Picky extends Calls {
    @QueueListener(value = "rows", batchSize = "2", batchWait = "30m", onDead = "rejected")
    void insert(Batch<Row> batch) {
      batch.fail(batch.jobs().get(1), new DoNotRetryException("invalid"));
    }

    void rejected(Job<Row> job, Throwable error) {
      calls.add(job.payload());
    }
  }

  /** Records the name, the trace and the error of the observations of listeners. */
  private record Recorder(List<String> stopped) implements ObservationHandler<Observation.Context> {
    @Override
    public boolean supportsContext(Observation.Context context) {
      return !"miniredis.queue.put".equals(context.getName());
    }

    @Override
    public void onStop(Observation.Context context) {
      Object trace = context instanceof ReceiverContext<?> receiver ? receiver.getCarrier() : "-";
      stopped.add(context.getName() + " " + trace + " " + (context.getError() != null));
    }
  }

  @Test
  void aJobOfABatchFailsAloneAndKeepsItsOwnTrace() {
    Recorder recorder = new Recorder(new CopyOnWriteArrayList<>());
    ObservationRegistry observations = ObservationRegistry.create();
    observations.observationConfig().observationHandler(recorder);
    application
        .withBean(Picky.class)
        .withBean(ObservationRegistry.class, () -> observations)
        .run(context -> {
          Queue<Row> rows = queue(context, "rows", Row.class);
          for (Row row : ROWS) {
            rows.put(row, PutOptions.defaults().withHeader("traceparent", "t" + row.number()));
          }

          assertThat(Calls.next(context)).isEqualTo(new Row(2));
          Await.until("the other job", () -> rows.admin().info().totalDone() == 1);
          assertThat(recorder.stopped())
              .containsExactly(
                  "miniredis.queue.batch - false",
                  "miniredis.queue.process {traceparent=t1} false",
                  "miniredis.queue.process {traceparent=t2} true");
        });
  }

  static class OfPayload {
    @QueueListener("q")
    void wrong(Row row) {}
  }

  static class OfList {
    @QueueListener(value = "q", timeLimit = "5s")
    void wrong(List<Row> rows) {}
  }

  static class OfJobs {
    @QueueListener("q")
    void wrong(List<Job<Row>> jobs) {}
  }

  static class OfAnything {
    @QueueListener("q")
    void wrong(Batch<?> batch) {}
  }

  static class OneResult {
    @QueueListener("q")
    int wrong(List<Row> rows) {
      return 0;
    }
  }

  static Stream<Arguments> wrongListeners() {
    String size = "listeners.q.batch-size=2";
    return Stream.of(
        Arguments.of(OfPayload.class, size, "the parameter must be like List<Email>"),
        Arguments.of(OfAnything.class, size, "Batch needs the type of its payload"),
        Arguments.of(OneResult.class, size, "a List with the result of each job"),
        Arguments.of(OfAnything.class, "enabled=true", "needs a batchSize"),
        Arguments.of(OfJobs.class, "enabled=true", "needs a batchSize"),
        Arguments.of(OfList.class, "listeners.q.batch-wait=1s", "batch-wait needs a batch-size"),
        Arguments.of(OfList.class, "listeners.q.batch-size=0", "must be from 1 to 10000, was 0"),
        Arguments.of(OfList.class, "defaults.batch-size=2", "set it for each listener"),
        Arguments.of(OfList.class, size + " listeners.q.batch-wait=5s", "must be shorter"),
        Arguments.of(OfList.class, size, "make it a BatchInterceptor"));
  }

  @ParameterizedTest
  @MethodSource("wrongListeners")
  void misuseEndsTheStart(Class<?> bean, String properties, String reason) {
    application
        .withBean(bean)
        .withBean(JobInterceptor.class, () -> (job, chain) -> chain.proceed())
        .withPropertyValues(
            Stream.of(properties.split(" "))
                .map("mini-redis.queue."::concat)
                .toArray(String[]::new))
        .run(context ->
            assertThat(context)
                .getFailure()
                .hasStackTraceContaining("@QueueListener " + bean.getName() + ".wrong: ")
                .hasStackTraceContaining(reason));
  }
}

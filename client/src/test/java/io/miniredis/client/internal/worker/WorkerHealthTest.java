package io.miniredis.client.internal.worker;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.client.Codec;
import io.miniredis.client.DoNotRetryException;
import io.miniredis.client.Job;
import io.miniredis.client.MiniRedisQueues;
import io.miniredis.client.Queue;
import io.miniredis.client.QueueException;
import io.miniredis.client.QueueOptions;
import io.miniredis.client.Worker;
import io.miniredis.client.WorkerBuilder;
import io.miniredis.client.WorkerListener;
import io.miniredis.client.internal.queue.DefaultAsyncQueue;
import io.miniredis.server.MiniRedis;
import io.miniredis.testkit.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("slow")
@Timeout(60)
class WorkerHealthTest {
  private final MiniRedis server = MiniRedis.builder().port(0).start();
  private final MiniRedisQueues queues = MiniRedisQueues.connect(server.uri());
  private final Queue<String> queue = queues.queue("jobs", Codec.string());
  private final CompletableFuture<Void> repaired = new CompletableFuture<>();
  private final List<DefaultWorker> workers = new ArrayList<>();

  @AfterEach
  void stop() {
    repaired.complete(null);
    workers.forEach(Worker::close);
    queues.close();
    server.close();
  }

  private void start(WorkerBuilder<String> builder) {
    workers.add((DefaultWorker) builder.concurrency(1).start());
  }

  /** Runs the watchdog five times as fast as it runs by itself, and returns the failures. */
  private List<String> check() throws InterruptedException {
    Thread.sleep(200);
    workers.forEach(worker -> worker.health.check());
    return workers.stream()
        .flatMap(worker -> worker.fetchFailure().stream())
        .map(Throwable::getMessage)
        .toList();
  }

  private void assertReportsUntilRepaired(String cause) throws InterruptedException {
    while (!check().toString().contains(cause)) {}
    repaired.complete(null);
    while (!check().isEmpty()) {}
    assertThat(queue.result(queue.put("good"), Codec.bytes(), Duration.ofMinutes(1)).isDone())
        .isTrue();
  }

  @Test
  void workersThatAreIdlePausedLimitedOrBusyAreHealthy() throws Exception {
    server.execute("Q.CREATE", "limited", "MAXLEASED", "1");
    server.execute("Q.CREATE", "isolated", "MAXDELIVERIES", "2");
    for (String name : List.of("paused", "limited", "isolated")) {
      server.execute("Q.MPUT", name, "VALUES", "2", "a", "b");
    }
    server.execute("Q.PAUSE", "paused");
    server.execute("Q.GET", "isolated", "COUNT", "2");
    server.clock().advance(Duration.ofMinutes(1));
    for (String name : List.of("idle", "paused", "limited", "limited", "isolated", "isolated")) {
      start(Worker.builder(queues.queue(name, Codec.string()), job -> repaired.join()));
    }
    Await.until(
        "the fetches",
        () -> server.execute("INFO", "clients").toString().contains("blocked_clients:4"));

    for (int i = 0; i < WorkerHealth.CHECKS_UNTIL_REPORT + 3; i++) {
      assertThat(check()).isEmpty();
    }
  }

  @Test
  void aHookThatHoldsTheLastSlotIsNamed() throws Exception {
    queue.put("bad");
    start(
        Worker.builder(
                queue,
                job -> {
                  if (job.payload().equals("bad")) {
                    throw new DoNotRetryException("hopeless");
                  }
                })
            .onDead((job, error) -> repaired.join()));

    assertReportsUntilRepaired("onDead hooks");
  }

  @Test
  void theWaitForAFrozenServerIsNoStallOnceItAnswers() {
    AtomicReference<QueueException> outage = new AtomicReference<>(new QueueException("silent"));
    WorkerHealth health =
        new WorkerHealth("w", outage::get, () -> new WorkerHealth.Wait(WorkerHealth.NO_FETCH, 1));
    for (int i = 0; i < 2 * WorkerHealth.CHECKS_UNTIL_REPORT; i++) {
      health.check();
    }
    outage.set(null);

    assertThat(health.failure()).isNull();
  }

  @Test
  void aWorkerThatCannotStartThreadsSaysSo() throws Exception {
    ThreadFactory exhausted =
        task -> {
          if (!repaired.isDone()) {
            throw new OutOfMemoryError("unable to create native thread");
          }
          return new Thread(task);
        };
    queue.put("a");
    start(Worker.builder(queue, job -> {}).threads(exhausted));

    assertReportsUntilRepaired("no handler thread can be started");
  }

  @Test
  void aBlockedTimerIsReported() throws Exception {
    start(Worker.builder(queue, job -> {}));
    for (int i = 0; i < 2 * Runtime.getRuntime().availableProcessors(); i++) {
      DefaultAsyncQueue.of(queue).client().connections().timer().after(0, repaired::join);
    }

    assertReportsUntilRepaired("fetching has stopped");
  }

  @Test
  void aJobThatNeverReachesAHandlerLosesItsLease() throws Exception {
    WorkerListener blocking =
        new WorkerListener() {
          @Override
          public void fetched(List<Job<byte[]>> jobs) {
            repaired.join();
          }
        };
    queue.create(QueueOptions.defaults().withLease(Duration.ofSeconds(1)));
    start(Worker.builder(queue, job -> {}).listener(blocking));
    server.execute("Q.PUT", "jobs", "a");

    Await.until(
        "the expiry",
        () -> server.execute("Q.JOB", "jobs", "1").toString().contains("lease expired"));
    while (check().isEmpty()) {} // the cause depends on which connections share the blocked thread
  }

  @Test
  void aFailureThatCannotBeReportedCostsOnlyItsOwnLease() throws Exception {
    RuntimeException unprintable =
        new IllegalStateException() {
          @Override
          public String getMessage() {
            throw new StackOverflowError();
          }
        };
    start(
        Worker.builder(
            queue,
            job -> {
              if (job.payload().equals("bad")) {
                throw unprintable;
              }
            }));
    queue.putAll(List.of("bad", "good"));

    Await.until("the good job", () -> queue.admin().info().totalDone() == 1);
  }
}

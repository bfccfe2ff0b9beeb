package io.miniredis.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.testkit.Await;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests a {@link Worker} whose handlers are slow, hang, or run a job that is no longer wanted. */
@Timeout(120)
@Tag("slow")
class SlowHandlerTest {
  private static final Duration LONG = Duration.ofSeconds(20);

  private final CountDownLatch never = new CountDownLatch(1);
  private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
  private TestServer server;
  private MiniRedisQueues queues;
  private Queue<String> queue;

  @BeforeEach
  void start() {
    server = new TestServer();
    queues = server.connect();
    queue = queues.queue("q", Codec.string());
  }

  @AfterEach
  void stop() {
    queues.close();
    server.close();
  }

  /** Reports its start and its interrupt, and ends by nothing else. */
  private void hang(Job<String> job) throws InterruptedException {
    events.add("started " + job.payload());
    try {
      never.await();
    } catch (InterruptedException e) {
      events.add("interrupted " + job.payload());
      throw e;
    }
  }

  private void report(Job<String> job) {
    events.add(job.payload() + " " + job.deliveries());
  }

  private String nextEvent() throws InterruptedException {
    return events.poll(20, TimeUnit.SECONDS);
  }

  private WorkerBuilder<String> hanging() {
    return Worker.builder(queue, this::hang).concurrency(1).grace(Duration.ZERO);
  }

  @Test
  void aBusyWorkerLeavesTheOtherJobsToOtherWorkers() throws Exception {
    queue.putAll(List.of("a", "b"));
    try (Worker busy = hanging().start()) {
      assertThat(nextEvent()).isEqualTo("started a");
      try (Worker other = Worker.builder(queue, this::report).start()) {
        assertThat(nextEvent()).isEqualTo("b 1");
      }
    }
  }

  @Test
  void aFetchedJobReturnsToTheQueueIfItCannotBeginSoon() throws Exception {
    queue.putAll(List.of("a", "b", "c"));
    try (Worker busy = hanging().prefetch(2).start()) {
      assertThat(nextEvent()).isEqualTo("started a");
      Await.until("the others to be fetched", () -> queue.size() == 0);
      try (Worker other = Worker.builder(queue, this::report).concurrency(1).start()) {
        assertThat(List.of(nextEvent(), nextEvent())).containsExactlyInAnyOrder("b 1", "c 1");
      }
    }
  }

  @Test
  void aHandlerThatHangsIsInterruptedAtItsTimeLimitAndItsJobFails() throws Exception {
    queue.create(QueueOptions.defaults().withMaxDeliveries(1));
    String id = queue.put("a");
    try (Worker worker = hanging().timeLimit(Duration.ofMillis(50)).start()) {
      assertThat(nextEvent()).isEqualTo("started a");
      assertThat(nextEvent()).isEqualTo("interrupted a");
      Await.until("the job to be dead", () -> queue.admin().info().dead() == 1);
    }
    assertThat(queue.admin().job(id).orElseThrow().error().orElseThrow())
        .contains("TimeoutException", "time limit of PT0.05S");
  }

  @Test
  void aJobFailsAtItsTimeLimitAlsoIfItsHandlerIgnoresTheInterrupt() throws Exception {
    queue.create(QueueOptions.defaults().withMaxDeliveries(1));
    queue.put("a");
    CountDownLatch proceed = new CountDownLatch(1);
    try (Worker worker =
        Worker.builder(queue, job -> awaitUninterruptibly(proceed))
            .timeLimit(Duration.ofMillis(50))
            .start()) {
      Await.until("the job to be dead", () -> queue.admin().info().dead() == 1);
      proceed.countDown();
    }
  }

  private static void awaitUninterruptibly(CountDownLatch latch) {
    while (latch.getCount() > 0) {
      try {
        latch.await();
      } catch (InterruptedException ignored) {
        // the handler of this test insists
      }
    }
  }

  @Test
  void anInterruptAtTheTimeLimitDoesNotReachTheNextJob() throws Exception {
    queue.create(QueueOptions.defaults().withMaxDeliveries(1));
    queue.putAll(List.of("slow", "next"));
    try (Worker worker =
        Worker.builder(
                queue,
                job -> {
                  if (job.payload().equals("slow")) {
                    hang(job);
                  }
                  events.add(job.payload() + " " + Thread.currentThread().isInterrupted());
                })
            .concurrency(1)
            .timeLimit(Duration.ofMillis(500))
            .start()) {
      assertThat(queue.join(LONG)).isTrue();
    }
    assertThat(events).containsExactly("started slow", "interrupted slow", "next false");
  }

  @Test
  void theHandlerOfACancelledJobIsInterrupted() throws Exception {
    String id = queue.put("a");
    try (Worker worker = hanging().lease(Duration.ofMillis(200)).start()) {
      assertThat(nextEvent()).isEqualTo("started a");
      assertThat(queue.cancel(id)).isTrue();
      assertThat(nextEvent()).isEqualTo("interrupted a");
    }
  }
}

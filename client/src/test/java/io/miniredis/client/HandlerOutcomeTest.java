package io.miniredis.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.miniredis.testkit.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a handler can say about its job, and how one bad job is kept from harming others. */
@Timeout(60)
class HandlerOutcomeTest {
  private static final Duration HOUR = Duration.ofHours(1);

  private final TestServer server = new TestServer();
  private final MiniRedisQueues queues = server.connect();
  private final Queue<String> queue = queues.queue("q", Codec.string());

  @AfterEach
  void stop() {
    queues.close();
    server.close();
  }

  private static Handler<String> throwing(RuntimeException failure) {
    return job -> {
      throw new IllegalStateException("wrapped by a framework", failure);
    };
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aBrokenRetryPolicyLeavesTheJobToItsQueue(boolean returnsNull) throws Exception {
    queue.create(QueueOptions.defaults().withMaxDeliveries(1));
    String id = queue.put("a");
    RetryPolicy broken =
        (attempt, failure) -> {
          if (returnsNull) {
            return null;
          }
          throw new AssertionError("a bug");
        };
    Worker.builder(queue, throwing(new ArithmeticException("real"))).retry(broken).start();

    queue.join();

    assertThat(queue.admin().job(id).orElseThrow().error().orElseThrow()).contains("real");
  }

  @Test
  void aListenerThatWaitsForTheClientGetsAnErrorInsteadOfHanging() throws Exception {
    CompletableFuture<Object> waited = new CompletableFuture<>();
    WorkerListener listener =
        new WorkerListener() {
          @Override
          public void fetched(List<Job<byte[]>> jobs) {
            waited.complete(catchThrowable(() -> queues.queue("empty", Codec.string()).get()));
          }
        };
    queue.create(QueueOptions.defaults());
    Worker.builder(queue, job -> {}).listener(listener).start();
    Await.until("the worker waits", () -> queue.admin().info().waitingGets() == 1);

    queue.put("a");

    assertThat(waited.get()).asString().contains("network thread");
    queue.join();
  }

  @Test
  void doNotRetryEndsAJobAtOnce() throws Exception {
    CompletableFuture<String> died = new CompletableFuture<>();
    WorkerListener listener =
        new WorkerListener() {
          @Override
          public void died(Job<byte[]> job) {
            died.complete(job.id());
          }
        };
    String id = queue.put("a");
    try (Worker worker =
        Worker.builder(queue, throwing(new DoNotRetryException("no such user")))
            .retry(RetryPolicy.after(HOUR))
            .listener(listener)
            .start()) {
      assertThat(died.get()).isEqualTo(id);
    }
    assertThat(queue.admin().job(id).orElseThrow().error().orElseThrow())
        .contains("no such user", "\n\tat io.miniredis.client.HandlerOutcomeTest", "\nCaused by");
  }

  static Stream<RuntimeException> postponements() {
    return Stream.of(new RetryLaterException(HOUR), new QueueCommandException("OOM no room"));
  }

  @ParameterizedTest
  @MethodSource("postponements")
  void retryLaterAndAFullServerUseNoAttempt(RuntimeException reason) throws Exception {
    queue.create(QueueOptions.defaults().withMaxDeliveries(1));
    queue.put("a");
    try (Worker worker = Worker.builder(queue, throwing(reason)).start()) {
      Await.until("the job to be delayed", () -> queue.admin().info().delayed() == 1);
    }
    server.clock.advance(HOUR);
    assertThat(queue.get().deliveries()).isOne();
    assertThat(queue.admin().info().totalFailed()).isZero();
  }

  @Test
  void resultDistinguishesEveryOutcomeFromAnUnknownId() throws Exception {
    queue.create(QueueOptions.defaults().withDeadLetter("dead"));
    List<String> ids = queue.putAll(List.of("done", "dead", "cancelled"));
    queue.taskDone(queue.get());
    queue.fail(queue.get(), FailOptions.defaults().withoutRetry());
    queue.cancel(ids.get(2));

    for (Duration timeout : List.of(HOUR, Duration.ZERO)) {
      assertThat(ids)
          .map(id -> queue.result(id, Codec.string(), timeout).state())
          .containsExactly(Outcome.State.DONE, Outcome.State.DEAD, Outcome.State.CANCELLED);
      assertThatThrownBy(() -> queue.result("unknown", Codec.bytes(), timeout).orElseThrow())
          .isInstanceOf(NoSuchJobException.class);
    }
  }

  @Test
  void cpuBoundHandlersDoNotStallAnotherQueue() throws Exception {
    int concurrency = Runtime.getRuntime().availableProcessors() + 1;
    CountDownLatch calculating = new CountDownLatch(concurrency);
    AtomicBoolean enough = new AtomicBoolean();
    Handler<String> calculate =
        job -> {
          calculating.countDown();
          while (!enough.get()) {
            Thread.onSpinWait();
          }
        };
    Queue<String> other = queues.queue("other", Codec.string());
    queue.putAll(Collections.nCopies(concurrency, "a"));
    try (Worker busy = Worker.builder(queue, calculate).concurrency(concurrency).start();
        Worker quick = Worker.builder(other, job -> {}).start()) {
      try {
        calculating.await();
        other.put("b");
        other.join();
      } finally {
        enough.set(true);
      }
    }
  }

  @Test
  void jobsOfTwoQueuesThatLostALeaseTogetherDoNotShareTheirLastAttempt() throws Exception {
    List<Queue<String>> both = List.of(queue, queues.queue("other", Codec.string()));
    for (Queue<String> each : both) {
      each.create(QueueOptions.defaults().withMaxDeliveries(2));
      each.put("a");
      each.get();
    }
    server.clock.advance(Duration.ofSeconds(31));
    CountDownLatch started = new CountDownLatch(1);
    CountDownLatch proceed = new CountDownLatch(1);
    Handler<String> waiting =
        job -> {
          started.countDown();
          proceed.await();
        };

    try (Worker first = Worker.builder(queue, waiting).start()) {
      started.await();
      try (Worker second = Worker.builder(both.get(1), job -> {}).start()) {
        Await.until("the other job to wait", () -> both.get(1).admin().info().delayed() == 1);
        proceed.countDown();
        queue.join();
        server.clock.advance(Duration.ofSeconds(1));
        both.get(1).join();
      }
    }
    assertThat(both.get(1).admin().info().totalDone()).isOne();
  }

  @Test
  void aWorkerReportsWhyItCannotFetchUntilItCan() {
    server.call("SET", "q", "no queue");
    try (Worker worker = Worker.builder(queue, job -> {}).start()) {
      Await.until("a failure", () -> worker.fetchFailure().isPresent());
      assertThat(worker.fetchFailure().orElseThrow()).hasMessageStartingWith("WRONGTYPE");
      server.empty();
      server.call("Q.PUT", "q", "a");
      Await.until("the recovery", () -> worker.fetchFailure().isEmpty());
    }
  }

  @Test
  void idleWorkersHaveNoThreadsOfTheirOwn() throws Exception {
    long before = workerThreads();
    List<Worker> workers = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      workers.add(Worker.builder(queues.queue("q" + i, Codec.string()), job -> {}).start());
    }
    server.awaitWaiting(workers.size());
    assertThat(workerThreads()).isLessThanOrEqualTo(before + 1);

    assertThat(workers.stream().map(Worker::stopAsync).toList()).allMatch(CompletableFuture::join);
    assertThat(server.waiting()).isZero();
  }

  private static long workerThreads() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().startsWith("mini-redis-worker"))
        .count();
  }

  @Test
  void aHandlerPausesItsQueueForAWhile() throws Exception {
    queue.put("a");
    AtomicBoolean limited = new AtomicBoolean(true);
    Handler<String> handler =
        job -> {
          if (limited.getAndSet(false)) {
            throw new IllegalStateException(RetryLaterException.pauseQueue(HOUR));
          }
        };
    try (Worker worker = Worker.builder(queue, handler).concurrency(1).start()) {
      Await.until("the job is postponed", () -> queue.admin().info().delayed() == 1);
      queue.put("b");
      assertThat(queue.admin().info().resumesIn()).contains(HOUR);
      assertThat(queue.admin().info().ready()).isOne();

      server.clock.advance(HOUR);
      queue.join();
    }
    assertThat(queue.admin().info().totalFailed()).isZero();
  }

  @ParameterizedTest
  @CsvSource({"false, IOException", "true, TimeoutException"})
  void theHookGetsTheLastFailureAndLeavesTheJobDead(boolean hangs, String error) throws Exception {
    queue.create(QueueOptions.defaults().withMaxDeliveries(2).withBackoff(Duration.ZERO));
    String id = queue.put("a");
    List<String> calls = new CopyOnWriteArrayList<>();
    queues.interceptJobs((job, chain) -> {
      calls.add("intercepted");
      chain.proceed();
    });
    Handler<String> handler =
        job -> {
          new CountDownLatch(hangs ? 1 : 0).await();
          throw new IOException("down");
        };
    BiConsumer<Job<String>, Throwable> hook =
        (job, failure) -> {
          calls.add(job.payload() + job.deliveries() + " " + failure.getClass().getSimpleName());
          throw new IllegalStateException("only logged");
        };

    try (Worker worker =
        Worker.builder(queue, handler)
            .timeLimit(hangs ? Duration.ofMillis(10) : HOUR)
            .onDead(hook)
            .start()) {
      queue.join();
    }

    assertThat(calls)
        .containsExactlyInAnyOrder("intercepted", "intercepted", "intercepted", "a2 " + error);
    assertThat(queue.admin().job(id).orElseThrow().state()).isEqualTo(JobState.DEAD);
    assertThat(queue.admin().retry(id)).isTrue();
  }
}

package io.miniredis.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.miniredis.testkit.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class BatchWorkerTest {
  private static final Duration HOUR = Duration.ofHours(1);
  private static final Duration UNTIL_FULL = Duration.ofMinutes(30);

  private final TestServer server = TestServer.withJournal();
  private final MiniRedisQueues queues = server.connect();
  private final Queue<String> queue = queues.queue("q", Codec.string());
  private final List<String> calls = new CopyOnWriteArrayList<>();

  @AfterEach
  void stop() {
    queues.close();
    server.close();
  }

  /** Puts a job for each letter. */
  private List<String> put(String letters) throws InterruptedException {
    return queue.putAll(letters.chars().mapToObj(Character::toString).toList());
  }

  /** A worker with one thread that records the letters of each call. */
  private WorkerBuilder<String> worker(int size, Duration wait, BatchHandler<String> handler) {
    BatchHandler<String> recording =
        batch -> {
          calls.add(String.join("", batch.payloads()));
          handler.handle(batch);
        };
    return Worker.batchBuilder(queue, size, wait, recording).concurrency(1);
  }

  private QueueInfo info() {
    return queue.admin().info();
  }

  private static void hang() throws InterruptedException {
    new CountDownLatch(1).await();
  }

  @Test
  void aBatchStartsWhenItIsFull() throws Exception {
    put("abcd");
    try (Worker worker = worker(3, UNTIL_FULL, batch -> {}).start()) {
      Await.until(
          "the second batch to fill", () -> info().totalDone() == 3 && info().leased() == 1);
      put("e");
      put("f");
      queue.join();
    }
    assertThat(calls).containsExactly("abc", "def");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 20})
  void aBatchThatIsNotFullStartsAfterTheWait(int millis) throws Exception {
    put("abcde");
    try (Worker worker = worker(3, Duration.ofMillis(millis), batch -> {}).start()) {
      queue.join();
    }
    assertThat(calls).containsExactly("abc", "de");
  }

  @Test
  void concurrencyCountsBatches() throws Exception {
    put("abcdefgh");
    CountDownLatch proceed = new CountDownLatch(1);
    try (Worker worker = worker(2, UNTIL_FULL, batch -> proceed.await()).concurrency(3).start()) {
      Await.until("three calls", () -> calls.size() == 3);
      assertThat(info().ready()).isEqualTo(2);
      proceed.countDown();
      queue.join();
    }
    assertThat(calls).containsExactlyInAnyOrder("ab", "cd", "ef", "gh");
  }

  @Test
  void eachJobHasItsOwnOutcome() throws Exception {
    List<String> ids = put("abcde");
    CompletableFuture<Batch<String>> seen = new CompletableFuture<>();
    List<String> dead = new CopyOnWriteArrayList<>();
    BatchHandler<String> handler =
        batch -> {
          List<Job<String>> jobs = batch.jobs();
          batch.setResult(jobs.get(1), "result", Codec.string());
          batch.fail(jobs.get(2), new IOException("down"));
          batch.fail(jobs.get(3), new DoNotRetryException("invalid"));
          batch.fail(jobs.get(4), new RetryLaterException(HOUR));
          seen.complete(batch);
        };
    try (Worker worker =
        worker(5, UNTIL_FULL, handler)
            .onDead((job, error) -> dead.add(job.payload() + error.getMessage()))
            .start()) {
      seen.get();
    }

    assertThat(ids)
        .map(id -> queue.admin().job(id).orElseThrow())
        .map(job -> job.state() + " " + job.deliveries())
        .containsExactly("DONE 1", "DONE 1", "DELAYED 1", "DEAD 1", "DELAYED 0");
    assertThat(queue.result(ids.get(1), Codec.bytes(), HOUR).orElseThrow())
        .isEqualTo(Codec.string().encode("result"));
    assertThat(dead).containsExactly("dinvalid");
    Batch<String> ended = seen.get();
    assertThatIllegalStateException()
        .isThrownBy(() -> ended.fail(ended.jobs().get(0), new IOException()));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aBatchThatThrowsIsHalvedUntilOnlyTheBadJobFails(boolean doNotRetry) throws Exception {
    queue.create(QueueOptions.defaults().withMaxDeliveries(1));
    put("abcdeXgh");
    SimpleMeterRegistry meters = new SimpleMeterRegistry();
    BatchHandler<String> handler =
        batch -> {
          if (batch.payloads().contains("X")) {
            throw doNotRetry ? new DoNotRetryException("bad") : new IOException("bad");
          }
        };
    try (Worker worker =
        worker(8, UNTIL_FULL, handler).listener(new MicrometerListener(meters, "w")).start()) {
      queue.join();
    }

    assertThat(calls).containsExactly("abcdeXgh", "abcd", "eXgh", "eX", "e", "X", "gh");
    assertThat(info().totalDone()).isEqualTo(7);
    assertThat(info().dead()).isOne();
    assertThat(meters.get("miniredis.worker.jobs").timers())
        .map(timer -> timer.getId().getTag("outcome") + " " + timer.count())
        .containsExactlyInAnyOrder("done 7", "failed 1");
    assertThat(meters.get("miniredis.worker.batches").summary().count()).isEqualTo(7);
    assertThat(meters.get("miniredis.worker.running").gauge().value()).isZero();
  }

  @Test
  void jobsWithoutALeaseNeverRunTwiceAndAreNotLostAtAStop() throws Exception {
    queue.create(QueueOptions.defaults().withLease(Duration.ZERO));
    put("abc");
    BatchHandler<String> handler =
        batch -> {
          throw new IOException("down");
        };
    try (Worker worker = worker(2, UNTIL_FULL, handler).prefetch(1).start()) {
      Await.until("the first call", () -> !calls.isEmpty());
    }
    assertThat(calls).containsExactly("ab", "c");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 30_000})
  void jobsThatLostALeaseOrFailedRunAlone(int queueLease) throws Exception {
    server.call("Q.CREATE", "q", "BACKOFF", 0);
    put("XYZ");
    queue.get();
    queue.get();
    queue.fail(queue.get(), FailOptions.defaults());
    server.call("Q.ALTER", "q", "LEASE", queueLease); // with 0, the server isolates nothing
    server.clock.advance(Duration.ofSeconds(31));
    put("abcd");
    try (Worker worker =
        worker(4, Duration.ZERO, batch -> {})
            .lease(Duration.ofSeconds(30))
            .concurrency(2)
            .start()) {
      queue.join();
    }
    assertThat(calls).containsExactlyInAnyOrder("X", "Y", "Z", "abcd");
  }

  @Test
  void aPayloadThatCannotBeDecodedFailsAlone() throws Exception {
    List<String> ids = put("1x3");
    CompletableFuture<List<Integer>> seen = new CompletableFuture<>();
    Queue<Integer> numbers = queues.queue("q", JsonCodec.of(Integer.class));
    try (Worker worker =
        Worker.batchBuilder(numbers, 3, UNTIL_FULL, batch -> seen.complete(batch.payloads()))
            .start()) {
      assertThat(seen.get()).containsExactly(1, 3);
    }
    assertThat(info().totalDone()).isEqualTo(2);
    assertThat(queue.admin().job(ids.get(1)).orElseThrow().error().orElseThrow())
        .contains("cannot decode job");
  }

  @Test
  void aHandlerThatPausesItsQueuePostponesTheWholeBatch() throws Exception {
    put("abc");
    BatchHandler<String> handler =
        batch -> {
          throw RetryLaterException.pauseQueue(HOUR);
        };
    try (Worker worker = worker(3, UNTIL_FULL, handler).start()) {
      Await.until("all to be postponed", () -> info().delayed() == 3);
    }
    assertThat(calls).containsExactly("abc");
    assertThat(info().resumesIn()).contains(HOUR);
    assertThat(info().totalFailed()).isZero();
  }

  @Test
  void aStopReturnsTheBatchThatFillsAndFinishesTheOneThatRuns() throws Exception {
    put("abc");
    CountDownLatch proceed = new CountDownLatch(1);
    Worker worker = worker(2, UNTIL_FULL, batch -> proceed.await()).concurrency(2).start();
    Await.until("the call", () -> !calls.isEmpty());

    CompletableFuture<Boolean> inTime = worker.stopAsync();
    Await.until("the release", () -> info().ready() == 1);
    proceed.countDown();

    assertThat(inTime.get()).isTrue();
    assertThat(info().totalDone()).isEqualTo(2);
    assertThat(queue.get().deliveries()).isOne();
  }

  @Test
  void aBatchThatOutlastsTheGracePeriodUsesNoAttempt() throws Exception {
    put("ab");
    Worker worker = worker(2, UNTIL_FULL, batch -> hang()).start();
    Await.until("the call", () -> !calls.isEmpty());

    assertThat(worker.stop(Duration.ZERO)).isFalse();

    Await.until("the release", () -> info().ready() == 2);
    assertThat(info().totalFailed()).isZero();
    assertThat(calls).containsExactly("ab");
  }

  @Test
  void aHandlerIsInterruptedOnlyWhenAllOfItsJobsAreCancelledOrOutOfTime() throws Exception {
    String cancelled = queue.put("a");
    queue.put("b", PutOptions.defaults().withTimeLimit(Duration.ofSeconds(1)));
    String last = queue.put("c");
    CountDownLatch interrupted = new CountDownLatch(1);
    CountDownLatch lost = new CountDownLatch(1);
    BatchHandler<String> handler =
        batch -> {
          try {
            hang();
          } finally {
            interrupted.countDown();
          }
        };
    WorkerListener listener =
        new WorkerListener() {
          @Override
          public void leaseLost(Job<byte[]> job) {
            lost.countDown();
          }
        };
    try (Worker worker = worker(3, UNTIL_FULL, handler).listener(listener).start()) {
      Await.until("the call", () -> !calls.isEmpty());
      queue.cancel(cancelled);
      server.clock.advance(Duration.ofSeconds(1));
      lost.await();
      Await.until("the time limit", () -> info().totalFailed() == 1);
      assertThat(interrupted.getCount()).isOne();

      queue.cancel(last);
      interrupted.await();
    }
    assertThat(calls).containsExactly("abc");
  }

  @Test
  void afterATimeLimitTheJobsOfABatchRunAlone() throws Exception {
    queue.create(QueueOptions.defaults().withMaxDeliveries(2).withBackoff(Duration.ZERO));
    put("ab");
    AtomicBoolean first = new AtomicBoolean(true);
    BatchHandler<String> handler =
        batch -> new CountDownLatch(first.getAndSet(false) ? 1 : 0).await();
    try (Worker worker = worker(2, UNTIL_FULL, handler).timeLimit(Duration.ofMillis(20)).start()) {
      queue.join();
    }
    assertThat(calls).containsExactlyInAnyOrder("ab", "a", "b");
  }

  @Test
  void anOrderedGroupHasOneJobInABatch() throws Exception {
    for (String letter : List.of("a", "b", "A", "B")) {
      queue.put(
          letter, PutOptions.defaults().withGroup(letter.compareTo("a") < 0 ? "upper" : "lower"));
    }
    try (Worker worker = worker(2, UNTIL_FULL, batch -> {}).concurrency(2).start()) {
      queue.join();
    }
    assertThat(calls).containsExactly("aA", "bB");
  }

  @Test
  void oneJobOfABatchPausesOnlyItsOwnGroup() throws Exception {
    queue.put("a", PutOptions.defaults().withGroup("limited"));
    queue.put("b", PutOptions.defaults().withGroup("other"));
    BatchHandler<String> handler =
        batch -> batch.fail(batch.jobs().get(0), RetryLaterException.pauseGroup(HOUR));
    try (Worker worker = worker(2, UNTIL_FULL, handler).start()) {
      Await.until("the call", () -> !calls.isEmpty());
    }
    assertThat(info().totalDone()).isOne();
    assertThat(server.call("Q.INFO", "q", "GROUP", "limited").toString()).contains("resumes-in");
    assertThat(server.call("Q.INFO", "q", "GROUP", "other").toString())
        .doesNotContain("resumes-in");
  }

  @Test
  void anInterceptorSaysWhichJobsShareACall() throws Exception {
    Map<String, String> tenants = Map.of("a", "1", "b", "2", "c", "1");
    for (String letter : List.of("a", "b", "X", "c")) {
      PutOptions options = PutOptions.defaults();
      queue.put(
          letter, letter.equals("X") ? options : options.withHeader("tenant", tenants.get(letter)));
    }
    JobInterceptor restoreTenant =
        (job, chain) -> {
          calls.add("tenant " + job.headers().get("tenant"));
          chain.proceed();
        };
    queues.interceptJobs(BatchInterceptor.of(job -> job.headers().get("tenant"), restoreTenant));
    try (Worker worker = worker(4, UNTIL_FULL, batch -> {}).start()) {
      queue.join();
    }
    assertThat(calls).containsExactly("tenant 1", "ac", "tenant 2", "b", "tenant null", "X");
  }

  @Test
  void anInterceptorOfSingleJobsNeverRunsAroundSeveral() throws Exception {
    put("ab");
    WorkerBuilder<String> earlier = worker(2, UNTIL_FULL, batch -> {});
    queues.interceptJobs((job, chain) -> chain.proceed());

    assertThatIllegalStateException()
        .isThrownBy(() -> worker(2, UNTIL_FULL, batch -> {}))
        .withMessageContaining("make it a BatchInterceptor");
    try (Worker worker = earlier.start()) {
      queue.join();
    }
    assertThat(calls).containsExactly("a", "b");
  }

  @Test
  void theSizeAndTheWaitAreChecked() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> worker(0, Duration.ZERO, batch -> {}))
        .withMessage("the batch size must be from 1 to 10000, was 0");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> worker(2, Duration.ofSeconds(-1), batch -> {}))
        .withMessageContaining("from 0 to 30 minutes");
  }
}

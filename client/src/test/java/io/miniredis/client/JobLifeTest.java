package io.miniredis.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.miniredis.testkit.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A job from its put to its history: the rules of its queue, its progress, its consumer. */
@Timeout(60)
class JobLifeTest {
  private static final Duration LONG = Duration.ofSeconds(30);
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final QueueOptions DEFAULTS = QueueOptions.defaults();

  @TempDir Path folder;
  private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
  private TestServer server = new TestServer();
  private MiniRedisQueues queues = server.connect();
  private Queue<String> queue = queues.queue("q", Codec.string());

  @AfterEach
  void stop() {
    queues.close();
    server.close();
  }

  /** Starts a server on the folder, with the clock of the one before. */
  private void restart() {
    stop();
    server = new TestServer(server.clock, folder);
    queues = server.connect();
    queue = queues.queue("q", Codec.string());
  }

  private WorkerBuilder<String> hanging() {
    return Worker.builder(
            queue,
            job -> {
              events.add("started");
              try {
                new CountDownLatch(1).await();
              } finally {
                events.add("interrupted");
              }
            })
        .grace(Duration.ZERO);
  }

  private JobInfo<String> job(String id) {
    return queue.admin().job(id).orElseThrow();
  }

  private List<String> takeAll() {
    List<String> taken = new ArrayList<>();
    for (List<Job<String>> jobs = queue.getBatchNowait(9);
        !jobs.isEmpty();
        jobs = queue.getBatchNowait(9)) {
      jobs.forEach(job -> taken.add(job.payload()));
      queue.taskDone(jobs);
    }
    return taken;
  }

  @Test
  void aWorkerTakesTheLeaseOfItsQueueAndStillNoticesACancel() throws Exception {
    queue.create(DEFAULTS.withLease(Duration.ofMinutes(10)));
    String id = queue.put("a");
    try (Worker worker = hanging().name("mailer").start()) {
      assertThat(events.take()).isEqualTo("started");
      assertThat(job(id).dueIn()).contains(Duration.ofMinutes(10));
      assertThat(job(id).consumer()).contains("mailer");
      queue.cancel(id);
      assertThat(events.take()).isEqualTo("interrupted"); // minutes before the first extension
      assertThat(job(id).state()).isEqualTo(JobState.CANCELLED);
    }
  }

  @Test
  void aWorkerObeysATimeLimitThatIsShorterThanTheLease() throws Exception {
    queue.create(DEFAULTS.withTimeLimit(SECOND).withMaxDeliveries(1));
    String id = queue.put("a");
    try (Worker worker = hanging().start()) {
      assertThat(events.take()).isEqualTo("started");
      server.clock.advance(SECOND);
      assertThat(queue.follow(id, progress -> {}).error().orElseThrow())
          .contains("TIMELIMIT of its job or queue");
      assertThat(events.take()).isEqualTo("interrupted");
    }
  }

  @Test
  void withoutALeaseAFailingJobRunsOnce() throws Exception {
    queue.create(DEFAULTS.withLease(Duration.ZERO).withBackoff(Duration.ZERO));
    queue.putAll(List.of("a", "b", "c"));
    queue.shutdown(false);
    Worker.builder(
            queue,
            job -> {
              events.add(job.payload());
              throw new IllegalStateException("no");
            })
        .concurrency(1)
        .prefetch(5)
        .start()
        .join();
    assertThat(events).containsExactly("a", "b", "c");
  }

  @Test
  void aWorkerKeepsTheJvmAliveUntilItIsClosed() throws Exception {
    Set<Thread> before = Thread.getAllStackTraces().keySet();
    Worker worker = hanging().start();
    Thread keeper =
        Thread.getAllStackTraces().keySet().stream()
            .filter(
                thread -> thread.getName().equals("mini-redis-workers") && !before.contains(thread))
            .findFirst()
            .orElseThrow();
    assertThat(keeper.isDaemon()).isFalse();
    worker.close();
    keeper.join();
  }

  record Order(int amount) {}

  @Test
  void theErrorOfAPayloadThatCannotBeDecodedHasItsCause() throws Exception {
    queue.create(DEFAULTS.withMaxDeliveries(1));
    String id = queue.put("{\"amount\":\"many\"}");
    try (Worker worker =
        Worker.builder(queues.queue("q", JsonCodec.of(Order.class)), job -> {}).start()) {
      assertThat(queue.follow(id, progress -> {}).error().orElseThrow())
          .contains(
              "cannot decode job 1 of queue q", "caused by", "InvalidFormatException at line 1");
    }
  }

  @Test
  void resumeAfterShutdownIsRefusedUnlessTheQueueIsPaused() throws Exception {
    queue.put("a");
    queue.admin().pause();
    queue.shutdown(false);
    queue.admin().resume();
    assertThatThrownBy(queue.admin()::resume).isInstanceOf(QueueShutDownException.class);
    assertThat(queue.getNowait().payload()).isEqualTo("a");
  }

  @Test
  void headersReachTheConsumerAcrossARestart() throws Exception {
    restart();
    queue.put("a", PutOptions.defaults().withHeader("trace", "ä").withHeader("", ""));
    queue.put("b");
    queue.putAll(List.of("c", "d"), PutOptions.defaults().withHeader("batch", "1"));
    restart();
    assertThat(queue.getBatch(4))
        .extracting(Job::headers)
        .containsExactly(
            Map.of("trace", "ä", "", ""), Map.of(), Map.of("batch", "1"), Map.of("batch", "1"));
  }

  @Test
  void aDoneJobIsKeptWithItsAttemptsAcrossARestartAndForABoundedTime() throws Exception {
    restart();
    String id = queue.put("a");
    Instant start = job(id).putAt();
    Job<String> first = queue.get();
    server.clock.advance(SECOND);
    queue.fail(first, FailOptions.defaults().withError("no route").withDelay(Duration.ZERO));
    Job<String> second = queue.get();
    server.clock.advance(SECOND.multipliedBy(2));
    queue.taskDone(second);
    restart();
    assertThat(job(id).state()).isEqualTo(JobState.DONE);
    assertThat(job(id).attempts())
        .extracting(JobAttempt::started, JobAttempt::duration, JobAttempt::error)
        .containsExactly(
            tuple(start, SECOND, Optional.of("no route")),
            tuple(start.plus(SECOND), SECOND.multipliedBy(2), Optional.empty()));
    assertThat(queue.admin().job("never")).isEmpty();
    server.clock.advance(Duration.ofHours(1));
    assertThat(queue.admin().job(id)).isEmpty();
  }

  @Test
  void theHistoryHasABoundedSizeAndGivesWayOnAFullServer() throws Exception {
    queue.create(DEFAULTS.withHistoryBytes(2000));
    queue.putAll(Collections.nCopies(100, "a"));
    takeAll();
    long kept = queue.admin().info().finished();
    assertThat(kept).isBetween(5L, 20L);
    assertThat(queue.admin().finished(0, 2)).extracting(JobInfo::id).containsExactly("100", "99");
    queue.put("b");
    server.call("CONFIG", "SET", "maxmemory", 1);
    takeAll();
    assertThat(queue.admin().info().finished()).isEqualTo(kept - 1);
  }

  @Test
  void aProducerFollowsTheProgress() throws Exception {
    Semaphore seen = new Semaphore(0);
    String id = queue.put("a");
    try (Worker worker =
        Worker.builder(
                queue,
                job -> {
                  for (int percent : List.of(30, 60)) {
                    queue.progress(job, percent, "pagé");
                    seen.acquire();
                  }
                })
            .start()) {
      JobInfo<String> end =
          queue.follow(
              id,
              progress -> {
                events.add(progress.percent() + " " + progress.message());
                seen.release();
              });
      assertThat(end.state()).isEqualTo(JobState.DONE);
    }
    assertThat(events).containsExactly("30 pagé", "60 pagé");
  }

  @Test
  void progressForALostLeaseNamesTheJob() throws Exception {
    queue.put("a", PutOptions.defaults().withId("report-7"));
    Job<String> job = queue.get();
    server.clock.advance(LONG);
    Await.until("the lease to end", () -> queue.size() == 1);
    assertThatThrownBy(() -> queue.progress(job, 1, ""))
        .isInstanceOf(NotLeasedException.class)
        .hasMessageContaining("report-7");
  }

  @Test
  void theRateLimitSlidesAcrossARestartAndWakesConsumers() throws Exception {
    restart();
    queue.create(DEFAULTS.withRate(3, SECOND));
    queue.put("a");
    takeAll();
    server.clock.advance(Duration.ofMillis(600));
    queue.putAll(List.of("b", "c", "d", "e"));
    assertThat(takeAll()).containsExactly("b", "c");
    restart();
    CompletableFuture<List<Job<String>>> waiting = queue.async().getBatch(9);
    server.awaitWaiting(1);
    server.clock.advance(Duration.ofMillis(400));
    assertThat(waiting.get()).extracting(Job::payload).containsExactly("d");
  }

  @Test
  void aGroupAtItsRateLimitKeepsItsOrderAndHoldsNoOtherBack() throws Exception {
    restart();
    queue.create(DEFAULTS.withGroupRate(2, SECOND));
    queue.putAll(List.of("a1", "a2", "a3", "a4", "a5"), PutOptions.defaults().withGroup("a"));
    queue.put("b1", PutOptions.defaults().withGroup("b"));
    assertThat(takeAll()).containsExactly("a1", "b1", "a2");
    server.call("BGREWRITEAOF");
    Await.until(
        "the rewrite",
        () -> ((String) server.call("INFO", "persistence")).contains("aof_rewrite_in_progress:0"));
    restart();
    assertThat(takeAll()).isEmpty();
    server.clock.advance(SECOND);
    Await.until("the wait to end", () -> queue.admin().group("a").waitsFor().isEmpty());
    assertThat(takeAll()).containsExactly("a3", "a4");
  }

  @Test
  void consumersAreListedWhileTheyWaitOrHoldALease() throws Exception {
    restart();
    queue.put("a");
    server.call("Q.GET", "q", "CONSUMER", "busy");
    restart();
    try (Worker worker = hanging().name("idle").start()) {
      server.awaitWaiting(1);
      assertThat(queue.admin().consumers())
          .extracting(
              ConsumerInfo::name, ConsumerInfo::leased, ConsumerInfo::waiting, ConsumerInfo::idle)
          .containsExactly(
              tuple("busy", 1, false, Optional.of(Duration.ZERO)),
              tuple("idle", 0, true, Optional.empty()));
    }
  }

  @Test
  void aDebouncedJobKeepsItsFailuresThroughARestartUntilItIsReset() throws Exception {
    restart();
    PutOptions debounced = PutOptions.defaults().withDebounce("j", SECOND, SECOND);
    queue.put("first", debounced);
    server.clock.advance(SECOND.dividedBy(2));
    queue.put("second", debounced);
    assertThat(job("j").dueIn()).contains(SECOND.dividedBy(2));
    server.clock.advance(SECOND);
    Job<String> running = queue.get();
    queue.put("third", debounced);
    queue.fail(running, FailOptions.defaults().withError("down").withDelay(Duration.ofHours(1)));
    restart();

    assertThat(job("j").payload()).isEqualTo("third");
    assertThat(job("j").error()).contains("down");
    assertThat(queue.update("j", it -> it.reset(true))).isTrue();
    queue.fail(queue.get(), FailOptions.defaults().withDelay(Duration.ofHours(1)));
    queue.put("fourth", PutOptions.defaults().withReset("j"));
    assertThat(queue.getNowait().deliveries()).isOne();
  }

  @Test
  void theOptionsOfAPutAndOfAScheduleSurviveARestart() throws Exception {
    restart();
    queue.create(QueueOptions.defaults().withOrder(io.miniredis.client.QueueOrder.PRIORITY));
    Instant soon = Instant.ofEpochMilli(server.clock.millis()).plus(SECOND);
    queue.put(
        "p",
        PutOptions.defaults()
            .withId("j")
            .withReadyAt(soon)
            .withMaxDeliveries(2)
            .withTimeLimit(SECOND));
    RepeatOptions urgent = RepeatOptions.defaults().withGroup("acme").withPriority(-1);
    queue.admin().repeat("hourly", Duration.ofHours(1), "p", urgent);
    restart();

    assertThat(job("j").dueIn()).contains(SECOND);
    assertThat(job("j").maxDeliveries()).contains(2);
    assertThat(job("j").timeLimit()).contains(SECOND);
    assertThat(queue.admin().repeats().get(0).options().group()).isEqualTo("acme");
    assertThat(queue.admin().repeats().get(0).options().priority()).isEqualTo(-1);
  }
}

package io.miniredis.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.faults.Fault;
import io.miniredis.testkit.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** After a handler has paused its queue or job group, its worker starts no further job of it. */
@Timeout(120)
@Tag("slow")
class HandlerPauseTest {
  private static final Duration LONG = Duration.ofSeconds(60);
  private static final Duration HOUR = Duration.ofHours(1);

  private final TestServer server = new TestServer();
  private final MiniRedisQueues queues = server.connect();
  private final Queue<String> queue = queues.queue("q", Codec.string());
  private final List<String> started = Collections.synchronizedList(new ArrayList<>());
  private final Set<Integer> deliveries = ConcurrentHashMap.newKeySet();

  @AfterEach
  void stop() {
    queues.close();
    server.close();
  }

  private static List<String> jobs(String kind, int count) {
    return IntStream.range(0, count).mapToObj(i -> kind + " " + i).toList();
  }

  /** A handler that pauses when it first gets this payload. */
  private Handler<String> pausingAt(String payload, Runnable pause) {
    AtomicBoolean hasPaused = new AtomicBoolean();
    return job -> {
      started.add(job.payload());
      deliveries.add(job.deliveries());
      if (job.payload().equals(payload) && !hasPaused.getAndSet(true)) {
        pause.run();
      }
    };
  }

  private static void pauseQueue() {
    throw RetryLaterException.pauseQueue(HOUR);
  }

  private static void pauseGroup() {
    throw RetryLaterException.pauseGroup(HOUR);
  }

  private void awaitPausedAndUnleased() {
    Await.until("the pause", () -> queue.admin().info().paused());
    Await.until("all jobs to go back", () -> queue.admin().info().leased() == 0);
  }

  @Test
  void prefetchedJobsGoBackInOrderWithoutUsingAnAttempt() throws Exception {
    List<String> all = jobs("job", 3000);
    queue.putAll(all);
    Handler<String> handler = pausingAt("job 2000", HandlerPauseTest::pauseQueue);
    try (Worker worker = Worker.builder(queue, handler).concurrency(1).start()) {
      awaitPausedAndUnleased();
      assertThat(started).isEqualTo(all.subList(0, 2001));

      queue.admin().resume();
      Await.until("the other jobs", () -> started.size() == all.size());
    }
    assertThat(started).isEqualTo(all);
    assertThat(deliveries).containsOnly(1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void eachSlotMeetsARateLimitAtMostOnce(boolean explicit) throws Exception {
    queue.putAll(jobs("job", 5000));
    AtomicInteger calls = new AtomicInteger();
    Handler<String> handler =
        job -> {
          if (calls.incrementAndGet() > 2000) {
            pauseQueue();
          }
        };
    WorkerBuilder<String> builder = Worker.builder(queue, handler).concurrency(10);
    try (Worker worker = (explicit ? builder.prefetch(500) : builder).start()) {
      awaitPausedAndUnleased();
    }
    assertThat(calls.get()).isBetween(2001, 2010);
  }

  @Test
  void aPauseThroughTheAdminApiCountsToo() throws Exception {
    queue.putAll(jobs("job", 100));
    Handler<String> handler = pausingAt("job 9", queue.admin()::pause);
    try (Worker worker = Worker.builder(queue, handler).concurrency(1).prefetch(50).start()) {
      awaitPausedAndUnleased();
    }
    assertThat(started).isEqualTo(jobs("job", 10));
  }

  @Test
  void aHandlerMayPauseFromAnotherThread() throws Exception {
    queue.putAll(jobs("job", 100));
    Handler<String> handler =
        pausingAt("job 9", () -> CompletableFuture.runAsync(queue.admin()::pause).join());
    try (Worker worker = Worker.builder(queue, handler).concurrency(1).prefetch(50).start()) {
      awaitPausedAndUnleased();
    }
    assertThat(started).isEqualTo(jobs("job", 10));
  }

  @Test
  void aStepMayPauseEvenIfItsHandlerCatchesTheException() throws Exception {
    queue.putAll(jobs("job", 100));
    Handler<String> pausing = pausingAt("job 9", HandlerPauseTest::pauseQueue);
    Handler<String> handler =
        job -> {
          try {
            job.steps().run("call", () -> pausing.handle(job));
          } catch (JobSuspension expected) {
            // the step has decided the outcome
          }
        };
    try (Worker worker = Worker.builder(queue, handler).concurrency(1).prefetch(50).start()) {
      awaitPausedAndUnleased();
    }
    assertThat(started).isEqualTo(jobs("job", 10));
  }

  @Test
  void jobsThatWentBackStillExpire() throws Exception {
    queue.putAll(jobs("job", 20), PutOptions.defaults().withTtl(HOUR.dividedBy(2)));
    Handler<String> handler = pausingAt("job 0", HandlerPauseTest::pauseQueue);
    try (Worker worker = Worker.builder(queue, handler).concurrency(1).prefetch(50).start()) {
      awaitPausedAndUnleased();
      server.clock.advance(HOUR.plusSeconds(1));
      assertThat(queue.join(LONG)).isTrue();
    }
    assertThat(started).containsOnly("job 0");
  }

  @Test
  void otherGroupsAndTheSameGroupOfAnotherQueueContinue() throws Exception {
    Queue<String> other = queues.queue("other", Codec.string());
    server.call("Q.CREATE", "q", "GROUPLEASED", "0");
    queue.putAll(jobs("a", 50), PutOptions.defaults().withGroup("a"));
    queue.putAll(jobs("b", 50), PutOptions.defaults().withGroup("b"));
    queue.putAll(jobs("none", 50));
    other.putAll(jobs("other", 50), PutOptions.defaults().withGroup("a"));
    Handler<String> handler = pausingAt("a 0", HandlerPauseTest::pauseGroup);
    try (Worker worker =
        Worker.builder(List.of(queue, other), handler).concurrency(1).prefetch(200).start()) {
      assertThat(other.join(LONG)).isTrue();
      Await.until("all jobs to go back", () -> queue.admin().info().leased() == 0);
      assertThat(started).hasSize(151).filteredOn(job -> job.startsWith("a")).containsOnly("a 0");

      server.clock.advance(HOUR.plusSeconds(1));
      assertThat(queue.join(LONG)).isTrue();
    }
    assertThat(deliveries).containsOnly(1);
  }

  @Test
  void anotherQueueOfTheWorkerContinues() throws Exception {
    Queue<String> other = queues.queue("other", Codec.string());
    queue.putAll(jobs("job", 50));
    other.putAll(jobs("other", 50));
    Handler<String> handler = pausingAt("job 0", HandlerPauseTest::pauseQueue);
    try (Worker worker =
        Worker.builder(List.of(queue, other), handler).concurrency(1).prefetch(70).start()) {
      assertThat(other.join(LONG)).isTrue();
      awaitPausedAndUnleased();
    }
    assertThat(started.subList(1, started.size())).isEqualTo(jobs("other", 50));
  }

  @Test
  void aRunningJobFinishesButOneThatIsOnItsWayDoesNotStart() throws Exception {
    CountDownLatch arriving = new CountDownLatch(1);
    CountDownLatch paused = new CountDownLatch(1);
    WorkerListener listener =
        new WorkerListener() {
          @Override
          public void fetched(List<Job<byte[]>> jobs) {
            if (started.size() == 2) {
              arriving.countDown();
              Await.latch(paused);
            }
          }

          @Override
          public void postponed(Job<byte[]> job, Duration elapsed) {
            paused.countDown();
          }
        };
    Handler<String> handler =
        job -> {
          started.add(job.payload());
          if (job.payload().equals("pausing")) {
            arriving.await();
            pauseQueue();
          }
          paused.await();
        };
    queue.putAll(List.of("pausing", "running"));
    try (Worker worker = Worker.builder(queue, handler).concurrency(3).listener(listener).start()) {
      Await.until("two jobs", () -> started.size() == 2);
      server.call("Q.PUT", "q", "late");
      awaitPausedAndUnleased();
    }
    assertThat(started).containsExactlyInAnyOrder("pausing", "running");
    assertThat(queue.admin().info().totalDone()).isOne();
  }

  @Test
  void theSecondHalfOfAFailedBatchDoesNotRunAgain() throws Exception {
    queue.putAll(jobs("job", 4));
    List<Integer> sizes = Collections.synchronizedList(new ArrayList<>());
    BatchHandler<String> handler =
        batch -> {
          sizes.add(batch.jobs().size());
          throw sizes.size() == 1
              ? new IllegalStateException("a bad job")
              : RetryLaterException.pauseQueue(HOUR);
        };
    try (Worker worker = Worker.batchBuilder(queue, 4, HOUR.dividedBy(4), handler).start()) {
      awaitPausedAndUnleased();
    }
    assertThat(sizes).containsExactly(4, 2);
  }

  @Test
  void jobsWithoutALeaseStillRunSinceTheyWouldBeLost() throws Exception {
    server.call("Q.CREATE", "q", "LEASE", "0");
    queue.putAll(jobs("job", 5));
    Handler<String> handler = pausingAt("job 0", HandlerPauseTest::pauseQueue);
    try (Worker worker = Worker.builder(queue, handler).concurrency(1).prefetch(4).start()) {
      Await.until("all jobs", () -> started.size() == 5);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"resume", "resume of a group", "resume by another client", "expiry"})
  void afterAPauseTheNextJobStartsAtOnceAndUsesTheRateOnce(String end) throws Exception {
    server.call("Q.CREATE", "q", "RATE", "1", "RATEWINDOW", HOUR.toMillis());
    try (Worker worker = Worker.builder(queue, job -> started.add(job.payload())).start()) {
      server.awaitWaiting(1);
      Fault nextFetch = server.faults().on("Q.GET").replyInPieces(1024);
      switch (end) {
        case "resume" -> {
          queue.admin().pause();
          queue.admin().resume();
        }
        case "resume of a group" -> {
          queue.admin().pauseGroup("g");
          queue.admin().resumeGroup("g");
        }
        case "resume by another client" -> {
          queue.admin().pause();
          Await.until("a new fetch", () -> nextFetch.hits() > 0);
          server.call("Q.RESUME", "q");
        }
        default -> {
          queue.admin().pause(LONG);
          Await.until("a new fetch", () -> nextFetch.hits() > 0);
          server.clock.advance(LONG);
        }
      }
      queue.put("next", PutOptions.defaults().withGroup("g"));

      Await.until("the next job", () -> started.contains("next"));
    }
    assertThat(queue.admin().info().totalDelivered()).isOne();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aJobOnItsWayStartsOnlyIfItsOwnPauseWasResumed(boolean isResumed) throws Exception {
    queue.put("late");
    Fault slow = server.faults().on("Q.GET").once().replySlowly(1, HOUR);
    try (Worker worker = Worker.builder(queue, job -> started.add(job.payload())).start()) {
      Await.until("the delivery", () -> queue.admin().info().leased() == 1);
      queue.admin().pause();
      if (isResumed) {
        queue.admin().resume();
      } else {
        queue.admin().pauseGroup("other");
        queue.admin().resumeGroup("other");
      }
      slow.close();
      Await.until("the job has ended or is back", () -> queue.admin().info().leased() == 0);
    }
    assertThat(started).hasSize(isResumed ? 1 : 0);
    assertThat(queue.admin().info().totalDelivered()).isLessThanOrEqualTo(1);
  }

  @Test
  void aPauseThatTheServerRefusesStallsNothing() throws Exception {
    server.faults().on("Q.PAUSE").error("NOPERM not for this user");
    queue.putAll(jobs("job", 50));
    Handler<String> handler = pausingAt("job 0", HandlerPauseTest::pauseQueue);
    try (Worker worker = Worker.builder(queue, handler).concurrency(1).prefetch(20).start()) {
      Await.until("the other jobs", () -> started.size() == 50);
    }
    assertThat(deliveries).containsOnly(1);
  }
}

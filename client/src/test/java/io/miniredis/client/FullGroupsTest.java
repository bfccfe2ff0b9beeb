package io.miniredis.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.testkit.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A full job group holds up its own producers, and nobody else. */
@Timeout(60)
class FullGroupsTest {
  private static final QueueOptions ONE_EACH = QueueOptions.defaults().withGroupSize(1);

  private final TestServer server = new TestServer();
  private final MiniRedisQueues queues = server.connect();
  private final Queue<String> queue = queues.queue("q", Codec.string());
  private final QueueAdmin<String> admin = queue.admin();

  @AfterEach
  void stop() {
    queues.close();
    server.close();
  }

  private static PutOptions in(String group) {
    return PutOptions.defaults().withGroup(group);
  }

  private String take() {
    Job<String> job = queue.async().get().join();
    queue.taskDone(job);
    return job.payload();
  }

  @Test
  void theExceptionSaysThatTheGroupIsFull() throws Exception {
    queue.create(ONE_EACH);
    queue.put("first", in("a"));
    assertThat(admin.info().options().groupSize()).isOne();
    assertThatThrownBy(() -> queue.putNowait("x", in("a")))
        .isInstanceOf(QueueFullException.class)
        .hasMessageContaining("the group is full");
    assertThatThrownBy(() -> queue.put("x", in("a"), Duration.ofMillis(50)))
        .isInstanceOf(QueueFullException.class)
        .hasMessageContaining("the group is full");
    assertThatThrownBy(() -> queue.putAll(List.of("x", "y"), in("b")))
        .isInstanceOf(QueueFullException.class)
        .hasMessageContaining("GROUPSIZE");
    assertThat(queue.size()).isOne();
  }

  @Test
  @Tag("slow")
  void aThousandFullGroupsShareFewConnectionsAndHoldUpNoOther() throws Exception {
    queue.create(ONE_EACH);
    List<CompletableFuture<String>> puts = new ArrayList<>();
    for (int i = 0; i < 3000; i++) {
      puts.add(queue.async().put(i / 1000 + "", in("tenant-" + i % 1000)));
    }
    puts.subList(0, 1000).forEach(CompletableFuture::join);
    server.awaitWaiting(8);
    queue.put("other", in("healthy"));
    queue.put("plain");
    assertThat(puts.subList(1000, 3000)).noneMatch(CompletableFuture::isDone);
    assertThat(((String) server.call("CLIENT", "LIST")).lines()).hasSizeLessThan(12);

    List<Job<String>> jobs = new CopyOnWriteArrayList<>();
    try (Worker worker = Worker.builder(queue, job -> jobs.add(job)).concurrency(8).start()) {
      puts.forEach(CompletableFuture::join);
      queue.join();
    }
    for (int i = 0; i < 1000; i++) {
      String group = "tenant-" + i;
      assertThat(jobs.stream().filter(job -> job.group().orElse("").equals(group)))
          .extracting(Job::payload)
          .containsExactly("0", "1", "2");
    }
  }

  @Test
  void aPutDoesNotOvertakeAnEarlierOneThatNeedsMoreRoom() throws Exception {
    server.call("Q.CREATE", "q", "GROUPSIZE", 2); // so that the client has to find out
    queue.put("1", in("a"));
    queue.async().putAll(List.of("2", "3"), in("a"));
    queue.async().put("4", in("a"));
    server.awaitWaiting(1);
    assertThat(List.of(take(), take(), take(), take())).containsExactly("1", "2", "3", "4");
  }

  @Test
  void aGroupThatFillsWhileItsPutWaitsForTheQueueHoldsUpNoOther() throws Exception {
    queue.create(ONE_EACH.withMaxSize(1));
    queue.put("plain");
    CompletableFuture<String> first = queue.async().put("a2", in("a"));
    server.awaitWaiting(1);
    CompletableFuture<String> other = queue.async().put("b1", in("b"));
    server.call("Q.PUT", "q", "a1", "GROUP", "a", "FORCE");
    queue.createOrAlter(QueueOptions.defaults().withMaxSize(10));
    other.get();
    assertThat(first).isNotDone();
    admin.purgeGroup("a");
    first.get();
  }

  @Test
  void aCancelledPutLeavesTheLineAndAClosedClientFailsTheOthers() throws Exception {
    queue.create(ONE_EACH);
    List<CompletableFuture<String>> puts = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      queue.put("first", in("g" + i));
      queue.async().put("cancelled", in("g" + i)).cancel(false);
      puts.add(queue.async().put("second", in("g" + i)));
      puts.add(queue.async().put("third", in("g" + i)));
    }
    admin.info();
    queues.close();
    for (CompletableFuture<String> put : puts) {
      assertThatThrownBy(put::join).hasCauseInstanceOf(QueueConnectionException.class);
    }
    assertThat(server.call("Q.LEN", "q")).isEqualTo(20L);
  }

  @Test
  void aHandlerAndItsStepsPassTheProducersOfTheirGroup() throws Exception {
    queue.create(ONE_EACH);
    queue.put("parent", in("a"));
    CountDownLatch full = new CountDownLatch(1);
    CompletableFuture<Long> ready = new CompletableFuture<>();
    Handler<String> handler =
        job -> {
          if (job.payload().equals("parent")) {
            full.await();
            queue.put("put", in("a"));
            queue.putNowait("nowait", in("a"));
            queue.async().putAll(List.of("1", "2"), in("a")).get();
            Steps steps = job.steps();
            CompletableFuture.runAsync(() -> putInStep(steps)).get();
            ready.complete(admin.group("a").ready());
          }
        };
    try (Worker worker = Worker.builder(queue, handler).concurrency(1).prefetch(0).start()) {
      queue.put("filler", in("a"));
      CompletableFuture<String> producer = queue.async().put("waits", in("a"));
      Await.until("the producer waits", () -> admin.info().waitingPuts() == 1);
      full.countDown();
      assertThat(ready.get()).isEqualTo(6);
      producer.get();
    }
  }

  private void putInStep(Steps steps) {
    steps.run("step", () -> queue.put("step", in("a")));
  }

  @Test
  void aBatchMayPutIntoTheGroupsOfItsJobsOnly() throws Exception {
    queue.create(ONE_EACH);
    queue.put("first", in("a"));
    queue.put("first", in("b"));
    admin.pauseGroup("c");
    queue.put("first", in("c"));
    CompletableFuture<Throwable> refusal = new CompletableFuture<>();
    BatchHandler<String> handler =
        batch -> {
          if (!refusal.isDone()) {
            queue.putAll(List.of("1", "2"), in("a"));
            queue.putAll(List.of("1", "2"), in("b"));
            refusal.complete(queue.async().putNowait("x", in("c")).handle((id, e) -> e).get());
          }
        };
    try (Worker worker = Worker.batchBuilder(queue, 2, Duration.ofSeconds(1), handler).start()) {
      assertThat(refusal.get()).hasMessageContaining("the group is full");
    }
  }

  @Test
  void theThreadThatHasFetchedAJobMayPutIntoItsGroupUntilItIsDone() throws Exception {
    queue.create(ONE_EACH);
    queue.put("first", in("a"));
    Job<String> job = queue.get();
    queue.put("second", in("a"));
    queue.put("third", in("a"));
    queue.taskDone(job);
    assertThatThrownBy(() -> queue.putNowait("x", in("a"))).isInstanceOf(QueueFullException.class);
  }

  @Test
  @Tag("slow")
  void deadLettersAreListedAndRetriedInOrder() throws Exception {
    queue.create(QueueOptions.defaults().withDeadLetter("letters"));
    List<String> payloads = IntStream.range(0, 1500).mapToObj(i -> "e" + i).toList();
    List<String> ids = queue.putAll(payloads, in("a"));
    assertThat(admin.jobsOfGroup("a")).containsExactlyElementsOf(ids);
    queue.put("other", in("b"));
    for (int i = 0; i <= 1500; i++) {
      queue.fail(queue.getNowait(), FailOptions.defaults().withoutRetry());
    }
    QueueAdmin<String> letters = queues.queue("letters", Codec.string()).admin();
    assertThat(letters.retryGroup("a", "elsewhere")).isZero();
    assertThat(letters.retryGroup("a", "q")).isEqualTo(1500);
    assertThat(admin.jobsOfGroup("a").map(id -> admin.job(id).orElseThrow().payload()))
        .containsExactlyElementsOf(payloads);
    assertThat(letters.retryGroup("b")).isOne();
  }

  @Test
  void wakingEndsTheBackoffAndErasingInterruptsTheHandler() throws Exception {
    queue.put("done", in("a"));
    assertThat(admin.info().historyAge()).isEmpty();
    take();
    server.clock.advance(Duration.ofMinutes(1));
    assertThat(admin.info().historyAge()).contains(Duration.ofMinutes(1));
    queue.createOrAlter(QueueOptions.defaults().withLease(Duration.ofMillis(300)));
    String id = queue.put("fails", in("a"));
    queue.fail(queue.get(), FailOptions.defaults().withDelay(Duration.ofHours(1)));
    assertThat(admin.wakeGroup("a")).isOne();

    CountDownLatch started = new CountDownLatch(1);
    CountDownLatch interrupted = new CountDownLatch(1);
    Handler<String> endless =
        job -> {
          started.countDown();
          try {
            new CountDownLatch(1).await();
          } finally {
            interrupted.countDown();
          }
        };
    try (Worker worker = Worker.builder(queue, endless).start()) {
      started.await();
      assertThat(admin.eraseGroup("a")).isOne();
      interrupted.await();
    }
    assertThat(admin.job(id)).isEmpty();
    assertThat(admin.finished(0, 10)).isEmpty();
  }
}

package io.miniredis.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.client.internal.Background;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.TcpProxy;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests {@link Worker}: the outcome of its jobs, and its shutdown. */
@Timeout(120)
class WorkerTest {
  private static final Duration LONG = Duration.ofSeconds(60);

  private TestServer server;
  private MiniRedisQueues queues;
  private io.miniredis.client.Queue<String> queue;
  private final Queue<String> handled = new ConcurrentLinkedQueue<>();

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

  private static List<String> jobs(int count) {
    return IntStream.range(0, count).mapToObj(i -> "job " + i).toList();
  }

  /** Returns how often the server ran a command. */
  private long calls(String command) {
    Matcher matcher =
        Pattern.compile("cmdstat_" + command + ":calls=(\\d+)")
            .matcher((String) server.call("INFO", "commandstats"));
    return matcher.find() ? Long.parseLong(matcher.group(1)) : 0;
  }

  @Test
  void everyJobIsHandledAndDone() throws Exception {
    queue.putAll(jobs(1000));
    try (Worker worker = Worker.builder(queue, job -> handled.add(job.payload())).start()) {
      assertThat(queue.join(LONG)).isTrue();
    }
    assertThat(handled).containsExactlyInAnyOrderElementsOf(jobs(1000));
  }

  @Test
  void noJobIsStuckWhenAThreadCannotBeStarted() throws Exception {
    queue.putAll(jobs(20));
    AtomicInteger asked = new AtomicInteger();
    ThreadFactory scarce =
        task -> asked.incrementAndGet() == 2 ? null : Background.THREADS.newThread(task);
    try (Worker worker =
        Worker.builder(queue, job -> handled.add(job.payload()))
            .concurrency(4)
            .threads(scarce)
            .start()) {
      assertThat(queue.join(LONG)).isTrue();
    }
    assertThat(handled).containsExactlyInAnyOrderElementsOf(jobs(20));
  }

  @Test
  @Tag("slow")
  void aLeaseIsRenewedAfterAReconnectWhileHandlersHoldAllThreads() throws Exception {
    CountDownLatch mayEnd = new CountDownLatch(1);
    AtomicInteger asked = new AtomicInteger();
    Queue<String> callers = new ConcurrentLinkedQueue<>();
    ThreadFactory oneAtATime =
        task -> {
          callers.add(Thread.currentThread().getName());
          if (asked.incrementAndGet() > 1) {
            Await.latch(mayEnd);
          }
          return new Thread(task);
        };
    Handler<String> handler =
        job -> {
          handled.add(job.payload());
          mayEnd.await();
        };
    queue.put("job 0");
    try (TcpProxy proxy = new TcpProxy(server.port());
        MiniRedisQueues proxied = MiniRedisQueues.connect("redis://localhost:" + proxy.port());
        Worker worker =
            Worker.builder(proxied.queue("q", Codec.string()), handler)
                .concurrency(2)
                .lease(Duration.ofSeconds(1))
                .threads(oneAtATime)
                .start();
        ExhaustedThreads exhausted = new ExhaustedThreads()) {
      Await.until("the first job", () -> handled.size() == 1);
      queue.put("job 1");
      Await.until("the factory to block", () -> asked.get() == 2);
      assertThat(callers).noneMatch(thread -> thread.startsWith("lettuce"));
      proxy.cut();
      long before = calls("q.extend");
      Await.until("renewals", () -> calls("q.extend") > before + 2);
      mayEnd.countDown();
      Await.until("both jobs", () -> handled.size() == 2);
    } finally {
      mayEnd.countDown();
    }
    assertThat(handled).containsExactlyElementsOf(jobs(2));
  }

  @Test
  void aListenerThatThrowsChangesNothing() throws Exception {
    queue.putAll(jobs(20));
    WorkerListener broken =
        new WorkerListener() {
          @Override
          public void fetched(List<Job<byte[]>> jobs) {
            throw new IllegalStateException("fetched");
          }

          @Override
          public void started(Job<byte[]> job) {
            throw new IllegalStateException("started");
          }

          @Override
          public void done(Job<byte[]> job, Duration elapsed) {
            throw new IllegalStateException("succeeded");
          }
        };
    try (Worker worker =
        Worker.builder(queue, job -> handled.add(job.payload()))
            .concurrency(2)
            .listener(broken)
            .start()) {
      assertThat(queue.join(LONG)).isTrue();
    }
    assertThat(handled).containsExactlyInAnyOrderElementsOf(jobs(20));
  }

  @Test
  void aSingleHandlerKeepsTheOrder() throws Exception {
    queue.putAll(jobs(200));
    try (Worker worker =
        Worker.builder(queue, job -> handled.add(job.payload())).concurrency(1).start()) {
      assertThat(queue.join(LONG)).isTrue();
    }
    assertThat(handled).containsExactlyElementsOf(jobs(200));
  }

  @Test
  void concurrencyIsLimited() throws Exception {
    queue.putAll(jobs(9));
    CountDownLatch three = new CountDownLatch(3);
    CountDownLatch proceed = new CountDownLatch(1);
    AtomicInteger running = new AtomicInteger();
    AtomicInteger most = new AtomicInteger();
    try (Worker worker =
        Worker.builder(
                queue,
                job -> {
                  most.accumulateAndGet(running.incrementAndGet(), Math::max);
                  three.countDown();
                  proceed.await();
                  running.decrementAndGet();
                })
            .concurrency(3)
            .prefetch(2)
            .start()) {
      assertThat(three.await(60, TimeUnit.SECONDS)).isTrue();
      Await.until("the rest to stay at the server", () -> queueLength() == 4);
      proceed.countDown();
      assertThat(queue.join(LONG)).isTrue();
    }
    assertThat(most).hasValue(3);
  }

  private long queueLength() {
    return (Long) server.call("Q.LEN", "q");
  }

  @Test
  void acknowledgementsAreSentInBatches() throws Exception {
    queue.putAll(jobs(2000));
    try (Worker worker =
        Worker.builder(queue, job -> handled.add(job.payload()))
            .concurrency(50)
            .prefetch(500)
            .start()) {
      assertThat(queue.join(LONG)).isTrue();
    }
    assertThat(calls("q.done")).isLessThan(1000);
    assertThat(calls("q.get")).isLessThan(200);
  }

  @Test
  void leasesAreRenewedWhileTheHandlerRuns() throws Exception {
    CountDownLatch proceed = new CountDownLatch(1);
    queue.putAll(jobs(3));
    try (Worker worker =
        Worker.builder(
                queue,
                job -> {
                  proceed.await();
                  handled.add(job.payload() + " " + job.deliveries());
                })
            .concurrency(3)
            .lease(Duration.ofMillis(200))
            .start()) {
      Await.until("the jobs to be taken", () -> queueLength() == 0);
      for (int i = 0; i < 5; i++) {
        long before = calls("q.extend");
        Await.until("heartbeats", () -> calls("q.extend") >= before + 6);
        server.clock.advance(Duration.ofMillis(150));
      }
      proceed.countDown();
      assertThat(queue.join(LONG)).isTrue();
    }
    assertThat(handled).containsExactlyInAnyOrder("job 0 1", "job 1 1", "job 2 1");
  }

  @Test
  void aFailedJobIsRetriedAfterItsBackoff() throws Exception {
    queue.create(QueueOptions.defaults().withBackoff(Duration.ofSeconds(10)));
    queue.put("a");
    try (Worker worker =
        Worker.builder(
                queue,
                job -> {
                  handled.add("attempt " + job.deliveries());
                  if (job.deliveries() < 3) {
                    throw new IllegalStateException("not yet");
                  }
                })
            .start()) {
      Await.until("the first attempt", () -> handled.size() == 1 && calls("q.fail") == 1);
      server.clock.advance(Duration.ofSeconds(10));
      Await.until("the second attempt", () -> handled.size() == 2 && calls("q.fail") == 2);
      server.clock.advance(Duration.ofSeconds(20));
      assertThat(queue.join(LONG)).isTrue();
    }
    assertThat(handled).containsExactly("attempt 1", "attempt 2", "attempt 3");
  }

  @Test
  void theRetryPolicySaysWhenAndHowOften() throws Exception {
    io.miniredis.client.Queue<String> dead = queues.queue("dead", Codec.string());
    queue.create(QueueOptions.defaults().withDeadLetter("dead"));
    queue.put("a");
    try (Worker worker =
        Worker.builder(
                queue,
                job -> {
                  handled.add("attempt " + job.deliveries());
                  throw new IllegalStateException("never");
                })
            .retry(RetryPolicy.after(Duration.ZERO).atMost(4))
            .start()) {
      assertThat(dead.get(LONG).payload()).isEqualTo("a");
    }
    assertThat(handled).hasSize(4);
  }

  @Test
  void permanentFailuresAreNotRetried() throws Exception {
    io.miniredis.client.Queue<String> dead = queues.queue("dead", Codec.string());
    queue.create(QueueOptions.defaults().withDeadLetter("dead"));
    queue.put("a");
    try (Worker worker =
        Worker.builder(
                queue,
                job -> {
                  handled.add(job.payload());
                  throw new IllegalArgumentException("no number");
                })
            .retry(RetryPolicy.ofQueue().deadOn(IllegalArgumentException.class))
            .start()) {
      assertThat(dead.get(LONG).payload()).isEqualTo("a");
    }
    assertThat(handled).hasSize(1);
  }

  @Test
  void resultsWakeTheirWaiters() throws Exception {
    try (Worker worker =
        Worker.builder(queue, new NumberCodec(), job -> job.payload().length()).start()) {
      String id = queue.put("four");
      assertThat(queue.result(id, new NumberCodec(), LONG).orElseThrow()).isEqualTo(4);
    }
  }

  private static final class NumberCodec implements Codec<Integer> {
    @Override
    public byte[] encode(Integer number) {
      return number.toString().getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public Integer decode(byte[] bytes) {
      return Integer.valueOf(new String(bytes, StandardCharsets.UTF_8));
    }
  }

  @Test
  void queuesAreServedByPriority() throws Exception {
    io.miniredis.client.Queue<String> urgent = queues.queue("urgent", Codec.string());
    queue.putAll(List.of("a", "b"));
    urgent.putAll(List.of("c", "d"));
    try (Worker worker =
        Worker.builder(List.of(urgent, queue), job -> handled.add(job.payload()))
            .concurrency(1)
            .start()) {
      assertThat(queue.join(LONG)).isTrue();
      assertThat(urgent.join(LONG)).isTrue();
    }
    assertThat(handled).containsExactly("c", "d", "a", "b");
  }

  @Test
  void stopFinishesRunningJobsAndReleasesTheOthers() throws Exception {
    queue.putAll(jobs(6));
    CountDownLatch running = new CountDownLatch(2);
    CountDownLatch proceed = new CountDownLatch(1);
    Worker worker =
        Worker.builder(
                queue,
                job -> {
                  running.countDown();
                  proceed.await();
                  handled.add(job.payload());
                })
            .concurrency(2)
            .prefetch(2)
            .start();
    assertThat(running.await(60, TimeUnit.SECONDS)).isTrue();
    Await.until("jobs to be fetched ahead", () -> queueLength() == 2);
    Thread stopper = Background.start(worker::close);
    Await.until("the unstarted to be back", () -> queueLength() == 4);
    proceed.countDown();
    stopper.join();
    assertThat(worker.terminated()).isCompleted();
    assertThat(handled).containsExactlyInAnyOrder("job 0", "job 1");
    List<Job<String>> left = queue.getBatchNowait(10);
    assertThat(left).extracting(Job::payload).containsExactly("job 2", "job 3", "job 4", "job 5");
    assertThat(left).extracting(Job::deliveries).containsOnly(1);
  }

  @Test
  void handlersThatExceedTheStopTimeoutAreInterruptedAndTheirJobsReleased() throws Exception {
    queue.putAll(jobs(2));
    CountDownLatch running = new CountDownLatch(2);
    CountDownLatch never = new CountDownLatch(1);
    CountDownLatch interrupted = new CountDownLatch(2);
    Worker worker =
        Worker.builder(
                queue,
                job -> {
                  running.countDown();
                  try {
                    never.await();
                  } finally {
                    interrupted.countDown();
                  }
                })
            .start();
    assertThat(running.await(60, TimeUnit.SECONDS)).isTrue();
    assertThat(worker.stop(Duration.ofMillis(1))).isFalse();
    assertThat(interrupted.await(60, TimeUnit.SECONDS)).isTrue();
    assertThat(worker.terminated().get(60, TimeUnit.SECONDS)).isNull();
    List<Job<String>> left = queue.getBatchNowait(10);
    assertThat(left).extracting(Job::payload).containsExactlyInAnyOrder("job 0", "job 1");
    assertThat(left).extracting(Job::deliveries).containsOnly(1);
  }

  @Test
  void anIdleWorkerStopsAtOnceAndLeavesNothingAtTheServer() {
    Worker worker = Worker.builder(queue, job -> {}).start();
    server.awaitWaiting(1);
    worker.close();
    assertThat(worker.terminated()).isCompleted();
    assertThat(server.waiting()).isZero();
  }

  @Test
  void itEndsByItselfWhenItsQueueIsShutDownAndEmpty() throws Exception {
    List<Worker> workers = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      workers.add(Worker.builder(queue, job -> handled.add(job.payload())).start());
    }
    queue.putAll(jobs(10));
    queue.shutdown(false);
    for (Worker worker : workers) {
      worker.join();
    }
    assertThat(handled).containsExactlyInAnyOrderElementsOf(jobs(10));
  }

  @Test
  void itEndsByItselfWhenItsClientIsClosed() throws Exception {
    Worker worker = Worker.builder(queue, job -> handled.add(job.payload())).start();
    server.awaitWaiting(1);
    queues.close();
    worker.join();
    queues = server.connect();
  }

  @Test
  void anInterruptFlagLeftByAHandlerDoesNotReachTheNext() throws Exception {
    queue.putAll(List.of("a", "b"));
    try (Worker worker =
        Worker.builder(
                queue,
                job -> {
                  handled.add(job.payload() + Thread.currentThread().isInterrupted());
                  Thread.currentThread().interrupt();
                })
            .concurrency(1)
            .start()) {
      assertThat(queue.join(LONG)).isTrue();
    }
    assertThat(handled).containsExactly("afalse", "bfalse");
  }

  @Test
  void jobsThatFailAfterTheShutdownAreStillRetried() throws Exception {
    CountDownLatch proceed = new CountDownLatch(1);
    queue.put("a");
    Worker worker =
        Worker.builder(
                queue,
                job -> {
                  proceed.await();
                  handled.add("attempt " + job.deliveries());
                  if (job.deliveries() == 1) {
                    throw new IllegalStateException("not yet");
                  }
                })
            .concurrency(1)
            .retry(RetryPolicy.after(Duration.ZERO))
            .start();
    queue.shutdown(false);
    proceed.countDown();
    worker.join();
    assertThat(handled).containsExactly("attempt 1", "attempt 2");
  }

  @Test
  void aHandlerThatThrowsAnErrorEndsNeitherItsThreadNorTheWorker() throws Exception {
    queue.putAll(List.of("bad", "good"));
    try (Worker worker =
        Worker.builder(
                queue,
                job -> {
                  if (job.payload().equals("bad") && job.deliveries() == 1) {
                    throw new StackOverflowError();
                  }
                  handled.add(job.payload());
                })
            .concurrency(1)
            .retry(RetryPolicy.after(Duration.ZERO))
            .start()) {
      assertThat(queue.join(LONG)).isTrue();
    }
    assertThat(handled).containsExactlyInAnyOrder("good", "bad");
  }

  @Test
  void aJobDoneElsewhereDoesNotFailItsBatch() throws Exception {
    CountDownLatch proceed = new CountDownLatch(1);
    queue.putAll(jobs(20));
    AtomicInteger lost = new AtomicInteger();
    try (Worker worker =
        Worker.builder(
                queue,
                job -> {
                  proceed.await();
                  handled.add(job.payload());
                })
            .concurrency(20)
            .listener(
                new WorkerListener() {
                  @Override
                  public void leaseLost(Job<byte[]> job) {
                    lost.incrementAndGet();
                  }
                })
            .start()) {
      Await.until("the jobs to be taken", () -> queueLength() == 0);
      server.call("Q.DONE", "q", "7");
      server.call("Q.DONE", "q", "9");
      proceed.countDown();
      assertThat(queue.join(LONG)).isTrue();
    }
    assertThat(lost).hasValue(2);
  }

  @Test
  void theLeaseIsTakenFromTheQueue() throws Exception {
    queue.put("a");
    CountDownLatch proceed = new CountDownLatch(1);
    try (Worker worker =
        Worker.builder(queue.withLease(Duration.ofMinutes(7)), job -> proceed.await())
            .grace(Duration.ZERO)
            .start()) {
      Await.until("the job to be taken", () -> queueLength() == 0);
      assertThat(queue.admin().peek(JobState.LEASED, 0, 1).get(0).dueIn())
          .contains(Duration.ofMinutes(7));
      proceed.countDown();
    }
  }

  @Test
  void aWorkerRejectsAnAtMostOnceQueue() {
    assertThatThrownBy(() -> Worker.builder(queue.atMostOnce(), job -> {}))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("atMostOnce()");
  }
}

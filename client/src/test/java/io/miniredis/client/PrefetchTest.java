package io.miniredis.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.testkit.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what a {@link Worker} without a prefetch setting fetches ahead, as its jobs turn slow. */
@Timeout(120)
@Tag("slow")
class PrefetchTest {
  private static final Duration LONG = Duration.ofSeconds(60);

  private final TestServer server = new TestServer();
  private final MiniRedisQueues queues = server.connect();
  private final Queue<String> queue = queues.queue("q", Codec.string());
  private final List<String> started = Collections.synchronizedList(new ArrayList<>());
  private final CountDownLatch proceed = new CountDownLatch(1);
  private final List<Worker> workers = new ArrayList<>();
  private final AtomicInteger held = new AtomicInteger();
  private final AtomicInteger mostHeld = new AtomicInteger();

  private final WorkerListener counter =
      new WorkerListener() {
        @Override
        public void fetched(List<Job<byte[]>> jobs) {
          mostHeld.accumulateAndGet(held.addAndGet(jobs.size()), Math::max);
        }

        @Override
        public void done(Job<byte[]> job, Duration elapsed) {
          held.decrementAndGet();
        }

        @Override
        public void released(Job<byte[]> job) {
          held.decrementAndGet();
        }
      };

  @AfterEach
  void stop() {
    proceed.countDown();
    workers.forEach(Worker::close);
    queues.close();
    server.close();
  }

  private static List<String> jobs(String kind, int count) {
    return IntStream.range(0, count).mapToObj(i -> kind + " " + i).toList();
  }

  private void handle(Job<String> job) throws InterruptedException {
    started.add(job.payload());
    if (job.payload().startsWith("slow")) {
      proceed.await();
    }
  }

  private WorkerBuilder<String> worker(int concurrency) {
    return Worker.builder(queue, this::handle).concurrency(concurrency).listener(counter);
  }

  private void drain(WorkerBuilder<String> builder) throws InterruptedException {
    workers.add(builder.start());
    assertThat(queue.join(LONG)).isTrue();
  }

  private void awaitLeased(int jobs, String lastStarted) {
    Await.until(lastStarted + " to start", () -> started.contains(lastStarted));
    Await.until(jobs + " leased jobs", () -> queue.admin().info().leased() == jobs);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 10})
  void quickJobsArePrefetchedUpToTheBound(int concurrency) throws Exception {
    queue.putAll(jobs("quick", 5000));
    drain(worker(concurrency));
    assertThat(mostHeld.get()).isBetween(concurrency + 1, concurrency + 250);
  }

  @Test
  void largeJobsArePrefetchedUpToTwoMebibytes() throws Exception {
    queue.putAll(jobs("quick", 2000));
    queue.putAll(Collections.nCopies(40, "x".repeat(300_000)));
    AtomicInteger mostLarge = new AtomicInteger();
    Handler<String> handler =
        job -> {
          if (job.payload().length() > 100) {
            mostLarge.accumulateAndGet(held.get(), Math::max);
          }
        };
    drain(Worker.builder(queue, handler).concurrency(1).listener(counter));
    assertThat(mostLarge.get()).isBetween(1, 1 + 6);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 3})
  void anExplicitPrefetchIsObeyed(int prefetch) throws Exception {
    PutOptions fragile = PutOptions.defaults().withMaxDeliveries(2).withTtl(Duration.ofSeconds(5));
    queue.putAll(jobs("quick", 500), prefetch == 0 ? PutOptions.defaults() : fragile);
    drain(worker(2).prefetch(prefetch));
    assertThat(mostHeld).hasValue(2 + prefetch);
  }

  @ParameterizedTest
  @ValueSource(strings = {"LEASE 0", "MAXDELIVERIES 2", "MAXLEASED 50", "RATE 5000"})
  void nothingIsPrefetchedThatACrashWouldEndangerOrThatALimitCounts(String option)
      throws Exception {
    server.call((Object[]) ("Q.CREATE q " + option).split(" "));
    queue.putAll(jobs("quick", 500));
    drain(worker(2));
    assertThat(mostHeld).hasValue(2);
  }

  @Test
  void batchesAreNotPrefetched() throws Exception {
    queue.putAll(jobs("quick", 1000));
    drain(
        Worker.batchBuilder(queue, 5, Duration.ZERO, batch -> {}).concurrency(1).listener(counter));
    assertThat(mostHeld).hasValue(5);
  }

  @Test
  void whenJobsTurnSlowThePrefetchedOnesGoBackAndAnUrgentJobIsNext() throws Exception {
    queue.create(QueueOptions.defaults().withOrder(QueueOrder.PRIORITY));
    PutOptions normal = PutOptions.defaults().withPriority(5);
    queue.putAll(jobs("quick", 2000), normal);
    queue.putAll(jobs("slow", 10), normal);
    workers.add(worker(1).start());
    awaitLeased(1, "slow 0");
    Await.until("the others to stay in the queue", () -> queue.size() == 9);
    queue.put("urgent", PutOptions.defaults().withPriority(1));

    proceed.countDown();
    assertThat(queue.join(LONG)).isTrue();
    assertThat(started.subList(2000, 2004)).containsExactly("slow 0", "urgent", "slow 1", "slow 2");
    assertThat(queue.admin().info().totalDelivered()).isEqualTo(2011);
  }

  @Test
  void twoWorkersShareTenLongJobsAfterQuickOnes() throws Exception {
    workers.add(worker(5).start());
    workers.add(worker(5).start());
    queue.putAll(jobs("quick", 2000));
    assertThat(queue.join(LONG)).isTrue();
    server.awaitWaiting(2);

    queue.putAll(jobs("slow", 10));
    Await.until("all to run at once", () -> started.size() == 2010);
  }

  @Test
  void aWorkerThatStopsReturnsItsPrefetchedJobsInOrder() throws Exception {
    List<String> all = jobs("quick", 6000);
    queue.putAll(all);
    for (int round = 1; round <= 5; round++) {
      String last = "quick " + (1000 * round);
      CompletableFuture<Worker> worker = new CompletableFuture<>();
      Handler<String> handler =
          job -> {
            started.add(job.payload());
            if (job.payload().equals(last)) {
              worker.join().stopAsync();
            }
          };
      worker.complete(Worker.builder(queue, handler).concurrency(1).start());
      worker.join().join();
    }
    drain(worker(1));
    assertThat(started).isEqualTo(all);
  }

  @Test
  void orderedGroupsKeepTheirOrderAmongQuickAndSlowJobs() throws Exception {
    for (int group = 0; group < 100; group++) {
      queue.putAll(jobs("g" + group, 30), PutOptions.defaults().withGroup("g" + group));
    }
    Handler<String> handler =
        job -> {
          started.add(job.payload());
          if (job.payload().matches("g5\\d 20")) {
            Thread.sleep(150);
          }
        };
    workers.add(Worker.builder(queue, handler).concurrency(2).start());
    drain(Worker.builder(queue, handler).concurrency(2));
    for (int group = 0; group < 100; group++) {
      String name = "g" + group;
      assertThat(started.stream().filter(job -> job.startsWith(name + " ")))
          .containsExactlyElementsOf(jobs(name, 30));
    }
  }

  @Test
  void aWorkerEndsWhenItsQueueIsShutDownAndItsPrefetchedJobsAreDone() throws Exception {
    queue.putAll(jobs("quick", 2000));
    queue.putAll(jobs("slow", 5));
    queue.shutdown(false);
    Worker worker = worker(1).start();
    workers.add(worker);
    awaitLeased(1, "slow 0");
    proceed.countDown();
    worker.join();
    assertThat(started).hasSize(2005);
  }
}

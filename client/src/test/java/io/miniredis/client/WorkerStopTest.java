package io.miniredis.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.client.internal.queue.DefaultAsyncQueue;
import io.miniredis.server.faults.Fault;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.Sample;
import io.miniredis.testkit.TcpProxy;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The cases of stopping a worker or closing a client that {@link WorkerStopSweepTest} lacks. */
@Timeout(60)
class WorkerStopTest {
  private static final Duration LONG = Duration.ofMinutes(20);

  private final TestServer server = new TestServer();
  private final MiniRedisQueues queues = server.connect();
  private final Queue<String> queue = queues.queue("q", Codec.string());
  private final CompletableFuture<Worker> worker = new CompletableFuture<>();
  private final CountDownLatch running = new CountDownLatch(1);
  private final CountDownLatch proceed = new CountDownLatch(1);

  @AfterEach
  void stop() {
    proceed.countDown();
    queues.close();
    server.close();
  }

  private QueueInfo info() {
    try (MiniRedisQueues other = server.connect()) {
      return other.queue("q", Codec.string()).admin().info();
    }
  }

  private void block(Job<String> job) throws InterruptedException {
    running.countDown();
    proceed.await();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void handlersThatAllStopTheirWorkerOrCloseItsClientFinishTheirJobs(boolean closesClient)
      throws Exception {
    queue.putAll(List.of("a", "b", "c", "d", "e"));
    CyclicBarrier allRun = new CyclicBarrier(3);
    Handler<String> handler =
        job -> {
          allRun.await();
          (closesClient ? queues : worker.get()).close();
          allRun.await();
          queues.queue("later", Codec.string()).put("the client still works");
        };
    worker.complete(Worker.builder(queue, handler).concurrency(3).prefetch(2).grace(LONG).start());

    worker.get().join();

    assertThat(info())
        .extracting(QueueInfo::totalDone, QueueInfo::ready, QueueInfo::leased)
        .containsExactly(3L, 2L, 0L);
  }

  @ParameterizedTest
  @ValueSource(strings = {"stop", "close", "close of the client", "step in another thread"})
  void aHandlerThatStopsItsWorkerWithoutGraceFinishesAlone(String way) throws Exception {
    queue.putAll(List.of("caller", "bystander"));
    CountDownLatch interrupted = new CountDownLatch(1);
    Handler<String> handler =
        job -> {
          if (job.payload().equals("bystander")) {
            try {
              block(job);
            } finally {
              interrupted.countDown();
            }
          }
          running.await();
          switch (way) {
            case "stop" -> worker.get().stop(Duration.ZERO);
            case "close" -> worker.get().close();
            case "close of the client" -> queues.close();
            default -> CompletableFuture.runAsync(() -> job.steps().run("a", queues::close)).get();
          }
          interrupted.await();
          job.steps().run("last", () -> {});
        };
    Duration grace = way.equals("stop") ? LONG : Duration.ZERO;
    worker.complete(Worker.builder(queue, handler).concurrency(2).grace(grace).start());

    worker.get().join();

    assertThat(info()).extracting(QueueInfo::totalDone, QueueInfo::ready).containsExactly(1L, 1L);
  }

  @Test
  void aListenerMayStopTheWorkerWhileItGivesJobsBack() throws Exception {
    queue.put("a");
    WorkerListener listener =
        new WorkerListener() {
          @Override
          public void fetched(List<Job<byte[]>> jobs) {
            worker.join().close();
          }

          @Override
          public void released(Job<byte[]> job) {
            queues.close();
          }
        };
    worker.complete(Worker.builder(queue, this::block).listener(listener).grace(LONG).start());

    worker.get().join();

    assertThat(running.getCount()).isOne();
    assertThat(info().ready()).isOne();
  }

  /** Repeated, since the callback runs now in the worker's thread, now in the one that waits. */
  @RepeatedTest(20)
  void theEndOfOneWorkerMayCloseTheClientOfAnother() throws Exception {
    queue.put("a");
    Worker busy = Worker.builder(queue, this::block).grace(LONG).start();
    Worker idle = Worker.builder(queues.queue("other", Codec.string()), job -> {}).start();
    running.await();
    CompletableFuture<Void> closed = idle.terminated().thenRun(queues::close);
    idle.terminated().thenRun(() -> LockSupport.parkNanos(2_000_000)); // lets the waiter overtake

    idle.close();
    Await.until("the callback returns", closed::isDone);
    proceed.countDown();
    busy.join();

    assertThat(info().totalDone()).isOne();
  }

  @Test
  void theShortestGracePeriodAppliesAndEveryCallerLearnsOfIt() throws Exception {
    queue.put("a");
    Worker stopped = Worker.builder(queue, this::block).grace(LONG).start();
    running.await();
    CompletableFuture<Boolean> patient = stopped.stopAsync();

    assertThat(stopped.stop(Duration.ZERO)).isFalse();

    assertThat(patient.get()).isFalse();
  }

  @Test
  void aStopEndsAlthoughCallbacksBlockTheTimer() throws Exception {
    queue.put("a");
    Worker stopped = Worker.builder(queue, this::block).start();
    running.await();
    for (int i = 0; i < 4 * Runtime.getRuntime().availableProcessors(); i++) {
      DefaultAsyncQueue.of(queue)
          .client()
          .connections()
          .timer()
          .after(0, () -> Await.latch(proceed));
    }

    assertThat(stopped.stop(Duration.ofMillis(50))).isFalse();

    assertThat(stopped.terminated()).isDone();
  }

  @Test
  void aHookForADeadJobIsInterruptedAtTheEndOfTheGracePeriod() throws Exception {
    queue.put("a");
    CountDownLatch interrupted = new CountDownLatch(1);
    Handler<String> failing =
        job -> {
          throw new DoNotRetryException("no");
        };
    Worker.builder(queue, failing)
        .onDead((job, failure) -> {
          try {
            block(job);
          } catch (InterruptedException e) {
            interrupted.countDown();
          }
        })
        .grace(Duration.ZERO)
        .start();
    running.await();

    queues.close();

    interrupted.await();
  }

  @Test
  void aBatchThatFailsDuringTheStopDoesNotRunAgainInHalves() throws Exception {
    queue.putAll(List.of("a", "b", "c", "d"));
    List<Integer> sizes = new CopyOnWriteArrayList<>();
    BatchHandler<String> handler =
        batch -> {
          sizes.add(batch.jobs().size());
          worker.get().stopAsync();
          throw new IllegalStateException("a bad job");
        };
    worker.complete(Worker.batchBuilder(queue, 4, LONG, handler).start());

    worker.get().join();

    assertThat(sizes).containsExactly(4);
    assertThat(queue.getBatchNowait(4)).extracting(Job::deliveries).containsExactly(1, 1, 1, 1);
  }

  @Test
  void theJobOnItsWayToAGetGoesBackWhenTheClientCloses() throws Exception {
    queue.put("a");
    Fault slow = server.faults().on("Q.GET").replySlowly(1, LONG);
    CompletableFuture<Job<String>> get = queue.async().get();
    Await.until("the delivery", () -> queue.admin().info().leased() == 1);
    Fault unblock = server.faults().on("CLIENT UNBLOCK").replyInPieces(1);
    Thread closer = new Thread(queues::close);

    closer.start();
    Await.until("the close has begun", () -> unblock.hits() > 0 || !closer.isAlive());
    slow.close();
    closer.join();

    assertThatThrownBy(get::get).hasCauseInstanceOf(QueueConnectionException.class);
    assertThat(info().ready()).isOne();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theJobsOnTheirWayToAGetNowaitGoBackAfterACloseOrACancel(boolean closes) throws Exception {
    queue.putAll(List.of("a", "b"));
    Fault slow = server.faults().on("Q.GET").replySlowly(1, LONG);
    CompletableFuture<List<Job<String>>> get = queue.async().getBatchNowait(2);
    Await.until("the delivery", () -> info().leased() == 2);
    Thread ending = new Thread(closes ? queues::close : () -> get.cancel(false));

    ending.start();
    Await.until(
        "the end waits",
        () -> ending.getState() == Thread.State.TIMED_WAITING || !ending.isAlive());
    slow.close();
    ending.join();

    assertThat(get).isCompletedExceptionally();
    Await.until("the release", () -> info().ready() == 2);
  }

  @Test
  void aWorkerWhoseServerWasNeverReachableEnds() throws Exception {
    try (TcpProxy nowhere = new TcpProxy(1)) {
      MiniRedisQueues lazy = MiniRedisQueues.builder(nowhere.uri()).lazyConnect(true).build();
      Queue<String> unreachable = lazy.queue("q", Codec.string());
      unreachable.declare(it -> it.options(QueueOptions.defaults()));
      Worker undeclared = Worker.builder(unreachable, this::block).grace(LONG).start();
      Worker fetching =
          Worker.builder(lazy.queue("other", Codec.string()), this::block).grace(LONG).start();

      lazy.close();

      assertThat(undeclared.terminated()).isDone();
      assertThat(fetching.terminated()).isDone();
    }
  }

  @Test
  void theCloseOfAClientStopsAllItsWorkersTogether() throws Exception {
    CountDownLatch allRun = new CountDownLatch(40);
    queue.putAll(Collections.nCopies(200, "job"));
    for (int i = 0; i < 40; i++) {
      Handler<String> handler =
          job -> {
            allRun.countDown();
            proceed.await();
          };
      Worker.builder(queue, handler).concurrency(1).prefetch(2).grace(LONG).start();
    }
    allRun.await();
    Thread closer = new Thread(queues::close);

    closer.start();
    Await.until("the close waits", () -> closer.getState() == Thread.State.TIMED_WAITING);
    proceed.countDown();
    closer.join();

    assertThat(info())
        .extracting(QueueInfo::totalDone, QueueInfo::ready)
        .containsExactly(40L, 160L);
  }

  @Test
  void aClosedClientStartsNoWorker() {
    queues.close();

    assertThatThrownBy(Worker.builder(queue, this::block)::start)
        .isInstanceOf(QueueConnectionException.class)
        .hasMessage("the client is closed");
  }

  @Test
  @Tag("slow")
  void closingAClientWhileItConnectsLogsNoError() {
    Random random = new Random(Long.getLong("seed", 1));
    try (Logs logs = new Logs()) {
      for (int round = Sample.count(600); round > 0; round--) {
        try (MiniRedisQueues connecting = server.connect()) {
          for (int i = 0; i < 4; i++) {
            connecting.queue("q" + i, Codec.string()).async().get();
          }
          connecting.queue("q", Codec.string()).async().size();
          LockSupport.parkNanos(random.nextInt(1_500_000)); // varies the moment of the close
        }
      }
      assertThat(logs.text()).doesNotContain("RejectedExecutionException", "retrying");
    }
  }
}

package io.miniredis.spring.queue;

import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.client.MiniRedisQueues;
import io.miniredis.server.Deployment;
import io.miniredis.server.EmbeddedReplicationGroup;
import io.miniredis.server.MiniRedis;
import io.miniredis.server.Reply;
import io.miniredis.server.faults.Fault;
import io.miniredis.server.faults.Faults;
import io.miniredis.testkit.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.support.DefaultLifecycleProcessor;

/**
 * Ends an application's listeners in each way at each moment, and checks "Stopping" of the worker
 * rules against the server's state. The seed chooses the listeners' settings. The server's clock
 * stands still, so no lease expires, and a delayed reply waits until the test lets it go.
 */
@Timeout(120)
@Tag("slow")
class QueueWorkersStopSweepTest {
  private static final long SEED = Long.getLong("seed", 1);
  private static final Duration LONG = Duration.ofMinutes(20);

  enum Moment {
    CONNECTING,
    IDLE,
    FETCH_ON_ITS_WAY,
    BUSY,
    BATCH_FILLING,
    REFUSED,
    FAILOVER
  }

  /** Each is followed by the close of the context, which is also what SIGTERM causes. */
  enum Ending {
    NOTHING_ELSE,
    STOP,
    STOP_WITH_A_CALLBACK,
    STOP_IN_TWO_LISTENERS,
    CLIENT_CLOSE,
    INTERRUPT,
    TIMEOUT_OF_THE_SHUTDOWN_PHASE
  }

  static class Listeners implements DisposableBean {
    final List<String> started = new CopyOnWriteArrayList<>();
    final AtomicInteger returnedBeforeDestruction = new AtomicInteger();
    final CountDownLatch mayReturn = new CountDownLatch(1);
    final CompletableFuture<Runnable> command = new CompletableFuture<>();
    final CountDownLatch commandsWaiting = new CountDownLatch(2);
    final CountDownLatch commandsReturned = new CountDownLatch(2);
    volatile boolean destroyed;

    @QueueListener("q")
    void work(String payload) throws InterruptedException {
      started.add(payload);
      mayReturn.await();
      returnedBeforeDestruction.addAndGet(destroyed ? 0 : 1);
    }

    @QueueListener(value = "batches", batchSize = "10", batchWait = "20m")
    void batch(List<String> payloads) {
      started.addAll(payloads);
    }

    @QueueListener(value = "control", concurrency = "2")
    void control() throws Exception {
      commandsWaiting.countDown();
      command.get().run();
      commandsReturned.countDown();
    }

    @Override
    public void destroy() {
      destroyed = true;
    }
  }

  private final Set<Thread> threadsBefore = clientThreads();
  private final AnnotationConfigApplicationContext context =
      new AnnotationConfigApplicationContext();
  private final Listeners listeners = new Listeners();
  private final List<Fault> faults = new ArrayList<>();
  private final List<CompletableFuture<?>> calls = new ArrayList<>();
  private Deployment server;
  private QueueWorkers workers;
  private String queue = "q";
  private int jobs;

  static Stream<Arguments> everyEndingAtEveryMoment() {
    return Stream.of(Moment.values())
        .flatMap(moment ->
            Stream.of(Ending.values())
                // No listener runs before its worker has connected.
                .filter(
                    ending -> moment != Moment.CONNECTING || ending != Ending.STOP_IN_TWO_LISTENERS)
                .map(ending -> Arguments.of(moment, ending)));
  }

  @AfterEach
  void stop() {
    listeners.mayReturn.countDown();
    listeners.command.complete(() -> {});
    workers.destroy(); // no grace period after a failure
    context.close();
    server.close();
  }

  @ParameterizedTest
  @MethodSource("everyEndingAtEveryMoment")
  void theContractHolds(Moment moment, Ending ending) throws Exception {
    reach(moment, ending, new Random(SEED * 1000 + moment.ordinal() * 10L + ending.ordinal()));
    int startedBefore = listeners.started.size();

    CompletableFuture<?> failover =
        server instanceof EmbeddedReplicationGroup group
            ? inThread(group::failover)
            : CompletableFuture.completedFuture(null);
    end(ending);
    faults.forEach(Fault::close);
    boolean hasGrace = ending != Ending.INTERRUPT && ending != Ending.TIMEOUT_OF_THE_SHUTDOWN_PHASE;
    if (hasGrace) {
      listeners.mayReturn.countDown();
    }
    failover.get();
    Await.until("all calls return", () -> calls.stream().allMatch(CompletableFuture::isDone));
    calls.forEach(CompletableFuture::join);

    int done = hasGrace ? startedBefore : 0;
    assertThat(workers.isRunning()).isFalse();
    assertThat(listeners.started).hasSize(startedBefore);
    assertThat(listeners.returnedBeforeDestruction).hasValue(done);
    assertThat(info(queue, "leased")).as("leased jobs").isZero();
    assertThat(info(queue, "total-done")).as("done jobs").isEqualTo(done);
    assertThat(server.execute("Q.PEEK", queue, "STATE", "READY", "0", "100").list())
        .hasSize(jobs - done)
        .allSatisfy(job -> assertThat(field(job, "deliveries")).as("attempts").isZero());
    assertThat(info("control", "total-done"))
        .isEqualTo(ending == Ending.STOP_IN_TWO_LISTENERS ? 2 : 0);
    Await.until("no thread remains", () -> threadsBefore.containsAll(clientThreads()));
    for (MiniRedis node : server.nodes()) {
      Await.until(
          "no connection remains",
          () -> !node.execute("CLIENT", "LIST").text().contains("Lettuce"));
    }
  }

  private void reach(Moment moment, Ending ending, Random random) {
    server =
        moment == Moment.FAILOVER
            ? MiniRedis.replicationGroup(3).start()
            : MiniRedis.builder().port(0).start();
    server.clock().freeze();
    int concurrency = 1 + random.nextInt(4);
    if (ending == Ending.STOP_IN_TWO_LISTENERS) {
      server.execute("Q.PUT", "control", "stop");
      server.execute("Q.PUT", "control", "stop");
    }
    BooleanSupplier reached =
        switch (moment) {
          case CONNECTING -> {
            put(30);
            Fault slow = faults().on("CLIENT ID").delay(LONG);

            faults.add(slow);
            yield () -> slow.hits() > 0;
          }
          case IDLE -> () -> info(queue, "waiting-gets") == 1;
          case FETCH_ON_ITS_WAY -> {
            put(30);
            faults.add(faults().on("Q.GET").key(queue).replySlowly(1 + random.nextInt(20), LONG));
            yield () -> info(queue, "leased") > 0;
          }
          case BUSY, FAILOVER -> {
            put(30);
            yield () -> listeners.started.size() == concurrency;
          }
          case BATCH_FILLING -> {
            queue = "batches";
            put(1 + random.nextInt(9));
            yield () -> info(queue, "leased") == jobs;
          }
          case REFUSED -> {
            put(30);
            String error = random.nextBoolean() ? "WRONGTYPE no" : "NOPERM no";
            Fault refusal = faults().on("Q.GET").key(queue).error(error);
            yield () -> refusal.hits() > 0;
          }
        };
    TestPropertyValues.of(
            "spring.data.redis.url=" + server.uri(),
            "spring.threads.virtual.enabled=" + random.nextBoolean(),
            "mini-redis.queue.defaults.grace=20m",
            "mini-redis.queue.listeners.q.concurrency=" + concurrency,
            "mini-redis.queue.listeners.q.prefetch=" + random.nextInt(20))
        .applyTo(context);
    DefaultLifecycleProcessor lifecycle = new DefaultLifecycleProcessor();
    lifecycle.setTimeoutPerShutdownPhase(
        ending == Ending.TIMEOUT_OF_THE_SHUTDOWN_PHASE ? 10 : LONG.toMillis());
    context.registerBean("lifecycleProcessor", DefaultLifecycleProcessor.class, () -> lifecycle);
    context.registerBean(Listeners.class, () -> listeners);
    context.register(QueueAutoConfiguration.class);
    context.refresh();
    workers = context.getBean(QueueWorkers.class);
    Await.until("the moment", reached);
  }

  /** Returns once the close of the context has begun. */
  private void end(Ending ending) {
    switch (ending) {
      case STOP -> untilItWaits(workers::stop);
      case STOP_WITH_A_CALLBACK -> {
        CompletableFuture<Void> called = new CompletableFuture<>();
        calls.add(called);
        workers.stop(() -> called.complete(null));
      }
      case STOP_IN_TWO_LISTENERS -> {
        Await.latch(listeners.commandsWaiting);
        listeners.command.complete(workers::stop);
        Await.until("both calls return", () -> listeners.commandsReturned.getCount() == 0);
      }
      case CLIENT_CLOSE -> untilItWaits(context.getBean(MiniRedisQueues.class)::close);
      case NOTHING_ELSE, INTERRUPT, TIMEOUT_OF_THE_SHUTDOWN_PHASE -> {}
    }
    Thread closer = untilItWaits(context::close);
    if (ending == Ending.INTERRUPT) {
      closer.interrupt();
    }
  }

  private Thread untilItWaits(Runnable call) {
    CompletableFuture<Thread> caller = new CompletableFuture<>();
    CompletableFuture<Void> done =
        inThread(() -> {
          caller.complete(Thread.currentThread());
          call.run();
        });
    calls.add(done);
    Await.until(
        "the call waits",
        () -> done.isDone() || caller.join().getState() == Thread.State.TIMED_WAITING);
    return caller.join();
  }

  private static CompletableFuture<Void> inThread(Runnable call) {
    return CompletableFuture.runAsync(call, task -> new Thread(task, "caller").start());
  }

  private static Set<Thread> clientThreads() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(
            thread -> thread.getName().matches("(lettuce|mini-redis-(worker|dns|close|timer)).*"))
        .collect(toSet());
  }

  private void put(int count) {
    for (; jobs < count; jobs++) {
      server.execute("Q.PUT", queue, "job " + jobs);
    }
  }

  private Faults faults() {
    return ((MiniRedis) server).faults();
  }

  private long info(String name, String field) {
    return field(server.execute("Q.INFO", name), field);
  }

  private static long field(Reply map, String name) {
    List<Reply> pairs = map.list();
    for (int i = 0; i < pairs.size(); i += 2) {
      if (name.equals(pairs.get(i).text())) {
        return pairs.get(i + 1).number();
      }
    }
    throw new AssertionError(name + " is not in " + map);
  }
}

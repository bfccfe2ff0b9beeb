package io.miniredis.client;

import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.Deployment;
import io.miniredis.server.EmbeddedReplicationGroup;
import io.miniredis.server.MiniRedis;
import io.miniredis.server.Reply;
import io.miniredis.server.faults.Fault;
import io.miniredis.server.faults.Faults;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.Sample;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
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

/**
 * Ends a worker in each way at each moment, and checks "Stopping" of the worker rules against the
 * server's state. The seed chooses the worker's settings. The server's clock stands still, so no
 * lease expires, and a delayed reply waits until the test lets it go.
 */
@Timeout(120)
@Tag("slow")
class WorkerStopSweepTest {
  private static final long SEED = Long.getLong("seed", 1);
  private static final Duration LONG = Duration.ofMinutes(20);

  enum Moment {
    CONNECTING,
    IDLE,
    FETCH_ON_ITS_WAY,
    FETCH_WITHOUT_LEASES_ON_ITS_WAY,
    BUSY,
    WORKING_OFF_A_BACKLOG,
    BATCH_FILLING,
    REFUSED,
    FAILOVER
  }

  enum Ending {
    STOP,
    STOP_ASYNC,
    STOP_IN_A_HANDLER,
    CLIENT_CLOSE,
    CLIENT_CLOSE_IN_A_HANDLER,
    CLIENT_CLOSE_IN_A_CALLBACK,
    CLIENT_CLOSE_WHILE_INTERRUPTED,
    SEVERAL_AT_ONCE
  }

  private final Set<Thread> threadsBefore = clientThreads();
  private final List<String> started = new CopyOnWriteArrayList<>();
  private final AtomicInteger returned = new AtomicInteger();
  private final CountDownLatch mayReturn = new CountDownLatch(1);
  private final List<Fault> faults = new ArrayList<>();
  private final List<CompletableFuture<?>> calls = new ArrayList<>();
  private Random random;
  private Deployment server;
  private MiniRedisQueues queues;
  private Worker worker;
  private Duration grace = LONG;
  private int concurrency;
  private int jobs;

  static Stream<Arguments> everyEndingAtEveryMoment() {
    return Stream.of(Moment.values())
        .flatMap(moment -> Stream.of(Ending.values()).map(ending -> Arguments.of(moment, ending)));
  }

  static Stream<Ending> endings() {
    return Sample.of(Stream.of(Ending.values()));
  }

  @AfterEach
  void stop() {
    mayReturn.countDown();
    Thread.currentThread().interrupt(); // no grace period after a failure
    queues.close();
    Thread.interrupted();
    server.close();
  }

  @ParameterizedTest
  @MethodSource("everyEndingAtEveryMoment")
  void theContractHolds(Moment moment, Ending ending) throws Exception {
    start(moment, ending);
    Runnable beginStop = prepare(ending);
    reach(moment);

    CompletableFuture<?> failover =
        server instanceof EmbeddedReplicationGroup group
            ? inThread(group::failover)
            : CompletableFuture.completedFuture(null);
    beginStop.run();
    int startedBefore = started.size();
    faults.forEach(Fault::close);
    boolean hasGrace = ending != Ending.CLIENT_CLOSE_WHILE_INTERRUPTED;
    if (hasGrace) {
      mayReturn.countDown();
    }
    failover.get();
    awaitTheEnd(ending);

    if (moment == Moment.FETCH_WITHOUT_LEASES_ON_ITS_WAY) {
      Await.until("all delivered jobs have run", () -> started.size() == jobs - info("ready"));
      return;
    }
    // Under full load, each thread may be between the last check and the handler's first line.
    int beingCalled = moment == Moment.WORKING_OFF_A_BACKLOG ? concurrency : 0;
    assertThat(started)
        .doesNotHaveDuplicates()
        .hasSizeLessThanOrEqualTo(startedBefore + beingCalled);
    assertThat(info("leased")).as("leased jobs").isZero();
    assertThat(info("total-done") + info("ready")).as("done and ready jobs").isEqualTo(jobs);
    if (hasGrace) {
      assertThat(info("total-done")).as("done jobs").isEqualTo(started.size());
    } else {
      assertThat(info("total-done")).as("done jobs").isLessThanOrEqualTo(returned.get());
    }
    for (Reply job : server.execute("Q.PEEK", "q", "STATE", "READY", "0", "1000").list()) {
      assertThat(field(job, "deliveries")).as("attempts of a waiting job").isZero();
    }
  }

  @ParameterizedTest
  @MethodSource("endings")
  void withoutAServerTheStopStillEnds(Ending ending) throws Exception {
    grace = Duration.ofMillis(50);
    start(Moment.BUSY, ending);
    Runnable beginStop = prepare(ending);
    reach(Moment.BUSY);
    List<Runnable> events = Arrays.asList(beginStop, ((MiniRedis) server)::takeDown);
    Collections.shuffle(events, random);

    events.forEach(Runnable::run);
    awaitTheEnd(ending);

    assertThat(started).hasSize(concurrency);
  }

  private void start(Moment moment, Ending ending) {
    random = new Random(SEED * 1000 + moment.ordinal() * 10L + ending.ordinal());
    concurrency = 1 + random.nextInt(4);
    server =
        moment == Moment.FAILOVER
            ? MiniRedis.replicationGroup(3).start()
            : MiniRedis.builder().port(0).start();
    server.clock().freeze();
    String lease = moment == Moment.FETCH_WITHOUT_LEASES_ON_ITS_WAY ? "0" : "600000";
    server.execute("Q.CREATE", "q", "LEASE", lease);
    queues =
        MiniRedisQueues.connect(
            server instanceof EmbeddedReplicationGroup group ? group.sentinelUri() : server.uri());
  }

  private void reach(Moment moment) {
    Queue<String> queue = queues.queue("q", Codec.string());
    int prefetch = random.nextInt(20);
    WorkerBuilder<String> builder = Worker.builder(queue, this::handle).prefetch(prefetch);
    switch (moment) {
      case CONNECTING -> {
        put(30);
        faults.add(faults().on(random.nextBoolean() ? "HELLO" : "CLIENT ID").delay(LONG));
        startUntil(builder, () -> faults.get(0).hits() > 0);
      }
      case IDLE -> startUntil(builder, () -> info("waiting-gets") == 1);
      case FETCH_ON_ITS_WAY, FETCH_WITHOUT_LEASES_ON_ITS_WAY -> {
        put(30);
        if (moment == Moment.FETCH_WITHOUT_LEASES_ON_ITS_WAY) {
          mayReturn.countDown();
        }
        faults.add(faults().on("Q.GET").key("q").replySlowly(1 + random.nextInt(20), LONG));
        startUntil(builder, () -> info("ready") < jobs);
      }
      case BUSY, FAILOVER -> {
        put(30);
        startUntil(builder, () -> started.size() == concurrency);
      }
      case WORKING_OFF_A_BACKLOG -> {
        put(600);
        mayReturn.countDown();
        int done = 1 + random.nextInt(200);
        startUntil(
            random.nextBoolean() ? builder : Worker.builder(queue, this::handle),
            () -> started.size() >= done);
      }
      case BATCH_FILLING -> {
        put(1 + random.nextInt(9));
        CountDownLatch fetched = new CountDownLatch(1);
        WorkerListener listener =
            new WorkerListener() {
              @Override
              public void fetched(List<Job<byte[]>> batch) {
                fetched.countDown();
              }
            };
        startUntil(
            Worker.batchBuilder(queue, 10, LONG, batch -> started.addAll(batch.payloads()))
                .listener(listener),
            () -> fetched.getCount() == 0);
      }
      case REFUSED -> {
        put(30);
        String error = List.of("WRONGTYPE no", "NOPERM no", "LOADING no").get(random.nextInt(3));
        Fault refusal = faults().on("Q.GET").key("q").error(error);
        int refusals = 1 + random.nextInt(3);
        startUntil(builder, () -> refusal.hits() >= refusals);
      }
    }
  }

  private void startUntil(WorkerBuilder<String> builder, BooleanSupplier reached) {
    worker =
        builder.concurrency(concurrency).virtualThreads(random.nextBoolean()).grace(grace).start();
    Await.until("the moment", reached);
  }

  private void handle(Job<String> job) throws InterruptedException {
    started.add(job.payload());
    mayReturn.await();
    returned.incrementAndGet();
  }

  /** Returns an action that returns once the stop has begun. */
  private Runnable prepare(Ending ending) {
    return switch (ending) {
      case STOP -> () -> untilItWaits(() -> worker.close());
      case STOP_ASYNC -> () -> calls.add(worker.stopAsync());
      case STOP_IN_A_HANDLER -> inAHandler(() -> worker.close());
      case CLIENT_CLOSE -> () -> untilItWaits(queues::close);
      case CLIENT_CLOSE_IN_A_HANDLER -> inAHandler(queues::close);
      case CLIENT_CLOSE_IN_A_CALLBACK -> inACallback(queues::close);
      case CLIENT_CLOSE_WHILE_INTERRUPTED -> () -> untilItWaits(this::closeWhileInterrupted);
      case SEVERAL_AT_ONCE ->
          () -> {
            calls.add(inThread(queues::close));
            calls.add(inThread(() -> worker.close()));
            calls.add(inThread(queues::close));
            untilItWaits(() -> worker.close());
          };
    };
  }

  private void closeWhileInterrupted() {
    Thread.currentThread().interrupt();
    queues.close();
    assertThat(Thread.interrupted()).as("the interrupt stays set").isTrue();
  }

  /**
   * Makes the call in a handler of another worker. The call must return although jobs still run.
   */
  private Runnable inAHandler(Runnable call) {
    CountDownLatch running = new CountDownLatch(1);
    CountDownLatch go = new CountDownLatch(1);
    CountDownLatch hasReturned = new CountDownLatch(1);
    server.execute("Q.PUT", "control", "stop");
    Handler<String> handler =
        job -> {
          running.countDown();
          go.await();
          call.run();
          hasReturned.countDown();
        };
    Worker.builder(queues.queue("control", Codec.string()), handler)
        .concurrency(1)
        .prefetch(0)
        .grace(grace)
        .start();
    Await.latch(running);
    // Else the worker under test would reuse the idle connection, and never be connecting.
    occupyAConnection();
    return () -> {
      go.countDown();
      Await.until("the call returns", () -> hasReturned.getCount() == 0);
    };
  }

  /** Makes the call on a thread of the client, which it needs to end its workers. */
  private Runnable inACallback(Runnable call) {
    return () -> {
      CompletableFuture<?> timedOut =
          queues.queue("empty", Codec.string()).async().get(Duration.ofMillis(50));
      Thread caller = Thread.currentThread();
      CompletableFuture<Boolean> onClientThread =
          timedOut.handle((job, problem) -> {
            boolean isCallback = !Thread.currentThread().equals(caller);
            if (isCallback) {
              call.run();
            }
            return isCallback;
          });
      Await.until("the call returns", onClientThread::isDone);
      if (!onClientThread.join()) { // the future had failed before the callback was added
        inACallback(call).run();
      }
    };
  }

  private void occupyAConnection() {
    server.execute("Q.CREATE", "empty");
    CompletableFuture<?> get = queues.queue("empty", Codec.string()).async().get();
    calls.add(get.exceptionally(closed -> null));
    Await.until("a get", () -> field(server.execute("Q.INFO", "empty"), "waiting-gets") == 1);
  }

  private void untilItWaits(Runnable call) {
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
  }

  private static CompletableFuture<Void> inThread(Runnable call) {
    return CompletableFuture.runAsync(call, task -> new Thread(task, "caller").start());
  }

  private void awaitTheEnd(Ending ending) throws Exception {
    Await.until("the worker has ended", () -> worker.terminated().isDone());
    worker.join();
    if (Set.of(Ending.STOP, Ending.STOP_ASYNC, Ending.STOP_IN_A_HANDLER).contains(ending)) {
      queues.close();
    }
    for (CompletableFuture<?> call : calls) {
      call.get();
    }
    Await.until("no thread remains", () -> threadsBefore.containsAll(clientThreads()));
    for (MiniRedis node : server.nodes()) {
      Await.until(
          "no connection remains",
          () -> node.isDown() || !node.execute("CLIENT", "LIST").text().contains("Lettuce"));
    }
  }

  private static Set<Thread> clientThreads() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(
            thread -> thread.getName().matches("(lettuce|mini-redis-(worker|dns|close|timer)).*"))
        .collect(toSet());
  }

  private void put(int count) {
    for (; jobs < count; jobs++) {
      server.execute("Q.PUT", "q", "job " + jobs);
    }
  }

  private Faults faults() {
    return ((MiniRedis) server).faults();
  }

  private long info(String name) {
    return field(server.execute("Q.INFO", "q"), name);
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

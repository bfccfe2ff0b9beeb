package io.miniredis.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.client.internal.Background;
import io.miniredis.testkit.TcpProxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * Runs producers and workers on one queue while connections are cut, workers hang, die and freeze,
 * the server is killed or rewrites its file, and its clock jumps. At the end it lets all jobs
 * finish and checks that none was lost.
 */
final class ChaosRound {
  private static final Duration LEASE = Duration.ofSeconds(2);

  private static final int RATE = 40;
  private static final int WINDOW = 100;

  private final ChaosServer server;
  private final TcpProxy network;
  private final String name;
  private final Random random;
  private final ChaosCounts counts;
  private final boolean deadLetters;
  private final boolean rateLimited;
  private final Set<Long> deliveryNumbers = ConcurrentHashMap.newKeySet();
  private final int maxDeliveries;
  private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
  private final Map<String, AtomicInteger> successes = new ConcurrentHashMap<>();
  private final Set<String> handledDeliveries = ConcurrentHashMap.newKeySet();
  private final Set<String> releasedWhileRunning = ConcurrentHashMap.newKeySet();
  private final AtomicInteger timeouts = new AtomicInteger(); // some handlers had just finished
  private final Set<String> handledTwice = ConcurrentHashMap.newKeySet();
  private final List<MiniRedisQueues> clients = new ArrayList<>();
  private final List<TcpProxy> lines = new ArrayList<>();
  private final List<Program> workers = new ArrayList<>();
  private volatile boolean producing = true;

  ChaosRound(ChaosServer server, String name, long seed, ChaosCounts counts) {
    this.server = server;
    this.network = server.network;
    this.name = name;
    this.random = new Random(seed);
    this.counts = counts;
    this.rateLimited = seed % 2 == 0;
    this.deadLetters = random.nextBoolean();
    this.maxDeliveries = random.nextInt(3) == 0 ? 0 : 2 + random.nextInt(3);
  }

  void run() throws InterruptedException {
    create();
    List<Thread> producers = new ArrayList<>();
    int many = 1 + random.nextInt(3);
    for (int i = 0; i < many; i++) {
      producers.add(startProducer(i, random.nextLong()));
    }
    for (int i = 1 + random.nextInt(3); i > 0; i--) {
      workers.add(startWorker(random.nextLong()));
    }
    for (int steps = 5 + random.nextInt(15); steps > 0; steps--) {
      LockSupport.parkNanos(random.nextInt(5_000_000));
      strike();
    }
    network.resume();
    producing = false;
    for (Thread producer : producers) {
      producer.interrupt();
      producer.join();
    }
    finish();
    clients.forEach(MiniRedisQueues::close);
    lines.forEach(TcpProxy::close);
    makeUpAccounts();
  }

  private void create() {
    List<Object> words =
        new ArrayList<>(List.of("Q.CREATE", name, "DEDUP", Duration.ofDays(2).toMillis()));
    words.addAll(List.of("ORDER", QueueOrder.values()[random.nextInt(3)]));
    words.addAll(List.of("MAXSIZE", random.nextBoolean() ? 0 : 1 + random.nextInt(20)));
    if (maxDeliveries > 0) {
      words.addAll(List.of("MAXDELIVERIES", maxDeliveries));
    }
    if (deadLetters) {
      words.addAll(List.of("DEADLETTER", name + "-dead"));
    }
    if (random.nextBoolean()) {
      words.addAll(List.of("BACKOFF", 1 + random.nextInt(500)));
    }
    if (random.nextInt(4) == 0) {
      words.addAll(List.of("MAXLEASED", 4 + random.nextInt(8)));
    }
    if (rateLimited) {
      words.addAll(
          List.of("RATE", RATE, "RATEWINDOW", WINDOW, "GROUPRATE", 2, "GROUPWINDOW", WINDOW));
    }
    server.call(words.toArray());
  }

  private MiniRedisQueues connect(TcpProxy line) {
    while (true) {
      try {
        MiniRedisQueues client = MiniRedisQueues.connect(line.uri() + "?timeout=5s");
        clients.add(client);
        return client;
      } catch (QueueConnectionException cut) {
        counts.cuts.increment();
      }
    }
  }

  private Thread startProducer(int number, long seed) {
    Queue<String> queue = connect(network).queue(name, Codec.string());
    return Background.start(() -> produce(queue, number, new Random(seed)));
  }

  private void produce(Queue<String> queue, int number, Random mine) {
    for (int i = 0; producing; i++) {
      String payload = number + "/" + i;
      try {
        put(queue, payload, mine);
        counts.put.increment();
      } catch (QueueFullException full) {
        counts.refused.increment();
      } catch (InterruptedException end) {
        counts.refused.increment();
        return;
      } catch (QueueException unknown) {
        counts.unknown.increment();
      }
    }
  }

  private void put(Queue<String> queue, String payload, Random mine) throws InterruptedException {
    PutOptions options =
        mine.nextInt(4) == 0
            ? PutOptions.defaults().withDelay(Duration.ofMillis(mine.nextInt(3000)))
            : PutOptions.defaults();
    if (mine.nextInt(4) == 0) {
      options = options.withGroup("tenant-" + mine.nextInt(50));
    }
    switch (mine.nextInt(4)) {
      case 0 -> {
        List<String> batch = List.of(payload, payload + "/second");
        queue.putAllNowait(batch, options);
        acknowledged.addAll(batch);
        return;
      }
      case 1 -> putUntilAcknowledged(queue, payload, options.withId(payload));
      case 2 -> queue.put(payload, options, Duration.ofMillis(mine.nextInt(10)));
      default -> queue.put(payload, options);
    }
    acknowledged.add(payload);
  }

  /** Repeats a put whose reply was lost; the queue takes the job once. */
  private static void putUntilAcknowledged(Queue<String> queue, String payload, PutOptions options)
      throws InterruptedException {
    while (true) {
      try {
        queue.put(payload, options);
        return;
      } catch (QueueConnectionException lost) {
        queue.size(); // waits for the connection
      }
    }
  }

  /** A worker with a client and a network connection of its own. */
  private record Program(TcpProxy line, MiniRedisQueues client, Worker worker) {}

  private Program startWorker(long seed) {
    TcpProxy line = new TcpProxy(network.port());
    lines.add(line);
    MiniRedisQueues client = connect(line);
    Random mine = new Random(seed);
    Queue<String> queue = client.queue(name, Codec.string());
    WorkerBuilder<String> builder = Worker.builder(queue, job -> handle(queue, job, mine));
    if (mine.nextBoolean()) { // otherwise it prefetches automatically
      builder.prefetch(mine.nextInt(10));
    }
    return new Program(
        line,
        client,
        builder
            .concurrency(1 + mine.nextInt(8))
            .lease(LEASE)
            .timeLimit(Duration.ofMillis(50))
            .retry((deliveries, failure) -> {
              if (failure instanceof TimeoutException) {
                timeouts.incrementAndGet();
              }
              return FailOptions.defaults();
            })
            .listener(
                new WorkerListener() {
                  @Override
                  public void released(Job<byte[]> job) {
                    releasedWhileRunning.add(job.id());
                  }
                })
            .start());
  }

  private void handle(Queue<String> queue, Job<String> job, Random mine) throws Exception {
    deliveryNumbers.add(job.deliveryId());
    int what;
    synchronized (mine) {
      what = mine.nextInt(10);
    }
    if (what == 0) {
      Thread.sleep(1); // lets an interrupt find it
    }
    if (what == 1) {
      throw new IllegalStateException("an attempt that failed");
    }
    if (what == 3) {
      queue.progress(job, 50, "half");
    }
    if (what == 2) {
      Thread.sleep(Long.MAX_VALUE); // until the time limit interrupts it
    }
    if (!handledDeliveries.add(job.id() + " " + job.deliveries() + " " + job.payload())) {
      handledTwice.add(job.id());
    }
    successes.computeIfAbsent(job.payload(), payload -> new AtomicInteger()).incrementAndGet();
  }

  private void strike() throws InterruptedException {
    switch (random.nextInt(24)) {
      case 0 -> {
        server.kill();
        counts.restarts.increment();
      }
      case 18, 19 -> {
        int hours = random.nextInt(-5, 6);
        server.jump(Duration.ofHours(hours));
        counts.jumps.increment();
      }
      case 20 -> {
        server.rewrite();
        counts.rewrites.increment();
      }
      case 21, 22 -> {
        freeze(workers.get(random.nextInt(workers.size())));
        counts.freezes.increment();
      }
      case 1, 2 -> {
        network.cut();
        counts.cuts.increment();
      }
      case 3, 4, 5, 6 -> {
        network.cutOne(random.nextInt(1000));
        counts.cuts.increment();
      }
      case 7, 8 -> {
        network.hold();
        LockSupport.parkNanos(random.nextInt(10_000_000));
        network.resume();
        counts.pauses.increment();
      }
      case 9, 10 -> {
        server.advance(Duration.ofMillis(random.nextInt(3000)));
        counts.leaps.increment();
      }
      case 11, 12 -> {
        kill(random.nextInt(workers.size()));
        counts.kills.increment();
      }
      case 13, 14 -> {
        int which = random.nextInt(workers.size());
        workers.get(which).worker.stop(Duration.ofMillis(random.nextInt(20)));
        workers.set(which, startWorker(random.nextLong()));
        counts.stops.increment();
      }
      default -> server.advance(Duration.ofMillis(random.nextInt(100)));
    }
  }

  /** Separates a worker from the server for longer than its leases. */
  private void freeze(Program program) {
    program.line.hold();
    server.advance(LEASE.multipliedBy(2));
    LockSupport.parkNanos(random.nextInt(20_000_000));
    program.line.resume();
  }

  /** Kills the client: its jobs stay leased until the leases expire. */
  private void kill(int which) {
    workers.get(which).client.close();
    workers.set(which, startWorker(random.nextLong()));
  }

  /** Advances the clock until no job is unfinished. */
  private void finish() throws InterruptedException {
    long end = System.nanoTime() + Duration.ofSeconds(20).toNanos();
    while (fact("unfinished") > 0) {
      server.advance(untilNextJob());
      LockSupport.parkNanos(1_000_000);
      if (System.nanoTime() > end) {
        throw new AssertionError(
            "jobs do not come to an end: "
                + server.call("Q.INFO", name)
                + server.call("Q.PEEK", name, "STATE", "LEASED", 0, 3)
                + server.call("Q.PEEK", name, "STATE", "DELAYED", 0, 3));
      }
    }
    for (Program program : workers) {
      program.worker.stop(Duration.ofSeconds(10));
    }
  }

  /** A step of time; a long one if all jobs are delayed, as jumps of the clock can do by hours. */
  private Duration untilNextJob() {
    List<?> delayed = (List<?>) server.call("Q.PEEK", name, "STATE", "DELAYED", 0, 1);
    if (delayed.isEmpty() || fact("unfinished") > fact("delayed")) {
      return Duration.ofMillis(100);
    }
    List<?> facts = (List<?>) delayed.get(0);
    return Duration.ofMillis(100 + (Long) facts.get(facts.indexOf("due-in") + 1));
  }

  private void makeUpAccounts() {
    Set<String> lost = new HashSet<>(acknowledged);
    lost.removeAll(successes.keySet());
    Set<String> dead = deadPayloads();
    lost.removeAll(dead);
    long duplicates =
        successes.values().stream().mapToLong(times -> times.get() - 1).filter(n -> n > 0).sum();
    long expired = fact("total-expired");
    counts.acknowledged.add(acknowledged.size());
    counts.dead.add(dead.size());
    counts.lost.add(lost.size());
    counts.duplicates.add(duplicates);
    counts.expired.add(expired);
    assertThat(lost).as("acknowledged, and neither done nor dead").isEmpty();
    handledTwice.removeAll(releasedWhileRunning); // the handler finished nevertheless
    assertThat(handledTwice).as("handled twice in one delivery").isEmpty();
    assertThat(duplicates)
        .as("duplicates, of leases that ran out, jobs given back, and handlers that took too long")
        .isLessThanOrEqualTo(expired + releasedWhileRunning.size() + timeouts.get());
    List<Long> ticks = deliveryNumbers.stream().map(number -> number / 1000).sorted().toList();
    for (int i = RATE; rateLimited && i < ticks.size(); i++) {
      assertThat(ticks.get(i) - ticks.get(i - RATE))
          .as("the time for more than RATE jobs")
          .isGreaterThanOrEqualTo(WINDOW);
    }
    server.call("DEL", name, name + "-dead");
  }

  private Set<String> deadPayloads() {
    Set<String> payloads = new HashSet<>();
    String where = deadLetters ? name + "-dead" : name;
    String state = deadLetters ? "READY" : "DEAD";
    for (Object job : (List<?>) server.call("Q.PEEK", where, "STATE", state, 0, 1_000_000)) {
      List<?> facts = (List<?>) job;
      assertThat(facts.get(facts.indexOf("error") + 1)).as("the reason of %s", job).isNotNull();
      payloads.add((String) facts.get(facts.indexOf("payload") + 1));
    }
    return payloads;
  }

  private long fact(String fact) {
    List<?> facts = (List<?>) server.call("Q.INFO", name);
    return (Long) facts.get(facts.indexOf(fact) + 1);
  }
}

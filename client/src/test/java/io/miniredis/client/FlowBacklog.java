package io.miniredis.client;

import io.miniredis.testkit.Await;
import io.miniredis.testkit.ChildProcess;
import io.miniredis.testkit.Directories;
import io.miniredis.testkit.FreePorts;
import io.miniredis.testkit.Launcher;
import io.miniredis.testkit.TestClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Drains a backlog of flows beside a plain queue, with the defaults of queues and workers. {@code
 * integration-tests/scripts/flow-backlog} runs it on server processes.
 */
final class FlowBacklog {
  /** What {@code bin/mini-redis} chooses in a container with 256 MiB. */
  private static final String CONTAINER_FLAGS =
      "-Xmx120m -Dmini-redis.fitting-heap-mib=120 -XX:MaxDirectMemorySize=16m"
          + " -XX:CICompilerCount=2 -XX:ReservedCodeCacheSize=32m -XX:-UseTransparentHugePages";

  private static final Duration MAX_STALL = Duration.ofMinutes(2);

  private final int flows;
  private final int children;
  private final int resultBytes;
  private final Set<String> ran = ConcurrentHashMap.newKeySet();
  private final Set<String> stored = ConcurrentHashMap.newKeySet();
  private final Set<String> begun = ConcurrentHashMap.newKeySet();
  private final Set<String> ended = ConcurrentHashMap.newKeySet();
  private final Set<String> violations = ConcurrentHashMap.newKeySet();
  private final AtomicInteger begunAtFirstEnd = new AtomicInteger();
  private final AtomicInteger mostInProgress = new AtomicInteger();
  private final AtomicInteger repeatedSteps = new AtomicInteger();
  private final AtomicInteger childRuns = new AtomicInteger();

  FlowBacklog(int flows, int children, int resultBytes) {
    this.flows = flows;
    this.children = children;
    this.resultBytes = resultBytes;
  }

  /**
   * Prints the figures, and returns what has gone wrong.
   *
   * @param fault happens after a third of the flows; without one, no work at all may be repeated
   */
  Set<String> run(String uri, Optional<Runnable> fault) throws InterruptedException {
    try (MiniRedisQueues queues = MiniRedisQueues.connect(uri)) {
      Queue<String> reports = queues.queue("reports", Codec.string());
      Queue<String> pages = queues.queue("pages", Codec.string());
      Queue<String> plain = queues.queue("plain", Codec.string());
      reports.putAll(IntStream.range(0, flows).mapToObj(i -> "report " + i).toList());
      long start = System.nanoTime();
      try (Worker third = Worker.builder(plain, job -> {}).start();
          Worker second = Worker.builder(pages, Codec.string(), this::page).start();
          Worker first = Worker.builder(reports, job -> report(job, pages)).start()) {
        watch(reports, plain, fault);
      }
      System.out.println(
          String.format(
              Locale.ROOT,
              "%d of %d flows in %.1f s; begun when the first ended: %d; most in progress: %d;"
                  + " repeated steps: %d; runs of children: %d; plain jobs: %d",
              ended.size(),
              flows,
              (System.nanoTime() - start) / 1e9,
              begunAtFirstEnd.get(),
              mostInProgress.get(),
              repeatedSteps.get(),
              childRuns.get(),
              plain.admin().info().totalDone()));
      QueueInfo info = reports.admin().info();
      check(
          info.totalDone() == flows,
          "not all flows are done: " + info + ", " + pages.admin().info());
    }
    check(begunAtFirstEnd.get() < flows / 10, "a tenth had begun before the first flow ended");
    check(
        fault.isPresent() || (repeatedSteps.get() == 0 && childRuns.get() <= flows * children),
        "work was repeated without a fault");
    return violations;
  }

  /** Uses the plain queue until the flows have ended or stalled. */
  private void watch(Queue<String> reports, Queue<String> plain, Optional<Runnable> fault)
      throws InterruptedException {
    int seen = 0;
    long seenAt = System.nanoTime();
    CompletableFuture<Void> joined = reports.async().join();
    do {
      try {
        plain.put("x".repeat(100));
      } catch (QueueException e) {
        violations.add("the plain queue was refused: " + e.getMessage());
      }
      int count = ended.size();
      if (seen < flows / 3 && count >= flows / 3) {
        fault.ifPresent(Runnable::run);
      }
      if (count > seen) {
        seen = count;
        seenAt = System.nanoTime();
      }
      joined.copy().completeOnTimeout(null, 20, TimeUnit.MILLISECONDS).join();
    } while (!joined.isDone() && System.nanoTime() - seenAt < MAX_STALL.toNanos());
    check(plain.join(MAX_STALL), "the plain queue was not drained");
  }

  Set<String> violations() {
    return violations;
  }

  void report(Job<String> job, Queue<String> pageQueue) {
    Steps steps = job.steps();
    begun.add(job.id());
    mostInProgress.accumulateAndGet(begun.size() - ended.size(), Math::max);
    step(job, steps, "charge");
    List<String> pages = IntStream.range(0, children).mapToObj(i -> job.id() + "/" + i).toList();
    List<String> results = steps.gather("render", pageQueue, pages, Codec.string());
    check(results.equals(pages.stream().map(this::result).toList()), "a flow had wrong results");
    step(job, steps, "merge");
    ended.add(job.id());
    begunAtFirstEnd.compareAndSet(0, begun.size());
  }

  private void step(Job<String> job, Steps steps, String name) {
    String step = name + " of job " + job.id();
    steps.run(
        name,
        () -> {
          check(!stored.contains(step), "the stored step " + step + " ran again");
          if (!ran.add(step)) {
            repeatedSteps.incrementAndGet();
          }
        });
    stored.add(step);
  }

  String page(Job<String> job) {
    childRuns.incrementAndGet();
    return result(job.payload());
  }

  private String result(String page) {
    return page + " ".repeat(resultBytes - page.length());
  }

  private void check(boolean holds, String violation) {
    if (!holds) {
      violations.add(violation);
    }
  }

  /** Takes the server's program, "single" or "group", and the number of flows. */
  public static void main(String[] arguments) throws Exception {
    boolean isGroup = arguments[1].equals("group");
    Path directory = Files.createTempDirectory("flow-backlog");
    System.out.println("working in " + directory);
    List<Integer> ports = Stream.generate(FreePorts::next).limit(isGroup ? 3 : 1).toList();
    String nodes = String.join(",", ports.stream().map(port -> "127.0.0.1:" + port).toList());
    Map<Integer, ChildProcess> servers = new HashMap<>();
    Set<String> violations;
    try {
      for (int port : ports) {
        Path own = Files.createDirectory(directory.resolve("" + port));
        servers.put(
            port,
            Launcher.of(arguments[0], "--port", port, "--dir", own)
                .arguments(isGroup ? List.of("--cluster-nodes", nodes) : List.of())
                .environment(Map.of("MINI_REDIS_JAVA_OPTS", CONTAINER_FLAGS))
                .start());
      }
      servers.values().forEach(server -> server.awaitOutput("Ready to accept"));
      violations =
          new FlowBacklog(Integer.parseInt(arguments[2]), 50, 2048)
              .run(
                  "redis://" + nodes,
                  isGroup ? Optional.of(() -> killLeader(servers)) : Optional.empty());
      if (servers.values().stream().anyMatch(each -> each.output().contains("OutOfMemoryError"))) {
        violations.add("a server has run out of heap");
      }
    } finally {
      for (Map.Entry<Integer, ChildProcess> server : servers.entrySet()) {
        server.getValue().kill();
        Files.writeString(directory.resolve(server.getKey() + ".log"), server.getValue().output());
      }
    }
    violations.forEach(System.err::println);
    if (violations.isEmpty()) {
      Directories.delete(directory);
    }
    System.exit(violations.isEmpty() ? 0 : 1);
  }

  private static void killLeader(Map<Integer, ChildProcess> servers) {
    Await.patiently(
        "a leader is killed",
        () ->
            servers.entrySet().stream()
                .anyMatch(each -> killIfLeader(each.getKey(), each.getValue())));
  }

  private static boolean killIfLeader(int port, ChildProcess server) {
    try (TestClient client = new TestClient(port)) {
      if (!client.send("INFO", "replication").contains("role:master")) {
        return false;
      }
    }
    server.kill();
    System.out.println("killed the leader at port " + port);
    return true;
  }
}

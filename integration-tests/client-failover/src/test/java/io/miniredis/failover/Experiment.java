package io.miniredis.failover;

import static io.miniredis.failover.Probe.Activity.JOB;
import static io.miniredis.failover.Probe.Activity.MESSAGE;
import static io.miniredis.failover.Probe.Activity.POP;
import static io.miniredis.failover.Probe.Activity.PUT;
import static io.miniredis.failover.Probe.Activity.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.client.Codec;
import io.miniredis.client.MiniRedisQueues;
import io.miniredis.client.Queue;
import io.miniredis.client.Worker;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.ChildProcess;
import io.miniredis.testkit.Launcher;
import io.miniredis.testkit.TestClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Lets the leader's machine fail under all clients at once, and prints how long each of them
 * pauses. Each client writes, waits in a blocking command and has a subscription, or puts and
 * processes jobs. The exit status is 1 unless all that the page promises to continue do so in time,
 * and every acknowledged write is there.
 *
 * <p>It runs in the namespaces that {@link ClientFailoverTest} creates.
 */
final class Experiment {
  private static final Duration PACE = Duration.ofMillis(250);
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final Duration LONGEST_PAUSE_OF_WRITES = Duration.ofSeconds(30);
  private static final String CHANNEL = "news";

  /** Shows that the machine is silent: a reset would make this client continue too. */
  private static final String CONTROL = "lettuce/sentinel/defaults";

  private final Path root;
  private final Machines machines;
  private final boolean cluster;
  private final String fault;
  private final boolean configured;

  /**
   * Adds all routes, BullMQ, an idle phase and a start during the failure, and waits for clients
   * that may hang.
   */
  private final boolean thorough;

  private final Map<String, Probe> probes = new ConcurrentSkipListMap<>();
  private final Map<Probe, Callable<Client>> javaClients = new LinkedHashMap<>();
  private final AtomicInteger numbers = new AtomicInteger();
  private volatile String phase = "before";
  private TestClient blockedThroughA; // null unless a relays

  private interface Step {
    void run() throws Exception;
  }

  private Experiment(String[] arguments) {
    root = Path.of(arguments[0]);
    cluster = arguments[2].equals("cluster");
    fault = arguments[3];
    configured = arguments[4].equals("settings");
    thorough = Boolean.parseBoolean(arguments[5]);
    machines = new Machines(cluster, !fault.equals("relay"));
  }

  /**
   * @param arguments the repository; an empty directory; {@code group} or {@code cluster}; {@code
   *     silence}, {@code freeze}, {@code kill}, or {@code relay} for the silence of a follower;
   *     {@code settings} or {@code defaults}; and whether to be {@link #thorough}
   */
  public static void main(String[] arguments) {
    Experiment experiment = new Experiment(arguments);
    int status = 0;
    try (Machines machines = experiment.machines) {
      machines.start(
          experiment.root.resolve("distribution/standalone/target/mini-redis.jar"),
          Path.of(arguments[1]));
      experiment.run();
    } catch (Exception | AssertionError e) {
      e.printStackTrace();
      status = 1;
    }
    Runtime.getRuntime().halt(status); // some clients would wait for the machine
  }

  private List<Route> routes() {
    if (cluster) {
      return List.of(Route.CLUSTER);
    }
    return thorough
        ? List.of(Route.SENTINEL, Route.LOAD_BALANCER, Route.DNS_NAME)
        : List.of(Route.SENTINEL);
  }

  private void connectJavaClients() throws Exception {
    for (Route route : routes()) {
      start(probe("lettuce", route), () -> LettuceClient.connect(route, configured));
      start(probe("jedis", route), () -> JedisClient.connect(route, configured));
      start(probe("redisson", route), () -> RedissonClient.connect(route, configured));
      Client spring = start(probe("spring", route), () -> SpringClient.connect(route, configured));
      queue("starter", route, ((SpringClient) spring)::queues);
      queue("queue", route, () -> MiniRedisQueues.connect(route.uri));
    }
    if (!cluster && !thorough) {
      queue("queue", Route.DNS_NAME, () -> MiniRedisQueues.connect(Route.DNS_NAME.uri));
      start(
          add(new Probe(CONTROL, Probe.COMMANDS, false)),
          () -> LettuceClient.connect(Route.SENTINEL, false));
    }
  }

  private Probe probe(String client, Route route) {
    boolean isLettuce = client.equals("lettuce") || client.equals("spring");
    boolean triesOneAddress = isLettuce || client.equals("redisson");
    boolean promised =
        configured
            && !(route == Route.DNS_NAME && (triesOneAddress || fault.equals("freeze")))
            && !(isLettuce && fault.equals("freeze"));
    String name = client + "/" + route + (configured ? "/settings" : "/defaults");
    return add(new Probe(name, client.equals("bullmq") ? Probe.JOBS : Probe.COMMANDS, promised));
  }

  private Probe add(Probe probe) {
    probes.put(probe.name, probe);
    return probe;
  }

  /** A first connection may time out on a busy machine, or be balanced to the failed one. */
  private static <T> T retry(Callable<T> connect) throws Exception {
    for (int attempt = 1; ; attempt++) {
      try {
        return connect.call();
      } catch (RuntimeException e) {
        if (attempt == 8) {
          throw e;
        }
      }
    }
  }

  private Client start(Probe probe, Callable<Client> connect) throws Exception {
    javaClients.put(probe, connect);
    Client client = retry(connect);
    repeat(
        probe,
        () -> {
          String value = nextValue();
          client.push("written:" + probe.name, value);
          probe.succeeded(WRITE, value);
        });
    repeat(
        probe,
        () -> {
          while (true) {
            String value = client.pop("inbox:" + probe.name);
            if (value != null) {
              probe.succeeded(POP, value);
            }
          }
        });
    repeat(
        probe,
        () -> {
          client.subscribe(CHANNEL, message -> probe.succeeded(MESSAGE, message));
          Thread.currentThread().join();
        });
    return client;
  }

  /** Our own client needs no settings. */
  private void queue(String client, Route route, Callable<MiniRedisQueues> connect)
      throws Exception {
    Probe probe = add(new Probe(client + "/" + route, Probe.JOBS, true));
    Queue<String> jobs = retry(connect).queue(probe.name, Codec.string());
    Worker.builder(jobs, job -> probe.succeeded(JOB, job.payload())).start();
    repeat(
        probe,
        () -> {
          String value = nextValue();
          jobs.put(value);
          probe.succeeded(PUT, value);
        });
  }

  private String nextValue() {
    return phase + "-" + numbers.incrementAndGet();
  }

  private void repeat(Probe probe, Step step) {
    Runnable loop =
        () -> {
          while (true) {
            try {
              if (!phase.equals("idle")) {
                step.run();
              }
            } catch (Exception e) {
              probe.failed(e);
            }
            pause(PACE);
          }
        };
    Thread.ofPlatform().daemon().start(loop);
  }

  private static void pause(Duration time) {
    LockSupport.parkNanos(time.toNanos());
  }

  private void run() throws Exception {
    Path script = root.resolve("integration-tests/client-failover/src/test/node/clients.js");
    List<String> libraries = thorough ? List.of("ioredis", "bullmq") : List.of("ioredis");
    List<String> onNode =
        routes().stream()
            .flatMap(route -> libraries.stream().map(library -> probe(library, route)))
            .map(probe -> probe.name)
            .toList();
    try (ChildProcess node =
        Launcher.of("node", script, onNode)
            .separateErrors()
            .timeout(Duration.ofMinutes(10))
            .start()) {
      Thread.ofPlatform().daemon().start(() -> follow(node));
      connectJavaClients();
      awaitAllAtWork();
      if (thorough) {
        enter("idle", node);
        checkIdleClientsSeeNoErrors();
        enter("before", node);
      }
      while (!machines.handOver() || (cluster && !machines.driveSubscribersToA())) {
        probes.values().forEach(Probe::reset); // they may have connected to b or c
        awaitAllAtWork();
      }

      long failure = fail();
      enter("after", node);
      feedUntil(() ->
          probes.values().stream()
              .allMatch(probe -> probe.hasResumed() || !(thorough || probe.promised)));
      if (blockedThroughA != null) {
        Await.until(
            "the leader has dropped the blocked client of a",
            () -> !machines.hasClientBlockedThroughA());
        blockedThroughA.close();
      }
      check(failure);
      if (thorough) {
        checkApplicationsStartWithoutTheMachine();
      }
    }
  }

  private void checkApplicationsStartWithoutTheMachine() throws Exception {
    machines.stopBalancingToA(); // in turn, one of a client's three connections would always fail
    for (Map.Entry<Probe, Callable<Client>> each : javaClients.entrySet()) {
      if (each.getKey().promised) {
        retry(() -> {
          each.getValue().call().push("started:" + each.getKey().name, "late");
          return null;
        });
      }
    }
  }

  private void enter(String next, ChildProcess node) {
    phase = next;
    node.write(next + "\n");
  }

  private void awaitAllAtWork() {
    feedUntil(() -> probes.values().stream().allMatch(Probe::hasBegun));
    assertThat(probes.values()).as(machines::logs).allMatch(Probe::hasBegun);
  }

  /** The timeouts must not end a quiet subscription, or a blocking command that gets nothing. */
  private void checkIdleClientsSeeNoErrors() {
    probes.values().forEach(Probe::reset);
    pause(Duration.ofSeconds(15));
    assertThat(probes.values()).as("idle clients").noneMatch(Probe::hasFailed);
    probes.values().forEach(Probe::reset);
  }

  /** Reads the lines {@code PROBE ACTIVITY VALUE} and {@code PROBE error TEXT}. */
  private void follow(ChildProcess node) {
    while (true) {
      String[] words;
      try {
        words = node.nextLine().split(" ", 3);
      } catch (AssertionError exited) {
        probes.values().stream().filter(probe -> !probe.hasBegun()).forEach(p -> p.failed(exited));
        return;
      }
      if (words[1].equals("error")) {
        probes.get(words[0]).failed(words[2]);
      } else {
        probes.get(words[0]).succeeded(Probe.Activity.valueOf(words[1]), words[2]);
      }
    }
  }

  /** Returns the time of the failure. */
  private long fail() {
    long start = System.nanoTime();
    switch (fault) {
      case "silence" -> {
        machines.dropReplies();
        pause(PACE.multipliedBy(2)); // each writer has a command that runs without a reply
        machines.silence();
      }
      case "relay" -> {
        blockedThroughA = machines.blockThroughA();
        machines.silence();
      }
      case "freeze" -> machines.freeze();
      case "kill" -> machines.kill();
      default -> throw new IllegalArgumentException("no such fault: " + fault);
    }
    return start;
  }

  /** Sends messages and elements for blocking commands, until a condition holds or time is up. */
  private void feedUntil(BooleanSupplier done) {
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    while (!done.getAsBoolean() && System.nanoTime() - deadline < 0) {
      String value = nextValue();
      List<String> commands = new ArrayList<>(List.of("PUBLISH " + CHANNEL + " " + value));
      probes.keySet().forEach(name -> commands.add("RPUSH inbox:" + name + " " + value));
      machines.onLeaders(
          phase.equals("after"), leader -> leader.pipeline(commands.toArray(String[]::new)));
      pause(PACE);
    }
  }

  private void check(long failure) {
    List<Probe> losers = new ArrayList<>();
    for (Probe probe : probes.values()) {
      Set<String> acknowledged = Set.copyOf(probe.acknowledged);
      List<?> stored = stored("written:" + probe.name);
      if (!stored.containsAll(acknowledged)) {
        losers.add(probe);
      }
      System.out.printf(
          Locale.ROOT,
          "| %-32s %-40s %s%n",
          probe.name,
          probe.pauses(failure),
          Set.copyOf(stored).size() < stored.size() ? "a write ran twice" : "");
    }
    assertThat(losers).as("clients whose acknowledged writes are lost").isEmpty();
    assertThat(probes.values()).filteredOn(probe -> probe.promised).allMatch(Probe::hasResumed);
    assertThat(probes.values())
        .filteredOn(probe -> probe.promised)
        .as("writes resume within " + LONGEST_PAUSE_OF_WRITES)
        .allMatch(probe -> probe.hasWrittenBy(failure + LONGEST_PAUSE_OF_WRITES.toNanos()));
    if (probes.containsKey(CONTROL)) {
      assertThat(probes.get(CONTROL)).as("the fault").matches(probe -> !probe.hasResumed());
    }
  }

  private List<?> stored(String key) {
    Map<String, List<?>> found = new HashMap<>();
    Await.patiently(
        "a leader has " + key,
        () -> {
          machines.onLeaders(
              true,
              leader -> {
                if (leader.call("LRANGE", key, 0, -1) instanceof List<?> values) {
                  found.put(key, values);
                }
              });
          return found.containsKey(key);
        });
    return found.get(key);
  }
}

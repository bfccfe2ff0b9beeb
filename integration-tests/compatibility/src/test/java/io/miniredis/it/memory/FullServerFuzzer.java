package io.miniredis.it.memory;

import io.miniredis.testkit.ChildProcess;
import io.miniredis.testkit.Directories;
import io.miniredis.testkit.FreePorts;
import io.miniredis.testkit.Launcher;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The program behind {@code integration-tests/scripts/full-server}: many clients at once on a full
 * server.
 *
 * <p>Large writers, an ordinary client, crowds of slow readers and subscribers, and users of the
 * console run side by side. An operator rewrites the append-only file again and again, and switches
 * between a cache and a server that refuses writes. The seed fixes the choices of each actor, but
 * not their timing.
 *
 * <p>A run fails if the server exits or logs a failed allocation, a reply is late or wrong, the
 * ordinary client is disconnected, or two rewrites in a row do not succeed.
 */
final class FullServerFuzzer {
  /** The longest wait for memory that docs/guides/memory.md allows. */
  private static final Duration MAX_WAIT = Duration.ofSeconds(10);

  private static final Duration PATIENCE = Duration.ofSeconds(90);
  private static final int MIB = 1 << 20;
  private static final int WRITERS = 16;
  private static final int FIELDS = 12;
  private static final int FIELD_BYTES = 400_000;
  private static final String FIELD = "f".repeat(FIELD_BYTES);
  private static final String TTL = "100000"; // the cache evicts only keys that have one
  private static final Pattern FAILURE =
      Pattern.compile(".*(OutOf\\w*MemoryError|Exception|heap is exhausted).*");
  private static final List<Integer> VALUE_BYTES =
      List.of(3000, 70_000, 350_000, MIB / 2, MIB, MIB, MIB, 2 * MIB + 1);
  private static final List<String> SLOW_READS =
      List.of(
          "HGETALL hash\r\n",
          "MGET" + " string".repeat(FIELDS) + "\r\n",
          "GET string\r\n".repeat(20),
          "LRANGE list 0 -1\r\n".repeat(8),
          "LRANGE list 0 400\r\n".repeat(200),
          "MULTI\r\nHVALS hash\r\nLRANGE list 0 -1\r\nEXEC\r\n",
          "EVAL \"return redis.call('GET', 'string')\" 0\r\n".repeat(15),
          "HGETALL hash\r\n" + "PING\r\n".repeat(5000),
          "*2\r\n$4\r\nECHO\r\n$900000\r\n" + "e".repeat(30_000));
  private static final int BURST = 800;
  private static final List<String> SMALL_BUFFERS =
      List.of(
          "LRANGE list 0 300\r\n".repeat(200),
          "*2\r\n$4\r\nECHO\r\n$40000\r\n" + "e".repeat(39_000));
  private static final List<String> SUBSCRIPTIONS =
      List.of(
          "SUBSCRIBE channel\r\n",
          "PSUBSCRIBE ch*\r\n",
          "HELLO 3\r\nSUBSCRIBE channel\r\nHGETALL hash\r\n",
          "HELLO 3\r\nCLIENT TRACKING ON BCAST\r\nSUBSCRIBE channel\r\n");

  private final int heapMib;
  private final Duration maxWait;
  private final Random seeds;
  private final int port = FreePorts.next();
  private final int consolePort = FreePorts.next();
  private final Queue<String> failures = new ConcurrentLinkedQueue<>();
  private final Queue<String> lateReplies = new ConcurrentLinkedQueue<>(); // they end no run
  private final Map<String, Long> counts = new ConcurrentSkipListMap<>();
  private final AtomicLong longestWaitMillis = new AtomicLong();
  private final AtomicLong lastKey = new AtomicLong();
  private volatile long endNanos;
  private volatile long holdsWritesUntil = System.nanoTime(); // the exception to the longest wait

  /**
   * @param maxWait the longest time from the first byte of a command to its reply
   */
  FullServerFuzzer(int heapMib, long seed, Duration maxWait) {
    this.heapMib = heapMib;
    this.maxWait = maxWait;
    this.seeds = new Random(seed);
  }

  /** The arguments are the launcher script, the heap in MiB, the seconds, and the seed. */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    var fuzzer =
        new FullServerFuzzer(
            Integer.parseInt(arguments[1]), Long.parseLong(arguments[3]), MAX_WAIT);
    Path directory = Files.createTempDirectory("full-server");
    List<String> failures =
        fuzzer.run(
            Path.of(arguments[0]), directory, Duration.ofSeconds(Long.parseLong(arguments[2])));
    System.out.println(arguments[1] + " MiB, seed " + arguments[3] + ": " + fuzzer.counts());
    failures.stream().distinct().limit(20).forEach(line -> System.out.println("FAILED: " + line));
    if (failures.isEmpty()) {
      Directories.delete(directory);
    } else {
      System.out.println("The server's log and files are in " + directory);
    }
    System.exit(failures.isEmpty() ? 0 : 1);
  }

  /** What the actors have done. */
  Map<String, Long> counts() {
    return counts;
  }

  /** Starts a server, fills it, and lets the actors work for some time. Returns the failures. */
  List<String> run(Path launcher, Path directory, Duration time)
      throws IOException, InterruptedException {
    try (ChildProcess server = start(launcher, directory)) {
      server.awaitOutput("Ready to accept connections").awaitOutput("The console is at");
      storeReadData();
      fill();
      attempt("bursts", this::sendBursts);
      endNanos = System.nanoTime() + time.toNanos();
      for (Thread actor : startActors()) {
        actor.join();
      }
      if (server.isAlive()) {
        attempt("the last check", this::checkAfterwards);
      } else {
        failures.add("the server has exited with status " + server.awaitExit());
      }
      counts.put("longest wait in ms", longestWaitMillis.get());
      Files.writeString(directory.resolve("server.log"), server.output());
      server.output().lines().filter(FAILURE.asMatchPredicate()).forEach(failures::add);
    }
    failures.addAll(lateReplies);
    return List.copyOf(failures);
  }

  /** The direct memory is about that of the container that has this heap. */
  private ChildProcess start(Path launcher, Path directory) {
    String options =
        String.format(
            Locale.ROOT,
            "-Xmx%dm -XX:MaxDirectMemorySize=%dm %s",
            heapMib,
            Math.max(16, heapMib / 11),
            System.getenv().getOrDefault("MINI_REDIS_JAVA_OPTS", ""));
    return Launcher.of(launcher, "--bind", "127.0.0.1", "--port", port, "--dir", directory)
        .arguments("--console-port", consolePort, "--save", "", "--appendonly", "yes")
        .arguments("--auto-aof-rewrite-percentage", 0, "--maxmemory", heapMib + "mb")
        .environment(Map.of("JAVA_HOME", Launcher.JDK.toString(), "MINI_REDIS_JAVA_OPTS", options))
        .start();
  }

  private List<Thread> startActors() {
    List<Thread> actors = new ArrayList<>();
    for (int i = 0; i < WRITERS; i++) {
      actors.add(repeat("a large writer", this::writeLargeValues));
    }
    actors.add(repeat("the ordinary client", this::useSmallKeys));
    actors.add(repeat("slow readers", this::readSlowly));
    actors.add(repeat("subscribers", this::publishToSlowClients));
    actors.add(repeat("the console", this::useConsole));
    actors.add(repeat("the operator", this::operate));
    return actors;
  }

  private Thread repeat(String actor, Consumer<Random> step) {
    Random random = new Random(seeds.nextLong());
    return Thread.ofPlatform()
        .name(actor)
        .start(() -> {
          while (isRunning()) {
            attempt(actor, () -> step.accept(random));
          }
        });
  }

  private boolean isRunning() {
    return System.nanoTime() - endNanos < 0 && failures.isEmpty();
  }

  private void attempt(String actor, Runnable step) {
    try {
      step.run();
    } catch (RuntimeException | AssertionError e) {
      failures.add(actor + ": " + e);
    }
  }

  // ---- the data

  private void storeReadData() {
    try (TestClient client = connect()) {
      require(client.send("SET", "string", FIELD), "\\+OK");
      for (int i = 0; i < FIELDS; i++) {
        require(client.send("HSET", "hash", "field" + i, FIELD), ":1");
      }
      String script = "for i = 1, 9000 do redis.call('RPUSH', 'list', ARGV[1]) end";
      require(client.send("EVAL", script, "0", "e".repeat(90)), "nil");
    }
  }

  /** Writes small and medium values until the server refuses one. */
  private void fill() {
    try (TestClient client = connect()) {
      for (boolean full = false; !full; ) {
        for (int i = 0; i < 100; i++) {
          client.write("SET", newKey(), "v".repeat(i == 0 ? 100_000 : 20 * i), "EX", TTL);
        }
        full = client.readMany(100).stream().anyMatch(reply -> reply.startsWith("-OOM"));
      }
    }
  }

  private String newKey() {
    return "key:" + lastKey.incrementAndGet();
  }

  // ---- the actors

  /** The server may evict this client for its large buffers. */
  private void writeLargeValues(Random random) {
    try (TestClient client = connect()) {
      for (int i = 0; i < 20 && isRunning(); i++) {
        String key = newKey();
        String value = key + "v".repeat(pick(random, VALUE_BYTES));
        String reply = timed(client, "SET", key, value, "EX", TTL);
        count("large writes " + require(reply, "\\+OK|-OOM.*|closed").split(" ", 2)[0]);
        if (reply.equals("+OK") && random.nextBoolean()) {
          reply = timed(client, "GET", key);
          require(reply.equals(value) ? "same" : reply, "same|nil|-OOM.*|closed");
        }
        if (reply.equals("closed")) {
          return;
        }
        Crowd.pause(random.nextInt(400));
      }
    }
  }

  private void useSmallKeys(Random random) {
    try (TestClient client = connect()) {
      while (isRunning()) {
        String key = "small:" + random.nextInt(100);
        require(timed(client, "SET", key, key, "EX", TTL), "\\+OK|-OOM.*");
        require(timed(client, "GET", key), key + "|nil");
        require(timed(client, "DEL", key), ":[01]");
        count("small commands");
        Crowd.pause(10);
      }
    }
  }

  /** Each buffer is too small to need a reservation, and all arrive before the loops run tasks. */
  private void sendBursts() {
    for (String request : SMALL_BUFFERS) {
      try (Crowd crowd = new Crowd(port, BURST)) {
        crowd.send(request);
        Crowd.pause(700);
      }
    }
  }

  private void readSlowly(Random random) {
    try (Crowd crowd = new Crowd(port, pick(random, List.of(10, 40, 40, 200)))) {
      crowd.send(pick(random, SLOW_READS)).linger(random);
      count("crowds of slow readers");
    }
    Crowd.pause(random.nextInt(2000));
  }

  private void publishToSlowClients(Random random) {
    int length = pick(random, List.of(1, 100, 20_000, MIB));
    String batch = TestClient.encode("PUBLISH", "channel", "m".repeat(length));
    int perBatch = Math.max(1, 60_000 / batch.length());
    try (Crowd subscribers = new Crowd(port, pick(random, List.of(3, 20, 100)));
        Crowd observers = new Crowd(port, 2);
        Crowd blocked = new Crowd(port, pick(random, List.of(1, 100)));
        TestClient publisher = connect()) {
      subscribers.send(pick(random, SUBSCRIPTIONS));
      observers.send(pick(random, List.of("PING\r\n", "PING\r\n", "MONITOR\r\n", "SYNC\r\n")));
      blocked.send("XREAD BLOCK 0 STREAMS stream $\r\n");
      long end = System.nanoTime() + Duration.ofSeconds(2).toNanos();
      for (int sent = 0; sent < 8 * MIB && System.nanoTime() - end < 0; ) {
        sent += perBatch * batch.length();
        publisher.writeRaw(batch.repeat(perBatch));
        publisher.readMany(perBatch).forEach(reply -> require(reply, ":\\d+|-OOM.*|closed"));
      }
      publisher.send("XADD", "stream", "MAXLEN", "1", "*", "field", "x".repeat(200_000));
      subscribers.linger(random);
      count("crowds of subscribers");
    } catch (UncheckedIOException e) {
      count("evicted publishers");
    }
    Crowd.pause(random.nextInt(3000));
  }

  /** Sends the page's request for a hash many times at once. Some of the browsers do not read. */
  private void useConsole(Random random) {
    Matcher token = Pattern.compile("\"token\":\"(.+?)\"").matcher(post("sign-in", "", "{}"));
    if (!token.find()) {
      count("console sign-ins refused");
      return;
    }
    String body =
        pick(
            random,
            List.of(
                "{\"commands\":[[\"HSCAN\",\"hash\",\"0\"]]}",
                "{\"commands\":[[\"LRANGE\",\"list\",\"0\",\"-1\"]]}",
                "{\"commands\":[[\"EXISTS\",\"" + "k".repeat(30_000) + "\"]]}"));
    try (Crowd stalled = new Crowd(consolePort, random.nextInt(8))) {
      stalled.send(request("run", token.group(1), body));
      Runnable read = () -> count("console " + status(post("run", token.group(1), body)));
      List<Thread> browsers =
          Collections.nCopies(16, read).stream()
              .map(task -> Thread.ofPlatform().start(() -> attempt("a browser", task)))
              .toList();
      for (Thread browser : browsers) {
        browser.join();
      }
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
    Crowd.pause(random.nextInt(3000));
  }

  /** The response is empty if the console has closed the connection: it takes 16 at a time. */
  private String post(String name, String token, String body) {
    try (TestClient browser = new TestClient(consolePort).timeout(PATIENCE)) {
      browser.writeRaw(request(name, token, body));
      return browser.readToEnd();
    } catch (UncheckedIOException e) {
      if (e.getCause() instanceof SocketTimeoutException) {
        throw e;
      }
      return "";
    }
  }

  private static String status(String response) {
    return response.isEmpty() ? "closed" : require(response.substring(9, 12), "200|503");
  }

  private static String request(String name, String token, String body) {
    return String.join(
        "\r\n",
        "POST /api/" + name + " HTTP/1.1",
        "Host: localhost",
        "Connection: close",
        "Content-Type: application/json",
        "X-Console-Token: " + token,
        "Content-Length: " + body.length(),
        "",
        body);
  }

  private void operate(Random random) {
    try (TestClient client = connect()) {
      String policy = random.nextInt(3) == 0 ? "noeviction" : "volatile-lru";
      require(client.send("CONFIG", "SET", "maxmemory-policy", policy), "\\+OK");
      rewrite(client);
      Crowd.pause(random.nextInt(4000));
    }
  }

  /**
   * A rewrite may be aborted. The next one, which the server may begin by itself, must succeed, and
   * may hold writes for that.
   */
  private void rewrite(TestClient client) {
    if (!tryRewrite(client)) {
      do {
        holdsWritesUntil = System.nanoTime() + PATIENCE.toNanos();
      } while (!tryRewrite(client));
      holdsWritesUntil = System.nanoTime();
    }
  }

  private boolean tryRewrite(TestClient client) {
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    require(client.send("BGREWRITEAOF"), "\\+Background.*|-ERR Background.*already in progress");
    String info;
    do {
      Crowd.pause(50);
      info = client.send("INFO", "persistence");
      if (System.nanoTime() - deadline > 0) {
        throw new AssertionError("a rewrite has not ended within " + PATIENCE);
      }
    } while (!info.contains("aof_rewrite_in_progress:0")
        || !info.contains("aof_rewrite_scheduled:0"));
    boolean succeeded = info.contains("aof_last_bgrewrite_status:ok");
    count(succeeded ? "rewrites" : "rewrites aborted");
    if (!succeeded && !info.contains("aof_rewrites_consecutive_failures:1\r")) {
      throw new AssertionError("two rewrites in a row have failed");
    }
    return succeeded;
  }

  /** When the crowds have left, the server returns its data and takes writes again. */
  private void checkAfterwards() {
    try (TestClient client = connect()) {
      require(client.send("HGET", "hash", "field0").equals(FIELD) ? "same" : "other", "same");
      require(client.send("FLUSHALL"), "\\+OK");
      require(client.send("SET", "string", FIELD), "\\+OK");
    }
  }

  // ---- helpers

  private TestClient connect() {
    return new TestClient(port).timeout(PATIENCE);
  }

  private String timed(TestClient client, String... command) {
    String bytes = TestClient.encode(command);
    long start = System.nanoTime();
    String reply;
    try {
      client.writeRaw(bytes);
      reply = client.read();
    } catch (UncheckedIOException e) {
      reply = "closed";
    }
    long now = System.nanoTime();
    long millis = Duration.ofNanos(Math.min(now - start, now - holdsWritesUntil)).toMillis();
    longestWaitMillis.accumulateAndGet(millis, Math::max);
    if (millis > maxWait.toMillis()) {
      count("late replies");
      lateReplies.add(command[0] + " has waited for " + millis + " ms, until " + Instant.now());
    }
    return reply;
  }

  private static String require(String reply, String pattern) {
    if (!reply.matches(pattern)) {
      throw new AssertionError(
          "expected " + pattern + ", but got " + reply.substring(0, Math.min(200, reply.length())));
    }
    return reply;
  }

  private void count(String event) {
    counts.merge(event, 1L, Long::sum);
  }

  private static <T> T pick(Random random, List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}

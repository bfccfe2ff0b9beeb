package io.miniredis.cluster.chaos;

import static io.miniredis.cluster.chaos.Nemesis.sleep;
import static io.miniredis.testkit.Await.patiently;

import io.miniredis.testkit.ChildProcess;
import io.miniredis.testkit.Directories;
import io.miniredis.testkit.ErrorReply;
import io.miniredis.testkit.Launcher;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The program behind {@code integration-tests/scripts/sentinel-comparison}. Each machine is a
 * loopback address, and each fault gets new processes.
 */
public final class SentinelComparison implements AutoCloseable {
  private static final int PORT = 6379;
  private static final int SENTINEL_PORT = 26379;
  private static final int TIMEOUT_MILLIS = 5000;
  private static final int FAULT_SECONDS = 25;
  private static final String PADDING = "x".repeat(2000);
  private static final List<Fault> FAULTS =
      Stream.of(List.of(Fault.KILL, Fault.PAUSE), Stalls.KINDS, List.of(Fault.FOLLOWER_RESETS))
          .flatMap(List::stream)
          .toList();

  private final Path directory = Files.createTempDirectory("sentinel-comparison");
  private final List<String> hosts;
  private final Map<String, ChildProcess> servers = new HashMap<>();
  private final List<ChildProcess> sentinels = new ArrayList<>();
  private final List<TestClient> clients = new ArrayList<>();
  private final List<String> acknowledged = new ArrayList<>();
  private long attempts;

  /** No subnet is used twice, so the rules of earlier faults do no harm. */
  private SentinelComparison(int subnet) throws IOException {
    hosts = Stream.of(1, 2, 3).map(host -> "127.0." + subnet + "." + host).toList();
  }

  public static void main(String[] args) throws Exception {
    String ownNetwork = Files.readSymbolicLink(Path.of("/proc/self/ns/net")).toString();
    if (args.length != 2 || ownNetwork.equals(args[1])) {
      throw new IllegalStateException("This changes the firewall: run it by its script");
    }
    System.out.println("| fault | Mini-Redis | Redis with Sentinel |\n|---|---|---|");
    try (var threads = Executors.newCachedThreadPool()) {
      for (Fault fault : FAULTS) {
        var ours = threads.submit(() -> measure(fault, Optional.empty()));
        var redis = threads.submit(() -> measure(fault, Optional.of(args[0])));
        System.out.println("| " + fault + " | " + ours.get() + " | " + redis.get() + " |");
      }
    }
  }

  private static String measure(Fault fault, Optional<String> redis) throws IOException {
    try (var run = new SentinelComparison(2 * fault.ordinal() + (redis.isEmpty() ? 1 : 2))) {
      for (String host : run.hosts) {
        run.start(host, redis);
      }
      return run.measure(fault);
    }
  }

  private void start(String host, Optional<String> redis) throws IOException {
    Path own = Files.createDirectory(directory.resolve(host));
    List<Object> common =
        List.of(
            "--bind",
            host,
            "--bind-source-addr",
            host,
            "--dir",
            own,
            "--protected-mode",
            "no",
            "--enable-debug-command",
            "yes");
    if (redis.isEmpty()) {
      servers.put(
          host,
          Launcher.java("-Xmx256m", "-jar", "distribution/standalone/target/mini-redis.jar", common)
              .arguments("--cluster-nodes", String.join(":" + PORT + ",", hosts) + ":" + PORT)
              .arguments("--cluster-announce-ip", host, "--sentinel-port", SENTINEL_PORT)
              .arguments("--cluster-progress-timeout", TIMEOUT_MILLIS)
              .start());
      return;
    }
    String master = hosts.getFirst();
    servers.put(
        host,
        Launcher.of(redis.get(), common, "--appendonly", "yes")
            .arguments(host.equals(master) ? List.of() : List.of("--replicaof", master, PORT))
            .start());
    Path file =
        Files.write(
            own.resolve("sentinel.conf"),
            List.of(
                "sentinel monitor mymaster " + master + " " + PORT + " 2",
                "sentinel down-after-milliseconds mymaster " + TIMEOUT_MILLIS,
                "sentinel failover-timeout mymaster " + TIMEOUT_MILLIS,
                "sentinel announce-ip " + host));
    sentinels.add(Launcher.of(redis.get(), file, common, "--sentinel").start());
  }

  private String measure(Fault fault) {
    hosts.forEach(host -> patiently(host + " knows the others", () -> knowsAll(host)));
    String leader = master(hosts.getFirst());
    List<String> followers = hosts.stream().filter(host -> !host.equals(leader)).toList();
    String asked = followers.getFirst();
    write(asked, 5);
    var injected =
        CompletableFuture.runAsync(
            () -> inject(fault, leader, followers.getLast()), Thread.ofPlatform()::start);
    long gap = write(asked, FAULT_SECONDS);
    injected.join();
    if (gap > (FAULT_SECONDS - 2) * 1000) {
      return "no write in " + FAULT_SECONDS + " s";
    }
    String last = master(asked);
    try (TestClient client = connect(last, PORT)) {
      long lost =
          acknowledged.stream().filter(key -> !client.send("EXISTS", key).equals(":1")).count();
      return String.format(
          Locale.ROOT,
          "%.1f s, %s, %d lost",
          gap / 1000.0,
          last.equals(leader) ? "no failover" : "failover",
          lost);
    }
  }

  private void inject(Fault fault, String leader, String follower) {
    switch (fault) {
      case KILL -> servers.get(leader).kill();
      case PAUSE -> servers.get(leader).signal("STOP");
      case ENDLESS_SCRIPT ->
          send(leader, "EVAL", "redis.call('SET', 'x', 1) while true do end", "0");
      case FROZEN_LOOPS -> send(leader, "DEBUG", "SLEEP", "600");
      case LARGE_PACKETS_DROPPED ->
          firewall("-A", "-s " + leader + " -d " + leader + "/24 -m length --length 1400: -j DROP");
      case BLOCKED_CLIENT_PORT -> firewall("-A", "-d " + leader + " --dport " + PORT + " -j DROP");
      case NO_FILE_DESCRIPTORS ->
          Launcher.of("prlimit", "--pid", servers.get(leader).pid(), "--nofile=3:").run();
      case FOLLOWER_RESETS -> {
        for (int second = 0; second < FAULT_SECONDS - 4; second += 4) {
          for (String action : List.of("-A", "-D")) {
            for (String side : List.of("-s ", "-d ")) {
              firewall(
                  action,
                  side + follower + " ! --tcp-flags RST RST -j REJECT --reject-with tcp-reset");
            }
            sleep(action.equals("-A") ? 1000 : 3000);
          }
        }
      }
      default -> throw new IllegalArgumentException(fault.name());
    }
  }

  private void send(String host, String... command) {
    clients.add(connect(host, PORT));
    clients.getLast().write(command);
  }

  private static void firewall(String action, String rule) {
    Launcher.of("iptables", "--wait", action, "INPUT", "-p", "tcp", rule.split(" ")).run();
  }

  /** Each write is that of a new client. Returns the longest gap, in milliseconds. */
  private long write(String sentinel, int seconds) {
    long last = System.nanoTime();
    long end = last + TimeUnit.SECONDS.toNanos(seconds);
    long gap = 0;
    while (System.nanoTime() < end) {
      boolean isWritten = writeOnce(sentinel);
      gap = Math.max(gap, System.nanoTime() - last);
      last = isWritten ? System.nanoTime() : last;
      sleep(50);
    }
    return TimeUnit.NANOSECONDS.toMillis(gap);
  }

  private boolean writeOnce(String sentinel) {
    String key = "key" + attempts++;
    try (TestClient client = connect(master(sentinel), PORT)) {
      client.call("SET", key, PADDING);
      return acknowledged.add(key);
    } catch (UncheckedIOException | ErrorReply e) {
      return false;
    }
  }

  private static boolean knowsAll(String sentinel) {
    try (TestClient client = connect(sentinel, SENTINEL_PORT)) {
      return client
                  .send("SENTINEL", "REPLICAS", "mymaster")
                  .split("master-link-status ok", -1)
                  .length
              == 3
          && ((List<?>) client.call("SENTINEL", "SENTINELS", "mymaster")).size() == 2;
    } catch (UncheckedIOException | ErrorReply e) {
      return false;
    }
  }

  private static String master(String sentinel) {
    try (TestClient client = connect(sentinel, SENTINEL_PORT)) {
      return ((List<?>) client.call("SENTINEL", "GET-MASTER-ADDR-BY-NAME", "mymaster"))
          .getFirst()
          .toString();
    }
  }

  private static TestClient connect(String host, int port) {
    try {
      Socket socket = new Socket();
      socket.connect(new InetSocketAddress(host, port), 1000);
      return new TestClient(socket).timeout(Duration.ofSeconds(1));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() throws IOException {
    clients.forEach(TestClient::close);
    servers.values().forEach(ChildProcess::kill);
    sentinels.forEach(ChildProcess::kill);
    Directories.delete(directory);
  }
}

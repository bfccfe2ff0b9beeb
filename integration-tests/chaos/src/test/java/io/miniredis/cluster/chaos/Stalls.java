package io.miniredis.cluster.chaos;

import static io.miniredis.cluster.chaos.Nemesis.require;
import static io.miniredis.cluster.chaos.Nemesis.sleep;
import static io.miniredis.testkit.Await.patiently;

import io.miniredis.cluster.testing.RespClient;
import io.miniredis.testkit.TestClient;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * Causes the faults in which a member answers Raft's heartbeats and is of no use, and requires
 * progress: writes resume within a bound, some light is red until then, and no follower changes the
 * term.
 */
@SuppressWarnings("try") // a fault lasts as long as its block
final class Stalls {
  static final List<Fault> KINDS =
      List.of(
          Fault.ENDLESS_SCRIPT,
          Fault.FROZEN_LOOPS,
          Fault.LARGE_PACKETS_DROPPED,
          Fault.BLOCKED_CLIENT_PORT,
          Fault.NO_FILE_DESCRIPTORS);

  /** The longest gap in writes, beyond {@code cluster-progress-timeout}. */
  private static final int MARGIN_MILLIS = 12_000;

  /** The longest time without a write in which every light may be green. */
  private static final int MAX_SILENCE_MILLIS = 6000;

  /** The terms of the alert MiniRedisNoProgress that /ready does not cover. */
  private static final Pattern ALERT =
      Pattern.compile("(?m)^miniredis_cluster_leader_unreachable_seconds .*[1-9]");

  private static final String FAILED_RELAYS = "cluster_failed_relays";
  private static final String TERM = "cluster_raft_term";

  private final ChaosCluster cluster;
  private final Workload workload;
  private final NodeProcess leader;
  private final NodeProcess follower;

  Stalls(ChaosCluster cluster, Workload workload, NodeProcess leader, NodeProcess follower) {
    this.cluster = cluster;
    this.workload = workload;
    this.leader = leader;
    this.follower = follower;
  }

  void ofLeader(Fault fault) throws IOException {
    long timeout = timeoutMillis();
    try (Closeable repair = begin(fault, leader, timeout)) {
      boolean relays = fault == Fault.BLOCKED_CLIENT_PORT && !cluster.hasSlots;
      long failedRelays = follower.number(FAILED_RELAYS);
      try (TestClient relayed = relays ? new TestClient(follower.leaderPort) : null) {
        awaitSuccessor(timeout + MARGIN_MILLIS);
      }
      require(
          !relays || follower.number(FAILED_RELAYS) > failedRelays,
          "a failed relay is not counted");
      require(
          fault != Fault.FROZEN_LOOPS || leader.get("/live").isEmpty(),
          "a frozen member passes /live");
    }
    requireNoHalfScript();
  }

  void ofFollower(Fault fault) throws IOException {
    long timeout = timeoutMillis();
    long term = leader.number(TERM);
    if (fault == Fault.FOLLOWER_RESETS) {
      for (int millis : List.of(400, 1000, 1600)) { // around the election timeout
        cluster.network.reset(follower.address, leader.address);
        sleep(millis);
        cluster.network.heal();
        sleep(700);
      }
    } else {
      try (Closeable repair = begin(fault, follower, timeout)) {
        sleep(timeout + 2000);
        require(workload.millisSinceWrite() < timeout, fault + " of a follower stops the writes");
      }
    }
    cluster.awaitReady();
    require(leader.number(TERM) == term, fault + " of a follower has changed the term");
  }

  void killBesideScript() throws IOException {
    try (Closeable repair = begin(Fault.ENDLESS_SCRIPT, follower, 0)) {
      sleep(300); // too early for the follower to know, so it may be elected
      leader.kill();
      awaitSuccessor(MARGIN_MILLIS);
    }
    cluster.start(leader);
  }

  void forceFailover(boolean bySentinel) throws IOException {
    long timeout = timeoutMillis();
    setTimeout(TimeUnit.HOURS.toMillis(1));
    try (Closeable repair = begin(Fault.ENDLESS_SCRIPT, leader, 0);
        RespClient operator =
            new RespClient(bySentinel ? follower.sentinelPort : follower.address.port(), 30_000)) {
      patiently("the script runs", () -> workload.millisSinceWrite() > 500);
      String reply =
          operator.call(bySentinel ? "SENTINEL FAILOVER mymaster" : "CLUSTER FAILOVER FORCE");
      require(reply.equals("OK"), reply);
      awaitSuccessor(MARGIN_MILLIS);
    }
    requireNoHalfScript();
    setTimeout(timeout);
  }

  private Closeable begin(Fault fault, NodeProcess node, long timeoutMillis) {
    return switch (fault) {
      case ENDLESS_SCRIPT ->
          node == leader
              ? send(
                  node,
                  "EVAL",
                  "redis.call('SET', KEYS[1], 1) while true do end",
                  "1",
                  workload.tag + "half")
              : send(node, "EVAL_RO", "while true do end", "0");
      case FROZEN_LOOPS ->
          send(
              node,
              "DEBUG",
              "SLEEP",
              "" + (timeoutMillis + (node == leader ? MARGIN_MILLIS : 2000)) / 1000);
      case LARGE_PACKETS_DROPPED -> {
        cluster.network.dropLargePackets(node.address);
        Closeable writer =
            send(leader, "SET", workload.tag + "large", "x".repeat(2 * FaultyNetwork.MTU));
        yield () -> {
          cluster.network.heal();
          writer.close();
        };
      }
      case BLOCKED_CLIENT_PORT -> {
        moveClientPorts(node, "127.0.0.1", "127.0.0.2");
        yield () -> moveClientPorts(node, "127.0.0.2", "127.0.0.1");
      }
      case NO_FILE_DESCRIPTORS -> {
        Runnable raiseLimit = node.exhaustDescriptors();
        yield () -> {
          raiseLimit.run();
          sleep(3000); // a member that has failed to open a file of its log is about to exit
          if (!node.isRunning()) {
            cluster.start(node);
          }
        };
      }
      default -> throw new IllegalArgumentException(fault.name());
    };
  }

  private static Closeable send(NodeProcess node, String... command) {
    TestClient client = new TestClient(node.address.port());
    client.write(command);
    return client::close;
  }

  private static void moveClientPorts(NodeProcess node, String from, String to) {
    try (TestClient client = new TestClient(from, node.address.port())) {
      client.call("CONFIG", "SET", "bind", to);
      client.call("CLIENT", "KILL", "TYPE", "normal");
    }
  }

  /** Waits until another member acknowledges a write. */
  private void awaitSuccessor(long boundMillis) {
    long start = System.nanoTime();
    long lastRed = start;
    while (cluster.followers(leader).stream().noneMatch(this::writes)) {
      long silence = millisSince(lastRed);
      if (workload.millisSinceWrite() < 1000 || isAnyLightRed()) {
        lastRed = System.nanoTime();
      } else {
        require(silence < MAX_SILENCE_MILLIS, "no write succeeds, and every light is green");
      }
      require(
          millisSince(start) < boundMillis,
          "the leader is not replaced within " + boundMillis + " ms");
      sleep(250);
    }
  }

  private boolean writes(NodeProcess node) {
    try (RespClient client = new RespClient(node.address.port(), 1000)) {
      return client.call("SET " + workload.tag + "progress yes").equals("OK");
    } catch (IOException e) {
      return false;
    }
  }

  private boolean isAnyLightRed() {
    return leader.get("/ready").isEmpty()
        || follower.get("/ready").isEmpty()
        || ALERT.matcher(follower.get("/metrics")).find();
  }

  private void requireNoHalfScript() {
    cluster.awaitReady();
    String exists = "EXISTS " + workload.tag + "half";
    List<NodeProcess> asked = cluster.hasSlots ? cluster.group(leader) : List.of(leader);
    require(cluster.reply(asked, 0, exists).equals("0"), "an aborted script has left a write");
  }

  private long timeoutMillis() {
    return Long.parseLong(leader.call("CONFIG GET cluster-progress-timeout").replaceAll("\\D", ""));
  }

  private void setTimeout(long millis) {
    cluster.reply(cluster.group(leader), 0, "CONFIG SET cluster-progress-timeout " + millis);
  }

  private static long millisSince(long nanos) {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos);
  }
}

package io.miniredis.it;

import io.miniredis.testkit.Await;
import io.miniredis.testkit.FreePorts;
import io.miniredis.testkit.TestClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A group of three standalone servers, which replicate by Raft. */
public final class ReplicationGroupProcesses implements AutoCloseable {
  public static final String MASTER_NAME = "mymaster";

  /** The ports of one member. */
  public record Node(int port, int busPort, int leaderPort, int sentinelPort) {
    /** Sends a command on a new connection to the ordinary port. */
    public String send(String... words) {
      try (TestClient client = new TestClient(port).timeout(Duration.ofMinutes(1))) {
        return client.send(words);
      }
    }
  }

  private final List<Node> nodes =
      Stream.generate(() ->
              new Node(FreePorts.next(), FreePorts.next(), FreePorts.next(), FreePorts.next()))
          .limit(3)
          .toList();
  private final List<MiniRedisProcess> processes = new ArrayList<>();

  private ReplicationGroupProcesses() {}

  /**
   * Starts the members, and returns when each knows the leader, two usable replicas and the other
   * Sentinels.
   */
  public static ReplicationGroupProcesses start() {
    ReplicationGroupProcesses group = new ReplicationGroupProcesses();
    try {
      group.nodes.forEach(group::launch);
      group.processes.forEach(MiniRedisProcess::answering);
      for (Node node : group.nodes) {
        Await.patiently("the group is up", () -> knowsTheOthers(node));
      }
      return group;
    } catch (RuntimeException | Error e) {
      group.close();
      throw e;
    }
  }

  /** The long election timeout keeps a busy machine from deposing a leader. */
  private void launch(Node node) {
    String members =
        nodes.stream()
            .map(each -> "127.0.0.1:" + each.port + "@" + each.busPort)
            .collect(Collectors.joining(","));
    String arguments =
        "--port %s --leader-port %s --sentinel-port %s --cluster-nodes %s --io-threads 2 --cluster-election-timeout 3000"
            .formatted(node.port, node.leaderPort, node.sentinelPort, members);
    processes.add(MiniRedisProcess.launch(arguments.split(" ")));
  }

  private static boolean knowsTheOthers(Node node) {
    try (TestClient sentinel = new TestClient(node.sentinelPort).timeout(Duration.ofMinutes(1))) {
      return sentinel.send("INFO").matches("(?s).*status=ok.*slaves=2,sentinels=3.*")
          && !sentinel.send("SENTINEL", "REPLICAS", MASTER_NAME).contains("s_down");
    }
  }

  public List<Node> nodes() {
    return nodes;
  }

  /** {@code host:port} of all Sentinels. */
  public List<String> sentinels() {
    return nodes.stream().map(node -> "127.0.0.1:" + node.sentinelPort).toList();
  }

  /** The leader, while all members run. */
  public Node leader() {
    return nodes.stream()
        .filter(node -> node.send("INFO", "cluster").contains("cluster_raft_leader:1"))
        .findFirst()
        .orElseThrow();
  }

  /** Ends a member as {@code kill -9} does. */
  public void kill(Node node) {
    processes.get(nodes.indexOf(node)).process().kill();
  }

  /** Starts a member that was killed, with its files. */
  public void restart(Node node) {
    processes.get(nodes.indexOf(node)).restart();
  }

  /** The output of all members so far. */
  public String logs() {
    return processes.stream().map(MiniRedisProcess::log).collect(Collectors.joining("\n"));
  }

  @Override
  public void close() {
    processes.forEach(MiniRedisProcess::close);
  }
}

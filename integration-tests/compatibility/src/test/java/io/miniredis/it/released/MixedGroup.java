package io.miniredis.it.released;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.testkit.Await;
import io.miniredis.testkit.Checkout;
import io.miniredis.testkit.Directories;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A replication group of three processes, each of which may run another version. */
final class MixedGroup implements AutoCloseable {
  /** A busy machine must not depose a leader. Only {@link #lead} changes it. */
  private static final String SETTINGS =
      "--cluster-secret of-this-test-only --cluster-digest-interval 0"
          + " --cluster-election-timeout 5000 --cluster-disk-timeout 90000"
          + " --cluster-progress-timeout 90000";

  private static final String GROW_THE_LOG =
      "redis.call('SET', KEYS[1], ARGV[1]) redis.call('DEL', KEYS[1])";

  private final List<UpgradableServer> members = new ArrayList<>();

  MixedGroup(Path directory, boolean hasTls) throws Exception {
    for (String name : List.of("a", "b", "c")) {
      members.add(new UpgradableServer(directory.resolve(name)));
    }
    String nodes = members.stream().map(UpgradableServer::address).collect(joining(","));
    List<Object> tls = hasTls ? tlsOnTheBus(directory) : List.of();
    for (UpgradableServer member : members) {
      member.configure("--cluster-nodes", nodes, SETTINGS.split(" "), tls);
    }
  }

  /** Unlike {@code tls-cluster}, {@code tls-replication} leaves MIGRATE in plain text. */
  private static List<Object> tlsOnTheBus(Path directory) throws Exception {
    X509Bundle authority =
        new CertificateBuilder().subject("CN=ca").setIsCertificateAuthority(true).buildSelfSigned();
    X509Bundle node = new CertificateBuilder().subject("CN=node").buildIssuedBy(authority);
    return List.of(
        "--tls-replication",
        "yes",
        "--tls-ca-cert-file",
        Files.writeString(directory.resolve("ca.crt"), authority.getCertificatePEM()),
        "--tls-cert-file",
        Files.writeString(directory.resolve("node.crt"), node.getCertificatePEM()),
        "--tls-key-file",
        Files.writeString(directory.resolve("node.key"), node.getPrivateKeyPEM()));
  }

  List<UpgradableServer> members() {
    return members;
  }

  void start(Checkout version) {
    members.forEach(member -> member.launch(version));
    members.forEach(this::awaitCaughtUp);
  }

  /** Restarts a member with its files. */
  void restart(UpgradableServer member, Checkout version) {
    member.stop();
    member.launch(version);
    awaitCaughtUp(member);
  }

  /** Restarts a follower without its files, after the leader has compacted its log. */
  void restartFromASnapshot(UpgradableServer follower, Checkout version, UpgradableServer leader)
      throws IOException {
    String setting = "cluster-snapshot-log-size";
    long saved = leader.clusterInfo("cluster_raft_snapshots_saved");
    follower.stop();
    assertThat(leader.send("CONFIG", "SET", setting, "1")).isEqualTo("+OK");
    Await.patiently(
        "the leader has saved two snapshots", // it keeps the log since the one before the last
        () -> {
          leader.send("EVAL", GROW_THE_LOG, "1", "filler", "x".repeat(100_000));
          return leader.clusterInfo("cluster_raft_snapshots_saved") >= saved + 2;
        });
    assertThat(leader.send("CONFIG", "SET", setting, "64mb")).isEqualTo("+OK");
    Directories.delete(follower.directory().resolve("raft"));
    follower.launch(version);
    awaitCaughtUp(follower);
    assertThat(follower.clusterInfo("cluster_raft_snapshots_loaded"))
        .as("snapshots that %s has loaded", follower)
        .isPositive();
  }

  private void awaitCaughtUp(UpgradableServer member) {
    member
        .process()
        .awaitOutput("Ready to accept connections")
        .await("catch up", () -> member.clusterInfo("cluster_raft_caught_up") == 1);
  }

  /** Makes a member the leader, and returns when it takes writes. */
  void lead(UpgradableServer member) {
    Await.patiently(
        member + " leads",
        () -> {
          if (member.clusterInfo("cluster_raft_leader") != 1) {
            member.send("CLUSTER", "FAILOVER");
          }
          return member.send("DEL", "absent").equals(":0");
        });
  }

  /** Compares the digests of all members at one position of the log. */
  void assertEqualData(UpgradableServer leader) {
    String[] reply = {""};
    Await.patiently(
        "every member takes part in CLUSTER VERIFY",
        () -> {
          assertThat(members).as("members that have exited").allMatch(it -> it.process().isAlive());
          reply[0] = leader.send("CLUSTER", "VERIFY");
          return !reply[0].contains("The check is incomplete");
        });
    assertThat(reply[0]).isEqualTo("+OK");
  }

  /** The end of each member's output. */
  String logs() {
    StringBuilder text = new StringBuilder();
    for (UpgradableServer member : members) {
      List<String> lines = member.process().output().lines().toList();
      text.append("\n== ").append(member);
      lines.subList(Math.max(0, lines.size() - 25), lines.size()).stream()
          .map(line -> line.substring(0, Math.min(line.length(), 400)))
          .forEach(line -> text.append('\n').append(line));
    }
    return text.toString();
  }

  @Override
  public void close() {
    members.forEach(UpgradableServer::close);
  }
}

package io.miniredis.cluster;

import static io.miniredis.testkit.Await.patiently;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.cluster.testing.Addresses;
import io.miniredis.server.MiniRedis;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.testkit.FreePorts;
import io.miniredis.testkit.TestClient;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The parts of docs/guides/high-availability.md that an embedded group lacks: TLS, and the
 * bootstrap by Raft.
 */
class ReplicationGroupOnRaftTest {
  @TempDir Path directory;
  private final List<NodeAddress> members = Stream.generate(Addresses::next).limit(3).toList();
  private final List<MiniRedis> running = new ArrayList<>();

  @AfterEach
  void stopAll() {
    running.forEach(MiniRedis::close);
  }

  @Test
  @Tag("slow")
  void theGroupIsBootstrappedOnlyWhenItsSettingsAgree() throws IOException {
    for (NodeAddress member : members) {
      String databases = member.equals(members.get(0)) ? "4" : "16";
      running.add(node(member).port(member.port()).config("databases", databases).start());
    }
    assertThat(send(running.get(0), "SET", "key", "value")).startsWith("-MASTERDOWN");

    running.get(0).close();
    running.set(0, node(members.get(0)).port(members.get(0).port()).start());

    for (MiniRedis node : running) {
      patiently("the node serves", () -> send(node, "DBSIZE").equals(":0"));
    }
  }

  @Test
  @Tag("slow")
  void aServerWithAnAppendOnlyFileGetsTwoMoreNodes() throws IOException {
    NodeAddress old = members.get(2);
    String dir = Files.createDirectories(directory.resolve(old.id())).toString();
    MiniRedis.Builder single = MiniRedis.builder().config("dir", dir).config("appendonly", "yes");
    try (MiniRedis server = single.start()) {
      server.execute("SET", "key", "value");
    }

    for (NodeAddress member : members) {
      String priority = member.equals(old) ? "0" : "100"; // it must lead for the import anyway
      running.add(
          node(member)
              .port(member.port())
              .config("appendonly", "yes")
              .config("replica-priority", priority)
              .start());
    }

    for (MiniRedis node : running) {
      patiently("the node has the key", () -> send(node, "GET", "key").equals("value"));
    }
    running.remove(2).close();
    assertThatThrownBy(single::start).hasMessageContaining("cluster-nodes is not set");
    running.add(node(old).port(old.port()).start());
    patiently("it is a member again", () -> send(running.get(2), "GET", "key").equals("value"));
  }

  @Test
  @Tag("slow")
  void tlsAndThePasswordPassThroughTheRelay() throws Exception {
    X509Bundle authority =
        new CertificateBuilder()
            .ecp256()
            .subject("CN=authority")
            .setIsCertificateAuthority(true)
            .buildSelfSigned();
    X509Bundle own = new CertificateBuilder().ecp256().subject("CN=node").buildIssuedBy(authority);
    List<Integer> leaderPorts = Stream.generate(FreePorts::next).limit(3).toList();
    for (NodeAddress member : members) {
      running.add(
          node(member)
              .withoutPort()
              .tlsPort(member.port())
              .config("leader-port", "" + leaderPorts.get(running.size()))
              .config("requirepass", "secret")
              .config("maxclients", "2")
              .config("cluster-secret", "of the bus")
              .config("tls-auth-clients", "no")
              .config("tls-cert-file", file(own.getCertificatePEM()))
              .config("tls-key-file", file(own.getPrivateKeyPEM()))
              .config("tls-ca-cert-file", file(authority.getCertificatePEM()))
              .start());
    }
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(null, new TrustManager[] {authority.toTrustManager()}, null);

    for (int port : leaderPorts) {
      patiently("the port serves the leader's data", () -> servesAfterAuth(tls, port));
      try (TestClient first = stranger(tls, port);
          TestClient second = stranger(tls, port)) {
        patiently("strangers take no slots", () -> servesAfterAuth(tls, port));
      }
    }
    running.get(0).close();
    for (int port : leaderPorts.subList(1, 3)) {
      patiently("the port still serves", () -> servesAfterAuth(tls, port));
    }
  }

  @Test
  @Tag("slow")
  void ifNoReplicaMayBePromotedTheMasterKeepsItsRoleAfterARestart() throws IOException {
    for (NodeAddress member : members) {
      running.add(withoutFailover(member));
    }
    patiently(
        "the first member leads", () -> send(running.get(0), "SET", "key", "value").equals("+OK"));
    assertThat(send(running.get(0), "CONFIG", "SET", "dir", directory.toString()))
        .contains("the Raft log cannot move");

    running.get(0).close();
    patiently(
        "no replica is promoted",
        () -> send(running.get(1), "SET", "key", "other").startsWith("-MASTERDOWN"));

    running.set(0, withoutFailover(members.get(0)));
    patiently("it leads again", () -> send(running.get(0), "APPEND", "key", "s").equals(":6"));
  }

  @Test
  @Tag("slow")
  void aRestartedMemberVotesAndStoresEntriesWhileItLoadsItsSnapshot() throws IOException {
    for (NodeAddress member : members) {
      running.add(
          node(member).port(member.port()).config("cluster-snapshot-log-size", "1").start());
    }
    MiniRedis survivor = running.get(0);
    patiently(
        "a snapshot has the key",
        () -> {
          running.forEach(node -> send(node, "SET", "key", "x".repeat(10_000)));
          return !send(running.get(2), "INFO", "cluster")
                  .matches("(?s).*snapshots_saved:[012]\\s.*")
              && send(survivor, "EXISTS", "key").equals(":1");
        });
    running.remove(2).close();
    patiently(
        "two members go on",
        () -> running.stream().anyMatch(node -> send(node, "DEL", "key").startsWith(":")));
    running.remove(1).close();
    patiently(
        "the quorum is lost", () -> send(survivor, "INFO", "cluster").contains("raft_leader:0"));

    NodeAddress loading = members.get(2);
    MiniRedis.Builder slow = node(loading).port(loading.port()).config("key-load-delay", "8000000");
    CompletableFuture<MiniRedis> start = CompletableFuture.supplyAsync(slow::start);
    try {
      patiently("a write succeeds", () -> send(survivor, "SET", "key", "new").equals("+OK"));
      assertThat(start).isNotDone();
    } finally {
      running.add(start.join());
    }
    patiently("it has caught up", () -> send(start.join(), "GET", "key").equals("new"));
  }

  @Test
  @Tag("slow")
  void aFewSlowWritesMakeASnapshotDueEvenAcrossRestarts() throws IOException {
    NodeAddress member = members.get(0);
    MiniRedis.Builder alone = node(member).port(member.port()).config("cluster-nodes", "" + member);
    try (MiniRedis node = alone.start()) {
      String fill = "for i = 1, 50000 do redis.call('SADD', 'all', 'member' .. i) end return 1";
      patiently("it serves", () -> send(node, "EVAL", fill, "0").equals(":1"));
      while (unionMicros(node) < 2_200_000) {
        send(node, "SUNIONSTORE", "copy", "all", "all");
      }
    }

    MiniRedis node = alone.start();
    running.add(node);
    patiently("it has replayed the log", () -> send(node, "EXISTS", "copy").equals(":1"));
    while (unionMicros(node) < 4_000_000) { // includes the replay
      send(node, "SUNIONSTORE", "copy", "all", "all");
    }

    patiently(
        "it takes a snapshot", () -> !send(node, "INFO", "cluster").contains("snapshots_saved:0"));
  }

  private static long unionMicros(MiniRedis node) {
    Matcher micros =
        Pattern.compile("sunionstore:calls=\\d+,usec=(\\d+)")
            .matcher(send(node, "INFO", "commandstats"));
    return micros.find() ? Long.parseLong(micros.group(1)) : 0;
  }

  private MiniRedis withoutFailover(NodeAddress member) throws IOException {
    return node(member)
        .port(member.port())
        .config("enable-protected-configs", "yes")
        .config("cluster-replica-no-failover", "yes")
        .start();
  }

  private static TestClient stranger(SSLContext tls, int port) throws IOException {
    TestClient client = new TestClient(tls.getSocketFactory().createSocket("127.0.0.1", port));
    assertThat(client.send("GET", "key")).startsWith("-NOAUTH");
    return client;
  }

  private static boolean servesAfterAuth(SSLContext tls, int port) {
    String large = "x".repeat(300_000);
    try (TestClient client =
        new TestClient(tls.getSocketFactory().createSocket("127.0.0.1", port))) {
      return client.send("GET", "key").startsWith("-NOAUTH")
          && client.send("AUTH", "secret").equals("+OK")
          && client.send("SET", "key", large).equals("+OK")
          && client.send("GET", "key").equals(large);
    } catch (IOException | UncheckedIOException e) { // during an election
      return false;
    }
  }

  private MiniRedis.Builder node(NodeAddress member) throws IOException {
    String nodes = members.stream().map(NodeAddress::toString).collect(Collectors.joining(","));
    return MiniRedis.builder()
        .config("dir", Files.createDirectories(directory.resolve(member.id())).toString())
        .config("cluster-nodes", nodes)
        .config("cluster-node-timeout", "2000"); // the longest wait for a leader
  }

  private String file(String pem) throws IOException {
    return Files.writeString(Files.createTempFile(directory, "", ".pem"), pem).toString();
  }

  private static String send(MiniRedis node, String... words) {
    try (TestClient client = new TestClient(node.port())) {
      return client.send(words);
    }
  }
}

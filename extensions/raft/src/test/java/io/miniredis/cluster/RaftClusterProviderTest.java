package io.miniredis.cluster;

import static io.miniredis.testkit.Await.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.cluster.testing.Addresses;
import io.miniredis.cluster.testing.RespClient;
import io.miniredis.server.MiniRedis;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.testkit.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The procedures of docs/guides/cluster.md, with whole servers in one JVM. */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class RaftClusterProviderTest {
  @TempDir Path directory;
  private final NodeAddress a = Addresses.next();
  private final NodeAddress b = Addresses.next();
  private final NodeAddress c = Addresses.next();
  private final NodeAddress d = Addresses.next();
  private final Map<NodeAddress, MiniRedis> running = new LinkedHashMap<>();

  @AfterEach
  void stopAll() {
    List.copyOf(running.keySet()).forEach(this::stop);
  }

  @Test
  void forgetAndMeetReplaceANode() throws IOException {
    startGroup(a, b, c);
    expect("SET key value", "OK");
    stop(c);

    patiently(
        "the dead node is forgotten",
        () -> {
          call(a, "CLUSTER FORGET " + c.id());
          return Stream.of(a, b)
              .allMatch(node -> call(node, "CLUSTER INFO").contains("cluster_known_nodes:2"));
        });
    start(d, a + "," + b + "," + d, "");
    expect("CLUSTER MEET " + d.host() + " " + d.port() + " " + d.busPort(), "OK");

    patiently(
        "the new node serves",
        () -> {
          call(d, "CLUSTER FAILOVER");
          return call(d, "GET key").equals("value");
        });
  }

  @Test
  void aLaterGroupTakesSlotsAndKeepsThemOverARestart() throws IOException {
    startGroup(a);
    expect("SET b moved", "OK");
    start(b, b.toString(), a.toString());

    patiently(
        "the slot has moved",
        () -> {
          call(b, "CLUSTER MIGRATION IMPORT 3300 3300");
          return call(b, "GET b").equals("moved");
        });
    stopAll();
    startGroup(a);
    start(b, b.toString(), a.toString());

    expect("GET b", "moved");
    expect("GET b", "-MOVED 3300 " + b.endpoint());
  }

  @Test
  void groupsThatStartTogetherShareTheSlots() throws IOException {
    start(a, a + " " + b, "");
    start(b, a + " " + b, "");

    expect("SET b 1", "-MOVED 3300 " + a.endpoint());
    expect("SET a 1", "-MOVED 15495 " + b.endpoint());
  }

  @Test
  void aGroupThatIsAddedToClusterNodesTakesNoSlotsThatHaveAnOwner() throws IOException {
    startGroup(a);
    expect("SET a kept", "OK");

    start(b, a + " " + b, "");

    patiently("it has its epoch", () -> call(b, "CLUSTER INFO").contains("cluster_my_epoch:2"));
    assertThat(call(b, "GET a")).isEqualTo("-MOVED 15495 " + a.endpoint());
    expect("GET a", "kept");
  }

  @Test
  void aNewGroupRestoresABackup() throws IOException {
    startGroup(a);
    expect("SET key saved", "OK");
    expect("SAVE", "OK");
    stop(a);
    for (NodeAddress node : List.of(b, c, d)) {
      Files.copy(files(a).resolve("dump.rdb"), files(node).resolve("dump.rdb"));
    }

    startGroup(b, c, d);

    expect("GET key", "saved");
    patiently(
        "all have the key",
        () -> Stream.of(b, c, d).allMatch(node -> call(node, "DBSIZE").equals("1")));
  }

  @Test
  void aNodeWithAnotherClustersDataStaysOutside() throws IOException {
    startGroup(a, b, c);
    expect("SET key theirs", "OK");
    stopAll();
    Path foreign = Files.move(files(c), directory.resolve("foreign"));
    Directories.delete(files(a));
    Directories.delete(files(b));
    startGroup(a, b, c);
    expect("SET key ours", "OK");
    stop(c);
    Directories.delete(files(c));
    Files.move(foreign, directory.resolve(c.id()));

    start(c, a + "," + b + "," + c, "");

    assertThat(call(c, "GET key")).startsWith("-CLUSTERDOWN");
    assertThat(call(c, "CLUSTER INFO"))
        .contains("cluster_state:fail", "cluster_stats_messages_received:0");
    expect("GET key", "ours");
  }

  @Test
  void aNodeThatRestartsAloneKnowsItsUsersSettingsAndSlots() throws IOException {
    startGroup(a, b, c);
    patiently(
        "the setting is committed",
        () -> call(a, "CONFIG SET notify-keyspace-events gE").equals("OK"));
    patiently(
        "the user is committed",
        () -> call(a, "ACL SETUSER admin on >secret ~* +@all").equals("OK"));
    patiently("the default user is off", () -> call(a, "ACL SETUSER default off").equals("OK"));
    stopAll();

    start(a, a + "," + b + "," + c, "");
    try (RespClient client = new RespClient(a.port(), 60_000)) {
      assertThat(client.call("PING")).startsWith("-NOAUTH");
      assertThat(client.call("AUTH admin secret")).isEqualTo("OK");
      assertThat(client.call("ROLE")).contains("slave");
      assertThat(client.call("CLUSTER INFO"))
          .contains("cluster_slots_assigned:16384", "cluster_raft_caught_up:0");
      assertThat(client.call("CONFIG GET notify-keyspace-events")).contains("gE");
      assertThat(client.call("ACL SETUSER evil on nopass")).startsWith("-CLUSTERDOWN");
    }
  }

  @Test
  void replicasReadEveryAnsweredWrite() throws IOException {
    startGroup(a, b, c);
    for (NodeAddress node : List.of(a, b, c)) {
      try (RespClient reader = new RespClient(node.port(), 60_000)) {
        reader.call("READONLY");
        for (int i = 0; i < 30; i++) {
          String value = node.port() + "-" + i;
          expect("SET key " + value, "OK");
          assertThat(reader.call("GET key")).isEqualTo(value);
        }
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"192.0.2.7", "not-yet.invalid"})
  void aNodeAnnouncesAnAddressThatItsMachineLacks(String host) throws IOException {
    running.put(
        a,
        MiniRedis.builder()
            .port(a.port())
            .config("dir", files(a).toString())
            .config("cluster-enabled", "yes")
            .config("cluster-nodes", host + ":30001@30002")
            .config("cluster-announce-ip", host)
            .config("cluster-announce-port", "30001")
            .config("cluster-port", Integer.toString(a.busPort()))
            .start());
    expect("SET key value", "OK");
    assertThat(call(a, "CLUSTER SLOTS")).contains(host, "30001");
  }

  private void startGroup(NodeAddress... members) throws IOException {
    for (NodeAddress node : members) {
      start(
          node, Stream.of(members).map(NodeAddress::toString).collect(Collectors.joining(",")), "");
    }
    patiently(
        "the group is up",
        () ->
            Stream.of(members)
                .allMatch(node -> call(node, "CLUSTER INFO").contains("cluster_state:ok")));
  }

  private void start(NodeAddress node, String nodes, String join) throws IOException {
    running.put(
        node,
        MiniRedis.builder()
            .port(node.port())
            .config("dir", files(node).toString())
            .config("cluster-enabled", "yes")
            .config("cluster-secret", "of the bus")
            .config("cluster-nodes", nodes)
            .config("cluster-join", join)
            .config("cluster-election-timeout", "400")
            .start());
  }

  private void stop(NodeAddress node) {
    running.remove(node).close();
  }

  private Path files(NodeAddress node) throws IOException {
    return Files.createDirectories(directory.resolve(node.id()));
  }

  /** Repeats a command until any node gives the reply. */
  private void expect(String command, String reply) {
    patiently(
        command + " gives " + reply,
        () -> running.keySet().stream().anyMatch(node -> call(node, command).equals(reply)));
  }

  private static String call(NodeAddress node, String command) {
    try (RespClient client = new RespClient(node.port(), 60_000)) {
      return client.call(command);
    } catch (IOException e) {
      return "-" + e;
    }
  }
}

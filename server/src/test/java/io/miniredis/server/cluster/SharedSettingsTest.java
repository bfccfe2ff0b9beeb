package io.miniredis.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.EmbeddedCluster;
import io.miniredis.server.EmbeddedReplicationGroup;
import io.miniredis.server.MiniRedis;
import io.miniredis.testkit.ConcurrentChanges;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SharedSettingsTest {
  @RegisterExtension final ReplicationGroupFixture nodes = new ReplicationGroupFixture();
  @RegisterExtension final ClusterFixture shards = new ClusterFixture();

  @ParameterizedTest
  @CsvSource({
    "notify-keyspace-events,gE",
    "maxmemory-policy,allkeys-lru",
    "maxmemory,900000000",
    "hash-max-listpack-entries,3",
    "busy-reply-threshold,77"
  })
  void aSharedSettingSurvivesAFailoverAndARestartButNotATestReset(String name, String value) {
    EmbeddedReplicationGroup group = nodes.start();
    String initial = get(group.leader(), name);
    assertThat(nodes.client(group.node(2)).send("CONFIG", "SET", name, value)).isEqualTo("+OK");
    group.node(0).takeDown();
    group.node(0).bringUp();
    assertThat(group.nodes()).allSatisfy(node -> assertThat(get(node, name)).isEqualTo(value));

    group.reset();
    assertThat(group.nodes()).allSatisfy(node -> assertThat(get(node, name)).isEqualTo(initial));
  }

  @Test
  void aResetUndoesWhatRestartedNodesHaveLearnedWhileTheyStarted() {
    EmbeddedReplicationGroup group = nodes.start();
    group.execute("CONFIG", "SET", "maxmemory-policy", "allkeys-lru");
    group.execute("ACL", "SETUSER", "later");
    for (MiniRedis node : group.nodes()) {
      node.takeDown();
      node.bringUp();
    }

    group.reset();

    for (MiniRedis node : group.nodes()) {
      assertThat(get(node, "maxmemory-policy")).isEqualTo("noeviction");
      assertThat(nodes.client(node).send("ACL", "USERS")).isEqualTo("[default]");
    }
  }

  @Test
  void aclLoadAppliesAChangedFileAgainAfterAReset(@TempDir Path directory) throws IOException {
    Path file = Files.writeString(directory.resolve("users.acl"), "");
    EmbeddedReplicationGroup group = nodes.start("aclfile " + file);
    Files.writeString(file, "user app on >pw");

    for (int round = 0; round < 2; round++) {
      assertThat(nodes.client(group.node(1)).pipeline("ACL USERS", "ACL LOAD", "ACL USERS"))
          .containsExactly("[default]", "+OK", "[app default]");
      group.reset();
    }
  }

  @Test
  @Tag("slow")
  void usersBeyondTheLimitAreLoadedAndChangedButNoneIsCreated(@TempDir Path directory)
      throws IOException {
    List<String> users = IntStream.range(0, 4096).mapToObj(i -> "user u" + i + " on").toList();
    Path file = Files.write(directory.resolve("users.acl"), users);
    TestClient client = nodes.client(nodes.start("aclfile " + file).node(1));

    assertThat(client.send("ACL", "SETUSER", "new")).contains("at most 4096 users");
    assertThat(client.pipeline("ACL SETUSER u0 off", "ACL DELUSER u1 u2", "ACL SETUSER new"))
        .containsExactly("+OK", ":2", "+OK");
    assertThat(client.send("ACL", "SETUSER", "another")).contains("at most 4096 users");
  }

  @Test
  void nodeLocalSettingsAreNotReplicated() {
    EmbeddedReplicationGroup group = nodes.start();
    group.execute("CONFIG", "SET", "maxclients", "77", "timeout", "500");
    group.failover();
    assertThat(get(group.leader(), "timeout")).isEqualTo("500");
    assertThat(get(group.leader(), "maxclients")).isNotEqualTo("77");
  }

  @Test
  void anotherShardKeepsItsSettings() {
    EmbeddedCluster cluster = shards.start(2, 1);
    shards.send(0, "CONFIG SET maxmemory-policy allkeys-lru");
    cluster.failover(cluster.node(1));
    assertThat(cluster.nodes().stream().map(node -> get(node, "maxmemory-policy")))
        .containsExactly("allkeys-lru", "noeviction", "allkeys-lru", "noeviction");
  }

  @Test
  void requirepassProtectsAllMembers() {
    EmbeddedReplicationGroup group = nodes.start();
    nodes.client(group.leader()).send("CONFIG", "SET", "requirepass", "secret");
    group.failover();
    assertThat(nodes.client(group.leader()).pipeline("PING", "AUTH secret"))
        .containsExactly("-NOAUTH Authentication required.", "+OK");
  }

  @Test
  void aChangeOfAUserOnOneMemberDoesNotUndoThatOnAnother() {
    EmbeddedReplicationGroup group = nodes.start();
    for (int round = 0; round < 20; round++) {
      group.execute("ACL", "SETUSER", "bob", "reset", "on", ">leaked", "+@all");

      CompletableFuture<?> revocation =
          CompletableFuture.runAsync(
              () -> group.node(1).execute("ACL", "SETUSER", "bob", "resetpass", ">fresh"));
      group.node(2).execute("ACL", "SETUSER", "bob", "-keys");
      revocation.join();

      assertThat(
              nodes.client(group.leader()).pipeline("AUTH bob leaked", "AUTH bob fresh", "KEYS *"))
          .extracting(reply -> reply.split(" ")[0])
          .containsExactly("-WRONGPASS", "+OK", "-NOPERM");
    }
  }

  @Test
  void aNodeWithoutAMajorityRefusesChangesAndReportsItselfAsAReplica() {
    EmbeddedReplicationGroup group = nodes.start();
    MiniRedis lonely = group.leader();
    group.execute("ACL", "SETUSER", "bob");
    group.partition(lonely);
    assertThat(
            nodes
                .client(lonely)
                .pipeline("ACL DELUSER bob", "CONFIG SET timeout 5", "ACL SETUSER evil"))
        .allMatch(reply -> reply.startsWith("-MASTERDOWN"));
    assertThat(nodes.client(lonely).pipeline("ACL USERS")).containsExactly("[bob default]");
    assertThat(nodes.client(lonely).send("ROLE")).startsWith("[slave");
  }

  @Test
  @Tag("slow")
  void everyOneOfManyConcurrentChangesOfAUserIsInForce() {
    EmbeddedReplicationGroup group = nodes.start();

    List<String> replies =
        ConcurrentChanges.send(group.nodes().stream().map(MiniRedis::port).toList());

    assertThat(replies).hasSize(ConcurrentChanges.COUNT).containsOnly("+OK");
    for (MiniRedis node : group.nodes()) {
      assertThat(nodes.client(node).send("ACL", "GETUSER", "app").split("~k"))
          .hasSize(ConcurrentChanges.COUNT + 1);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ACL SETUSER app on",
        "ACL DELUSER app",
        "ACL LOAD",
        "CONFIG SET requirepass pw",
        "CONFIG SET maxclients 77 maxmemory 1gb",
        "CLUSTER CONFIG-REVERT"
      })
  void aTransactionWithAChangeIsRefusedBeforeAnythingRuns(String change) {
    TestClient client = nodes.client(nodes.start().leader());

    assertThat(client.pipeline("MULTI", "SET key value", change, "EXEC", "EXISTS key"))
        .satisfiesExactly(
            reply -> assertThat(reply).isEqualTo("+OK"),
            reply -> assertThat(reply).isEqualTo("+QUEUED"),
            reply -> assertThat(reply).contains("cannot be part of a transaction"),
            reply -> assertThat(reply).startsWith("-EXECABORT"),
            reply -> assertThat(reply).isEqualTo(":0"));
    assertThat(client.pipeline("MULTI", "CONFIG SET maxclients 77", "EXEC")).endsWith("[+OK]");
  }

  @Test
  void aClientThatRevokesItselfGetsItsReply() {
    EmbeddedReplicationGroup group = nodes.start();
    group.execute("ACL", "SETUSER", "one", "on", "nopass", "+@all");
    group.execute("ACL", "SETUSER", "two", "on", "nopass", "+@all");
    TestClient one = nodes.client(group.node(1));
    TestClient two = nodes.client(group.node(2));

    assertThat(one.pipeline("AUTH one any", "ACL SETUSER one -acl", "ACL USERS"))
        .extracting(reply -> reply.split(" ")[0])
        .containsExactly("+OK", "+OK", "-NOPERM");
    assertThat(two.pipeline("AUTH two any", "ACL DELUSER two")).containsExactly("+OK", ":1");
    assertThat(two.read()).isEqualTo("closed");
  }

  @Test
  @Tag("slow")
  void aMemberThatWasCutOffDisconnectsWhoeverUsedTheRevokedPassword() {
    EmbeddedReplicationGroup group = nodes.start();
    group.execute("ACL", "SETUSER", "app", "on", ">leaked", "+@all");
    MiniRedis lonely = group.node(2);
    group.partition(lonely);
    group.execute("ACL", "SETUSER", "app", "resetpass", ">fresh");
    TestClient thief = nodes.client(lonely);
    assertThat(thief.send("AUTH", "app", "leaked")).isEqualTo("+OK");
    assertThat(thief.send("ACL", "SETUSER", "evil")).startsWith("-MASTERDOWN");

    group.heal();

    assertThat(thief.read()).isEqualTo("closed");
  }

  @Test
  @Tag("slow")
  void aShardThatWasCutOffDisconnectsWhoeverUsedTheRevokedPassword() {
    EmbeddedCluster cluster = shards.start(2, 0);
    shards.send(0, "ACL SETUSER app on >leaked +@all");
    cluster.partition(cluster.node(1));
    assertThat(shards.send(0, "ACL SETUSER app resetpass >fresh")).isEqualTo("+OK");
    TestClient thief = shards.client(1);
    assertThat(thief.send("AUTH", "app", "leaked")).isEqualTo("+OK");

    cluster.heal();

    assertThat(thief.read()).isEqualTo("closed");
  }

  @Test
  void configGetShowsNoPasswordThatIsNotInForce() {
    EmbeddedReplicationGroup group = nodes.start("requirepass first");

    group.node(1).execute("CONFIG", "SET", "requirepass", "second");
    assertThat(group.nodes().stream().map(node -> get(node, "requirepass")))
        .containsExactly("(redacted)", "second", "(redacted)");

    group.node(2).execute("ACL", "SETUSER", "default", "nopass");
    assertThat(group.nodes().stream().map(node -> get(node, "requirepass"))).containsOnly("");
  }

  @Test
  void aFailedChangeLeavesAllItsSettingsAsTheyWere() {
    EmbeddedReplicationGroup group = nodes.start();
    MiniRedis lonely = group.node(2);
    TestClient client = nodes.client(lonely);
    assertThat(client.pipeline("CONFIG SET maxclients 77 maxmemory much").get(0))
        .startsWith("-ERR");
    assertThat(client.send("ACL", "SETUSER", "app", "on", "<unknown")).contains("'<unknown'");
    group.partition(lonely);

    assertThat(client.pipeline("CONFIG SET maxclients 77 timeout 5").get(0))
        .startsWith("-MASTERDOWN");

    assertThat(get(lonely, "maxclients")).isNotEqualTo("77");
    assertThat(get(lonely, "timeout")).isEqualTo("0");
    assertThat(client.send("ACL", "USERS")).isEqualTo("[default]");
  }

  @Test
  void usersSurviveWhenSlot0MovesOrHasNoOwner() {
    EmbeddedCluster cluster = shards.start(2, 1, "cluster-require-full-coverage no");
    assertThat(shards.send(3, "ACL SETUSER app on >pw ~a")).isEqualTo("+OK");

    assertThat(shards.send(0, "CLUSTER DELSLOTS 0")).isEqualTo("+OK");
    assertThat(shards.send(0, "ACL SETUSER app ~b")).contains("no shard has slot 0");
    assertThat(shards.send(1, "AUTH app pw")).isEqualTo("+OK");
    shards.awaitReply(1, "CLUSTER INFO", "cluster_slots_assigned:16383");
    assertThat(shards.send(1, "CLUSTER ADDSLOTS 0")).isEqualTo("+OK");
    shards.awaitReply(2, "CLUSTER INFO", "cluster_slots_assigned:16384");
    assertThat(shards.send(2, "ACL SETUSER app ~c")).isEqualTo("+OK");
    cluster.moveSlots(0, 0, cluster.node(0));
    assertThat(shards.send(1, "ACL SETUSER app ~d")).isEqualTo("+OK");

    for (int node = 0; node < 4; node++) {
      assertThat(shards.send(node, "ACL GETUSER app")).contains("~a ~c ~d");
    }
  }

  @Test
  void clientsSignInWhileTheShardWithSlot0IsDownButChangeNoUser() {
    EmbeddedCluster cluster = shards.start(2, 0, "cluster-require-full-coverage no");
    shards.send(1, "ACL SETUSER app on >pw ~* +@all");
    cluster.node(0).takeDown();
    cluster.node(1).takeDown();
    cluster.node(1).bringUp();

    assertThat(shards.client(1).pipeline("AUTH app pw", "SET a 1")).containsOnly("+OK");
    assertThat(shards.send(1, "ACL DELUSER app")).contains("the shard with slot 0 is down");
  }

  private static String get(MiniRedis node, String name) {
    return node.execute("CONFIG", "GET", name).texts().get(1);
  }
}

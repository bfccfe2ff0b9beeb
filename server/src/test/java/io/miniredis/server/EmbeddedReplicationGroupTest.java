package io.miniredis.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.server.cluster.MemberMode;
import io.miniredis.server.cluster.ReplicationGroupFixture;
import io.miniredis.server.cluster.local.LocalNetwork;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.cluster.topology.ClusterLayout;
import io.miniredis.server.settings.ConfigException;
import io.miniredis.server.testing.TestLogs;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class EmbeddedReplicationGroupTest {
  @RegisterExtension final ReplicationGroupFixture fixture = new ReplicationGroupFixture();

  @Test
  void theLeaderIsOneServerWithAllDatabasesAndAnyKeysInOneCommand() {
    EmbeddedReplicationGroup group = fixture.start();
    TestClient client = fixture.client(group.leader());

    assertThat(
            client.pipeline(
                "MSET a 1 b 2",
                "MOVE a 3",
                "SWAPDB 3 4",
                "SELECT 4",
                "RPUSH list a",
                "SORT list BY nosort GET * STORE sorted",
                "Q.CREATE emails DEADLETTER emails-dead",
                "EVAL return(redis.call('rename','a','c')) 0",
                "GET c"))
        .noneMatch(reply -> reply.startsWith("-"))
        .endsWith("1");
    assertThat(client.send("EVAL", "#!lua flags=no-cluster\nreturn 1", "0")).isEqualTo(":1");
    assertThat(client.send("INFO"))
        .contains(
            "redis_mode:standalone",
            "cluster_enabled:0",
            "replication_group_state:ok",
            "role:master");
    assertThat(client.send("CLUSTER", "SLOTS")).contains("cluster support disabled");
    assertThat(client.send("DEBUG", "RELOAD"))
        .isEqualTo("-ERR DEBUG RELOAD is not allowed in a replication group");
    assertEqualData(group);
  }

  @ParameterizedTest
  @ValueSource(strings = {"SET k w", "BLPOP l 0", "EVAL return(redis.call('del','k')) 0"})
  void aReplicaServesReadsAndClosesTheConnectionAfterAWrite(String write) {
    EmbeddedReplicationGroup group = fixture.start();
    group.execute("SET", "k", "v");
    TestClient client = fixture.client(group.node(1));

    assertThat(client.send("GET", "k")).isEqualTo("v");
    assertThat(client.send(write.split(" "))).startsWith("-READONLY");
    assertThat(client.read()).isEqualTo("closed");
  }

  @Test
  void aLeaderThatReturnsWritesIntoTheRightDatabase() {
    EmbeddedReplicationGroup group = fixture.start();
    group.execute("SET", "first", "0");
    group.failover().execute(3, "SET", "second", "3");
    group.failover(group.node(0)).execute("SET", "third", "0");

    assertEqualData(group);
  }

  @Test
  void aNodeThatBeginsWithASnapshotWritesIntoTheRightDatabase() {
    EmbeddedReplicationGroup group = fixture.start("cluster-snapshot-log-size 10kb");
    group.node(2).takeDown();
    group.execute(3, "SET", "large", "x".repeat(20_000));
    group.heal(); // waits for the snapshot
    group.execute(3, "SET", "later", "3");
    group.node(2).bringUp();

    assertEqualData(group);
  }

  @Test
  void theOldLeaderClosesIdleBlockedAndSubscribedClients() {
    EmbeddedReplicationGroup group = fixture.start();
    for (Runnable change :
        List.<Runnable>of(group::failover, () -> group.partition(group.leader()))) {
      MiniRedis leader = group.leader();
      TestClient idle = fixture.client(leader);
      TestClient blocked = fixture.client(leader);
      TestClient subscriber = fixture.client(leader);
      TestClient ofReplica = fixture.client(group.node(2));
      idle.send("SET", "k", "v");
      subscriber.send("SUBSCRIBE", "news");
      blocked.write("BLPOP", "jobs", "0");
      Await.until("the client is blocked", () -> leader.blockedClients() == 1);

      change.run();

      assertThat(List.of(idle.read(), blocked.read(), subscriber.read())).containsOnly("closed");
      assertThat(ofReplica.send("GET", "k")).isEqualTo("v");
    }
  }

  @Test
  void aHandoverAnswersEveryCommandThatItHasRun() {
    EmbeddedReplicationGroup group = fixture.start();
    for (int round = 0; round < 20; round++) {
      group.execute("DEL", "n");
      TestClient client = fixture.client(group.leader());
      client.send("INCR", "n");
      client.writeRaw(TestClient.encode("INCR", "n").repeat(200));

      group.failover();

      int answered = 1;
      while (client.read().startsWith(":")) {
        answered++;
      }
      assertThat(fixture.client(group.leader()).send("GET", "n")).isEqualTo("" + answered);
    }
  }

  @Test
  void loadedScriptsSurviveFailoversAndSnapshots() {
    EmbeddedReplicationGroup group = fixture.start("cluster-snapshot-log-size 10kb");
    TestClient client = fixture.client(group.leader());
    String flushed = client.send("SCRIPT", "LOAD", "return 0");
    client.send("SCRIPT", "FLUSH");
    String inSnapshot = client.send("SCRIPT", "LOAD", "return 1");
    group.node(2).takeDown();
    client.send("SET", "large", "x".repeat(20_000));
    group.heal(); // waits for the snapshot
    String inLog = client.send("SCRIPT", "LOAD", "return 2");
    group.node(2).bringUp();

    group.failover(group.node(2));

    assertThat(group.nodes())
        .map(node -> fixture.client(node).send("SCRIPT", "EXISTS", flushed, inSnapshot, inLog))
        .containsOnly("[:0 :1 :1]");
    assertThat(fixture.client(group.leader()).send("EVALSHA", inSnapshot, "0")).isEqualTo(":1");
  }

  @Test
  void withoutAMajorityTheGroupRefusesCommandsAndLosesNothing() {
    EmbeddedReplicationGroup group = fixture.start();
    group.execute("SET", "k", "v");
    group.node(0).takeDown();
    group.node(1).takeDown();

    assertThat(fixture.client(group.node(2)).send("SET", "k", "w")).startsWith("-MASTERDOWN");
    assertThatThrownBy(group::leader).hasMessageContaining("no leader");

    group.node(0).bringUp();
    assertThat(fixture.client(group.leader()).send("GET", "k")).isEqualTo("v");
  }

  @Test
  void aResetRestoresNodesRolesAndTheBaseline() {
    EmbeddedReplicationGroup group = fixture.start();
    group.execute(2, "SET", "k", "base");
    ServerSnapshot empty;
    try (EmbeddedCluster cluster = MiniRedis.cluster(1).replicas(2).start()) {
      empty = cluster.snapshot();
    }
    group.setBaseline(group.snapshot());
    group.leader().takeDown();
    group.execute(2, "SET", "k", "changed");

    group.reset();
    group.execute(2, "APPEND", "k", "line");

    assertThat(group.leader()).isSameAs(group.node(0));
    assertThat(fixture.client(group.leader()).pipeline("SELECT 2", "GET k")).endsWith("baseline");
    assertEqualData(group);
    assertThatThrownBy(() -> group.restore(empty))
        .hasMessageEndingWith("cannot be restored on a replication group of 3 nodes");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void replicasKeepWhatAnApplicationWritesDuringAReset(boolean hasBaseline) {
    EmbeddedReplicationGroup group = fixture.start();
    MiniRedis leader = group.leader();
    if (hasBaseline) {
      group.setBaseline(group.snapshot());
    }
    for (int round = 0; round < 5; round++) {
      resetWhileRepeating(group, () -> leader.execute("RPUSH", "events", "e"));

      assertEqualData(group);
    }
  }

  @Test
  void aResetKeepsTheConnectionOfAReadThatWaitsForTheLeader() {
    EmbeddedReplicationGroup group = fixture.start();
    TestClient reader = fixture.client(group.node(1));

    for (int round = 0; round < 20; round++) {
      resetWhileRepeating(group, () -> assertThat(reader.send("GET", "k")).isEqualTo("nil"));
    }
  }

  private static void resetWhileRepeating(EmbeddedReplicationGroup group, Runnable command) {
    CompletableFuture<Void> reset = CompletableFuture.runAsync(group::reset);
    do {
      command.run();
    } while (!reset.isDone());
    reset.join();
  }

  @Test
  void aMemberHasNoLagToControl() {
    assertThatThrownBy(fixture.start().node(1)::lag).hasMessageContaining("partition");
  }

  @ParameterizedTest
  @CsvSource({"false, 4", "true, 16"})
  void aMemberWithOtherSettingsExits(boolean hasSlots, String databases) throws IOException {
    LocalNetwork network = new LocalNetwork();
    try (MiniRedis first = MiniRedis.start();
        MiniRedis other = MiniRedis.builder().config("databases", databases).start()) {
      List<NodeAddress> members =
          List.of(new NodeAddress("a", first.port(), 0), new NodeAddress("b", other.port(), 0));
      MemberMode.join(
          EngineAccess.parts(first),
          ClusterLayout.withoutSlots(members.get(0), members, null),
          network);
      first.execute(9, "SET", "k", "v");

      MemberMode.join(
          EngineAccess.parts(other),
          hasSlots
              ? ClusterLayout.amongShards(members.get(1), List.of(members), null)
              : ClusterLayout.withoutSlots(members.get(1), members, null),
          network);

      Await.until("the node has shut down", () -> !other.isRunning());
      assertThat(TestLogs.takeErrors())
          .singleElement()
          .asString()
          .contains("bootstrapped with 'cluster-enabled no, databases 16', but this node has");
      assertThat(fixture.client(first).pipeline("SELECT 9", "GET k")).endsWith("v");
    }
  }

  @Test
  void severalGroupsNeedSlots() {
    assertThatThrownBy(MiniRedis.builder().config("cluster-nodes", "a:1,b:1 c:1,d:1")::start)
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("need cluster-enabled yes");
  }

  private void assertEqualData(EmbeddedReplicationGroup group) {
    assertThat(group.nodes().stream().map(node -> fixture.client(node).send("DEBUG", "DIGEST")))
        .containsOnly(fixture.client(group.leader()).send("DEBUG", "DIGEST"))
        .noneMatch(digest -> digest.startsWith("-"));
  }
}

package io.miniredis.server.cluster.sentinel;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.EmbeddedReplicationGroup;
import io.miniredis.server.MiniRedis;
import io.miniredis.server.cluster.ReplicationGroupFixture;
import io.miniredis.testkit.TestClient;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class SentinelTest {
  private static final String ADDRESS = "SENTINEL get-master-addr-by-name mymaster";

  @RegisterExtension final ReplicationGroupFixture fixture = new ReplicationGroupFixture();
  private EmbeddedReplicationGroup group;

  @Test
  void everyNodeNamesTheLeaderAndPublishesItsChange() {
    group = fixture.start();
    TestClient byName = sentinel(1);
    TestClient byPattern = sentinel(2).resp3();
    byName.send("SUBSCRIBE", "+switch-master");
    byPattern.send("PSUBSCRIBE", "+sw*");
    assertThat(List.of(ask(0, ADDRESS), ask(1, ADDRESS), ask(2, ADDRESS))).containsOnly(address(0));

    group.leader().takeDown();

    String event = "mymaster 127.0.0.1 %s 127.0.0.1 %s".formatted(port(0), port(1));
    assertThat(byName.readValue()).isEqualTo(List.of("message", "+switch-master", event));
    assertThat(byPattern.read()).contains("pmessage", "+sw*", event);
    assertThat(List.of(ask(1, ADDRESS), ask(2, ADDRESS))).containsOnly(address(1));
  }

  @Test
  @Tag("slow")
  void aNewSubscriberGetsTheStateOfEachReplicaOnce() {
    group = fixture.start();
    group.node(2).takeDown();
    TestClient byName = sentinel(0);
    TestClient byPattern = sentinel(1).resp3();

    byName.send("SUBSCRIBE", "+slave");
    assertThat(event(byName)).isEqualTo(replicaEvent("+slave", 1, 0));
    byName.send("SUBSCRIBE", "+sdown");
    assertThat(event(byName)).isEqualTo(replicaEvent("+sdown", 2, 0));
    byPattern.send("PSUBSCRIBE", "*");
    assertThat(List.of(event(byPattern), event(byPattern)))
        .containsExactlyInAnyOrder(replicaEvent("+slave", 1, 0), replicaEvent("+sdown", 2, 0));

    assertThat(byPattern.pipeline("PUNSUBSCRIBE *", "PSUBSCRIBE *", "PING")).endsWith("+PONG");
    group.node(2).bringUp();
    assertThat(List.of(event(byPattern), event(byPattern)))
        .containsExactly(replicaEvent("-sdown", 2, 0), replicaEvent("+slave", 2, 0));
  }

  @Test
  @Tag("slow")
  void everyHandoverAnnouncesTheReplicasOfTheNewLeader() {
    group = fixture.start();
    TestClient events = sentinel(2);
    events.send("SUBSCRIBE", "+slave");

    for (int leader : List.of(0, 1, 0)) {
      if (group.leader() != group.node(leader)) {
        group.failover(group.node(leader));
      }
      assertThat(List.of(event(events), event(events)))
          .containsExactlyInAnyOrder(
              replicaEvent("+slave", 1 - leader, leader), replicaEvent("+slave", 2, leader));
    }
  }

  @Test
  void onlyAClientThatWasToldOfTheOldLeaderGetsASwitchThatPrecededItsSubscription() {
    group = fixture.start();
    TestClient outdated = sentinel(2);
    TestClient fresh = sentinel(2);
    outdated.send(ADDRESS.split(" "));
    group.leader().takeDown();
    assertThat(ask(2, ADDRESS)).isEqualTo(address(1));

    outdated.send("SUBSCRIBE", "+switch-master");
    fresh.send("SUBSCRIBE", "+switch-master");

    assertThat(event(outdated))
        .isEqualTo("+switch-master mymaster 127.0.0.1 %s 127.0.0.1 %s".formatted(port(0), port(1)));
    assertThat(fresh.send("PING")).contains("pong");
  }

  @Test
  void withoutListedReplicasANewSubscriberHearsOfTheLeader() {
    group = fixture.start("replica-announced no");
    TestClient events = sentinel(1);

    events.send("PSUBSCRIBE", "*");

    assertThat(event(events)).isEqualTo("+elected-leader master mymaster 127.0.0.1 " + port(0));
  }

  /** Reads an event, as its channel and message. */
  private static String event(TestClient subscriber) {
    return subscriber.read().replaceAll("^>?\\[(message|pmessage \\S+) |]$", "").replace("'", "");
  }

  private String replicaEvent(String channel, int replica, int leader) {
    return "%s slave 127.0.0.1:%2$s 127.0.0.1 %2$s @ mymaster 127.0.0.1 %3$s"
        .formatted(channel, port(replica), port(leader));
  }

  @Test
  void describesReplicasAndSentinelsWithTheirHealth() {
    group = fixture.start("sentinel-master-name shop");
    TestClient events = sentinel(0);
    events.send("SUBSCRIBE", "+sdown");
    assertThat(sentinel(0).send("SENTINEL", "CKQUORUM", "shop")).startsWith("+OK 3 usable");
    group.node(2).takeDown();

    assertThat(ask(0, "SENTINEL MASTERS").toString())
        .contains("name, shop", "flags, master", "num-slaves, 2", "num-other-sentinels, 2");
    assertThat((List<?>) ask(0, "SENTINEL REPLICAS shop"))
        .map(Object::toString)
        .satisfiesExactly(
            up -> assertThat(up).contains("port, " + port(1), "flags, slave,", "status, ok"),
            down -> assertThat(down).contains("port, " + port(2), "flags, s_down,slave"));
    assertThat(ask(0, "SENTINEL SENTINELS shop").toString())
        .contains("port, " + group.sentinelPort(group.node(1)))
        .doesNotContain("port, " + group.sentinelPort(group.node(0)));
    assertThat(events.read()).contains("slave 127.0.0.1:" + port(2), "@ shop 127.0.0.1 " + port(0));
    assertThat(ask(0, "ROLE")).isEqualTo(List.of("sentinel", List.of("shop")));
    assertThat(sentinel(0).send("INFO")).contains("redis_mode:sentinel", "name=shop,status=ok");
    assertThat(sentinel(0).send("SENTINEL", "CKQUORUM", "shop"))
        .startsWith("-NOQUORUM 2 usable")
        .endsWith("Down: 127.0.0.1:" + port(2));
    assertThat(sentinel(0).send(ADDRESS.split(" "))).contains("nil");
  }

  @Test
  void clientsGetTheAnnouncedAddresses() {
    group = fixture.start();
    group.node(0).execute("CONFIG", "SET", "replica-announce-ip", "nat.example");
    group.node(0).execute("CONFIG", "SET", "replica-announce-port", "30001");
    group.node(2).execute("CONFIG", "SET", "replica-announced", "no");
    group.heal(); // exchanges heartbeats

    assertThat(ask(1, ADDRESS)).isEqualTo(List.of("nat.example", "30001"));
    assertThat((List<?>) ask(1, "SENTINEL REPLICAS mymaster")).hasSize(1);
    assertThat(fixture.client(group.node(1)).send("ROLE")).contains("nat.example", "30001");
  }

  @Test
  void reportsThePriorityOfEachReplica() {
    group = fixture.start();
    group.node(1).execute("CONFIG", "SET", "replica-priority", "7");
    group.node(2).execute("CONFIG", "SET", "cluster-replica-no-failover", "yes");
    group.heal(); // exchanges heartbeats

    assertThat((List<?>) ask(0, "SENTINEL REPLICAS mymaster"))
        .map(Object::toString)
        .satisfiesExactly(
            first -> assertThat(first).contains("slave-priority, 7,"),
            second -> assertThat(second).contains("slave-priority, 0,"));
  }

  @Test
  void theConfigEpochGrowsWithAFailover() {
    group = fixture.start();
    long before = configEpoch();

    group.leader().takeDown();

    assertThat(configEpoch()).isGreaterThan(before);
  }

  private long configEpoch() {
    List<?> fields = (List<?>) ask(1, "SENTINEL MASTER mymaster");
    return Long.parseLong("" + fields.get(fields.indexOf("config-epoch") + 1));
  }

  @Test
  void infoCountsTheClientsOfThisPortOnly() {
    group = fixture.start();
    fixture.client(group.node(0)).send("NO-SUCH-COMMAND");
    sentinel(0).send("SUBSCRIBE", "+switch-master");
    TestClient client = sentinel(0);
    client.pipeline("HELLO 2 SETNAME app", "CLIENT TRACKING ON OPTIN", "GET k");

    assertThat((String) client.call("INFO"))
        .contains("uptime_in_seconds:", "connected_clients:2\r", "pubsub_clients:1\r")
        .contains("total_commands_processed:5\r", "total_error_replies:1\r");
    assertThat((String) client.call("CLIENT", "INFO"))
        .contains(":" + client.localPort() + " laddr=", " name=app ", " flags=t ");
  }

  @Test
  void aHalfClosedClientGetsTheRepliesOfCommandsThatWait() {
    group = fixture.start();
    TestClient client = sentinel(2);

    client.writeRaw("SENTINEL FAILOVER mymaster\r\nPING\r\n");
    client.endOutput();

    assertThat(client.readToEnd()).isEqualTo("+OK\r\n+PONG\r\n");
  }

  @Test
  void aHalfClosedClientCanReadFromAFollower() {
    group = fixture.start();
    group.leader().execute("SET", "k", "v");
    TestClient client = fixture.client(group.node(1));

    client.writeRaw("GET k\r\n");
    client.endOutput();

    assertThat(client.readToEnd()).isEqualTo("$1\r\nv\r\n");
  }

  @Test
  void failoverHandsOverAndRepliesAfterwards() {
    group = fixture.start();

    assertThat(sentinel(2).pipeline("SENTINEL FAILOVER mymaster", "PING"))
        .containsExactly("+OK", "+PONG");

    assertThat(fixture.client(group.node(0)).send("ROLE")).contains("slave");
  }

  @Test
  void anUnauthenticatedClientCanNeitherReadDataNorChangeAnything() {
    group = fixture.start("requirepass secret");

    assertThat(
            sentinel(1)
                .pipeline(
                    "GET k",
                    "PUBLISH +switch-master x",
                    "SENTINEL MONITOR other 127.0.0.1 1 1",
                    "SENTINEL MASTER other",
                    "SENTINEL MASTER",
                    "AUTH secret",
                    "AUTH default anything",
                    "SENTINEL FAILOVER mymaster"))
        .map(reply -> reply.substring(0, Math.min(reply.length(), 12)))
        .containsExactly(
            "-ERR unknown",
            "-ERR unknown",
            "-ERR unknown",
            "-ERR No such",
            "-ERR wrong n",
            "-ERR AUTH <p",
            "+OK",
            "-NOPERM The ");
    assertThat(group.leader()).isSameAs(group.node(0));
  }

  @Test
  void badInputEndsTheConnection() {
    group = fixture.start();
    for (String input :
        List.of(
            "*1\r\n$999999999\r\n",
            "*1\r\nx\r\n",
            "x".repeat(40_000),
            "POST / HTTP/1.1\r\nSENTINEL FAILOVER mymaster\r\n")) {
      TestClient client = sentinel(1);
      client.writeRaw(input);
      String reply = client.read();
      assertThat(reply).matches("-ERR Protocol error.*|closed");
      assertThat(client.read()).isEqualTo("closed");
    }
    assertThat(ask(1, ADDRESS)).isEqualTo(address(0));
  }

  @Test
  void thePasswordGuardsEveryCommandAndPermitsAFailover() {
    group = fixture.start("requirepass data", "sentinel-password watch");

    assertThat(
            sentinel(1)
                .pipeline(
                    ADDRESS, "HELLO 3", "AUTH data", "AUTH watch", "SENTINEL FAILOVER mymaster"))
        .map(reply -> reply.split(" ", -1)[0])
        .containsExactly("-NOAUTH", "-NOAUTH", "-WRONGPASS", "+OK", "+OK");
    assertThat(sentinel(1).pipeline("INFO", "COMMAND", "CLIENT TRACKING ON", "SENTINEL HELP"))
        .allMatch(reply -> reply.startsWith("-NOAUTH"));
    assertThat(sentinel(1).send("HELLO", "3", "AUTH", "default", "watch")).contains("sentinel");
  }

  @Test
  void aNodeThatIsCutOffSendsItsClientsToTheNextSentinel() {
    group = fixture.start();
    TestClient subscriber = sentinel(0);
    subscriber.send("SUBSCRIBE", "+switch-master");

    group.partition(group.node(0));

    assertThat(subscriber.read()).isEqualTo("closed");
    assertThat(sentinel(0).send("HELLO", "3")).isEqualTo("closed");
    assertThat(sentinel(0).send("SENTINEL", "MASTERS")).isEqualTo("closed");
    assertThat(sentinel(0).send("PING")).startsWith("-MASTERDOWN");
    group.heal();
    assertThat(ask(0, ADDRESS)).isEqualTo(address(1));
  }

  @Test
  void aRestartedNodeKeepsItsPorts() {
    group = fixture.start();
    List<String> before = group.sentinels();
    MiniRedis first = group.node(0);
    first.takeDown();

    group.reset();

    assertThat(group.sentinels()).isEqualTo(before);
    assertThat(ask(0, ADDRESS)).isEqualTo(address(0));
  }

  private TestClient sentinel(int node) {
    return fixture.client(group.sentinelPort(group.node(node)));
  }

  private Object ask(int node, String line) {
    return sentinel(node).call((Object[]) line.split(" "));
  }

  private int port(int node) {
    return group.node(node).port();
  }

  private List<String> address(int node) {
    return List.of("127.0.0.1", "" + port(node));
  }
}

package io.miniredis.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.cluster.local.LocalNetwork;
import io.miniredis.server.cluster.spi.ClusterProvider;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.cluster.topology.ClusterLayout;
import io.miniredis.server.testing.TestServer;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A leader and a replica, which gets the committed entries only when the test passes them on. */
class ReadIndexTest {
  @RegisterExtension final TestServer first = new TestServer();
  @RegisterExtension final TestServer second = new TestServer();
  private final LocalNetwork network = new LocalNetwork();
  private final ManualLog leaderLog = new ManualLog();
  private final ManualLog replicaLog = new ManualLog();
  private ClusterNode leader;
  private ClusterNode replica;

  @BeforeEach
  void startGroup() throws IOException {
    List<NodeAddress> members =
        List.of(
            new NodeAddress("127.0.0.1", first.port(), 0),
            new NodeAddress("127.0.0.1", second.port(), 0));
    leader = join(first, members.get(0), members, leaderLog);
    replica = join(second, members.get(1), members, replicaLog);
    leader.member.leads(1);
    leaderLog.runUntil(leader.member, leader::leads);
    replica.member.follows(leader.self(), 1);
    write("SET k old");
  }

  @AfterEach
  void endWithoutAHandover() {
    leader.member.leaderLost();
  }

  private ClusterNode join(
      TestServer server, NodeAddress self, List<NodeAddress> members, ManualLog log)
      throws IOException {
    return server
        .parts()
        .join(
            ClusterLayout.withoutSlots(self, members, null),
            (config, address, all) ->
                new ClusterProvider.Services(log, network.open(config, address, all).bus()));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        "SET k new; GET k; new",
        "SET other 1; DBSIZE; :2",
        "SET other 1; KEYS o*; [other]",
        "SET k new; EVAL_RO return(redis.call('get','k')) 0; new",
        "XADD s 1-1 f v; XREAD STREAMS s 0; [[s [[1-1 [f v]]]]]",
        "ACL SETUSER default -get; GET k; -NOPERM User default has no permissions to run the 'get' command"
      })
  void aReadWaitsForEveryAnsweredWrite(String write, String read, String reply) {
    catchUp();
    write(write);
    TestClient reader = second.client();
    reader.write(read.split(" "));
    leaderLog.runUntil(
        leader.member, () -> reader.hasInput() || second.engine().pausedCommands().held() == 1);

    assertThat(second.client().pipeline("PING", "ROLE", "INFO replication")).startsWith("+PONG");
    assertThat(answer(reader)).isEqualTo(reply);
  }

  @Test
  void aPipelineSharesARoundButALaterReadDoesNot() {
    catchUp();
    TestClient reader = second.client();
    long before = replica.rpc.sent();
    reader.writeRaw(TestClient.utf8("GET k\r\n".repeat(200)));
    for (int i = 0; i < 200; i++) {
      assertThat(answer(reader)).isEqualTo("old");
    }
    assertThat(replica.rpc.sent() - before).isLessThan(100); // heartbeats count too

    write("SET k new");
    reader.write("GET", "k");
    Await.until("it waits", () -> second.engine().pausedCommands().held() == 1);
    assertThat(answer(reader)).isEqualTo("new");
  }

  @ParameterizedTest
  @ValueSource(strings = {"no-leader", "catching-up"})
  void forgettingANewLeaderWaitsUntilItsFollowerIsCurrent(String state) {
    if (state.equals("no-leader")) {
      replica.member.leaderLost();
    }
    TestClient operator = first.client();
    assertThat(operator.send("CLUSTER", "MEMBERS")).contains("state=" + state);
    long sent = leader.rpc.sent();

    operator.write("CLUSTER", "FORGET", leader.self().endpoint());
    Await.until("the leader has asked", () -> leader.rpc.sent() > sent + 2);
    replica.member.follows(leader.self(), 1);

    replicateUntil(() -> leaderLog.successor != null || operator.hasInput());
    assertThat(leaderLog.successor).isEqualTo(replica.self());
  }

  @Test
  void aLeaderThatNoMajorityConfirmsReleasesNoRead() {
    catchUp();
    TestClient reader = second.client();
    reader.write("GET", "k");
    leaderLog.nextQuestion();
    leader.member.leaderLost();
    replica.member.leaderLost();
    second.client().send("CONFIG", "SET", "cluster-node-timeout", "1");
    assertThat(reader.read()).startsWith("-MASTERDOWN");
  }

  @Test
  void staleReadsWaitForNobody() {
    catchUp();
    write("SET k new");
    TestClient reader = second.client();
    assertThat(reader.pipeline("CONFIG SET cluster-stale-reads yes", "GET k")).endsWith("old");
    replica.member.leaderLost();
    assertThat(reader.send("GET", "k")).isEqualTo("old");
  }

  @Test
  void aReplicaIsLinkedOnlyWhenItHasTheData() {
    assertThat(second.client().send("INFO", "replication")).contains("master_link_status:down");
    catchUp();
    Await.until(
        "it is linked",
        () -> {
          leaderLog.runUntil(leader.member, () -> true);
          return second.client().send("INFO", "replication").contains("master_link_status:up");
        });
  }

  @Test
  void aClientThatCameBeforeThePasswordWasKnownGetsNothing() {
    TestClient intruder = second.client();
    intruder.write("SUBSCRIBE", "secrets");
    Await.until("it waits", () -> second.engine().pausedCommands().held() == 1);
    write("ACL SETUSER default resetpass >secret");
    leader.heartbeats().exchange(replica.self()); // it hears that its log has newer users
    catchUp();
    assertThat(intruder.read()).isEqualTo("closed");
    assertThat(second.client().send("PING")).startsWith("-NOAUTH");
  }

  private void write(String line) {
    TestClient writer = first.client();
    writer.write(line.split(" "));
    leaderLog.runUntil(leader.member, writer::hasInput);
    assertThat(writer.read()).doesNotStartWith("-");
  }

  private void catchUp() {
    replicateUntil(replica::isCaughtUp);
  }

  private String answer(TestClient reader) {
    replicateUntil(reader::hasInput);
    return reader.read();
  }

  private void replicateUntil(BooleanSupplier condition) {
    leaderLog.runUntil(
        leader.member,
        () -> {
          replicaLog.copy(leaderLog, replica.member);
          return condition.getAsBoolean();
        });
  }
}

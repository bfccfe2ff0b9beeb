package io.miniredis.server.cluster;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.EmbeddedReplicationGroup;
import io.miniredis.server.EngineAccess;
import io.miniredis.server.MiniRedis;
import io.miniredis.server.cluster.group.GroupMember;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.engine.client.Session;
import io.miniredis.server.testing.TestServer;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests thread races during a change of leader that the single-threaded simulation cannot
 * reproduce. All other races are tested there.
 */
class FormerLeaderTest {
  @RegisterExtension final TestServer server = new TestServer();
  @RegisterExtension final ReplicationGroupFixture groups = new ReplicationGroupFixture();

  /** Clients retry after a closed connection, but many give up at READONLY. */
  @Test
  void aCommandThatIsUnderWayAtAChangeOfLeaderGetsNoError() throws IOException {
    try (ManualElection election = new ManualElection(server)) {
      election.elect();
      TestClient client = server.client();
      assertThat(client.send("SET", "a", "1")).isEqualTo("+OK");
      GroupMember member = requireNonNull(MemberMode.node(server.parts())).member;

      assertThat(client.send("PING")).isEqualTo("+PONG"); // so the event loop is idle

      member.exclusively(() -> {
        client.write("INCR", "a");
        Await.until("the command has begun, and needs the lock", () -> hasBegun("INCR"));
        member.follows(new NodeAddress("127.0.0.1", 1, 0), 2);
      });

      assertThat(client.read()).isEqualTo("closed");
    }
  }

  @Test
  @Tag("slow")
  void aClientThatConnectsAfterAPartitionKeepsItsConnection() {
    EmbeddedReplicationGroup group = groups.start();
    MiniRedis former = group.leader();
    ClusterNode node = requireNonNull(MemberMode.node(EngineAccess.parts(former)));
    node.loop().execute(() -> delayWorkUnderLocks(node));

    group.partition(former);

    TestClient client = groups.client(former);
    node.loop().await(() -> node.loop().exclusively(() -> {}));
    assertThat(client.send("SET", "k", "v")).startsWith("-MASTERDOWN");
  }

  /**
   * Keeps the node's locks busy until it stops, so that work under them is delayed as on a loaded
   * machine.
   */
  private static void delayWorkUnderLocks(ClusterNode node) {
    var unused =
        node.loop()
            .exclusively(() -> LockSupport.parkNanos(300_000_000))
            .thenRun(() -> delayWorkUnderLocks(node));
  }

  private boolean hasBegun(String command) {
    return server.engine().sessionRegistry().all().stream()
        .map(Session::lastCommand)
        .anyMatch(spec -> spec != null && spec.name().equals(command));
  }
}

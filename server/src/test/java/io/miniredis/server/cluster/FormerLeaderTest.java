package io.miniredis.server.cluster;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.cluster.group.GroupMember;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.engine.client.Session;
import io.miniredis.server.testing.TestServer;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A race within one command, which the simulation cannot stop in. It has all the others. */
class FormerLeaderTest {
  @RegisterExtension final TestServer server = new TestServer();

  /** Clients retry after a closed connection, but many give up at READONLY. */
  @Test
  void aCommandThatIsUnderWayAtAChangeOfLeaderGetsNoError() throws IOException {
    try (ManualElection election = new ManualElection(server)) {
      election.elect();
      TestClient client = server.client();
      assertThat(client.send("SET", "a", "1")).isEqualTo("+OK");
      GroupMember member = requireNonNull(MemberMode.node(server.parts())).member;

      assertThat(client.send("PING")).isEqualTo("+PONG"); // so the event loop is idle

      member.exclusively(
          () -> {
            client.write("INCR", "a");
            Await.until("the command has begun, and needs the lock", () -> hasBegun("INCR"));
            member.follows(new NodeAddress("127.0.0.1", 1, 0), 2);
          });

      assertThat(client.read()).isEqualTo("closed");
    }
  }

  private boolean hasBegun(String command) {
    return server.engine().sessionRegistry().all().stream()
        .map(Session::lastCommand)
        .anyMatch(spec -> spec != null && spec.name().equals(command));
  }
}

package io.miniredis.server.cluster;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.cluster.group.GroupMember;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.testing.TestServer;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class FormerLeaderTest {
  @RegisterExtension final TestServer server = new TestServer();

  /** Clients retry after a closed connection, but many give up at READONLY. */
  @Test
  void aCommandThatIsUnderWayAtAChangeOfLeaderGetsNoError() throws IOException {
    try (ManualElection election = new ManualElection(server)) {
      election.elect();
      TestClient client = server.client();
      assertThat(client.send("SET", "a", "1")).isEqualTo("+OK");
      GroupMember member = requireNonNull(server.parts().cluster().node()).member;

      member.exclusively(
          () -> {
            client.write("SET", "a", "2");
            Await.until("the command waits for its shard", FormerLeaderTest::aCommandWaits);
            member.follows(new NodeAddress("127.0.0.1", 1, 0), 2);
          });

      assertThat(client.read()).isEqualTo("closed");
    }
  }

  private static boolean aCommandWaits() {
    return Thread.getAllStackTraces().values().stream()
        .anyMatch(stack -> calls(stack, ".CommandDispatcher") && calls(stack, ".Shard"));
  }

  private static boolean calls(StackTraceElement[] stack, String className) {
    return Stream.of(stack).anyMatch(frame -> frame.getClassName().endsWith(className));
  }
}

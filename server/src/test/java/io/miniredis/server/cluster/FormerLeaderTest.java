package io.miniredis.server.cluster;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.cluster.group.GroupMember;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.testing.TestServer;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicBoolean;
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

      while (!deposesWhileACommandWaits(member, client)) {
        assertThat(client.read()).isEqualTo("+OK");
      }

      assertThat(client.read()).isEqualTo("closed");
    }
  }

  /** Returns false if a timer of the event loop has reached the locked shards first. */
  private static boolean deposesWhileACommandWaits(GroupMember member, TestClient client) {
    AtomicBoolean deposed = new AtomicBoolean();
    member.exclusively(
        () -> {
          client.write("SET", "a", "2");
          Await.until("the loop waits", () -> waitsForAShard(".FastThreadLocalRunnable"));
          if (waitsForAShard(".CommandDispatcher")) {
            member.follows(new NodeAddress("127.0.0.1", 1, 0), 2);
            deposed.set(true);
          }
        });
    return deposed.get();
  }

  private static boolean waitsForAShard(String caller) {
    return Thread.getAllStackTraces().values().stream()
        .anyMatch(stack -> calls(stack, caller) && calls(stack, ".Shard"));
  }

  private static boolean calls(StackTraceElement[] stack, String className) {
    return Stream.of(stack).anyMatch(frame -> frame.getClassName().endsWith(className));
  }
}

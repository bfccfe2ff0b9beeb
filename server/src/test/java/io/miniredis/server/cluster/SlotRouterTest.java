package io.miniredis.server.cluster;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.engine.client.ClusterRouting;
import io.miniredis.server.testing.TestServer;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests redirections. The expected replies are those of Redis 8.8. */
class SlotRouterTest {
  private static final String CROSS_SLOT = "-CROSSSLOT Keys in request don't hash to the same slot";

  @RegisterExtension final ClusterFixture nodes = new ClusterFixture();

  @Test
  void keysAreServedByTheMasterOfTheirSlot() {
    nodes.start(3, 0);
    assertThat(
            nodes.client(0).pipeline("SET b 1", "GET a", "MGET b {b}x", "MGET a b", "SPUBLISH c m"))
        .containsExactly(
            "+OK",
            "-MOVED 15495 " + nodes.address(2),
            "[1 nil]",
            CROSS_SLOT,
            "-MOVED 7365 " + nodes.address(1));
  }

  @RepeatedTest(30)
  void aCommandWaitsOrRunsAtEveryMomentOfTheFirstElection() throws IOException {
    try (TestServer server = new TestServer().start();
        ManualElection election = new ManualElection(server)) {
      ClusterRouting router = requireNonNull(server.engine().cluster());
      CompletableFuture<Void> elected = CompletableFuture.runAsync(election::elect);
      String refusal;
      do { // without a pause, so that the users arrive in the middle of a check
        refusal = router.refusalWithoutUsers();
      } while (ClusterRouting.WAIT.equals(refusal));
      elected.join();
      assertThat(refusal).isNull();
    }
  }
}

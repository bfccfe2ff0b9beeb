package io.miniredis.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.faults.Fault;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.TcpProxy;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** CLIENT UNBLOCK goes only to the server that gave the ID, also behind a load balancer. */
@Timeout(120)
@Tag("slow")
class ClientUnblockTest {
  private static final Duration HOUR = Duration.ofHours(1);

  private final TestServer first = TestServer.withJournal();
  private final TestServer second = TestServer.withJournal();
  private final TcpProxy balancer = new TcpProxy(first.port());
  private final MiniRedisQueues queues = MiniRedisQueues.connect(balancer.uri());
  private final Queue<String> queue = queues.queue("q", Codec.string());

  @AfterEach
  void stop() {
    queues.close();
    balancer.close();
    first.close();
    second.close();
  }

  /** Switches the balancer to a server, and closes only the shared connection. */
  private void resetSharedConnection(TestServer next) {
    queue.size();
    balancer.target(next.port());
    Matcher client =
        Pattern.compile("(?m)^id=(\\d+) .* cmd=q.len ")
            .matcher((String) first.call("CLIENT", "LIST"));
    assertThat(client.find()).isTrue();
    first.call("CLIENT", "KILL", "ID", client.group(1));
  }

  @Test
  void notAfterTheSharedConnectionHasMovedToAnotherServer() {
    CompletableFuture<Job<String>> get = queue.async().get();
    first.awaitWaiting(1);
    resetSharedConnection(second);
    queue.size();

    get.cancel(false);

    first.awaitWaiting(0);
    second.journal().assertCount(0, "CLIENT UNBLOCK");
  }

  @Test
  void notWhileTheSharedConnectionIsMoving() {
    CompletableFuture<Job<String>> get = queue.async().get();
    first.awaitWaiting(1);
    Fault handshake = second.faults().on("HELLO").delay(HOUR);
    resetSharedConnection(second);
    CompletableFuture<Long> size = queue.async().size();
    Await.until("the handshake", () -> handshake.hits() > 0);

    get.cancel(false);
    handshake.close();
    size.join();
    queue.size();
    second.journal().assertCount(0, "CLIENT UNBLOCK");
  }

  @Test
  void notIfOnlyNewConnectionsLeadToAnotherServer() {
    queue.size();
    balancer.target(second.port());
    CompletableFuture<Job<String>> get = queue.async().get();
    second.awaitWaiting(1);

    get.cancel(false);
    queue.size();
    second.clock.advance(HOUR);

    second.awaitWaiting(0);
    first.journal().assertCount(0, "CLIENT UNBLOCK");
  }

  @Test
  void aJobOnItsWayStillGoesBackWithoutIt() throws Exception {
    queue.put("a");
    Fault slow = first.faults().on("Q.GET").replySlowly(1, HOUR);
    Worker worker = Worker.builder(queue, job -> {}).start();
    Await.until("the delivery", () -> queue.admin().info().leased() == 1);
    resetSharedConnection(first);
    queue.size();

    CompletableFuture<Boolean> stopped = worker.stopAsync();
    slow.close();

    assertThat(stopped.get()).isTrue();
    assertThat(queue.getNowait().deliveries()).isOne();
  }

  @Test
  void itIsUsedAgainAfterAResetAndAlsoWithoutThePermissionForClientInfo() throws Exception {
    first.call("ACL", "SETUSER", "default", "-client|info");
    queue.put("a");
    queue.get(); // leaves an idle connection in the pool
    resetSharedConnection(first);
    queue.size();
    CompletableFuture<Job<String>> get = queue.async().get();
    first.awaitWaiting(1);

    get.cancel(false);

    first.awaitWaiting(0);
    assertThat(first.journal().entries("CLIENT UNBLOCK")).isNotEmpty();
  }
}

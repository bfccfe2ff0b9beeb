package io.miniredis.server.command.generic;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.EngineAccess;
import io.miniredis.server.MiniRedis;
import io.miniredis.server.cluster.ClusterFixture;
import io.miniredis.server.engine.clock.Scheduler;
import io.miniredis.server.engine.clock.Ticker;
import io.miniredis.server.testing.TestServer;
import io.miniredis.testkit.TestClient;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** MIGRATE to a name whose lookup ends only when the test runs it. */
@Timeout(120)
class MigrateLookupTest {
  @RegisterExtension final ClusterFixture nodes = new ClusterFixture();
  @RegisterExtension final TestServer target = new TestServer();

  private final BlockingQueue<Runnable> lookups = new LinkedBlockingQueue<>();

  @Test
  void aMemberServesOtherClientsDuringTheLookup() throws InterruptedException {
    nodes.start(EngineAccess.scheduler(MiniRedis.cluster(1).replicas(0), new SlowDns()));
    TestClient client = nodes.client(0);
    client.send("SET", "k", "old");

    client.write("MIGRATE", "localhost", Integer.toString(target.port()), "k", "0", "100000");
    Runnable lookup = lookups.take();
    assertThat(nodes.send(0, "SET k new")).isEqualTo("+OK");
    lookup.run();

    assertThat(client.read()).isEqualTo("+OK");
    assertThat(client.send("EXISTS", "k")).isEqualTo(":0");
    assertThat(target.client().send("GET", "k")).isEqualTo("new");
  }

  @Test
  @Tag("slow")
  void theTimeoutEndsALookupThatHangs() {
    try (MiniRedis server =
            EngineAccess.scheduler(MiniRedis.builder().port(0), new SlowDns()).start();
        TestClient client = new TestClient(server.port())) {
      assertThat(
              client.pipeline("SET k v", "MIGRATE localhost " + target.port() + " k 0 1", "GET k"))
          .containsExactly("+OK", "-IOERR error or timeout connecting to the client", "v");
    }
  }

  private final class SlowDns implements Scheduler {
    @Override
    public Ticker ticker() {
      return Scheduler.system().ticker();
    }

    @Override
    public OwnedLoop newLoop(String threadName) {
      return Scheduler.system().newLoop(threadName);
    }

    @Override
    public Executor background(String threadName) {
      return threadName.equals("mini-redis-lookup")
          ? lookups::add
          : Scheduler.system().background(threadName);
    }
  }
}

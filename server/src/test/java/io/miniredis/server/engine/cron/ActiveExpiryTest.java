package io.miniredis.server.engine.cron;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.engine.keyspace.Shard;
import io.miniredis.server.testing.TestServer;
import io.miniredis.testkit.Await;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class ActiveExpiryTest {
  @RegisterExtension final TestServer server = new TestServer("latency-monitor-threshold 20");

  @Test
  void theWaitForASlowCommandIsNoStallOfExpiry() throws InterruptedException {
    server.engine().serverCron().pause(true);
    server.network().awaitQuiescence();
    Shard shard = server.engine().shards().at(0);
    Thread cycle = new Thread(server.engine().serverCron().activeExpiry()::expireDue);

    Await.until("the shard is locked", shard::tryLock);
    try {
      cycle.start();
      Await.until("the cycle waits", () -> cycle.getState() == Thread.State.TIMED_WAITING);
      server.clock().advance(Duration.ofSeconds(1));
    } finally {
      shard.unlock();
      cycle.join();
    }

    assertThat(server.engine().slowCommandRecorder().latencies().history("expire-cycle")).isNull();
  }
}

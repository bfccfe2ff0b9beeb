package io.miniredis.server.cluster;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.EmbeddedReplicationGroup;
import io.miniredis.server.EngineAccess;
import io.miniredis.server.MiniRedis;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.TestClient;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class WorkerDrainTest {
  @RegisterExtension final ReplicationGroupFixture fixture = new ReplicationGroupFixture();

  @Test
  void aDrainDeliversNoJobsButRunsOtherCommands() {
    EmbeddedReplicationGroup group = fixture.start();
    MiniRedis leader = group.leader();
    TestClient blocked = fixture.client(leader);
    TestClient late = fixture.client(leader);
    TestClient producer = fixture.client(leader);
    late.send("PING");
    blocked.write("BRPOP", "jobs", "0");
    Await.until("the worker is blocked", () -> leader.blockedClients() == 1);

    requireNonNull(EngineAccess.parts(leader).cluster().node()).member.drain().begin();
    assertThat(producer.send("LPUSH", "jobs", "a", "b")).isEqualTo(":2");
    late.write("BRPOP", "jobs", "0");
    assertThat(producer.send("LLEN", "jobs")).isEqualTo(":2");
    group.failover();

    assertThat(List.of(blocked.read(), late.read())).containsOnly("closed");
    assertThat(fixture.client(group.leader()).send("LLEN", "jobs")).isEqualTo(":2");
  }

  /** A lower bound, which a slow machine keeps too. */
  @Test
  void aHandoverLeavesAWorkerTimeToRecordItsJob() {
    EmbeddedReplicationGroup group = fixture.start();
    group.execute("LPUSH", "jobs", "a");
    long begin = System.nanoTime();
    assertThat(fixture.client(group.leader()).send("BRPOP", "jobs", "0")).isEqualTo("[jobs a]");

    group.failover();

    assertThat(Duration.ofNanos(System.nanoTime() - begin)).isGreaterThan(Duration.ofMillis(490));
  }
}

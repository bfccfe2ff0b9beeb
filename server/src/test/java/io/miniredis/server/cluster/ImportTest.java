package io.miniredis.server.cluster;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.MiniRedis;
import io.miniredis.server.cluster.local.LocalNetwork;
import io.miniredis.server.cluster.spi.ClusterProvider;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.cluster.topology.ClusterLayout;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.clock.ManualClock;
import io.miniredis.server.engine.memory.MemoryBudget;
import io.miniredis.server.engine.memory.MemoryPurpose;
import io.miniredis.server.queue.value.QueueValue;
import io.miniredis.server.testing.TestLogs;
import io.miniredis.server.testing.TestServer;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the import of a single server's data into a cluster. */
class ImportTest {
  @RegisterExtension final TestServer first = new TestServer();
  @RegisterExtension final TestServer second = new TestServer();
  @RegisterExtension final ClusterFixture nodes = new ClusterFixture();
  @TempDir Path directory;
  private final ManualLog log = new ManualLog();

  @Test
  @Tag("slow")
  void importingABackupNeedsNoMemoryForASecondCopy() throws IOException {
    Random random = new Random(34);
    byte[] bytes = new byte[5000];
    try (MiniRedis single = single()) {
      for (int i = 0; i < 800; i++) {
        random.nextBytes(bytes);
        single.execute("SET", "k" + i, HexFormat.of().formatHex(bytes));
      }
      single.execute("SAVE");
    }
    MemoryBudget memory = first.engine().memory();
    memory.open(MemoryPurpose.WORKING).grow(memory.room(MemoryPurpose.WORKING) - (12 << 20));
    ClusterNode leader = join(first, log);
    ManualLog copy = new ManualLog();
    ClusterNode replica = join(second, copy);

    leader.member.leads(1);
    log.runUntil(
        leader.member,
        () -> {
          copy.copy(log, replica.member);
          assertThat(leader.member.heapBytes() + replica.member.heapBytes()).isLessThan(1 << 20);
          return second.engine().keyCounts().stream().anyMatch(db -> db.keys() == 800);
        });
  }

  @ParameterizedTest
  @ValueSource(longs = {7_200_000, -7_200_000})
  void theQueuesOfAServerWhoseClockWasSteppedKeepTheirTimers(long step) throws IOException {
    ManualClock clock = new ManualClock(first.clock().millis() - step);
    try (MiniRedis single =
        MiniRedis.builder()
            .clock(clock)
            .config("dir", directory.toString())
            .config("appendonly", "no")
            .start()) {
      single.execute("Q.PUT", "q", "x");
      single.execute("Q.PAUSE", "q", "FOR", "3600000");
      clock.adjust(Duration.ofMillis(step));
      single.execute("SAVE");
    }
    ClusterNode leader = join(first, log);
    leader.member.leads(1);
    log.runUntil(leader.member, () -> leader.member.serving() != null);

    Engine engine = first.engine();
    engine
        .shards()
        .exclusively(() -> {
          QueueValue queue =
              (QueueValue) requireNonNull(engine.newKeyReader().open(Slice.of("q")).peek(1));
          assertThat(queue.pauseEnd() - engine.monotonicMillis().now()).isEqualTo(3_600_000);
        });
  }

  @Test
  void aBackupWithALinkAcrossSlotsIsRefused() throws IOException {
    try (MiniRedis single = single()) {
      single.execute("Q.CREATE", "emails", "DEADLETTER", "emails-dead");
      single.execute("SAVE");
    }
    ClusterNode leader = join(first, log);
    leader.member.leads(1);
    List<String> errors = new ArrayList<>();
    log.runUntil(leader.member, () -> errors.addAll(TestLogs.takeErrors()) || !errors.isEmpty());
    assertThat(errors.get(0))
        .contains("dump.rdb cannot be imported")
        .contains("'emails' is linked to 'emails-dead' in another slot");
  }

  @Test
  void restoreRefusesALinkAcrossSlots() {
    nodes.start(1, 0);
    TestClient single = first.client();
    single.send("Q.CREATE", "emails", "DEADLETTER", "emails-dead");
    single.send("Q.CREATE", "{sms}", "DEADLETTER", "{sms}-dead");
    String port = Integer.toString(nodes.port(0));
    assertThat(single.send("MIGRATE", "127.0.0.1", port, "emails", "0", "60000"))
        .contains("'emails' is linked to 'emails-dead'");
    assertThat(single.send("MIGRATE", "127.0.0.1", port, "{sms}", "0", "60000")).isEqualTo("+OK");
    assertThat(single.send("EXISTS", "emails")).isEqualTo(":1");
  }

  private MiniRedis single() {
    return MiniRedis.builder().config("dir", directory.toString()).start();
  }

  private ClusterNode join(TestServer server, ManualLog own) throws IOException {
    server.engine().config().put(Settings.DIR, directory);
    NodeAddress self = new NodeAddress("127.0.0.1", server.port(), 0);
    return MemberMode.join(
        server.parts(),
        ClusterLayout.amongShards(
            self, List.of(List.of(self)), server.parts().persistence().initialData()),
        (config, address, all, tasks) ->
            new ClusterProvider.Services(
                own, new LocalNetwork().open(config, address, all, tasks).bus()));
  }
}

package io.miniredis.search.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.EmbeddedReplicationGroup;
import io.miniredis.server.MiniRedis;
import io.miniredis.testkit.TestClient;
import org.junit.jupiter.api.Test;

class FtConfigInReplicationGroupTest {
  @Test
  void aChangeSurvivesTheLossOfItsLeader() {
    try (EmbeddedReplicationGroup group = MiniRedis.replicationGroup(3).start();
        TestClient client = new TestClient(group.leader().port())) {
      assertThat(client.send("FT.CONFIG", "SET", "DEFAULT_DIALECT", "3")).isEqualTo("+OK");

      group.leader().takeDown();

      assertThat(group.execute("CONFIG", "GET", "search-default-dialect").texts()).endsWith("3");
    }
  }
}

package io.miniredis.server.engine.changelog;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PropagationStatsTest extends ChangeLogTestBase {
  @Test
  void loggingAWriteCountsNoKeyspaceHit() {
    client.send("SET k v EX 100");
    assertThat(client.send("INFO stats")).contains("keyspace_hits:0");
  }
}

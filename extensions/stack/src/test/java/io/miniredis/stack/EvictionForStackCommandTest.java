package io.miniredis.stack;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.engine.LocalEngine;
import io.miniredis.server.engine.memory.HeapLimits;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What a full cache evicts for the commands of the Stack types. */
class EvictionForStackCommandTest {
  private final LocalEngine local =
      LocalEngine.withManualTicker(
          HeapLimits.ofEmbedded(16 << 20), "maxmemory-policy allkeys-random");
  private final LocalEngine.Client client = local.client();

  @AfterEach
  void close() {
    local.close();
  }

  private void fill() {
    for (int i = 0; local.engine.memory().stored() < 11.5 * (1 << 20); i++) {
      assertThat(client.send("SET filler:" + i + " " + "v".repeat(10_000))).isEqualTo("+OK");
    }
  }

  @Test
  void aDocumentEvictsOnlyIfItCanBeParsed() {
    fill();
    String keys = client.send("DBSIZE");

    assertThat(client.send("JSON.SET j $ \"" + "v".repeat(3_500_000) + '"')).startsWith("-OOM");
    assertThat(client.send("DBSIZE")).isEqualTo(keys);
    assertThat(client.send("JSON.SET j $ \"" + "v".repeat(1_500_000) + '"')).isEqualTo("+OK");
  }

  @Test
  void theTargetsOfCompactionRulesStay() {
    StringBuilder targets = new StringBuilder();
    client.send("TS.CREATE source");
    for (int i = 0; i < 30; i++) {
      targets.append(" target:").append(i);
      client.send("TS.CREATE target:" + i);
      client.send("TS.CREATERULE source target:" + i + " AGGREGATION sum 1");
    }
    StringBuilder samples = new StringBuilder();
    for (int i = 1; i <= 2000; i++) {
      samples.append(" source ").append(i).append(" 1");
    }
    fill();

    assertThat(client.send("TS.MADD" + samples)).endsWith(":2000]");
    assertThat(client.send("INFO stats")).doesNotContain("evicted_keys:0");
    assertThat(client.send("EXISTS" + targets)).isEqualTo(":30");
  }
}

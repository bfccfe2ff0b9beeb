package io.miniredis.server.engine.stats;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.engine.LocalEngine;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A blocking command counts once, when its wait ends. */
class UnblockedStatsTest {
  private final LocalEngine local = new LocalEngine();
  private final LocalEngine.Client client = local.client();

  @AfterEach
  void close() {
    local.close();
  }

  private String stats() {
    return client.send("INFO commandstats");
  }

  @Test
  void aServedCommandCounts() {
    local.client().send("BLPOP l 0");
    assertThat(stats()).doesNotContain("blpop");
    client.send("RPUSH l a");
    assertThat(stats()).contains("cmdstat_blpop:calls=1,");
    client.send("CONFIG RESETSTAT");
    assertThat(stats()).doesNotContain("blpop");
  }

  @Test
  void aTimeoutCounts() {
    local.client().send("BLPOP l 1");
    local.advance(Duration.ofSeconds(1));
    assertThat(stats()).contains("cmdstat_blpop:calls=1,");
  }

  @Test
  void aCommandThatHasLostItsPermissionIsOnlyRejected() {
    client.send("ACL SETUSER u on nopass +@all allkeys");
    LocalEngine.Client waiter = local.client();
    waiter.send("AUTH u x");
    waiter.send("BLPOP l 0");
    client.send("ACL SETUSER u resetkeys");
    client.send("RPUSH l a");
    assertThat(stats()).containsPattern("cmdstat_blpop:calls=0,.*rejected_calls=1,");
  }
}

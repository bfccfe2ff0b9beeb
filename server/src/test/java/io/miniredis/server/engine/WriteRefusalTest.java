package io.miniredis.server.engine;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** {@code min-replicas-to-write} on a server without replicas. */
class WriteRefusalTest {
  private final LocalEngine local = new LocalEngine("min-replicas-to-write 1");
  private final LocalEngine.Client client = local.client();

  @AfterEach
  void close() {
    local.close();
  }

  @Test
  void onlyWritesAreRefused() {
    assertThat(client.send("SET k v")).isEqualTo("-NOREPLICAS Not enough good replicas to write.");
    assertThat(client.send("EVAL redis.call('set','k','v') 0")).startsWith("-NOREPLICAS");
    assertThat(client.send("GET k")).isEqualTo("nil");
    assertThat(client.send("PING")).isEqualTo("+PONG");
  }

  @Test
  void aLagOfZeroTurnsTheCheckOff() {
    client.send("CONFIG SET min-replicas-max-lag 0");
    assertThat(client.send("SET k v")).isEqualTo("+OK");
  }
}

package io.miniredis.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.testkit.TestClient;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Wildcards skip the same commands in faults and in the journal. */
class HandshakeTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "HELLO 3,CLIENT MAINT_NOTIFICATIONS ON,CLIENT SETINFO LIB-NAME redis-py,SELECT 1",
        "HELLO 3,CLIENT SETINFO LIB-NAME node-redis,CLIENT TRACKING ON",
        "client setname shop,client SETINFO LIB-NAME ioredis,info",
        "info"
      })
  void aWildcardMeetsTheFirstCommandOfTheApplication(String handshake) {
    try (MiniRedis server = MiniRedis.builder().journal().start();
        TestClient client = new TestClient(server.port())) {
      server.faults().onAny().once().error("ERR broken");
      client.pipeline(handshake.split(",", -1));

      assertThat(client.send("GET", "k")).isEqualTo("-ERR broken");
      server.journal().assertCount(1, "*");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"GET k,SELECT 1", "info,info", "CLIENT SETINFO LIB-NAME jedis,INFO"})
  void theApplicationMaySendTheSameCommands(String beforeAndAfter) {
    String[] commands = beforeAndAfter.split(",", -1);
    try (MiniRedis server = MiniRedis.start();
        TestClient client = new TestClient(server.port())) {
      client.pipeline(commands[0]);
      server.faults().onAny().error("ERR broken");

      assertThat(client.pipeline(commands[1])).containsExactly("-ERR broken");
    }
  }

  @Test
  void aFaultByNameMeetsTheHandshake() {
    try (MiniRedis server = MiniRedis.start();
        TestClient client = new TestClient(server.port())) {
      server.faults().on("HELLO").error("ERR broken");

      assertThat(client.send("HELLO", "3")).isEqualTo("-ERR broken");
    }
  }
}

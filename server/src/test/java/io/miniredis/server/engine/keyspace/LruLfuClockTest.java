package io.miniredis.server.engine.keyspace;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.testing.TestServer;
import io.miniredis.testkit.TestClient;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class LruLfuClockTest {
  @RegisterExtension final TestServer server = new TestServer();

  @Test
  void aRestoredKeyHasItsIdleTimeAfter2038() {
    server.advance(Duration.ofDays(20 * 365));
    server.tick();
    TestClient client = server.client();
    client.send("SET", "k", "v");
    client.send(
        "EVAL",
        "redis.call('RESTORE', 'k', 0, redis.call('DUMP', 'k'), 'REPLACE', 'IDLETIME', 1000)",
        "1",
        "k");
    assertThat(client.send("OBJECT", "IDLETIME", "k")).isEqualTo(":1000");
  }
}

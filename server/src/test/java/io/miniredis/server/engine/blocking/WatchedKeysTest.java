package io.miniredis.server.engine.blocking;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.engine.LocalEngine;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Keys that have expired, and stay because of CLIENT PAUSE. */
class WatchedKeysTest {
  private final LocalEngine local = new LocalEngine();
  private final LocalEngine.Client client = local.client();

  @AfterEach
  void close() {
    local.close();
  }

  @BeforeEach
  void pause() {
    client.send("SET k v PX 10");
    client.send("CLIENT PAUSE 100000 WRITE");
  }

  private static String exec(LocalEngine.Client watcher) {
    watcher.send("MULTI");
    return watcher.send("EXEC");
  }

  @Test
  void anExpiryAfterWatchIsAChange() {
    client.send("WATCH k");
    local.advance(Duration.ofSeconds(1));
    assertThat(exec(client)).startsWith("nil");
    assertThat(client.send("DBSIZE")).isEqualTo(":1");
  }

  @Test
  void theLaterDeletionIsNoChangeButANewValueIs() {
    local.advance(Duration.ofSeconds(1));
    LocalEngine.Client other = local.client();
    client.send("WATCH k");
    other.send("WATCH k");
    assertThat(client.send("DBSIZE")).isEqualTo(":1");
    client.send("CLIENT UNPAUSE");
    assertThat(exec(client)).isEqualTo("[]");
    assertThat(client.send("DBSIZE")).isEqualTo(":0");
    client.send("SET k new");
    assertThat(exec(other)).startsWith("nil");
  }
}

package io.miniredis.server.engine.keyspace;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.testing.TestServer;
import io.miniredis.server.value.HeapSize;
import io.miniredis.testkit.TestClient;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class SpareArraysTest {
  private static final int LENGTH = SpareArrays.MIN_LENGTH;
  private static final long HEAP = HeapSize.ofBytes(LENGTH);
  private static final long AMPLE = 1L << 30;

  @RegisterExtension final TestServer server = new TestServer();

  private final SpareArrays spare = new SpareArrays();

  @Test
  void keepsNothingBeforeTheFirstTick() {
    spare.add(new byte[LENGTH]);
    assertThat(spare.tick(AMPLE)).isZero();
  }

  @Test
  void letsGoOfAnArrayThatNobodyTakesWhileAnotherComesAndGoes() {
    byte[] busy = new byte[LENGTH];
    spare.tick(AMPLE);
    spare.add(new byte[LENGTH]);
    spare.add(busy);
    for (int i = 1; i < SpareArrays.TICKS_KEPT; i++) {
      assertThat(spare.tick(AMPLE)).isEqualTo(2 * HEAP);
      spare.remove(busy);
      spare.add(busy);
    }
    assertThat(spare.tick(AMPLE)).isEqualTo(HEAP);
  }

  @Test
  void followsItsLimit() {
    spare.tick(3L * LENGTH);
    for (int i = 0; i < 5; i++) {
      spare.add(new byte[LENGTH]);
    }
    assertThat(spare.tick(AMPLE)).isEqualTo(3 * HEAP);
    assertThat(spare.tick(LENGTH)).isEqualTo(HEAP);
    assertThat(spare.tick(-1)).isZero();
  }

  @Test
  void aServerKeepsItsSpareArraysButNotThoseInUse() {
    SpareArrays ofServer = server.engine().memory().spareArrays();
    TestClient client = server.client();
    ofServer.tick(AMPLE);
    client.pipeline("SETRANGE k 1000000 x");
    long stored = ofServer.tick(AMPLE);

    client.pipeline("DEL k");
    assertThat(ofServer.tick(AMPLE)).isGreaterThan(stored + 1_000_000);
    client.pipeline("SETRANGE k 1000000 x");
    assertThat(ofServer.tick(AMPLE)).isEqualTo(stored);

    client.pipeline("EXISTS " + "x".repeat(3_000_000));
    client.pipeline("PING"); // the query buffer is released after the reply is written
    assertThat(ofServer.tick(AMPLE)).isGreaterThan(3_000_000);
  }
}

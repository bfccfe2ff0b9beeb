package io.miniredis.server.command.sortedset;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.engine.LocalEngine;
import io.miniredis.server.engine.changelog.ChangeLogTestBase;
import io.miniredis.testkit.TestClient;
import org.junit.jupiter.api.Test;

/** A replay gives a score of zero the sign that it had. The digest does not show that sign. */
class NegativeZeroInLogTest extends ChangeLogTestBase {
  private static final String LONG = "x".repeat(70);

  private static String scoresAfter(byte[] commands) throws Exception {
    LocalEngine again = new LocalEngine();
    replay(again, commands);
    String scores = again.client().send("ZMSCORE z a b");
    again.close();
    return scores;
  }

  @Test
  void aZeroThatLosesItsSignBeforeALongMemberIsLoggedWithoutIt() throws Exception {
    assertThat(logged("ZADD z CH -0 a 1 " + LONG + " -0 b"))
        .endsWith("ZADD z CH 0 a 1 " + LONG + " -0 b");
    assertThat(client.send("ZMSCORE z a b")).isEqualTo("[0 '-0']");
    assertThat(scoresAfter(log.toByteArray())).isEqualTo("[0 '-0']");
  }

  @Test
  void aLoggedNegativeZeroBeforeALongMemberKeepsItsSign() throws Exception {
    String command = TestClient.encode("ZADD", "z", "-0", "a", "1", LONG, "-0", "b");
    assertThat(scoresAfter(command.getBytes(US_ASCII))).isEqualTo("['-0' '-0']");
  }
}

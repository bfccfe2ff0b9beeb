package io.miniredis.server.command.sortedset;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.testing.LineTest;
import io.miniredis.testkit.TestClient;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** ZMOVE, BZMOVE and ZMOVEMEMBER. */
class ZMoveTest extends LineTest {
  @ParameterizedTest
  @CsvSource({
    "ZMOVE s d MIN,                         [[a 1]],       [b c d]",
    "ZMOVE s d MAX COUNT 2,                 [[d 4] [c 3]], [a b]",
    "ZMOVE s d BYSCORE (1 +inf COUNT 2,     [[b 2] [c 3]], [a d]",
    "ZMOVE s d BYSCORE 2 3,                 [[b 2] [c 3]], [a d]",
    "BZMOVE s d MIN 0 COUNT 2,              [[a 1] [b 2]], [c d]",
    "ZMOVEMEMBER s d MEMBERS 3 d x b,       [[d 4] [b 2]], [a c]",
    "ZMOVEMEMBER s d XX MEMBERS 2 a b,      [[b 2]],       [a c d]",
    "ZMOVEMEMBER s d MEMBERS 2 a b NX,      [[a 1]],       [b c d]",
  })
  void movesElementsWithTheirScores(String command, String reply, String rest) {
    send("ZADD s 1 a 2 b 3 c 4 d");
    send("ZADD d 99 b");
    assertThat(send(command)).isEqualTo(reply);
    assertThat(send("ZRANGE s 0 -1")).isEqualTo(rest);
    String first = reply.substring(2, 3);
    assertThat(send("ZSCORE d " + first)).isEqualTo(reply.substring(4, 5));
  }

  @ParameterizedTest
  @ValueSource(strings = {"ZMOVE s d BYSCORE 100 499", "ZMOVE s d MIN COUNT 400"})
  void movesManyElementsAtOnce(String command) {
    for (int i = 100; i < 600; i++) {
      send("ZADD s " + i + " m" + i);
    }
    send(command);
    assertThat(send("ZCARD s")).isEqualTo(":100");
    assertThat(send("ZCARD d")).isEqualTo(":400");
    assertThat(send("ZRANGE s 0 0")).isEqualTo("[m500]");
  }

  @Test
  void bzmoveWaitsForTheSourceOnly() {
    TestClient waiter = waiter("BZMOVE s d MIN 0 COUNT 5");
    send("ZADD d 1 x");
    assertThat(waiter.hasInput()).isFalse();
    send("ZADD s 1 a 2 b");
    assertThat(waiter.read()).isEqualTo("[[a 1] [b 2]]");
    assertThat(send("EXISTS s")).isEqualTo(":0");
  }

  @ParameterizedTest
  @CsvSource({
    "ZMOVE s d MIN,                 [+PONG]",
    "ZMOVE s d BYSCORE 1 1,         [+PONG]",
    "BZMOVE s d MIN 0,              [+PONG]",
    "ZMOVEMEMBER s d MEMBERS 1 a,   [+PONG]",
    "ZMOVE s d MAX,                 nil",
    "ZMOVE s d MIN COUNT 2,         nil",
    "ZMOVEMEMBER s d MEMBERS 2 b a, nil",
  })
  void abortsATransactionOnlyIfTheWatchedDestinationChanges(String command, String reply) {
    send("ZADD s 1 a 2 b");
    send("ZADD d 1 a 9 b");
    send("WATCH d");

    assertThat(send(command)).startsWith("[[");

    send("MULTI");
    send("PING");
    assertThat(send("EXEC")).isEqualTo(reply);
  }
}

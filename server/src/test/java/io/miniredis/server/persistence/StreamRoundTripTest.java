package io.miniredis.server.persistence;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.MiniRedis;
import io.miniredis.server.engine.clock.ManualClock;
import io.miniredis.server.testing.TestServer;
import io.miniredis.testkit.TestClient;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The state that Redis 8.6 and 8.8 added to streams survives serialization. */
class StreamRoundTripTest {
  enum Way {
    SNAPSHOT,
    DUMP
  }

  private final ManualClock clock = new ManualClock(TestServer.START);
  private MiniRedis server;
  private TestClient client;

  @BeforeEach
  void start(@TempDir Path directory) {
    server =
        MiniRedis.builder()
            .port(0)
            .clock(clock)
            .config("dir", directory.toString())
            .config("save", "")
            .config("enable-debug-command", "yes")
            .start();
    client = new TestClient("127.0.0.1", server.port());
  }

  @AfterEach
  void stop() {
    client.close();
    server.close();
  }

  private String send(String line) {
    return client.send(line.split(" "));
  }

  private void roundTrip(Way way) {
    String restore = "return redis.call('RESTORE', 's', 0, redis.call('DUMP', 's'), 'REPLACE')";
    assertThat(way == Way.DUMP ? client.send("EVAL", restore, "1", "s") : send("DEBUG RELOAD"))
        .isEqualTo("+OK");
  }

  @ParameterizedTest
  @EnumSource
  void aRepeatedMessageIsStillRecognized(Way way) {
    String id = send("XADD s IDMP p m * f v");
    roundTrip(way);
    assertThat(send("XADD s IDMP p m * f v")).isEqualTo(id);
  }

  @ParameterizedTest
  @EnumSource
  void releasedEntriesKeepTheirOrder(Way way) {
    for (int i = 1; i <= 3; i++) {
      send("XADD s " + i + "-0 f v");
    }
    send("XGROUP CREATE s g 0");
    send("XREADGROUP GROUP g ann STREAMS s >");
    send("XNACK s g FAIL IDS 3 3-0 1-0 2-0");
    roundTrip(way);
    assertThat(send("XREADGROUP GROUP g bob CLAIM 1 STREAMS s >"))
        .containsSubsequence("[3-0", "[1-0", "[2-0");
  }

  @Test
  void aSnapshotKeepsTheTimeOfAMessageWhoseIdIsAheadOfTheClock() {
    send("XADD s 9999999999999-0 f v");
    send("XADD s IDMP p m * f v");
    roundTrip(Way.SNAPSHOT);
    clock.advance(Duration.ofSeconds(101));
    assertThat(send("XADD s IDMP p m * f v")).isEqualTo("9999999999999-2");
  }

  @Test
  void aStreamWithTheDefaultSettingsKeepsTheOldFormat() {
    send("XADD s 1-0 f v");
    send("XCFGSET s IDMP-DURATION 100");
    assertThat(client.send("EVAL", "return redis.call('DUMP', 's'):byte(-10)", "1", "s"))
        .as("the version of the payload")
        .isEqualTo(":10");
  }
}

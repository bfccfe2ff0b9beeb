package io.miniredis.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.testing.TestServer;
import io.miniredis.testkit.TestClient;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Patterns with many stars, which would take exponential time in a backtracking matcher, in every
 * command that takes a pattern. Such a matcher has more than 2^300 ways to place the stars of a
 * pattern in the text, and would never reply. So any reply passes, however slow the machine is.
 */
class GlobBacktrackingTest {
  private static final String TEXT = "a".repeat(2_000);

  @RegisterExtension final TestServer server = new TestServer("enable-debug-command yes");

  private TestClient client;

  @BeforeEach
  void store() {
    client = server.client().timeout(Duration.ofMinutes(2));
    client.send("SET", TEXT, "v");
    client.send("HSET", "hash", TEXT, "v");
    client.send("SADD", "set", TEXT);
    client.send("ZADD", "zset", "1", TEXT);
  }

  static Stream<String> commands() {
    return Stream.of(
        "KEYS %",
        "SCAN 0 COUNT 100 MATCH %",
        "HSCAN hash 0 MATCH %",
        "HSCAN hash 0 MATCH % NOVALUES",
        "SSCAN set 0 MATCH %",
        "ZSCAN zset 0 MATCH %",
        "CONFIG GET %",
        "COMMAND LIST FILTERBY PATTERN %",
        "PUBSUB CHANNELS %",
        "PUBSUB SHARDCHANNELS %",
        "SORT set BY % GET % ALPHA",
        "DEBUG STRINGMATCH-LEN 2000 %");
  }

  @ParameterizedTest
  @MethodSource("commands")
  void endWithoutAMatch(String command) {
    for (String pattern :
        new String[] {
          "a*".repeat(1_000) + "b",
          "*a".repeat(1_000) + "b",
          "a?*".repeat(600) + "[^a]",
          "*[a-b]".repeat(300) + "\\b",
          "*" + "a".repeat(1_000) + "b"
        }) {
      String reply = client.send(command.replace("%", pattern).split(" "));
      assertThat(reply).doesNotStartWith("-").doesNotContain("aaaa");
    }
  }

  @Test
  @Tag("slow")
  void subscriptionsToThemEndWithoutAMatch() {
    TestClient subscriber = server.client();
    for (int i = 0; i < 100; i++) {
      subscriber.send("PSUBSCRIBE", "a*".repeat(500) + "b" + i);
    }
    assertThat(client.send("PUBLISH", TEXT, "message")).isEqualTo(":0");
  }

  @ParameterizedTest
  @MethodSource("commands")
  void andFindWhatTheyMatch(String command) {
    String reply = client.send(command.replace("%", "a*".repeat(1_000)).split(" "));
    assertThat(reply).doesNotStartWith("-");
    if (command.matches("(KEYS|[HSZ]?SCAN) .*")) {
      assertThat(reply).contains(TEXT);
    }
  }
}

package io.miniredis.server.command.slowlog;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.testing.LineTest;
import java.util.List;
import org.junit.jupiter.api.Test;

class CommandLogTest extends LineTest {
  @Test
  void largeCommandsAndLargeRepliesHaveALogEach() {
    send("CONFIG SET commandlog-request-larger-than 60 commandlog-reply-larger-than 50");
    send("SET k " + "v".repeat(50));
    send("GET k");
    send("PING");
    assertThat(send("COMMANDLOG GET -1 large-request"))
        .contains(" :77 [SET k v")
        .doesNotContain("GET k", "PING");
    assertThat(send("COMMANDLOG GET -1 large-reply")).contains(" :57 [GET k] 127.0.0.1:");
    assertThat(send("COMMANDLOG RESET large-reply")).isEqualTo("+OK");
    assertThat(send("COMMANDLOG LEN large-reply")).isEqualTo(":0");
  }

  @Test
  void noLogKeepsTheWholeOfALongClientName() {
    send("CLIENT SETNAME " + "n".repeat(5000));
    send("CONFIG SET commandlog-request-larger-than 1 commandlog-reply-larger-than 1");
    send("CONFIG SET commandlog-execution-slower-than 0");
    send("ECHO hello");
    for (String log : List.of("slow", "large-request", "large-reply")) {
      assertThat(send("COMMANDLOG GET 1 " + log))
          .as(log)
          .contains("n".repeat(1024) + "... (3976 more bytes)")
          .doesNotContain("n".repeat(1025));
    }
  }

  @Test
  void theLogOfSlowCommandsIsThatOfSlowlog() {
    send("CONFIG SET commandlog-execution-slower-than 0");
    send("SET k v");
    assertThat(send("COMMANDLOG GET 1 slow")).contains("[SET k v]");
    assertThat(send("SLOWLOG GET 2")).contains("[SET k v]");
    send("CONFIG SET slowlog-max-len 0");
  }
}

package io.miniredis.server.queue.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.queue.value.jobs.JobHeaders;
import io.miniredis.testkit.TestClient;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Headers stay with their job, and only consumers that ask for them get them. */
class QueueHeadersTest extends QueueTestBase {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          PING                                                     | q | [a 1 b 2]
          Q.GET q; Q.FAIL q j DELAY 0                              | q | [a 1 b 2]
          Q.GET q; Q.FAIL q j DEAD                                 | d | [a 1 b 2]
          Q.GET q; Q.FAIL q j DEAD; Q.RETRY d ALL                  | q | [a 1 b 2]
          Q.UPDATE q j PAYLOAD new                                 | q | [a 1 b 2]
          Q.ALTER q ORDER LIFO; COPY q c                           | c | [a 1 b 2]
          Q.PUT q new ID j REPLACE                                 | q | []
          Q.PUT q new ID j REPLACE HEADER c 3                      | q | [c 3]
          Q.GET q; Q.PUT q new ID j REPLACE HEADER c 3; Q.DONE q j | q | [c 3]
          Q.MPUT m HEADER VALUES 3 VALUES 2 x y; Q.GET m           | m | [VALUES 3]
          Q.PUT other p                                            | other | []
          """)
  void headersFollowTheirJob(String commands, String queue, String headers) {
    send("Q.CREATE q DEADLETTER d");
    send("Q.PUT q p ID j HEADER a 1 HEADER b 2");
    for (String command : commands.split("; ", -1)) {
      assertThat(send(command)).as(command).doesNotStartWith("-");
    }
    assertThat(send("Q.GET " + queue + " FULL NOWAIT"))
        .endsWith(" :30000 " + headers + " :0 nil]]");
  }

  @Test
  void otherConsumersReadTheSameAsWithoutHeaders() {
    TestClient worker = waiter("Q.GET q");
    send("Q.PUT q p HEADER a 1");
    assertThat(worker.read()).matches("\\[\\[q 1 p :1 :\\d+]]");
    assertThat(send("Q.JOB q 1")).contains("headers [a 1]");
  }

  @Test
  void headersCountAsMemoryUpToTheirLimit() {
    String value = "v".repeat(JobHeaders.MAX_BYTES - 5);
    assertThat(send("Q.PUT q p HEADER aa " + value))
        .isEqualTo("-ERR the headers of a job must have at most 16384 bytes");
    assertThat(send("Q.PUT q p HEADER a")).startsWith("-ERR");
    assertThat(send("EXISTS q")).isEqualTo(":0");

    send("Q.PUT q p HEADER a " + value);
    assertThat(Long.parseLong(send("MEMORY USAGE q").substring(1)))
        .isGreaterThan(JobHeaders.MAX_BYTES);
  }

  @Test
  void aBatchWhoseHeadersWouldNotFitTheHeapIsRefused() {
    int jobs = (int) (Runtime.getRuntime().maxMemory() / 16_000);
    List<String> words =
        new ArrayList<>(
            List.of("Q.MPUT", "q", "HEADER", "a", "v".repeat(16_000), "VALUES", "" + jobs));
    words.addAll(Collections.nCopies(jobs, "p"));
    assertThat(client.send(words.toArray(String[]::new))).startsWith("-OOM");
    assertThat(send("EXISTS q")).isEqualTo(":0");
  }

  @ParameterizedTest
  @ValueSource(strings = {"x", "\0\1a", "\0\1a\0\2b", "\0\1a\0\1b\0"})
  void damagedHeadersAreRefused(String packed) {
    send("Q.PUT q p");
    assertThat(client.send("Q.APPLY", "q", "ATTRIBUTE", "1", "HEADERS", packed))
        .isEqualTo("-ERR Q.APPLY ATTRIBUTE: value is invalid for HEADERS");
  }
}

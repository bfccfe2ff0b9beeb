package io.miniredis.server.command.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.testing.TestServer;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.TestClient;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * What commands add to the counters of INFO and CLIENT LIST. The numbers are those of Redis 8.8.
 */
class CommandCountersTest {
  @RegisterExtension final TestServer server = new TestServer();

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          SET k v PXAT 1                                   | INFO stats        | expired_keys:1
          SET k v;SET k v PXAT 1                           | INFO stats        | expired_keys:1
          INCREX k PXAT 1                                  | INFO stats        | expired_keys:1
          PING;PING                                        | INFO stats        | avg_pipeline_length_sum:3
          CONFIG SET slowlog-log-slower-than 0;PING;PING   | INFO commandstats | failed_calls=0,slowlog_count=2,slowlog_time_ms_sum=
          PING                                             | CLIENT INFO       | 'tot-cmds=1 '
          EVAL return(redis.call("PING")) 0                | CLIENT INFO       | 'tot-cmds=2 '
          MULTI;PING;EXEC                                  | CLIENT INFO       | 'tot-cmds=3 '
          """)
  void commandsAreCounted(String commands, String query, String expected) {
    TestClient client = server.client();
    client.pipeline(commands.split(";", -1));
    assertThat(client.send(query.split(" ", -1))).contains(expected);
  }

  @Test
  void aBlockedCommandCountsWhenItEnds() {
    TestClient consumer = server.client();
    TestClient producer = server.client();
    consumer.write("BLPOP", "jobs", "0");
    Await.until(
        "it is blocked", () -> producer.send("INFO", "clients").contains("blocked_clients:1"));
    assertThat(producer.send("CLIENT", "LIST")).contains("tot-cmds=0 ");
    producer.send("RPUSH", "jobs", "a");
    consumer.read();
    assertThat(consumer.send("CLIENT", "INFO")).contains("tot-cmds=1 ");
  }
}

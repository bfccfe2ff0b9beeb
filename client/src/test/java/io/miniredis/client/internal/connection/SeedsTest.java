package io.miniredis.client.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.lettuce.core.RedisURI;
import io.miniredis.client.Codec;
import io.miniredis.client.MiniRedisQueues;
import io.miniredis.client.internal.ErrorText;
import io.miniredis.server.MiniRedis;
import io.miniredis.server.faults.Fault;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SeedsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          redis://a                                  | [a:6379]
          redis://a:1,b,c:3/2?timeout=5s             | [a:1, b:6379, c:3]
          rediss://user:with,comma@a:1,b:2           | [a:1, b:2]
          redis://:p%2Fw@a:1/2?clientName=app@pod    | [a:1]
          redis://:secret@[::1]:1                    | [[::1]:1]
          redis://:secret@my_service                 | [my_service:6379]
          redis://my_redis:6380                      | [my_redis:6380]
          rediss://u:p%40w@app_1:1,app_2:2/3         | [app_1:1, app_2:2]
          redis://redis.1st:1?timeout=5s             | [redis.1st:1]
          redis-sentinel://secret@a:1,b:2/0#mymaster | [a:1, b:2]
          redis-sentinel://secret@s_1:1/0#mymaster   | [s_1:1]
          """)
  void aUriNamesItsNodes(String uri, String nodes) {
    assertThat(new Seeds(Seeds.parse(uri)).nodes()).hasToString(nodes);
  }

  @Test
  void aNodeThatWasNotGivenGetsTheSettingsOfTheFirst() {
    Seeds seeds = new Seeds(Seeds.parse("rediss://user:secret@a:1,b:2/3?timeout=5s"));

    RedisURI uri = seeds.dataUri(new Node("c", 3));

    assertThat(uri.getHost()).isEqualTo("c");
    assertThat(uri.isSsl()).isTrue();
    assertThat(uri.getDatabase()).isEqualTo(3);
    assertThat(uri.getTimeout()).isEqualTo(Duration.ofSeconds(5));
    assertThat(
            uri.getCredentialsProviderAsync()
                .resolveCredentialsAsync()
                .toCompletableFuture()
                .join()
                .getPassword())
        .isEqualTo("secret".toCharArray());
  }

  @ParameterizedTest
  @ValueSource(strings = {"0", "999999999999d"})
  void withoutATimeoutASlowHandshakeSucceeds(String timeout) throws Exception {
    try (MiniRedis server = MiniRedis.builder().port(0).start();
        Fault slow = server.faults().on("HELLO").once().delay(Duration.ofMillis(400));
        MiniRedisQueues client =
            MiniRedisQueues.connect("redis://127.0.0.1:" + server.port() + "?timeout=" + timeout)) {
      client.queue("q", Codec.string()).put("a");

      assertThat(slow.hits()).isOne();
    }
  }

  @Test
  void onlyTcpConnectionsHaveKeepAlive() {
    assertThat(hasKeepAlive("redis://a:6379")).isTrue();
    assertThat(hasKeepAlive("redis-socket:///run/jobs.sock")).isFalse();
  }

  private static boolean hasKeepAlive(String uri) {
    return Connector.socketOptions(new Seeds(Seeds.parse(uri))).isKeepAlive();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "redis://:SECRET%zz@host",
        "redis://:SECRET word@a,b",
        "redis://user:SECRET/x@host",
        "redis://SECRET/1@host",
        "redis://x/SECRET=@host",
        "redis://SECRET#x@host",
        "redis://SECRET?x=y@host",
        "redis://:x@SECRET/1@host",
        "redis://:x@SECRET@host:1",
        "redis://:SECRET",
        "redis://user:SECRET",
        "redis://:SECRET@",
        "redis://:SECRET@host:port",
        "redis://:SECRET@my_host:port",
        "redis://:SECRET@my_host:99999",
        "redis://:SECRET@host/db",
        "redis:/:SECRET@host",
        "SECRET:x@host",
        "http://:SECRET@host",
        "redis-sentinel://SECRET@a:1,b:2",
        "redis-sentinel://SECRET#x@a:1#master",
        "redis-socket://SECRET^@/run/redis.sock"
      })
  void anInvalidUriIsRefusedWithoutItsPassword(String uri) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> MiniRedisQueues.connect(uri))
        .withMessageStartingWith("invalid Redis URI: ")
        .withMessageNotContaining("SECRET")
        .withNoCause();
  }

  @Test
  void anErrorOfTheServerIsReportedWithoutThePassword() {
    try (MiniRedis server =
        MiniRedis.builder()
            .port(0)
            .config("rename-command", "HELLO", "")
            .config("rename-command", "AUTH", "")
            .start()) {
      Throwable failure =
          catchThrowable(
              () -> MiniRedisQueues.connect("redis://:SECRET@127.0.0.1:" + server.port()));

      assertThat(failure).hasMessageContaining("unknown command 'AUTH'");
      assertThat(ErrorText.chain(failure).toString()).doesNotContain("SECRET");
    }
  }
}

package io.miniredis.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.lettuce.core.RedisURI;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SeedsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          redis://a                                  | [a:6379]
          redis://a:1,b,c:3/2?timeout=5s             | [a:1, b:6379, c:3]
          rediss://user:with,comma@a:1,b:2           | [a:1, b:2]
          redis-sentinel://secret@a:1,b:2/0#mymaster | [a:1, b:2]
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
    assertThat(uri.getCredentialsProvider().resolveCredentials().block().getPassword())
        .isEqualTo("secret".toCharArray());
  }

  @Test
  void onlyTcpConnectionsHaveKeepAlive() {
    assertThat(hasKeepAlive("redis://a:6379")).isTrue();
    assertThat(hasKeepAlive("redis-socket:///run/jobs.sock")).isFalse();
  }

  private static boolean hasKeepAlive(String uri) {
    return Connector.socketOptions(new Seeds(Seeds.parse(uri))).isKeepAlive();
  }
}

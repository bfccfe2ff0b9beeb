package io.miniredis.it.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatRuntimeException;

import io.lettuce.core.RedisClient;
import io.miniredis.server.JournalEntry;
import io.miniredis.server.MiniRedis;
import java.net.URI;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import redis.clients.jedis.Jedis;

/** The handshakes of the newest clients are no noise in the journal, unless they fail. */
class HandshakesTest {
  enum Client {
    LETTUCE,
    JEDIS,
    JEDIS_POOLED;

    void get(String uri) {
      switch (this) {
        case LETTUCE -> {
          try (RedisClient client = RedisClient.create(uri + "?clientName=shop")) {
            client.connect().sync().get("k");
          }
        }
        case JEDIS -> {
          try (Jedis client = new Jedis(URI.create(uri))) {
            client.get("k");
          }
        }
        case JEDIS_POOLED -> {
          try (var client = redis.clients.jedis.RedisClient.create(URI.create(uri))) {
            client.get("k");
          }
        }
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"'', ''", "secret, ''", "secret, 6.2"})
  void onlyTheApplicationsCommandsRemain(String password, String version) {
    MiniRedis.Builder builder = MiniRedis.builder().journal().version(version);
    try (MiniRedis server = (password.isEmpty() ? builder : builder.password(password)).start()) {
      for (Client client : Client.values()) {
        server.journal().clear();
        client.get(server.uri() + "/2");

        assertThat(server.journal().entries())
            .as("%s", client)
            .map(JournalEntry::toString)
            .singleElement()
            .asString()
            .endsWith("db 2] GET k -> (nil)");
        server.journal().where(JournalEntry::isError).assertNever("*");
        assertThat(server.report()).doesNotContain("redacted", "CLIENT", "HELLO");
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void aWrongPasswordStaysVisible(Client client) {
    try (MiniRedis server = MiniRedis.builder().journal().password("secret").start()) {
      assertThatRuntimeException()
          .isThrownBy(() -> client.get(server.uri().replace("secret", "wrong")));

      assertThat(server.report()).containsPattern("(AUTH|HELLO).* WRONGPASS");
    }
  }
}

package io.miniredis.it.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lettuce.core.RedisClient;
import io.miniredis.server.MiniRedis;
import java.net.URI;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.Jedis;

/** An emulated version with the extensions, and with real clients. */
class EmulatedStackTest {
  @Test
  void stackCommandsCountAsVersion8() {
    try (MiniRedis old = MiniRedis.builder().version("7.4").start();
        MiniRedis eight = MiniRedis.builder().version("8.0").start()) {
      for (String line : new String[] {"JSON.GET k", "FT._LIST", "BF.EXISTS k a", "VCARD k"}) {
        assertThatThrownBy(() -> old.execute(line.split(" "))).hasMessageContaining("unknown");
        eight.execute(line.split(" "));
      }
      assertThat(old.execute("MODULE", "LIST").list()).isEmpty();
      assertThat(old.execute("INFO", "modules").text()).doesNotContain("name=");
    }
  }

  @Test
  void aTestCanAskForRedisStack() {
    try (MiniRedis server = MiniRedis.builder().version("6.2").stack().start()) {
      assertThat(server.execute("JSON.SET", "k", "$", "1").text()).isEqualTo("OK");
      assertThat(server.execute("MODULE", "LIST").toString())
          .contains("ReJSON")
          .doesNotContain("vectorset");
      assertThatThrownBy(() -> server.execute("VCARD", "v")).hasMessageContaining("unknown");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"5.0", "6.2", "7.0"})
  void clientsConnectWithAPassword(String version) {
    try (MiniRedis server = MiniRedis.builder().version(version).password("secret").start();
        RedisClient lettuce = RedisClient.create(server.uri());
        Jedis jedis = new Jedis(URI.create(server.uri()))) {
      lettuce.connect().sync().set("k", "v");
      assertThat(jedis.get("k")).isEqualTo("v");
    }
  }
}

package io.miniredis.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.MiniRedis;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.data.redis.core.RedisCallback;
import org.springframework.data.redis.core.StringRedisTemplate;

/** Tests the properties {@code mini-redis.*}. */
@SpringBootTest(
    properties = {
      "mini-redis.password=s3cret:@/?",
      "mini-redis.config.maxmemory=64mb",
      "mini-redis.config.maxmemory-policy=allkeys-lru",
      "mini-redis.config.save=",
      "mini-redis.config.client-output-buffer-limit=pubsub 1mb 0 0",
      "mini-redis.version=7.2",
      "mini-redis.stack=true",
      "mini-redis.seed=42",
      "mini-redis.tls=true",
      "mini-redis.heap-limit=128mb",
      "mini-redis.load=classpath:greetings.redis",
      "spring.data.redis.database=2",
      // The settings of the Redis in production:
      "spring.data.redis.host=redis.example.com",
      "spring.data.redis.port=1",
      "spring.data.redis.username=somebody",
      "spring.data.redis.password=other",
      "spring.data.redis.ssl.enabled=true"
    })
class SettingsTest {
  @Autowired StringRedisTemplate redis;
  @Autowired Greetings greetings;
  @Autowired MiniRedis server;

  private String setting(String name) {
    RedisCallback<String> get =
        connection -> connection.serverCommands().getConfig(name).getProperty(name);
    return redis.execute(get);
  }

  @Test
  void settingsAreTheServers() {
    assertThat(setting("maxmemory")).isEqualTo("67108864");
    assertThat(setting("maxmemory-policy")).isEqualTo("allkeys-lru");
    assertThat(setting("client-output-buffer-limit")).contains("pubsub 1048576 0 0");
    assertThat(setting("requirepass")).isEqualTo("s3cret:@/?");
  }

  @Test
  void optionsAreThoseOfTheBuilder() {
    assertThat(server.execute("INFO", "server").text()).contains("redis_version:7.2.");
    assertThat(setting("emulated-stack")).isEqualTo("yes");
    assertThat(setting("random-seed")).isEqualTo("42");
    assertThat(server.tlsPort()).isPositive();
  }

  @Test
  void loadedDataIsInItsDatabase() {
    assertThat(greetings.of("Ada")).isEqualTo("good morning");
  }

  @Test
  void theDatabaseIsTheApplications() {
    redis.opsForValue().set("key", "value");
    RedisCallback<String> keyspace =
        connection -> connection.serverCommands().info("keyspace").toString();
    assertThat(redis.execute(keyspace)).contains("db2=").doesNotContain("db0=");
    assertThat(server.uri()).contains("@127.0.0.1:");
  }
}

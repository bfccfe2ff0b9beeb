package io.miniredis.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.server.settings.ConfigException;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The builder, and the server's address. */
class MiniRedisTest {
  @Test
  void byDefaultItListensOnAFreePortOfTheLoopbackAddress() {
    try (MiniRedis redis = MiniRedis.start();
        MiniRedis another = MiniRedis.builder().start()) {
      assertThat(redis.host()).isEqualTo("127.0.0.1");
      assertThat(redis.port()).isPositive().isNotEqualTo(another.port());
      assertThat(redis.uri()).isEqualTo("redis://127.0.0.1:" + redis.port());
    }
  }

  @Test
  void theAddressHasThePasswordInIt() {
    try (MiniRedis redis = MiniRedis.builder().password("p@ss word/+é").start();
        TestClient client = new TestClient(redis.host(), redis.port())) {
      URI uri = URI.create(redis.uri());
      assertThat(redis.uri()).contains("p%40ss%20word%2F%2B%C3%A9");
      assertThat(uri.getUserInfo()).isEqualTo(":p@ss word/+é");
      assertThat(uri.getPort()).isEqualTo(redis.port());
      assertThat(client.send("GET", "k")).startsWith("-NOAUTH");
    }
  }

  @Test
  void theAddressIsOneThatCanBeConnectedTo() {
    try (MiniRedis redis = MiniRedis.builder().bind("*").start()) {
      assertThat(redis.host()).isEqualTo("127.0.0.1");
    }
    try (MiniRedis redis = MiniRedis.builder().bind("-::1", "127.0.0.1").start()) {
      assertThat(redis.host()).isEqualTo("::1");
      assertThat(redis.uri()).isEqualTo("redis://[::1]:" + redis.port());
    }
  }

  @Test
  void anInvalidSettingThrowsInTheBuilder() {
    MiniRedis.Builder builder = MiniRedis.builder();
    assertThatThrownBy(() -> builder.config("maxmemory", "much"))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("maxmemory");
    assertThatThrownBy(() -> builder.config("no-such-setting", "1"))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("no-such-setting");
    assertThatThrownBy(() -> builder.port(70_000)).isInstanceOf(ConfigException.class);
  }

  @Test
  void commandsNeedNoClient() {
    try (MiniRedis redis = MiniRedis.builder().password("secret").start()) {
      assertThat(redis.execute("SET", "k", "häh?").text()).isEqualTo("OK");
      assertThat(redis.execute("GET", "k").text()).isEqualTo("häh?");
      assertThat(redis.execute("GET", "none").isNil()).isTrue();
      assertThat(redis.execute("RPUSH", "l", "a", "b").number()).isEqualTo(2);
      assertThat(redis.execute("LRANGE", "l", "0", "-1").texts()).containsExactly("a", "b");
      assertThat(redis.execute("MGET", "k", "none").texts()).containsExactly("häh?", null);
      assertThatThrownBy(() -> redis.execute("INCR", "k"))
          .isInstanceOf(CommandException.class)
          .hasMessage("ERR value is not an integer or out of range");
      assertThatThrownBy(() -> redis.execute("GET", "k").number())
          .isInstanceOf(IllegalStateException.class)
          .hasMessageContaining("\"häh?\"");
      assertThatThrownBy(() -> redis.execute("BLPOP", "none", "0"))
          .isInstanceOf(CommandException.class);
      assertThat(redis.blockedClients()).isZero();
    }
  }

  @Test
  void embeddedCommandsServeBlockedClients() {
    try (MiniRedis redis = MiniRedis.start();
        TestClient client = new TestClient(redis.host(), redis.port());
        TestClient subscriber = new TestClient(redis.host(), redis.port())) {
      subscriber.send("SUBSCRIBE", "news");
      client.write("BLPOP", "l", "0");
      Await.until("it waits", () -> redis.blockedClients() == 1);
      redis.execute("RPUSH", "l", "a");
      assertThat(client.read()).isEqualTo("[l a]");
      assertThat(redis.execute("PUBLISH", "news", "hello").number()).isEqualTo(1);
      assertThat(subscriber.read()).isEqualTo("[message news hello]");
    }
  }

  @Test
  void aServerThatHasEndedIsNotRunning() {
    MiniRedis redis = MiniRedis.start();
    assertThat(redis.isRunning()).isTrue();
    redis.close();
    assertThat(redis.isRunning()).isFalse();
    assertThatThrownBy(redis::reset)
        .isInstanceOf(IllegalStateException.class)
        .hasMessage("the server is closed");
    assertThatThrownBy(() -> redis.execute("PING")).isInstanceOf(IllegalStateException.class);
  }

  @Test
  void aConfigurationFileIsReadAsRedisDoes(@TempDir Path directory) throws IOException {
    Path file = directory.resolve("redis.conf");
    Files.writeString(file, "dir " + directory + "\nmaxmemory 64mb\n");
    try (MiniRedis redis = MiniRedis.builder().configFile(file).port(0).start()) {
      assertThat(redis.execute("CONFIG", "GET", "maxmemory").texts()).contains("67108864");
      redis.execute("CONFIG", "SET", "maxmemory", "1mb");
      redis.execute("CONFIG", "REWRITE");
      assertThat(file).content().contains("maxmemory 1mb");
    }
    assertThat(directory.resolve("dump.rdb")).exists();
  }

  @Test
  void withoutPortMeansNone() {
    MiniRedis.Builder builder = MiniRedis.builder().config("tls-port", "7000").withoutPort();
    try (MiniRedis redis = builder.start()) {
      assertThat(redis.port()).isZero();
      assertThat(redis.tlsPort()).isZero();
    }
  }
}

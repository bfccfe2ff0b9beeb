package io.miniredis.junit.guide;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lettuce.core.RedisClient;
import io.lettuce.core.SetArgs;
import io.lettuce.core.api.sync.RedisCommands;
import io.miniredis.server.MiniRedis;
import io.miniredis.server.ServerSnapshot;
import io.miniredis.server.faults.Fault;
import io.miniredis.server.faults.FaultCheck;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The examples of the pages about the embedded server, its clock and its faults. */
class EmbeddedServerTest {
  @Test
  void start() {
    try (MiniRedis server = MiniRedis.start();
        RedisClient client = RedisClient.create(server.uri())) {
      client.connect().sync().set("greeting", "hello");
    }
  }

  @Test
  void settings() {
    MiniRedis server =
        MiniRedis.builder()
            .password("secret") // uri() contains it
            .config("maxmemory", "64mb") // any setting of redis.conf
            .start();
    try (server) {
      assertThat(server.uri()).contains("secret");
      assertThat(server.execute("CONFIG", "GET", "maxmemory").texts()).contains("67108864");
    }
  }

  @Test
  void initialData() {
    MiniRedis server = MiniRedis.builder().load(Path.of("src/test/resources/stock.redis")).start();
    try (server) {
      assertThat(server.execute("HGET", "stock", "apples").text()).isEqualTo("120");
    }
  }

  @Test
  void commandsWithoutClient() {
    try (MiniRedis server = MiniRedis.start()) {
      server.execute("HSET", "stock", "apples", "120");
      assertThat(server.execute("HGET", "stock", "apples").text()).isEqualTo("120");
    }
  }

  @Test
  void snapshots() {
    try (MiniRedis server = MiniRedis.start()) {
      server.execute("SET", "offer", "apples", "EX", "60");
      ServerSnapshot snapshot = server.snapshot();
      server.clock().advance(Duration.ofHours(1));
      server.restore(snapshot); // the offer has 60 seconds again
      assertThat(server.execute("TTL", "offer").number()).isBetween(1L, 60L);
    }
  }

  @Test
  void outages() {
    try (MiniRedis server = MiniRedis.start()) {
      server.execute("SET", "cart", "apples");
      server.takeDown(); // clients lose their connections, and new ones are refused
      server.bringUp(); // on the same port
      assertThat(server.execute("GET", "cart").text()).isEqualTo("apples");
    }
  }

  @Test
  void clock() {
    try (MiniRedis server = MiniRedis.start();
        RedisClient client = RedisClient.create(server.uri())) {
      RedisCommands<String, String> redis = client.connect().sync();
      redis.set("session", "anna", SetArgs.Builder.ex(1800));
      server.clock().advance(Duration.ofMinutes(31));
      assertThat(redis.get("session")).isNull();
    }
  }

  @Test
  void faults() {
    try (MiniRedis server = MiniRedis.start();
        RedisClient client = RedisClient.create(server.uri())) {
      RedisCommands<String, String> redis = client.connect().sync();
      try (Fault lost = server.faults().on("INCR").key("visits:*").once().cutAfter()) {
        assertThat(redis.incr("visits:home")).isEqualTo(2); // Lettuce has sent INCR again
        assertThat(lost.hits()).isEqualTo(1);
      }
    }
  }

  @Test
  void aCheckPassesIfTheFaultHasFired() {
    try (MiniRedis server = MiniRedis.start();
        RedisClient client = RedisClient.create(server.uri())) {
      var redis = client.connect().sync();
      try (FaultCheck check = server.checkFaults()) {
        server.faults().on("GET").once().error("ERR broken");
        assertThatThrownBy(() -> redis.get("cart:7")).hasMessage("ERR broken");
      }
    }
  }
}

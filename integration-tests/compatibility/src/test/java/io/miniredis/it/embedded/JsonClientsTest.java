package io.miniredis.it.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.lettuce.core.ClientOptions;
import io.lettuce.core.api.sync.RedisCommands;
import io.lettuce.core.json.JsonPath;
import io.lettuce.core.json.JsonType;
import io.lettuce.core.json.arguments.JsonRangeArgs;
import io.lettuce.core.protocol.ProtocolVersion;
import io.miniredis.server.MiniRedis;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.data.redis.core.RedisJsonTemplate;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.RedisProtocol;
import redis.clients.jedis.json.Path2;

/** Tests the JSON methods of Jedis, Lettuce and Spring Data Redis with a server in the same JVM. */
@Timeout(120)
@Tag("slow")
class JsonClientsTest {
  record Bike(String model, int price, boolean sold, List<String> colors) {}

  private static final Bike BIKE = new Bike("Élan", 900, false, List.of("red"));

  @AutoClose private final MiniRedis server = MiniRedis.start();

  @ParameterizedTest
  @EnumSource(names = {"RESP2", "RESP3"})
  void jedis(RedisProtocol protocol) {
    try (RedisClient jedis =
        RedisClient.builder()
            .hostAndPort(server.host(), server.port())
            .clientConfig(
                DefaultJedisClientConfig.builder().protocol(protocol).timeoutMillis(60_000).build())
            .build()) {
      Path2 colors = Path2.of("colors");
      assertThat(jedis.jsonSetWithEscape("bike", BIKE)).isEqualTo("OK");
      assertThat(jedis.jsonGet("bike", Path2.of("model"))).hasToString("[\"Élan\"]");
      assertThat(jedis.jsonNumIncrBy("bike", Path2.of("price"), 0.5)).hasToString("[900.5]");
      assertThat(jedis.jsonToggle("bike", Path2.of("sold"))).containsExactly(true);
      assertThat(jedis.jsonArrAppendWithEscape("bike", colors, "blue")).containsExactly(2L);
      assertThat(jedis.jsonArrPop("bike", colors, 0)).containsExactly("red");
      assertThat(jedis.jsonType("bike", colors)).containsExactly(List.class);
      assertThat(jedis.jsonMGet(colors, "bike", "none")).hasToString("[[[\"blue\"]], null]");
      assertThat(jedis.jsonMerge("bike", Path2.ROOT_PATH, "{\"sold\":null}")).isEqualTo("OK");
      assertThat(jedis.jsonDel("bike", colors)).isOne();
      assertThat(jedis.jsonGet("bike")).isEqualTo(Map.of("model", "Élan", "price", 900.5));
    }
  }

  @ParameterizedTest
  @EnumSource
  void lettuce(ProtocolVersion protocol) {
    try (var client =
        io.lettuce.core.RedisClient.create("redis://" + server.host() + ":" + server.port())) {
      client.setOptions(ClientOptions.builder().protocolVersion(protocol).build());
      RedisCommands<String, String> redis = client.connect().sync();
      JsonPath colors = JsonPath.of("$.colors");
      // Lettuce encodes JSON in the default charset, so only ASCII is safe.
      Bike bike = new Bike("Elan", 900, false, List.of("red"));
      assertThat(redis.jsonSet("bike", JsonPath.ROOT_PATH, redis.getJsonParser().fromObject(bike)))
          .isEqualTo("OK");
      assertThat(redis.jsonGet("bike").getFirst().toObject(Bike.class)).isEqualTo(bike);
      assertThat(redis.jsonNumincrby("bike", JsonPath.of(".price"), 5)).containsExactly(905L);
      assertThat(redis.jsonToggle("bike", JsonPath.of("$.sold"))).containsExactly(1L);
      assertThat(redis.jsonArrinsert("bike", colors, 0, "1", "2")).containsExactly(3L);
      assertThat(redis.jsonArrtrim("bike", colors, JsonRangeArgs.Builder.start(1).stop(2)))
          .containsExactly(2L);
      assertThat(redis.jsonType("bike", colors)).containsExactly(JsonType.ARRAY);
      assertThat(redis.jsonObjkeys("bike")).containsExactly("model", "price", "sold", "colors");
      assertThat(redis.jsonClear("bike", colors)).isOne();
      assertThat(redis.jsonDel("bike")).isOne();
    }
  }

  @Test
  void springsRedisJsonTemplate() {
    LettuceConnectionFactory connections =
        new LettuceConnectionFactory(server.host(), server.port());
    connections.start();
    try {
      RedisJsonTemplate<String> json = RedisJsonTemplate.create(connections);
      assertThat(json.set("bike", BIKE)).isTrue();
      assertThat(json.get("bike").as(Bike.class)).isEqualTo(BIKE);
      assertThat(json.value("bike").path("$.price").setIfAbsent(1)).isFalse();
      assertThat(json.value("bike").mergeWith(Map.of("price", 800))).isTrue();
      assertThat(json.array("bike").path("$.colors").append("blue")).containsExactly(2L);
      assertThat(json.bool("bike").path("$.sold").toggle()).containsExactly(true);
      assertThat(json.string("bike").path("$.model").append(" 2")).containsExactly(7L);
      assertThat(json.paths("bike", "$.price", "$.sold").path("$.price").as(Integer.class))
          .isEqualTo(800);
      assertThat(json.values(List.of("bike")).get().as(Bike.class))
          .containsExactly(new Bike("Élan 2", 800, true, List.of("red", "blue")));
    } finally {
      connections.destroy();
    }
  }
}

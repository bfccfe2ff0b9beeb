package io.miniredis.it.embedded;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.api.sync.RedisCommands;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.protocol.ProtocolVersion;
import io.lettuce.core.search.SearchReply;
import io.lettuce.core.search.SpellCheckResult;
import io.lettuce.core.search.Suggestion;
import io.lettuce.core.search.arguments.AggregateArgs;
import io.lettuce.core.search.arguments.NumericFieldArgs;
import io.lettuce.core.search.arguments.SearchArgs;
import io.lettuce.core.search.arguments.TagFieldArgs;
import io.lettuce.core.search.arguments.TextFieldArgs;
import io.lettuce.core.search.arguments.VectorFieldArgs;
import io.miniredis.server.MiniRedis;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Lettuce's search API on hashes. */
@ParameterizedClass
@EnumSource(ProtocolVersion.class)
class LettuceSearchTest {
  private final MiniRedis server = MiniRedis.start();
  private final RedisClient client =
      RedisClient.create(RedisURI.create(server.host(), server.port()));
  private final RedisCommands<String, String> redis;

  LettuceSearchTest(ProtocolVersion protocol) {
    client.setOptions(ClientOptions.builder().protocolVersion(protocol).build());
    redis = client.connect(new StringCodec(ISO_8859_1)).sync(); // strings can hold vectors
  }

  @BeforeEach
  void indexProducts() {
    redis.ftCreate(
        "products",
        List.of(
            TextFieldArgs.builder().name("title").build(),
            TagFieldArgs.builder().name("kind").build(),
            NumericFieldArgs.builder().name("price").sortable().build(),
            VectorFieldArgs.builder()
                .name("look")
                .flat()
                .type(VectorFieldArgs.VectorType.FLOAT32)
                .dimensions(1)
                .distanceMetric(VectorFieldArgs.DistanceMetric.L2)
                .build()));
    redis.hset(
        "p:1", Map.of("title", "desk lamp", "kind", "light", "price", "30", "look", vector(1)));
    redis.hset(
        "p:2", Map.of("title", "floor lamp", "kind", "light", "price", "90", "look", vector(2)));
    redis.hset(
        "p:3", Map.of("title", "oak desk", "kind", "table", "price", "400", "look", vector(5)));
  }

  @AfterEach
  void stop() {
    client.shutdown();
    server.close();
  }

  @Test
  void searchesAndHighlights() {
    var options =
        SearchArgs.<String>builder()
            .withScores()
            .returnField("title")
            .highlightField("title")
            .build();

    SearchReply<String> reply = redis.ftSearch("products", "lamps @price:[0 50]", options);

    assertThat(fields(reply)).containsExactly(Map.of("title", "desk <b>lamp</b>"));
    assertThat(reply.getResults().getFirst().getScore()).isPositive();
  }

  @Test
  void searchesVectors() {
    var options =
        SearchArgs.<String>builder()
            .param("v", vector(5).getBytes(ISO_8859_1))
            .returnField("title")
            .returnField("distance")
            .build();

    assertThat(
            fields(
                redis.ftSearch("products", "@kind:{light}=>[KNN 1 @look $v AS distance]", options)))
        .containsExactly(Map.of("title", "floor lamp", "distance", "9"));
  }

  @Test
  void aggregatesWithACursor() {
    var sum = AggregateArgs.Reducer.sum("@price").as("sum");
    var pipeline =
        AggregateArgs.builder()
            .groupBy(AggregateArgs.GroupBy.of("kind").reduce(sum))
            .sortBy("sum", AggregateArgs.SortDirection.DESC)
            .withCursor(AggregateArgs.WithCursor.of(1L))
            .build();

    var first = redis.ftAggregate("products", "*", pipeline);
    var second = redis.ftCursorread("products", first.getCursor().orElseThrow());

    assertThat(fields(first.getReplies().getFirst()))
        .containsExactly(Map.of("kind", "table", "sum", "400"));
    assertThat(fields(second.getReplies().getFirst()))
        .containsExactly(Map.of("kind", "light", "sum", "120"));
  }

  @Test
  void correctsAndCompletesWords() {
    redis.ftSugadd("titles", "desk lamp", 1);

    assertThat(redis.ftSugget("titles", "de"))
        .extracting(Suggestion::getValue)
        .containsExactly("desk lamp");
    assertThat(
            redis.ftSpellcheck("products", "lanp").getMisspelledTerms().getFirst().getSuggestions())
        .extracting(SpellCheckResult.Suggestion::getSuggestion)
        .containsExactly("lamp");
  }

  private static List<Map<String, String>> fields(SearchReply<String> reply) {
    return reply.getResults().stream()
        .map(result ->
            result.getFields().entrySet().stream()
                .collect(toMap(Map.Entry::getKey, field -> field.getValue().asString())))
        .toList();
  }

  private static String vector(float x) {
    return new String(
        ByteBuffer.allocate(Float.BYTES).order(ByteOrder.LITTLE_ENDIAN).putFloat(x).array(),
        ISO_8859_1);
  }
}

package io.miniredis.spring.queue;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.beans.factory.support.StaticListableBeanFactory;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

/** A job that waits during a deployment is read by another version of its class. */
class PayloadsTest {
  record Page(int number, boolean colour) {}

  record Print(String file, int copies, String note, List<Page> pages) {}

  static Stream<Map<String, Object>> beans() {
    return Stream.of(
        Map.of(),
        Map.of("jackson3", new JsonMapper()),
        Map.of(
            "strict jackson3",
            JsonMapper.builder()
                .enable(
                    DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES,
                    DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES,
                    DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
                .build()),
        Map.of(
            "strict jackson2",
            new ObjectMapper()
                .enable(
                    com.fasterxml.jackson.databind.DeserializationFeature
                        .FAIL_ON_NULL_FOR_PRIMITIVES,
                    com.fasterxml.jackson.databind.DeserializationFeature
                        .FAIL_ON_MISSING_CREATOR_PROPERTIES)));
  }

  @ParameterizedTest
  @MethodSource("beans")
  void fieldsMayBeNewOrMissingWithEveryMapper(Map<String, Object> beans) throws Exception {
    byte[] other = "{\"file\":\"a\",\"gone\":1,\"pages\":[{\"number\":7}]}".getBytes(UTF_8);
    Payloads payloads = new Payloads(new StaticListableBeanFactory(beans));
    assertThat(payloads.<Print>codec(Print.class).decode(other))
        .isEqualTo(new Print("a", 0, null, List.of(new Page(7, false))));
  }

  @ParameterizedTest
  @MethodSource("beans")
  void noMapperDropsAFraction(Map<String, Object> beans) throws Exception {
    Payloads payloads = new Payloads(new StaticListableBeanFactory(beans));
    assertThatThrownBy(
            () -> payloads.<Print>codec(Print.class).decode("{\"copies\":19.99}".getBytes(UTF_8)))
        .hasMessageContaining("19.99");
    assertThat(payloads.<Double>codec(Double.class).decode("19".getBytes(UTF_8))).isEqualTo(19.0);
  }
}

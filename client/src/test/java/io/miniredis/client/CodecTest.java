package io.miniredis.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests the codecs, including the optional JSON one. */
class CodecTest {
  record Email(String to, int tries) {}

  @Test
  void textIsUtf8() throws Exception {
    byte[] bytes = {(byte) 0xc3, (byte) 0xa4, '!'};
    assertThat(Codec.string().encode("ä!")).isEqualTo(bytes);
    assertThat(Codec.string().decode(bytes)).isEqualTo("ä!");
  }

  @Test
  void textIsNeverRepaired() {
    assertThatThrownBy(() -> Codec.string().decode(new byte[] {'c', (byte) 0xe9}))
        .isInstanceOf(CharacterCodingException.class);
    assertThatThrownBy(() -> Codec.string().encode("half \ud83d"))
        .isInstanceOf(CharacterCodingException.class);
  }

  @Test
  void bytesAreBytes() throws Exception {
    byte[] bytes = {0, -1, 13, 10};
    assertThat(Codec.bytes().decode(Codec.bytes().encode(bytes))).isEqualTo(bytes);
  }

  @Test
  void recordsTravelAsJson() throws Exception {
    JsonCodec<Email> codec = JsonCodec.of(Email.class);
    assertThat(new String(codec.encode(new Email("you", 2)), StandardCharsets.UTF_8))
        .isEqualTo("{\"to\":\"you\",\"tries\":2}");
    assertThat(codec.decode(codec.encode(new Email("you", 2)))).isEqualTo(new Email("you", 2));
  }

  @Test
  void genericTypesTravelAsJson() throws Exception {
    JsonCodec<List<Email>> codec = new JsonCodec<List<Email>>() {};
    List<Email> emails = List.of(new Email("you", 1), new Email("me", 2));
    assertThat(codec.decode(codec.encode(emails))).isEqualTo(emails);
  }

  @Test
  void invalidJsonIsRefused() {
    assertThatThrownBy(() -> JsonCodec.of(Email.class).decode("}".getBytes(StandardCharsets.UTF_8)))
        .isInstanceOf(JsonProcessingException.class);
  }

  @Test
  void aRollingDeploymentMayAddAndRemoveFields() throws Exception {
    byte[] newer = "{\"to\":\"you\",\"copy\":{\"to\":[1]}}".getBytes(StandardCharsets.UTF_8);
    assertThat(JsonCodec.of(Email.class).decode(newer)).isEqualTo(new Email("you", 0));
  }

  @Test
  void fieldsMayChangeEvenWithAStrictMapper() throws Exception {
    ObjectMapper strict =
        new ObjectMapper()
            .enable(
                DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES,
                DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES);
    byte[] other = "{\"to\":\"you\",\"copy\":1}".getBytes(StandardCharsets.UTF_8);
    assertThat(JsonCodec.of(Email.class).withMapper(strict).decode(other))
        .isEqualTo(new Email("you", 0));
  }

  record Event(Instant at, ZonedDateTime local, ZoneId zone, Map<LocalDate, Duration> spent) {}

  @Test
  void timesAreTextOfIso8601() throws Exception {
    Instant at = Instant.parse("2026-03-01T10:15:30.123456789Z");
    ZoneId zone = ZoneId.of("Europe/Berlin");
    Event event =
        new Event(
            at, at.atZone(zone), zone, Map.of(LocalDate.of(2026, 3, 1), Duration.ofMinutes(90)));
    JsonCodec<Event> codec = JsonCodec.of(Event.class);
    assertThat(new String(codec.encode(event), StandardCharsets.UTF_8))
        .contains("\"2026-03-01T10:15:30.123456789Z\"", "{\"2026-03-01\":\"PT1H30M\"}");
    assertThat(codec.decode(codec.encode(event))).isEqualTo(event);
    assertThatThrownBy(() -> codec.decode("{\"at\":\"noon\"}".getBytes(StandardCharsets.UTF_8)))
        .hasMessageContainingAll("noon", "Instant", "\"at\"");
  }

  @Test
  <V> void aTypeThatIsErasedIsRefused() {
    assertThatThrownBy(() -> new JsonCodec<List<? extends V[]>>() {})
        .hasMessageContaining("without variables");
  }

  @Test
  void aMapperMustBeOneOfJackson() {
    assertThatThrownBy(() -> JsonCodec.of(Email.class).withMapper(""))
        .hasMessageContaining("ObjectMapper of Jackson 2 or 3, was java.lang.String");
  }

  @Test
  void textThatOnlyBeginsAsJsonIsRefused() {
    assertThatThrownBy(() -> JsonCodec.of(Integer.class).decode(Codec.string().encode("12 500")))
        .hasMessageContaining("Trailing token");
  }
}

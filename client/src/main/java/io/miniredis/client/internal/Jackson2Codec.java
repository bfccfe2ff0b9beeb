package io.miniredis.client.internal;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.cfg.MapperBuilder;
import com.fasterxml.jackson.databind.exc.InvalidDefinitionException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import io.miniredis.client.Codec;
import java.io.IOException;
import java.lang.reflect.Type;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

record Jackson2Codec<T>(ObjectWriter writer, ObjectReader reader) implements Codec<T> {
  private static final String KOTLIN_MODULE = "com.fasterxml.jackson.module.kotlin.KotlinModule";
  private static final ObjectMapper DEFAULT = defaultMapper();

  static boolean accepts(@Nullable Object mapper) {
    return mapper == null || mapper instanceof ObjectMapper;
  }

  static <T> Codec<T> of(@Nullable Object given, Type type) {
    ObjectMapper mapper = given == null ? DEFAULT : (ObjectMapper) given;
    JavaType resolved = mapper.constructType(type);
    return new Jackson2Codec<>(
        mapper.writerFor(resolved),
        mapper
            .readerFor(resolved)
            .withoutFeatures(
                DeserializationFeature.ACCEPT_FLOAT_AS_INT, // it would drop the fraction
                DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES,
                DeserializationFeature.FAIL_ON_IGNORED_PROPERTIES,
                DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES,
                DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES,
                DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES));
  }

  static String position(Throwable failure) {
    JsonLocation at = failure instanceof JsonProcessingException json ? json.getLocation() : null;
    return at == null || at.getLineNr() < 1
        ? ""
        : " at line " + at.getLineNr() + ", column " + at.getColumnNr();
  }

  static @Nullable String whyUnsuitable(Throwable failure) {
    return failure instanceof InvalidDefinitionException invalid
        ? invalid.getOriginalMessage()
        : null;
  }

  @Override
  public byte[] encode(T value) throws IOException {
    return writer.writeValueAsBytes(value);
  }

  @Override
  public T decode(byte[] bytes) throws IOException {
    return reader.readValue(bytes);
  }

  /** Returns a mapper whose JSON is compatible with that of {@link Jackson3Codec}. */
  private static ObjectMapper defaultMapper() {
    JsonMapper.Builder mapper =
        JsonMapper.builder()
            .addModule(javaTimeAsText())
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);
    if (Json.isPresent(KOTLIN_MODULE)) {
      MapperBuilder.findModules(Json.class.getClassLoader()).stream()
          .filter(module -> module.getClass().getName().equals(KOTLIN_MODULE))
          .forEach(mapper::addModule);
    }
    return mapper.build();
  }

  /**
   * Maps the java.time types to ISO 8601 text, so that applications need no extra Jackson module.
   */
  private static SimpleModule javaTimeAsText() {
    SimpleModule module = new SimpleModule(Jackson2Codec.class.getName());
    add(module, Instant.class, Instant::parse);
    add(module, Duration.class, Duration::parse);
    add(module, Period.class, Period::parse);
    add(module, LocalDate.class, LocalDate::parse);
    add(module, LocalTime.class, LocalTime::parse);
    add(module, LocalDateTime.class, LocalDateTime::parse);
    add(module, OffsetTime.class, OffsetTime::parse);
    add(module, OffsetDateTime.class, OffsetDateTime::parse);
    add(module, ZonedDateTime.class, ZonedDateTime::parse);
    add(module, Year.class, Year::parse);
    add(module, YearMonth.class, YearMonth::parse);
    add(module, MonthDay.class, MonthDay::parse);
    add(module, ZoneId.class, ZoneId::of);
    add(module, ZoneOffset.class, ZoneOffset::of);
    return module;
  }

  private static <T> void add(SimpleModule module, Class<T> type, Function<String, T> parse) {
    module.addSerializer(type, ToStringSerializer.instance);
    module.addDeserializer(
        type,
        new JsonDeserializer<T>() {
          @Override
          public T deserialize(JsonParser json, DeserializationContext context) throws IOException {
            try {
              return parse.apply(json.getText());
            } catch (DateTimeException e) {
              throw context.weirdStringException(json.getText(), type, e.getMessage());
            }
          }
        });
    module.addKeyDeserializer(
        type,
        new KeyDeserializer() {
          @Override
          public Object deserializeKey(String key, DeserializationContext context) {
            return parse.apply(key);
          }
        });
  }
}

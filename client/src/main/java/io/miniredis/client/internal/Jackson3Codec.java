package io.miniredis.client.internal;

import io.miniredis.client.Codec;
import java.lang.reflect.Type;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.cfg.MapperBuilder;
import tools.jackson.databind.exc.InvalidDefinitionException;
import tools.jackson.databind.json.JsonMapper;

record Jackson3Codec<T>(ObjectWriter writer, ObjectReader reader) implements Codec<T> {
  private static final String KOTLIN_MODULE = "tools.jackson.module.kotlin.KotlinModule";
  private static final ObjectMapper DEFAULT = defaultMapper();

  static boolean accepts(@Nullable Object mapper) {
    return mapper == null || mapper instanceof ObjectMapper;
  }

  static <T> Codec<T> of(@Nullable Object given, Type type) {
    ObjectMapper mapper = given == null ? DEFAULT : (ObjectMapper) given;
    JavaType resolved = mapper.constructType(type);
    return new Jackson3Codec<>(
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
    TokenStreamLocation at = failure instanceof JacksonException json ? json.getLocation() : null;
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
  public byte[] encode(T value) {
    return writer.writeValueAsBytes(value);
  }

  @Override
  public T decode(byte[] bytes) {
    return reader.readValue(bytes);
  }

  /** Returns a mapper whose JSON is compatible with that of {@link Jackson2Codec}. */
  private static ObjectMapper defaultMapper() {
    JsonMapper.Builder mapper =
        JsonMapper.builder()
            .configureForJackson2()
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .disable(DateTimeFeature.WRITE_DATES_AS_TIMESTAMPS)
            .disable(DateTimeFeature.WRITE_DURATIONS_AS_TIMESTAMPS)
            .disable(DateTimeFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
            .enable(DateTimeFeature.WRITE_DATES_WITH_ZONE_ID);
    if (Json.isPresent(KOTLIN_MODULE)) {
      MapperBuilder.findModules(Json.class.getClassLoader()).stream()
          .filter(module -> module.getClass().getName().equals(KOTLIN_MODULE))
          .forEach(mapper::addModule);
    }
    return mapper.build();
  }
}

package io.miniredis.client;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import java.io.IOException;
import java.lang.reflect.Type;

/**
 * Encodes payloads as JSON with Jackson. Needs {@code jackson-databind} 2, an optional dependency
 * that the program must add.
 *
 * <p>A job may be older or newer than the program that reads it. So unknown fields are ignored, and
 * missing ones are null, 0 or false, whatever the mapper says.
 *
 * @param <T> the type of the payloads
 */
public final class JsonCodec<T> implements Codec<T> {
  private static final ObjectMapper DEFAULT =
      new ObjectMapper().registerModule(JavaTimeAsText.module());

  private final ObjectWriter writer;
  private final ObjectReader reader;

  private JsonCodec(ObjectWriter writer, ObjectReader reader) {
    this.writer = writer;
    this.reader =
        reader.withoutFeatures(
            DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES,
            DeserializationFeature.FAIL_ON_IGNORED_PROPERTIES,
            DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES,
            DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES,
            DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES);
  }

  /**
   * Returns a codec for a class or record. It writes the values of {@code java.time} as text of ISO
   * 8601.
   */
  public static <T> JsonCodec<T> of(Class<T> type) {
    return of(DEFAULT, type);
  }

  /** Like {@link #of(Class)}, for a generic type such as {@code List<String>}. */
  public static <T> JsonCodec<T> of(TypeReference<T> type) {
    return of(DEFAULT, type);
  }

  static Codec<Object> ofType(Type type) {
    JavaType resolved = DEFAULT.constructType(type);
    return new JsonCodec<>(DEFAULT.writerFor(resolved), DEFAULT.readerFor(resolved));
  }

  /** Returns a codec for a class or record, with the given mapper. */
  public static <T> JsonCodec<T> of(ObjectMapper mapper, Class<T> type) {
    return new JsonCodec<>(mapper.writerFor(type), mapper.readerFor(type));
  }

  /** Returns a codec for a generic type such as {@code List<String>}, with the given mapper. */
  public static <T> JsonCodec<T> of(ObjectMapper mapper, TypeReference<T> type) {
    return new JsonCodec<>(mapper.writerFor(type), mapper.readerFor(type));
  }

  @Override
  public byte[] encode(T payload) throws IOException {
    return writer.writeValueAsBytes(payload);
  }

  @Override
  public T decode(byte[] bytes) throws IOException {
    return reader.readValue(bytes);
  }
}

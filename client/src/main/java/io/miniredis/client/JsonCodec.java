package io.miniredis.client;

import io.miniredis.client.internal.Json;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Objects;

/**
 * Encodes values as JSON. The program must add {@code jackson-databind}, of Jackson 2 or 3; with
 * both, Jackson 2 is used. Kotlin's data classes also need its {@code jackson-module-kotlin}.
 *
 * <pre>{@code
 * Codec<Email> email = JsonCodec.of(Email.class);
 * Codec<List<Email>> emails = JsonCodec.listOf(Email.class);
 * Codec<Map<String, Item>> items = new JsonCodec<Map<String, Item>>() {}; // any generic type
 * }</pre>
 *
 * <p>A job may be older or newer than the program that reads it. So unknown fields are ignored, and
 * missing ones are null, 0 or false, whatever the mapper says. A number with a decimal point or an
 * exponent is never read into an integer. The default mapper writes the values of {@code java.time}
 * as text of ISO 8601. A client in the Spring Boot starter uses the application's mapper in its
 * place. Other modules of Jackson, such as that for {@code Optional} in Jackson 2, need {@link
 * #withMapper}. An interface or a base class needs {@code @JsonTypeInfo}.
 *
 * @param <T> the type of the values
 */
public class JsonCodec<T> implements Codec<T> {
  final Type type;
  private final Codec<T> json;

  /**
   * Creates a codec for the type argument of an anonymous subclass; in Kotlin, {@code object :
   * JsonCodec<Map<String, Item>>() {}}.
   *
   * @throws IllegalArgumentException if that is missing, or has a type variable
   * @throws IllegalStateException if Jackson is missing
   */
  protected JsonCodec() {
    type = Json.typeArgument(getClass());
    json = Json.codec(null, type);
  }

  private JsonCodec(Type type) {
    this.type = type;
    json = Json.codec(null, type);
  }

  /**
   * Returns a codec for a class or record.
   *
   * @throws IllegalStateException if Jackson is missing
   */
  public static <T> JsonCodec<T> of(Class<T> type) {
    return new JsonCodec<>(type);
  }

  /** Like {@link #of}, for a list of them. */
  public static <T> JsonCodec<List<T>> listOf(Class<T> elementType) {
    return new JsonCodec<>(Json.listOf(elementType));
  }

  /**
   * Returns a codec for the same type with another mapper.
   *
   * @param mapper an {@code ObjectMapper} of Jackson 2 or 3, which have no common type
   * @throws IllegalArgumentException if it is neither
   */
  public final Codec<T> withMapper(Object mapper) {
    return Json.codec(Objects.requireNonNull(mapper, "mapper"), type);
  }

  @Override
  public final byte[] encode(T value) throws Exception {
    return json.encode(value);
  }

  @Override
  public final T decode(byte[] bytes) throws Exception {
    return json.decode(bytes);
  }
}

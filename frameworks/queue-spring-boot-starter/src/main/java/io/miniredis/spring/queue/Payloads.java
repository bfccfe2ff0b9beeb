package io.miniredis.spring.queue;

import io.miniredis.client.Codec;
import io.miniredis.client.internal.Json;
import java.lang.reflect.Type;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * Chooses the codec for a type. JSON follows the application's mapper of Jackson 3 or 2, except
 * that unknown fields are ignored and missing ones are null, 0 or false, as a rolling deployment
 * needs it.
 */
final class Payloads {
  private final SingletonSupplier<Optional<Object>> mapper;
  private final Map<Type, Codec<?>> codecs =
      new ConcurrentHashMap<>(Map.of(String.class, Codec.string(), byte[].class, Codec.bytes()));

  Payloads(BeanFactory beans) {
    mapper = SingletonSupplier.of(() -> findMapper(beans));
  }

  @SuppressWarnings("unchecked") // each codec is kept under its type
  <T> Codec<T> codec(Type type) {
    Codec<?> codec = codecs.get(type);
    if (codec == null) {
      codec = Json.codec(mapper(), type);
      codecs.put(type, codec);
    }
    return (Codec<T>) codec;
  }

  /** The application's mapper; null if it has none. */
  @Nullable Object mapper() {
    return mapper.obtain().orElse(null);
  }

  private static Optional<Object> findMapper(BeanFactory beans) {
    ClassLoader loader = Payloads.class.getClassLoader();
    return Stream.of(
            "tools.jackson.databind.json.JsonMapper", "com.fasterxml.jackson.databind.ObjectMapper")
        .filter(name -> ClassUtils.isPresent(name, loader))
        .<Object>flatMap(name ->
            Stream.ofNullable(
                beans.getBeanProvider(ClassUtils.resolveClassName(name, loader)).getIfUnique()))
        .findFirst();
  }
}

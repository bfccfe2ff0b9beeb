package io.miniredis.spring.queue;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.miniredis.client.Codec;
import io.miniredis.client.JsonCodec;
import java.lang.reflect.Type;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.util.ClassUtils;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.json.JsonMapper;

/**
 * Chooses the codec for a type. JSON follows the application's mapper of Jackson 3 or 2, except
 * that unknown fields are ignored and missing ones are null, 0 or false, as a rolling deployment
 * needs it.
 */
final class Payloads {
  private final BeanFactory beans;
  private final Map<Type, Codec<?>> codecs =
      new ConcurrentHashMap<>(Map.of(String.class, Codec.string(), byte[].class, Codec.bytes()));

  Payloads(BeanFactory beans) {
    this.beans = beans;
  }

  @SuppressWarnings("unchecked") // each codec is kept under its type
  <T> Codec<T> codec(Type type) {
    Codec<?> codec = codecs.get(type);
    if (codec == null) {
      codec = json(type);
      codecs.put(type, codec);
    }
    return (Codec<T>) codec;
  }

  private Codec<Object> json(Type type) {
    if (ClassUtils.isPresent(
        "tools.jackson.databind.json.JsonMapper", Payloads.class.getClassLoader())) {
      Codec<Object> codec = Jackson3.of(beans, type);
      if (codec != null) {
        return codec;
      }
    }
    TypeReference<Object> reference =
        new TypeReference<>() {
          @Override
          public Type getType() {
            return type;
          }
        };
    ObjectMapper mapper = beans.getBeanProvider(ObjectMapper.class).getIfUnique();
    return mapper == null ? JsonCodec.of(reference) : JsonCodec.of(mapper, reference);
  }

  /** A class of its own, which is loaded only if Jackson 3 is there. */
  private record Jackson3(ObjectWriter writer, ObjectReader reader) implements Codec<Object> {
    static @Nullable Codec<Object> of(BeanFactory beans, Type type) {
      JsonMapper mapper = beans.getBeanProvider(JsonMapper.class).getIfUnique();
      return mapper == null
          ? null
          : new Jackson3(
              mapper.writerFor(mapper.constructType(type)),
              mapper
                  .readerFor(mapper.constructType(type))
                  .withoutFeatures(
                      DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES,
                      DeserializationFeature.FAIL_ON_IGNORED_PROPERTIES,
                      DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES,
                      DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES,
                      DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES));
    }

    @Override
    public byte[] encode(Object payload) {
      return writer.writeValueAsBytes(payload);
    }

    @Override
    public Object decode(byte[] bytes) {
      return reader.readValue(bytes);
    }
  }
}

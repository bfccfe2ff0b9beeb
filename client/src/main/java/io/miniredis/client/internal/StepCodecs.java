package io.miniredis.client.internal;

import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** See {@link StepSupport#standard}. */
final class StepCodecs implements StepSupport {
  static final StepCodecs INSTANCE = new StepCodecs();

  /** The type {@code List<element>}. */
  record ListOf(Class<?> element) implements ParameterizedType {
    @Override
    public Type[] getActualTypeArguments() {
      return new Type[] {element};
    }

    @Override
    public Type getRawType() {
      return List.class;
    }

    @Override
    public @Nullable Type getOwnerType() {
      return null;
    }

    @Override
    public String getTypeName() {
      return "java.util.List<" + element.getTypeName() + ">";
    }
  }

  private StepCodecs() {}

  @Override
  public Codec<?> codec(Type type) {
    if (type == String.class) {
      return Codec.string();
    }
    if (type == byte[].class) {
      return Codec.bytes();
    }
    try {
      return JsonCodec.ofType(type);
    } catch (NoClassDefFoundError e) {
      throw new DoNotRetryException(
          "a step with "
              + type.getTypeName()
              + " needs jackson-databind, or a StepSupport with its codec",
          e);
    }
  }
}

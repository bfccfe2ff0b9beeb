package io.miniredis.client.internal;

import io.miniredis.client.Codec;
import io.miniredis.client.JsonCodec;
import java.lang.invoke.MethodType;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.lang.reflect.WildcardType;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Chooses between Jackson 2 and 3, and loads no class of one that is missing. */
public final class Json {
  private static final boolean HAS_JACKSON_2 =
      isPresent("com.fasterxml.jackson.databind.ObjectMapper");
  private static final boolean HAS_JACKSON_3 = isPresent("tools.jackson.databind.ObjectMapper");

  private Json() {}

  /**
   * Returns the codec of a type.
   *
   * @param mapper null for the default
   */
  public static <T> Codec<T> codec(@Nullable Object mapper, Type type) {
    if (HAS_JACKSON_2 && Jackson2Codec.accepts(mapper)) {
      return Jackson2Codec.of(mapper, type);
    }
    if (HAS_JACKSON_3 && Jackson3Codec.accepts(mapper)) {
      return Jackson3Codec.of(mapper, type);
    }
    if (mapper != null) {
      throw new IllegalArgumentException(
          "the mapper must be an ObjectMapper of Jackson 2 or 3, was "
              + mapper.getClass().getName());
    }
    throw new IllegalStateException(
        "JSON needs Jackson: add jackson-databind of tools.jackson.core or com.fasterxml.jackson.core");
  }

  /** Returns where Jackson has found a fault, as {@code " at line 1, column 7"}; else nothing. */
  static String position(Throwable failure) {
    return (HAS_JACKSON_2 ? Jackson2Codec.position(failure) : "")
        + (HAS_JACKSON_3 ? Jackson3Codec.position(failure) : "");
  }

  /** Returns Jackson's message if it has failed to encode because of a class; else null. */
  static @Nullable String whyUnsuitable(Throwable failure) {
    String reason = HAS_JACKSON_2 ? Jackson2Codec.whyUnsuitable(failure) : null;
    return reason == null && HAS_JACKSON_3 ? Jackson3Codec.whyUnsuitable(failure) : reason;
  }

  static boolean isPresent(String className) {
    try {
      Class.forName(className, false, Json.class.getClassLoader());
      return true;
    } catch (ClassNotFoundException e) {
      return false;
    }
  }

  /** Returns the type that a subclass of {@link JsonCodec} names. */
  public static Type typeArgument(Class<?> subclass) {
    Type parent = subclass.getGenericSuperclass();
    if (parent instanceof ParameterizedType generic
        && generic.getRawType() == JsonCodec.class
        && !hasVariable(generic)) {
      return generic.getActualTypeArguments()[0];
    }
    throw new IllegalArgumentException(
        "a JsonCodec needs a type without variables, as in new JsonCodec<List<Item>>() {}, was "
            + parent);
  }

  private static boolean hasVariable(Type type) {
    if (type instanceof ParameterizedType generic) {
      return Arrays.stream(generic.getActualTypeArguments()).anyMatch(Json::hasVariable);
    }
    if (type instanceof WildcardType wildcard) {
      return hasVariable(wildcard.getUpperBounds()[0]);
    }
    return type instanceof GenericArrayType array
        ? hasVariable(array.getGenericComponentType())
        : type instanceof TypeVariable;
  }

  public static Type listOf(Class<?> element) {
    return new ListOf(MethodType.methodType(element).wrap().returnType()); // Kotlin's Int is int
  }

  private record ListOf(Class<?> element) implements ParameterizedType {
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
  }
}

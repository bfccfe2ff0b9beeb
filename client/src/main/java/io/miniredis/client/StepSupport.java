package io.miniredis.client;

import java.lang.reflect.Type;

/** Adapts {@link Steps} to an application or a framework. Must be thread-safe. */
@FunctionalInterface
public interface StepSupport {
  /**
   * Returns the codec for the values of steps, or for the payloads and results of children.
   *
   * @param type a class, or for {@link Steps#list} a parameterized {@code List}
   */
  Codec<?> codec(Type type);

  /**
   * Called in the handler's thread before a step runs or is stored. May throw to refuse it, for
   * example within a database transaction, whose rollback would not undo the step.
   */
  default void beforeStep(String name) {}

  /**
   * Writes a {@code String} as UTF-8, a {@code byte[]} as it is, and any other type with {@link
   * JsonCodec}, which needs Jackson.
   */
  static StepSupport standard() {
    return StepCodecs.INSTANCE;
  }
}

package io.miniredis.search.expression;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The properties of the row or document for which an expression is evaluated. */
@FunctionalInterface
public interface Bindings {
  /**
   * Returns the {@linkplain Values value} of a property, named without {@code @}; null if missing.
   */
  @Nullable Object get(String property);

  /** The terms of the query that the document contains. */
  default List<String> matchedTerms() {
    return List.of();
  }

  /** Counts memory that a function is about to take, and throws if the heap has no room for it. */
  default void allocate(long bytes) {}

  /** Counts work, in characters read, and throws if it is too much. */
  default void spend(long characters) {}

  /** Counts the work on a value that an operator or a function gets. */
  default Object read(Object value) {
    spend(Values.heapBytes(value) - Values.ENTRY_BYTES);
    return value;
  }

  /** Whether a missing property in a condition is an error. Otherwise the condition is false. */
  default boolean isStrict() {
    return false;
  }
}

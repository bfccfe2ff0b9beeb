package io.miniredis.search.expression;

import io.miniredis.search.argument.SearchError;
import io.miniredis.search.argument.Utf8;

/** A node of an expression's tree. */
@FunctionalInterface
interface Operand {
  Object evaluate(Bindings bindings);

  /** Whether this is a property that has no value. */
  default boolean isMissing(Bindings bindings) {
    return false;
  }

  /** Whether a condition on this operand is false without being evaluated. */
  default boolean failsCondition(Bindings bindings) {
    return !bindings.isStrict() && isMissing(bindings);
  }

  default boolean isTrue(Bindings bindings) {
    return !failsCondition(bindings) && Values.isTrue(evaluate(bindings));
  }

  /** A reference to a property. */
  record Property(String name) implements Operand {
    @Override
    public Object evaluate(Bindings bindings) {
      Object value = bindings.get(name);
      if (value == null) {
        throw SearchError.VALUE_NOT_FOUND.of(
            "Could not find the value for a parameter name, consider using"
                + " EXISTS if applicable for "
                + name);
      }
      return bindings.read(value instanceof byte[] bytes ? Utf8.decode(bytes) : value);
    }

    @Override
    public boolean isMissing(Bindings bindings) {
      return bindings.get(name) == null;
    }
  }
}

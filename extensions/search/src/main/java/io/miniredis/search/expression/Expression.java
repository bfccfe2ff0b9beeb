package io.miniredis.search.expression;

import io.miniredis.server.engine.spec.CommandError;
import java.util.Collections;
import java.util.Map;
import java.util.Set;

/** A parsed expression, such as {@code sqrt(@area) > 3 && exists(@name)}. Immutable. */
public final class Expression {
  private final Operand root;
  private final Set<String> properties;
  private final boolean needsMatchedTerms;

  Expression(Operand root, Set<String> properties, boolean needsMatchedTerms) {
    this.needsMatchedTerms = needsMatchedTerms;
    this.root = root;
    this.properties = Collections.unmodifiableSet(properties);
  }

  /**
   * Parses an expression without parameters.
   *
   * @throws CommandError if it is malformed or nested too deeply
   */
  public static Expression parse(String text) {
    return parse(text, Map.of());
  }

  /** Parses an expression in which {@code $name} stands for a parameter. */
  public static Expression parse(String text, Map<String, byte[]> parameters) {
    return new ExpressionParser(text, parameters).parse();
  }

  /** The properties that the expression reads, without {@code @}, in the order of the text. */
  public Set<String> properties() {
    return properties;
  }

  /** Whether the expression calls {@link Bindings#matchedTerms}. */
  public boolean needsMatchedTerms() {
    return needsMatchedTerms;
  }

  /**
   * Returns the {@linkplain Values value} of the expression.
   *
   * @throws CommandError if a property is missing or a value has the wrong type
   */
  public Object evaluate(Bindings bindings) {
    return root.evaluate(bindings);
  }

  /**
   * Whether the expression is true. One that fails is false, as in the filter of an index, unless
   * it lacks memory.
   */
  public boolean test(Bindings bindings) {
    try {
      return root.isTrue(bindings);
    } catch (CommandError failure) {
      if (failure == CommandError.OUT_OF_HEAP) {
        throw failure;
      }
      return false;
    }
  }
}

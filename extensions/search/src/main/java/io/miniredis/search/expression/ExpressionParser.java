package io.miniredis.search.expression;

import io.miniredis.search.argument.SearchError;
import io.miniredis.search.argument.Utf8;
import io.miniredis.server.engine.spec.CommandError;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses an expression by precedence climbing. Limits keep parsing and evaluation within the stack.
 */
final class ExpressionParser {
  private static final int MAX_DEPTH = 128;
  private static final int MAX_OPERATORS = 1024;
  private static final int UNARY_PRECEDENCE = InfixOperator.POWER.precedence + 1;
  private static final Pattern NUMBER =
      Pattern.compile("(\\d++\\.?\\d*+|\\.\\d++)([eE][-+]?\\d++)?");

  private final String text;
  private final Map<String, byte[]> parameters;
  private final Set<String> properties = new LinkedHashSet<>();
  private final Map<String, Operand> decoded = new HashMap<>();
  private int position;
  private int depth;
  private int operators;
  private boolean needsMatchedTerms;

  ExpressionParser(String text, Map<String, byte[]> parameters) {
    this.text = text;
    this.parameters = parameters;
  }

  Expression parse() {
    Operand root = expression(0);
    if (position < text.length()) {
      throw syntaxError();
    }
    return new Expression(root, properties, needsMatchedTerms);
  }

  private Operand expression(int minPrecedence) {
    if (++depth > MAX_DEPTH || operators > MAX_OPERATORS) {
      throw SearchError.EXPR.of("Parser stack overflow");
    }
    Operand left = unary();
    for (InfixOperator next = operator(minPrecedence);
        next != null;
        next = operator(minPrecedence)) {
      boolean rightAssociative = next == InfixOperator.POWER;
      left = next.combine(left, expression(next.precedence + (rightAssociative ? 0 : 1)));
    }
    depth--;
    return left;
  }

  private @Nullable InfixOperator operator(int minPrecedence) {
    for (InfixOperator operator : InfixOperator.values()) {
      if (operator.precedence >= minPrecedence && accept(operator.symbol)) {
        operators++;
        return operator;
      }
    }
    return null;
  }

  private Operand unary() {
    if (accept("!")) {
      Operand negated = expression(UNARY_PRECEDENCE);
      return row -> Values.of(!negated.isTrue(row));
    }
    if (accept("-")) {
      return InfixOperator.MINUS.combine(constant(0.0), expression(UNARY_PRECEDENCE));
    }
    return accept("+") ? expression(UNARY_PRECEDENCE) : primary();
  }

  private Operand primary() {
    if (accept("(")) {
      Operand inner = expression(0);
      expect(")");
      return inner;
    }
    if (accept("@")) {
      String name = name();
      properties.add(name);
      return new Operand.Property(name);
    }
    if (accept("$")) {
      return parameter(name());
    }
    if (accept("\"") || accept("'")) {
      return constant(string(text.charAt(position - 1)));
    }
    Matcher number = NUMBER.matcher(text).region(position, text.length());
    if (number.lookingAt()) {
      position = number.end();
      return constant(Double.parseDouble(number.group()));
    }
    return symbol(name());
  }

  private Operand parameter(String name) {
    byte[] value = parameters.get(name);
    if (value == null) {
      throw SearchError.PARAM_NOT_FOUND.of("Parameter not found `" + name + "`");
    }
    return decoded.computeIfAbsent(name, first -> constant(Utf8.decode(value)));
  }

  private Operand symbol(String name) {
    if (accept("(")) {
      needsMatchedTerms |= name.equalsIgnoreCase("matched_terms");
      return new FunctionCall(name, arguments()).compile();
    }
    if (name.equalsIgnoreCase("inf")) {
      return constant(Double.POSITIVE_INFINITY);
    }
    if (name.equalsIgnoreCase("null")) {
      return constant(Values.NULL);
    }
    throw isAtName() ? syntaxError() : SearchError.EXPR.of("Unknown symbol '" + name + "'");
  }

  private List<Operand> arguments() {
    List<Operand> arguments = new ArrayList<>();
    while (!accept(")")) {
      if (!arguments.isEmpty()) {
        expect(",");
      }
      arguments.add(expression(0));
    }
    return arguments;
  }

  private String name() {
    if (!isAtName()) {
      throw syntaxError();
    }
    StringBuilder name = new StringBuilder();
    while (isAtName()) {
      name.append(unescaped());
    }
    return name.toString();
  }

  private boolean isAtName() {
    char c = position < text.length() ? text.charAt(position) : ' ';
    return Character.isLetterOrDigit(c) || c == '_' || c == '\\' || c > Byte.MAX_VALUE;
  }

  private String string(char quote) {
    StringBuilder content = new StringBuilder();
    while (position < text.length() && text.charAt(position) != quote) {
      content.append(unescaped());
    }
    expect(String.valueOf(quote));
    return content.toString();
  }

  /** Reads a character. A backslash escapes punctuation and spaces. */
  private char unescaped() {
    char c = text.charAt(position++);
    boolean escapes =
        c == '\\' && position < text.length() && !Character.isLetterOrDigit(text.charAt(position));
    return escapes ? text.charAt(position++) : c;
  }

  private boolean accept(String token) {
    while (position < text.length() && Character.isWhitespace(text.charAt(position))) {
      position++;
    }
    boolean found = text.startsWith(token, position);
    position += found ? token.length() : 0;
    return found;
  }

  private void expect(String token) {
    if (!accept(token)) {
      throw syntaxError();
    }
  }

  private CommandError syntaxError() {
    int offset = position;
    return SearchError.EXPR.of(
        "Syntax error at offset " + offset + " near '" + (isAtName() ? name() : "") + "'");
  }

  private static Operand constant(Object value) {
    return row -> row.read(value);
  }
}

package io.miniredis.search.query;

import io.miniredis.search.argument.SearchError;
import io.miniredis.search.query.QueryLexer.Kind;
import io.miniredis.search.query.QueryLexer.QueryToken;
import io.miniredis.search.query.QueryNode.Bound;
import io.miniredis.search.schema.Field;
import io.miniredis.search.schema.FieldOption;
import io.miniredis.search.schema.FieldType;
import io.miniredis.search.schema.IndexDefinition;
import io.miniredis.search.text.Tokenizer;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.value.bytes.Slice;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Parses the parts of a query that test a field of any type but TEXT. */
final class PredicateParser {
  private static final long MAX_K = 1L << 58;
  private static final Bound LOWEST = new Bound(Double.NEGATIVE_INFINITY, true);
  private static final Bound HIGHEST = new Bound(Double.POSITIVE_INFINITY, true);

  private final QueryLexer tokens;
  private final IndexDefinition definition;

  PredicateParser(QueryLexer tokens, IndexDefinition definition) {
    this.tokens = tokens;
    this.definition = definition;
  }

  /** Reads the test after a field's name; null if words follow. */
  @Nullable QueryNode predicate(QueryToken name) {
    if (!tokens.isLegacy()) {
      field(name);
    }
    if (tokens.at(Kind.SYMBOL) && QueryLexer.COMPARISONS.contains(tokens.peek().text())) {
      return comparison(name);
    }
    if (!tokens.peek(1).is("{") && !tokens.peek(1).is("[")) {
      return null;
    }
    tokens.expect(":");
    return tokens.take().is("{") ? tags(name) : bracketed(name);
  }

  private Field field(QueryToken name) {
    Field field = definition.field(Tokenizer.unescape(name.text()));
    if (field == null) {
      throw tokens.error("Unknown field", name);
    }
    return field;
  }

  Field field(QueryToken name, FieldType type) {
    Field field = field(name);
    if (field.type() != type) {
      throw tokens.error("Expected a " + type + " field", name);
    }
    return field;
  }

  /** Makes a node. In dialect 1, a wrong field is not an error, but matches nothing. */
  private QueryNode on(QueryToken name, FieldType type, Function<Field, QueryNode> node) {
    Field field = definition.field(Tokenizer.unescape(name.text()));
    boolean wrong = field == null || field.type() != type;
    return wrong && tokens.isLegacy() ? new QueryNode.Nothing() : node.apply(field(name, type));
  }

  private QueryNode comparison(QueryToken name) {
    String operator = tokens.take().text();
    Bound bound = new Bound(number(), operator.endsWith("="));
    QueryNode range =
        new QueryNode.NumericRange(
            field(name, FieldType.NUMERIC),
            operator.startsWith("<") ? LOWEST : bound,
            operator.startsWith(">") ? HIGHEST : bound);
    return operator.equals("!=") ? new QueryNode.Not(range) : range;
  }

  private QueryNode tags(QueryToken name) {
    List<QueryNode> tags = new ArrayList<>();
    do {
      QueryNode pattern = tokens.pattern(UnaryOperator.identity());
      tags.add(pattern != null ? pattern : tag(name));
    } while (tokens.accept("|"));
    do {
      tokens.expect("}");
    } while (tokens.isLegacy() && tokens.peek().is("}"));
    return on(name, FieldType.TAG, field -> new QueryNode.Tags(field, tags));
  }

  /** Checks that a query for {@code ""} can find anything in these fields. */
  static void requireIndexEmpty(List<Field> fields) {
    if (fields.stream().noneMatch(field -> field.has(FieldOption.INDEXEMPTY))) {
      throw SearchError.SYNTAX.of(
          "Use `INDEXEMPTY` in field creation in order to index and query for empty strings");
    }
  }

  private QueryNode tag(QueryToken name) {
    List<QueryNode> words = new ArrayList<>();
    QueryToken stopWord = null;
    do {
      QueryToken token = tokens.peek();
      words.add(new QueryNode.Term(tokens.text(), true));
      if (token.kind() == Kind.QUOTED && token.text().isEmpty()) {
        requireIndexEmpty(List.of(field(name, FieldType.TAG)));
      }
      if (stopWord == null
          && words.size() <= 2
          && definition.isStopWord(Tokenizer.fold(token.text()))) {
        stopWord = token;
      }
    } while (tokens.atText());
    if (stopWord != null && words.size() > 1 && tokens.isLegacy()) {
      throw tokens.error(
          "Syntax error", stopWord); // as in Redis, only later words may be stop words
    }
    return words.size() == 1 ? words.get(0) : new QueryNode.Intersection(words);
  }

  private QueryNode bracketed(QueryToken name) {
    if (tokens.at(Kind.WORD) && !tokens.isLegacy()) {
      return tokens.acceptKeyword("VECTOR_RANGE") ? vectorRange(name) : shape(name);
    }
    Bound first = bound();
    boolean single = tokens.peek().is("]") && first.inclusive() && !tokens.isLegacy();
    boolean parameter = tokens.at(Kind.PARAMETER);
    Bound second = single ? first : bound();
    if (tokens.accept("]")) {
      if (parameter
          && second.value() == Double.NEGATIVE_INFINITY
          && first.value() > second.value()) {
        throw SearchError.PARSE_ARGS.of("Bad upper range: -inf");
      }
      return on(name, FieldType.NUMERIC, field -> new QueryNode.NumericRange(field, first, second));
    }
    double radius = number();
    String unit = tokens.text();
    tokens.expect("]");
    GeoCircle circle = new GeoCircle(first.value(), second.value(), radius, unit);
    return on(name, FieldType.GEO, field -> new QueryNode.GeoRadius(field, circle));
  }

  private Bound bound() {
    boolean exclusive = tokens.accept("(");
    QueryToken token = tokens.peek();
    if (tokens.atValue() && tokens.resolve(token).startsWith("(")) {
      return new Bound(parse(token, tokens.value().substring(1)), false);
    }
    return new Bound(number(), !exclusive);
  }

  private double number() {
    int sign = tokens.peek(1).kind() == Kind.PARAMETER && tokens.accept("-") ? -1 : 1;
    if (tokens.at(Kind.WORD)) {
      throw tokens.syntaxError();
    }
    return sign * parse(tokens.peek(), tokens.value());
  }

  private double parse(QueryToken token, String value) {
    Slice text = Slice.of(value);
    if (!text.isDouble()) {
      throw invalidNumber(token);
    }
    return text.asDouble();
  }

  private CommandError invalidNumber(QueryToken token) {
    return token.kind() == Kind.PARAMETER
        ? SearchError.NUMERIC_VALUE_INVALID.of(
            "Invalid numeric value ("
                + tokens.resolve(token)
                + ") for parameter `"
                + token.text().substring(1)
                + "`")
        : tokens.error("Syntax error", token);
  }

  private QueryNode shape(QueryToken name) {
    for (QueryNode.Relation relation : QueryNode.Relation.values()) {
      if (tokens.acceptKeyword(relation.name())) {
        String wkt = tokens.resolve(tokens.expect(Kind.PARAMETER));
        tokens.expect("]");
        return new QueryNode.Shape(field(name, FieldType.GEOSHAPE), relation, wkt);
      }
    }
    throw tokens.syntaxError();
  }

  private QueryNode vectorRange(QueryToken name) {
    QueryToken given = tokens.peek();
    double radius = number();
    VectorQuery vector = vector(name, false);
    tokens.expect("]");
    if (radius < 0) {
      throw VectorQuery.invalid(
          "negative radius (" + tokens.resolve(given) + ") given in a range query");
    }
    return new QueryNode.VectorRange(vector, radius);
  }

  /** Reads the brackets after {@code =>}. */
  QueryNode knn(QueryNode filter) {
    tokens.expect("[");
    if (tokens.at(Kind.QUOTED)) {
      throw tokens.error("Syntax error: Expecting Vector Similarity command", tokens.peek());
    }
    if (!tokens.acceptKeyword("KNN") || !tokens.atValue()) {
      throw tokens.syntaxError();
    }
    QueryToken given = tokens.take();
    if (given.kind() != Kind.PARAMETER) {
      count(given); // a syntax error comes before a missing vector, and a bad parameter after it
    }
    VectorQuery vector = vector(tokens.expect(Kind.FIELD), true);
    long k = count(given);
    while (!tokens.accept("]")) {
      if (tokens.acceptKeyword("AS")) {
        vector.yieldAs(Tokenizer.unescape(tokens.value()));
      } else {
        vector.set(tokens.expect(Kind.WORD).text(), tokens.value());
      }
    }
    return new QueryNode.Knn(vector, k, filter);
  }

  private long count(QueryToken token) {
    Slice text = Slice.of(tokens.resolve(token));
    if (!text.isLong() || text.asLong() < 0) {
      throw invalidNumber(token);
    }
    if (text.asLong() > MAX_K) {
      throw VectorQuery.invalid("query KNN K parameter is too large, must not exceed " + MAX_K);
    }
    return text.asLong();
  }

  private VectorQuery vector(QueryToken name, boolean knn) {
    QueryToken blob = tokens.expect(Kind.PARAMETER);
    return new VectorQuery(
        field(name, FieldType.VECTOR), blob.text().substring(1), tokens.parameter(blob), knn);
  }

  /** Reads the parentheses after {@code ismissing}. */
  QueryNode missing() {
    tokens.expect("(");
    Field field = field(tokens.expect(Kind.FIELD));
    tokens.expect(")");
    if (!field.has(FieldOption.INDEXMISSING)) {
      throw SearchError.QUERY_BAD.of("'ismissing' requires defining the field with 'INDEXMISSING'");
    }
    return new QueryNode.Missing(field);
  }
}

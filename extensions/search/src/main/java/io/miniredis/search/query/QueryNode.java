package io.miniredis.search.query;

import io.miniredis.search.schema.Field;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A node of a parsed query. Parameters are already replaced by their values. */
public sealed interface QueryNode {
  /** The nodes directly below this one. */
  default List<QueryNode> children() {
    if (this instanceof Not node) {
      return List.of(node.child);
    } else if (this instanceof Optional node) {
      return List.of(node.child);
    } else if (this instanceof InFields node) {
      return List.of(node.child);
    } else if (this instanceof Attributed node) {
      return List.of(node.child);
    } else if (this instanceof Knn node) {
      return List.of(node.filter);
    }
    return List.of();
  }

  /** This node and all nodes below it. */
  default Stream<QueryNode> nodes() {
    Stream.Builder<QueryNode> all = Stream.builder();
    forEachNode(all);
    return all.build();
  }

  /** Passes the {@link #nodes} to a visitor. */
  default void forEachNode(Consumer<QueryNode> visitor) {
    visitor.accept(this);
    for (QueryNode child : children()) {
      child.forEachNode(visitor);
    }
  }

  /** {@code *}. */
  record All() implements QueryNode {}

  /** Matches nothing: a query of stop words only, or an unknown field in dialect 1. */
  record Nothing() implements QueryNode {}

  /** A word in lower case; below {@link Tags}, a tag as it was written. */
  record Term(String text, boolean verbatim) implements QueryNode {}

  /**
   * A term that {@link QueryExpander} has added.
   *
   * @param variant whether it is one of {@link io.miniredis.search.text.TermVariants}, not a word
   */
  record Expansion(String text, boolean variant) implements QueryNode {}

  /** {@code ab*}, {@code *ab}, {@code *ab*} or {@code w'a?b*'}. */
  record TermPattern(PatternKind kind, String text) implements QueryNode {}

  /** The kinds of {@link TermPattern}. */
  enum PatternKind {
    PREFIX,
    SUFFIX,
    INFIX,
    WILDCARD
  }

  /** {@code %word%}, with a Levenshtein distance from 1 to 3. */
  record Fuzzy(String text, int distance) implements QueryNode {}

  /** Words in quotes. */
  record Phrase(List<QueryNode> children) implements QueryNode {}

  /** {@code a b}. */
  record Intersection(List<QueryNode> children) implements QueryNode {}

  /** {@code a|b}. */
  record Union(List<QueryNode> children) implements QueryNode {}

  /** {@code -a}. */
  record Not(QueryNode child) implements QueryNode {}

  /** {@code ~a}: only raises the score. */
  record Optional(QueryNode child) implements QueryNode {}

  /** Restricts the words below it to some TEXT fields. */
  record InFields(List<Field> fields, QueryNode child) implements QueryNode {
    /** The fields that an outer restriction leaves. */
    public List<Field> within(List<Field> outer) {
      return outer.stream().filter(fields::contains).toList();
    }
  }

  /** A node with {@code =>{$weight: 2}} or the like after it. */
  record Attributed(QueryAttributes attributes, QueryNode child) implements QueryNode {}

  /** Any of some tags: terms, patterns, or intersections for tags with blanks. */
  record Tags(Field field, List<QueryNode> children) implements QueryNode {}

  /** One end of a {@link NumericRange}. */
  record Bound(double value, boolean inclusive) {}

  /** Numbers between two bounds. */
  record NumericRange(Field field, Bound min, Bound max) implements QueryNode {}

  /** Positions in a circle. */
  record GeoRadius(Field field, GeoCircle circle) implements QueryNode {}

  /** Shapes in a relation to the one in {@code wkt}. */
  record Shape(Field field, Relation relation, String wkt) implements QueryNode {}

  /** The relations of a document's shape to a query's. */
  enum Relation {
    CONTAINS,
    WITHIN,
    DISJOINT,
    INTERSECTS
  }

  /** {@code ismissing(@field)}. */
  record Missing(Field field) implements QueryNode {}

  /** The {@code k} nearest documents among those of a filter. Always the root. */
  record Knn(VectorQuery vector, long k, QueryNode filter) implements QueryNode {}

  /** Vectors within a distance. */
  record VectorRange(VectorQuery vector, double radius) implements QueryNode {}

  /** The documents of INKEYS. */
  record Keys(List<String> keys) implements QueryNode {}
}

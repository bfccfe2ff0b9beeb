package io.miniredis.search.execution;

import io.miniredis.search.argument.SearchError;
import io.miniredis.search.argument.Utf8;
import io.miniredis.search.config.SearchSettings;
import io.miniredis.search.index.IndexView;
import io.miniredis.search.index.IndexedDocument;
import io.miniredis.search.index.InvertedIndex;
import io.miniredis.search.index.SearchIndex;
import io.miniredis.search.index.TermDictionary;
import io.miniredis.search.query.QueryAttributes;
import io.miniredis.search.query.QueryNode;
import io.miniredis.search.query.QueryOptions;
import io.miniredis.search.query.VectorQuery;
import io.miniredis.search.schema.Field;
import io.miniredis.search.schema.FieldType;
import io.miniredis.search.text.Tokenizer;
import io.miniredis.server.config.Config;
import io.miniredis.server.value.bytes.Slice;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.lucene.index.PostingsEnum;
import org.jspecify.annotations.Nullable;

/** Builds the iterators for the nodes of a query. */
final class QueryPlanner {
  private static final int MAX_PATTERN_LENGTH = 1024;
  private static final int POSTINGS_BYTES = 8 << 10;
  private static final int SHAPE_BYTES_PER_CHAR = 64;
  private static final long TERM_BYTES = 56;
  private static final int LOOKUP_STEPS = 8;

  private static final Pattern WILDCARD_CHARACTERS = Pattern.compile("[*?\\\\]");

  /** The distances that a range query yields under a name, for the hits that match through it. */
  record Distances(String name, QueryIterator range, Map<IndexedDocument, Double> values) {}

  final List<Distances> distances = new ArrayList<>();

  private final Config config;
  private final SearchIndex index;
  private final QueryOptions options;
  private final Set<String> warnings;
  private final IndexView view;
  private final boolean scored;
  private final RangeSearch ranges;
  private final Deadline deadline;
  private final long maxExpansions;
  private final Map<String, TermDictionary> dictionaries = new HashMap<>();

  /**
   * @param scored whether the frequencies of terms must be exact
   */
  QueryPlanner(
      QueryContext context,
      SearchIndex index,
      QueryOptions options,
      boolean scored,
      Set<String> warnings) {
    this.index = index;
    this.options = options;
    this.scored = scored || options.profiles;
    this.warnings = warnings;
    config = context.config();
    view = context.view();
    deadline = context.deadline();
    ranges = new RangeSearch(view, deadline);
    maxExpansions =
        Math.min(Integer.MAX_VALUE, config.number(SearchSettings.SEARCH_MAX_PREFIX_EXPANSIONS));
  }

  QueryIterator plan(QueryNode root) throws IOException {
    return plan(root, new TextScope(index.definition(), index.definition().fields(FieldType.TEXT)));
  }

  private QueryIterator plan(QueryNode node, TextScope scope) throws IOException {
    return switch (node) {
      case QueryNode.All _ -> new WildcardIterator(List.of(), view.numbers(), deadline);
      case QueryNode.Nothing _ -> union(List.of());
      case QueryNode.Term n -> term(InvertedIndex.WORDS, n.text(), scope);
      case QueryNode.Expansion n ->
          term(n.variant() ? InvertedIndex.VARIANTS : InvertedIndex.WORDS, n.text(), scope);
      case QueryNode.TermPattern n -> pattern(InvertedIndex.WORDS, n.kind(), n.text(), scope);
      case QueryNode.Fuzzy n -> fuzzy(n, scope);
      case QueryNode.Phrase n -> intersection(plan(n.children(), scope), 0, true);
      case QueryNode.Intersection n -> intersection(n, QueryAttributes.NONE, scope);
      case QueryNode.Union n -> union(plan(n.children(), scope));
      case QueryNode.Not n -> new NotIterator(plan(n.child(), scope), view.numbers(), deadline);
      case QueryNode.Optional n ->
          new WildcardIterator(List.of(plan(n.child(), scope)), view.numbers(), deadline);
      case QueryNode.InFields n ->
          plan(n.child(), new TextScope(index.definition(), n.within(scope.fields)));
      case QueryNode.Attributed n -> attributed(n, scope);
      case QueryNode.Tags n -> tags(n);
      case QueryNode.NumericRange n -> found("NUMERIC", ranges.numbers(n));
      case QueryNode.GeoRadius n -> found("GEO", ranges.positions(n.field(), n.circle()));
      case QueryNode.Shape n -> shapes(n);
      case QueryNode.Missing n -> missing(n.field());
      case QueryNode.Keys n ->
          listed(
              "ID-LIST-SORTED",
              n.keys().stream()
                  .flatMap(key -> Stream.ofNullable(view.document(Slice.of(Utf8.encode(key)))))
                  .toList());
      case QueryNode.VectorRange n -> vectorRange(n.vector(), n.radius());
      case QueryNode.Knn n -> plan(n.filter(), scope); // SearchQuery picks from its hits
    };
  }

  private List<QueryIterator> plan(List<QueryNode> nodes, TextScope scope) throws IOException {
    List<QueryIterator> iterators = new ArrayList<>();
    for (QueryNode node : nodes) {
      iterators.add(plan(node, scope));
    }
    return iterators;
  }

  private QueryIterator attributed(QueryNode.Attributed node, TextScope scope) throws IOException {
    QueryIterator iterator =
        node.child() instanceof QueryNode.Intersection all
            ? intersection(all, node.attributes(), scope)
            : plan(node.child(), scope);
    iterator.weight *= node.attributes().weight();
    return iterator;
  }

  private QueryIterator intersection(
      QueryNode.Intersection node, QueryAttributes given, TextScope scope) throws IOException {
    return intersection(
        plan(node.children(), scope),
        given.slop() < 0 ? options.slop : given.slop(),
        Objects.requireNonNullElse(given.inOrder(), options.inOrder));
  }

  private QueryIterator intersection(List<QueryIterator> given, int slop, boolean inOrder) {
    List<QueryIterator> narrowing =
        given.stream()
            .filter(child -> !(child instanceof WildcardIterator && child.children.isEmpty()))
            .toList();
    List<QueryIterator> all = narrowing.isEmpty() ? given : narrowing;
    return all.size() == 1 ? all.get(0) : new IntersectionIterator(all, slop, inOrder, deadline);
  }

  private QueryIterator union(List<QueryIterator> any) {
    List<QueryIterator> left = any.stream().filter(child -> child.cost() > 0).toList();
    return left.size() == 1 ? left.get(0) : new UnionIterator(left, null, deadline);
  }

  private QueryIterator tags(QueryNode.Tags node) throws IOException {
    Field field = node.field();
    String name = InvertedIndex.nameOf(field);
    List<QueryIterator> any = new ArrayList<>();
    for (QueryNode child : node.children()) {
      any.add(
          child instanceof QueryNode.TermPattern pattern
              ? pattern(name, pattern.kind(), field.normalizeTag(pattern.text()), null)
              : term(name, field.normalizeTag(tag(child)), null));
    }
    QueryIterator tags = union(any);
    tags.weight *= options.scoresTags ? 1 : 0;
    return tags;
  }

  private static String tag(QueryNode node) {
    return node instanceof QueryNode.Intersection words
        ? words.children().stream().map(QueryPlanner::tag).collect(Collectors.joining(" "))
        : Tokenizer.unescape(((QueryNode.Term) node).text());
  }

  private QueryIterator shapes(QueryNode.Shape node) throws IOException {
    options.heap.borrow((long) SHAPE_BYTES_PER_CHAR * node.wkt().length());
    return found("GEO-SHAPE", ranges.shapes(node));
  }

  private QueryIterator missing(Field field) throws IOException {
    QueryIterator iterator = term(InvertedIndex.MISSING, field.name(), null);
    iterator.weight = 0;
    return iterator;
  }

  private QueryIterator term(String field, String term, @Nullable TextScope scope)
      throws IOException {
    TermDictionary dictionary = dictionary(field);
    int frequency =
        scored ? dictionary.documentFrequency(term) : dictionary.maxDocumentFrequency(term);
    if (frequency == 0) {
      return union(List.of());
    }
    options.heap.add((long) POSTINGS_BYTES * Math.min(frequency, view.segments()));
    PostingsEnum postings =
        dictionary.postings(scope == null ? PostingsEnum.NONE : PostingsEnum.PAYLOADS);
    return new TermIterator(term, postings, frequency, view.size(), scope, deadline);
  }

  private QueryIterator pattern(
      String field, QueryNode.PatternKind kind, String text, @Nullable TextScope scope)
      throws IOException {
    boolean wildcard = kind == QueryNode.PatternKind.WILDCARD;
    if (text.length() > MAX_PATTERN_LENGTH) {
      throw SearchError.LIMIT_OVER.of(
          (wildcard ? "Wildcard" : kind)
              + " query string is too long. Maximum allowed length is "
              + MAX_PATTERN_LENGTH);
    }
    if (!wildcard && Utf8.encode(text).length < config.number(SearchSettings.SEARCH_MIN_PREFIX)) {
      return union(List.of());
    }
    String literal = WILDCARD_CHARACTERS.matcher(text).replaceAll("\\\\$0");
    String pattern =
        switch (kind) {
          case PREFIX -> literal + "*";
          case SUFFIX -> "*" + literal;
          case INFIX -> "*" + literal + "*";
          case WILDCARD -> text;
        };
    List<String> terms = new ArrayList<>();
    dictionary(field).matching(pattern, term -> keep(term, terms));
    return expansions(field, terms, scope, kind + " - " + text);
  }

  private QueryIterator fuzzy(QueryNode.Fuzzy node, TextScope scope) throws IOException {
    List<String> terms = new ArrayList<>();
    dictionary(InvertedIndex.WORDS)
        .similar(node.text(), node.distance(), term -> keep(term, terms));
    if (options.dialect == 1) {
      terms.remove("");
    }
    if (terms.size() > maxExpansions) {
      for (int distance = node.distance() - 1; distance >= 0; distance--) {
        int edits = distance;
        terms.sort(
            Comparator.comparing(term -> !TermDictionary.isWithin(node.text(), term, edits)));
      }
    }
    return expansions(InvertedIndex.WORDS, terms, scope, "FUZZY - " + node.text());
  }

  private void keep(String term, List<String> terms) {
    deadline.spend(LOOKUP_STEPS);
    options.heap.add(TERM_BYTES + term.length());
    terms.add(term);
  }

  /**
   * Unites the terms of a pattern. Those beyond the limit share one bit set, so they match without
   * a score. Only a limit below the default drops them, as every limit does in Redis.
   */
  private QueryIterator expansions(
      String field, List<String> terms, @Nullable TextScope scope, String description)
      throws IOException {

    boolean drops = maxExpansions < SearchSettings.SEARCH_MAX_PREFIX_EXPANSIONS.defaultValue();
    List<QueryIterator> any = new ArrayList<>();
    BitSet further = new BitSet();
    for (String term : terms) {
      if (scope != null && !occurs(field, term, scope)) {
        continue;
      }
      if (any.size() < maxExpansions) {
        any.add(term(field, term, scope));
      } else if (drops) {
        warnings.add("Max prefix expansions limit was reached");
        break;
      } else {
        long mark = options.heap.used();
        QueryIterator matches = term(field, term, scope);
        while (matches.advance(matches.current + 1) != QueryIterator.END) {
          further.set(matches.current);
        }
        options.heap.rewind(mark);
      }
    }
    if (!further.isEmpty()) {
      any.add(found("ID-LIST-SORTED", further));
    }
    return any.size() == 1 ? any.get(0) : new UnionIterator(any, description, deadline);
  }

  /** All TEXT fields share their terms, so a term counts for the limit only where it occurs. */
  private boolean occurs(String field, String term, TextScope scope) throws IOException {
    long mark = options.heap.used();
    boolean occurs = !scope.restricted || term(field, term, scope).advance(0) != QueryIterator.END;
    options.heap.rewind(mark);
    return occurs;
  }

  private QueryIterator vectorRange(VectorQuery vector, double radius) {
    Map<IndexedDocument, Double> within =
        view.vectors(vector.field()).within(view, vector.components(), radius, vector.epsilon());
    QueryIterator range = listed("METRIC - VECTOR DISTANCE", within.keySet());
    String name = vector.distanceName();
    if (name != null) {
      options.heap.add((long) Hit.DISTANCE_BYTES * within.size());
      distances.add(new Distances(name, range, within));
    }
    return range;
  }

  private QueryIterator listed(String type, Collection<IndexedDocument> listed) {
    deadline.spend((long) LOOKUP_STEPS * listed.size());
    BitSet numbers = new BitSet();
    listed.forEach(document -> numbers.set(view.numberOf(document)));
    return found(type, numbers);
  }

  private QueryIterator found(String type, BitSet numbers) {
    deadline.spend(numbers.size() / Long.SIZE);
    options.heap.add(numbers.size() / Byte.SIZE);
    return new BitSetIterator(type, numbers, deadline);
  }

  private TermDictionary dictionary(String field) {
    return dictionaries.computeIfAbsent(field, view::dictionary);
  }
}

package io.miniredis.search.execution;

import io.miniredis.search.argument.SearchError;
import io.miniredis.search.index.IndexView;
import io.miniredis.search.index.IndexedDocument;
import io.miniredis.search.index.InvertedIndex;
import io.miniredis.search.index.SearchIndex;
import io.miniredis.search.index.TopN;
import io.miniredis.search.index.VectorField;
import io.miniredis.search.query.QueryExpander;
import io.miniredis.search.query.QueryNode;
import io.miniredis.search.query.QueryOptions;
import io.miniredis.search.query.QueryParser;
import io.miniredis.search.query.VectorQuery;
import io.miniredis.search.schema.Field;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A parsed query on an index, for one command. */
public final class SearchQuery {

  /** The work of scoring and ranking one hit, in the steps of {@link Deadline}. */
  private static final int HIT_STEPS = 3;

  /** The factor by which {@link #leadingMatches} widens its test. */
  private static final int GROWTH = 4;

  private final SearchIndex index;
  private final QueryOptions options;
  private final QueryNode root;

  private final Set<String> distanceNames = new LinkedHashSet<>();
  private final List<Field> vectorFields = new ArrayList<>();
  private final Set<String> warnings = new LinkedHashSet<>();
  private QueryNode.@Nullable Knn knn;
  private @Nullable QueryIterator iterator;
  private boolean recordsMatchedTerms;
  private int hitCount;

  /** The hits of all groups of a cluster, which stand for those of the index. */
  private @Nullable List<Hit> gathered;

  private SearchQuery(SearchIndex index, QueryNode parsed, QueryOptions options) {
    this.index = index;
    this.options = options;
    Scorer.Formula.named(options.scorer);
    QueryExpander expander = new QueryExpander(index.definition(), index.variants(), options);
    root = expander.expand(parsed);
  }

  /**
   * Parses a query.
   *
   * @throws io.miniredis.server.engine.spec.CommandError if it is invalid
   */
  public static SearchQuery parse(SearchIndex index, String text, QueryOptions options) {
    return of(index, QueryParser.parse(text, index.definition(), options), options);
  }

  /** As {@link #parse}, for a tree. */
  public static SearchQuery of(SearchIndex index, QueryNode parsed, QueryOptions options) {
    SearchQuery query = new SearchQuery(index, parsed, options);
    query.root.forEachNode(query::declareVector);
    return query;
  }

  private void declareVector(QueryNode node) {
    if (node instanceof QueryNode.VectorRange n) {
      declare(n.vector(), false);
    } else if (node instanceof QueryNode.Knn n) {
      knn = n;
      declare(n.vector(), !(n.filter() instanceof QueryNode.All));
    }
  }

  private void declare(VectorQuery vector, boolean filtered) {
    vector.validate(filtered);
    vectorFields.add(vector.field());
    String name = vector.distanceName();
    if (name != null && index.definition().field(name) != null) {
      throw SearchError.INDEX_EXISTS.of("Property `" + name + "` already exists in schema");
    }
    if (name != null && !distanceNames.add(name)) {
      throw SearchError.FIELD_DUP.of("Property `" + name + "` specified more than once");
    }
  }

  /** Makes the iterators measure their time. */
  public void measure() {
    options.profiles = true;
  }

  QueryOptions options() {
    return options;
  }

  /** Takes the hits of all groups, in the order of their ids. */
  void replaceHits(List<Hit> hits, List<String> theirWarnings) {
    warnings.addAll(theirWarnings);
    gathered = hits;
    if (knn != null) {
      String name = knn.vector().distanceName();
      gathered =
          hits.stream()
              .sorted(
                  Comparator.comparingDouble(
                      hit -> Objects.requireNonNull(hit.distances().get(name))))
              .limit(knn.k())
              .toList();
    }
  }

  /** Whether it is a KNN query, whose hits depend on those of other groups. */
  public boolean isKnn() {
    return knn != null;
  }

  /** Whether its hits are all matches in the index here, so that the index may know them. */
  private boolean coversIndex() {
    return gathered == null && options.hiddenKeys() == null;
  }

  /** The tree, with stems, sounds and synonyms. */
  public QueryNode root() {
    return root;
  }

  /** The names under which vector queries yield their distances. */
  public List<String> distanceNames() {
    return List.copyOf(distanceNames);
  }

  /** Makes {@link #hits} fill {@link Hit#matchedTerms}. */
  public void recordMatchedTerms() {
    recordsMatchedTerms = true;
  }

  /** Whether it has words or vectors, by which its hits are ranked. */
  public boolean ranksByRelevance() {
    return hasRelevance(root);
  }

  private static boolean hasRelevance(QueryNode node) {
    return node instanceof QueryNode.Term
        || node instanceof QueryNode.TermPattern
        || node instanceof QueryNode.Fuzzy
        || node instanceof QueryNode.Knn
        || (!(node instanceof QueryNode.Tags)
            && node.children().stream().anyMatch(SearchQuery::hasRelevance));
  }

  /**
   * Runs the query as far as its hits are asked for.
   *
   * @param scored false leaves all scores 0
   * @return the hits in the order of indexing; those of KNN nearest first
   * @throws Deadline.Exceeded at the timeout
   */
  public HitStream stream(QueryContext context, boolean scored) {
    if (gathered != null) {
      return HitStream.of(gathered);
    }
    Scorer scorer = new Scorer(options, context.view().averageLength());
    if (knn == null && !(scored && scorer.normalizes())) {
      return new Matches(context, scorer, scored);
    }
    List<Hit> hits =
        knn == null
            ? collect(context, () -> new Matches(context, scorer, scored))
            : nearest(context, scorer, knn, scored);
    scorer.normalize(hits);
    return HitStream.of(hits);
  }

  /** All hits of {@link #stream}, or those that it finds before the timeout. */
  public List<Hit> hits(QueryContext context, boolean scored) {
    List<Hit> hits = collect(context, () -> stream(context, scored));
    hitCount = hits.size();
    return hits;
  }

  private List<Hit> collect(QueryContext context, Supplier<HitStream> query) {
    List<Hit> hits = new ArrayList<>();
    forEach(context, query, hits::add);
    return hits;
  }

  /** Passes the hits of {@link #stream} to a consumer, until the timeout. */
  public void forEach(QueryContext context, boolean scored, Consumer<Hit> consumer) {
    forEach(context, () -> stream(context, scored), consumer);
  }

  private void forEach(QueryContext context, Supplier<HitStream> query, Consumer<Hit> consumer) {
    try {
      HitStream hits = query.get();
      for (Hit hit = hits.next(); hit != null; hit = hits.next()) {
        consumer.accept(hit);
      }
    } catch (Deadline.Exceeded e) {
      context.timedOut();
      warnings.add(Deadline.MESSAGE);
    }
  }

  /**
   * Returns some hits of the query {@code *} among which the first ones are, without a visit of
   * all.
   *
   * @param ranking null for that of the scores
   * @return null if the query is another one, if its scores have no such ranking, or at the timeout
   */
  public @Nullable List<Hit> leading(
      QueryContext context, @Nullable Ranking ranking, long count, boolean scored) {
    IndexView view = context.view();
    Scorer scorer = new Scorer(options, view.averageLength());
    Ranking kept = ranking == null && view.hasEqualScores() ? scorer.wildcardRanking() : ranking;
    if (!(root instanceof QueryNode.All)
        || !coversIndex()
        || options.profiles
        || kept == null
        || (ranking != null && scored && scorer.normalizes())) {
      return null;
    }
    QueryIterator all = new WildcardIterator(List.of(), view.numbers(), context.deadline());
    List<Hit> hits = new ArrayList<>();
    try {
      for (IndexedDocument document : view.leading(kept.name(), kept.order(), count)) {
        context.deadline().spend(HIT_STEPS);
        hits.add(hit(all, document, scorer, scored));
      }
    } catch (Deadline.Exceeded e) {
      context.timedOut();
      return null; // a scan finds at least some hits before its next look at the clock
    }
    scorer.normalize(hits);
    hitCount = hits.size();
    return hits;
  }

  /**
   * As {@link #leading} for any query, without scores and without a count. It tests ever more of
   * the first documents of a ranking, until enough of them match.
   *
   * @return null if so few match that a visit of all hits is cheaper
   */
  public @Nullable List<Hit> leadingMatches(QueryContext context, Ranking ranking, long count) {
    IndexView view = context.view();
    Scorer scorer = new Scorer(options, view.averageLength());
    if (!vectorFields.isEmpty() || options.profiles || !coversIndex()) {
      return null;
    }
    for (long tested = GROWTH * count; ; tested *= GROWTH) {
      long mark = options.heap.used();
      QueryIterator matches = new Matches(context, scorer, false).matches;
      if (tested * view.segments() > matches.cost()) {
        options.heap.rewind(mark);
        return null;
      }
      List<Hit> hits = new ArrayList<>();
      for (IndexedDocument document : first(context, ranking, tested)) {
        int number = view.numberOf(document);
        if (InvertedIndex.unchecked(() -> matches.advance(number)) == number) {
          hits.add(hit(matches, document, scorer, false));
        }
      }
      if (hits.size() >= count) {
        return hits;
      }
      options.heap.rewind(mark);
    }
  }

  /** The first documents of a ranking, in the order of indexing. */
  private static List<IndexedDocument> first(QueryContext context, Ranking ranking, long count) {
    TopN<IndexedDocument> best = new TopN<>(count, ranking.order());
    for (IndexedDocument document :
        context.view().leading(ranking.name(), ranking.order(), count)) {
      context.deadline().spend(HIT_STEPS);
      best.offer(document);
    }
    return best.sorted().stream().sorted(IndexedDocument.ORDER).toList();
  }

  /**
   * Whether the query finds a key that has changed since it found a document.
   *
   * @param alone a view with the key's new document alone
   */
  public boolean stillMatches(QueryContext context, IndexedDocument old, IndexView alone) {
    IndexedDocument changed = alone.document(0);
    if (!vectorFields.stream().allMatch(field -> changed.hasVectorsOf(old, field))) {
      return false; // its distance is another one
    }
    if (root instanceof QueryNode.All) {
      return true;
    }
    long mark = options.heap.used();
    QueryPlanner planner =
        new QueryPlanner(context.on(alone), index, options, false, new HashSet<>());
    boolean matches = InvertedIndex.unchecked(() -> planner.plan(root).advance(0) == 0);
    options.heap.rewind(mark);
    return matches;
  }

  /** The hits of the iterators. */
  private final class Matches implements HitStream {
    private final IndexView view;
    private final Deadline deadline;
    private final Scorer scorer;
    private final boolean scored;
    private final QueryPlanner planner;
    private final QueryIterator matches;

    Matches(QueryContext context, Scorer scorer, boolean scored) {
      this.scorer = scorer;
      this.scored = scored;
      view = context.view();
      deadline = context.deadline();
      planner = new QueryPlanner(context, index, options, scored, warnings);
      matches = InvertedIndex.unchecked(() -> planner.plan(root));
      if (options.profiles) {
        matches.measure(context.clock());
      }
      iterator = matches;
    }

    @Override
    public @Nullable Hit next() {
      if (!skip()) {
        return null;
      }
      deadline.count(HIT_STEPS);
      return withDistances(hit(matches, view.document(matches.current), scorer, scored));
    }

    @Override
    public boolean skip() {
      try {
        while (matches.current != QueryIterator.END
            && matches.advance(matches.current + 1) != QueryIterator.END) {
          if (!view.hasDeletions() || view.has(view.document(matches.current))) {
            return true;
          }
        }
        return false;
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    public boolean isBestFirst() {
      return scorer.givesZeroTo(matches);
    }

    private Hit withDistances(Hit plain) {
      Hit hit = plain;
      deadline.count((long) planner.distances.size() * planner.distances.size());
      for (QueryPlanner.Distances distances : planner.distances) {
        Double distance = distances.values().get(hit.document());
        if (distance != null && matches.matchesThrough(distances.range())) {
          hit = hit.withDistance(distances.name(), distance);
        }
      }
      return hit;
    }

    @Override
    public long knownCount() {
      if (options.profiles || !coversIndex()) {
        return UNKNOWN;
      }
      if (matches instanceof WildcardIterator) {
        return view.size();
      }
      return matches.hasExactCost() && !view.hasDeletions() ? matches.cost() : UNKNOWN;
    }
  }

  private Hit hit(QueryIterator matches, IndexedDocument document, Scorer scorer, boolean scored) {
    try {
      double score = scored ? scorer.score(matches, document) : 0;
      Hit hit = new Hit(document, score, Map.of(), matchedTerms(matches), scorer.explanation());
      options.heap.add(hit.detailBytes());
      return hit;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private List<String> matchedTerms(QueryIterator matches) {
    if (!recordsMatchedTerms) {
      return List.of();
    }
    List<String> matched = new ArrayList<>();
    matches.addMatchedTerms(matched);
    return matched;
  }

  private List<Hit> nearest(
      QueryContext context, Scorer scorer, QueryNode.Knn node, boolean scored) {
    IndexView view = context.view();
    VectorQuery vector = node.vector();
    double[] components = vector.components();
    VectorField field = view.vectors(vector.field());
    boolean filtered = !(node.filter() instanceof QueryNode.All) || !coversIndex();
    List<Hit> candidates =
        filtered ? collect(context, () -> new Matches(context, scorer, scored)) : List.of();
    List<IndexedDocument> among = candidates.stream().map(Hit::document).toList();
    options.heap.add(
        Hit.DISTANCE_BYTES * Math.min(node.k(), filtered ? among.size() : view.size()));
    long ef = vector.isExhaustive() ? 0 : vector.efRuntime();
    Map<IndexedDocument, Double> nearest =
        field.nearest(view, components, node.k(), ef, filtered ? among : null);
    String name = Objects.requireNonNull(vector.distanceName());
    List<Hit> hits = new ArrayList<>();
    nearest.forEach((document, distance) -> {
      Hit hit =
          filtered
              ? candidates.get(Collections.binarySearch(among, document, IndexedDocument.ORDER))
              : new Hit(document, 0, Map.of(), List.of(), null);
      hits.add(hit.withDistance(name, distance));
    });
    hitCount = hits.size();
    return hits;
  }

  /** The memory of the hits and of the steps after them, which a cursor keeps. */
  public long heapBytes() {
    return options.heap.used() + (long) Hit.BYTES * hitCount;
  }

  /** The reasons why the hits may be incomplete. */
  public List<String> warnings() {
    return List.copyOf(warnings);
  }

  /** The work of {@link #hits}. */
  public IteratorProfile profile() {
    List<IteratorProfile> below = iterator == null ? List.of() : List.of(iterator.profile());
    if (knn == null && !below.isEmpty()) {
      return below.get(0);
    }
    return new IteratorProfile(knn == null ? "EMPTY" : "VECTOR", "", 0, hitCount, hitCount, below);
  }
}

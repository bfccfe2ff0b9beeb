package io.miniredis.search.hybrid;

import io.miniredis.search.aggregate.CursorOptions;
import io.miniredis.search.aggregate.Pipeline;
import io.miniredis.search.aggregate.Row;
import io.miniredis.search.aggregate.RowSource;
import io.miniredis.search.argument.SearchError;
import io.miniredis.search.argument.SearchOptions;
import io.miniredis.search.execution.GatheredHits;
import io.miniredis.search.execution.Hit;
import io.miniredis.search.execution.QueryContext;
import io.miniredis.search.execution.SearchQuery;
import io.miniredis.search.hybrid.Fusion.Placement;
import io.miniredis.search.index.IndexView;
import io.miniredis.search.index.IndexedDocument;
import io.miniredis.search.index.SearchIndex;
import io.miniredis.search.index.TopN;
import io.miniredis.search.query.QueryNode;
import io.miniredis.search.query.QueryOptions;
import io.miniredis.search.query.QueryParser;
import io.miniredis.server.engine.Call;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The two queries of FT.HYBRID, and the pipeline after their fusion. */
public final class HybridQuery implements Pipeline.Rows {
  private final HybridOptions options;
  private final SearchQuery text;
  private final SearchQuery vector;
  private final Pipeline pipeline;

  /**
   * Parses the arguments from SEARCH on, which is at {@code first}.
   *
   * @throws io.miniredis.server.engine.spec.CommandError if they are invalid
   */
  public HybridQuery(Call call, SearchIndex index, int first) {
    options = new HybridOptions(call, index.definition(), SearchOptions.reader(call, first));
    QueryNode search = parse(index, options.text, options.query, "SEARCH");
    QueryNode filter = parse(index, options.vector.filter(), options.query, "VSIM FILTER");
    if (filter
        .nodes()
        .anyMatch(node ->
            node instanceof QueryNode.Attributed given && given.attributes().weight() != 1)) {
      throw SearchError.QUERY_BAD.of("Weight attributes are not allowed in FT.HYBRID VSIM FILTER");
    }
    text = SearchQuery.of(index, search, options.query);
    vector =
        SearchQuery.of(index, options.vector.query(filter, options.query.params), options.query);
    pipeline = new Pipeline(index, options.query, true, "Hybrid Merger", this);
    pipeline.declareComputed(Row.KEY, !options.plan.loads());
    pipeline.declareComputed(Row.SCORE, !options.plan.loads() && options.fusion.alias() == null);
    declareAlias(options.textAlias);
    declareAlias(options.vector.alias());
    declareAlias(options.fusion.alias());
    options.plan.addTo(pipeline);
  }

  private static QueryNode parse(
      SearchIndex index, String query, QueryOptions options, String clause) {
    QueryNode root = QueryParser.parse(query, index.definition(), options);
    if (root.nodes()
        .anyMatch(node -> node instanceof QueryNode.Knn || node instanceof QueryNode.VectorRange)) {
      throw SearchError.QUERY_BAD.of("Vector expressions are not allowed in FT.HYBRID " + clause);
    }
    return root;
  }

  private void declareAlias(@Nullable String alias) {
    if (alias != null) {
      pipeline.declareComputed(alias, true);
    }
  }

  public boolean expandsJson() {
    return options.query.expandsJson;
  }

  public QueryOptions options() {
    return options.query;
  }

  public CursorOptions cursor() {
    return options.cursor;
  }

  public SearchQuery text() {
    return text;
  }

  public SearchQuery vector() {
    return vector;
  }

  public Pipeline pipeline() {
    return pipeline;
  }

  public List<String> warnings() {
    return Stream.concat(
            text.warnings().stream().map(warning -> warning + " (SEARCH)"),
            vector.warnings().stream().map(warning -> warning + " (VSIM)"))
        .toList();
  }

  @Override
  public boolean stillMatches(QueryContext context, IndexedDocument old, IndexView alone) {
    return text.stillMatches(context, old, alone) || vector.stillMatches(context, old, alone);
  }

  @Override
  public RowSource open(QueryContext context, boolean outlivesView) {
    return RowSource.of(rows(context));
  }

  /** Replies with the two windows of a group, among which those of the cluster are. */
  public void replyWithPart(QueryContext context) {
    List<List<Hit>> windows = List.of(textWindow(context), vectorWindow(context));
    long total = windows.stream().mapToLong(List::size).sum();
    GatheredHits.reply(
        context,
        List.of(text, vector),
        windows,
        total,
        hit -> pipeline.loadAll(context, hit.document()));
  }

  /** Takes the windows of all groups. */
  public void merge(QueryContext context) {
    pipeline.merge(GatheredHits.merge(context, List.of(text, vector)));
  }

  private List<Hit> textWindow(QueryContext context) {
    if (pipeline.needsMatchedTerms()) {
      text.recordMatchedTerms();
    }
    return window(context, text, true, each -> -each.score());
  }

  private List<Hit> vectorWindow(QueryContext context) {
    return window(context, vector, false, HybridQuery::distance);
  }

  private Stream<Row> rows(QueryContext context) {
    Map<IndexedDocument, FusedHit> fused = new TreeMap<>(IndexedDocument.ORDER);
    Function<IndexedDocument, FusedHit> create = document -> new FusedHit(document, options);
    int rank = 0;
    for (Hit hit : textWindow(context)) {
      fused.computeIfAbsent(hit.document(), create).text = new Placement(hit, ++rank, hit.score());
    }
    rank = 0;
    for (Hit hit : vectorWindow(context)) {
      fused.computeIfAbsent(hit.document(), create).vector =
          new Placement(hit, ++rank, options.vector.score(distance(hit)));
    }
    List<FusedHit> hits = new ArrayList<>(fused.values());
    if (options.sortsByScore) {
      hits.sort(Comparator.comparingDouble(FusedHit::score).reversed());
    }
    return hits.stream().map(FusedHit::toRow);
  }

  private List<Hit> window(
      QueryContext context, SearchQuery query, boolean scored, ToDoubleFunction<Hit> cost) {
    TopN<Hit> best =
        new TopN<>(
            options.fusion.window(),
            Comparator.comparingDouble(cost).thenComparing(Hit::document, IndexedDocument.ORDER));
    query.forEach(context, scored, best::offer);
    return best.sorted();
  }

  private static double distance(Hit hit) {
    return hit.distances().values().iterator().next();
  }
}

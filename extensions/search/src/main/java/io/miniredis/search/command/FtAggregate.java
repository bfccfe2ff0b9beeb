package io.miniredis.search.command;

import io.miniredis.search.aggregate.AggregatePlan;
import io.miniredis.search.aggregate.CursorOptions;
import io.miniredis.search.aggregate.Pipeline;
import io.miniredis.search.aggregate.Row;
import io.miniredis.search.aggregate.RowSource;
import io.miniredis.search.argument.SearchError;
import io.miniredis.search.argument.SearchOptions;
import io.miniredis.search.execution.GatheredHits;
import io.miniredis.search.execution.Hit;
import io.miniredis.search.execution.HitStream;
import io.miniredis.search.execution.Query;
import io.miniredis.search.execution.QueryContext;
import io.miniredis.search.execution.QueryRunner;
import io.miniredis.search.execution.SearchQuery;
import io.miniredis.search.hybrid.HybridQuery;
import io.miniredis.search.index.Cursors;
import io.miniredis.search.index.IndexView;
import io.miniredis.search.index.IndexedDocument;
import io.miniredis.search.index.Indexes;
import io.miniredis.search.index.SearchIndex;
import io.miniredis.search.query.QueryOptions;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.AclCategory;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.OptionReader;
import io.miniredis.server.value.bytes.Case;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Runs a query, passes its hits through a pipeline, and replies with the rows or opens a cursor.
 *
 * <p>Checked in this order: the index, the options, the query, the expressions and properties of
 * each step.
 */
final class FtAggregate implements Query, Pipeline.Rows, Cursors.Pages {
  static final String STEPS =
      " [LOAD count field [field ...]] [GROUPBY nargs property [property ...]"
          + " [REDUCE function nargs arg [arg ...] [AS name]]]"
          + " [SORTBY nargs property [ASC | DESC] [MAX num]] [APPLY expression AS name]"
          + " [FILTER expression] [LIMIT offset num] [TIMEOUT timeout]"
          + " [PARAMS nargs name value [name value ...]]";

  private static final List<String> SEARCH_OPTIONS = List.of("RETURN", "HIGHLIGHT", "SUMMARIZE");

  final SearchQuery query;
  final Pipeline pipeline;
  private final SearchIndex index;
  private final Cursors cursors;
  private final QueryOptions options;
  private final AggregatePlan plan;
  private boolean withContent = true;
  private boolean withSortKeys;
  private boolean addsScores;
  private boolean countsAll;
  private final CursorOptions cursor;

  FtAggregate(Call call, SearchIndex index, int queryArg) {
    this.index = index;
    cursors = Indexes.of(call).cursors();
    options = new QueryOptions(call);
    plan = AggregatePlan.ofAggregate(call);
    cursor = new CursorOptions();
    OptionReader args = SearchOptions.reader(call, queryArg + 1);
    while (args.hasNext()) {
      if (!plan.accept(args) && !options.accept(args)) {
        readOption(args);
      }
    }
    options.checkFormat(call.reply().protocol(), index.definition());
    query = SearchQuery.parse(index, SearchCommands.text(call, queryArg), options);
    pipeline = new Pipeline(index, options, countsAll, "Index", this);
    if (cursor.isWanted() && options.isPart()) {
      options.setTimeout(0); // a cursor must reach every hit
    } else if (cursor.isWanted()) {
      pipeline.keepForCursor();
    }
    query.distanceNames().forEach(name -> pipeline.declareComputed(name, true));
    if (addsScores) {
      pipeline.declareComputed(Row.SCORE, true);
    }
    plan.addTo(pipeline);
  }

  /** The keys and scores of one query of FT.HYBRID, for a cursor. */
  FtAggregate(Call call, SearchIndex index, HybridQuery hybrid, SearchQuery query) {
    this.index = index;
    this.query = query;
    cursors = Indexes.of(call).cursors();
    options = hybrid.options();
    plan = AggregatePlan.ofAggregate(call);
    cursor = hybrid.cursor();
    addsScores = true;
    pipeline = new Pipeline(index, options, false, "Index", this);
    pipeline.keepForCursor();
    pipeline.declareComputed(Row.KEY, true);
    pipeline.declareComputed(Row.SCORE, true);
  }

  /** Runs the query, and returns a cursor before its first row, which is not kept yet. */
  Cursors.Cursor newCursor(QueryContext context) {
    Cursors.Cursor made = cursors.create(index, this, cursor.pageSize(), cursor.maxIdleMillis());
    pipeline.read(context, 0);
    return made;
  }

  static final CommandSpec FT_AGGREGATE =
      SearchCommands.reading(
              "FT.AGGREGATE",
              -3,
              "index_name query [VERBATIM] [ADDSCORES] [WITHCOUNT]"
                  + STEPS
                  + " [WITHCURSOR [COUNT size] [MAXIDLE milliseconds]] [DIALECT dialect]")
          .acl(AclCategory.SEARCH, AclCategory.READ)
          .tips("dont_cache")
          .docs(
              "1.1.0",
              "O(N) for N hits and each step",
              "Groups, transforms and sorts the results of a query.");

  static void execute(Call call) {
    QueryRunner.execute(
        call, SearchCommands.text(call, 1), index -> new FtAggregate(call, index, 2));
  }

  @Override
  public QueryOptions options() {
    return options;
  }

  @Override
  public void run(QueryContext context) {
    if (options.isPart()) {
      replyWithPart(context);
      return;
    }
    if (options.merges()) {
      Supplier<GatheredHits> merge = () -> GatheredHits.merge(context, List.of(query));
      pipeline.merge(cursor.isWanted() ? context.deadline().suspendedFor(merge) : merge.get());
    }
    if (cursor.isWanted()) {
      replyWithPage(
          context, cursors.create(index, this, cursor.pageSize(), cursor.maxIdleMillis()));
    } else {
      replyNext(context, Long.MAX_VALUE);
    }
  }

  /** Replies with the next page and the id, which is 0 at the end. An error closes the cursor. */
  void replyWithPage(QueryContext context, Cursors.Cursor open) {
    context.reply().array(2);
    boolean continues = replyNext(context, open.count);
    context.reply().integer(continues ? open.id : 0);
    if (continues) {
      cursors.keep(open);
    }
  }

  private void replyWithPart(QueryContext context) {
    if (pipeline.needsMatchedTerms()) {
      query.recordMatchedTerms();
    }
    List<Row> rows = query.isKnn() ? null : pipeline.candidates(context);
    List<Hit> hits =
        rows == null ? query.hits(context, addsScores) : rows.stream().map(Row::hit).toList();
    long total = rows == null ? hits.size() : pipeline.total();
    GatheredHits.reply(
        context,
        List.of(query),
        List.of(hits),
        total,
        hit -> pipeline.loadAll(context, hit.document()));
  }

  boolean hasCursor() {
    return cursor.isWanted();
  }

  private void readOption(OptionReader args) {
    if (args.accept("ADDSCORES")) {
      addsScores = true;
    } else if (args.accept("NOCONTENT")) {
      withContent = false;
    } else if (args.accept("WITHSORTKEYS")) {
      withSortKeys = true;
    } else if (args.accept("WITHCOUNT")) {
      countsAll = true;
    } else if (args.accept("WITHOUTCOUNT")) {
      countsAll = false;
    } else if (!cursor.accept(args)) {
      String word = Case.upper(args.peek());
      throw SEARCH_OPTIONS.contains(word)
          ? SearchError.PARSE_ARGS.of(word + " is not supported on FT.AGGREGATE")
          : SearchOptions.unknown(args);
    }
  }

  @Override
  public RowSource open(QueryContext context, boolean outlivesView) {
    if (pipeline.needsMatchedTerms()) {
      query.recordMatchedTerms();
    }
    HitStream hits = hits(context, outlivesView);
    return () -> {
      Hit hit = hits.next();
      return hit == null ? null : Row.of(hit);
    };
  }

  private HitStream hits(QueryContext context, boolean outlivesView) {
    Pipeline.FirstRows first = pipeline.firstRows();
    List<Hit> leading =
        first == null ? null : query.leading(context, first.ranking(), first.count(), addsScores);
    if (leading != null) {
      pipeline.skipped(context.view().size() - leading.size());
      return HitStream.of(leading);
    }
    return outlivesView
        ? HitStream.of(query.hits(context, addsScores))
        : query.stream(context, addsScores);
  }

  @Override
  public boolean stillMatches(QueryContext context, IndexedDocument old, IndexView alone) {
    return query.stillMatches(context, old, alone);
  }

  @Override
  public long heapBytes() {
    return query.heapBytes();
  }

  /** Replies with at most {@code count} rows, and returns whether more may follow. */
  boolean replyNext(QueryContext context, long count) {
    Pipeline.Page page = pipeline.read(context, count);
    Stream<Map<Object, Object>> rows = page.rows().stream().map(this::parts);
    if (context.reply().protocol() == 2) {
      Stream<Object> flat = rows.flatMap(parts -> parts.values().stream());
      TreeReply.write(
          context.reply(), Stream.concat(Stream.of(page.totalAtFirstRow()), flat).toList());
    } else {
      Map<Object, Object> reply =
          TreeReply.map("attributes", List.of(), "format", options.format());
      List<Map<Object, Object>> results = rows.toList();
      results.forEach(parts -> parts.put("values", List.of()));
      reply.put("results", results);
      reply.put("total_results", page.total());
      reply.put("warning", context.warnings(query.warnings()));
      TreeReply.write(context.reply(), reply);
    }
    return !page.isLast();
  }

  /** The parts of a row in the reply, by their names in RESP3. */
  private Map<Object, Object> parts(Map<String, Object> row) {
    Map<Object, Object> parts = TreeReply.map();
    if (withSortKeys) {
      parts.put(
          "sortkey",
          new TreeReply.Rows(FtSearchReply.sortKey(row.get(plan.sortProperty())), false));
    }
    if (withContent) {
      parts.put("extra_attributes", new TreeReply.Rows(row, options.expandsJson));
    }
    return parts;
  }
}

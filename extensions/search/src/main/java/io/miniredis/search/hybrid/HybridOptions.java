package io.miniredis.search.hybrid;

import io.miniredis.search.aggregate.AggregatePlan;
import io.miniredis.search.aggregate.CursorOptions;
import io.miniredis.search.argument.SearchError;
import io.miniredis.search.query.QueryOptions;
import io.miniredis.search.schema.IndexDefinition;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.OptionReader;
import io.miniredis.server.value.bytes.Case;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The arguments of FT.HYBRID, from SEARCH on. */
final class HybridOptions {
  private static final List<String> QUERY_OPTIONS = List.of("PARAMS", "TIMEOUT", "FORMAT");

  final QueryOptions query;
  final AggregatePlan plan;
  final String text;
  final VectorClause vector;
  @Nullable String textAlias;
  Fusion fusion = Fusion.DEFAULT;
  boolean sortsByScore = true;
  final CursorOptions cursor = new CursorOptions();

  HybridOptions(Call call, IndexDefinition definition, OptionReader args) {
    query = new QueryOptions(call);
    query.dialect = Math.max(2, query.dialect);
    query.scoresTags = false;
    plan = AggregatePlan.ofHybrid(call);
    args.accept("2"); // the optional number of subqueries
    if (!args.accept("SEARCH")) {
      throw SearchError.SYNTAX.of("SEARCH keyword is required");
    }
    text = args.text("SEARCH");
    while (!args.accept("VSIM")) {
      readSearchOption(args);
    }
    vector = new VectorClause(args, definition);
    while (args.hasNext()) {
      readOption(args);
    }
    if (!sortsByScore && plan.sorts()) {
      throw SearchError.PARSE_ARGS.of("NOSORT is not allowed with SORTBY");
    }
    if (query.explainsScores && plan.groups()) {
      throw SearchError.PARSE_ARGS.of("EXPLAINSCORE is not supported with GROUPBY");
    }
    query.checkFormat(call.reply().protocol(), definition);
    plan.applyHybridDefaults();
  }

  private void readSearchOption(OptionReader args) {
    refuseDialect(args);
    if (args.accept("SCORER")) {
      query.scorer = args.text("SCORER");
    } else if (args.accept(ClauseOptions.YIELD_SCORE_AS)) {
      textAlias = args.text(ClauseOptions.YIELD_SCORE_AS);
    } else {
      throw SearchError.PARSE_ARGS.of(
          args.hasNext()
              ? "Unknown argument `" + args.peek() + "` in SEARCH"
              : "VSIM argument is required");
    }
  }

  private void readOption(OptionReader args) {
    refuseDialect(args);
    if (args.accept("COMBINE")) {
      fusion = Fusion.parse(args);
    } else if (args.accept("NOSORT")) {
      sortsByScore = false;
    } else if (args.accept("EXPLAINSCORE")) {
      query.explainsScores = true;
    } else if (QUERY_OPTIONS.contains(Case.upper(args.peek()))) {
      query.accept(args);
    } else if (!plan.accept(args) && !cursor.accept(args)) {
      throw SearchError.PARSE_ARGS.of(args.peek() + ": Unknown argument");
    }
  }

  private static void refuseDialect(OptionReader args) {
    if (args.accept("DIALECT")) {
      throw SearchError.PARSE_ARGS.of(
          "DIALECT is not supported in FT.HYBRID or any of its subqueries. Please check the"
              + " documentation on search-default-dialect configuration.");
    }
  }
}

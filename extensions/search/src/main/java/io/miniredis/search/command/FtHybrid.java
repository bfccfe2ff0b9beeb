package io.miniredis.search.command;

import io.miniredis.search.aggregate.Pipeline;
import io.miniredis.search.execution.Query;
import io.miniredis.search.execution.QueryContext;
import io.miniredis.search.execution.QueryRunner;
import io.miniredis.search.hybrid.HybridQuery;
import io.miniredis.search.index.Cursors;
import io.miniredis.search.index.Indexes;
import io.miniredis.search.index.SearchIndex;
import io.miniredis.search.query.QueryOptions;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.AclCategory;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandSpec;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Fuses the rankings of a text query and a vector query, and replies with the best rows.
 *
 * <p>Checked in this order: the index, the clauses, the two queries, the steps.
 */
final class FtHybrid implements Query {
  private final HybridQuery query;

  private final Cursors cursors;

  /** With WITHCURSOR, the two queries. Their rows are not fused then. */
  private final List<FtAggregate> paged;

  private FtHybrid(Call call, SearchIndex index) {
    HybridQuery parsed = new HybridQuery(call, index, 2);
    query = parsed;
    cursors = Indexes.of(call).cursors();
    if (parsed.cursor().isWanted() && parsed.options().isPart()) {
      throw CommandError.of(
          "ERR FT.HYBRID does not support cursors in a cluster with several shards");
    }
    paged =
        parsed.cursor().isWanted()
            ? Stream.of(parsed.text(), parsed.vector())
                .map(each -> new FtAggregate(call, index, parsed, each))
                .toList()
            : List.of();
  }

  static final CommandSpec FT_HYBRID =
      SearchCommands.reading(
              "FT.HYBRID",
              -7,
              "index_name SEARCH query [SCORER scorer] [YIELD_SCORE_AS name] VSIM field vector"
                  + " [KNN count K k [EF_RUNTIME ef] | RANGE count RADIUS radius [EPSILON epsilon]]"
                  + " [FILTER query] [COMBINE <RRF | LINEAR> count [arg [arg ...]]]"
                  + " [NOSORT] [EXPLAINSCORE] [WITHCURSOR [COUNT size] [MAXIDLE milliseconds]]"
                  + FtAggregate.STEPS)
          .acl(AclCategory.SEARCH, AclCategory.READ)
          .tips("dont_cache")
          .docs(
              "8.4.4",
              "Depends on the two queries",
              "Combines a text search with a vector search.");

  static void execute(Call call) {
    QueryRunner.execute(call, SearchCommands.text(call, 1), index -> new FtHybrid(call, index));
  }

  @Override
  public QueryOptions options() {
    return query.options();
  }

  @Override
  public void run(QueryContext context) {
    if (options().isPart()) {
      query.replyWithPart(context);
      return;
    }
    if (!paged.isEmpty()) {
      List<Cursors.Cursor> both = paged.stream().map(each -> each.newCursor(context)).toList();
      both.forEach(cursors::keep);
      TreeReply.write(
          context.reply(),
          TreeReply.map(
              "SEARCH", both.get(0).id, "VSIM", both.get(1).id, "warnings", query.warnings()));
      return;
    }
    if (options().merges()) {
      query.merge(context);
    }
    TreeReply.write(context.reply(), results(context, query));
  }

  static Map<Object, Object> results(QueryContext context, HybridQuery query) {
    long start = context.clock().nanos();
    Pipeline.Page page = query.pipeline().read(context, Long.MAX_VALUE);
    Map<Object, Object> reply = TreeReply.map("total_results", page.total());
    reply.put("results", new TreeReply.Rows(page.rows(), query.expandsJson()));
    reply.put("warnings", context.warnings(query.warnings()));
    reply.put("execution_time", FtProfile.millis(context.clock().nanos() - start));
    return reply;
  }
}

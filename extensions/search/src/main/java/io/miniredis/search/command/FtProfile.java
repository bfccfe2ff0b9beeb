package io.miniredis.search.command;

import io.miniredis.protocol.ReplyWriter;
import io.miniredis.search.aggregate.Pipeline;
import io.miniredis.search.aggregate.Processor;
import io.miniredis.search.argument.SearchOptions;
import io.miniredis.search.argument.Utf8;
import io.miniredis.search.execution.IteratorProfile;
import io.miniredis.search.execution.Query;
import io.miniredis.search.execution.QueryContext;
import io.miniredis.search.execution.QueryRunner;
import io.miniredis.search.execution.SearchQuery;
import io.miniredis.search.hybrid.HybridQuery;
import io.miniredis.search.index.Indexes;
import io.miniredis.search.index.SearchIndex;
import io.miniredis.search.query.QueryOptions;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.client.GatherStep;
import io.miniredis.server.engine.clock.Clock;
import io.miniredis.server.engine.spec.AclCategory;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.OptionReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Runs a query, and replies with its result and with the work of its iterators and processors.
 * Times are in milliseconds. LIMITED leaves out the terms of unions.
 */
final class FtProfile {
  private static final String TOTAL_TIME = "Total profile time";
  private static final String PROCESSORS = "Result processors profile";

  private final QueryContext context;
  private final ReplyWriter reply;
  private final Clock clock;
  private final boolean limited;
  private final long start;

  private enum Kind {
    SEARCH,
    AGGREGATE,
    HYBRID
  }

  /** A parsed query, with the report that runs it. */
  private record Profiled(
      QueryOptions options, boolean limited, long parsingNanos, Consumer<FtProfile> report)
      implements Query {
    @Override
    public void run(QueryContext context) {
      report.accept(new FtProfile(context, this));
    }
  }

  private FtProfile(QueryContext context, Profiled query) {
    this.context = context;
    limited = query.limited;
    reply = context.reply();
    clock = context.clock();
    start = clock.nanos() - query.parsingNanos;
  }

  static final CommandSpec FT_PROFILE =
      SearchCommands.reading(
              "FT.PROFILE", -5, "index_name <SEARCH | AGGREGATE | HYBRID> [LIMITED] QUERY query")
          .acl(AclCategory.SEARCH, AclCategory.READ)
          .tips("dont_cache")
          .docs("2.2.0", "Depends on the query", "Runs a query and returns its profile.");

  static void execute(Call call) {
    if (call.session().cluster().step() instanceof GatherStep.Part) {
      throw CommandError.of("ERR FT.PROFILE is not supported in a cluster with several shards");
    }
    QueryRunner.execute(call, SearchCommands.text(call, 1), index -> parse(call, index));
  }

  private static Query parse(Call call, SearchIndex index) {
    Clock clock = Indexes.of(call).clock();
    long start = clock.nanos();
    OptionReader args = SearchOptions.reader(call, 2);
    Kind kind = args.accept(Kind.values());
    if (kind == null) {
      throw CommandError.of("No `SEARCH`, `AGGREGATE`, or `HYBRID` provided");
    }
    boolean limited = args.accept("LIMITED");
    if (!args.accept("QUERY")) {
      throw CommandError.of("The QUERY keyword is expected");
    }
    if (!args.hasNext()) {
      throw CommandError.arity(FT_PROFILE);
    }
    return switch (kind) {
      case SEARCH -> {
        FtSearch search = new FtSearch(call, index, args.position());
        yield new Profiled(
            search.options(), limited, clock.nanos() - start, it -> it.search(search));
      }
      case AGGREGATE -> {
        FtAggregate request = new FtAggregate(call, index, args.position());
        yield new Profiled(
            request.options(), limited, clock.nanos() - start, it -> it.aggregate(request));
      }
      case HYBRID -> {
        HybridQuery query = new HybridQuery(call, index, args.position());
        yield new Profiled(query.options(), limited, clock.nanos() - start, it -> it.hybrid(query));
      }
    };
  }

  private void search(FtSearch search) {
    beginResults();
    double parsing = elapsed();
    search.query.measure();
    List<Object> stages =
        search.search(context).stream()
            .map(stage -> processor(stage.type(), millis(stage.nanos()), stage.rows()))
            .toList();
    writeProfile(shard(search.query, parsing, stages), Map.of());
  }

  private void aggregate(FtAggregate request) {
    if (request.hasCursor()) {
      throw CommandError.of("FT.PROFILE does not support cursor");
    }
    double parsing = elapsed();
    request.query.measure();
    request.pipeline.processors().forEach(processor -> processor.measure(clock));
    beginResults();
    request.replyNext(context, Long.MAX_VALUE);
    writeProfile(shard(request.query, parsing, processors(request.pipeline)), Map.of());
  }

  private void hybrid(HybridQuery query) {
    query.text().measure();
    query.pipeline().processors().forEach(processor -> processor.measure(clock));
    Map<Object, Object> results = FtHybrid.results(context, query);
    if (reply.protocol() == 2) {
      reply.array(2L * results.size() + 1);
    } else {
      reply.map(results.size() + 1L);
    }
    TreeReply.writePairs(reply, results);
    writeProfile(
        TreeReply.map("SEARCH", iterators(query.text()), "VSIM", iterators(query.vector())),
        TreeReply.map(TOTAL_TIME, elapsed(), PROCESSORS, processors(query.pipeline())));
  }

  private void beginResults() {
    if (reply.protocol() == 2) {
      reply.array(2);
    } else {
      reply.map(2);
      reply.simple("Results");
    }
  }

  private void writeProfile(Object shard, Object coordinator) {
    if (reply.protocol() == 3) {
      reply.simple("Profile");
    }
    TreeReply.write(reply, TreeReply.map("Shards", List.of(shard), "Coordinator", coordinator));
  }

  private Object shard(SearchQuery query, double parsing, List<Object> processors) {
    Map<Object, Object> shard = TreeReply.map(TOTAL_TIME, elapsed(), "Parsing time", parsing);
    shard.put("Workers queue time", 0.0);
    shard.put("Pipeline creation time", 0.0); // a part of parsing
    shard.putAll(iterators(query));
    shard.put(PROCESSORS, processors);
    return shard;
  }

  private Map<Object, Object> iterators(SearchQuery query) {
    List<String> all = context.warnings(query.warnings());
    List<String> warnings = all.isEmpty() ? List.of("None") : all;
    return TreeReply.map("Warning", warnings, "Iterators profile", iterator(query.profile()));
  }

  private Object iterator(IteratorProfile iterator) {
    Map<Object, Object> facts = TreeReply.map("Type", iterator.type());
    boolean union = iterator.type().equals("UNION");
    if (!iterator.term().isEmpty()) {
      facts.put(union ? "Query type" : "Term", Utf8.encode(iterator.term()));
    }
    facts.put("Time", millis(iterator.nanos()));
    facts.put("Number of reading operations", iterator.count());
    if (List.of("TEXT", "TAG", "NUMERIC", "GEO").contains(iterator.type())) {
      facts.put("Estimated number of matches", iterator.estimate());
    }
    List<IteratorProfile> children = iterator.children();
    if (union && limited && children.stream().allMatch(child -> child.children().isEmpty())) {
      facts.put("Child iterators", "The number of iterators in the union is " + children.size());
    } else if (union || iterator.type().equals("INTERSECT")) {
      facts.put("Child iterators", children.stream().map(this::iterator).toList());
    } else if (!children.isEmpty()) {
      facts.put("Child iterator", iterator(children.get(0)));
    }
    return facts;
  }

  private static List<Object> processors(Pipeline pipeline) {
    List<Object> processors = new ArrayList<>();
    long upstreamNanos = 0;
    for (Processor stage : pipeline.processors()) {
      processors.add(processor(stage.type(), millis(stage.nanos() - upstreamNanos), stage.rows()));
      upstreamNanos = stage.nanos();
    }
    return processors;
  }

  private static Object processor(String type, double millis, long rows) {
    return TreeReply.map("Type", type, "Time", millis, "Results processed", rows);
  }

  private double elapsed() {
    return millis(clock.nanos() - start);
  }

  static double millis(long nanos) {
    return nanos / 1e6;
  }
}

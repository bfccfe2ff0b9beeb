package io.miniredis.search.aggregate;

import io.miniredis.search.argument.SearchError;
import io.miniredis.search.argument.SearchOptions;
import io.miniredis.search.config.SearchSettings;
import io.miniredis.search.expression.Expression;
import io.miniredis.search.expression.Values;
import io.miniredis.search.index.Indexes;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Randomness;
import io.miniredis.server.engine.spec.OptionReader;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The steps of an aggregation, in the order of its arguments. */
public final class AggregatePlan {
  /** Each step takes a few stack frames. */
  private static final int MAX_STEPS = 256;

  private final List<Step> steps = new ArrayList<>();
  private final PropertySyntax syntax;
  private final Randomness randomness;
  private final long maxResults;
  private final long maxOffset;
  private final int maxGroups;

  /** The SORTBY and LIMIT since the last GROUPBY. */
  private @Nullable ArrangeStep arrangement;

  private AggregatePlan(Call call, PropertySyntax syntax) {
    this.randomness = call.randomness();
    this.syntax = syntax;
    maxOffset =
        Math.min(
            Integer.MAX_VALUE + 1L,
            Indexes.of(call).config().number(SearchSettings.SEARCH_MAX_SEARCH_RESULTS));
    maxGroups = Indexes.of(call).config().integer(SearchSettings.SEARCH_MAX_AGGREGATE_GROUPS);
    maxResults =
        Math.min(
            Integer.MAX_VALUE + 1L,
            Indexes.of(call).config().number(SearchSettings.SEARCH_MAX_AGGREGATE_RESULTS));
  }

  public static AggregatePlan ofAggregate(Call call) {
    return new AggregatePlan(call, PropertySyntax.LENIENT);
  }

  public static AggregatePlan ofHybrid(Call call) {
    return new AggregatePlan(call, PropertySyntax.STRICT);
  }

  /** Reads the next clause; false if it is not a step. */
  public boolean accept(OptionReader args) {
    if (args.accept("LOAD")) {
      add(LoadStep.parse(args, syntax));
    } else if (args.accept("GROUPBY")) {
      add(GroupStep.parse(args, syntax, maxGroups, maxResults, randomness));
      arrangement = null;
    } else if (args.accept("APPLY")) {
      String expression = args.text("APPLY");
      add(apply(expression, args.accept("AS") ? args.text("AS") : expression));
    } else if (args.accept("FILTER")) {
      add(filter(args.text("FILTER")));
    } else if (args.accept("SORTBY")) {
      readSortBy(args, arrangement());
    } else if (args.accept("LIMIT")) {
      readLimit(args, arrangement());
    } else {
      return false;
    }
    return true;
  }

  private void add(Step step) {
    if (steps.size() == MAX_STEPS) {
      throw SearchError.LIMIT_OVER.of("Pipeline exceeds maximum of " + MAX_STEPS + " steps");
    }
    steps.add(step);
  }

  private static Step apply(String text, String property) {
    return pipeline -> {
      Expression expression = pipeline.compile(text);
      pipeline.declare(property);
      pipeline.addProjector(
          "Projector",
          row -> row.put(property, row.evaluate(expression, pipeline.heap(), pipeline.deadline())));
    };
  }

  private static Step filter(String text) {
    return pipeline -> {
      Expression expression = pipeline.compile(text);
      pipeline.addFilter(
          "Filter",
          row -> Values.isTrue(row.evaluate(expression, pipeline.heap(), pipeline.deadline())));
    };
  }

  private ArrangeStep arrangement() {
    if (arrangement == null) {
      arrangement = new ArrangeStep();
      add(arrangement);
    }
    return arrangement;
  }

  private void readSortBy(OptionReader args, ArrangeStep step) {
    if (step.sorts()) {
      throw SearchError.PARSE_ARGS.of(
          "Multiple SORTBY steps are not allowed. Sort multiple fields in a single step");
    }
    step.order = SortOrder.parse(args, syntax);
    if (args.accept("MAX")) {
      long max = args.integer("MAX", 0, Long.MAX_VALUE);
      if (step.limit != 0) { // LIMIT 0 0 only counts, whatever follows
        step.limit = Math.min(max == 0 ? ArrangeStep.DEFAULT_LIMIT : max, maxResults);
      }
    } else if (maxResults < ArrangeStep.DEFAULT_LIMIT && step.limit < 0) {
      step.limit = maxResults;
    }
  }

  private void readLimit(OptionReader args, ArrangeStep step) {
    String error =
        args.remaining() < 2 ? "LIMIT requires 2 arguments" : "LIMIT needs two numeric arguments";
    step.offset = SearchOptions.natural(args, error);
    step.limit = SearchOptions.natural(args, error);
    if (step.limit == 0 && step.offset != 0) {
      throw SearchError.LIMIT_OVER.of("The `offset` of the LIMIT must be 0 when `num` is 0");
    }
    if (step.limit > maxResults) {
      throw SearchError.LIMIT_OVER.of("LIMIT exceeds maximum of " + maxResults);
    }
    if (step.offset > maxOffset) {
      throw SearchError.LIMIT_OVER.of("OFFSET exceeds maximum of " + maxOffset);
    }
  }

  /** The first property of the last SORTBY; empty without one. */
  public String sortProperty() {
    return arrangement != null && arrangement.sorts()
        ? arrangement.order.keys().get(0).property()
        : "";
  }

  public boolean loads() {
    return steps.stream().anyMatch(LoadStep.class::isInstance);
  }

  public boolean groups() {
    return steps.stream().anyMatch(GroupStep.class::isInstance);
  }

  public boolean sorts() {
    return steps.stream().anyMatch(step -> step instanceof ArrangeStep arrange && arrange.sorts());
  }

  /**
   * Applies the rules of FT.HYBRID: LOAD comes first, and the default limit holds without SORTBY
   * too.
   */
  public void applyHybridDefaults() {
    steps.sort(Comparator.comparing(step -> !(step instanceof LoadStep)));
    if (arrangement == null) {
      arrangement().limit = ArrangeStep.DEFAULT_LIMIT;
    }
  }

  /**
   * Appends the steps to a pipeline.
   *
   * @throws io.miniredis.server.engine.spec.CommandError if an expression is malformed or a
   *     property is unknown
   */
  public void addTo(Pipeline pipeline) {
    if (arrangement == null && (pipeline.countsAll() || maxResults < Integer.MAX_VALUE)) {
      arrangement().limit = maxResults;
    }
    steps.forEach(step -> step.addTo(pipeline));
  }
}

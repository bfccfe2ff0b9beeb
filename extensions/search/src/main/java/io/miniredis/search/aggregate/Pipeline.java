package io.miniredis.search.aggregate;

import static java.util.Objects.requireNonNull;

import io.miniredis.search.argument.SearchError;
import io.miniredis.search.execution.Deadline;
import io.miniredis.search.execution.GatheredHits;
import io.miniredis.search.execution.QueryContext;
import io.miniredis.search.execution.Ranking;
import io.miniredis.search.expression.Expression;
import io.miniredis.search.index.DocumentSource;
import io.miniredis.search.index.IndexView;
import io.miniredis.search.index.IndexedDocument;
import io.miniredis.search.index.SearchIndex;
import io.miniredis.search.query.QueryOptions;
import io.miniredis.search.schema.Field;
import io.miniredis.search.schema.FieldOption;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.value.HeapMeter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A chain of processors, each of which pulls rows from the one before. A cursor keeps it between
 * commands, so documents are loaded only when their rows are read.
 */
public final class Pipeline {
  private final SearchIndex index;
  private final QueryOptions options;
  private final boolean countsAll;
  private final List<Processor> processors = new ArrayList<>();

  /** The properties that leave the last processor, in the order of the reply. */
  private final Set<String> properties = new LinkedHashSet<>();

  /** The properties that come from the query and not from the document. */
  private final Set<String> computed = new HashSet<>();

  private boolean grouped;
  private boolean allLoaded;
  private boolean loadsKeys;
  private boolean needsMatchedTerms;
  private long total;

  private final Rows query;
  private final List<Field> sortables = new ArrayList<>();
  private @Nullable RowSource source;
  private @Nullable FirstRows firstRows;
  private boolean isCursor;

  // In a cluster, a group runs the loaders, and the merging node applies their values.
  private final List<Function<IndexedDocument, @Nullable List<@Nullable Object>>> loaders =
      new ArrayList<>();
  private @Nullable RowSource candidates;
  private @Nullable GatheredHits gathered;
  private long unreported;

  /** The run that is reading. */
  private @Nullable QueryContext context;

  // The page so far. A worker continues it if it is too long for an event loop.
  private @Nullable List<Map<String, Object>> page;
  private long pageBytes;
  private long totalAtFirstRow;

  /** The given number of top-ranked rows. */
  public record FirstRows(Ranking ranking, long count) {}

  /** The query at the beginning of a pipeline. */
  public interface Rows {
    /**
     * Runs the query.
     *
     * @param outlivesView whether the rows are read after the view of the context is closed
     */
    RowSource open(QueryContext context, boolean outlivesView);

    /** See {@link io.miniredis.search.execution.SearchQuery#stillMatches}. */
    boolean stillMatches(QueryContext context, IndexedDocument old, IndexView alone);
  }

  /**
   * The result of one read. As in Redis, the totals count only the rows that the read had to visit.
   *
   * @param totalAtFirstRow the total of RESP2, which Redis writes before it computes the further
   *     rows. If the rows need their keys, it has visited the whole page by then: its workers,
   *     which are on by default since 8.8, load them in one batch
   */
  public record Page(
      List<Map<String, Object>> rows, long totalAtFirstRow, long total, boolean isLast) {}

  /**
   * Begins with the rows of a query, which runs at the first read.
   *
   * @param countsAll whether the total includes the rows after a LIMIT
   */
  public Pipeline(
      SearchIndex index, QueryOptions options, boolean countsAll, String sourceType, Rows query) {
    this.index = index;
    this.options = options;
    this.countsAll = countsAll;
    this.query = query;
    processors.add(new Processor(sourceType, this::nextOfQuery, this::deadline));
  }

  private @Nullable Row nextOfQuery() {
    if (source == null) {
      source = query.open(requireNonNull(context), false);
    }
    Row row = source.next();
    total += unreported;
    unreported = 0;
    total += row == null ? 0 : 1;
    return row;
  }

  /** The rows of the query that the first step keeps; null if it may keep any. */
  public @Nullable FirstRows firstRows() {
    return firstRows;
  }

  /** Notes a sort that is the next step, by a property that is resolved already. */
  void sortsBy(SortOrder.Key key, long count) {
    Field field = index.definition().field(key.property());
    // Only the query and the loader of this SORTABLE field come before.
    if (field != null && processors.size() == 2 && sortables.equals(List.of(field))) {
      firstRows = new FirstRows(key.ranking(field), count);
    }
  }

  /** Counts rows of the query that need no visit. */
  public void skipped(long rows) {
    total += rows;
  }

  /** Prepares for several reads. A timeout then ends only a page, unless it is an error. */
  public void keepForCursor() {
    isCursor = true;
  }

  /** Whether an expression needs the terms that each document matched. */
  public boolean needsMatchedTerms() {
    return needsMatchedTerms;
  }

  SearchIndex index() {
    return index;
  }

  HeapMeter heap() {
    return options.heap;
  }

  public List<Processor> processors() {
    return processors;
  }

  /**
   * Computes at most {@code max} further rows. At a timeout, a pipeline with GROUPBY has no rows,
   * since its figures would be wrong.
   */
  public Page read(QueryContext reader, long max) {
    context = reader;
    if (page == null) {
      page = new ArrayList<>();
      total = countsAll ? total : 0; // the first page has counted the rows of all
    }
    List<Map<String, Object>> rows = page;
    boolean isLast;
    try {
      begin(reader);
      isLast = fill(rows, max);
    } catch (Deadline.Exceeded e) {
      reader.timedOut();
      isLast = !isCursor;
    } finally {
      context = null;
    }
    heap().add(-pageBytes);
    pageBytes = 0;
    page = null;
    if (reader.hasTimedOut() && grouped && !isCursor) {
      return noGroups(reader);
    }
    return new Page(rows, rows.isEmpty() || loadsKeys ? total : totalAtFirstRow, total, isLast);
  }

  private void begin(QueryContext reader) {
    if (source == null) {
      sortables.forEach(reader.view()::require);
      if (isCursor) {
        Supplier<RowSource> all = () -> query.open(reader, true);
        source = options.failsAtTimeout ? all.get() : reader.deadline().suspendedFor(all);
      }
    }
  }

  /** Returns whether the rows have ended. */
  private boolean fill(List<Map<String, Object>> rows, long max) {
    while (rows.size() < max) {
      Row row = processors.getLast().next();
      if (row == null) {
        return true;
      }
      totalAtFirstRow = rows.isEmpty() ? total : totalAtFirstRow;
      pageBytes += row.heapBytes();
      heap().add(row.heapBytes());
      rows.add(row.properties(properties));
    }
    return false;
  }

  /** RESP2 has no place for a warning, and an empty reply would pass for a result. */
  private static Page noGroups(QueryContext reader) {
    if (reader.reply().protocol() == 2) {
      throw Deadline.error();
    }
    return new Page(List.of(), 0, 0, true);
  }

  Deadline deadline() {
    return requireNonNull(context).deadline();
  }

  /** Notes a timeout, and returns whether a stage may go on with the input that it has. */
  boolean goesOnAfterTimeout() {
    requireNonNull(context).timedOut();
    return !isCursor && !grouped;
  }

  // ---- clusters

  /**
   * The rows of this group that may be in the result: those that pass the steps up to the first
   * SORTBY or LIMIT, without its offset. Null if GROUPBY comes before, or if there is no such step.
   */
  public @Nullable List<Row> candidates(QueryContext reader) {
    if (candidates == null) {
      return null;
    }
    context = reader;
    sortables.forEach(reader.view()::require);
    List<Row> rows = new ArrayList<>();
    candidates.forEach(rows::add);
    return rows;
  }

  /** The number of rows that {@link #candidates} has counted. */
  public long total() {
    return total;
  }

  /** Notes the next step, if it is the first that keeps only some of its rows. */
  void keepsOnly(UnaryOperator<RowSource> step) {
    if (candidates == null && !grouped) {
      candidates = step.apply(processors.getLast());
    }
  }

  /** The values of all loaders for a document; null if its key is gone, or no longer matches. */
  public @Nullable List<@Nullable Object> loadAll(QueryContext reader, IndexedDocument document) {
    if (context == null) {
      context = reader;
      sortables.forEach(reader.view()::require);
    }
    List<@Nullable Object> all = new ArrayList<>();
    loaders.forEach(loader -> all.add(loader.apply(document)));
    return all.contains(null) ? null : all;
  }

  /** Takes the values of loaders from the parts of all groups, and counts the rows they omit. */
  public void merge(GatheredHits hits) {
    gathered = hits;
    unreported = hits.omitted();
  }

  // ---- processors

  void add(String type, UnaryOperator<RowSource> processor) {
    processors.add(new Processor(type, processor.apply(processors.getLast()), this::deadline));
  }

  void addFilter(String type, Predicate<Row> keeps) {
    add(
        type,
        input ->
            () -> {
              Row row = input.next();
              while (row != null && !keeps.test(row)) {
                total = Math.max(0, total - 1);
                row = input.next();
              }
              return row;
            });
  }

  void addProjector(String type, Consumer<Row> change) {
    addFilter(
        type,
        row -> {
          change.accept(row);
          return true;
        });
  }

  boolean countsAll() {
    return countsAll;
  }

  void setTotal(long total) {
    this.total = total;
  }

  // ---- properties

  /**
   * Declares a property that the query yields. Steps can read it; the reply has it if it is
   * visible.
   */
  public void declareComputed(String property, boolean visible) {
    computed.add(property);
    if (visible) {
      declareUnique(property);
    }
  }

  void declare(String property) {
    properties.add(property);
  }

  void declareUnique(String property) {
    if (!properties.add(property)) {
      throw SearchError.FIELD_DUP.of("Property `" + property + "` specified more than once");
    }
  }

  void declareLoadsKeys() {
    loadsKeys = true;
  }

  void declareAllLoaded() {
    allLoaded = true;
  }

  /** Forgets the properties of documents. */
  void beginGroups() {
    grouped = true;
    properties.clear();
  }

  boolean isGrouped() {
    return grouped;
  }

  boolean isComputed(String property) {
    return property.equals(Row.KEY) || computed.contains(property);
  }

  /** Parses an expression, whose properties must be loaded or SORTABLE. */
  Expression compile(String text) {
    Expression expression = Expression.parse(text, options.params);
    for (String property : expression.properties()) {
      // As in Redis, LOAD * of JSON gives only $, and any other field is missing from the row.
      boolean missing =
          allLoaded
              && !grouped
              && index.definition().onJson()
              && index.definition().field(property) != null;
      if (!resolve(property, allLoaded && !missing) && !missing) {
        throw notLoaded(property);
      }
    }
    needsMatchedTerms |= expression.needsMatchedTerms();
    return expression;
  }

  void requireOrLoad(String property) {
    if (!resolveOrLoad(property)) {
      throw notLoaded(property);
    }
  }

  /** Whether a property is available. A field of the schema is loaded if necessary. */
  boolean resolveOrLoad(String property) {
    return resolve(property, true);
  }

  private boolean resolve(String property, boolean mayLoad) {
    if (properties.contains(property) || (!grouped && computed.contains(property))) {
      return true;
    }
    Field field = grouped ? null : index.definition().field(property);
    boolean sortable = field != null && field.has(FieldOption.SORTABLE);
    // From dialect 3 on, the reply has all matches of a JSON path, and the index only the first.
    boolean loads = allLoaded || (dialect() >= 3 && index.definition().onJson());
    if (field != null && sortable && !loads) {
      declare(property);
      sortables.add(field);
      addLoader(
          document -> Collections.singletonList(document.sortValue(field)),
          (row, values) -> row.put(property, values.get(0)));
    } else if (field != null && (mayLoad || sortable)) {
      LoadStep.of(property, sortable).addTo(this);
    }
    return properties.contains(property);
  }

  private static CommandError notLoaded(String property) {
    return SearchError.PROP_NOT_FOUND.of("Property not loaded nor in pipeline: `" + property + "`");
  }

  // ---- documents

  /**
   * Adds a processor that puts values of documents into their rows.
   *
   * @param loader returns null to drop the row
   */
  @SuppressWarnings("unchecked") // the values of another node come from the same loader
  void addLoader(
      Function<IndexedDocument, @Nullable List<@Nullable Object>> loader,
      BiConsumer<Row, List<@Nullable Object>> put) {
    int number = loaders.size();
    loaders.add(loader);
    addFilter(
        "Loader",
        row -> {
          List<@Nullable Object> values =
              gathered == null
                  ? loader.apply(row.document())
                  : (List<@Nullable Object>) gathered.values(row.document()).get(number);
          if (values != null) {
            long before = row.heapBytes();
            put.accept(row, values);
            row.loaded(row.heapBytes() - before);
          }
          return values != null;
        });
  }

  /** Reads the key of a document; null if the key is gone, or no longer matches. */
  <T> @Nullable T read(IndexedDocument document, Function<DocumentSource, @Nullable T> values) {
    QueryContext reader = requireNonNull(context);
    return reader.read(document, alone -> query.stillMatches(reader, document, alone), values);
  }

  int dialect() {
    return options.dialect;
  }
}

package io.miniredis.search.aggregate;

import io.miniredis.search.argument.SearchError;
import io.miniredis.search.argument.SearchOptions;
import io.miniredis.search.index.DocumentSource;
import io.miniredis.server.engine.spec.OptionReader;
import io.miniredis.server.value.bytes.Slice;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * LOAD: reads properties from the documents, and drops the rows whose keys are gone or no longer
 * match.
 *
 * @param paths the field or JSON path of each property
 * @param all whether it is {@code LOAD *}
 * @param sortValue whether it loads in place of a sort value, for which one JSON scalar is not an
 *     array
 */
record LoadStep(Map<String, String> paths, boolean all, boolean sortValue) implements Step {
  static LoadStep of(String property, boolean sortValue) {
    return new LoadStep(Map.of(property, property), false, sortValue);
  }

  static LoadStep parse(OptionReader args, PropertySyntax syntax) {
    if (args.accept("*")) {
      return new LoadStep(Map.of(), true, false);
    }
    if (args.hasNext() && !Slice.of(args.peek()).isLong()) {
      throw SearchOptions.bad("LOAD", "Expected number of fields or `*`");
    }
    OptionReader words = args.list("LOAD");
    Map<String, String> paths = new LinkedHashMap<>();
    while (words.hasNext()) {
      String path = syntax.read(words, "LOAD");
      boolean renamed = words.accept("AS");
      if (renamed && !words.hasNext()) {
        throw SearchError.PARSE_ARGS.of("LOAD path AS name - must be accompanied with NAME");
      }
      paths.putIfAbsent(renamed ? words.next() : path, path);
    }
    return new LoadStep(paths, false, false);
  }

  @Override
  public void addTo(Pipeline pipeline) {
    if (pipeline.isGrouped()) {
      throw SearchError.QUERY_BAD.of("LOAD cannot be applied after projectors or reducers");
    }
    paths.keySet().forEach(pipeline::declare);
    pipeline.declareLoadsKeys();
    if (all) {
      pipeline.declareAllLoaded();
    }
    pipeline.addLoader(
        document -> pipeline.read(document, source -> read(source, pipeline)),
        (row, values) -> put(row, values.iterator(), pipeline));
  }

  /** Returns all fields for {@code LOAD *}, else the first and all matches of each path. */
  private List<@Nullable Object> read(DocumentSource source, Pipeline pipeline) {
    List<@Nullable Object> values = new ArrayList<>();
    if (all) {
      values.add(source.all(pipeline.dialect()));
    }
    boolean hasArrays = pipeline.dialect() >= 3 && pipeline.index().definition().onJson();
    for (String path : paths.values()) {
      if (!pipeline.isComputed(path)) {
        values.add(source.first(path));
        boolean isArray = hasArrays && !(sortValue && source.isScalar(path));
        values.add(isArray ? source.get(path, pipeline.dialect()) : null);
      }
    }
    return values;
  }

  private void put(Row row, Iterator<@Nullable Object> values, Pipeline pipeline) {
    if (all && values.next() instanceof Map<?, ?> fields) {
      fields.forEach((name, value) ->
          row.put((String) name, Objects.requireNonNullElse(row.get((String) name), value)));
    }
    paths.forEach((property, path) ->
        row.put(property, pipeline.isComputed(path) ? row.get(path) : next(values)));
    pipeline.heap().borrow(row.heapBytes());
  }

  private static @Nullable Object next(Iterator<@Nullable Object> values) {
    Object first = values.next();
    Object matches = values.next();
    return first == null || matches == null ? first : new Row.JsonMatches(first, matches);
  }
}

package io.miniredis.search.aggregate;

import io.miniredis.search.argument.SearchError;
import io.miniredis.search.argument.SearchOptions;
import io.miniredis.search.expression.Values;
import io.miniredis.server.engine.Randomness;
import io.miniredis.server.engine.spec.OptionReader;
import io.miniredis.server.value.HeapMeter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * GROUPBY with its reducers. Groups are in the order of their first rows. A row with a list belongs
 * to the group of each element.
 */
record GroupStep(List<String> properties, List<Reducer> reducers, int maxGroups) implements Step {
  private static final int MAX_PROPERTIES = 65_535;

  /** An entry in the map of groups, a row, or an accumulator without values. */
  private static final int PART_BYTES = 240;

  /** The work of a lookup or an accumulator, in the steps of a query. */
  private static final int GROUP_STEPS = 8;

  /** The work of a new group, for its row and for each accumulator. */
  private static final int NEW_GROUP_STEPS = 32;

  /** The work for each part of a group, if one row belongs to many. See {@link Row#spend}. */
  private static final int COMBINATION_WORK = 128;

  /**
   * A group has no row until its end, since the collector must copy all that a query keeps.
   *
   * @param shown the values of the properties in the reply
   */
  private record Group(List<Object> shown, List<Accumulator> accumulators) {}

  static GroupStep parse(
      OptionReader args,
      PropertySyntax syntax,
      int maxGroups,
      long maxResults,
      Randomness randomness) {
    List<String> words = args.list("GROUPBY").rest();
    if (words.size() > MAX_PROPERTIES) {
      throw SearchOptions.bad("GROUPBY", "Value is outside acceptable bounds");
    }
    for (String word : words) {
      if (!word.startsWith("@")) {
        throw SearchOptions.bad(
            "GROUPBY", "Unknown property `" + word + "`. Did you mean `@" + word + "`?");
      }
    }
    List<Reducer> reducers = new ArrayList<>();
    while (args.accept("REDUCE")) {
      reducers.add(new ReducerParser(args, syntax, maxResults, randomness).parse());
    }
    return new GroupStep(words.stream().map(PropertySyntax::strip).toList(), reducers, maxGroups);
  }

  @Override
  public void addTo(Pipeline pipeline) {
    for (String property : properties) {
      if (!pipeline.resolveOrLoad(property)) {
        throw SearchError.PROP_NOT_FOUND.of("No such property `" + property + "`");
      }
    }
    reducers.forEach(reducer -> reducer.inputs().forEach(pipeline::requireOrLoad));
    pipeline.beginGroups();
    properties.forEach(pipeline::declareUnique);
    reducers.forEach(reducer -> pipeline.declareUnique(reducer.name()));
    Map<Object, Group> groups = new LinkedHashMap<>(); // outlives the pause of a cursor
    pipeline.add("Grouper", input -> RowSource.deferred(() -> group(input, groups, pipeline)));
  }

  private Stream<Row> group(RowSource input, Map<Object, Group> groups, Pipeline pipeline) {
    HeapMeter heap = pipeline.heap();
    List<Object> key = new ArrayList<>(Collections.nCopies(properties.size(), Values.NULL));
    input.forEach(row -> addToGroups(row, key, groups, pipeline));
    pipeline.setTotal(groups.size());
    return groups.values().stream().map(group -> finish(group, heap));
  }

  private Group newGroup(List<Object> key, Row member, HeapMeter heap) {
    Object[] shown = new Object[key.size()];
    long bytes = PART_BYTES * (2L + reducers.size());
    for (int i = 0; i < shown.length; i++) {
      shown[i] = member.shownAsKey(properties.get(i), key.get(i));
      bytes += Row.heapBytes(shown[i]);
    }
    heap.add(bytes);
    Accumulator[] accumulators = new Accumulator[reducers.size()];
    Arrays.setAll(accumulators, i -> reducers.get(i).accumulator().get());
    return new Group(List.of(shown), List.of(accumulators));
  }

  private long combinations(Row row) {
    long count = 1;
    for (String property : properties) {
      if (row.get(property) instanceof List<?> elements && !elements.isEmpty()) {
        count *= elements.size();
        checkGroupCount(count);
      }
    }
    return count;
  }

  /**
   * Adds a row to the group of each combination of its values. The last property changes fastest.
   *
   * @param key is overwritten, so that the lookup of a group allocates nothing
   */
  private void addToGroups(
      Row row, List<Object> key, Map<Object, Group> groups, Pipeline pipeline) {
    long combinations = combinations(row);
    if (combinations > 1) {
      row.spend(
          combinations * COMBINATION_WORK * (1L + key.size() + reducers.size()),
          pipeline.deadline());
    }
    for (long combination = 0; combination < combinations; combination++) {
      long rest = combination;
      for (int i = key.size() - 1; i >= 0; i--) {
        Object value = row.getOrNullValue(properties.get(i));
        if (value instanceof List<?> elements && !elements.isEmpty()) {
          key.set(i, elements.get((int) (rest % elements.size())));
          rest /= elements.size();
        } else {
          key.set(i, value instanceof List ? Values.NULL : value);
        }
      }
      addToGroup(row, key, groups, pipeline);
    }
  }

  private void addToGroup(Row row, List<Object> key, Map<Object, Group> groups, Pipeline pipeline) {
    Group group = groups.get(key.size() == 1 ? key.get(0) : key);
    if (group == null) {
      group = newGroup(key, row, pipeline.heap());
      groups.put(key.size() == 1 ? key.get(0) : new ArrayList<>(key), group);
      checkGroupCount(groups.size());
      pipeline.deadline().count(NEW_GROUP_STEPS * (1L + reducers.size()));
    }
    for (int i = 0; i < reducers.size(); i++) {
      pipeline.heap().add(group.accumulators.get(i).add().applyAsLong(row));
    }
    pipeline.deadline().count(GROUP_STEPS * (1L + reducers.size()));
  }

  private void checkGroupCount(long count) {
    if (count > maxGroups) {
      throw SearchError.LIMIT_OVER.of("GROUPBY exceeds MAX_AGGREGATE_GROUPS of " + maxGroups);
    }
  }

  private Row finish(Group group, HeapMeter heap) {
    Row row = Row.ofGroup();
    for (int i = 0; i < properties.size(); i++) {
      row.put(properties.get(i), group.shown.get(i));
    }
    for (int i = 0; i < reducers.size(); i++) {
      row.put(reducers.get(i).name(), group.accumulators.get(i).result().get());
      heap.borrow(row.heapBytes());
    }
    return row;
  }
}

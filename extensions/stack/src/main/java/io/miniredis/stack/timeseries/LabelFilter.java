package io.miniredis.stack.timeseries;

import static io.miniredis.stack.timeseries.TsArguments.require;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.client.GatherStep;
import io.miniredis.server.engine.keyspace.KeyEntry;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.stack.timeseries.value.Label;
import io.miniredis.stack.timeseries.value.TimeSeriesValue;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Selects time series by their labels. The command must lock all shards. */
final class LabelFilter {
  /** Selects all series that have labels. */
  static final LabelFilter ANY = new LabelFilter(List.of());

  private static final String MALFORMED = "failed parsing labels";
  private static final CommandError NO_PERMISSION =
      CommandError.of(
          "NOPERM TSDB: current user doesn't have read permission to one or more keys"
              + " that match the specified filter");

  /**
   * Demands that a label is present, or that it is absent.
   *
   * @param values those that count; null for any
   */
  private record Condition(String name, @Nullable Set<String> values, boolean isPresent) {
    /** Whether it holds for a series, given its labels by name. */
    boolean holdsFor(Map<String, List<Label>> labels) {
      return isPresent == labels.getOrDefault(name, List.of()).stream().anyMatch(this::covers);
    }

    private boolean covers(Label label) {
      return values == null || values.contains(label.value());
    }

    boolean isIndexed() {
      return isPresent && values != null;
    }

    List<Set<KeyEntry>> postings(Call call) {
      return requireNonNull(values).stream()
          .flatMap(
              value -> call.databases().labeled(call.database(), new Label(name, value)).stream())
          .toList();
    }
  }

  private final List<Condition> conditions;

  private LabelFilter(List<Condition> conditions) {
    this.conditions = conditions;
  }

  /** Parses {@code a=b}, {@code a=(b,c)} and {@code a=} (absent), and each with {@code !=}. */
  static LabelFilter parse(List<String> expressions) {
    List<Condition> conditions =
        expressions.stream().distinct().map(LabelFilter::condition).toList();
    require(
        conditions.stream().anyMatch(Condition::isIndexed), "please provide at least one matcher");
    return new LabelFilter(conditions);
  }

  private static Condition condition(String expression) {
    int equals = expression.indexOf('=');
    boolean isNegated = expression.startsWith("!", equals - 1);
    int nameLength = isNegated ? equals - 1 : equals;
    require(nameLength > 0, MALFORMED);
    String name = expression.substring(0, nameLength);
    String value = expression.substring(equals + 1);
    return value.isEmpty()
        ? new Condition(name, null, isNegated)
        : new Condition(name, values(value), !isNegated);
  }

  private static Set<String> values(String text) {
    if (!text.startsWith("(")) {
      return Set.of(text);
    }
    require(text.endsWith(")"), MALFORMED);
    String list = text.substring(1, text.length() - 1);
    Set<String> values = new HashSet<>(Arrays.asList(list.split(",", -1)));
    require(list.isEmpty() || !values.contains(""), MALFORMED);
    return values;
  }

  /** The matching series in the order of their keys. */
  List<SeriesKey> select(Call call) {
    List<Set<KeyEntry>> candidates =
        conditions.stream()
            .filter(Condition::isIndexed)
            .map(condition -> condition.postings(call))
            .min(Comparator.comparingLong(sets -> sets.stream().mapToLong(Set::size).sum()))
            .orElseGet(() -> call.databases().labeled(call.database(), null));
    Predicate<Slice> hidden =
        call.session().cluster().step() instanceof GatherStep.Part part ? part.hidden() : null;
    return candidates.stream()
        .flatMap(Set::stream)
        .distinct()
        .filter(entry -> !entry.isExpired(call.now()))
        .filter(entry -> hidden == null || !hidden.test(Slice.of(entry.key())))
        .map(e -> new SeriesKey(call, new String(e.key(), ISO_8859_1), (TimeSeriesValue) e.value))
        .filter(key -> matches(key.series))
        .sorted(Comparator.comparing(key -> key.name))
        .toList();
  }

  private boolean matches(TimeSeriesValue series) {
    Map<String, List<Label>> labels =
        series.options().labels().stream().collect(Collectors.groupingBy(Label::name));
    return conditions.stream().allMatch(condition -> condition.holdsFor(labels));
  }

  /** As {@link #select}, but refuses a user who may not read all of them. */
  List<SeriesKey> selectToRead(Call call) {
    List<SeriesKey> keys = select(call);
    if (!keys.stream().allMatch(key -> mayRead(call, key))) {
      throw NO_PERMISSION;
    }

    return keys;
  }

  static boolean mayRead(Call call, SeriesKey key) {
    return call.permissions().mayRead(TsArguments.bytes(key.name));
  }
}

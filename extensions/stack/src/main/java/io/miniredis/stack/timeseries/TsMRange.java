package io.miniredis.stack.timeseries;

import static io.miniredis.stack.timeseries.TsArguments.ABSENT;
import static io.miniredis.stack.timeseries.TsArguments.require;
import static io.miniredis.stack.timeseries.TsArguments.text;
import static java.util.Objects.requireNonNull;

import io.miniredis.protocol.ReplyWriter;
import io.miniredis.server.cluster.rpc.WireReader;
import io.miniredis.server.cluster.rpc.WireWriter;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.stack.timeseries.value.Aggregator;
import io.miniredis.stack.timeseries.value.CopiedCursor;
import io.miniredis.stack.timeseries.value.Label;
import io.miniredis.stack.timeseries.value.SampleCursor;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * TS.MRANGE and TS.MREVRANGE: a range of each matching series, or of each group of them.
 *
 * <p>Checked in this order: range, options, filter, grouping, that the user may read all series.
 */
final class TsMRange {
  private final Call call;
  private final ReplyWriter reply;
  private final TsArguments args;
  private final SampleQuery query;
  private final SeriesReply series;

  private TsMRange(Call call, boolean isReverse) {
    this.call = call;
    reply = call.reply();
    args = new TsArguments(call, 3);
    query = new SampleQuery(call, 1, 1, isReverse);
    require(args.has("FILTER"), "missing FILTER argument");
    series = new SeriesReply(args);
  }

  static final CommandSpec TS_MRANGE =
      TsSpecs.ofLabels("TS.MRANGE", -4, TsSpecs.MRANGE)
          .tips("dont_cache")
          .docs("1.0.0", TsSpecs.BY_SAMPLES, "Returns a range of time series by labels.");

  static void range(Call call) {
    new TsMRange(call, /* isReverse= */ false).run();
  }

  static final CommandSpec TS_MREVRANGE =
      TsSpecs.ofLabels("TS.MREVRANGE", -4, TsSpecs.MRANGE)
          .tips("dont_cache")
          .docs(
              "1.4.0", TsSpecs.BY_SAMPLES, "Returns a range of time series by labels, in reverse.");

  static void reverseRange(Call call) {
    new TsMRange(call, /* isReverse= */ true).run();
  }

  private void run() {
    int group = args.after("GROUPBY");
    require(
        group == ABSENT || group > args.after("FILTER"), "GROUPBY should always come after filter");
    List<String> expressions = args.list(args.after("FILTER"));
    require(!expressions.isEmpty(), "missing labels for filter argument");
    LabelFilter filter = LabelFilter.parse(expressions);
    if (group == ABSENT) {
      replyEach(filter);
    } else {
      replyGroups(text(call, group), reducer(group), filter);
    }
  }

  private Aggregator reducer(int group) {
    boolean excludesEmpty =
        IntStream.range(3, call.argc()).anyMatch(i -> i != group && call.argIs(i, "EXCLUDEEMPTY"));
    require(!excludesEmpty, "EXCLUDEEMPTY is not allowed with GROUPBY");
    TsArguments.requireArity(call, call.argc() == group + 3 && call.argIs(group + 1, "REDUCE"));
    Aggregator reducer = Aggregator.of(text(call, group + 2));
    if (reducer == null || reducer.needsTime()) {
      throw TsArguments.error("Invalid reducer type");
    }
    require(
        query.aggregators().size() <= 1,
        "GROUPBY is not allowed when multiple aggregators are specified");
    return reducer;
  }

  private void replyEach(LabelFilter filter) {
    boolean excludesEmpty = args.has("EXCLUDEEMPTY");
    List<String> aggregators = query.aggregators().stream().map(TsMRange::nameOf).toList();
    SeriesParts.replyEntries(
        call,
        () ->
            filter.selectToRead(call).stream()
                .filter(key -> !excludesEmpty || query.hasRows(key))
                .toList(),
        (out, key) -> {
          SeriesReply.entry(out, key.name, out.protocol() == 3 ? 3 : 2);
          series.labels(out, key.series.options().labels());
          if (out.protocol() == 3) {
            metadata(out, "aggregators", aggregators);
          }
          SampleReply.rows(out, query.cursor(key), query.limit(), false);
        });
  }

  private void replyGroups(String label, Aggregator reducer, LabelFilter filter) {
    SortedMap<String, byte[]> merged = SeriesParts.merged(call);
    if (merged != null) {
      replyMergedGroups(label, reducer, merged);
      return;
    }
    Function<SeriesKey, String> valueOf = key -> requireNonNull(key.series.options().label(label));
    List<SeriesKey> keys =
        filter.selectToRead(call).stream()
            .filter(key -> key.series.options().label(label) != null)
            .toList();
    if (SeriesParts.isPart(call)) {
      SeriesParts.replyPart(call, keys, key -> key.name, key -> encode(valueOf.apply(key), key));
      return;
    }
    SortedMap<String, List<SeriesKey>> groups =
        keys.stream().collect(Collectors.groupingBy(valueOf, TreeMap::new, Collectors.toList()));
    SeriesReply.entries(reply, groups.size());
    groups.forEach((value, members) ->
        replyGroup(
            new Label(label, value),
            reducer,
            members.stream().map(key -> key.name).toList(),
            query.merge(members, reducer)));
  }

  /** The first rows of a reduced series need only as many rows of each source. */
  private byte[] encode(String value, SeriesKey key) {
    return new WireWriter()
        .text(value)
        .bytes(CopiedCursor.copy(query.cursor(key), query.limit()))
        .toBytes();
  }

  private void replyMergedGroups(String label, Aggregator reducer, SortedMap<String, byte[]> all) {
    SortedMap<String, Map<String, SampleCursor>> groups = new TreeMap<>();
    all.forEach((name, bytes) -> {
      WireReader in = new WireReader(bytes);
      groups
          .computeIfAbsent(in.text(), value -> new LinkedHashMap<>())
          .put(name, new CopiedCursor(in.bytes()));
    });
    SeriesReply.entries(reply, groups.size());
    groups.forEach((value, members) ->
        replyGroup(
            new Label(label, value),
            reducer,
            List.copyOf(members.keySet()),
            query.reduce(List.copyOf(members.values()), reducer)));
  }

  private void replyGroup(
      Label label, Aggregator reducer, List<String> sources, SampleCursor rows) {
    SeriesReply.entry(reply, label.name() + "=" + label.value(), reply.protocol() == 3 ? 4 : 2);
    if (reply.protocol() == 3) {
      series.labels(reply, List.of(label));
      metadata(reply, "reducers", List.of(nameOf(reducer)));
      metadata(reply, "sources", sources);
    } else {
      series.labels(
          reply,
          List.of(
              label,
              new Label("__reducer__", nameOf(reducer)),
              new Label("__source__", String.join(",", sources))));
    }
    SampleReply.rows(reply, rows, query.limit(), false);
  }

  private static String nameOf(Aggregator aggregator) {
    return aggregator.word().toLowerCase(Locale.ROOT);
  }

  private static void metadata(ReplyWriter reply, String name, List<String> values) {
    reply.map(1);
    reply.bulk(name);
    reply.array(values.size());
    values.forEach(value -> SeriesReply.text(reply, value));
  }
}

package io.miniredis.stack.timeseries;

import static io.miniredis.stack.timeseries.TsArguments.ABSENT;
import static io.miniredis.stack.timeseries.TsArguments.bytes;
import static io.miniredis.stack.timeseries.TsArguments.require;
import static io.miniredis.stack.timeseries.TsArguments.text;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;

import io.miniredis.protocol.SharedReplies;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.changelog.Effects;
import io.miniredis.server.engine.spec.AclCategory;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.KeyspaceEvent;
import io.miniredis.server.value.bytes.HashSlot;
import io.miniredis.stack.timeseries.value.DuplicatePolicy;
import io.miniredis.stack.timeseries.value.Label;
import io.miniredis.stack.timeseries.value.SeriesOptions;
import io.miniredis.stack.timeseries.value.TimeSeriesValue;
import java.util.ArrayList;
import java.util.List;

/**
 * TS.CREATE, TS.ALTER, and the creation of a series by its first sample. A creation is propagated
 * with all its options, since the settings may differ at a replay.
 */
final class TsCreate {
  private static final KeyspaceEvent CREATE = KeyspaceEvent.module("ts.create");
  private static final KeyspaceEvent ALTER = KeyspaceEvent.module("ts.alter");

  private final Config config;

  TsCreate(Config config) {
    this.config = config;
  }

  static final CommandSpec TS_CREATE =
      TsSpecs.ts("TS.CREATE", -2, "key " + TsSpecs.CREATE)
          .insertsInto(1)
          .denyOom()
          .acl(AclCategory.TIMESERIES, AclCategory.FAST)
          .docs("1.0.0", TsSpecs.BY_LABELS, "Creates a time series.");

  /** Checked in this order: options, that the key does not exist. */
  void create(Call call) {
    SeriesOptions options = newOptions(new TsArguments(call, 2), config);
    require(!call.has(1), "key already exists");
    store(call, options);
    call.changed(1, CREATE);
    call.reply().simple(SharedReplies.OK);
  }

  static final CommandSpec TS_ALTER =
      TsSpecs.ts("TS.ALTER", -2, "key " + TsSpecs.ALTER)
          .updates(1)
          .denyOom()
          .docs("1.0.0", TsSpecs.BY_LABELS, "Changes the options of a time series.");

  /** Checked in this order: options, key. The encoding of a series cannot change. */
  void alter(Call call) {
    TsArguments args = new TsArguments(call, 2);
    newOptions(args, config);
    TimeSeriesValue series = SeriesKey.existing(call, 1).series;
    series.options(options(args, series.options()));
    call.changed(1, ALTER);
    call.reply().simple(SharedReplies.OK);
  }

  /** Creates the series of the first key, with the rules of {@code ts-compaction-policy}. */
  static SeriesKey implicitly(TsArguments args, Config config) {
    Call call = args.call;
    SeriesOptions options = newOptions(args, config);
    // Only Redis logs a sample without the creation of its series. It expects the policy to apply.
    String policy = config.get(TimeSeriesSettings.TS_COMPACTION_POLICY);
    List<CompactionTemplate> templates = CompactionTemplate.parseAll(policy);
    for (CompactionTemplate template : templates) {
      call.permissions().require(bytes(template.destinationOf(text(call, 1))), false, true);
    }
    SeriesKey source = store(call, options);
    templates.forEach(template -> createCompaction(call, source, template, config));
    return source;
  }

  private static void createCompaction(
      Call call, SeriesKey source, CompactionTemplate template, Config config) {
    byte[] key = template.destinationOf(source.name).getBytes(ISO_8859_1);
    if (!call.hasLocked(key)) {
      return; // the policy is newer than this command
    }
    Call linked = call.linked(key);
    boolean isInOtherSlot = HashSlot.of(linked.arg(1)) != HashSlot.of(call.arg(1));
    if ((isInOtherSlot && config.get(Settings.CLUSTER_ENABLED)) || linked.has(1)) {
      return;
    }
    List<Label> labels = new ArrayList<>(source.series.options().labels());
    labels.add(new Label("aggregation", template.aggregator().word()));
    labels.add(new Label("time_bucket", Long.toString(template.buckets().duration())));
    boolean isCompressed = config.get(TimeSeriesSettings.TS_ENCODING).equals("compressed");
    SeriesKey destination =
        store(linked, defaults(config, template.retention(), isCompressed, labels));
    TsRules.link(call, source, destination, template.aggregator(), template.buckets());
    linked.changed(1, CREATE);
  }

  private static SeriesKey store(Call call, SeriesOptions options) {
    TimeSeriesValue series = new TimeSeriesValue(options);
    call.put(1, series);
    if (call.propagation().isPropagated()) {
      Effects effect = call.propagation().effect("TS.CREATE").add(call.arg(1));
      effect.add("RETENTION").add(options.retention()).add("CHUNK_SIZE").add(options.chunkSize());
      effect.add("ENCODING").add(options.isCompressed() ? "COMPRESSED" : "UNCOMPRESSED");
      effect.add("DUPLICATE_POLICY").add(requireNonNull(options.duplicatePolicy()).name());
      effect.add("IGNORE").add(options.ignoredMillis()).add(options.ignoredDifference());
      effect.add("LABELS");
      options.labels().forEach(label -> effect.add(bytes(label.name())).add(bytes(label.value())));
      effect.end();
    }
    return new SeriesKey(call, text(call, 1), series);
  }

  private static SeriesOptions defaults(
      Config config, long retention, boolean isCompressed, List<Label> labels) {
    return new SeriesOptions(
        retention,
        isCompressed,
        Integer.parseInt(config.get(TimeSeriesSettings.TS_CHUNK_SIZE_BYTES)),
        config.get(TimeSeriesSettings.TS_DUPLICATE_POLICY),
        config.get(TimeSeriesSettings.TS_IGNORE_MAX_TIME_DIFF),
        Double.parseDouble(config.get(TimeSeriesSettings.TS_IGNORE_MAX_VAL_DIFF)),
        List.copyOf(labels));
  }

  private static SeriesOptions newOptions(TsArguments args, Config config) {
    long retention = config.get(TimeSeriesSettings.TS_RETENTION_POLICY);
    return options(args, defaults(config, retention, isCompressed(args), List.of()));
  }

  private static boolean isCompressed(TsArguments args) {
    int arg = args.after("ENCODING");
    if (arg == ABSENT) {
      return !args.has("UNCOMPRESSED"); // the syntax of old clients
    }
    boolean isCompressed = text(args.call, arg).equalsIgnoreCase("COMPRESSED");
    require(isCompressed || args.call.argIs(arg, "UNCOMPRESSED"), "unknown ENCODING parameter");
    return isCompressed;
  }

  private static SeriesOptions options(TsArguments args, SeriesOptions base) {
    List<Label> labels =
        args.has("LABELS") ? labels(args.call, args.after("LABELS")) : base.labels();
    long retention = integer(args, "RETENTION", base.retention());
    if (retention < 0) {
      throw CommandError.of("TSDB: Couldn't parse RETENTION");
    }
    long chunkSize = integer(args, "CHUNK_SIZE", base.chunkSize());
    require(
        SeriesOptions.isChunkSize(chunkSize),
        "CHUNK_SIZE value must be " + SeriesOptions.CHUNK_SIZES);
    DuplicatePolicy policy =
        args.has("DUPLICATE_POLICY")
            ? args.policy("DUPLICATE_POLICY", DuplicatePolicy.BLOCK)
            : base.duplicatePolicy();
    long millis = integer(args, "IGNORE", base.ignoredMillis());
    double difference =
        args.has("IGNORE")
            ? args.number(args.after("IGNORE") + 1, "Couldn't parse IGNORE")
            : base.ignoredDifference();
    require(millis >= 0 && difference >= 0, "IGNORE arguments cannot be negative");
    return new SeriesOptions(
        retention, base.isCompressed(), (int) chunkSize, policy, millis, difference, labels);
  }

  private static long integer(TsArguments args, String keyword, long otherwise) {
    int arg = args.after(keyword);
    return arg == ABSENT ? otherwise : args.integer(arg, "Couldn't parse " + keyword);
  }

  private static List<Label> labels(Call call, int first) {
    // A series that TS.ADD creates is logged with its labels, which are encoded again for that.
    call.memory().reserve(0, 2L * call.bytes(), 2L * call.bytes());
    List<Label> labels = new ArrayList<>();
    for (int i = first; i + 1 < call.argc(); i += 2) {
      Label label = new Label(text(call, i), text(call, i + 1));
      boolean fitsFilters = label.value().chars().allMatch(c -> "(),".indexOf(c) < 0);
      require(fitsFilters && call.length(i) > 0 && call.length(i + 1) > 0, "Couldn't parse LABELS");
      labels.add(label);
    }
    return List.copyOf(labels);
  }
}

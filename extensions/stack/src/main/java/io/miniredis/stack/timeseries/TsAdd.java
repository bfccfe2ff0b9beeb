package io.miniredis.stack.timeseries;

import static io.miniredis.stack.timeseries.TsArguments.require;

import io.miniredis.server.config.Config;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.changelog.Effects;
import io.miniredis.server.engine.memory.MemoryBudget;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.KeySpec;
import io.miniredis.server.engine.spec.KeyspaceEvent;
import io.miniredis.server.engine.stats.ErrorStats;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.stack.timeseries.value.CompactionRule;
import io.miniredis.stack.timeseries.value.DuplicatePolicy;
import io.miniredis.stack.timeseries.value.Sample;
import io.miniredis.stack.timeseries.value.SeriesOptions;
import io.miniredis.stack.timeseries.value.TimeSeriesValue;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Objects;

/** TS.ADD, TS.MADD, TS.INCRBY and TS.DECRBY: add samples, and pass them to the compaction rules. */
final class TsAdd {
  private static final long SAMPLE_BYTES = 20; // at most, in a chunk
  private static final long SAMPLE_BYTES_IN_SMALLEST_CHUNK = 64; // with its share of the chunk
  private static final long EFFECT_BYTES = 64; // by which a sample's TS.ADD exceeds its arguments
  private static final String DUPLICATE =
      "Error at upsert, update is not supported when DUPLICATE_POLICY is set to BLOCK mode,"
          + " or either current or new value is NaN and DUPLICATE_POLICY is MAX/MIN/SUM";
  private static final CommandError NOT_LAST =
      CommandError.of(
          "TSDB: timestamp must be equal to or higher than the maximum existing timestamp");
  private static final KeyspaceEvent ADD = KeyspaceEvent.module("ts.add");
  private static final KeyspaceEvent COMPACT = KeyspaceEvent.module("ts.add:dest");
  private static final KeyspaceEvent INCREMENT = KeyspaceEvent.generic("ts.incrby");
  private static final KeyspaceEvent DECREMENT = KeyspaceEvent.generic("ts.decrby");

  private final Config config;
  private final ErrorStats errorStats;

  TsAdd(Config config, ErrorStats errorStats) {
    this.config = config;
    this.errorStats = errorStats;
  }

  static final CommandSpec TS_ADD =
      TsSpecs.adding("TS.ADD", -4, "key timestamp value " + TsSpecs.ON_DUPLICATE + TsSpecs.CREATE)
          .updates(1)
          .docs("1.0.0", TsSpecs.BY_RULES, "Adds a sample to a time series.");

  /**
   * Adds a sample, and replies with its timestamp; with the last one if it is ignored.
   *
   * <p>Checked in this order: value, timestamp, key, options, retention, duplicate policy.
   */
  void add(Call call) {
    try {
      addOrCreate(call);
    } catch (CommandError refusal) {
      // Redis up to 8.6 propagates this command also if it has refused the sample.
      if (!call.isReplayed() || !refusal.line().contains("TSDB: ")) {
        throw refusal;
      }
      call.reply().nil();
    }
  }

  private void addOrCreate(Call call) {
    TsArguments args = new TsArguments(call, 4);
    Sample sample = sample(args, 2);
    if (call.has(1)) {
      addToExisting(args, 1, sample);
    } else {
      add(call, 1, TsCreate.implicitly(args, config), sample, DuplicatePolicy.BLOCK);
    }
  }

  static final CommandSpec TS_MADD =
      TsSpecs.ts("TS.MADD", -4, "key timestamp value [key timestamp value ...]")
          .flags(CommandFlag.WRITE)
          .denyOom()
          .followsLinks()
          .keys(KeySpec.readWrite(1, KeySpec.Use.UPDATE).range(-1, 3, 0))
          .summarizes()
          .docs("1.0.0", TsSpecs.BY_SAMPLES, "Adds samples to existing time series.");

  /** Adds samples to existing series, and replies with a timestamp or an error for each. */
  void addAll(Call call) {
    TsArguments.requireArity(call, call.argc() % 3 == 1);
    TsArguments args = new TsArguments(call, call.argc());
    reserveSamples(call);
    call.reply().array(call.argc() / 3);
    for (int arg = 1; arg < call.argc(); arg += 3) {
      try {
        addToExisting(args, arg, sample(args, arg + 1));
      } catch (CommandError e) {
        call.reply().error(e.line());
        errorStats.count(e.code());
      }
    }
  }

  /**
   * Reserves memory for the samples, for their effects, and for what rules add: a sample each time
   * that the series' next one lies in another bucket.
   */
  private static void reserveSamples(Call call) {
    long logged = call.bytes() + call.argc() / 3 * EFFECT_BYTES;
    long most = 0;
    for (int arg = 1; arg < call.argc(); arg += 3) {
      most += call.peek(arg) instanceof TimeSeriesValue series ? 1 + series.rules().size() : 0;
    }
    most *= SAMPLE_BYTES_IN_SMALLEST_CHUNK;
    call.memory().reserve(most < MemoryBudget.LARGE ? most : bytesOfSamples(call), 0, logged);
  }

  private static long bytesOfSamples(Call call) {
    Map<TimeSeriesValue, Long> lastTimes = new IdentityHashMap<>();
    long bytes = 0;
    for (int arg = 1; arg < call.argc(); arg += 3) {
      if (call.peek(arg) instanceof TimeSeriesValue series) {
        boolean isKnown = call.arg(arg + 1).isLong() || call.argIs(arg + 1, "*");
        long time = call.arg(arg + 1).isLong() ? call.arg(arg + 1).asLong() : call.time();
        Long before = lastTimes.put(series, time);
        bytes += sampleBytes(series.options());
        for (CompactionRule rule : series.rules()) {
          boolean staysInBucket =
              isKnown
                  && before != null
                  && rule.buckets().start(before) == rule.buckets().start(time);
          bytes += staysInBucket ? 0 : SAMPLE_BYTES_IN_SMALLEST_CHUNK;
        }
      }
    }
    return bytes;
  }

  private static long sampleBytes(SeriesOptions options) {
    long ofChunk = SAMPLE_BYTES_IN_SMALLEST_CHUNK - SAMPLE_BYTES;
    return SAMPLE_BYTES + ofChunk * SeriesOptions.MIN_CHUNK_SIZE / options.chunkSize();
  }

  private void addToExisting(TsArguments args, int arg, Sample sample) {
    require(args.call.peek(arg) instanceof TimeSeriesValue, "the key is not a TSDB key");
    SeriesKey key = SeriesKey.existing(args.call, arg);
    add(args.call, arg, key, sample, args.policy("ON_DUPLICATE", policyOf(key.series.options())));
  }

  /** The duplicate policy of a series, or else the server's. */
  private DuplicatePolicy policyOf(SeriesOptions options) {
    return Objects.requireNonNullElse(
        options.duplicatePolicy(), config.get(TimeSeriesSettings.TS_DUPLICATE_POLICY));
  }

  private void add(Call call, int arg, SeriesKey key, Sample sample, DuplicatePolicy policy) {
    if (!put(key, sample, policy)) {
      call.reply().integer(key.series.lastTimestamp());
      return;
    }
    if (call.propagation().isPropagated()) {
      Effects effect =
          call.propagation().effect("TS.ADD").add(call.arg(arg)).add(sample.timestamp());
      effect.add(call.arg(arg + 2)).add("ON_DUPLICATE").add(policy.name()).end();
    }
    call.changed(arg, ADD, 1);
    call.reply().integer(sample.timestamp());
  }

  private static Sample sample(TsArguments args, int arg) {
    double value = value(args.call, arg + 1);
    return new Sample(timestamp(args, arg), value);
  }

  /** A finite number in the syntax of JSON, or NaN. */
  private static double value(Call call, int arg) {
    Slice word = call.arg(arg);
    if (word.is("NAN") || word.is("-NAN") || word.is("+NAN")) {
      return Double.NaN;
    }
    double value = TsArguments.sampleValue(word);
    require(Double.isFinite(value), "invalid value");
    return value;
  }

  private static long timestamp(TsArguments args, int arg) {
    if (arg == TsArguments.ABSENT || (arg < args.call.argc() && args.call.argIs(arg, "*"))) {
      return args.call.time();
    }
    long time = args.integer(arg, "invalid timestamp");
    require(time >= 0, "invalid timestamp, must be a nonnegative integer");
    return time;
  }

  static final CommandSpec TS_INCRBY =
      TsSpecs.adding("TS.INCRBY", -3, "key addend [TIMESTAMP timestamp] " + TsSpecs.CREATE)
          .readsAndUpdates(1)
          .docs("1.0.0", TsSpecs.BY_RULES, "Adds a sample that is greater than the last.");

  void incrBy(Call call) {
    increment(call, /* sign= */ 1);
  }

  static final CommandSpec TS_DECRBY =
      TsSpecs.adding("TS.DECRBY", -3, "key subtrahend [TIMESTAMP timestamp] " + TsSpecs.CREATE)
          .readsAndUpdates(1)
          .docs("1.0.0", TsSpecs.BY_RULES, "Adds a sample that is less than the last.");

  void decrBy(Call call) {
    increment(call, /* sign= */ -1);
  }

  /**
   * Adds to the last value, at its time or later, and replies with the last timestamp.
   *
   * <p>Checked in this order: key, number, timestamp, options, that the last value is a number.
   */
  private void increment(Call call, int sign) {
    TsArguments args = new TsArguments(call, 3);
    SeriesKey found = SeriesKey.find(call, 1);
    double addend = sign * args.number(2, "invalid increase/decrease value");
    long time = timestamp(args, args.after("TIMESTAMP"));
    SeriesKey key = found != null ? found : TsCreate.implicitly(args, config);
    Sample last = Objects.requireNonNullElse(key.series.last(), new Sample(0, 0));
    if (time < last.timestamp()) {
      throw NOT_LAST;
    }
    require(!Double.isNaN(last.value()), "cannot increment/decrement NaN value");
    if (put(key, new Sample(time, last.value() + addend), DuplicatePolicy.LAST)) {
      if (call.propagation().isPropagated()) {
        Effects effect =
            call.propagation().effect(call.spec().name()).add(call.arg(1)).add(call.arg(2));
        effect.add("TIMESTAMP").add(time).end();
      }
      call.changed(1, sign > 0 ? INCREMENT : DECREMENT);
    }
    call.reply().integer(key.series.lastTimestamp());
  }

  /** Stores a sample and applies the rules. Returns false if the sample is ignored. */
  private static boolean put(SeriesKey key, Sample sample, DuplicatePolicy policy) {
    TimeSeriesValue series = key.series;
    long time = sample.timestamp();
    require(time >= series.retainedFrom(), "Timestamp is older than retention");
    if (policy == DuplicatePolicy.LAST
        && isCloseToLast(series, sample)
        && key.incomingRule() == null) {
      return false;
    }
    Sample old = policy.overwritesWith(sample.value()) ? null : series.at(time);
    require(old == null || policy.accepts(old.value(), sample.value()), DUPLICATE);
    key.checkDestinations();
    boolean isAppended = time > series.lastTimestamp();
    series.put(
        old == null ? sample : new Sample(time, policy.combine(old.value(), sample.value())));
    for (Iterator<CompactionRule> rules = series.rules().iterator(); rules.hasNext(); ) {
      CompactionRule rule = rules.next();
      Sample result = isAppended ? rule.appended(sample) : rule.updated(series, time);
      if (result != null && !key.changeDestination(rule, COMPACT, target -> target.put(result))) {
        rules.remove();
      }
    }
    return true;
  }

  private static boolean isCloseToLast(TimeSeriesValue series, Sample sample) {
    Sample last = series.last();
    return last != null
        && sample.timestamp() >= last.timestamp()
        && sample.timestamp() - last.timestamp() <= series.options().ignoredMillis()
        && Math.abs(sample.value() - last.value()) <= series.options().ignoredDifference();
  }
}

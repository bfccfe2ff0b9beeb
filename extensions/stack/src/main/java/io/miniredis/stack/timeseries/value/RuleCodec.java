package io.miniredis.stack.timeseries.value;

import io.miniredis.server.value.bytes.ByteSource;
import io.miniredis.server.value.module.ModuleInput;
import io.miniredis.server.value.module.ModuleOutput;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Redis's layout of a compaction rule. It ends with those figures of the open bucket that the
 * aggregator needs. The samples cannot replace them: a bucket may be older than its rule, or longer
 * than the retention.
 */
final class RuleCodec {
  // the first versions that have these changes
  private static final int WITH_EMPTY_MARK = 3;
  private static final int WITH_OVERFLOW_MARK = 4;
  private static final int WITH_ALIGNMENT = 6; // minimum and maximum lose their mark
  private static final int WITH_BARE_VALUES = 7;
  private static final int WITH_NAN = 9;

  /** In the order of their numbers, from 1. */
  private static final List<Aggregator> AGGREGATORS =
      List.of(
          Aggregator.MIN,
          Aggregator.MAX,
          Aggregator.SUM,
          Aggregator.AVG,
          Aggregator.COUNT,
          Aggregator.FIRST,
          Aggregator.LAST,
          Aggregator.RANGE,
          Aggregator.STD_P,
          Aggregator.STD_S,
          Aggregator.VAR_P,
          Aggregator.VAR_S,
          Aggregator.TWA,
          Aggregator.COUNTNAN,
          Aggregator.COUNTALL);

  private RuleCodec() {}

  static void write(CompactionRule rule, ModuleOutput out) {
    Aggregator aggregator = rule.aggregator();
    SampleStatistics open = rule.open;
    boolean isEmpty = open.countFor(aggregator) == 0;
    out.writeString(ByteSource.ofLatin1(rule.destination()));
    out.writeUnsigned(rule.buckets().duration());
    out.writeUnsigned(rule.buckets().alignment());
    out.writeUnsigned(AGGREGATORS.indexOf(aggregator) + 1L);
    out.writeSigned(rule.openStart);
    writeFlag(!isEmpty, out);
    switch (aggregator) {
      case MIN, MAX, RANGE -> {
        out.writeDouble(isEmpty ? -Double.MAX_VALUE : open.max);
        out.writeDouble(isEmpty ? Double.MAX_VALUE : open.min);
      }
      case SUM, LAST, COUNT, COUNTNAN, COUNTALL ->
          out.writeDouble(isEmpty ? 0 : open.result(aggregator));
      case FIRST -> {
        out.writeDouble(isEmpty ? 0 : open.result(aggregator));
        writeFlag(isEmpty, out);
      }
      case AVG -> {
        boolean overflows = !Double.isFinite(open.sum);
        out.writeDouble(overflows ? open.result(aggregator) : open.sum);
        out.writeDouble((double) open.count);
        writeFlag(overflows, out);
      }
      case STD_P, STD_S, VAR_P, VAR_S -> {
        out.writeDouble(open.sum);
        out.writeDouble(open.squares);
        out.writeUnsigned(open.count);
      }
      case TWA -> writeArea(rule, out);
    }
  }

  private static void writeArea(CompactionRule rule, ModuleOutput out) {
    SampleStatistics open = rule.open;
    boolean isEmpty = open.count == 0;
    Sample previous = isEmpty ? rule.beforeOpen : open.last();
    long start = Math.max(0, rule.openStart);
    out.writeDouble(open.area);
    out.writeUnsigned(previous == null ? 0 : previous.timestamp());
    out.writeDouble(previous == null ? 0 : previous.value());
    out.writeUnsigned(start);
    out.writeUnsigned(rule.buckets().end(start));
    out.writeUnsigned(isEmpty ? 0 : open.firstTimestamp);
    out.writeUnsigned(isEmpty ? 0 : open.lastTimestamp);
    writeFlag(previous == null, out);
    out.writeUnsigned(open.count);
    writeFlag(false, out); // only queries run in reverse
  }

  private static void writeFlag(boolean flag, ModuleOutput out) {
    out.writeUnsigned(flag ? 1 : 0);
  }

  static CompactionRule read(ModuleInput in) throws IOException {
    String destination = TimeSeriesCodec.readText(in);
    TimeBuckets buckets =
        new TimeBuckets(in.readUnsigned(), in.version() >= WITH_ALIGNMENT ? in.readUnsigned() : 0);
    long number = in.readUnsigned();
    Aggregator aggregator =
        number < 1 || number > AGGREGATORS.size() ? null : AGGREGATORS.get((int) number - 1);
    CompactionRule rule = checked(in, destination, aggregator, buckets, in.readSigned());
    boolean hasSamples = in.version() < WITH_NAN || in.readUnsigned() != 0;
    readFigures(in, rule);
    if (!hasSamples
        || rule.openStart == CompactionRule.NONE
        || rule.open.countFor(rule.aggregator()) <= 0) {
      rule.open = new SampleStatistics();
    }
    return rule;
  }

  /** Returns a rule with an empty open bucket, or throws if its fields are invalid. */
  private static CompactionRule checked(
      ModuleInput in,
      String destination,
      @Nullable Aggregator aggregator,
      TimeBuckets buckets,
      long openStart)
      throws IOException {
    if (aggregator == null
        || buckets.duration() < 1
        || buckets.alignment() < 0
        || openStart < CompactionRule.NONE) {
      throw in.corrupt("an invalid compaction rule");
    }
    CompactionRule rule = new CompactionRule(destination, aggregator, buckets);
    rule.openStart = openStart;
    return rule;
  }

  private static void readFigures(ModuleInput in, CompactionRule rule) throws IOException {
    SampleStatistics open = rule.open;
    int version = in.version();
    double figure = in.readDouble();
    open.add(rule.openStart, figure); // one sample stands for all, but for the figures below
    switch (rule.aggregator()) {
      case MIN, MAX, RANGE -> {
        open.min = in.readDouble();
        if (version < WITH_ALIGNMENT) {
          in.readString();
        }
      }
      case SUM, LAST, COUNT, COUNTNAN, COUNTALL -> {
        if (rule.aggregator() == Aggregator.COUNTNAN) {
          open.nans = (long) figure;
        } else if (rule.aggregator() != Aggregator.SUM && rule.aggregator() != Aggregator.LAST) {
          open.count = (long) figure;
        }
        if (version >= WITH_EMPTY_MARK && version < WITH_BARE_VALUES) {
          in.readUnsigned();
        }
      }
      case FIRST -> open.count = version >= WITH_EMPTY_MARK && in.readUnsigned() != 0 ? 0 : 1;
      case AVG -> {
        open.count = (long) in.readDouble();
        if (version >= WITH_OVERFLOW_MARK && in.readUnsigned() != 0) { // the figure is the average
          open.sum = Double.POSITIVE_INFINITY;
          open.scaledSum *= (double) open.count;
        }
      }
      case STD_P, STD_S, VAR_P, VAR_S -> {
        open.squares = in.readDouble();
        open.count = in.readUnsigned();
      }
      case TWA -> readArea(figure, in, rule);
    }
  }

  private static void readArea(double area, ModuleInput in, CompactionRule rule)
      throws IOException {
    Sample previous = new Sample(in.readUnsigned(), in.readDouble());
    in.readUnsigned(); // the start of the bucket, and its end
    in.readUnsigned();
    long firstTimestamp = in.readUnsigned();
    in.readUnsigned(); // the time of the last sample again
    rule.beforeOpen = in.readUnsigned() == 0 ? previous : null;
    rule.open.count = in.readUnsigned();
    in.readUnsigned(); // the direction
    rule.open.area = area;
    rule.open.ends(new Sample(firstTimestamp, previous.value()), previous);
  }
}

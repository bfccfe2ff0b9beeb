package io.miniredis.stack.timeseries;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.OptionReader;
import io.miniredis.stack.timeseries.value.SampleCursor;
import io.miniredis.stack.timeseries.value.SeriesOptions;
import io.miniredis.stack.timeseries.value.SeriesView;
import io.miniredis.stack.timeseries.value.TimeSeriesValue;

/**
 * TS.READ: replies with the samples from a time on. With BLOCK it waits until there are enough, and
 * replies with fewer at the timeout, or with none if the key is deleted.
 *
 * <p>Checked in this order: options, type of the key, timestamp, that the client can block.
 */
final class TsRead {
  private static final CommandError CANNOT_BLOCK =
      error(
          "blocking TS.READ (with BLOCK) is not allowed inside MULTI, EVAL,"
              + " or a deny-blocking context");

  private final Call call;
  private long timeoutMillis;
  private long minCount;
  private long maxCount = Long.MAX_VALUE;

  private TsRead(Call call) {
    this.call = call;
    boolean hasMax = false;
    for (OptionReader options = call.options(3); options.hasNext(); ) {
      if (minCount == 0 && options.option("BLOCK", 2)) {
        timeoutMillis =
            integer(options.value(), 0, "BLOCK milliseconds must be a non-negative integer");
        minCount = integer(options.value() + 1, 1, "BLOCK min_count must be a positive integer");
      } else if (!hasMax && options.option("MAX_COUNT")) {
        maxCount = integer(options.value(), 1, "MAX_COUNT must be a positive integer");
        hasMax = true;
      } else {
        throw CommandError.arity(call.spec());
      }
    }
    if (minCount > maxCount) {
      throw error("BLOCK min_count must be <= MAX_COUNT");
    }
  }

  static final CommandSpec TS_READ =
      TsSpecs.ts(
              "TS.READ", -3, "key timestamp [BLOCK milliseconds min_count] [MAX_COUNT max_count]")
          .reads(1)
          .tips("dont_cache")
          .docs(
              "8.10.0",
              TsSpecs.BY_SAMPLES,
              "Returns the samples since a timestamp, or blocks until there are any.");

  static void execute(Call call) {
    new TsRead(call).run();
  }

  private static CommandError error(String problem) {
    return CommandError.of("TSDB: " + problem);
  }

  private long integer(int arg, long min, String problem) {
    return call.longArg(arg, min, Long.MAX_VALUE, error(problem));
  }

  private void run() {
    SeriesKey key = SeriesKey.find(call, 1);
    boolean isPastEnd =
        key != null && call.argIs(2, "$") && key.series.lastTimestamp() == Long.MAX_VALUE;
    TimeSeriesValue series =
        key == null || isPastEnd ? new TimeSeriesValue(SeriesOptions.DEFAULT) : key.series;
    long from = start(series);
    if (minCount == 0
        || call.block().hasTimedOut()
        || (key == null && call.block().isValueLost())
        || series.countFrom(from) >= minCount) {
      SampleCursor samples = new SeriesView(series).cursor(from, Long.MAX_VALUE, false);
      SampleReply.rows(call.reply(), samples, maxCount, false);
      return;
    }
    if (call.isNested()) {
      throw CANNOT_BLOCK;
    }
    call.block()
        .onKeys(1, 1, TimeSeriesValue.TYPE)
        .kind(0)
        .runAtTimeout()
        .until(timeoutMillis, reply -> reply.array(0));
    if (!isPastEnd) {
      call.block().replaceArg(2, Long.toString(from).getBytes(ISO_8859_1));
    }
  }

  private long start(TimeSeriesValue series) {
    return switch (TsArguments.text(call, 2)) {
      case "-" -> 0;
      case "+" -> Math.max(0, series.lastTimestamp());
      case "$" -> series.lastTimestamp() + 1;
      default -> integer(2, 0, "invalid timestamp");
    };
  }
}

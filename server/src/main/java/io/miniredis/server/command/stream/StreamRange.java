package io.miniredis.server.command.stream;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.value.stream.StreamId;
import io.miniredis.server.value.stream.StreamValue;

/**
 * XRANGE and XREVRANGE: reply with the entries in a range of ids, in ascending or descending order;
 * an empty array without entries, nil with a COUNT of 0.
 *
 * <p>Checked in this order: the range's start, its end, the options, then the key's type.
 */
final class StreamRange {
  private static final int OPTIONS = 4;

  private StreamRange() {}

  static final CommandSpec XRANGE =
      CommandSpec.stream("XRANGE", -4, "key start end [COUNT count]")
          .reads(1)
          .docs(
              "5.0.0", "O(log(N)+M) for M entries of N", "Returns the entries in a range of ids.");

  static void xrange(Call call) {
    range(call, /* reverse= */ false);
  }

  static final CommandSpec XREVRANGE =
      CommandSpec.stream("XREVRANGE", -4, "key end start [COUNT count]")
          .reads(1)
          .docs(
              "5.0.0",
              "O(log(N)+M) for M entries of N",
              "Returns the entries in a range of ids, in reverse.");

  static void xrevrange(Call call) {
    range(call, /* reverse= */ true);
  }

  private static void range(Call call, boolean reverse) {
    StreamId start = StreamIdParser.rangeStart(call, reverse ? 3 : 2);
    StreamId end = StreamIdParser.rangeEnd(call, reverse ? 2 : 3);
    long count = count(call);
    StreamValue stream = call.find(1, StreamValue.TYPE);
    if (stream == null) {
      call.reply().array(0);
    } else if (count == 0) {
      call.reply().nilArray();
    } else {
      new StreamEntryReply(call).entries(stream.cursor(start, end, reverse), Math.max(0, count));
    }
  }

  /** The value of COUNT; -1 means no limit. */
  private static long count(Call call) {
    long count = -1;
    for (int i = OPTIONS; i < call.argc(); i += 2) {
      if (!call.argIs(i, "COUNT") || i + 1 == call.argc()) {
        throw CommandError.SYNTAX;
      }
      count = Math.max(0, call.longArg(i + 1));
    }
    return count;
  }
}

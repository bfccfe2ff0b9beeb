package io.miniredis.server.command.array;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.value.array.ArrayCursor;
import io.miniredis.server.value.array.ArrayValue;

/**
 * Replies with an array of pairs, index and element, from one index to another, both included, in
 * descending order if the first is the greater one; LIMIT caps the number of pairs.
 *
 * <p>Checked in this order: indexes, number of arguments, option, limit, type of the value.
 */
final class ArScan implements Command {
  private static final CommandError LIMIT_NOT_POSITIVE =
      CommandError.of("ERR LIMIT must be positive");

  static final CommandSpec ARSCAN =
      CommandSpec.array("ARSCAN", -4, "key start end [LIMIT limit]")
          .reads(1)
          .docs(
              "8.8.0",
              "O(N) where N is the number of elements returned",
              "Returns the elements of a range of an array with their indexes.");

  @Override
  public void execute(Call call) {
    long start = ArrayIndex.arg(call, 2);
    long end = ArrayIndex.arg(call, 3);
    if (call.argc() != 4 && call.argc() != 6) {
      throw CommandError.arity(ARSCAN);
    }
    long limit = Long.MAX_VALUE;
    if (call.argc() == 6) {
      if (!call.argIs(4, "LIMIT")) {
        throw CommandError.SYNTAX;
      }
      limit = limitArg(call, 5);
    }
    ArrayValue array = call.find(1, ArrayValue.TYPE);
    if (array == null) {
      call.reply().array(0);
      return;
    }
    ArrayCursor elements = array.range(start, end);
    long begin = call.reply().beginArray();
    long count = 0;
    while (count < limit && elements.next()) {
      replyPair(call, elements);
      count++;
    }
    call.reply().endArray(begin, count);
  }

  /** Parses the value of LIMIT, which must be positive. */
  static long limitArg(Call call, int argument) {
    long limit = call.longArg(argument);
    if (limit <= 0) {
      throw LIMIT_NOT_POSITIVE;
    }
    return limit;
  }

  /** Replies with the index and the value of an element. */
  static void replyPair(Call call, ArrayCursor element) {
    call.reply().array(2);
    ArrayIndex.reply(call, element.index());
    call.reply(element.value(call.scratch()));
  }
}

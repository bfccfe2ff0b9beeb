package io.miniredis.server.command.list;

import io.miniredis.protocol.ReplyWriter;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.OptionReader;
import io.miniredis.server.value.bytes.Listpack;
import io.miniredis.server.value.list.ListCursor;
import io.miniredis.server.value.list.ListEnd;
import io.miniredis.server.value.list.ListValue;

/**
 * Replies with the index of an element, nil when it is absent; with COUNT an array of up to that
 * many indexes (0: all). RANK skips matches, and walks from the end if negative; MAXLEN bounds how
 * many elements are compared (0: all).
 *
 * <p>Checked in this order: options from the first to the last, type of the value.
 */
final class LPos implements Command {
  private static final CommandError RANK_BOUNDS =
      CommandError.of(
          "ERR value is out of range, value must between -9223372036854775807 and"
              + " 9223372036854775807");
  private static final CommandError RANK_ZERO =
      CommandError.of(
          "ERR RANK can't be zero: use 1 to start from the first match, 2 from the second ... or"
              + " use negative to start from the end of the list");
  private static final CommandError COUNT = CommandError.of("ERR COUNT can't be negative");
  private static final CommandError MAXLEN = CommandError.of("ERR MAXLEN can't be negative");
  private static final long NO_COUNT = -1;

  static final CommandSpec LPOS =
      CommandSpec.list("LPOS", -3, "key element [RANK rank] [COUNT num-matches] [MAXLEN len]")
          .reads(1)
          .docs(
              "6.0.6",
              "O(N) where N is the number of elements compared",
              "Returns the indexes of an element in a list.");

  @Override
  public void execute(Call call) {
    long rank = 1;
    long count = NO_COUNT;
    long maxLength = 0;
    for (OptionReader options = call.options(3); options.hasNext(); ) {
      if (options.option("RANK")) {
        rank = rank(call, options.value());
      } else if (options.option("COUNT")) {
        count = call.longArg(options.value(), 0, Long.MAX_VALUE, COUNT);
      } else if (options.option("MAXLEN")) {
        maxLength = call.longArg(options.value(), 0, Long.MAX_VALUE, MAXLEN);
      } else {
        throw CommandError.SYNTAX;
      }
    }
    ListValue list = call.find(1, ListValue.TYPE);
    if (list == null) {
      if (count == NO_COUNT) {
        call.reply().nil();
      } else {
        call.reply().array(0);
      }
      return;
    }
    search(call, list, rank, count, maxLength == 0 ? Long.MAX_VALUE : maxLength);
  }

  private static long rank(Call call, int arg) {
    long rank = call.longArg(arg);
    if (rank == Long.MIN_VALUE) {
      throw RANK_BOUNDS;
    }
    if (rank == 0) {
      throw RANK_ZERO;
    }
    return rank;
  }

  private static void search(Call call, ListValue list, long rank, long count, long maxLength) {
    ReplyWriter reply = call.reply();
    Listpack.Matcher wanted = new Listpack.Matcher(call.arg(2));
    boolean forward = rank > 0;
    long size = list.size();
    ListCursor cursor =
        forward ? list.cursor(0, ListEnd.RIGHT) : list.cursor(size - 1, ListEnd.LEFT);
    long skipped = Math.abs(rank) - 1;
    long found = 0;
    long array = count == NO_COUNT ? 0 : reply.beginArray();
    for (long i = 0; ; i++) {
      long passed = cursor.find(wanted, maxLength - i);
      if (passed < 0) {
        break;
      }
      i += passed;
      if (skipped-- > 0) {
        continue;
      }
      reply.integer(forward ? i : size - 1 - i);
      found++;
      if (found == count || count == NO_COUNT) {
        break;
      }
    }
    if (count != NO_COUNT) {
      reply.endArray(array, found);
    } else if (found == 0) {
      reply.nil();
    }
  }
}

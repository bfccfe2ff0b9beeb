package io.miniredis.server.command.list;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.value.list.ListEnd;
import io.miniredis.server.value.list.ListValue;

/**
 * Replies with an array of the elements from one index to another, both included; negative ones
 * count from the end. Empty when the key is absent or nothing lies between.
 *
 * <p>Checked in this order: start, stop, type of the value.
 */
final class LRange implements Command {
  static final CommandSpec LRANGE =
      CommandSpec.list("LRANGE", 4, "key start stop")
          .reads(1)
          .docs(
              "1.0.0",
              "O(S+N) where S is the distance to the start and N the number of elements returned",
              "Returns a range of elements of a list.");

  @Override
  public void execute(Call call) {
    long start = call.longArg(2);
    long stop = call.longArg(3);
    ListValue list = call.find(1, ListValue.TYPE);
    if (list == null) {
      call.reply().array(0);
      return;
    }
    long size = list.size();
    long first = Math.max(0, ListRange.index(start, size));
    long last = Math.min(size - 1, ListRange.index(stop, size));
    if (first > last) {
      call.reply().array(0);
      return;
    }
    ListRange.reply(call, list.cursor(first, ListEnd.RIGHT), last - first + 1);
  }
}

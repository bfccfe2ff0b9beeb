package io.miniredis.server.command.sortedset;

import static io.miniredis.server.engine.spec.KeySpec.Use.ACCESS;
import static io.miniredis.server.engine.spec.KeySpec.Use.DELETE;
import static io.miniredis.server.engine.spec.KeySpec.readWrite;

import io.miniredis.server.command.shared.TimeoutArgument;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.blocking.TimeoutReply;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.value.sortedset.SortedSetCursor;
import io.miniredis.server.value.sortedset.SortedSetValue;

/**
 * BZPOPMIN and BZPOPMAX: remove the element of the lowest or the highest score from the first of
 * some sorted sets that exists, and reply with key, member and score; wait while none exists. A nil
 * array when the timeout, in seconds, has passed; 0 is forever.
 *
 * <p>Checked in this order: the timeout, then key by key the type of its value.
 */
final class BlockingSortedSetPop {
  private BlockingSortedSetPop() {}

  static final CommandSpec BZPOPMIN =
      CommandSpec.sortedSet("BZPOPMIN", -3, "key [key ...] timeout")
          .frees()
          .flags(CommandFlag.BLOCKING, CommandFlag.FAST, CommandFlag.WRITE)
          .keys(readWrite(1, ACCESS, DELETE).range(-2, 1, 0))
          .docs(
              "5.0.0",
              "O(K)+O(log(N)) for K keys and N elements",
              "Removes and returns the element with the lowest score; blocks until there is one.");

  static void bzpopmin(Call call) {
    popOrWait(call, /* fromMax= */ false);
  }

  static final CommandSpec BZPOPMAX =
      CommandSpec.sortedSet("BZPOPMAX", -3, "key [key ...] timeout")
          .frees()
          .flags(CommandFlag.BLOCKING, CommandFlag.FAST, CommandFlag.WRITE)
          .keys(readWrite(1, ACCESS, DELETE).range(-2, 1, 0))
          .docs(
              "5.0.0",
              "O(K)+O(log(N)) for K keys and N elements",
              "Removes and returns the element with the highest score; blocks until there is one.");

  static void bzpopmax(Call call) {
    popOrWait(call, /* fromMax= */ true);
  }

  private static void popOrWait(Call call, boolean fromMax) {
    int keys = call.argc() - 2;
    long timeout = TimeoutArgument.secondsArg(call, keys + 1);
    for (int i = 1; i <= keys; i++) {
      SortedSetValue set = call.find(i, SortedSetValue.TYPE);
      if (set != null) {
        SortedSetCursor c = SortedSetPop.select(set, fromMax, 1);
        c.next();
        call.reply().array(3);
        SortedSetReply.writeKey(call, i);
        SortedSetReply.writeOne(call.reply(), c, true);
        SortedSetPop.remove(call, i, set, fromMax, 1);
        return;
      }
    }
    call.memory().admitWait(keys);
    call.block().onKeys(1, keys, SortedSetValue.TYPE).until(timeout, TimeoutReply.NIL_ARRAY);
  }
}

package io.miniredis.server.command.sortedset;

import static io.miniredis.server.engine.spec.KeySpec.Use.ACCESS;
import static io.miniredis.server.engine.spec.KeySpec.Use.DELETE;
import static io.miniredis.server.engine.spec.KeySpec.readWrite;

import io.miniredis.server.command.shared.MultiPopArguments;
import io.miniredis.server.command.shared.TimeoutArgument;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.blocking.TimeoutReply;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.value.sortedset.SortedSetValue;

/**
 * ZMPOP and BZMPOP: remove elements from the first of some sorted sets that exists, and reply with
 * its key and an array of pairs. When none exists ZMPOP replies with a nil array, and BZMPOP blocks
 * until the timeout in seconds, or indefinitely if it is 0.
 *
 * <p>Checked in this order: the number of keys, MIN or MAX, the options in their order, the
 * timeout, then key by key the type of its value.
 */
final class ZMPop {
  private ZMPop() {}

  static final CommandSpec ZMPOP =
      CommandSpec.sortedSet("ZMPOP", -4, "numkeys key [key ...] <MIN | MAX> [COUNT count]")
          .frees()
          .flags(CommandFlag.WRITE)
          .keys(readWrite(1, ACCESS, DELETE).keynum(0, 1, 1))
          .docs(
              "7.0.0",
              "O(K)+O(M*log(N)) for K keys and M elements of N",
              "Removes and returns elements of the first sorted set that has any.");

  static void zmpop(Call call) {
    pop(call, /* blocks= */ false);
  }

  static final CommandSpec BZMPOP =
      CommandSpec.sortedSet("BZMPOP", -5, "timeout numkeys key [key ...] <MIN | MAX> [COUNT count]")
          .frees()
          .flags(CommandFlag.BLOCKING, CommandFlag.WRITE)
          .keys(readWrite(2, ACCESS, DELETE).keynum(0, 1, 1))
          .docs(
              "7.0.0",
              "O(K)+O(M*log(N)) for K keys and M elements of N",
              "Removes and returns elements of the first sorted set that has any; blocks until one"
                  + " has.");

  static void bzmpop(Call call) {
    pop(call, /* blocks= */ true);
  }

  private static void pop(Call call, boolean blocks) {
    int numkeys = blocks ? 2 : 1;
    int end = MultiPopArguments.afterKeys(call, numkeys);
    boolean fromMax = SortedSetPop.isMax(call, end);
    long count = MultiPopArguments.count(call, end + 1);
    long timeout = blocks ? TimeoutArgument.secondsArg(call, 1) : 0;
    int first = numkeys + 1;
    if (SortedSetPop.popFirst(call, first, end, fromMax, count)) {
      return;
    }
    if (blocks) {
      call.memory().admitWait(end - first);
      call.block()
          .onKeys(first, end - first, SortedSetValue.TYPE)
          .until(timeout, TimeoutReply.NIL_ARRAY);
    } else {
      call.reply().nilArray();
    }
  }
}

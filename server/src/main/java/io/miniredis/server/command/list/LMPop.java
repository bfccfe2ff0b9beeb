package io.miniredis.server.command.list;

import io.miniredis.server.command.shared.MultiPopArguments;
import io.miniredis.server.command.shared.TimeoutArgument;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.blocking.TimeoutReply;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.KeySpec;
import io.miniredis.server.value.list.ListEnd;
import io.miniredis.server.value.list.ListValue;

/**
 * LMPOP and BLMPOP: remove elements from the first of some lists that exists, and reply with its
 * key and an array of them. When none exists LMPOP replies with a nil array, and BLMPOP blocks
 * until the timeout in seconds, or indefinitely if it is 0.
 *
 * <p>Checked in this order: number of keys, the end, options, the timeout, then key by key the type
 * of its value.
 */
final class LMPop {
  private LMPop() {}

  static final CommandSpec LMPOP =
      CommandSpec.list("LMPOP", -4, "numkeys key [key ...] <LEFT | RIGHT> [COUNT count]")
          .frees()
          .keys(KeySpec.readWrite(1, KeySpec.Use.ACCESS, KeySpec.Use.DELETE).keynum(0, 1, 1))
          .flags(CommandFlag.WRITE)
          .docs(
              "7.0.0",
              "O(N+M) where N is the number of keys and M the number of elements returned",
              "Removes and returns elements of the first list that has any.");

  static void lmpop(Call call) {
    pop(call, /* blocks= */ false);
  }

  static final CommandSpec BLMPOP =
      CommandSpec.list("BLMPOP", -5, "timeout numkeys key [key ...] <LEFT | RIGHT> [COUNT count]")
          .frees()
          .keys(KeySpec.readWrite(2, KeySpec.Use.ACCESS, KeySpec.Use.DELETE).keynum(0, 1, 1))
          .flags(CommandFlag.BLOCKING, CommandFlag.WRITE)
          .docs(
              "7.0.0",
              "O(N+M) where N is the number of keys and M the number of elements returned",
              "Removes and returns elements of the first list that has any; blocks until one has.");

  static void blmpop(Call call) {
    pop(call, /* blocks= */ true);
  }

  private static void pop(Call call, boolean blocks) {
    int numkeys = blocks ? 2 : 1;
    int afterKeys = MultiPopArguments.afterKeys(call, numkeys);
    ListEnd end = ListEnds.parse(call, afterKeys);
    long count = MultiPopArguments.count(call, afterKeys + 1);
    long timeout = blocks ? TimeoutArgument.secondsArg(call, 1) : 0;
    int first = numkeys + 1;
    if (ListPop.popFirst(call, first, afterKeys, end, count)) {
      return;
    }
    if (blocks) {
      call.memory().admitWait(afterKeys - first);
      call.block()
          .onKeys(first, afterKeys - first, ListValue.TYPE)
          .until(timeout, TimeoutReply.NIL_ARRAY);
    } else {
      call.reply().nilArray();
    }
  }
}

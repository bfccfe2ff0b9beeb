package io.miniredis.server.command.list;

import io.miniredis.server.command.shared.TimeoutArgument;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.DeliveryUndo;
import io.miniredis.server.engine.blocking.TimeoutReply;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.KeySpec;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.list.ListEnd;
import io.miniredis.server.value.list.ListValue;

/**
 * BLPOP and BRPOP: remove an element from an end of the first list that exists, and reply with its
 * key and the element; wait while none exists. A nil array when the timeout, in seconds, has
 * passed; 0 is forever.
 *
 * <p>Checked in this order: the timeout, then key by key the type of its value.
 */
final class BlockingListPop {
  private BlockingListPop() {}

  static final CommandSpec BLPOP =
      CommandSpec.list("BLPOP", -3, "key [key ...] timeout")
          .frees()
          .keys(KeySpec.readWrite(1, KeySpec.Use.ACCESS, KeySpec.Use.DELETE).range(-2, 1, 0))
          .flags(CommandFlag.BLOCKING, CommandFlag.WRITE)
          .docs(
              "2.0.0",
              "O(N) where N is the number of keys",
              "Removes and returns the first element of the first list that has any; blocks until"
                  + " one has.");

  static void blpop(Call call) {
    popOrWait(call, ListEnd.LEFT);
  }

  static final CommandSpec BRPOP =
      CommandSpec.list("BRPOP", -3, "key [key ...] timeout")
          .frees()
          .keys(KeySpec.readWrite(1, KeySpec.Use.ACCESS, KeySpec.Use.DELETE).range(-2, 1, 0))
          .flags(CommandFlag.BLOCKING, CommandFlag.WRITE)
          .docs(
              "2.0.0",
              "O(N) where N is the number of keys",
              "Removes and returns the last element of the first list that has any; blocks until"
                  + " one has.");

  static void brpop(Call call) {
    popOrWait(call, ListEnd.RIGHT);
  }

  private static void popOrWait(Call call, ListEnd end) {
    int keys = call.argc() - 2;
    long timeout = TimeoutArgument.secondsArg(call, keys + 1);
    for (int i = 1; i <= keys; i++) {
      ListValue list = call.find(i, ListValue.TYPE);
      if (list != null) {
        pop(call, i, list, end);
        return;
      }
    }
    call.memory().admitWait(keys);
    call.block().onKeys(1, keys, ListValue.TYPE).until(timeout, TimeoutReply.NIL_ARRAY);
  }

  private static void pop(Call call, int key, ListValue list, ListEnd end) {
    Slice element = list.peek(end, call.scratch());
    if (call.block().isServed()) {
      ListPopUndo.pushBack(call, key, end, DeliveryUndo.keep(element, call.memory().newMeter()));
    }
    Slice name = call.arg(key);
    call.reply().array(2);
    call.reply(name);
    call.reply(element);
    list.pop(end);
    call.changed(key, ListEnds.popEvent(end));
    ListEnds.propagatePop(call, key, end, 1);
  }
}
